import { expect, it } from "vitest";
import { Reason } from "../../../src/api/reasons.ts";
import { prune } from "../../../src/controller/jobs/delete.ts";
import { aContext, aStepInput } from "../../builders/context.ts";
import { aJobView } from "../../../tools/samples/objects.ts";

it("a long history is deleted in parts, so that other keys have their turn", async () => {
  const deleted: string[] = [];
  const context = aContext({ jobs: { delete: async ({ name }) => void deleted.push(name) } });
  const jobs = Array.from({ length: 15 }, (_, i) => aJobView({ name: `report-${i}` }));
  const due = { do: "prune", reason: Reason.JobFinished, message: "" } as const;
  expect(await prune(context, aStepInput(), { ...due, jobs })).toMatchObject({ next: "followUp" });
  expect(deleted).toHaveLength(10);
  const rest = { ...due, jobs: jobs.slice(10) };
  expect(await prune(context, aStepInput(), rest)).toMatchObject({ next: "decide" });
  expect(deleted).toHaveLength(15);
});
