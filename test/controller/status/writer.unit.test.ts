import { describe, expect, it } from "vitest";
import type { LockedCronJob, LockedCronJobStatus } from "../../../src/api/types.ts";
import { readCalendar } from "../../../src/calendars/read.ts";
import { createScheduleCache } from "../../../src/controller/caches/schedules.ts";
import { createJobState } from "../../../src/controller/caches/job-state.ts";
import { createClocks } from "../../../src/controller/ports/clocks.ts";
import { difference } from "../../../src/controller/status/patch.ts";
import { createStatusWriter } from "../../../src/controller/status/writer.ts";
import type { TemplateVerdict } from "../../../src/domain/status/conditions.ts";
import { rankOf } from "../../../src/domain/replicas/election.ts";
import type { JobView } from "../../../src/domain/job/job.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { troublesOf } from "../../../src/client/facts/troubles.ts";
import { aClient, conflict, notFound, rejected } from "../../builders/client.ts";
import { aRecord, namesWith, NO_MARKS } from "../../builders/context.ts";
import {
  aJobView,
  aLedger,
  aLockedCronJob,
  aRun,
  at,
  NOON,
  aStartedRun,
} from "../../../tools/samples/objects.ts";
import { manualTime } from "../manual-time.ts";

const KEY = "team/report";
const REPLICAS = ["a", "b"];
const [first, second] = REPLICAS.toSorted(
  (x, y) => rankOf(x, REPLICAS, KEY) - rankOf(y, REPLICAS, KEY),
) as [string, string];

interface Write {
  by: string;
  key: unknown;
  uid: string | undefined;
  status: Partial<LockedCronJobStatus>;
  options: unknown;
}

/** Replicas before one LockedCronJob, whose status every write changes. */
function setUp(
  o: {
    owner?: LockedCronJob;
    ledger?: Ledger;
    jobs?: JobView[];
    /** Of each calendar. */
    days?: string;
    burstMs?: number;
    fails?: () => Promise<never>;
  } = {},
) {
  const time = manualTime(NOON);
  const world = {
    owner: o.owner ?? aLockedCronJob(),
    quorum: true,
    clockSkewMs: 0,
    template: undefined as TemplateVerdict | undefined,
    recheckAt: undefined as number | undefined,
    alarm: undefined as number | undefined,
    live: undefined as ReturnType<typeof aRecord> | undefined,
    setbacks: {} as Record<string, { message: string; since?: number }>,
  };
  const writes: Write[] = [];
  const steps: string[] = [];
  const events: string[] = [];
  const calendar = readCalendar({ days: o.days ?? "" }, NOON);
  const writerOf = (replica: string, quorum?: boolean) =>
    createStatusWriter(
      {
        sharedMutexNamespaces: [],
        names: namesWith(NO_MARKS),
        owners: { cached: () => world.owner, read: async () => world.owner },
        ledgers: {
          cached: () => o.ledger && aRecord(o.ledger),
          read: async () => world.live ?? (o.ledger && aRecord(o.ledger)),
        },
        mutexes: { queuesFor: () => undefined },
        jobs: { podEnds: { lostOf: () => [] }, cached: () => o.jobs ?? [] },
        members: { live: () => REPLICAS },
        ...createClocks(time.clock, () => world.clockSkewMs),
        clusterPause: () => undefined,
        replica,
        events: { event: (_, type, reason) => void events.push(`${type} ${reason}`) },
        onStep: async (point) => void steps.push(point),
      },
      {
        jobState: createJobState(),
        burstMs: () => o.burstMs ?? 0,
        client: aClient({
          async patch(_: unknown, key: unknown, { body }: { body: object }, options: unknown) {
            const { metadata, status } = body as Pick<LockedCronJob, "metadata"> & {
              status: Write["status"];
            };
            writes.push({ by: replica, key, uid: metadata.uid, status, options });
            if (o.fails !== undefined) return o.fails();
            world.owner = { ...world.owner, status: { ...world.owner.status, ...status } };
            return world.owner;
          },
        }),
        setbacks: { electionWait: () => undefined, of: () => world.setbacks[replica] },
        pods: { look: async () => undefined, has: () => false },
        alarms: {
          set: (_, when) => void (world.alarm = when),
          delete: () => void (world.alarm = undefined),
        },
        schedules: createScheduleCache(() => calendar),
        lockBackend: () => ({ quorum: quorum ?? world.quorum, message: "backend" }),
        templates: {
          verdict: () => Promise.resolve(world.template),
          recheckAt: () => world.recheckAt,
        },
      },
    );
  return { time, world, writes, steps, events, writerOf };
}

describe("the first in line", () => {
  it.each([
    ["waits in a burst for the ledger to have the end of a Job", 2_000, 7_000, 0],
    ["does not wait for that end for ever", 20_000, 10_000, 1],
    ["does not wait for it outside a burst", 0, 0, 1],
  ])("%s", async (_, burstMs, ageMs, count) => {
    const jobs = [aJobView({ outcome: "Complete", finishedAt: NOON - ageMs })];
    const { writes, writerOf } = setUp({
      ledger: aLedger({ runs: [aStartedRun()] }),
      jobs,
      burstMs,
    });
    await writerOf(first).reconcile(KEY);
    expect(writes).toHaveLength(count);
  });

  it("writes the status at once, of this very object, after everything that is urgent", async () => {
    const { writes, steps, writerOf } = setUp({
      ledger: aLedger({ token: 4, lastLaunched: NOON }),
    });
    expect(await writerOf(first).reconcile(KEY)).toEqual({ kind: "done" });
    expect(writes).toMatchObject([
      {
        key: { namespace: "team", name: "report" },
        uid: "owner-1",
        status: { token: 4, lastScheduleTime: at(NOON) },
        options: { subresource: "status", priority: "low" },
      },
    ]);
    expect(steps).toEqual(["statusWritten"]);
  });

  it("looks again when a calendar begins to run out, and then warns once", async () => {
    const days = at(NOON + 40 * 86_400_000).slice(0, 10);
    const owner = aLockedCronJob({ suspend: true, excludes: [{ calendar: "holidays" }] });
    const { time, world, events, writerOf } = setUp({ owner, ledger: aLedger(), days });
    const writer = writerOf(first);
    const told = () =>
      world.owner.status?.conditions?.find(({ type }) => type === "CalendarsHealthy");
    await writer.reconcile(KEY);
    expect([told()?.status, events]).toEqual(["True", []]);
    expect(world.alarm).toBe(Date.parse(days) - 29 * 86_400_000);
    await time.pass((world.alarm ?? 0) - NOON);
    await writer.reconcile(KEY);
    world.quorum = false;
    await writer.reconcile(KEY);
    expect([told()?.status, events]).toEqual(["False", ["Warning CalendarRunsOut"]]);
  });

  it("looks again at the deadline of a success, and then warns once", async () => {
    const owner = aLockedCronJob({ successDeadlineSeconds: 600 });
    const ledger = aLedger({ lastTick: NOON, lastLaunched: NOON });
    const { time, world, events, writerOf } = setUp({ owner, ledger });
    const writer = writerOf(first);
    await writer.reconcile(KEY);
    expect([world.alarm, events]).toEqual([NOON + 600_000, []]);
    await time.pass(600_000);
    await writer.reconcile(KEY);
    world.quorum = false;
    await writer.reconcile(KEY);
    expect(events).toEqual(["Warning SuccessDeadlineMissed"]);
    expect(world.owner.status?.conditions?.[0]).toMatchObject({ type: "Ready", status: "True" });
  });

  it("warns once of a stored schedule that is refused today, and stays Ready", async () => {
    const owner = aLockedCronJob({ schedule: "0 10 * * ? *", suspend: true });
    const { world, events, writerOf } = setUp({ owner, ledger: aLedger() });
    const writer = writerOf(first);
    await writer.reconcile(KEY);
    const [ready, valid] = world.owner.status?.conditions ?? [];
    expect(ready).toMatchObject({ type: "Ready", status: "True" });
    expect(valid).toMatchObject({ status: "True", reason: "ScheduleDoubtful" });
    expect(valid?.message).toContain('Write "0 10 * * *"');
    world.quorum = false;
    await writer.reconcile(KEY);
    expect(events).toEqual(["Warning ScheduleDoubtful"]);
  });

  it("warns once of fields that defeat each other, stays Ready, and forgets it after the edit", async () => {
    const owner = aLockedCronJob({ schedule: "@manual", after: [{ name: "import" }] });
    const { world, events, writerOf } = setUp({ owner, ledger: aLedger() });
    const writer = writerOf(first);
    await writer.reconcile(KEY);
    expect(world.owner.status?.conditions?.[0]).toMatchObject({ type: "Ready", status: "True" });
    expect(troublesOf(world.owner)).toMatchObject([
      { message: expect.stringMatching(/^spec.after: .*remove schedule/) },
    ]);
    world.quorum = false;
    await writer.reconcile(KEY);
    expect(events).toEqual(["Warning FieldsConflict"]);
    world.quorum = true;
    world.owner = { ...world.owner, spec: aLockedCronJob({ schedule: "@manual" }).spec };
    await writer.reconcile(KEY);
    expect(troublesOf(world.owner)).toEqual([]);
  });

  it("writes nothing when it says so already", async () => {
    const { writes, writerOf } = setUp({ ledger: aLedger() });
    const writer = writerOf(first);
    await writer.reconcile(KEY);
    await writer.reconcile(KEY);
    expect(writes).toHaveLength(1);
  });

  it("waits for the ledger to have the Job of a claimed run, for a limited time", async () => {
    const { time, writes, writerOf } = setUp({
      ledger: aLedger({ runs: [aRun()] }),
      jobs: [aJobView({ createdAt: NOON })],
    });
    const writer = writerOf(first);
    expect(await writer.reconcile(KEY)).toEqual({ kind: "again", at: NOON + 2_000 });
    expect(writes).toEqual([]);
    await time.pass(30_000);
    await writer.reconcile(KEY);
    expect(writes).toHaveLength(1);
  });

  it("writes only what is new", async () => {
    const { world, writes, writerOf } = setUp({ ledger: aLedger() });
    const writer = writerOf(first);
    await writer.reconcile(KEY);
    world.quorum = false;
    await writer.reconcile(KEY);
    expect(Object.keys(writes[1]?.status ?? {})).toEqual(["conditions"]);
  });

  it("comes back when a template that would be refused is to be looked at again", async () => {
    const { world, writes, writerOf } = setUp();
    world.template = { accepted: false, message: "exceeded quota" };
    world.recheckAt = NOON + 60_000;
    const writer = writerOf(first);
    expect(await writer.reconcile(KEY)).toEqual({ kind: "again", at: NOON + 60_000 });
    expect(writes[0]?.status.conditions).toContainEqual(
      expect.objectContaining({
        type: "TemplateAccepted",
        status: "False",
        reason: "TemplateRejected",
        message: "exceeded quota",
      }),
    );
    expect(await writer.reconcile(KEY)).toEqual({ kind: "again", at: NOON + 60_000 });
    expect(writes).toHaveLength(1);
  });

  it("with a wrong clock promises nothing, until the clock is right", async () => {
    const { time, world, writes, writerOf } = setUp({ ledger: aLedger() });
    world.clockSkewMs = 45_000;
    const writer = writerOf(first);
    expect(await writer.reconcile(KEY)).toEqual({
      kind: "again",
      at: time.clock.now() - 45_000 + 5_000,
    });
    expect(writes).toEqual([]);
    world.clockSkewMs = 0;
    await writer.reconcile(KEY);
    expect(writes).toHaveLength(1);
  });

  it("takes back nothing that a ledger has told while it does not know it: a lost one is made from that", async () => {
    const told = {
      active: [{ apiVersion: "batch/v1", kind: "Job", namespace: "team", name: "report-1" }],
      activeCount: 1,
      token: 4,
      lastTrigger: "a",
      backfill: { id: "b", cursor: at(NOON) },
      lastScheduleTime: at(NOON),
      lastSuccessfulTime: at(NOON),
      lastFailureTime: at(NOON),
      consecutiveFailures: 1,
      decisions: [],
      lock: { key: "lock", holder: "run" },
    };
    const { writes, writerOf } = setUp({ owner: { ...aLockedCronJob(), status: told } });
    await writerOf(first).reconcile(KEY);
    expect(writes).toHaveLength(1);
    for (const field of Object.keys(told)) expect(writes[0]?.status).not.toHaveProperty(field);
  });

  it("says nothing of a ledger that is a namesake's", async () => {
    const { writes, writerOf } = setUp({ ledger: aLedger({ owner: "owner-0", token: 9 }) });
    await writerOf(first).reconcile(KEY);
    expect(writes[0]?.status).not.toHaveProperty("token");
  });
});

describe("the second", () => {
  it("steps in when the first does not write", async () => {
    const { time, writes, writerOf } = setUp();
    const writer = writerOf(second);
    expect(await writer.reconcile(KEY)).toEqual({ kind: "again", at: NOON + 5_000, priority: -1 });
    await time.pass(5_000);
    expect(await writer.reconcile(KEY)).toEqual({ kind: "done" });
    expect(writes.map((w) => w.by)).toEqual([second]);
  });

  it("has nothing to write when the first has", async () => {
    const { time, writes, writerOf } = setUp();
    const writer = writerOf(second);
    await writer.reconcile(KEY);
    await writerOf(first).reconcile(KEY);
    await time.pass(5_000);
    await writer.reconcile(KEY);
    expect(writes.map((w) => w.by)).toEqual([first]);
  });

  it("gives the first its time anew for each change", async () => {
    const { time, writerOf } = setUp();
    const writer = writerOf(second);
    await writer.reconcile(KEY);
    await time.pass(5_000);
    await writer.reconcile(KEY);
    expect(await writer.reconcile(KEY)).toEqual({ kind: "again", at: NOON + 10_000, priority: -1 });
  });

  it("does not write over the first when it has another tz database, as in a rolling update", async () => {
    const { world, time, writes, writerOf } = setUp({ ledger: aLedger() });
    await writerOf(first).reconcile(KEY);
    world.owner = { ...world.owner, status: { ...world.owner.status, tzdata: "2099z" } };
    const behind = writerOf(second);
    await behind.reconcile(KEY);
    await time.pass(10_000);
    await behind.reconcile(KEY);
    expect(writes.map(({ by }) => by)).toEqual([first]);
  });

  it("does not write over the first when it sees Redis differently, or they would go on for ever", async () => {
    const { time, writes, writerOf } = setUp();
    await writerOf(first, true).reconcile(KEY);
    const other = writerOf(second, false);
    expect(await other.reconcile(KEY)).toMatchObject({ kind: "again" });
    await time.pass(5_000);
    expect(await other.reconcile(KEY)).toEqual({ kind: "done" });
    expect(writes.map((w) => w.by)).toEqual([first]);
  });
});

describe("nothing is written to a LockedCronJob", () => {
  it("that is being deleted", async () => {
    const owner = aLockedCronJob({}, { deletionTimestamp: at(NOON) });
    const { writes, writerOf } = setUp({ owner });
    expect(await writerOf(first).reconcile(KEY)).toEqual({ kind: "done" });
    expect(writes).toEqual([]);
  });

  it.each([
    ["that is gone", notFound],
    ["that is another one by now", conflict],
  ])("%s, and that is no failure", async (_, fails) => {
    const { writerOf } = setUp({ fails });
    expect(await writerOf(first).reconcile(KEY)).toEqual({ kind: "done" });
  });

  it("when the API server refuses, and that is one", async () => {
    const { writerOf } = setUp({ fails: () => rejected(403, "Forbidden") });
    await expect(writerOf(first).reconcile(KEY)).rejects.toThrow("Forbidden");
  });
});

describe("the difference between two statuses", () => {
  it.each<[what: string, old: LockedCronJobStatus, wanted: LockedCronJobStatus, patch: unknown]>([
    ["none", { token: 1, active: [] }, { active: [], token: 1 }, undefined],
    ["a field that is new", {}, { token: 1 }, { token: 1 }],
    [
      "a field that has changed",
      { token: 1, activeCount: 0 },
      { token: 2, activeCount: 0 },
      { token: 2 },
    ],
    ["a field that is no more", { token: 1, lock: { key: "k" } }, { token: 1 }, { lock: null }],
    [
      "a list, as a whole",
      { nextScheduleTimes: ["a"] },
      { nextScheduleTimes: ["b", "c"] },
      { nextScheduleTimes: ["b", "c"] },
    ],
    [
      "a field within one that stays",
      { lock: { key: "k", holder: "a", mutexes: ["m"] } },
      { lock: { key: "k", holder: "b" } },
      { lock: { holder: "b", mutexes: null } },
    ],
  ])("%s", (_, old, wanted, patch) => {
    expect(difference(old, wanted)).toEqual(patch);
  });

  describe("leaves alone what another version has written:", () => {
    const condition = (type: string, status: "True" | "False" = "True") => ({
      type,
      status,
      reason: "Because",
      message: "",
      lastTransitionTime: "2026-01-01T00:00:00Z",
    });

    it("fields", () => {
      const old = { token: 1, forecast: "sunny", lock: { key: "k", colour: "red" } };
      expect(difference(old, { token: 1, lock: { key: "k" } })).toBeUndefined();
      expect(difference(old, { token: 2, lock: { key: "k" } })).toEqual({ token: 2 });
    });

    it("conditions, wherever they stand", () => {
      const old = { conditions: [condition("Forecast"), condition("Ready"), condition("Stalled")] };
      const same = { conditions: [condition("Stalled"), condition("Ready")] };
      expect(difference(old, same)).toBeUndefined();
      const changed = { conditions: [condition("Suspended"), condition("Ready", "False")] };
      expect(difference(old, changed)).toEqual({
        conditions: [condition("Forecast"), condition("Ready", "False"), condition("Suspended")],
      });
    });
  });
});

it.each([
  ["stays while it lives", second, undefined],
  ["is replaced when it is gone", "gone", { renewedBy: first }],
])("the replica that renews a lock %s", async (_, renewedBy, change) => {
  const run = aRun();
  const { world, writes, writerOf } = setUp({ ledger: aLedger({ runs: [run] }) });
  world.owner.status = {
    lock: { key: run.lockKey, holder: run.runId, renewedBy },
  };
  await writerOf(first).reconcile(KEY);
  expect(writes[0]?.status.lock).toEqual(change);
});

describe("a run that does not start", () => {
  async function overdue() {
    const rig = setUp({ ledger: aLedger() });
    const writer = rig.writerOf(first);
    await writer.reconcile(KEY);
    await writer.reconcile(KEY);
    await rig.time.pass(30_000);
    const reason = () => rig.world.owner.status?.conditions?.[0]?.reason;
    return { ...rig, reason, look: () => writer.reconcile(KEY) };
  }

  it("is looked at by an alarm, and again while it lasts", async () => {
    const { world, reason, look } = await overdue();
    expect(world.alarm).toBe(NOON + 30_000);
    await look();
    expect([reason(), world.alarm]).toEqual(["RunOverdue", NOON + 45_000]);
  });

  it("is not reported from a watch that is behind", async () => {
    const { world, reason, look } = await overdue();
    world.live = aRecord(aLedger({ lastTick: NOON }), { resourceVersion: "2" });
    expect(await look()).toMatchObject({ kind: "again" });
    expect(reason()).toBe("Scheduled");
  });
});
