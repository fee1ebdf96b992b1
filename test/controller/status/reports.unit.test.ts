import { expect, it } from "vitest";
import type { Key } from "../../../src/api/names.ts";
import type { ControllerOptions } from "../../../src/controller/context/options.ts";
import { createJobState } from "../../../src/controller/caches/job-state.ts";
import { createScheduleCache } from "../../../src/controller/caches/schedules.ts";
import { createStatusReports } from "../../../src/controller/status/index.ts";
import { aContext } from "../../builders/context.ts";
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
