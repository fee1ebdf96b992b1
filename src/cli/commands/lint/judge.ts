/** Judges each manifest of some files, for `lint` and for `next -f`. */
import { API_VERSION, GROUP, KIND, keyOf, type Key } from "../../../api/names.ts";
import type { LockedCronJobSpec } from "../../../api/types.ts";
import { isIcs } from "../../../calendars/files.ts";
import { isRecord, valueAt } from "../../../base/is-record.ts";
import { shellWord } from "../../../base/text.ts";
import { quote } from "../../framework/command.ts";
import schema from "../../crd-schema.json" with { type: "json" };
import {
  calendarUsesOf,
  isCalendar,
  judgeCalendar,
  type CalendarUse,
  type GivenCalendar,
} from "./calendars.ts";
import { conflictFindings, outlineOf, type Outline } from "./conflicts.ts";
import { relationFindings, relationsOf, type Relations } from "./coordination.ts";
import { placed, type Finding, type PlacedFinding } from "./finding.ts";
import { absentCalendars, calendarsIn, placeFindings, resultOf } from "./given-calendars.ts";
import { checkHints, explainDeadlines, explainSchedules } from "./hints.ts";
import { checkJob } from "./job.ts";
import { checkMetadata } from "./metadata.ts";
import { mixedMutexes, mutexUseOf, type MutexUse } from "./mutexes.ts";
import { checkOctal } from "./octal.ts";
import { checkRepeated } from "./repeated.ts";
import { needOfCronJob, retryFindings, type RetryNeed } from "./retries.ts";
import { checkDoubts, checkName, checkRules, checkSchedule, type Subject } from "./rules.ts";
import { checkSchema, withoutNulls, type Report, type Schema } from "./schema.ts";
import { pathText, readDocument, type Manifest, type Path } from "../../manifests/manifests.ts";
import { partsOf } from "../../manifests/documents.ts";
import type { Input } from "../../manifests/input.ts";
import { otherScheduledKind, REWRITE } from "../../manifests/other-schedulers.ts";
import { present } from "../../../base/present.ts";

/** Only a list of dates has it. */
const DATE_LINE = /^\d{4}-\d\d-\d\d/m;
const NO_MANIFEST = "is not a manifest. To check it: lockedcron next --schedule @daily --calendar";

export interface GivenJob {
  key: Key;
  /** `FILE:LINE` of its name. */
  place: string;
  /** false: `default` in its key is a guess. */
  hasNamespace: boolean;
  /** Without the template. undefined: the manifest has an error. */
  spec: LockedCronJobSpec | undefined;
}

interface Verdict {
  findings: PlacedFinding[];
  jobs: GivenJob[];
  calendars: GivenCalendar[];
  /** Objects of other kinds. */
  skipped: number;
}

interface Context extends Pick<Subject, "calendarOf"> {
  now: number;
  /** Of the jobs that name none. */
  namespace: string | undefined;
}

interface JudgedManifest {
  job: GivenJob;
  findings: Finding[];
  relations: Relations;
  /** undefined: the manifest has an error. */
  outline: Outline | undefined;
}

/** What is kept of the files. The manifests of LockedCronJobs are not, because they need much memory. */
interface Judged {
  /** Of files, and of documents that are no manifests. */
  problems: PlacedFinding[];
  lockedCronJobs: (JudgedManifest & { file: string; use: MutexUse })[];
  /** The places of the ConfigMaps that are no calendars, by name. */
  configMaps: Map<unknown, string>;
  cronJobs: Map<Key, RetryNeed>;
  calendarUses: CalendarUse[];
  skipped: number;
}

export async function judgeFiles(
  inputs: readonly Input[],
  now: number,
  namespace?: string,
): Promise<Verdict> {
  const calendars = await calendarsIn(inputs, now);
  const context: Context = { now, namespace, calendarOf: (name) => resultOf(calendars, name) };
  const judged: Judged = {
    problems: [],
    lockedCronJobs: [],
    configMaps: new Map(),
    cronJobs: new Map(),
    calendarUses: [],
    skipped: 0,
  };
  for (const input of inputs) judgeFile(input, context, judged);
  const { problems, lockedCronJobs, configMaps, cronJobs, calendarUses, skipped } = judged;
  const ofMutexes = mixedMutexes(lockedCronJobs.map(({ use }) => use));
  const ofRelations = relationFindings(lockedCronJobs.map(({ relations }) => relations));
  const outlines = lockedCronJobs.flatMap(({ outline }) => outline ?? []);
  const ofConflicts = conflictFindings(outlines, now);
  const ofJobs = lockedCronJobs.flatMap(({ file, findings, use, relations, outline }) => {
    const ofSpec =
      outline === undefined ? [] : [...ofConflicts(outline), ...retryFindings(outline, cronJobs)];
    const all = [...findings, ...ofMutexes(use), ...ofRelations(relations), ...ofSpec];
    return placed(
      file,
      all.toSorted((a, b) => a.line - b.line),
    );
  });
  const ofCalendars = calendars.flatMap((calendar) => [
    ...placeFindings(calendar, calendars, calendarUses),
    ...placed(calendar.manifest.file, judgeCalendar(calendar, now, calendarUses)),
  ]);
  const absent = absentCalendars(calendars, configMaps, calendarUses);
  const findings = [...problems, ...ofJobs, ...ofCalendars, ...absent];
  return { findings, jobs: lockedCronJobs.map(({ job }) => job), calendars, skipped };
}

function judgeFile(
  { name, text, unreadable, doubts }: Input,
  context: Context,
  judged: Judged,
): void {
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
          ...judge(manifest, context),
          use: mutexUseOf(manifest),
        });
        judged.calendarUses.push(...calendarUsesOf(manifest));
      } else if (!isCalendar(manifest)) {
        judged.skipped += 1;
        const place = `${name}:${manifest.lineOf(["kind"])}`;
        if (manifest.value.kind === "CronJob") {
          cronJob ??= place;
          judged.cronJobs.set(...needOfCronJob(manifest, context.namespace));
        }
        if (manifest.value.kind === "ConfigMap") {
          const labels = `${name}:${manifest.lineOf(["metadata", "labels"])}`;
          judged.configMaps.set(valueAt(manifest.value, "metadata.name"), labels);
        }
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

function judge(manifest: Manifest, context: Context): JudgedManifest {
  const { now, calendarOf } = context;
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
  const known = typeof metadata.namespace === "string" ? metadata.namespace : context.namespace;
  const namespace = known ?? "default";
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
  const subject = {
    key: keyOf(namespace, name),
    namespace,
    spec,
    isStored: "uid" in metadata,
    calendarOf,
  };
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
  const place = `${manifest.file}:${manifest.lineOf(["metadata", "name"])}`;
  const job = { key: subject.key, place, hasNamespace: known !== undefined, spec: outline?.spec };
  return { job, findings, relations: relationsOf(subject, manifest), outline };
}
