/** Fixed plans without a fault, in which runs wait for a mutex, a slot or room. */
import type { Rules } from "./judge/seen.ts";
import type { JobPlan, Plan, Step } from "./plan.ts";

function job(name: string, every: number, lastsMs: number, rules: Partial<Rules>): JobPlan {
  return {
    name,
    every,
    rules: { policy: "Forbid", catchUp: "Latest", onResume: "CatchUp", ...rules },
    work: [{ lastsMs, stopsMs: 1_000, fails: false }],
  };
}

const SPAN_MS = 98_000;

const plan = (jobs: JobPlan[], steps: Step[]): Plan => ({
  seed: 1,
  replicas: 2,
  jobs: jobs.map((one) => (one.rules.times === undefined ? { ...one, notAfterMs: SPAN_MS } : one)),
  steps,
  lastsMs: SPAN_MS,
  endsMs: SPAN_MS + 5_000,
  isCoordinated: true,
});

const trigger = (index: number, at: number): Step => ({
  do: "trigger",
  at,
  job: index,
  beside: false,
  by: "command",
});

const BOOKS = { mutexes: ["books"] };
const DB = { name: "db", slots: 3 };
const API = { name: "api", slots: 1 };
const QUEUE = { policy: "Queue", catchUp: "All" } as const;

/** Three runs wait for a lock that is held, and need a slot of `db` too. Another job needs only that slot. */
function idleSlots(lock: Pick<Rules, "mutexes" | "semaphores">): Plan {
  const both = { ...lock, semaphores: [...(lock.semaphores ?? []), DB], times: "manual" as const };
  return plan(
    [
      job("holder", 30, 70_000, { ...lock, times: "manual" }),
      ...[1, 2, 3].map((n) => job(`both${n}`, 30, 1_000, both)),
      job("report", 30, 1_000, { semaphores: [DB] }),
    ],
    [0, 1, 2, 3].map((index) => trigger(index, 3_000 * (index + 1))),
  );
}

/** Four times of `report` pass while its mutex is held. A younger waiter comes after the first. */
const staleRun = (rules: Partial<Rules>): Plan =>
  plan(
    [
      job("holder", 30, 64_000, { ...BOOKS, times: "manual" }),
      job("report", 15, 2_000, { ...BOOKS, ...rules }),
      job("younger", 30, 10_000, { ...BOOKS, times: "manual" }),
    ],
    [trigger(0, 3_000), trigger(2, 20_000)],
  );

/** Each run lasts for more than two scheduled times. */
const noRoom = (rules: Partial<Rules>): Plan =>
  plan(
    [job("report", 10, 23_000, rules)],
    [{ do: "backfill", at: 24_000, job: 0, beside: false, by: "command" }, trigger(0, 25_000)],
  );

export const POLICY_ROWS: Record<string, Plan> = {
  "slots-behind-mutex": idleSlots(BOOKS),
  "slots-behind-semaphore": idleSlots({ semaphores: [API] }),
  "stale-forbid": staleRun({}),
  "stale-replace": staleRun({ policy: "Replace" }),
  "stale-two-active": staleRun({ maxActive: 2 }),
  "stale-queue-limit": staleRun({ ...QUEUE, limit: 2, maxActive: 2 }),
  "no-room-forbid": noRoom({}),
  "no-room-queue": noRoom({ ...QUEUE, maxActive: 2 }),
  "no-room-replace": noRoom({ policy: "Replace" }),
  "no-room-allow": noRoom({ policy: "Allow" }),
  "no-room-allow-two": noRoom({ policy: "Allow", maxActive: 2 }),
};
