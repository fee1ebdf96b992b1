/** The label lockedcron.io/takeover, with the rights that the chart gives for it. */
import { expect } from "vitest";
import { until } from "../../tools/until.ts";
import { exists, isGivenBack, isGone, triggered } from "./ownership.ts";
import { cronJob, LASTING, NEVER, type Site } from "./site.ts";

const LABEL = "lockedcron.io/takeover";

const idle = (name: string, labels = {}) => ({
  ...cronJob(name, { ...LASTING, schedule: NEVER }),
  metadata: { name, labels },
});

const isTaken = (site: Site, name: string) =>
  until(`${name} has a reference`, () => exists(site, "lcj", name)).then(() =>
    site.says(name, "CronJobTaken", "CronJobHeld"),
  );

export async function lifeOfLabel(site: Site): Promise<void> {
  const replica = await site.replica("a");
  const counts = (count: number) =>
    until(`the metric is ${count}`, async () =>
      (await replica.metrics()).includes(`lockedcron_cronjobs_not_taken_over ${count}\n`),
    );
  await site.create(
    idle("plain"),
    idle("out", { [LABEL]: "false" }),
    idle("in", { [LABEL]: "true", "lockedcron.io/severity": "page" }),
  );
  await isTaken(site, "in");
  expect(await site.get("in")).toMatchObject({
    metadata: { labels: { "lockedcron.io/severity": "page" } },
    spec: { cronJobRef: { name: "in", fallback: true } },
  });
  expect((await site.command("list")).error).toContain("1 CronJob is not taken over: plain.");
  await counts(1);

  await site.kubectl(`label namespace ${site.namespace} ${LABEL}=true`);
  await site.create(idle("later"));
  await Promise.all([isTaken(site, "plain"), isTaken(site, "later")]);
  await counts(0);
  expect(await exists(site, "lcj", "out")).toBe(false);
  expect((await site.command("migrate", "later", "--back")).error).toContain(`${LABEL}=false`);

  await site.kubectl("delete cronjob later");
  await isGone(site, "lcj", "later");

  const job = await triggered(site, "plain");
  await site.kubectl(`label namespace ${site.namespace} ${LABEL}-`);
  await site.says("plain", "Suspended", "Suspended");
  expect(await exists(site, "takeover", "plain")).toBe(true);
  await site.kubectl(`patch job ${job} -p {"spec":{"activeDeadlineSeconds":1}}`);
  await Promise.all([isGone(site, "lcj", "plain"), isGivenBack(site, "plain")]);
  expect([await exists(site, "job", job), await exists(site, "lcj", "in")]).toEqual([true, true]);
}
