/** The end of a run stores the failures inside its Job, also if its pods are not watched. */
import { expect, it } from "vitest";
import { jobTemplate, withJobs } from "./requests/world.ts";
import { resultsIn } from "../../src/domain/formats/past-run.ts";

it.each([
  { restartPolicy: "Never", fails: false, podFailures: 0 },
  { restartPolicy: "Never", fails: true, podFailures: 1 },
  { restartPolicy: "OnFailure", fails: false, podFailures: 0 },
])(
  "a line has $podFailures pod failures with $restartPolicy",
  ({ restartPolicy, fails, podFailures }) => {
    const template = { spec: { ...jobTemplate.spec.template.spec, restartPolicy } };
    const spec = { ...jobTemplate.spec, template };
    const load = { schedule: "1 12 * * *", concurrencyPolicy: "Forbid", jobTemplate: { spec } };
    return withJobs({ load }, async (w) => {
      w.pods("load", { fails });
      await w.until("12:01:15");
      expect(resultsIn(JSON.parse(w.ledgerText("load")).past)).toMatchObject([{ podFailures }]);
    });
  },
);
