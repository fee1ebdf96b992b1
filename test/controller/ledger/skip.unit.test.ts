/** concurrencyPolicy Skip, while the cache of the Jobs is behind. */
import { expect, it } from "vitest";
import type { DecisionTo } from "../../../src/controller/context/step.ts";
import { recordMiss } from "../../../src/controller/ledger/change.ts";
import { decide } from "../../../src/domain/wiring/decide.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { aContext, aStepInput, ledgersInto } from "../../builders/context.ts";
import {
  aJobView,
  aLedger,
  aLockedCronJob,
  aStartedRun,
  HOUR,
  NOON,
} from "../../../tools/samples/objects.ts";
import { aSnapshot, present } from "../../builders/snapshot.ts";

it.each([
  ["still runs", {}, [1]],
  ["has ended", { outcome: "Complete", finishedAt: NOON + 1_000 }, []],
] as const)("a time is skipped only by the live Job, which %s", async (_, live, missed) => {
  const ledger = aLedger({ lastTick: NOON, lastLaunched: NOON, runs: [aStartedRun()] });
  const step = decide(
    aSnapshot({
      owner: aLockedCronJob({ concurrencyPolicy: "Skip" }),
      ledger: present(ledger),
      jobs: [aJobView({ hasLaunchFinalizer: false })],
      now: NOON + HOUR,
    }),
  );
  expect(step.do).toBe("miss");
  const written: Ledger[] = [];
  const context = aContext({
    ledgers: ledgersInto(written),
    jobs: { read: async () => aJobView(live) },
  });
  await recordMiss(context, aStepInput(ledger), step as DecisionTo<"miss">);
  expect(written.map((one) => one.missed)).toEqual(missed);
});
