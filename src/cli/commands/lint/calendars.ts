/** What the operator would say of a ConfigMap that is a calendar, and the days that it excludes. */
import { CALENDAR_LABEL } from "../../../api/names.ts";
import type { EventChoice } from "../../../api/types.ts";
import { readInWorker } from "../../../calendars/in-worker.ts";
import { bytesIn, filesOf, isIcs } from "../../../calendars/files.ts";
import { daysOf, refusalText, runsOut, warningsOf } from "../../../calendars/report.ts";
import { isRecord } from "../../../base/is-record.ts";
import { choose, readExclude, type CalendarEvent } from "../../../domain/schedule/index.ts";
import { quote } from "../../framework/command.ts";
import type { Manifest, Path } from "../../manifests/manifests.ts";
import type { Finding } from "./finding.ts";

const MAX_CONFIG_MAP_BYTES = 1024 * 1024;
const FIELDS = ["data", "binaryData"] as const;
const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/;

/** Also without its label, as far as that can be seen. */
export function isCalendar({ value }: Manifest): boolean {
  if (value.kind !== "ConfigMap") return false;
  return labelOf(value) !== undefined || entriesOf(value).some(({ name }) => isIcs(name));
}

const metadataOf = ({ metadata }: Manifest["value"]): Record<string, unknown> =>
  isRecord(metadata) ? metadata : {};

function labelOf(value: Manifest["value"]): unknown {
  const { labels } = metadataOf(value);
  return isRecord(labels) ? labels[CALENDAR_LABEL] : undefined;
}

function entriesOf(value: Manifest["value"]): { field: string; name: string; text: unknown }[] {
  return FIELDS.flatMap((field) => {
    const files = value[field];
    return Object.entries(isRecord(files) ? files : {}).map(([name, text]) => ({
      field,
      name,
      text,
    }));
  });
}

type Report = (severity: Finding["severity"], path: Path, text: string) => void;

export const NEEDS_LABEL = `metadata.labels: the label ${CALENDAR_LABEL} must be "true". Without it, this is not a calendar`;

export interface GivenCalendar {
  name: string;
  manifest: Manifest;
  events: readonly CalendarEvent[];
  /** Why the operator cannot use it. */
  faults: Finding[];
}

const reporter =
  ({ lineOf }: Manifest, findings: Finding[]): Report =>
  (severity, path, text) =>
    void findings.push({ line: lineOf(path), severity, text: `${path[0]}: ${text}` });

export async function readConfigMap(manifest: Manifest, now: number): Promise<GivenCalendar> {
  const { lineOf, value } = manifest;
  const name = String(metadataOf(value).name);
  const faults: Finding[] = [];
  if (labelOf(value) !== "true")
    faults.push({ line: lineOf(["metadata", "labels"]), severity: "warning", text: NEEDS_LABEL });
  const events = faults.length > 0 ? [] : await eventsOf(value, now, reporter(manifest, faults));
  return { name, manifest, events, faults };
}

/** @param uses by the LockedCronJobs of the same input. If some use the calendar, it is judged by the events that they choose */
export function judgeCalendar(
  { name, manifest, events, faults }: GivenCalendar,
  now: number,
  uses: readonly CalendarUse[],
): Finding[] {
  if (faults.length > 0) return faults;
  const { value } = manifest;
  const findings: Finding[] = [];
  const report = reporter(manifest, findings);
  const path = [value.data === undefined && value.binaryData !== undefined ? "binaryData" : "data"];
  for (const use of choicesOf(name, uses)) {
    const subject = use.job === undefined ? "the calendar" : `for ${use.job}, the calendar`;
    const read = readExclude({ calendar: name, ...use.choice }, () => ({
      ok: true,
      times: choose(events, {}).times,
      events,
    }));
    if (!read.ok) {
      report("error", path, `for ${use.job}, only: ${read.message}`);
      continue;
    }
    const chosen = choose(events, use.choice);
    const end = runsOut(chosen.endsAt, now, use.until);
    const warnings = warningsOf(
      events,
      use.choice,
      now,
      (texts) =>
        `To run then, write except: [${texts.join(", ")}] beside the calendar in spec.excludes`,
    );
    if (end !== undefined) warnings.push(`${end}. Add the next days`);
    for (const text of warnings) report("warning", path, `${subject} ${text}`);
    const [heading, ...days] = daysOf(chosen.events, now);
    for (const text of [`${subject} ${heading}`, ...days]) report("note", path, text);
  }
  return findings;
}

async function eventsOf(
  value: Manifest["value"],
  now: number,
  report: Report,
): Promise<CalendarEvent[]> {
  const lists: (readonly CalendarEvent[])[] = [];
  let bytes = 0;
  for (const { field, name, text } of entriesOf(value)) {
    const error = (why: string): void => report("error", [field, name], why);
    if (typeof text !== "string" && text !== null)
      error(`${quote(name)} must be text. Write | before its lines`);
    else if (field === "binaryData" && !BASE64.test(text?.replaceAll(/[\r\n]/g, "") ?? ""))
      error(`${quote(name)} is not base64. Text belongs into data`);
    else {
      const files = filesOf({ [field]: { [name]: text ?? "" } });
      bytes += bytesIn(files[name] ?? "");
      if (bytes > MAX_CONFIG_MAP_BYTES) {
        error(
          `with ${name}, the ConfigMap is larger than 1 MiB, and Kubernetes refuses it. Export fewer years, or make two calendars`,
        );
        break;
      }
      const read = await readInWorker(files, now);
      if (read.ok) lists.push(read.events ?? []);
      else error(refusalText(read));
    }
  }
  return lists.flat();
}

export interface CalendarUse {
  calendar: unknown;
  /** `FILE:LINE` of the entry. */
  place?: string;
  /** The LockedCronJob, in quotes. */
  job?: string;
  /** Of the LockedCronJob, if it names one. */
  namespace?: unknown;
  choice: EventChoice;
  /** It runs no later, ms. */
  until: number;
}

/** The LockedCronJob may have mistakes, which lint names elsewhere. */
export function calendarUsesOf({ value, file, lineOf }: Manifest): CalendarUse[] {
  const texts = (list: unknown): string[] | undefined =>
    Array.isArray(list) ? list.map(String) : undefined;
  const { excludes, notAfter } = isRecord(value.spec) ? value.spec : {};
  return (Array.isArray(excludes) ? (excludes as unknown[]) : [])
    .filter(isRecord)
    .map((entry, i) => ({
      calendar: entry.calendar,
      place: `${file}:${lineOf(["spec", "excludes", i])}`,
      job: quote(metadataOf(value).name),
      namespace: metadataOf(value).namespace,
      choice: { only: texts(entry.only), except: texts(entry.except) },
      until: Date.parse(String(notAfter)) || Infinity,
    }));
}

/** Each choice once, with the first LockedCronJob that has it. */
function choicesOf(calendar: string, all: readonly CalendarUse[]): CalendarUse[] {
  const uses = new Map<string, CalendarUse>();
  for (const use of all.filter((one) => one.calendar === calendar)) {
    const key = JSON.stringify(use.choice);
    const first = uses.get(key) ?? use;
    uses.set(key, { ...first, until: Math.max(first.until, use.until) });
  }
  return uses.size > 0 ? [...uses.values()] : [{ calendar, choice: {}, until: Infinity }];
}
