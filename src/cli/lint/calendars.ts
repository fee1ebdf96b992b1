/** What the operator would say of a ConfigMap that is a calendar. */
import { CALENDAR_LABEL } from "../../api/names.ts";
import { readApart } from "../../calendars/apart.ts";
import { isIcs, type CalendarFiles } from "../../calendars/read.ts";
import { isRecord } from "../../domain/is-record.ts";
import type { Manifest } from "../manifests.ts";
import type { Finding } from "./finding.ts";

/** Also without its label, as far as that can be seen. */
export function isCalendar({ value }: Manifest): boolean {
  const { kind, data } = value;
  if (kind !== "ConfigMap" || !isRecord(data)) return false;
  const isText = Object.values(data).every((text) => typeof text === "string");
  return isText && (labelOf(value) !== undefined || Object.keys(data).some(isIcs));
}

function labelOf({ metadata }: Manifest["value"]): unknown {
  return isRecord(metadata) && isRecord(metadata.labels)
    ? metadata.labels[CALENDAR_LABEL]
    : undefined;
}

export async function judgeCalendar({ lineOf, value }: Manifest, now: number): Promise<Finding[]> {
  if (labelOf(value) !== "true") {
    const text = `metadata.labels: the label ${CALENDAR_LABEL} must be "true". Without it, this is not a calendar`;
    return [{ line: lineOf(["metadata", "labels"]), severity: "warning", text }];
  }
  const findings: Finding[] = [];
  for (const [name, file] of Object.entries(value.data as CalendarFiles)) {
    const read = await readApart({ [name]: file }, now);
    if (read.ok) continue;
    const text = `data: ${read.message}`;
    findings.push({ line: lineOf(["data", name]), severity: "error", text });
  }
  return findings;
}
