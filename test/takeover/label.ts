/** The label lockedcron.io/takeover, with the rights that the chart gives for it. */
import { expect } from "vitest";
import { until } from "../../tools/until.ts";
import { exists, isGivenBack, isGone, triggered } from "./ownership.ts";
import { cronJob, LASTING, NEVER, type Site } from "./site.ts";

const LABEL = "lockedcron.io/takeover";
const RETRY = { limit: 6, delaySeconds: 10 };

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
    spec: { cronJobRef: { name: "in" } },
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
  await Promise.all([isGone(site, "lcj", "plain"), isGivenBack(site, "plain")]);
  expect((await site.cronJob("plain")).status?.active).toMatchObject([{ name: job }]);
  expect(await site.kubectl(`get job ${job} -o json`)).not.toContain("deletionTimestamp");

  // A mutex is held until the run has ended.
  await site.kubectl('patch lcj in --type=merge -p {"spec":{"lock":{"mutexes":["db"]}}}');
  const locked = await triggered(site, "in");
  await site.kubectl(`label --overwrite cronjob in ${LABEL}=false`);
  await site.says("in", "Suspended", "Suspended");
  expect(await site.command("suspend", "in")).toMatchObject({
    code: 1,
    error: expect.stringContaining("suspend the CronJob"),
  });
  expect(await exists(site, "takeover", "in")).toBe(true);
  await site.kubectl(`patch job ${locked} -p {"spec":{"activeDeadlineSeconds":1}}`);
  await Promise.all([isGone(site, "lcj", "in"), isGivenBack(site, "in")]);
  await lifeOfRetry(site);
}

/** Only a real API server tells who has written a field. */
async function lifeOfRetry(site: Site): Promise<void> {
  const names = ["by-label", "by-person"];
  const retryOf = async (name: string) => (await site.get(name)).spec.retry;
  const patch = (what: string, body: object) =>
    site.kubectl(`patch ${what} --type=merge -p ${JSON.stringify(body)}`);
  await site.create(...names.map((name) => idle(name, { [LABEL]: "true" })));
  await Promise.all(names.map((name) => isTaken(site, name)));
  expect(await Promise.all(names.map(retryOf))).toEqual([RETRY, RETRY]);
  await patch("lcj by-person", { spec: { retry: null } });
  await patch("lcj by-person", { spec: { retry: RETRY } });

  await site.kubectl("label lcj by-person lockedcron.io/receiver=billing");

  // The operator copies a label only after it has decided on the retry.
  const labels = { "lockedcron.io/severity": "page" };
  const once = { metadata: { labels }, spec: { jobTemplate: { spec: { backoffLimit: 0 } } } };
  for (const name of names) {
    await patch(`cronjob ${name}`, once);
    await until(
      `${name} has followed its CronJob`,
      async () => (await site.get(name)).metadata.labels?.["lockedcron.io/severity"] === "page",
    );
  }
  expect(await Promise.all(names.map(retryOf))).toEqual([undefined, RETRY]);
  expect((await site.get("by-person")).metadata.labels?.["lockedcron.io/receiver"]).toBe("billing");
}
