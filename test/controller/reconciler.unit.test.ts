import { expect, it } from "vitest";
import type { LedgerRecord } from "../../src/controller/ports/interfaces.ts";
import { createJobState } from "../../src/controller/caches/job-state.ts";
import { createReconciler } from "../../src/controller/reconcile/reconciler.ts";
import { createAgenda } from "../../src/controller/queue/agenda.ts";
import { PRIORITY } from "../../src/controller/queue/sweeper.ts";
import { createScheduleCache } from "../../src/controller/caches/schedules.ts";
import { createSetbacks } from "../../src/controller/health/setbacks.ts";
import type { JobView } from "../../src/domain/job/job.ts";
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import { specText, type CalendarOf, type CalendarResult } from "../../src/domain/schedule/index.ts";
import { aContext, aRecord } from "../builders/context.ts";
import {
  aJobView,
  aLedger,
  aLockedCronJob,
  aStartedRun,
  HOUR,
  NOON,
} from "../../tools/samples/objects.ts";
import { noStandBy } from "../builders/standby.ts";

const KEY = "team/report";

/** One replica before one LockedCronJob, a second past noon. */
function aReconciler(
  owner: ReturnType<typeof aLockedCronJob>,
  ledger: Ledger,
  jobs: readonly JobView[] = [],
  calendarOf?: CalendarOf,
) {
  const created: string[] = [];
  const asked: string[] = [];
  const told: string[] = [];
  const agenda = new Map<string, number>();
  let record: LedgerRecord = aRecord(ledger);
  const context = aContext({
    owners: { cached: () => owner },
    ledgers: {
      cached: () => record,
      read: async () => record,
      write: async (_, next) => (record = aRecord(next)),
    },
    jobs: {
      cached: () => jobs,
      delete: () => Promise.reject(new Error("refused")),
      read: async () => undefined,
      ended: () => undefined,
      sawDeleted: () => true,
      hasLivePods: async (_, uid) => {
        asked.push(uid);
        return true;
      },
      create: async ({ metadata }) => {
        created.push((metadata as { name: string }).name);
        return aJobView();
      },
    },
    locks: { tryAcquire: async () => ({ outcome: "won" as const, isValid: () => true }) },
    attempts: { sending: () => undefined, answered: () => undefined, fateOf: () => "past" },
    events: { event: (_, _type, reason) => void told.push(reason) },
  });
  const admitted: string[] = [];
  const { reconcile } = createReconciler({
    context,
    schedules: createScheduleCache(calendarOf),
    standBy: noStandBy(),
    jobState: createJobState(),
    setbacks: createSetbacks(context.correctedClock),
    rankDelayMs: 75,
    rank: () => 0,
    dueAtOnce: () => 1,
    agenda: {
      set: (key, at) => void agenda.set(key, at),
      delete: (key) => void agenda.delete(key),
    },
    chores: createAgenda(),
    followUp: () => undefined,
    onCreated: (key) => void admitted.push(key),
    onSettled: () => undefined,
  });
  return { reconcile, admitted, created, asked, told, agenda, context };
}

/** Their Jobs were deleted, and pods of theirs are left on a node that nobody reaches. */
const lingering = Array.from({ length: 20 }, (_, i) =>
  aStartedRun({ tick: NOON - (i + 1) * HOUR, jobUID: `gone-${i}`, runId: `run-${i}` }),
);

it("runs that have to wait for their pods hold up no tick that may run beside them", async () => {
  const owner = aLockedCronJob({ concurrencyPolicy: "Allow" });
  const ledger = aLedger({ lastTick: NOON - HOUR, runs: lingering });
  const { reconcile, created, asked } = aReconciler(owner, ledger);
  await reconcile(KEY);
  expect(asked).toEqual(lingering.map((run) => run.jobUID));
  expect(created).toEqual([`report-${NOON / 60_000}`]);
});

it.each([
  [NOON - HOUR, [KEY]],
  [NOON, []],
])("only a new Job tells the queue that its namespace admits Jobs (%#)", async (lastTick, keys) => {
  const { reconcile, admitted } = aReconciler(aLockedCronJob(), aLedger({ lastTick }));
  await reconcile(KEY);
  expect(admitted).toEqual(keys);
});

it("the next run of a job that was just launched is on time, even if the rest of its launch has to wait", async () => {
  const { reconcile, created, agenda } = aReconciler(
    aLockedCronJob(),
    aLedger({ lastTick: NOON - HOUR }),
  );
  await reconcile(KEY);
  expect(created).toHaveLength(1);
  expect(agenda.get(KEY)).toBe(NOON + HOUR);
});

it.each([0, 1, 2, 3, 4, 5])(
  "a run in 1001 ms is not forgotten when a millisecond passes after %d looks at the clock",
  async (looks) => {
    const owner = aLockedCronJob();
    const { reconcile, agenda, context } = aReconciler(owner, aLedger({ lastTick: NOON - HOUR }));
    let looked = 0;
    context.correctedClock = {
      ...context.correctedClock,
      now: () => NOON - 1_001 + (looked++ < looks ? 0 : 1),
    };
    const { kind } = await reconcile(KEY);
    expect(kind === "again" || agenda.get(KEY) === NOON).toBe(true);
  },
);

it("a history that cannot be pruned is left to the back-off, also while no run is to come", async () => {
  const owner = aLockedCronJob({ suspend: true, successfulJobsHistoryLimit: 0 });
  const old = aJobView({ outcome: "Complete", hasLaunchFinalizer: false });
  const ledger = aLedger({ lastTick: NOON, suspended: true });
  const { reconcile, agenda } = aReconciler(owner, ledger, [old]);
  expect(await reconcile(KEY)).toMatchObject({ kind: "retry" });
  expect(agenda.size).toBe(0);
});

it("a run that is due in a moment goes before other work", async () => {
  const owner = aLockedCronJob({ schedule: "* * * * * *" });
  const { reconcile } = aReconciler(
    owner,
    aLedger({ schedule: specText(owner.spec), lastTick: NOON + 1_000 }),
  );
  expect(await reconcile(KEY)).toEqual({ kind: "again", at: NOON + 2_000, priority: PRIORITY.due });
});

it("and are looked at again, also when nothing else is to be done", async () => {
  const ledger = aLedger({ lastTick: NOON, runs: lingering.slice(0, 1) });
  const { reconcile, created, agenda } = aReconciler(aLockedCronJob(), ledger);
  expect(await reconcile(KEY)).toEqual({ kind: "again", at: NOON + 1_100 });
  expect(created).toEqual([]);
  expect(agenda.get(KEY)).toBe(NOON + HOUR);
});

it("a problem is reported once, and again when it comes back", async () => {
  const owner = aLockedCronJob({ excludes: [{ calendar: "holidays" }] });
  const ledger = aLedger({ schedule: specText(owner.spec), lastTick: NOON });
  const missing: CalendarResult = { ok: false, message: "there is no calendar holidays" };
  const there: CalendarResult = { ok: true, times: { readings: [], instants: [] } };
  let calendar: CalendarResult = missing;
  const { reconcile, told } = aReconciler(owner, ledger, [], () => calendar);
  for (calendar of [missing, missing, there, missing]) await reconcile(KEY);
  expect(told).toEqual(["CalendarUnavailable", "CalendarUnavailable"]);
});
