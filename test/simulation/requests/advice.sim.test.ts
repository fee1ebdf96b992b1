/** What `status` and `logs` advise when a pod or the operator is not there. */
import { expect, it } from "vitest";
import type { HistoryObject } from "../../../src/api/types.ts";
import { API_EVICTION } from "../../../src/domain/job/pods.ts";
import { serializeLedger } from "../../../src/domain/ledger/json.ts";
import { withLastLine } from "../../../src/domain/ledger/period.ts";
import { pastRunsOf } from "../../../src/domain/status/last-runs.ts";
import { historyIn, objectWith } from "../../../src/kube/history.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { seenIn } from "../forecast/world.ts";
import { withJobs, type World } from "./world.ts";

const LOAD = { schedule: "1 * * * *", concurrencyPolicy: "Forbid", failedJobsHistoryLimit: 0 };

/** The simulation has no eviction API and no logs, so this writes the records that the operator would. */
async function failRun(w: World, exitReason: string, container?: string): Promise<void> {
  w.pods("load", { fails: true });
  await w.until("12:01:20");
  const [key, ledger] = [w.keyOf("load"), withLastLine(seenIn(w, "load").ledger!, { exitReason })];
  w.api.patch("ledgers", key, { spec: { contents: serializeLedger(ledger) } });
  const logs =
    container === undefined
      ? []
      : [{ job: pastRunsOf(ledger)[0]!.job!, container, text: "loading" }];
  const before = w.api.find("histories", key) as HistoryObject | undefined;
  const history = await objectWith(
    { ...(await historyIn(undefined)), logs },
    "team/load",
    undefined,
    before,
  );
  if (before) w.api.patch("histories", key, { spec: history.spec });
  else w.api.create(resources.histories, history);
}

it.each([
  [API_EVICTION, false],
  ["Error", true],
])("logs advises a higher history limit only if that keeps the pod: %s", (reason, isAdvised) =>
  withJobs({ load: LOAD }, async (w) => {
    await failRun(w, reason);
    const { error } = await w.run("logs load");
    expect(error).toContain("keepFailedLogs");
    expect(error.includes("failedJobsHistoryLimit")).toBe(isAdvised);
  }),
);

it.each([
  ["nothing is kept", undefined, 0, false],
  ["the operator could keep no lines", "", 0, false],
  ["its last lines are kept", "main", 0, true],
  ["a pod is left", undefined, 1, true],
])(
  "status offers logs for an evicted run only if it has some: %s",
  (_, container, failedJobsHistoryLimit, isOffered) =>
    withJobs({ load: { ...LOAD, failedJobsHistoryLimit } }, async (w) => {
      await failRun(w, API_EVICTION, container);
      for (const form of ["short", "wide"]) {
        const out = await w.ask(`status load -o ${form}`);
        expect([out.includes("lockedcron logs"), out.includes("No log:")]).toEqual([
          isOffered,
          !isOffered,
        ]);
      }
    }),
);

it("status names watchNamespaces for a job that no operator has ever served", () =>
  withJobs({ old: LOAD }, (w) =>
    w.withoutOperator(async () => {
      w.create("new", LOAD);
      for (const form of ["short", "wide"]) {
        expect(await w.ask(`status new -o ${form}`)).toContain("watchNamespaces");
        expect(await w.ask(`status old -o ${form}`)).not.toContain("watchNamespaces");
      }
    }),
  ));
