/** With `helm upgrade --reuse-values`, the defaults of the installed release replace those of the chart. values/ has them. */
import { cpSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { CHART, openHelm } from "../../tools/chart/helm.ts";

const VALUES = join(import.meta.dirname, "values");

test.each(readdirSync(VALUES))("the chart needs no value that %s lacks", async (file) => {
  const chart = mkdtempSync(join(tmpdir(), "lockedcron-chart-"));
  onTestFinished(() => rmSync(chart, { recursive: true }));
  cpSync(CHART, chart, { recursive: true });
  cpSync(join(VALUES, file), join(chart, "values.yaml"));
  const helm = await openHelm();
  const text = await helm([
    "template",
    "lockedcron",
    chart,
    "--kube-version=1.36.0",
    "--set=crds.install=false",
    // All that a cluster with 75173a8 has.
    "--api-versions=lockedcron.io/v1alpha1/LockedCronJob",
  ]);
  expect(text).not.toMatch(/<nil>|<no value>|- "?--[\w-]+="?$/m);
  const role = parseAllDocuments(text)
    .map((document) => document.toJS())
    .find((object) => object?.kind === "ClusterRole" && object.metadata.name.endsWith("-operator"));
  expect(role.rules).toContainEqual(expect.objectContaining({ resources: ["leases"] }));
});
