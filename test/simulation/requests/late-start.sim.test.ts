/** What the commands say when a program that may read the clock runs for a past time. */
import { expect, it } from "vitest";
import { errorOfStatus } from "../../../src/kube/errors.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { KubeClient } from "../../../src/kube/verbs.ts";
import { blockWith } from "../../../tools/docs/blocks.ts";
import { failAt } from "./open-times.ts";
import { jobTemplate, withJobs } from "./world.ts";

const [FIRST, SECOND] = ["2027-01-14T12:01Z", "2027-01-14T12:02Z"];
const schedule = "* * * * *";
const after = [{ name: "bill" }];
const DATED = { ...jobTemplate, metadata: { annotations: { reads: "LOCKEDCRON_SCHEDULED_DATE" } } };
const JOBS = { bill: { schedule }, mail: { after }, book: { after, jobTemplate: DATED } };

const warned = ({ error }: { error: string }) =>
  error.match(/\w+(?= must read LOCKEDCRON_)/g) ?? [];

it.each([
  ["retry bill", []],
  ["retry bill --run 12:01", ["bill"]],
  ["retry bill --all", ["bill"]],
  ["retry bill --all --dry-run", ["bill"]],
  ["retry bill --all --downstream", ["bill", "mail"]],
  [`backfill bill --from ${FIRST} --to now`, ["bill"]],
  [`backfill bill --from ${FIRST} --to now --downstream`, ["bill", "mail"]],
  [`backfill bill --from 2027-01-14T12:01:30Z --to ${SECOND} --downstream`, []],
])("after two failed times, %s warns of the clock in %j", (line, names) =>
  withJobs(JOBS, async (w) => {
    await failAt(w, "bill", [1, 2], 2);
    const result = await w.run(line);
    expect([result.code, warned(result)]).toEqual([0, names]);
  }),
);

it("the newest time of @every gets no warning, and an older one gets that of the manual", () =>
  withJobs({ bill: { schedule: "@every 1m" } }, async (w) => {
    await failAt(w, "bill", [1, 2], 2);
    expect(warned(await w.run("retry bill"))).toEqual([]);
    expect((await w.run("retry bill --all")).error).toContain(
      blockWith("docs/periods.md", "must read"),
    );
  }));

it("a reference is judged by its CronJob, and a person who may not read that is warned", () =>
  withJobs({}, async (w) => {
    const spec = { schedule: "0 2 * * *", jobTemplate };
    w.api.create(resources.cronJobs, { metadata: w.keyOf("old"), spec } as never);
    w.create("bill", { cronJobRef: { name: "old" }, jobTemplate: undefined });
    await w.wait();
    const line = "backfill bill --from yesterday --to yesterday --dry-run";
    expect(warned(await w.run(line))).toEqual(["bill"]);
    w.api.patch("cronjobs", w.keyOf("old"), { spec: { jobTemplate: DATED } });
    expect(warned(await w.run(line))).toEqual([]);
    const get: KubeClient["get"] = (type, ...rest) =>
      type.kind === "CronJob"
        ? Promise.reject(errorOfStatus({ code: 403, reason: "Forbidden" }))
        : w.client.get(type, ...rest);
    const result = await w.commandThrough({ ...w.client, get }, line.split(" "));
    expect([result.code, warned(result)]).toEqual([0, ["bill"]]);
  }));
