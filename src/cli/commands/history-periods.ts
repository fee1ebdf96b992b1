/** `lockedcron history --periods`: one row for each scheduled time, as a table, CSV or JSON. */
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import { unknownIn } from "../../client/requests/retry-all.ts";
import { jobTime } from "../../client/time/local.ts";
import type { TypedSpan } from "../../client/time/read.ts";
import type { Records } from "../../client/view/may-have-run.ts";
import { nextScheduledTime } from "../../client/view/moved.ts";
import { unknownTimesText } from "../../client/view/open-times.ts";
import { isAccountedFor, periodRows } from "../../client/view/periods.ts";
import {
  periodEntry,
  periodsCsv,
  periodsSummary,
  type PeriodEntry,
} from "../../client/view/proof.ts";
import { writtenTimes } from "../../client/view/runs.ts";
import { table } from "../cluster/cluster.ts";
import type { Call, ExitCode, Io } from "../framework/command.ts";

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

export async function showPeriods(
  records: Records,
  span: TypedSpan,
  { values, switches }: Call,
  io: Io,
): Promise<ExitCode> {
  const { object, ledger } = records;
  const entries = periodRows(records, span, io.now()).map(periodEntry);
  if (values.output === "json") await io.out(`${JSON.stringify(entries, null, 2)}\n`);
  else if (values.output === "csv") await io.out(periodsCsv(entries));
  else
    await io.out(
      (entries.length > 0 ? periodsTable(object, entries) : "") + periodsSummary(entries),
    );
  if (values.output !== undefined) io.error(periodsSummary(entries));
  const unknown = unknownIn(ledger, span);
  if (unknown) io.error(`${unknownTimesText(object, unknown)}\n`);
  const next = parseTime(nextScheduledTime(object));
  if (next > io.now() && next <= span.to && values.to !== undefined)
    io.error(`The span is not over. The times from ${jobTime(object, next)} on are not listed.\n`);
  return switches.has("check") && (entries.length === 0 || !entries.every(isAccountedFor)) ? 1 : 0;
}
