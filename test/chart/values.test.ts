/** No value of the chart is without effect. */
import { globSync } from "node:fs";
import { cp, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import { CHART, openHelm } from "../../tools/chart/helm.ts";
import { valueRows } from "../../tools/chart/readme.ts";

type Values = Readonly<Record<string, unknown>>;

/** Many values count only beside others. Each must have an effect in one of these installations: add here what a new one needs. */
const INSTALLATIONS: readonly Values[] = [
  {
    // The CRDs take longer to render than all the rest.
    "crds.install": false,
    "admissionPolicy.enabled": true,
    "heartbeat.existingSecret": "a",
    "cloudEvents.existingSecret": "a",
    "monitoring.serviceMonitor.enabled": true,
    "monitoring.podMonitor.enabled": true,
    "monitoring.prometheusRule.enabled": true,
    "monitoring.dashboards.enabled": true,
    "redis.auth.rotation": "a",
    "redis.persistence.enabled": true,
    "redis.exporter.enabled": true,
    "ui.enabled": true,
    "ui.ingress.enabled": true,
    "ui.groups": [{ name: "a" }],
    "ui.httpRoute.parentRefs": [{ name: "a" }],
  },
  {
    "rbac.aggregate": false,
    "rbac.priorityClasses": false,
    "redis.enabled": false,
    "externalRedis.nodes": [{ masterName: "a", sentinels: ["rediss://a:26379"] }],
    "externalRedis.existingSecret": "a",
    "externalRedis.tls.existingSecret": "a",
  },
];

/** A template that prints a hash of all other templates for each set of values. So one start of Helm renders hundreds of sets. */
const HASHES = `hashes:
{{- range $set := .Files.Get "sets.json" | fromJsonArray }}
{{- /* A copy keeps the type of Helm's values, which has methods. */}}
{{- $values := deepCopy $.Values }}
{{- range $name, $value := $set }}{{ $_ := set $values $name $value }}{{ end }}
{{- $root := set (pick $ "Release" "Chart" "Capabilities" "Files" "Template") "Values" $values }}
{{- $text := "" }}
{{- range $.Files.Get "templates.json" | fromJsonArray }}
{{- $text = print $text (include (print $.Template.BasePath "/" .) $root) }}
{{- end }}
  - {{ sha256sum $text | quote }}
{{- end }}
`;

/** Renders a copy of the chart. Neither the schema nor the checks see the values, so any change will do. */
async function hashesOf(sets: readonly Values[]): Promise<string[]> {
  const copy = await mkdtemp(path.join(tmpdir(), "lockedcron-chart-"));
  onTestFinished(() => rm(copy, { recursive: true }));
  await cp(CHART, copy, { recursive: true });
  const files = {
    "sets.json": JSON.stringify(sets),
    "templates.json": JSON.stringify(
      globSync("**/*.{yaml,txt}", { cwd: path.join(CHART, "templates") }),
    ),
    "templates/hashes.yaml": HASHES,
    "templates/_checks.tpl": '{{ define "lockedcron.checks" }}{{ end }}',
  };
  for (const [name, text] of Object.entries(files)) await writeFile(path.join(copy, name), text);
  const helm = await openHelm();
  const text = await helm(["template", copy, "--show-only=templates/hashes.yaml"]);
  return (parse(text) as { hashes: string[] }).hashes;
}

/** A copy in which the value at a path such as `redis.image.tag` is changed. */
function edit(values: Values, at: string, change: (value: unknown) => unknown): Values {
  const [name = "", ...rest] = at.split(".");
  const value = values[name];
  const changed = rest.length === 0 ? change(value) : edit(value as Values, rest.join("."), change);
  return { ...values, [name]: changed };
}

function another(value: unknown): unknown {
  if (typeof value === "boolean") return !value;
  if (typeof value === "number") return value + 1;
  if (typeof value === "string") return value === "auto" ? true : `${value}x`;
  if (Array.isArray(value)) return [...value, value[0] ?? "x"];
  // Any key would do, except for `global`.
  return { ...(value as Values), imageRegistry: "x" };
}

it("a change of any value changes what is rendered", async () => {
  const text = await readFile(path.join(CHART, "values.yaml"), "utf8");
  let unused = valueRows(text).map((row) => row.path);
  for (const installation of INSTALLATIONS) {
    const base = Object.entries(installation).reduce(
      (values, [at, value]) => edit(values, at, () => value),
      parse(text) as Values,
    );
    const changed = unused.map((at) => edit(base, at, another));
    const [before, again, ...after] = await hashesOf([base, base, ...changed]);
    expect(again, "the same values render the same text").toBe(before);
    expect(after).toHaveLength(unused.length);
    unused = unused.filter((_, i) => after[i] === before);
  }
  expect(unused).toEqual([]);
});
