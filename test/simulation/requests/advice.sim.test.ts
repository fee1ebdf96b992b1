/** What `status` and `logs` advise when a pod or the operator is not there. */
import { expect, it } from "vitest";
import type { HistoryObject } from "../../../src/api/types.ts";
import { API_EVICTION } from "../../../src/domain/job/pods.ts";
import { serializeLedger } from "../../../src/domain/formats/ledger-json.ts";
import { historyIn, objectWith } from "../../../src/kube/history.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { seenIn } from "../forecast/world.ts";
import { jobTemplate, withJobs, type World } from "./world.ts";
import { resultsIn } from "../../../src/domain/formats/past-run.ts";
import { addPast } from "../../../src/domain/ledger/results.ts";

const LOAD = { schedule: "1 * * * *", concurrencyPolicy: "Forbid", failedJobsHistoryLimit: 0 };

/** The simulation has no eviction API and no logs, so this writes the records that the operator would. */
async function failRun(w: World, exitReason: string, container?: string): Promise<void> {
  w.pods("load", { fails: true });
  await w.until("12:01:20");
  const [key, stored] = [w.keyOf("load"), seenIn(w, "load").ledger!];
  const ledger = {
    ...stored,
    past: addPast(undefined, { ...resultsIn(stored.past)[0]!, exitReason }),
  };
  w.api.patch("ledgers", key, { spec: { contents: serializeLedger(ledger) } });
  const logs =
    container === undefined
      ? []
      : [{ job: resultsIn(ledger?.past)[0]!.job!, container, text: "loading" }];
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

it.each([0, 1])(
  "status and logs name OnFailure as the cause of a lost log, with %i Jobs kept",
  (failedJobsHistoryLimit) =>
    withJobs({ load: { ...LOAD, failedJobsHistoryLimit } }, async (w) => {
      w.edit("load", {
        jobTemplate: { spec: { template: { spec: { restartPolicy: "OnFailure" } } } },
      });
      w.pods("load", { fails: true });
      await w.until("12:01:50");
      for (const line of ["status load -o short", "status load -o wide", "logs load"]) {
        const { out, error } = await w.run(line);
        expect(out + error).toMatch(/restartPolicy:\s+Never.*keepFailedLogs/s);
        expect(out + error).not.toMatch(/lockedcron logs|HistoryLimit/);
      }
    }),
);

it("the wide status announces the run that starts on resume", () =>
  withJobs({ bill: { schedule: "10 12 * * *" } }, async (w) => {
    await w.ask("suspend bill --until 2027-01-14T12:20Z");
    await w.wait();
    expect(await w.ask("status bill -o wide")).toMatch(
      /^Next run: +on resume, in 19m \(the run of 2027-01-14T12:10:00Z\)$/m,
    );
  }));

it("the name of a CronJob leads to migrate, or to the job that has taken it over", () =>
  withJobs({}, async (w) => {
    const said = async () => (await w.run("status backup")).error;
    expect(await said()).toContain("add -n NAMESPACE");
    const spec = { schedule: "0 2 * * *", jobTemplate };
    w.api.create(resources.cronJobs, { metadata: w.keyOf("backup"), spec } as never);
    expect(await said()).toContain("lockedcron migrate backup -n team --dry-run");
    w.create("nightly", { cronJobRef: { name: "backup" }, jobTemplate: undefined });
    expect(await said()).toContain("belongs to LockedCronJob nightly");
  }));
