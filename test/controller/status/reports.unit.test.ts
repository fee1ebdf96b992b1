import { describe, expect, it } from "vitest";
import type { Key } from "../../../src/api/names.ts";
import type { ControllerOptions } from "../../../src/controller/context/options.ts";
import { createJobState } from "../../../src/controller/caches/job-state.ts";
import { createScheduleCache } from "../../../src/controller/caches/schedules.ts";
import { createStatusReports } from "../../../src/controller/status/index.ts";
import { aContext } from "../../builders/context.ts";
import { aLockedCronJob } from "../../../tools/samples/objects.ts";
import { until } from "../../../tools/until.ts";
import { manualTime } from "../manual-time.ts";

it("looks at no LockedCronJob while runs are due, however many wait for their report", async () => {
  const time = manualTime();
  const looks: Key[] = [];
  const context = {
    ...aContext({
      owners: {
        cached(key) {
          looks.push(key);
          return undefined;
        },
      },
    }),
    ...time,
  };
  let busy = true;
  const reports = createStatusReports(context as unknown as ControllerOptions, context, {
    jobState: createJobState(),
    schedules: createScheduleCache(),
    setbacks: { electionWait: () => undefined, of: () => undefined },
    busy: () => busy,
    keys: () => [],
  });
  const keys = Array.from({ length: 100 }, (_, i) => `team/${i}`);
  for (const key of keys) reports.ran(key);
  // It has asked which of them are new.
  expect(looks.splice(0)).toEqual(keys);
  await time.pass(2_000);
  // The queue has asked for their sizes.
  expect(looks.splice(0)).toEqual(keys);
  await time.pass(10_000);
  expect([looks, time.pendingTimers()]).toEqual([[], 1]);
  busy = false;
  await time.pass(1_000);
  await until("all are looked at", () => new Set(looks).size >= keys.length);
  expect([...new Set(looks)]).toEqual(keys);
  busy = true;
  reports.ran("team/0");
  await time.pass(1_000);
  await reports.stop(0);
  expect(time.pendingTimers()).toBe(0);
});

describe("the status", () => {
  const KEY = "team/report";

  function setUp(owner = aLockedCronJob()) {
    const time = manualTime();
    const looks: Key[] = [];
    const context = {
      ...aContext({ owners: { cached: () => owner }, members: { live: () => [] } }),
      ...time,
    };
    const reports = createStatusReports(context as unknown as ControllerOptions, context, {
      jobState: createJobState(),
      schedules: createScheduleCache(),
      setbacks: { electionWait: () => undefined, of: () => undefined },
      // The writer asks this first, and then waits.
      extensions: { isLoading: (key: Key) => looks.push(key) > 0 } as never,
      busy: () => false,
      keys: () => [],
    });
    return { time, looks, reports };
  }

  it("of a new job follows its first reconcile, so that it is not written again for the ledger", async () => {
    const { time, looks, reports } = setUp();
    reports.edited(KEY);
    await time.pass(20_000);
    expect(looks).toEqual([]);
    reports.ran(KEY);
    await time.pass(300);
    expect(looks).toEqual([KEY]);
  });

  it("of a new job is also written if that reconcile hangs", async () => {
    const { time, looks, reports } = setUp();
    reports.edited(KEY);
    await time.pass(30_000);
    expect(looks).toEqual([KEY]);
  });

  it("answers an edit without a reconcile", async () => {
    const { time, looks, reports } = setUp({ ...aLockedCronJob(), status: { conditions: [] } });
    reports.edited(KEY);
    await time.pass(300);
    expect(looks).toEqual([KEY]);
  });
});
