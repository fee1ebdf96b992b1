/** What Argo CD deploys, with self-heal and prune: a CronJob that the label takes over, a LockedCronJob, and the chart's Secrets. */
import { expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { IGNORE_HEALTH_ANNOTATION } from "../../src/api/cron-job.ts";
import { openHelm, render } from "../../tools/chart/helm.ts";
import { findArgoCd } from "../../tools/cluster/argocd.ts";
import { until } from "../../tools/until.ts";
import { openArgoCd } from "./argo.ts";
import { exists, isGone } from "./ownership.ts";
import { cronJob, locked, NEVER, openSite, templateOf, type SeenJob } from "./site.ts";

const program = await findArgoCd();

function manifests(version: string): object[] {
  const jobTemplate = templateOf(`app:${version}`, {});
  const metadata = { name: "settings", annotations: { "argocd.argoproj.io/sync-wave": "1" } };
  return [
    cronJob("report", { schedule: "* * * * *", concurrencyPolicy: "Forbid", jobTemplate }),
    { apiVersion: "v1", kind: "ConfigMap", metadata, data: { version } },
  ];
}

test.skipIf(program === undefined)(
  "the Application stays healthy and synced, a deploy with waves passes a run, and the run ends with the Application",
  async () => {
    const site = await openSite("takeover-argocd", { takeoverByLabel: true });
    try {
      await site.replica("a");
      await using argo = await openArgoCd(site, program!);
      await site.kubectl(`label namespace ${site.namespace} lockedcron.io/takeover=true`);
      await argo.deploy(...manifests("1"));
      await until("it has a reference", () => exists(site, "lcj", "report"));
      await site.says("report", "CronJobTaken", "CronJobHeld");

      /** The controller may have been faster than the label. */
      async function nextOfOperator(after: number): Promise<SeenJob> {
        const job = await site.next("report", after);
        if (job.by === "LockedCronJob") return job;
        await site.kubectl(`delete job ${job.name}`);
        return nextOfOperator(job.time);
      }
      const run = await nextOfOperator(0);
      await until(
        "the CronJob has the run",
        async () => (await site.cronJob("report")).status?.active?.[0]?.name === run.name,
      );
      argo.healths.clear();
      expect(await argo.deploy(...manifests("2"))).toBe(0);
      expect(await site.kubectl("get configmap settings -o jsonpath={.data.version}")).toBe("2");
      await until("the next time waits", () => Date.now() > run.time + 65_000);
      expect([...argo.healths]).toEqual(["Healthy"]);
      expect([...argo.syncStates]).not.toContain("OutOfSync");

      await argo.remove();
      await Promise.all([isGone(site, "job", run.name), isGone(site, "lcj", "report")]);
    } finally {
      await site.close();
    }
  },
);

test.skipIf(program === undefined)(
  "self-heal and prune leave the chart's Secrets, a job's records, its runs and the requests of people alone",
  async () => {
    const site = await openSite("own-argocd");
    try {
      await site.replica("a");
      await using argo = await openArgoCd(site, program!);
      const chart = await render(await openHelm(), {}, [`--namespace=${site.namespace}`]);
      const secrets = parseAllDocuments(chart)
        .map((document) => document.toJS())
        .filter((object) => object?.kind === "Secret");
      const deploy = (version: string) =>
        argo.deploy(
          ...secrets.map(({ metadata, ...rest }) => ({
            ...rest,
            metadata: { ...metadata, labels: { ...metadata.labels, version } },
          })),
          locked("report", { schedule: NEVER, jobTemplate: templateOf(`app:${version}`, {}) }),
        );
      await deploy("1");

      const results = [
        await site.command("redis-password", "--secret=lockedcron-redis"),
        await site.command("redis-certificate", "--secret=lockedcron-redis-tls", "--host=redis"),
        await site.command("trigger", "report", "--id=active"),
      ];
      await until("the run is active", async () => (await site.get("report")).status?.activeCount);
      results.push(
        await site.command("trigger", "report", "--id=waiting"),
        await site.command("suspend", "report"),
      );
      expect(results.map(({ code, error }) => code && error)).toEqual([0, 0, 0, 0, 0]);
      const kept = async () => ({
        data: await site.kubectl(
          "get secrets lockedcron-redis lockedcron-redis-tls -o jsonpath={.items[*].data}",
        ),
        objects: await site.kubectl("get jobs,ledgers -o jsonpath={.items[*].metadata.uid}"),
      });
      const before = await kept();
      expect(before.data).toMatch(/password.*tls\.key/);
      expect(before.objects.split(" ")).toHaveLength(2);

      expect(await deploy("2")).toBe(0);
      expect(await kept()).toEqual(before);
      expect((await site.get("report")).status?.pauses).toHaveLength(1);
      await site.command("stop", "report");
      await until("the trigger that waited has its Job", () =>
        site.jobsOf("report").some(({ image }) => image === "app:2"),
      );
      expect([...argo.syncStates]).not.toContain("OutOfSync");
    } finally {
      await site.close();
    }
  },
);

test.skipIf(program === undefined)(
  "the Application stays healthy and synced while a time passes in a pause",
  async () => {
    const site = await openSite("paused-argocd");
    try {
      await site.replica("a");
      await using argo = await openArgoCd(site, program!);
      const jobTemplate = templateOf("app:1", { completions: 0, parallelism: 0 });
      await argo.deploy(cronJob("report", { schedule: "* * * * *", jobTemplate }));
      await site.create(locked("report", { cronJobRef: { name: "report" } }));
      await site.says("report", "CronJobTaken", "CronJobHeld");
      await until("a run has succeeded", async () => {
        return (await site.cronJob("report")).status?.lastSuccessfulTime;
      });
      expect((await site.command("suspend", "report", "--wait")).code).toBe(0);
      argo.healths.clear();
      await until("Argo CD's rule would take it for failed", async () => {
        const { lastScheduleTime, lastSuccessfulTime } = (await site.cronJob("report")).status!;
        return lastScheduleTime! > lastSuccessfulTime!;
      });
      // A new commit makes Argo CD judge again.
      await argo.deploy(cronJob("report", { schedule: "* * * * *", jobTemplate }));
      expect([...argo.healths]).toEqual(["Healthy"]);
      expect([...argo.syncStates]).not.toContain("OutOfSync");

      await site.command("resume", "report");
      await until("Argo CD judges it again", async () => {
        const { annotations = {} } = (await site.cronJob("report")).metadata;
        return !(IGNORE_HEALTH_ANNOTATION in annotations);
      });
    } finally {
      await site.close();
    }
  },
);
