/** CronJobs that become LockedCronJobs and the other way round, by `lockedcron migrate`, while ticks come and go. */
import { resources } from "../../src/kube/kinds.ts";
import { planOf, type Wish } from "../../src/cli/commands/migrate/plan.ts";
import { select } from "../../src/cli/commands/migrate/select.ts";
import type { KubeClient, KubeObject } from "../../src/kube/index.ts";
import type { Cluster } from "../../tools/cluster/cluster.ts";
import { until } from "../../tools/until.ts";
import { cronJobs, lockedCronJobs, manifest, objectOf } from "../../tools/lab/fixture.ts";
import { atOnce, job } from "./case.ts";
import { isAboutDates } from "./pair.ts";
import { jobs } from "./stage.ts";
import { give, MINUTE, WAITING } from "../../tools/lab/minutes.ts";

export const MOVED = "moved";

type Kind = "CronJob" | "LockedCronJob";

interface Move {
  name: string;
  /** Where it runs at first; the other one is there, suspended, when it goes back. */
  from: Kind;
  /** How many steps are done before the first tick. After it, the command is called again, and does all of them. */
  stoppedAfter?: number;
  calls: readonly Wish[];
  /** Who runs the first tick, and who the second. */
  runs: readonly [Kind, Kind];
}

const over: Wish = { isBack: false };
const back: Wish = { isBack: true };

const OVER = { from: "CronJob", calls: [over] } as const;
const BACK = { from: "LockedCronJob", calls: [back] } as const;

export const MOVES: readonly Move[] = [
  { name: "over", ...OVER, runs: ["CronJob", "LockedCronJob"] },
  { name: "back", ...BACK, runs: ["LockedCronJob", "CronJob"] },
  // A command that has done its work does nothing when it is repeated.
  {
    name: "over-and-back",
    from: "CronJob",
    calls: [over, over, back, back],
    runs: ["CronJob", "CronJob"],
  },
  {
    name: "over-back-over",
    from: "CronJob",
    calls: [over, back, over],
    runs: ["CronJob", "LockedCronJob"],
  },
  { name: "over-around-a-tick", ...OVER, stoppedAfter: 1, runs: ["CronJob", "LockedCronJob"] },
  {
    name: "over-through-a-tick",
    ...OVER,
    stoppedAfter: 2,
    runs: ["LockedCronJob", "LockedCronJob"],
  },
  { name: "back-through-a-tick", ...BACK, stoppedAfter: 2, runs: ["CronJob", "CronJob"] },
];

/**
 * Makes the objects and moves each of them: some steps come before the first tick, the others after it, and then the second tick.
 * Done when both have run.
 */
export async function moveAll(cluster: Cluster, client: KubeClient): Promise<void> {
  await cluster.kubectl(["create", "namespace", MOVED]);
  const each = async (act: (move: Move) => Promise<void>): Promise<void> => {
    await Promise.all(MOVES.map(act));
  };
  await each((move) => create(client, move));
  await each(async (move) => {
    const [first] = move.calls;
    if (move.stoppedAfter !== undefined && first !== undefined) {
      await call(client, move.name, first, move.stoppedAfter);
    }
  });
  const first = await nextTick(client);
  await each(async (move) => {
    await giveBoth(client, move, first);
    // Where neither is active at the time of the tick, that waits for the last step.
    const isActive = move.runs[0] === move.from;
    if (isActive) await hasRun(client, move, 0, first);
    for (const wish of move.calls) await call(client, move.name, wish);
    if (!isActive) await hasRun(client, move, 0, first);
  });
  const second = Math.max(await nextTick(client), first + MINUTE);
  await each(async (move) => {
    await giveBoth(client, move, second);
    await hasRun(client, move, 1, second);
  });
}

/** @param steps to take; all by default */
async function call(client: KubeClient, name: string, wish: Wish, steps = Infinity): Promise<void> {
  // On a busy machine the operator may need long for its first answer. For the command, no time passes.
  const start = Date.now();
  const io = { out: async () => true, error: () => undefined, now: () => start };
  const move = { client, namespace: MOVED, name, io };
  const { subjects } = await select(client, { ...move, ...wish });
  for (const { act } of (await planOf(move, subjects[0]!, wish)).slice(0, steps)) await act();
}

/** The first minute after the youngest LockedCronJob was made: whatever the steps take, all of them know this tick. */
async function nextTick(client: KubeClient): Promise<number> {
  const { items } = await client.list(lockedCronJobs, { namespace: MOVED });
  const made = items.map(({ metadata }) => Date.parse(metadata.creationTimestamp ?? ""));
  return (Math.floor(Math.max(...made) / MINUTE) + 1) * MINUTE;
}

async function create(client: KubeClient, { name, from }: Move): Promise<void> {
  for (const type of from === "CronJob" ? [cronJobs] : [cronJobs, lockedCronJobs]) {
    const object = manifest((m) => {
      m.metadata.name = name;
      m.spec.schedule = WAITING;
      m.spec.concurrencyPolicy = "Forbid";
      m.spec.suspend = type.kind !== from;
      job(m, atOnce);
    });
    await client.create(type, objectOf(type, object, MOVED));
  }
}

/** Also the one that is suspended: it is to leave the tick to the other. */
async function giveBoth(client: KubeClient, { name }: Move, tick: number): Promise<void> {
  const fieldSelector = `metadata.name=${name}`;
  const there = async (type: typeof cronJobs): Promise<boolean> =>
    (await client.list(type, { namespace: MOVED, fieldSelector })).items.length > 0;
  const gives = [cronJobs, lockedCronJobs].map(async (type) => {
    if (await there(type)) await give(client, type, { namespace: MOVED, name }, tick);
  });
  await Promise.all(gives);
}

async function hasRun(
  client: KubeClient,
  { name, runs }: Move,
  which: 0 | 1,
  tick: number,
): Promise<void> {
  const type = runs[which] === "CronJob" ? cronJobs : lockedCronJobs;
  await until(`${type.kind} ${name} has run tick ${which + 1}`, async () => {
    const { status = {} } = await client.get(type, { namespace: MOVED, name });
    return Date.parse(status.lastScheduleTime) === tick && (status.active ?? []).length === 0;
  });
}

/** Who owns the Jobs, in the order of their ticks; reasons of what was said of either object, and of how many Jobs' creation. */
export async function toldOf(
  client: KubeClient,
  name: string,
): Promise<{ owners: string[]; reasons: string[]; created: number }> {
  const { items: made } = await client.list(jobs, { namespace: MOVED });
  const owned = made
    .flatMap(({ metadata }) =>
      (metadata.ownerReferences ?? []).map((owner) => ({ job: metadata.name, owner })),
    )
    .filter(({ owner }) => owner.name === name)
    .toSorted((a, b) => a.job.localeCompare(b.job));
  const fieldSelector = `involvedObject.name=${name}`;
  const { items } = await client.list(resources.events, { namespace: MOVED, fieldSelector });
  // The native controller has its own trouble with a status that it writes while somebody suspends it.
  const isItsOwn = ({ reason, involvedObject: { kind } }: Told): boolean =>
    kind === "CronJob" && ["UnexpectedJob", "MissingJob"].includes(reason);
  const events = (items as unknown as Told[]).filter(
    (event) => !isItsOwn(event) && !isAboutDates(event),
  );
  return {
    owners: owned.map(({ owner }) => owner.kind),
    reasons: [...new Set(events.map(({ reason }) => reason))],
    created: events
      .filter(({ reason }) => reason === "SuccessfulCreate")
      .reduce((sum, { count = 1 }) => sum + count, 0),
  };
}

interface Told extends KubeObject {
  involvedObject: { kind: string };
  reason: string;
  count?: number;
}
