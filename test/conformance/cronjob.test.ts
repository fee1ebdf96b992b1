/**
 * Native CronJob as the oracle: the same specs on the same cluster over the same two ticks. Both ticks are in the past, so a slow
 * machine cannot be late for them. What needs the clock stands below.
 *
 * The cases here and in test/crd cover what Kubernetes v1.36 tests of CronJobs on a real cluster: e2e/apps/cronjob.go,
 * e2e/apimachinery/garbage_collector.go, e2e/kubectl/kubectl.go and cmd/batch.sh in its folder of tests.
 */
import { isDeepStrictEqual } from "node:util";
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
import type { KubeClient } from "../../src/kube/index.ts";
import { openCluster, type ControlPlaneCluster } from "../../tools/cluster/cluster.ts";
import { until } from "../../tools/until.ts";
import { clientOf, type Manifest } from "../../tools/lab/fixture.ts";
import { startReplica, type Replica } from "../../tools/lab/replica.ts";
import { startRedis, type RedisServer } from "../../tools/redis/server.ts";
import { atOnce, DONE, EVERY_HOURS, job, type Case, type Which } from "./case.ts";
import { UNDER_WAY } from "./cases-under-way.ts";
import { BY_TIME } from "./cases.ts";
import { moveAll, MOVED, MOVES, toldOf } from "./moves.ts";
import { createPair, makeNamespaces, NAMESPACE, outcomeOf, SIDES, watchSide } from "./pair.ts";
import type { Outcome, Seen, Side } from "./pair.ts";
import { refuseJobs } from "./refusals.ts";
import { isAbsent, jobsLeft, stageOf, type Stage } from "./stage.ts";
import { MINUTE } from "../../tools/lab/minutes.ts";

const HOUR = 60 * MINUTE;
const SYSTEM = "conformance-system";
const CASES = [...BY_TIME, ...UNDER_WAY];

/** The tests change nothing about these. They run when the clock says so. */
const CLOCKED = [
  {
    name: "each-minute",
    change: (m: Manifest) => (job(m, atOnce), (m.spec.schedule = "* * * * *")),
  },
  { name: "interval", change: (m: Manifest) => (job(m, atOnce), (m.spec.schedule = "@every 1m")) },
];

type Pair = Record<Side, Outcome>;

let cluster: ControlPlaneCluster;
let client: KubeClient;
let redis: RedisServer;
let replica: Replica;
let sides: Record<Side, Awaited<ReturnType<typeof watchSide>>>;
/** The top of an hour of six hours ago. */
const past = new Date(Math.floor((Date.now() - 6 * HOUR) / HOUR) * HOUR);
const first = past.getTime() / MINUTE;
/** Minutes since the epoch. */
const TICKS = { first, "first+2": first + 2, second: first + 60, every: first + EVERY_HOURS * 60 };
/** What became of each case on either side, as it was when all had come to their end. */
const ends = new Map<string, Pair>();
/** Cases that wait to be given their ticks. */
const waiting = new Set<string>();
/** What a case waited for in vain. */
const failures = new Map<string, unknown>();
let moved: Promise<void>;

beforeAll(async () => {
  cluster = await openCluster(inject("cluster").name);
  client = clientOf(cluster.adminKubeconfig);
  await cluster.kubectl(["create", "namespace", SYSTEM]);
  await makeNamespaces(client);
  await refuseJobs(client, SYSTEM);
  await Promise.all([...CLOCKED.map((one) => createPair(client, one, past)), ...CASES.map(create)]);
  sides = { native: await watchSide(client, "native"), ours: await watchSide(client, "ours") };
  redis = await startRedis();
  // Not before: what the status tells of the past is read when a ledger is made.
  replica = await startReplica({
    name: "replica-a",
    kubeconfig: cluster.kubeconfigPath,
    redis: [redis.url],
    namespace: SYSTEM,
    flags: [
      `--watch-namespaces=${[...Object.values(NAMESPACE), MOVED].join()}`,
      // An event is dropped when the API server does not take it three times.
      "--kube-timeout-ms=30000",
    ],
  });
  await replica.ready();
  moved = moveAll(cluster, client);
  // Awaited by its tests; until then its failure is not to end the process.
  moved.catch(() => undefined);
  await Promise.all(
    CASES.map((one) => play(one).catch((error: unknown) => failures.set(one.name, error))),
  );
  // Each side is given the time that it needs to come to its end. What has not come to it is shown by its test.
  await until("all have come to the same end", () => {
    look();
    return CASES.every((one) => failures.has(one.name) || isAsWanted(one));
  }).catch(() => undefined);
});

afterAll(async () => {
  await replica?.stop();
  for (const side of SIDES) await sides?.[side][Symbol.asyncDispose]();
  await client?.[Symbol.asyncDispose]();
  await redis?.stop();
});

describe("a LockedCronJob does what a CronJob does", () => {
  test.each(CASES)("$name", (one) => {
    if (failures.has(one.name)) throw failures.get(one.name);
    const { native, ours } = ends.get(one.name) as Pair;
    expect(namesIn(ours)).toEqual(namesOf(one, one.jobs));
    expect(reasonsOf(ours, one)).toEqual(one.reasons);
    if (!isOracle(native, one)) return;
    if (one.differs?.native === undefined) {
      expect(without(ours, one)).toEqual(without(native, one));
    } else {
      expect(namesIn(native)).toEqual(namesOf(one, one.differs.native.jobs));
      expect(reasonsOf(native)).toEqual(one.differs.native.reasons);
    }
  });
});

test("the native controller is an oracle for most of them", () => {
  const judged = CASES.filter((one) => isOracle((ends.get(one.name) as Pair).native, one));
  expect(judged.length).toBeGreaterThan(CASES.length / 2);
});

describe.concurrent("a LockedCronJob goes as a CronJob goes", () => {
  test.each(CASES.filter((one) => one.end !== undefined))("$name", async (one) => {
    const stage = stageFor(one);
    await one.end?.(stage);
    const want = namesOf(one, one.left ?? []).map((name) => ({ name, owners: 0 }));
    for (const side of SIDES) {
      await until(`${side}/${one.name} is gone`, () =>
        stage.object(side).then(
          () => false,
          (error: unknown) => !isAbsent(error),
        ),
      );
      let left: unknown;
      await until(`the Jobs of ${side}/${one.name} are as wanted`, async () => {
        left = await jobsLeft(client, side, one.name);
        return isDeepStrictEqual(left, want);
      }).catch(() => undefined);
      expect(left).toEqual(want);
    }
  });
});

describe.concurrent("by the clock, a LockedCronJob and a CronJob alike", () => {
  test.each(SIDES)("run each minute, and never early: %s", async (side) => {
    for (const { tick, made } of await clockedJobs(side, "each-minute")) {
      expect([tick % MINUTE, made >= tick]).toEqual([0, true]);
    }
  });

  test.each(SIDES)("count an interval from the creation: %s", async (side) => {
    for (const { tick, made, created } of await clockedJobs(side, "interval")) {
      expect([(tick - created) % MINUTE, tick > created, made >= tick]).toEqual([0, true, true]);
    }
  });
});

describe("docs/migrate.md", () => {
  test.each(MOVES)("$name: each tick has run once", async ({ name, runs }) => {
    await moved;
    const { owners, reasons, created } = await toldOf(client, name);
    expect(owners).toEqual(runs);
    // Nobody has tried a tick again, which is what these would tell.
    expect(reasons.filter((reason) => !DONE.includes(reason))).toEqual([]);
    expect(created).toBe(runs.length);
  });
});

/** Jobs of an object that has been left to itself: at least one, with its time, when it was made, and when its owner was, ms. */
async function clockedJobs(side: Side, name: string) {
  return until(`${side}/${name} has run`, () => {
    const { objects, jobs } = see(side);
    const owner = objects.find(({ metadata }) => metadata.name === name);
    const created = Date.parse(owner?.metadata.creationTimestamp ?? "");
    const own = jobs.filter(({ metadata }) => metadata.ownerReferences?.[0]?.name === name);
    if (own.length === 0) return undefined;
    return own.map(({ metadata: { annotations, creationTimestamp } }) => ({
      tick: Date.parse(annotations?.["batch.kubernetes.io/cronjob-scheduled-timestamp"] ?? ""),
      made: Date.parse(creationTimestamp),
      created,
    }));
  });
}

const see = (side: Side) => sides[side].see();

const stageFor = ({ name }: Case): Stage => stageOf(name, { client, see, past });

async function create(one: Case): Promise<void> {
  if (await createPair(client, one, past)) waiting.add(one.name);
}

async function play(one: Case): Promise<void> {
  const stage = stageFor(one);
  await one.early?.(stage);
  if (waiting.has(one.name)) {
    await stage.giveFirst();
    await (one.between ?? stage.ranFirst)(stage);
    await stage.giveSecond();
  }
  await one.late?.(stage);
}

function look(): void {
  const [native, ours] = SIDES.map(see) as [Seen, Seen];
  for (const { name } of CASES) {
    ends.set(name, {
      native: outcomeOf(native, name),
      ours: outcomeOf(ours, name),
    });
  }
}

function isAsWanted(one: Case): boolean {
  const pair = ends.get(one.name);
  if (pair === undefined) return false;
  const { native, ours } = pair;
  const is = (outcome: Outcome, want: Pick<Case, "jobs" | "reasons">): boolean =>
    isDeepStrictEqual(namesIn(outcome), namesOf(one, want.jobs)) &&
    isDeepStrictEqual(reasonsOf(outcome, one), want.reasons);
  if (!is(ours, one)) return false;
  if (!isOracle(native, one)) return true;
  return one.differs?.native === undefined
    ? isDeepStrictEqual(without(ours, one), without(native, one))
    : is(native, one.differs.native);
}

function namesOf({ name }: Case, jobs: readonly Which[]): string[] {
  const partOf = (which: Which): Which | number =>
    which in TICKS ? TICKS[which as keyof typeof TICKS] : which;
  return jobs.map((which) => `${name}-${partOf(which)}`);
}

function namesIn({ jobs }: Outcome): string[] {
  return jobs.map((job) => job.name);
}

function reasonsOf({ events }: Outcome, { perhaps }: Pick<Case, "perhaps"> = {}): string[] {
  const reasons = new Set(events.map((event) => event.split(" ")[1] ?? ""));
  return [...reasons].filter((reason) => reason !== perhaps).toSorted();
}

/** By which the native controller tells of trouble of its own. */
const TROUBLE = ["FailedCreate", "FailedDelete", "FailedGet", "MissingJob", "UnexpectedJob"];

/**
 * The native controller says so itself when it acted on what had changed meanwhile (it deleted a Job a second time, or lost sight
 * of one, as the write of its status failed or came too late): no oracle any more.
 */
function isOracle(native: Outcome, { reasons, differs = {} }: Case): boolean {
  const hadTrouble = native.events.some((event) =>
    TROUBLE.some(
      (reason) =>
        event.includes(` ${reason} `) &&
        !reasons.includes(reason) &&
        differs.events?.test(event) !== true,
    ),
  );
  return !hadTrouble && differs.late !== true;
}

function without(outcome: Outcome, { differs = {} }: Case): object {
  const isLetGo = (event: string): boolean =>
    differs.events?.test(event) === true ||
    (differs.second === true && event.includes(`-${TICKS.second}`));
  const events = outcome.events.filter((event) => !isLetGo(event));
  const { active, ...status } = outcome.status;
  return { ...outcome, events, status: differs.active === true ? status : { ...status, active } };
}
