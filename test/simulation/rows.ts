/** Fixed plans for the ordinary events after which a job can stand still. */
import type { Rules } from "./judge/seen.ts";
import type { Plan, Restore, Step } from "./plan.ts";
import { POLICY_ROWS } from "./policy-rows.ts";
import rare from "./rare.json" with { type: "json" };

function plan(rules: Partial<Rules>, podMs: number, steps: Step[], lastsMs = 120_000): Plan {
  const job = {
    name: "report",
    every: 20,
    rules: { policy: "Forbid", catchUp: "Latest", onResume: "CatchUp", ...rules } satisfies Rules,
    work: [{ lastsMs: podMs, stopsMs: 1_000, fails: false }],
  };
  return { seed: 1, replicas: 2, jobs: [job], steps, lastsMs };
}

/** Three seconds before the second time. */
const KILL: Step = { do: "kill", at: 37_000, podGoes: true };
const WEBHOOK_DOWN: Step = { do: "webhookDown", at: 38_000, forMs: 25_000 };

const QUEUE = { policy: "Queue", catchUp: "All" } as const;
/** Two times run after the snapshot, and one passes while etcd is down. */
const RESTORE: Restore = {
  do: "restore",
  at: 25_000,
  ageMs: 45_000,
  downMs: 12_000,
  bump: false,
  restarts: false,
  wipesRedis: false,
  declared: false,
};

export const ROWS: Record<string, Plan> = {
  ...POLICY_ROWS,
  "crash-replace": plan({ policy: "Replace" }, 60_000, [{ do: "kill", at: 17_000, podGoes: true }]),
  "crash-delete-job": plan({}, 60_000, [
    { do: "kill", at: 17_000, podGoes: true },
    { do: "deleteJob", at: 25_000, job: 0, foreground: false },
  ]),
  "crash-edit": plan({}, 2_000, [KILL, { do: "editSchedule", at: 38_000, job: 0, every: 15 }]),
  "crash-suspend": plan({ onResume: "FromNow" }, 2_000, [
    KILL,
    { do: "suspend", at: 38_000, job: 0 },
    { do: "resume", at: 70_000, job: 0 },
  ]),
  "webhook-replace": plan({ policy: "Replace" }, 60_000, [WEBHOOK_DOWN], 180_000),
  "webhook-deadline": plan({ deadlineSeconds: 10 }, 2_000, [WEBHOOK_DOWN]),
  "stuck-finalizer": plan({}, 2_000, [{ do: "jobUpdatesFail", at: 10_000, forMs: 100_000 }]),
  "edit-of-no-time": plan({ policy: "Queue", catchUp: "All" }, 90_000, [
    { do: "editNoTime", at: 105_000, job: 0 },
  ]),
  "deleted-result": plan({}, 5_000, [
    { do: "deleteJobAtEnd", at: 21_000, job: 0, afterMs: 500 },
    { do: "kill", at: 25_000, podGoes: true },
  ]),
  "restore-replicas-live": plan(QUEUE, 2_000, [
    { do: "redisAway", at: 5_000, forMs: 190_000 },
    RESTORE,
  ]),
  "restore-bumped": plan(QUEUE, 2_000, [{ ...RESTORE, bump: true, wipesRedis: true }]),
  "restore-redis-lives": plan({ ...QUEUE, mutexes: ["books"] }, 2_000, [
    { ...RESTORE, restarts: true },
    { do: "trigger", at: 24_990, job: 0, beside: false },
  ]),
  "restore-redis-comes-late": plan(QUEUE, 2_000, [
    { ...RESTORE, restarts: true },
    { do: "redisAway", at: 70_000, forMs: 25_000 },
  ]),
  "restore-declared": plan(QUEUE, 2_000, [
    { ...RESTORE, restarts: true, wipesRedis: true, declared: true },
  ]),
  "create-again": plan(QUEUE, 2_000, [{ do: "createAgain", at: 38_000, job: 0, afterMs: 4_000 }]),
  "full-ledger": plan({}, 2_000, [{ do: "ledgerFull", at: 28_000, forMs: 90_000 }]),
};

/** Shrunk plans that only one seed in thousands gives. */
export const RARE = rare as Record<string, Plan>;
