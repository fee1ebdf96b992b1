/** What the operator shows: names in the cluster, reasons, metrics, alerts and routes. */
import { parse } from "yaml";
import * as names from "../../src/api/names.ts";
import { ConditionType, EventReason, Reason } from "../../src/api/reasons.ts";
import type { JobFacts } from "../../src/domain/status/job-gauges.ts";
import { parseSpec } from "../../src/domain/schedule/index.ts";
import { createHealth, HEALTH_CHECKS } from "../../src/telemetry/health.ts";
import { jobMetricRows, jobMetricsText } from "../../src/telemetry/job-metrics.ts";
import { createMetrics, metricRows } from "../../src/telemetry/metrics.ts";
import { startServer } from "../../src/telemetry/server.ts";
import { aLedger, aLockedCronJob, NOON } from "../samples/objects.ts";
import { entry, foundIn, textsOf } from "./entry.ts";

export function nameEntries(): string[] {
  const written = Object.entries(names).flatMap(([constant, value]) => {
    const kind = /_(ANNOTATION|LABEL|ENV|FINALIZER|LEASE|COMPONENT|NAMESPACE)$/.exec(constant)?.[1];
    const isName = kind !== undefined && typeof value === "string" && value !== names.DNS_LABEL;
    return isName ? [`${kind.toLowerCase()} ${value}`] : [];
  });
  return [
    ...written,
    ...Object.values(ConditionType).map((type) => `condition ${type}`),
    ...Object.values(EventReason).map((reason) => `event ${reason}`),
    ...Object.values(Reason).map((reason) => `reason ${reason}`),
  ];
}

export async function monitoringEntries(): Promise<string[]> {
  return [
    ...metricRows().flatMap(({ name, type, labels }) => [
      entry(`metric ${name}`, type),
      ...labels.map((label) => `metric ${name} label ${label}`),
    ]),
    ...jobMetricRows.map(({ name }) => entry(`metric ${name}`, "gauge")),
    ...(await jobLabels()).map((label) => `metric lockedcron_job_* label ${label}`),
    ...textsOf("charts/*/files/*alerts*.yaml").flatMap(alertsIn),
  ];
}

async function jobLabels(): Promise<string[]> {
  const owner = aLockedCronJob();
  owner.metadata.labels = { [names.SEVERITY_LABEL]: "a", [names.RECEIVER_LABEL]: "b" };
  const schedule = parseSpec(owner.spec, "team/report");
  const facts: JobFacts = { owner, schedule, ledger: aLedger(), jobs: [], now: NOON };
  return (await jobMetricsText([facts], 1)).match(/(?<=[{,])\w+(?==")/g) ?? [];
}

function alertsIn(text: string): string[] {
  const { groups } = parse(text) as {
    groups: { rules: { alert?: string; record?: string; labels?: Record<string, string> }[] }[];
  };
  return groups
    .flatMap(({ rules }) => rules)
    .flatMap(({ alert, record, labels = {} }) => {
      const name = alert === undefined ? `metric ${record}` : `alert ${alert}`;
      return [
        name,
        ...Object.entries(labels).map(([label, value]) => entry(`${name} label ${label}`, value)),
      ];
    });
}

export async function routeEntries(): Promise<string[]> {
  await using server = await startServer({
    address: { host: "127.0.0.1", port: 0 },
    metrics: createMetrics({ processMetrics: false }),
    health: createHealth(),
    // On a busy machine, a request can take longer than the default allows.
    headersTimeoutMs: 900_000,
  });
  const served: string[] = [];
  for (const route of new Set(foundIn("src/telemetry/**/*.ts", /"(\/\w+)"/g))) {
    const { ok, headers } = await fetch(`http://127.0.0.1:${server.port}${route}`, {
      method: "HEAD",
    });
    if (ok)
      served.push(
        entry(`route of the operator ${route}`, headers.get("content-type")?.split(";")[0]),
      );
  }
  return [
    ...served,
    ...foundIn("src/telemetry/**/*.ts", /query\.\w+\("(\w+)"/g).map(
      (name) => `probe parameter ${name}`,
    ),
    ...HEALTH_CHECKS.map((name) => `probe check ${name}`),
    ...foundIn("src/web/*.ts", /(?:path ===|CLUSTER =) "(\/\w*)"/g).map(
      (route) => `route of the page ${route}`,
    ),
    ...foundIn("src/ui/app.tsx", /first === "(\w+)"/g).map((view) => `view of the page ${view}`),
  ];
}
