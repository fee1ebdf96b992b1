/** LockedCronJobs are lost, and come back from a backup as Velero brings them: with new uids, and without status and owners. */
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  LAUNCH_FINALIZER,
  NAME_LABEL,
  ORIGINAL_ANNOTATION,
  TAKEN_ANNOTATION,
} from "../../src/api/names.ts";
import { ConditionType, Reason } from "../../src/api/reasons.ts";
import { historyIn } from "../../src/kube/history.ts";
import { undefinedIfGone } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { conditionOf, lockPrefix, useWorld } from "../chaos/world.ts";
import type { Replica } from "../../tools/lab/replica.ts";
import { until } from "../../tools/until.ts";
import { withOldRights } from "./rights.ts";
import {
  billing,
  covers,
  expectOnce,
  jobsOf,
  nextRun,
  OFTEN,
  passTime,
  pastOf,
  removeAndWait,
  REQUESTED,
  startBilling,
  type Place,
} from "./scene.ts";
import { backUp, restore, typeOf, VELERO_ORDER, type Backup, type Kind } from "./velero.ts";
import { describeInAll } from "../harness/long.ts";

const world = useWorld();
const places: Place[] = [];
/** Its replica lives through each loss. */
let home: Place;
/** As a new cluster: nothing there knows of the jobs. Its replica has no Redis, and the rights of release d0ec88d. */
let elsewhere: Place;
let limitedReplica: Replica;

async function openPlace(): Promise<Place> {
  const place = { ...(await world().lab()), client: world().client };
  places.push(place);
  return place;
}

beforeAll(async () => {
  const { cluster } = world();
  [home, elsewhere] = await Promise.all([openPlace(), openPlace()]);
  const user = await withOldRights(cluster, elsewhere.namespace);
  const { path: kubeconfig } = await cluster.userKubeconfig({ user });
  const limited = { kubeconfig, redis: [], flags: ["--cluster-id=new"] };
  [limitedReplica] = await Promise.all([elsewhere.replica("b", limited), home.replica("a")]);
});
afterAll(() => Promise.all(places.map((place) => place[Symbol.asyncDispose]())));

/** Backs them up, lets the first one run once more, and deletes all that they have. @returns also a time after the loss */
async function lose(place: Place, names: readonly [string, ...string[]]) {
  const { client, namespace } = place;
  const backup = await backUp(client, namespace, names);
  await nextRun(place, names[0]);
  await Promise.all(names.map((name) => removeAndWait(place, name)));
  await until("nothing is left", async () => {
    const left = await backUp(client, namespace, names);
    for (const kind of ["histories", "mutexes"] as const) {
      for (const { metadata } of left[kind]) {
        await undefinedIfGone(client.delete(typeOf(kind), { namespace, name: metadata.name! }));
      }
    }
    return Object.values(left).flat().length === 0;
  });
  return { backup, gap: await passTime() };
}

const bringBack = ({ client, namespace }: Place, backup: Backup, kinds?: readonly Kind[]) =>
  restore(client, namespace, backup, kinds);

const conditionWith = ({ seen }: Place, name: string, type: string, reason: string) =>
  seen.until(`${name} has ${type}: ${reason}`, () => {
    const condition = conditionOf(seen.owner(name), type);
    return condition?.reason === reason && condition;
  });

async function startPaused(place: Place, name: string): Promise<void> {
  await place.create(name, {
    schedule: OFTEN,
    pauseAfterFailures: 1,
    failedJobsHistoryLimit: 0,
    job: { activeDeadlineSeconds: 1 },
  });
  await conditionWith(place, name, ConditionType.Ready, Reason.PausedAfterFailures);
  await place.seen.until("its Job is gone", () => place.seen.jobs(name)[0]?.deletedAt);
}

/** Its pod waits for a node for ever, and the next run for that pod. */
async function startLong(place: Place, name: string): Promise<void> {
  const lock = { mutexes: [name] };
  await place.create(name, { schedule: OFTEN, concurrencyPolicy: "Queue", lock, job: {} });
  await until(`${name} has a pod`, async () => (await podsOf(place, name)).length > 0);
  await place.seen.settled(name);
}

const podsOf = async ({ client, namespace }: Place, name: string) =>
  (await client.list(resources.pods, { namespace, labelSelector: `${NAME_LABEL}=${name}` })).items;

/** The History object has the lines of the backup, and newer ones after them. */
async function expectContinued({ client, namespace }: Place, name: string, backup: Backup) {
  const saved = backup.histories.find(({ metadata }) => metadata.name === name);
  const { runs: before } = await historyIn(saved as never);
  const { runs } = await until(
    `the History of ${name} is written`,
    async () => historyIn(await client.get(resources.histories, { namespace, name })),
    (kept) => kept.runs.join() !== before.join(),
  );
  expect(before).not.toEqual([]);
  expect(runs.slice(0, before.length)).toEqual(before);
}

describeInAll("after a loss", () => {
  test.concurrent.each([
    ["that the replica has seen", "seen", () => home],
    ["in a new cluster", "moved", () => elsewhere],
  ])(
    "a full restore %s keeps the pause, the history and the active run",
    async (_, name, target) => {
      const [to, paused, long] = [target(), `${name}-paused`, `${name}-long`];
      await Promise.all([
        startBilling(home, name),
        startPaused(home, paused),
        startLong(home, long),
      ]);
      const { backup, gap } = await lose(home, [name, paused, long]);
      await bringBack(to, backup);

      await conditionWith(to, paused, ConditionType.Ready, Reason.PausedAfterFailures);
      await expectOnce(name, home, to);
      await expectContinued(to, name, backup);
      const started = jobsOf(name, to).some(({ tick }) => tick === gap);
      const line = (await pastOf(to, name)).find((run) => covers(run, gap));
      expect([started, line?.reason === Reason.MayHaveRun]).toEqual([to === home, to !== home]);
      if (to !== home) await conditionWith(to, name, ConditionType.Restored, Reason.MayHaveRun);
      expect([paused, long].map((one) => jobsOf(one, home, to).length)).toEqual([1, 1]);

      const { client, namespace } = to;
      const [first] = jobsOf(long, home);
      const restoredJob = { namespace, name: first!.name };
      await client.delete(resources.jobs, restoredJob, { propagationPolicy: "Background" });
      await client.delete(resources.pods, { namespace, name: backup.pods[0]!.metadata.name! });
      const next = await to.seen.until("the next run starts", () => jobsOf(long, home, to)[1]);
      expect(next.tick).toBeGreaterThan(first!.tick);
      expect(next.token).toBeGreaterThan(first!.token);
      await Promise.all([name, paused, long].map((one) => to.remove(one)));
    },
  );

  test.concurrent("Redis alone remembers the runs after the backup, and a pause without its Ledger", async () => {
    const place = await openPlace();
    const replica = await place.replica("a");
    await Promise.all([startBilling(place, "billing"), startPaused(place, "paused")]);
    const { backup, gap } = await lose(place, ["billing", "paused"]);
    const prefix = `${await lockPrefix(place.client)}:mark`;
    await until("each node knows of both deletions", async () => {
      const keys = ["billing", "paused"].map((name) => `${prefix}:${place.key(name)}`);
      const marks = await Promise.all(world().redis.map((node) => node.command("MGET", ...keys)));
      return marks.flat().every((mark) => String(mark).includes("endedAt"));
    });
    await replica.stop();
    const ledgers = backup.ledgers.filter(({ metadata }) => metadata.name === "billing");
    await bringBack(place, { ...backup, ledgers });
    await place.replica("b");

    await conditionWith(place, "paused", ConditionType.Ready, Reason.PausedAfterFailures);
    await expectOnce("billing", place);
    expect(jobsOf("billing", place).map(({ tick }) => tick)).toContain(gap);
    expect(jobsOf("paused", place)).toHaveLength(1);
    await place.remove("billing");
  });

  const PARTS_FIRST = [
    ["before its Jobs", "jobless", ["histories", "ledgers", "lockedCronJobs"], () => elsewhere],
    ["before its Ledger", "early", ["histories", "lockedCronJobs"], () => home],
    ["after all else", "late", ["mutexes", "ledgers", "jobs", "histories"], () => elsewhere],
  ] as const;

  test.concurrent.each(PARTS_FIRST)(
    "a LockedCronJob that comes long %s repeats nothing",
    async (_, name, first, target) => {
      const to = target();
      await startBilling(home, name);
      const { backup } = await lose(home, [name]);
      await bringBack(to, backup, first);
      await (name === "late" ? passTime() : nextRun(to, name));
      const rest = VELERO_ORDER.filter((kind) => !first.some((one) => one === kind));
      await bringBack(to, backup, rest);
      await expectOnce(name, home, to);
      await expectContinued(to, name, backup);
      expect(to.seen.ledger(name)?.restore).toBeDefined();
      await to.remove(name);
    },
  );

  const WITHOUT_LEDGER = [
    ["lacks the Ledger", "partial", "was not restored", undefined],
    ["has a corrupt Ledger", "corrupt", "cannot be read", '{"version":'],
  ] as const;

  test.concurrent.each(WITHOUT_LEDGER)(
    "a backup that %s repeats nothing, and a condition names it",
    async (_, name, why, contents) => {
      await startBilling(home, name);
      const { backup } = await lose(home, [name]);
      // A backup that is taken during a launch has the finalizer.
      const damaged = backup.ledgers.map(({ metadata, spec }) => ({
        metadata: { ...metadata, finalizers: [LAUNCH_FINALIZER] },
        spec: { ...spec, contents },
      }));
      await bringBack(elsewhere, { ...backup, ledgers: contents === undefined ? [] : damaged });

      const { Restored } = ConditionType;
      const { message } = await conditionWith(elsewhere, name, Restored, Reason.BackupIncomplete);
      expect(message).toContain(`Ledger ${elsewhere.namespace}/${name}`);
      expect(message).toContain(why);
      expect(message).toContain("lockedcron backfill");
      await nextRun(elsewhere, name);
      const [before, after] = [jobsOf(name, home), jobsOf(name, elsewhere)];
      expect(after.filter(({ manual }) => manual !== undefined)).toEqual([]);
      for (const field of ["tick", "token"] as const) {
        const values = (jobs: typeof before): number[] => jobs.map((job) => job[field]);
        expect(Math.min(...values(after))).toBeGreaterThan(Math.max(...values(before)));
      }
      const { client, namespace } = elsewhere;
      const { metadata } = await client.get(resources.ledgers, { namespace, name });
      expect(metadata.annotations?.[ORIGINAL_ANNOTATION]).toBe(contents);
      await elsewhere.remove(name);
    },
  );

  test.concurrent("a corrupt History is kept, and a condition names it", async () => {
    const { client, namespace } = home;
    const name = "unreadable";
    await startBilling(home, name);
    const { backup } = await lose(home, [name]);
    const histories = backup.histories.map((one) => ({ ...one, spec: { runs: "%" } }));
    await bringBack(home, { ...backup, histories });

    const { Restored } = ConditionType;
    const { message } = await conditionWith(home, name, Restored, Reason.BackupIncomplete);
    expect(message).toContain(`History ${namespace}/${name} cannot be read`);
    expect(message).toContain(`delete histories.lockedcron.io ${name}`);
    await expectOnce(name, home);
    expect((await client.get(resources.histories, { namespace, name })).spec).toEqual({
      runs: "%",
    });
    await home.remove(name);
  });
});

test.concurrent("with the rights of release d0ec88d, a replica is ready, runs requests once, and does not complain", async () => {
  const name = "old-rights";
  await elsewhere.client.create(resources.lockedCronJobs, billing(elsewhere, name));
  const requested = () => jobsOf(name, elsewhere).filter(({ manual }) => manual !== undefined);
  await elsewhere.seen.until("its requests have run", () => requested().length === REQUESTED);
  await elsewhere.seen.until("its status tells of a success", () => {
    return elsewhere.seen.owner(name)?.status?.lastSuccessfulTime;
  });
  await expectOnce(name, elsewhere);
  expect(elsewhere.seen.owner(name)?.metadata.annotations?.[TAKEN_ANNOTATION]).toBeUndefined();
  await limitedReplica.ready();
  expect(JSON.stringify(limitedReplica.lines)).not.toMatch(/cannot (patch|list) resource/);
  await elsewhere.remove(name);
});
