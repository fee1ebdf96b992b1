/** The periods of a job as they are exported, by `history --periods` and by the page. */
import { Reason } from "../../api/reasons.ts";
import { present } from "../../base/present.ts";
import { rfc3339 } from "../../base/text.ts";
import { isAccountedFor, type PeriodRow, type PeriodState } from "./periods.ts";

export interface PeriodEntry {
  scheduled: string;
  periodStart?: string;
  state: PeriodState;
  successes: number;
  reason?: string;
  job?: string;
  /** Who has stopped, confirmed or skipped it, or else who asked for its run. */
  person?: string;
  /** The API server has checked that name. */
  verified?: boolean;
  note?: string;
}

export const PERIOD_COLUMNS = [
  "scheduled",
  "periodStart",
  "state",
  "successes",
  "reason",
  "job",
  "person",
  "verified",
  "note",
] as const;

export function periodEntry({ tick, previous, state, successes, line }: PeriodRow): PeriodEntry {
  const {
    unverifiedUser: person,
    verifiedUser,
    note,
  } = (line?.reason === Reason.StopRequested ? line.stoppedBy : line?.requested) ?? {};
  return present({
    scheduled: rfc3339(tick),
    periodStart: previous === undefined ? undefined : rfc3339(previous),
    state,
    successes,
    reason: line?.reason === state ? undefined : line?.reason || undefined,
    job: line?.job,
    person,
    verified: person === undefined ? undefined : verifiedUser !== undefined,
    note,
  });
}

/** RFC 4180. The apostrophe keeps a spreadsheet from reading a note or a name as a formula. */
function csvCell(value: string | number | boolean = ""): string {
  const text = String(value).replace(/^\s*[=+@-]/, "'$&");
  return /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

export function periodsCsv(entries: readonly PeriodEntry[]): string {
  const rows = entries.map((entry) => PERIOD_COLUMNS.map((name) => csvCell(entry[name])));
  return [PERIOD_COLUMNS, ...rows].map((row) => `${row.join(",")}\n`).join("");
}

export function periodsSummary(entries: readonly PeriodEntry[]): string {
  if (entries.length === 0) return "No scheduled time of this span has come.\n";
  const counts = [...Map.groupBy(entries, ({ state }) => state)].map(
    ([state, some]) => `${some.length} ${state}`,
  );
  const left = entries.filter((entry) => !isAccountedFor(entry)).length;
  const verdict =
    left === 0
      ? "Each is done once or closed"
      : `${left} ${left === 1 ? "is" : "are"} neither done once nor closed`;
  return `${entries.length} ${entries.length === 1 ? "period" : "periods"}: ${counts.join(", ")}. ${verdict}.\n`;
}
