/** `lockedcron history --periods`: one row for each scheduled time, as a table, CSV or JSON. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { parseTime, rfc3339 } from "../../base/text.ts";
import { unknownIn } from "../../client/requests/retry-all.ts";
import { jobTime } from "../../client/time/local.ts";
import type { TypedSpan } from "../../client/time/read.ts";
import type { Records } from "../../client/view/may-have-run.ts";
import { nextScheduledTime } from "../../client/view/moved.ts";
import { unknownTimesText } from "../../client/view/open-times.ts";
import {
  isAccountedFor,
  periodRows,
  type PeriodRow,
  type PeriodState,
} from "../../client/view/periods.ts";
import { writtenTimes } from "../../client/view/runs.ts";
import { table } from "../cluster/cluster.ts";
import type { Call, ExitCode, Io } from "../framework/command.ts";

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

function periodEntry({ tick, previous, state, successes, line }: PeriodRow): PeriodEntry {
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

/** Its times are in the job's zone, as the days of `--from` and `--to` are. */
function periodsTable(object: LockedCronJob, entries: readonly PeriodEntry[]): string {
  const schedule = writtenTimes(object);
  const local = (time: string | undefined): string =>
    time === undefined ? "-" : (schedule?.timestamp(Date.parse(time)) ?? time);
  return table([
    ["SCHEDULED", "PERIOD FROM", "STATE", "SUCCESSES", "REASON", "PERSON", "NOTE"],
    ...entries.map(
      ({
        scheduled,
        periodStart,
        state,
        successes,
        reason = "-",
        person = "-",
        verified,
        note = "-",
      }) => [
        local(scheduled),
        local(periodStart),
        state,
        String(successes),
        reason,
        verified === false ? `${person} (unverified)` : person,
        note,
      ],
    ),
  ]);
}

function summaryOf(entries: readonly PeriodEntry[]): string {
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

export async function showPeriods(
  records: Records,
  span: TypedSpan,
  { values, switches }: Call,
  io: Io,
): Promise<ExitCode> {
  const { object, ledger } = records;
  const entries = periodRows(records, span, io.now()).map(periodEntry);
  if (values.output === "json") await io.out(`${JSON.stringify(entries, null, 2)}\n`);
  else if (values.output === "csv") {
    const rows = entries.map((entry) => PERIOD_COLUMNS.map((name) => csvCell(entry[name])));
    await io.out([PERIOD_COLUMNS, ...rows].map((row) => `${row.join(",")}\n`).join(""));
  } else
    await io.out((entries.length > 0 ? periodsTable(object, entries) : "") + summaryOf(entries));
  if (values.output !== undefined) io.error(summaryOf(entries));
  const unknown = unknownIn(ledger, span);
  if (unknown) io.error(`${unknownTimesText(object, unknown)}\n`);
  const next = parseTime(nextScheduledTime(object));
  if (next > io.now() && next <= span.to && values.to !== undefined)
    io.error(`The span is not over. The times from ${jobTime(object, next)} on are not listed.\n`);
  return switches.has("check") && (entries.length === 0 || !entries.every(isAccountedFor)) ? 1 : 0;
}
