/** The alerts of the chart at a real Alertmanager, from a real Prometheus that scrapes a replica. */
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { json } from "node:stream/consumers";
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { RECEIVER_LABEL, SEVERITY_LABEL, TRIGGER_ANNOTATION } from "../../src/api/names.ts";
import { resources } from "../../src/kube/kinds.ts";
import { ensureProgram } from "../../tools/cluster/packages.ts";
import { blockWith } from "../../tools/docs/blocks.ts";
import { call } from "../../tools/lab/call.ts";
import { PAST_YEARS } from "../../tools/lab/minutes.ts";
import { freePort, spawnGuarded } from "../../tools/redis/server.ts";
import { until } from "../../tools/until.ts";
import { itInAll } from "../harness/long.ts";
import { NEVER, useWorld } from "./world.ts";

const RULES = resolve(import.meta.dirname, "../../charts/lockedcron/files/alerts.yaml");

const world = useWorld();

type Labels = Record<string, string>;

test("a job that never starts, one that fails once and tells its team in Slack, and an operator that is gone", async () => {
  await using lab = await world().lab();
  const { client } = world();
  const { namespace } = lab;
  const replica = await lab.replica("a");
  await using alerts = await watchAlerts(replica.url);

  await lab.create("refused", { job: { completionMode: "Indexed", parallelism: 1 } });
  await lab.create("broken", { schedule: NEVER, job: { activeDeadlineSeconds: 1 } });
  const metadata = {
    annotations: { [TRIGGER_ANNOTATION]: "once" },
    labels: { [SEVERITY_LABEL]: "critical", [RECEIVER_LABEL]: "billing" },
  };
  const key = { namespace, name: "broken" };
  await client.patch(resources.lockedCronJobs, key, { type: "merge", body: { metadata } });

  // Without a written severity, a late run gets half an hour.
  const body = { metadata: { labels: { [SEVERITY_LABEL]: "warning" } } };
  await client.patch(
    resources.lockedCronJobs,
    { namespace, name: "refused" },
    { type: "merge", body },
  );

  const failed = await alerts.of("LockedCronJobFailed");
  expect(failed).toMatchObject([
    { namespace, lockedcronjob: "broken", severity: "critical", to: "billing,pager" },
  ]);
  const late = await alerts.of("LockedCronJobLate");
  expect(late).toMatchObject([
    { namespace, lockedcronjob: "refused", severity: "warning", to: "default" },
  ]);
  await until("the team has a message", () => alerts.messages.length > 0);
  expect(alerts.messages).toMatchObject([
    {
      title: `Firing: LockedCronJobFailed for ${namespace}/broken`,
      text: `The last run of ${namespace}/broken failed.\nCause: it ran longer than activeDeadlineSeconds. See \`lockedcron status broken -n ${namespace}\`.`,
    },
  ]);
  await replica.kill();
  expect(await alerts.of("LockedCronNoReplica")).toMatchObject([
    { severity: "critical", to: "pager" },
  ]);
});

// The rule keeps firing for two minutes.
itInAll(
  "the alert for an open time outlasts a later success, and ends with its repair",
  async () => {
    await using lab = await world().lab();
    const [{ client, cluster }, { namespace }] = [world(), lab];
    await using alerts = await watchAlerts((await lab.replica("a")).url);
    const key = { namespace, name: "billing" };
    const edit = (spec: object) =>
      client.patch(resources.lockedCronJobs, key, { type: "merge", body: { spec } });
    async function command(...argv: string[]): Promise<void> {
      const where = ["-n", namespace, "--kubeconfig", cluster.kubeconfigPath];
      expect(await call([...argv, ...where], "", Date.now)).toMatchObject({ code: 0 });
    }
    await lab.create("billing", { schedule: NEVER, job: { activeDeadlineSeconds: 1 } });
    await edit({ ...PAST_YEARS, concurrencyPolicy: "Queue" });
    await command(
      "backfill",
      "billing",
      "--from=2026-01-01T00:00:00Z",
      "--to=2026-01-01T00:00:00Z",
      "--yes",
    );
    await alerts.of("LockedCronJobFailed");

    await edit({
      jobTemplate: { spec: { activeDeadlineSeconds: null, completions: 0, parallelism: 0 } },
    });
    await command("trigger", "billing", "--wait");
    await alerts.endOf("LockedCronJobFailed");
    expect(await alerts.of("LockedCronJobOpenTimes")).toMatchObject([
      { namespace, lockedcronjob: "billing", severity: "warning" },
    ]);

    // The trigger may have done the work of that time, so a plain retry leaves it out.
    await command("retry", "billing", "--run=2026-01-01T00:00:00Z", "--unfinished", "--wait");
    await alerts.endOf("LockedCronJobOpenTimes");
  },
);

/** Prometheus with the rules of the chart, and with the labels that it gives to pods. Alertmanager has the route of the manual. */
async function watchAlerts(url: string) {
  const dir = await mkdtemp(join(tmpdir(), "lockedcron-prometheus-"));
  const [port, webPort] = [await freePort(), await freePort()];
  const messages: { title: string; text: string }[] = [];
  const slack = createServer((request, response) => {
    void json(request).then((body) => {
      messages.push(...(body as { attachments: typeof messages }).attachments);
      response.end("ok");
    });
  });
  await once(slack.listen(0, "127.0.0.1"), "listening");
  await writeFile(
    join(dir, "url"),
    `http://127.0.0.1:${(slack.address() as AddressInfo).port}/hook`,
  );
  await writeFile(
    join(dir, "alertmanager.yaml"),
    blockWith("docs/monitoring.md", "slack_configs").replace(/\/etc\/\S+/, join(dir, "url")),
  );
  const target = { targets: [new URL(url).host], labels: { namespace: "system", pod: "a" } };
  const config = {
    global: { scrape_interval: "1s", evaluation_interval: "1s" },
    rule_files: [RULES],
    alerting: { alertmanagers: [{ static_configs: [{ targets: [`127.0.0.1:${port}`] }] }] },
    scrape_configs: [{ job_name: "lockedcron", static_configs: [target] }],
  };
  await writeFile(join(dir, "prometheus.yaml"), stringify(config));
  const servers = await Promise.all([
    spawnGuarded([
      await ensureProgram("prometheus-alertmanager", console.error),
      `--config.file=${join(dir, "alertmanager.yaml")}`,
      `--storage.path=${join(dir, "alertmanager")}`,
      `--web.listen-address=127.0.0.1:${port}`,
      "--cluster.listen-address=",
      "--log.level=error",
    ]),
    spawnGuarded([
      await ensureProgram("prometheus", console.error),
      `--config.file=${join(dir, "prometheus.yaml")}`,
      `--storage.tsdb.path=${join(dir, "prometheus")}`,
      `--web.listen-address=127.0.0.1:${webPort}`,
      "--log.level=error",
    ]),
  ]);
  const received = async (): Promise<Labels[]> => {
    const answer = await fetch(`http://127.0.0.1:${port}/api/v2/alerts`).catch(() => undefined);
    const all = ((await answer?.json()) ?? []) as { labels: Labels; receivers: Labels[] }[];
    return all.map(({ labels, receivers }) => ({
      ...labels,
      to: receivers.map(({ name }) => name).join(),
    }));
  };
  return {
    messages,
    of: (name: string): Promise<Labels[]> =>
      until(
        `${name} reaches Alertmanager`,
        async () => (await received()).filter(({ alertname }) => alertname === name),
        (found) => found.length > 0,
      ),
    endOf: (name: string) =>
      until(`${name} ends`, async () =>
        (await received()).every(({ alertname }) => alertname !== name),
      ),
    async [Symbol.asyncDispose]() {
      for (const { guard } of servers) {
        guard.stdin?.end();
        await once(guard, "exit");
      }
      slack.close();
      await rm(dir, { recursive: true, force: true });
    },
  };
}
