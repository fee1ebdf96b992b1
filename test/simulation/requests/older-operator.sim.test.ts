/** A command that meets an older operator says so, and writes nothing. */
import { expect, it } from "vitest";
import { LEDGER_FORMAT_ANNOTATION } from "../../../src/api/names.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { at, failAt, MINUTELY } from "./open-times.ts";
import { jobTemplate, withJobs, type World } from "./world.ts";

const REFUSED = { code: 1, error: expect.stringContaining("operator is older than this program") };

function countWrites(w: World): () => number {
  let writes = 0;
  for (const plural of ["lockedcronjobs", "cronjobs"]) w.api.on(plural, () => writes++);
  return () => writes;
}

it("each change of a job is refused until its ledger has the present version", () =>
  withJobs({ load: MINUTELY }, async (w) => {
    await failAt(w, "load", [1], 1);
    await w.withoutOperator(async () => {
      const contents = JSON.stringify({ ...JSON.parse(w.ledgerText("load")), version: 7 });
      w.api.patch("ledgers", w.keyOf("load"), { spec: { contents } });
      const writes = countWrites(w);
      for (const line of [
        "trigger load",
        "retry load --all",
        `backfill load --from ${at(1)} --to ${at(1)} --yes`,
        `confirm load --run ${at(1)}`,
        `skip load --run ${at(5)}`,
        "suspend load",
      ])
        expect([line, await w.run(line)]).toMatchObject([line, REFUSED]);
      expect(await w.ask("history load")).toContain("Failed");
      expect(writes()).toBe(0);
    });
    await w.wait(10);
    await w.ask("retry load --all --wait");
  }));

it("a change is refused while the operator says that it cannot read the ledger", () =>
  withJobs({ load: MINUTELY }, (w) =>
    w.withoutOperator(async () => {
      const conditions = [{ type: "Ready", status: "False", reason: "LedgerUnreadable" }];
      w.api.patch("lockedcronjobs", w.keyOf("load"), { status: { conditions } });
      expect(await w.run("trigger load")).toMatchObject(REFUSED);
    }),
  ));

it("migrate is refused beside a replica that does not say its format", () =>
  withJobs({}, async (w) => {
    const spec = { ...MINUTELY, jobTemplate };
    w.api.create(resources.cronJobs, { metadata: w.keyOf("load"), spec } as never);
    w.replicas.killAll(true);
    for (const { metadata } of w.api.backUp().objects.get("leases")!.values())
      w.api.patch("leases", metadata, {
        metadata: { annotations: { [LEDGER_FORMAT_ANNOTATION]: null } },
      });
    const writes = countWrites(w);
    expect(await w.run("migrate load")).toMatchObject(REFUSED);
    expect(writes()).toBe(0);
  }));
