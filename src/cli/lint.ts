/** `lockedcron lint`: what the API server and the operator would say of manifests, without either. */
import { API_VERSION, GROUP, KIND } from "../api/names.ts";
import type { LockedCronJobSpec } from "../api/types.ts";
import { isIcs } from "../calendars/read.ts";
import { isRecord } from "../domain/is-record.ts";
import { quote, type Command } from "./command.ts";
import schema from "./crd-schema.json" with { type: "json" };
import { isCalendar, judgeCalendar } from "./lint/calendars.ts";
import type { Finding } from "./lint/finding.ts";
import { checkHints, explainSchedules } from "./lint/hints.ts";
import { mixedMutexes, type CheckMutexes } from "./lint/mutexes.ts";
import { checkRepeated } from "./lint/repeated.ts";
import { checkDoubts, checkName, checkRules, checkSchedule } from "./lint/rules.ts";
import { checkSchema, type Report, type Schema } from "./lint/schema.ts";
import { pathText, readManifests, type Manifest, type Path } from "./manifests.ts";

/** Only a list of dates has it. */
const DATE_LINE = /^\d{4}-\d\d-\d\d/m;
const NO_MANIFEST = "is not a manifest. To check it: lockedcron next --schedule @daily --calendar";

export const lint: Command = {
  async run({ operands, switches }, io) {
    const files = await readManifests(io, operands);
    const unreadable = files.flatMap(({ name, text, unreadable }) =>
      isIcs(name) || (unreadable.length > 0 && DATE_LINE.test(text))
        ? [{ place: name, message: `${NO_MANIFEST} ${name}` }]
        : unreadable,
    );
    for (const one of unreadable) await io.out(`${one.place}: error: ${one.message}\n`);
    const objects = files.flatMap(({ manifests }) => manifests);
    const lockedCronJobs = objects.filter(isOurs);
    const counts = { error: unreadable.length, warning: 0, hint: 0, note: 0 };
    const calendars = objects.filter(isCalendar);
    const checkMutexes = mixedMutexes(lockedCronJobs);
    for (const manifest of [...lockedCronJobs, ...calendars]) {
      const findings = isOurs(manifest)
        ? judge(manifest, io.now(), checkMutexes)
        : await judgeCalendar(manifest, io.now());
      for (const { line, severity, text } of findings) {
        counts[severity] += 1;
        await io.out(`${manifest.file}:${line}: ${severity}: ${text}\n`);
      }
    }
    const skipped = objects.length - lockedCronJobs.length - calendars.length;
    io.error(
      `${count(lockedCronJobs.length, "LockedCronJob")}${calendars.length > 0 ? `, ${count(calendars.length, "calendar")}` : ""}` +
        `: ${count(counts.error, "error")}, ${count(counts.warning, "warning")}` +
        `${skipped > 0 ? `; skipped ${count(skipped, "object")} of other kinds` : ""}\n`,
    );
    return counts.error > 0 || (switches.has("strict") && counts.warning > 0) ? 1 : 0;
  },
};

/** Also with a wrong version, which is then an error. */
function isOurs({ value }: Manifest): boolean {
  return value.kind === KIND || String(value.apiVersion).startsWith(`${GROUP}/`);
}

function judge(manifest: Manifest, now: number, checkMutexes: CheckMutexes): Finding[] {
  const findings: Finding[] = [];
  const reporter =
    (severity: Finding["severity"]): Report =>
    (path: Path, message: string) => {
      const text = `${pathText(path)}: ${message}`;
      findings.push({ line: manifest.lineOf(path), severity, text });
    };
  const error = reporter("error");
  const { value } = manifest;
  if (value.apiVersion !== API_VERSION) {
    error(["apiVersion"], `Invalid value: ${quote(value.apiVersion)}: must be ${API_VERSION}`);
  }
  if (value.kind !== KIND) error(["kind"], `Invalid value: ${quote(value.kind)}: must be ${KIND}`);
  const metadata = isRecord(value.metadata) ? value.metadata : {};
  const name = typeof metadata.name === "string" ? metadata.name : "";
  const namespace = typeof metadata.namespace === "string" ? metadata.namespace : "default";
  if (name === "" && typeof metadata.generateName !== "string") {
    error(["metadata", "name"], "Required value: name or generateName is required");
  }
  checkSchema(schema as Schema, value, [], error);
  const isSound = findings.length === 0;
  checkName(name, error);
  checkRepeated(manifest.node, [], reporter("warning"));
  // The rules rely on the types of the fields.
  if (isSound) {
    const subject = { name, namespace, spec: value.spec as LockedCronJobSpec };
    checkRules(subject, error);
    checkDoubts(subject, now, reporter("warning"));
    checkMutexes(manifest, reporter("warning"));
    checkHints(subject.spec, reporter("hint"));
    explainSchedules(subject, reporter("note"));
  } else if (isRecord(value.spec)) {
    // People should not find a wrong schedule only after they have corrected everything else.
    const { schedule, timeZone } = value.spec;
    if (typeof schedule === "string" && (timeZone === undefined || typeof timeZone === "string")) {
      checkSchedule(
        { schedule, ...(timeZone !== undefined && { timeZone }) },
        `${namespace}/${name}`,
        ["spec"],
        error,
      );
    }
  }
  return findings.toSorted((a, b) => a.line - b.line);
}

function count(n: number, what: string): string {
  return `${n} ${what}${n === 1 ? "" : "s"}`;
}
