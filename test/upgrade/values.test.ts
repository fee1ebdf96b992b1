/** People keep a copy of the values of a release as their own, and Helm refuses a value that the schema lacks. values/ has them. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { CHART, openHelm } from "../../tools/chart/helm.ts";

const VALUES = join(import.meta.dirname, "values");
const RELEASE = ["lockedcron", CHART, "--set=crds.install=false"];

test.each(readdirSync(VALUES))("the chart accepts each value of %s", async (file) => {
  const helm = await openHelm();
  const values = `--values=${join(VALUES, file)}`;
  const text = await helm(["template", ...RELEASE, "--kube-version=1.36.0", values]);
  expect(text).toContain("kind: Deployment");
});

test.each([
  ["", false],
  ["none", false],
  ["critical", true],
])("ticksMissedSeverity %j is accepted, and warned of: %s", async (severity, isWarned) => {
  const helm = await openHelm();
  const value = `--set=monitoring.prometheusRule.ticksMissedSeverity=${severity}`;
  const notes = await helm(["install", ...RELEASE, "--dry-run=client", value]);
  expect(notes.includes("ticksMissedSeverity has no effect")).toBe(isWarned);
});
