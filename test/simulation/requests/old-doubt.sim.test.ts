/** Which doubts and repetitions the status has, because each of them raises an alert. */
import { expect, it } from "vitest";
import type { Job } from "../../../src/api/types.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { listedProblem } from "./everyday.ts";
import { withJobs } from "./world.ts";

it("the runs that are older than the records of an upgrade fail the proof, and are no problem", () =>
  withJobs({ backup: { schedule: "* * * * *" } }, async (w) => {
    await w.until("12:15:30");
    await w.withoutOperator(() => {
      const { openTimes: _, ...old } = JSON.parse(w.ledgerText("backup"));
      w.api.patch("ledgers", w.keyOf("backup"), { spec: { contents: JSON.stringify(old) } });
      w.api.delete("histories", w.keyOf("backup"));
    });
    await w.until("12:17:30");
    expect(JSON.parse(w.ledgerText("backup")).openTimes.done.unknown).toHaveLength(1);
    const proof = await w.run(
      "history backup --periods --check --from 2027-01-14T12:01:00Z --to 2027-01-14T12:17:00Z",
    );
    expect(proof).toMatchObject({ code: 1 });
    expect(w.get("backup").status!.openTimes).not.toHaveProperty("unknownSpan");
    expect(await listedProblem(w)).toBeUndefined();
  }));

it.each([
  ["Queue", true],
  ["Forbid", false],
])("with %s, whether the status has a run that a tool has repeated", (concurrencyPolicy, has) =>
  withJobs({ backup: { schedule: "1 * * * *", concurrencyPolicy } }, async (w) => {
    await w.until("12:01:30");
    const [job] = [...w.api.table("jobs").objects.values()] as Job[];
    const { name, namespace, labels, annotations, ownerReferences } = job!.metadata;
    w.api.delete("jobs", { name, namespace });
    await w.wait(1);
    const metadata = { name, namespace, labels, annotations, ownerReferences };
    w.api.create(resources.jobs, { metadata, spec: job!.spec } as never);
    await w.wait();
    expect(await w.outcomes("backup")).toEqual(["Succeeded", "Succeeded"]);
    expect(w.get("backup").status!.openTimes?.repeated !== undefined).toBe(has);
  }),
);
