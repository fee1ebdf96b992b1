/** Reads the files, judges each manifest, and prints the findings. */
import { API_VERSION, GROUP, KIND, keyOf } from "../../../api/names.ts";
import type { LockedCronJobSpec } from "../../../api/types.ts";
import { isIcs } from "../../../calendars/read.ts";
import { isRecord } from "../../../base/is-record.ts";
import { shellWord } from "../../../base/text.ts";
import { quote, type Call, type ExitCode, type Io } from "../../framework/command.ts";
import schema from "../../crd-schema.json" with { type: "json" };
import {
  absentCalendars,
  calendarUsesOf,
  isCalendar,
  judgeCalendar,
  type CalendarUse,
} from "./calendars.ts";
import { conflictFindings, outlineOf, type Outline } from "./conflicts.ts";
import { relationFindings, relationsOf, type Relations } from "./coordination.ts";
import type { Finding } from "./finding.ts";
import { checkHints, explainDeadlines, explainSchedules } from "./hints.ts";
import { checkJob } from "./job.ts";
import { checkMetadata } from "./metadata.ts";
import { mixedMutexes, mutexUseOf, type MutexUse } from "./mutexes.ts";
import { checkOctal } from "./octal.ts";
import { checkRepeated } from "./repeated.ts";
import { checkDoubts, checkName, checkRules, checkSchedule } from "./rules.ts";
import { checkSchema, withoutNulls, type Report, type Schema } from "./schema.ts";
import { pathText, readDocument, type Manifest, type Path } from "../../manifests/manifests.ts";
import { partsOf } from "../../manifests/documents.ts";
import { readInput, type Input, type Problem } from "../../manifests/input.ts";
import { otherScheduledKind, REWRITE } from "../../manifests/other-schedulers.ts";
import { present } from "../../../base/present.ts";

/** Only a list of dates has it. */
const DATE_LINE = /^\d{4}-\d\d-\d\d/m;
const NO_MANIFEST = "is not a manifest. To check it: lockedcron next --schedule @daily --calendar";

interface JudgedManifest {
  findings: Finding[];
  relations: Relations;
  /** undefined: the manifest has an error. */
  outline: Outline | undefined;
}

/** What is kept of the files. The manifests of LockedCronJobs are not, because they need much memory. */
interface Judged {
  /** Of files, and of documents that are no manifests. */
  problems: (Problem & Pick<Finding, "severity">)[];
  lockedCronJobs: (JudgedManifest & { file: string; use: MutexUse })[];
  calendars: Manifest[];
  calendarUses: CalendarUse[];
  skipped: number;
}

export async function lintFiles({ operands, switches }: Call, io: Io): Promise<ExitCode> {
  const judged: Judged = {
    problems: [],
    lockedCronJobs: [],
    calendars: [],
    calendarUses: [],
    skipped: 0,
  };
  for (const name of operands) judgeFile(await readInput(io.stdin, name), io.now(), judged);
  const { problems, lockedCronJobs, calendars, skipped } = judged;
  const counts = { error: 0, warning: 0, hint: 0, note: 0 };
  const print = async (place: string, severity: Finding["severity"], text: string) => {
    counts[severity] += 1;
    const line = `${place}: ${severity}: ${text}\n`;
    // Scripts take each line of the standard output for a fault.
    if (severity === "note") io.error(line);
    else await io.out(line);
  };
  const printAll = async (file: string, findings: readonly Finding[]): Promise<void> => {
    for (const { line, severity, text } of findings) await print(`${file}:${line}`, severity, text);
  };
  for (const { place, severity, message } of problems) await print(place, severity, message);
  const ofMutexes = mixedMutexes(lockedCronJobs.map(({ use }) => use));
  const ofRelations = relationFindings(lockedCronJobs.map(({ relations }) => relations));
  const outlines = lockedCronJobs.flatMap(({ outline }) => outline ?? []);
  const ofConflicts = conflictFindings(outlines, io.now());
  for (const { file, findings, use, relations, outline } of lockedCronJobs) {
    const conflicts = outline === undefined ? [] : ofConflicts(outline);
    await printAll(
      file,
      [...findings, ...ofMutexes(use), ...ofRelations(relations), ...conflicts].toSorted(
        (a, b) => a.line - b.line,
      ),
    );
  }
  for (const manifest of calendars) {
    await printAll(manifest.file, await judgeCalendar(manifest, io.now(), judged.calendarUses));
  }
  for (const { place, message } of absentCalendars(calendars, judged.calendarUses)) {
    await print(place, "note", message);
  }
  io.error(
    `${count(lockedCronJobs.length, "LockedCronJob")}${calendars.length > 0 ? `, ${count(calendars.length, "calendar")}` : ""}` +
      `: ${count(counts.error, "error")}, ${count(counts.warning, "warning")}` +
      `${skipped > 0 ? `; skipped ${count(skipped, "object")} of other kinds` : ""}\n`,
  );
  return counts.error > 0 || (switches.has("strict") && counts.warning > 0) ? 1 : 0;
}

function judgeFile({ name, text, unreadable, doubts }: Input, now: number, judged: Judged): void {
  const [errors, warnings] = [[...unreadable], [...doubts]];
  let cronJob: string | undefined;
  for (const part of isIcs(name) ? [] : partsOf(text)) {
    const document = readDocument(name, part);
    for (const problem of document.unreadable) errors.push(problem);
    for (const problem of document.doubts) warnings.push(problem);
    for (const manifest of document.manifests) {
      if (isOurs(manifest)) {
        judged.lockedCronJobs.push({
          file: name,
          ...judge(manifest, now),
          use: mutexUseOf(manifest),
        });
        judged.calendarUses.push(...calendarUsesOf(manifest));
      } else if (isCalendar(manifest)) judged.calendars.push(manifest);
      else {
        judged.skipped += 1;
        const place = `${name}:${manifest.lineOf(["kind"])}`;
        if (manifest.value.kind === "CronJob") cronJob ??= place;
        judged.problems.push(...uncheckedNotes(manifest, place));
      }
    }
  }
  if (cronJob !== undefined) {
    const message = `a CronJob is not checked. To check what it becomes: lockedcron convert ${shellWord(name)} | lockedcron lint -`;
    judged.problems.push({ place: cronJob, severity: "note", message });
  }
  const isDates = isIcs(name) || (errors.length > 0 && DATE_LINE.test(text));
  for (const problem of isDates
    ? [{ place: name, message: `${NO_MANIFEST} ${shellWord(name)}` }]
    : errors) {
    judged.problems.push({ ...problem, severity: "error" });
  }
  for (const problem of warnings) judged.problems.push({ ...problem, severity: "warning" });
}

function uncheckedNotes({ value }: Manifest, place: string): Judged["problems"] {
  const kind = otherScheduledKind(value);
  const message = `this ${kind} is not checked. ${REWRITE}`;
  return kind === undefined ? [] : [{ place, severity: "note", message }];
}

/** Also with a wrong version, which is then an error. */
function isOurs({ value }: Manifest): boolean {
  return value.kind === KIND || String(value.apiVersion).startsWith(`${GROUP}/`);
}

function judge(manifest: Manifest, now: number): JudgedManifest {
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
  if (!metadata.name && !metadata.generateName) {
    error(["metadata", "name"], "Required value: name or generateName is required");
  }
  checkSchema(schema as Schema, value, [], error);
  const isSound = findings.length === 0;
  checkName(name, error);
  checkMetadata(value.metadata, error);
  checkRepeated(manifest.node, [], reporter("warning"));
  // The rules rely on the types of the fields.
  const spec = isSound ? (withoutNulls(value.spec) as LockedCronJobSpec) : {};
  const subject = { key: keyOf(namespace, name), namespace, spec, isStored: "uid" in metadata };
  if (isSound) {
    checkRules(subject, error);
    if (subject.spec.jobTemplate !== undefined) checkJob(subject.spec.jobTemplate, error);
    checkDoubts(subject, now, reporter("warning"));
    checkOctal(manifest.node, [], reporter("warning"));
    checkHints(subject.spec, now, reporter("hint"));
    explainSchedules(subject, reporter("note"));
    explainDeadlines(subject, now, reporter("note"));
  } else if (isRecord(value.spec)) {
    // People should not find a wrong schedule only after they have corrected everything else.
    const { schedule, timeZone } = value.spec;
    if (typeof schedule === "string" && (timeZone === undefined || typeof timeZone === "string")) {
      checkSchedule({ schedule, ...present({ timeZone }) }, subject.key, ["spec"], error);
    }
  }
  const isValid = findings.every(({ severity }) => severity !== "error");
  const outline = isValid ? outlineOf(subject, manifest) : undefined;
  return { findings, relations: relationsOf(subject, manifest), outline };
}

function count(n: number, what: string): string {
  return `${n} ${what}${n === 1 ? "" : "s"}`;
}
