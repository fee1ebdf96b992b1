import { expect, it } from "vitest";
import { finish } from "../../../src/controller/runs/end.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { aJobView, aLedger, aRun, NOON } from "../../../tools/samples/objects.ts";
import { aContext, aStepInput, ledgersInto } from "../../builders/context.ts";
import { resultsIn } from "../../../src/domain/formats/past-run.ts";

const exit = { pod: "p", container: "main", exitCode: 143, exitReason: "EvictionByEvictionAPI" };

it.each([
  ["waits while its pod is being looked for", undefined, []],
  ["records the eviction of its pod", { work: "Unfinished", exit }, [exit.exitReason]],
  ["is in doubt if its pod is forgotten", { work: "Unseen" }, ["MayHaveFinished"]],
] as const)("a failed run with default policies %s", async (_, found, reasons) => {
  const job = aJobView({ outcome: "Failed", failure: "BackoffLimitExceeded", finishedAt: NOON });
  const run = aRun({ jobUID: job.uid, lockKey: "" });
  const written: Ledger[] = [];
  const context = aContext({
    ledgers: ledgersInto(written),
    jobs: { hasLivePods: async () => false, cached: () => [job] },
    podEnds: { of: async () => found },
    history: { addFailed: () => undefined },
  });
  await finish(context, aStepInput(aLedger({ runs: [run] })), { run, job });
  expect(
    written.flatMap((ledger) => resultsIn(ledger?.past)).map(({ exitReason }) => exitReason),
  ).toEqual(reasons);
});
