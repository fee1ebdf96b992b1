import { expect, it } from "vitest";
import { createClocks } from "../../../src/controller/ports/clocks.ts";
import { createJobState } from "../../../src/controller/caches/job-state.ts";
import type { ControllerOptions } from "../../../src/controller/context/options.ts";
import { createScheduleCache } from "../../../src/controller/caches/schedules.ts";
import { createStatusReports } from "../../../src/controller/status/index.ts";
import { aContext, aRecord } from "../../builders/context.ts";
import { aLedger, aLockedCronJob, NOON } from "../../../tools/samples/objects.ts";
import { manualTime } from "../manual-time.ts";

it.each([0, 10_000, 60_000])(
  "a clock that is %d ms ahead does not make the operator look at a status again and again",
  async (skewMs) => {
    const time = manualTime(NOON + skewMs);
    const owner = aLockedCronJob();
    let looks = 0;
    const context = {
      ...aContext({
        owners: { cached: () => (looks++, owner), read: async () => owner },
        members: { live: () => ["a", "b", "me"] },
        ledgers: { cached: () => aRecord(aLedger()) },
      }),
      ...createClocks(time.clock, () => skewMs),
      timers: time.timers,
      lockBackend: () => ({ quorum: true, message: "" }),
    };
    const reports = createStatusReports(context as unknown as ControllerOptions, context, {
      jobState: createJobState(),
      schedules: createScheduleCache(),
      setbacks: { electionWait: () => undefined, of: () => undefined },
      busy: () => false,
      keys: () => [],
    });
    reports.ran("team/report");
    await time.pass(4_000);
    await reports.stop(0);
    expect(looks).toBeGreaterThan(0);
    expect(looks).toBeLessThan(10);
  },
);
