/** `history --periods --check` passes only for work that is done. */
import { expect, it } from "vitest";
import { resources } from "../../../src/kube/kinds.ts";
import type { Work } from "../plan.ts";
import { LEAVES_DOUBT, at, MINUTELY, statesOf } from "./open-times.ts";
import { jobTemplate, withJobs } from "./world.ts";

it("the proof shows the times between two takeovers of a CronJob as unknown", () =>
  withJobs({}, async (w) => {
    const reference = { cronJobRef: { name: "load" }, jobTemplate: undefined };
    w.api.create(resources.cronJobs, {
      metadata: w.keyOf("load"),
      spec: { ...MINUTELY, jobTemplate },
    } as never);
    w.create("load", reference);
    await w.until("12:02:20");
    await w.ask("migrate load --back");
    await w.until("12:03:20");
    // The CronJob controller has run this time, and its Job is gone.
    const status = { lastScheduleTime: at(3), lastSuccessfulTime: "2027-01-14T12:03:05Z" };
    w.api.patch("cronjobs", w.keyOf("load"), { status });
    w.create("load", reference);
    await w.until("12:04:30");
    expect(await statesOf(w, "load")).toEqual(["Done", "Done", "Unknown", "Done"]);
    expect((await w.run("history load --periods --check")).code).toBe(1);
  }));

const QUITS: Work = {
  lastsMs: 30_000,
  stopsMs: 1,
  fails: false,
  onTerm: "quits",
  disruption: { how: "drain", afterMs: 5_000 },
};
const TRUSTED = { jobTemplate: { spec: { ...jobTemplate.spec, podReplacementPolicy: "Failed" } } };

it.each([
  ["Queue", "InDoubt", {}],
  ["catchUp.policy All", "InDoubt", { concurrencyPolicy: "Forbid", catchUp: { policy: "All" } }],
  ["podReplacementPolicy Failed", "Done", TRUSTED],
  ["Forbid", "InDoubt", { concurrencyPolicy: "Forbid" }],
])("with %s, the time of an evicted pod that quits with 0 is %s", (_, state, spec) =>
  withJobs(
    { load: { ...MINUTELY, ...spec }, bill: { after: [{ name: "load" }] } },
    async (w) => {
      await w.until("12:01:30");
      expect(await statesOf(w, "load")).toEqual([state]);
      expect(w.times("bill")).toEqual(state === "Done" ? ["12:01"] : []);
    },
    { workOf: () => QUITS },
  ),
);

it.each([5, 600])(
  "a success stays one if its pod was cleaned up %i s before a replica returns",
  (seconds) =>
    withJobs({ load: { schedule: "1 12 * * *" } }, async (w) => {
      w.pods("load", { seconds: 10 });
      await w.until("12:01:05");
      await w.withoutOperator(async () => {
        for (const { metadata } of w.api.table("pods").objects.values())
          w.api.delete("pods", metadata);
        await w.wait(seconds);
      });
      await w.wait();
      expect(await statesOf(w, "load")).toEqual(["Done"]);
    }),
);

it.each([
  ["Queue", {}],
  ["Queue and podReplacementPolicy Failed", TRUSTED],
])("with %s, a run whose node has rebooted is in doubt, and retry --all leaves it out", (_, spec) =>
  withJobs(
    { load: { schedule: "1 12 * * *", ...spec } },
    async (w) => {
      await w.until("12:04:00");
      expect(await statesOf(w, "load")).toEqual(["InDoubt"]);
      expect(await w.run("retry load --all")).toMatchObject(LEAVES_DOUBT);
    },
    { workOf: () => ({ ...QUITS, disruption: { how: "reboot", afterMs: 5_000 } }) },
  ),
);
