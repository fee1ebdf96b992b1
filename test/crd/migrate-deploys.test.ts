/** Deploys with Helm 3, Helm 4 and kubectl after a move by `lockedcron migrate`, and after the way back. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, inject, test, vi } from "vitest";
import { FIELD_MANAGER } from "../../src/cli/cluster/cluster.ts";
import { planOf } from "../../src/cli/commands/migrate/plan.ts";
import { select } from "../../src/cli/commands/migrate/select.ts";
import { conditionOf } from "../../src/domain/objects/conditions.ts";
import { resources } from "../../src/kube/kinds.ts";
import { until } from "../../tools/until.ts";
import { openHelm } from "../../tools/chart/helm.ts";
import { openCluster } from "../../tools/cluster/cluster.ts";
import { WAITING } from "../../tools/lab/minutes.ts";
import { cronJobs, lockedCronJobs } from "../../tools/lab/fixture.ts";
import { writeChart } from "../harness/chart.ts";
import { operatorIn } from "./operated.ts";
import { containerOf, jobOf } from "./suite.ts";

const NAMESPACE = "migrate-deploys";
const site = operatorIn(NAMESPACE);

// Each copy waits for the CronJob controller.
vi.setConfig({ maxConcurrency: 10 });

/** Each version has another image, and another label and variable in place of those before. */
const TEMPLATE = `apiVersion: {{ .Values.apiVersion }}
kind: {{ .Values.kind }}
metadata:
  name: {{ .Release.Name }}
  labels: { version: {{ .Values.version }} }
spec:
  schedule: "${WAITING}"
  suspend: false
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      template:
        metadata:
          labels: { {{ .Values.version }}: "1" }
        spec:
          restartPolicy: Never
          containers:
            - name: main
              image: busybox:{{ .Values.version }}
              env: [{ name: {{ .Values.version }}, value: "1" }]
{{- if .Values.refers }}
---
apiVersion: ${lockedCronJobs.apiVersion}
kind: ${lockedCronJobs.kind}
metadata:
  name: {{ .Release.Name }}
spec:
  cronJobRef:
    name: {{ .Release.Name }}
{{- end }}
`;

let chart: string;
beforeAll(async () => {
  chart = await mkdtemp(join(tmpdir(), "migrate-chart-"));
  await writeChart(chart, TEMPLATE);
});
afterAll(() => rm(chart, { recursive: true }));

type Tool = "helm" | "helm3" | "kubectl";
type Kind = typeof cronJobs;

async function deploy(
  tool: Tool,
  name: string,
  { apiVersion, kind }: Kind,
  version: string,
  ...more: string[]
) {
  const helm = await openHelm(tool === "kubectl" ? "helm" : tool);
  const args = [name, chart, "--namespace", NAMESPACE, "--values=-"];
  const options = {
    kubeconfig: inject("cluster").kubeconfigPath,
    stdin: JSON.stringify({ apiVersion, kind, version }),
  };
  if (tool !== "kubectl") return helm(["upgrade", "--install", ...args, ...more], options);
  const stdin = await helm(["template", ...args], options);
  const cluster = await openCluster(inject("cluster").name);
  return cluster.kubectl(["apply", "--server-side", "-n", NAMESPACE, "-f", "-", ...more], {
    stdin,
  });
}

async function migrate(...argv: string[]): Promise<string> {
  const { code, out, error } = await site.command("migrate", ...argv, "-n", NAMESPACE);
  expect({ code, error }).toEqual({ code: 0, error: "" });
  return out;
}

async function deployed(kind: Kind, name: string) {
  const object = await site.admin.get(kind, { namespace: NAMESPACE, name });
  const { image, env } = containerOf(object);
  return {
    image,
    labels: Object.keys(jobOf(object).template.metadata.labels),
    env: env.map(({ name }: { name: string }) => name),
    suspend: object.spec.suspend,
  };
}

async function isReady(name: string, reason: string): Promise<void> {
  await until(`${name} reports ${reason}`, async () => {
    const job = await site.admin.get(resources.lockedCronJobs, { namespace: NAMESPACE, name });
    return conditionOf(job, "Ready")?.reason === reason;
  });
}

const running = (version: string) => ({
  image: `busybox:${version}`,
  labels: [version],
  env: [version],
  suspend: false,
});

describe.concurrent("after a copy", () => {
  test.for(["helm", "kubectl"] as const)(
    "%s changes the kind and the values in one deploy, there and back",
    async (tool) => {
      const name = `kind-${tool}`;
      await deploy(tool, name, cronJobs, "v1");
      await migrate(name, "--by=copy");
      await deploy(tool, name, lockedCronJobs, "v2");
      expect(await deployed(lockedCronJobs, name)).toEqual(running("v2"));

      // Helm has deleted the CronJob. kubectl has left it, with the old template.
      await migrate(name, "--back");
      expect(await deployed(cronJobs, name)).toEqual(running("v2"));
      await deploy(tool, name, cronJobs, "v3");
      // A variable that this deploy removes stays: in a LockedCronJob, env is one field.
      const { labels, image, suspend } = await deployed(cronJobs, name);
      expect({ image, suspend }).toEqual({ image: "busybox:v3", suspend: false });
      if (tool === "helm") expect(labels).toEqual(["v3"]);
    },
  );

  test("Helm 3 adopts the copy as it is, and its later deploys change it", async () => {
    await deploy("helm3", "adopted", cronJobs, "v1");
    await migrate("adopted", "--by=copy");
    await deploy("helm3", "adopted", lockedCronJobs, "v2");
    expect(await deployed(lockedCronJobs, "adopted")).toEqual(running("v1"));
    await deploy("helm3", "adopted", lockedCronJobs, "v3");
    expect(await deployed(lockedCronJobs, "adopted")).toMatchObject({ image: "busybox:v3" });
  });

  test.for(["helm", "helm3", "kubectl"] as const)(
    "%s resumes the CronJob, and both ways out work",
    async (tool) => {
      const name = `twin-${tool}`;
      await deploy(tool, name, cronJobs, "v1");
      await migrate(name, "--by=copy");
      await deploy(tool, name, cronJobs, "v2");
      expect(await deployed(cronJobs, name)).toEqual(running("v2"));

      expect(await migrate(name)).toContain("is active again. Suspend it.");
      expect(await deployed(cronJobs, name)).toEqual({ ...running("v2"), suspend: true });
      expect(await deployed(lockedCronJobs, name)).toEqual(running("v1"));
      await isReady(name, "CronJobChanged");

      await deploy(tool, name, cronJobs, "v3");
      await migrate(name, "--back");
      expect(await deployed(cronJobs, name)).toEqual(running("v1"));
      await deploy(tool, name, cronJobs, "v4");
      expect(await deployed(cronJobs, name)).toMatchObject({ image: "busybox:v4", suspend: false });
    },
  );

  test("a changed CronJob is a problem until the copy has the same, and new labels are none", async () => {
    const name = "stale";
    const key = { namespace: NAMESPACE, name };
    const change = (kind: Kind, body: object) =>
      site.admin.patch(kind, key, { type: "merge", body }, { fieldManager: "helm" });
    await deploy("helm3", name, cronJobs, "v1");
    await migrate(name, "--by=copy");
    await change(cronJobs, { spec: { timeZone: "Europe/Berlin" } });
    await isReady(name, "CronJobChanged");
    expect((await site.command("list", "--problems", "-n", NAMESPACE)).out).toMatch(
      /^stale .*CronJobChanged/m,
    );
    // Now the CronJob is newer than the copy, and has the same schedule and template.
    await change(cronJobs, { metadata: { labels: { version: "v2" } }, spec: { timeZone: null } });
    await isReady(name, "Scheduled");
    await change(cronJobs, { spec: { timeZone: "Europe/Berlin" } });
    await isReady(name, "CronJobChanged");
    await change(lockedCronJobs, { spec: { timeZone: "Asia/Tokyo" } });
    await isReady(name, "Scheduled");
  });

  test("no step of either direction leaves a conflict", async () => {
    const name = "steps";
    await deploy("kubectl", name, cronJobs, "v1");
    const start = Date.now();
    const io = { out: async () => true, error: () => undefined, now: () => start };
    const move = { client: site.admin, namespace: NAMESPACE, name, io };
    const applied: string[] = [];
    for (const isBack of [false, true]) {
      const { subjects } = await select(site.admin, { ...move, isBack });
      for (const { act } of await planOf(move, subjects[0]!, {
        isBack,
        ...(!isBack && { by: "copy" }),
      })) {
        await act();
        for (const kind of [cronJobs, lockedCronJobs]) {
          applied.push(await deploy("kubectl", name, kind, "v2", "--dry-run=server"));
        }
      }
    }
    expect(applied).toEqual(
      Array.from({ length: 12 }, () => expect.stringContaining("serverside-applied")),
    );
  });

  test("a repeated command releases the fields that an earlier one has kept", async () => {
    const name = "earlier";
    await deploy("kubectl", name, cronJobs, "v1");
    await deploy("kubectl", name, lockedCronJobs, "v1");
    const patch = { type: "merge", body: { spec: { suspend: true } } } as const;
    await site.admin.patch(cronJobs, { namespace: NAMESPACE, name }, patch, {
      fieldManager: FIELD_MANAGER,
    });
    await expect(deploy("kubectl", name, cronJobs, "v2")).rejects.toThrow(/conflict/);
    expect(await migrate(name)).toContain("Release the fields of CronJob");
    await deploy("kubectl", name, cronJobs, "v2");
    expect(await deployed(cronJobs, name)).toEqual(running("v2"));
  });
});

test.concurrent.for(["helm", "helm3"] as const)(
  "%s adopts a reference only when it is told to",
  async (tool) => {
    const name = `refers-${tool}`;
    await deploy(tool, name, cronJobs, "v1");
    await migrate(name);
    await expect(deploy(tool, name, cronJobs, "v2", "--set=refers=true")).rejects.toThrow(
      /cannot be imported/,
    );
    await deploy(tool, name, cronJobs, "v2", "--set=refers=true", "--take-ownership");
    expect(await deployed(cronJobs, name)).toEqual(running("v2"));
  },
);
