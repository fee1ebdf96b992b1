/** Fixed plans for the ordinary events after which a fleet can hang, lose a run or repeat it. */
import type { Rules } from "../judge/seen.ts";
import type { JobPlan } from "../plan.ts";
import type { FleetPlan, FleetStep } from "./plan.ts";
import rare from "./rare.json" with { type: "json" };

const [EU, US] = [
  { site: 0, job: 0 },
  { site: 1, job: 0 },
];
const CREATED: FleetStep[] = [EU, US].map((on) => ({ ...on, do: "create", at: 1_500 }));

type Job = Partial<Omit<JobPlan, "rules">> & { rules?: Partial<Rules>; podMs?: number };

function jobOf({ rules, podMs = 2_000, ...rest }: Job): JobPlan {
  return {
    name: "report",
    every: 20,
    rules: { policy: "Forbid", catchUp: "Latest", onResume: "CatchUp", ...rules },
    work: [{ lastsMs: podMs, stopsMs: 1_000, fails: false }],
    fleet: { prefer: ["eu"] },
    ...rest,
  };
}

/** Two clusters and a witness. The job is in both from the start, unless a step creates it. */
function plan(job: Job, steps: FleetStep[], lastsMs = 70_000): FleetPlan {
  const sites = [
    { name: "eu", replicas: 1 },
    { name: "us", replicas: 1 },
    { name: "witness", replicas: 0 },
  ];
  const all = steps.some((step) => step.do === "create") ? steps : [...CREATED, ...steps];
  return { seed: 1, sites, distanceMs: 15, jobs: [jobOf(job)], steps: all, lastsMs };
}

const QUEUE = { policy: "Queue", catchUp: "All" } as const;
const MUTEX = { rules: { mutexes: ["books"] }, podMs: 8_000 };
const SLOW = { every: 120, podMs: 30_000 };
const TAKES_OVER = { prefer: ["eu"], takeOverAfterSeconds: 600 };
const trigger = (on: typeof EU, at: number, id: string): FleetStep => ({
  ...on,
  do: "trigger",
  at,
  id,
  beside: false,
});

const blueGreen = plan(
  { every: 60, rules: QUEUE },
  [
    ...CREATED,
    { site: 3, do: "build", at: 10_000 },
    { site: 3, job: 0, do: "create", at: 15_000 },
    { ...EU, do: "order", order: "drained", at: 61_000 },
    { ...US, do: "join", votes: [3, 1, 2], at: 80_000 },
    { ...EU, do: "lose", part: "all", at: 190_000 },
    { ...US, do: "suspend", at: 250_000 },
  ],
  310_000,
);

/** Each run lasts for more than two scheduled times, and a person asks the cluster that does not own the job. */
const noGap = (rules: Partial<Rules>, ...steps: FleetStep[]): FleetPlan =>
  plan({ podMs: 45_000, rules }, steps, 220_000);
const BACKFILL: FleetStep = { ...US, do: "backfill", at: 50_000, id: "again", beside: false };

export const FLEET_ROWS: Record<string, FleetPlan> = {
  "no-gap-trigger": noGap({}, trigger(US, 50_000, "now")),
  "no-gap-backfill": noGap(QUEUE, BACKFILL),
  "no-gap-replace": noGap({ policy: "Replace" }, BACKFILL),
  "no-gap-two-active": noGap({ maxActive: 2 }, trigger(US, 50_000, "now"), {
    ...EU,
    do: "suspend",
    at: 150_000,
  }),
  "no-gap-standby": noGap(QUEUE, { ...US, do: "suspend", at: 3_000 }, BACKFILL),
  "delete-holder": plan({ podMs: 15_000 }, [{ ...EU, do: "delete", at: 25_000 }]),
  "delete-holder-pod-stays": plan(
    { work: [{ lastsMs: 300_000, stopsMs: 150_000, fails: false }] },
    [{ ...EU, do: "delete", at: 25_000 }],
    200_000,
  ),
  "holder-cannot-write": plan(
    { podMs: 8_000 },
    [{ site: 0, do: "ledgerFull", at: 25_000, forMs: 200_000 }],
    240_000,
  ),
  "api-down": plan(
    SLOW,
    [
      { ...EU, do: "lose", part: "api", at: 125_000 },
      { ...EU, do: "order", order: "lost", at: 150_000 },
    ],
    520_000,
  ),
  "take-over": plan(
    { ...SLOW, fleet: TAKES_OVER },
    [
      // After it, both clusters count tokens from the same number.
      trigger(US, 10_000, "first"),
      { ...EU, do: "lose", part: "all", at: 125_000 },
    ],
    830_000,
  ),
  "called-lost-but-lives": plan(
    { every: 60, podMs: 400_000 },
    [{ ...EU, do: "order", order: "lost", at: 65_000 }],
    470_000,
  ),
  "dies-before": plan({}, [{ ...EU, do: "lose", part: "all", at: 37_000 }]),
  "old-trigger": plan(
    { every: 120, podMs: 100 },
    [
      trigger(EU, 8_000, "old"),
      ...Array.from({ length: 22 }, (_, i) => trigger(US, 12_000 + i * 3_000, `new-${i}`)),
    ],
    100_000,
  ),
  "every-refused": plan({ isInterval: true, rules: QUEUE }, [
    { site: 0, do: "jobQuota", at: 2_000, forMs: 50_000 },
  ]),
  "pause-resume": plan(
    { rules: { pauseAfter: 2 }, work: [{ lastsMs: 1_000, stopsMs: 100, fails: true }] },
    [
      { ...US, do: "resumeWhenPaused", at: 2_000, afterMs: 25_000 },
      { ...EU, do: "suspend", at: 30_000 },
    ],
    110_000,
  ),
  "join-passive-first": plan({}, [
    { ...EU, do: "create", at: 1_500, isOutside: true },
    { ...US, do: "create", at: 1_500, isOutside: true, suspended: true },
    { ...US, do: "joinFleet", at: 25_000 },
    { ...EU, do: "joinFleet", at: 65_000 },
  ]),
  "zone-rollout": plan(
    {},
    [
      { ...US, do: "editSchedule", every: 30, at: 25_000 },
      { ...EU, do: "editSchedule", every: 30, at: 105_000 },
    ],
    130_000,
  ),
  "pod-quota": plan(
    { rules: QUEUE },
    [{ site: 0, do: "podQuota", at: 2_000, forMs: 120_000 }],
    100_000,
  ),
  "shared-mutex": {
    ...plan(MUTEX, [...CREATED, ...CREATED.map((step) => ({ ...step, job: 1 }))]),
    jobs: [jobOf(MUTEX), jobOf({ ...MUTEX, name: "export", fleet: { prefer: ["us"] } })],
  },
  "all-drained": plan(
    {},
    [EU, US].map((on) => ({ ...on, do: "order", order: "drained", at: 5_000 + on.site })),
    90_000,
  ),
  "typo-in-prefer": plan({ fleet: { prefer: ["europe"] } }, []),
  "blue-green": {
    ...blueGreen,
    sites: [...blueGreen.sites, { name: "green", replicas: 1, isLater: true }],
  },
};

/** Shrunk plans that only one seed in hundreds gives. */
export const FLEET_RARE = rare as Record<string, FleetPlan>;
