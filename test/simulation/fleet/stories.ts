/** What people do with a fleet, and what befalls it. Each plan has one story, and some faults beside it. */
import { crashOf, disturbanceOf, restoreOf, type Act, type Frame } from "../plan.ts";
import type { FleetPlan, FleetStep, Loss, Size } from "./plan.ts";

export interface FleetFrame extends Frame {
  size: Size;
  sites: FleetPlan["sites"];
  /** The first so many sites have an operator. */
  clusters: number;
  /** One of them. Mostly the one that goes first. */
  site(): number;
}

interface Story {
  steps: FleetStep[];
  /** So many are added. */
  faults: number;
  /** The history is so much longer. */
  moreMs?: number;
}

const CREATED_MS = 1_500;
/** All clusters have heard of a new cluster, or of an order, after this time. */
const HEARD_MS = 12_000;
const TAKE_OVER_SECONDS = 600;
/** `lockedcron fleet join` stops the fleet for about two minutes. */
const JOIN_MS = 130_000;

const allOf = ({ clusters }: FleetFrame): number[] => [...Array(clusters).keys()];
const otherThan = (f: FleetFrame, site: number): number =>
  f.pick(...allOf(f).filter((one) => one !== site));
const later = ({ pick, between, spanMs }: FleetFrame, at: number): number =>
  at + pick(between(20, 1_000), between(1_000, 8_000), between(8_000, spanMs));
const someFaults = ({ pick }: FleetFrame): number => pick(0, 0, 0, 1, 1, 2);

const created = (f: FleetFrame, sites = allOf(f), at = CREATED_MS): FleetStep[] =>
  sites.flatMap((site) => f.jobs.map((_, job): FleetStep => ({ do: "create", at, site, job })));

/** The moments at which one commit reaches the clusters, in any order. */
function rollout(f: FleetFrame, at = f.moment()): { site: number; at: number; job: number }[] {
  const first = f.site();
  return allOf(f).map((site) => ({ site, at: site === first ? at : later(f, at), job: 0 }));
}

/** Steps that go with each other, and with most stories. */
function errandOf(f: FleetFrame): FleetStep[] {
  const { pick, chance, between } = f;
  const on = { at: f.moment(), site: f.site(), job: between(0, f.jobs.length - 1) };
  const then = { ...on, at: later(f, on.at) };
  const kind = f.jobs[0]!.isInterval === true ? "trigger" : pick("trigger", "trigger", "backfill");
  const request = { do: kind, beside: chance(0.3), id: `request-${on.at}` } as const;
  const drain: FleetStep[] = [
    { ...on, do: "order", order: pick("drained", "drained", "lost") },
    { ...then, do: "order", order: null, at: then.at + 10_000 },
  ];
  const both = (first: Act["do"], second: Act["do"]) =>
    [
      { ...on, do: first },
      { ...then, do: second },
    ] as FleetStep[];
  return pick<FleetStep[]>(
    [{ ...on, ...request, site: between(0, f.clusters - 1) }],
    rollout(f).map((one) => ({ ...one, ...request })),
    drain,
    drain.slice(0, 1),
    both("suspend", "resume"),
    [{ ...on, do: "suspend" }],
    [{ ...on, do: "deleteJob", foreground: chance(0.3) }],
    [{ ...on, do: "deleteJobAtEnd", afterMs: pick(1, 20, between(20, 2_000)) }],
  );
}

const errands = (f: FleetFrame, count: number): FleetStep[] =>
  Array.from({ length: count }, () => errandOf(f)).flat();

/** Every story but the first ones begins with the jobs in all clusters. */
const usual = (f: FleetFrame, steps: FleetStep[], faults = someFaults(f)): Story => ({
  steps: [...created(f), ...steps, ...errands(f, f.pick(0, 0, 1))],
  faults,
});

function lossOf(f: FleetFrame, ...parts: Loss["part"][]): FleetStep & Loss {
  const { pick, chance, between, spanMs } = f;
  const forMs = pick(between(500, 5_000), between(5_000, 25_000), between(5_000, spanMs + 40_000));
  const part = pick(...parts);
  const site = part === "vote" ? between(0, 2) : f.site();
  return { do: "lose", at: f.moment(), site, part, hangs: chance(0.5), forMs };
}

export function faultOf(f: FleetFrame): FleetStep {
  const { pick, chance, between } = f;
  if (chance(0.3)) return lossOf(f, "all", "api", "operator", "link", "vote");
  const site = f.site();
  const own = { ...f, replicas: f.sites[site]!.replicas };
  if (chance(0.45)) {
    return { ...crashOf(own), ...(chance(0.25) && { point: "write register" }), site };
  }
  const step = disturbanceOf(own);
  const isOfVote = ["lateRequests", "lostAnswers", "oldWatches"].includes(step.do) && chance(0.5);
  const forMs = Math.min(step.forMs, pick(8_000, 20_000, Infinity));
  if (isOfVote) return { ...step, forMs, site: between(0, 2), slot: undefined, only: "configmaps" };
  return { ...step, forMs, site, ...(own.replicas === 1 && { slot: undefined }) };
}

const everyday = (f: FleetFrame): Story =>
  usual(f, errands(f, f.pick(0, 1, 2)), f.pick(0, 1, 2, 3));

const staggeredCreation = (f: FleetFrame): Story => ({
  steps: rollout(f, f.pick(CREATED_MS, f.moment())).flatMap(({ site, at }) =>
    created(f, [site], at),
  ),
  faults: someFaults(f),
});

function scheduleEdit(f: FleetFrame): Story {
  const every = f.pick(...f.intervals.filter((one) => one !== f.jobs[0]!.every));
  const edits = rollout(f, Math.max(HEARD_MS, f.moment())).map((one): FleetStep => ({
    ...one,
    do: "editSchedule",
    every,
  }));
  const story = usual(f, f.chance(0.3) ? edits.toSpliced(f.site(), 1) : edits);
  // Whether such an edit counts depends on when the cluster hears of the order.
  const isRace = story.steps.some(
    (step) =>
      step.do === "order" && edits.some(({ at }) => step.at < at && at < step.at + HEARD_MS),
  );
  return isRace ? { ...story, steps: story.steps.filter((step) => step.do !== "order") } : story;
}

function suspension(f: FleetFrame): Story {
  const pauses = rollout(f);
  const resumes = rollout(f, later(f, Math.max(...pauses.map(({ at }) => at))));
  return usual(f, [
    ...pauses.map((one): FleetStep => ({ ...one, do: "suspend" })),
    ...resumes.map((one): FleetStep => ({ ...one, do: "resume" })),
  ]);
}

/** It runs in one cluster. The others have it suspended, or not at all. */
function joining(f: FleetFrame): Story {
  f.jobs.splice(1);
  const active = f.site();
  const steps = rollout(f).flatMap((one): FleetStep[] => {
    const suspended = one.site !== active;
    if (suspended && f.chance(0.4)) return [{ ...one, do: "create" }];
    return [
      { ...one, at: CREATED_MS, do: "create", isOutside: true, suspended },
      { ...one, do: "joinFleet" },
    ];
  });
  return { steps, faults: someFaults(f) };
}

function leaving(f: FleetFrame): Story {
  f.jobs.splice(1);
  const on = { at: f.moment(), site: f.site(), job: 0 };
  const next = { ...on, at: later(f, on.at), do: f.pick("joinFleet", "suspend", "delete") };
  const steps = [{ ...on, do: "leaveFleet" }, ...(f.chance(0.8) ? [next] : [])] as FleetStep[];
  return { steps: [...created(f), ...steps], faults: someFaults(f) };
}

function deletion(f: FleetFrame): Story {
  const on = { at: f.moment(), site: f.site(), job: 0 };
  const afterMs = f.pick(5, f.between(100, 15_000));
  return usual(f, [
    f.chance(0.5) ? { ...on, do: "delete" } : { ...on, do: "createAgain", afterMs },
  ]);
}

function partLost(f: FleetFrame): Story {
  const loss = lossOf(f, "all", "all", "api", "operator", "link", "vote");
  return usual(f, [f.chance(0.5) ? loss : { ...loss, forMs: undefined }], f.pick(0, 0, 0, 1));
}

function mostVotesLost(f: FleetFrame): Story {
  const loss = lossOf(f, "vote");
  return usual(f, [loss, { ...loss, site: (loss.site + 1) % 3, at: loss.at + f.between(0, 900) }]);
}

function quota(f: FleetFrame): Story {
  const kind = f.pick("jobQuota", "podQuota");
  const at = f.pick(2_000, f.moment());
  const step: FleetStep = { do: kind, at, site: f.site(), forMs: f.between(20_000, 90_000) };
  return usual(f, [step], f.pick(0, 0, 0, 1));
}

function interval(f: FleetFrame): Story {
  f.jobs.splice(1);
  f.jobs[0]!.isInterval = true;
  f.jobs[0]!.rules.onResume = "CatchUp";
  return f.pick(everyday, quota, partLost, staggeredCreation)(f);
}

function failures(f: FleetFrame): Story {
  const [job] = f.jobs.splice(0, Infinity, f.jobs[0]!);
  const { rules, work } = job!;
  if (rules.policy === "Allow" || rules.policy === "Replace") rules.policy = "Forbid";
  rules.pauseAfter = f.pick(1, 2);
  for (const one of work)
    Object.assign(one, { fails: f.chance(0.8), lastsMs: f.between(100, 4_000) });
  const on = { at: 2_000, site: f.between(0, f.clusters - 1), job: 0 };
  const steps: FleetStep[] = [{ ...on, do: "resumeWhenPaused", afterMs: f.between(100, 25_000) }];
  // So the failures are spread over the clusters.
  if (f.chance(0.6)) steps.push({ do: "suspend", at: f.moment(), site: f.site(), job: 0 });
  return { steps: [...created(f), ...steps], faults: f.pick(0, 0, 1), moreMs: 1_000 * job!.every };
}

/** Each run lasts into the next scheduled time, and a person asks any cluster for one more. */
function noGap(f: FleetFrame): Story {
  const [job] = f.jobs.splice(0, Infinity, f.jobs[0]!);
  const everyMs = 1_000 * job!.every;
  for (const one of job!.work) one.lastsMs = f.between(everyMs, 2 * everyMs);
  const on = { at: f.moment(), site: f.between(0, f.clusters - 1), job: 0 };
  const request = { do: f.pick("trigger", "backfill"), beside: false, id: "no-gap" } as const;
  return { ...usual(f, [{ ...on, ...request }]), moreMs: 4 * everyMs };
}

function restore(f: FleetFrame): Story {
  const step = { ...restoreOf(f, []), site: f.site() };
  const steps: FleetStep[] = [...created(f), step];
  const moreMs = 2_000 * f.jobs[0]!.every;
  if (f.size !== "long") return { steps, faults: 0, moreMs };
  const at = step.at + step.ageMs + step.downMs + f.between(1_000, 60_000);
  return { steps: [...steps, { do: "join", at, site: 0, votes: [0, 1, 2] }], faults: 0 };
}

/** A cluster is silent for long, and a person or takeOverAfterSeconds lets the others go on. */
function takeOver(f: FleetFrame): Story {
  const isAutomatic = f.chance(0.3);
  if (isAutomatic) for (const job of f.jobs) job.fleet!.takeOverAfterSeconds = TAKE_OVER_SECONDS;
  const moreMs = isAutomatic ? 300_000 : 0;
  const forMs = f.chance(0.3) ? moreMs + f.between(250_000, 400_000) : undefined;
  const loss = { ...lossOf(f, "all", "api", "operator", "link"), forMs };
  const order: FleetStep = { do: "order", order: "lost", site: loss.site, at: later(f, loss.at) };
  const story = usual(f, isAutomatic ? [loss] : [loss, order], f.pick(0, 0, 1));
  return { ...story, moreMs: forMs === undefined ? moreMs : -250_000 };
}

/** A person calls a cluster lost that lives, and has a long run. */
function falseAlarm(f: FleetFrame): Story {
  for (const one of f.jobs[0]!.work) one.lastsMs = f.between(330_000, 420_000);
  return usual(f, [{ do: "order", order: "lost", site: f.site(), at: f.moment() }]);
}

/** A new cluster, with the old name or another one. The old one is lost, or is drained first. */
function replacement(f: FleetFrame): Story {
  const old = f.site();
  const site = f.sites.length;
  const name = f.chance(0.5) ? f.sites[old]!.name : "green";
  f.sites.push({ name, replicas: 1, isLater: true });
  const at = f.moment();
  const isPlanned = name === "green" && f.chance(0.5);
  const built = later(f, at);
  const gone = isPlanned ? built + f.between(20_000, 60_000) : at;
  const steps: FleetStep[] = [
    ...created(f),
    { do: "lose", part: "all", site: old, at: gone, hangs: f.chance(0.5) },
    { do: "build", site, at: built },
    ...created(f, [site], later(f, built)),
  ];
  if (isPlanned) steps.push({ do: "order", order: "drained", site: old, at });
  if (name === "green") steps.push({ do: "order", order: "lost", site: old, at: gone + 5_000 });
  if (f.size !== "long") return { steps, faults: 0 };
  const votes = [0, 1, 2].with(old, site);
  const joinAt = Math.max(built, gone) + f.between(6_000, 60_000);
  steps.push({ do: "join", at: joinAt, site: otherThan(f, old), votes });
  return { steps, faults: 0, moreMs: JOIN_MS };
}

const COMMON = [
  [everyday, everyday, everyday, partLost, partLost, partLost, mostVotesLost],
  [staggeredCreation, scheduleEdit, scheduleEdit, suspension, joining, joining, leaving],
  [deletion, deletion, quota, quota, interval, failures, restore, replacement, noGap],
].flat();
const LONG = [takeOver, takeOver, takeOver, falseAlarm, replacement, replacement, restore];

export const storyOf = (f: FleetFrame): Story => f.pick(...(f.size === "long" ? LONG : COMMON))(f);
