/** `lockedcron history --periods`: one row for each scheduled time, as a table, CSV or JSON. */
import type { LockedCronJob } from "../../../api/types.ts";
import { parseTime } from "../../../base/text.ts";
import { unknownIn } from "../../../client/requests/retry-all.ts";
import { whyNoRetry } from "../../../client/requests/retry.ts";
import { jobTime } from "../../../client/time/local.ts";
import type { TypedSpan } from "../../../client/time/read.ts";
import {
  actionsText,
  choicesAfterManual,
  toConfirmSpan,
  type Action,
} from "../../../client/advice/actions.ts";
import type { Records } from "../../../client/facts/records.ts";
import { nextScheduledTime } from "../../../client/facts/moved.ts";
import { present } from "../../../base/present.ts";
import { choicesAt, unknownTimesText, giveUpActions } from "../../../client/advice/open-times.ts";
import {
  isAccountedFor,
  passesProof,
  periodRows,
  type PeriodRow,
} from "../../../client/periods/rows.ts";
import {
  periodEntry,
  periodsCsv,
  periodsSummary,
  shownState,
  spanRunsText,
} from "../../../client/periods/proof.ts";
import { writtenTimes } from "../../../client/facts/schedule.ts";
import { hasInheritedTimes, timesFrom } from "../../../domain/schedule/spec.ts";
import {
  asRanges,
  isRepeatable,
  openAt,
  needsEachTime,
} from "../../../domain/ledger/open-times.ts";
import { spanOf, within } from "../../../domain/formats/span.ts";
import { mayBeDouble } from "../../../domain/periods/repeats.ts";
import { coverageOf, isEarlyUnknown } from "../../../client/periods/row.ts";
import { RETRY_LIMITS } from "../../../domain/job/pods.ts";
import { table } from "../../cluster/cluster.ts";
import type { Call, ExitCode, Io } from "../../framework/command.ts";
import { isOpenState } from "../../../domain/history/outcome.ts";

/** Its times are in the job's zone, as the days of `--from` and `--to` are. */
export function periodsTable(object: LockedCronJob, rows: readonly PeriodRow[]): string {
  const schedule = writtenTimes(object);
  const local = (time: string | undefined): string =>
    time === undefined ? "-" : (schedule?.timestamp(Date.parse(time)) ?? time);
  const spans = rows.map(spanRunsText);
  const hasSpans = spans.some(Boolean);
  return table([
    [
      "SCHEDULED",
      "PERIOD FROM",
      "STATE",
      "SUCCESSES",
      "REASON",
      "PERSON",
      "NOTE",
      "STARTED",
      "POD FAILURES",
      ...(hasSpans ? ["STANDS FOR"] : []),
    ],
    ...rows
      .map(periodEntry)
      .map(
        (
          {
            scheduled,
            periodStart,
            state,
            successes,
            reason = shownState(state) === state ? "-" : state,
            person = "-",
            verified,
            note = "-",
            started,
            podFailures = "-",
          },
          index,
        ) => [
          local(scheduled),
          local(periodStart),
          shownState(state),
          String(successes),
          RETRY_LIMITS.includes(reason) ? "-" : reason,
          verified === false ? `${person} (unverified)` : person,
          note,
          local(started),
          String(podFailures),
          ...(hasSpans ? [spans[index] ?? "-"] : []),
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
  const rows = periodRows(records, span, io.now());
  const entries = rows.map(periodEntry);
  const summary = periodsSummary(records, rows, span, io.now());
  if (values.output === "json") await io.out(`${JSON.stringify(entries, null, 2)}\n`);
  else if (values.output === "csv") await io.out(periodsCsv(entries));
  else await io.out((entries.length > 0 ? periodsTable(object, rows) : "") + summary);
  if (values.output !== undefined) io.error(summary);
  const unknown = unknownIn(ledger, span);
  if (unknown && needsEachTime(object)) io.error(`${unknownTimesText(object, unknown)}\n`);
  const next = parseTime(nextScheduledTime(object));
  if (next > io.now() && next <= span.to && values.to !== undefined)
    io.error(`The range is not over. The runs from ${jobTime(object, next)} on are not listed.\n`);
  if (!switches.has("check") || passesProof(rows)) return 0;
  if (rows.some(({ state }) => state === "Unknown"))
    io.error("If your data lacks the work of a run in doubt, backfill it before you confirm it.\n");
  const early = rows.find(isEarlyUnknown);
  if (early && !hasInheritedTimes(object.spec))
    io.error("If the job has no work before its first period, say so with spec.notBefore.\n");
  const own = rows.filter((row) => !isEarlyUnknown(row));
  const advice = actionsText(object, [
    ...proofActions(records, own, io.now()),
    ...(early ? earlyActions(object, early) : []),
  ]);
  if (advice !== "") io.error(`${advice.trimStart()}\n`);
  return 1;
}

function earlyActions(object: LockedCronJob, row: PeriodRow): Action[] {
  const first = row.span && writtenTimes(object)?.next(spanOf(row).from);
  const confirm = toConfirmSpan(object, Math.min(first ?? Infinity, row.tick), row.tick);
  return [
    { ...confirm, purpose: "skip the range before the first period", verb: "skip" },
    { ...confirm, purpose: "confirm that range, if your data has its work once" },
  ];
}

const isUnproven = ({ state }: PeriodRow): boolean => state === "Unknown" || state === "Repeated";

/** For the open times, and for the oldest row that needs a person's check. */
function proofActions(records: Records, rows: readonly PeriodRow[], now: number): Action[] {
  const isRetried = ({ tick, state }: PeriodRow): boolean => {
    const listed = openAt(records.ledger.openTimes, tick);
    return listed?.state === state && isRepeatable(listed);
  };
  const left = rows.filter(
    (row) => !isAccountedFor(row) && row.state !== "Active" && row.state !== "Waiting",
  );
  const name = timesFrom(records.object.spec);
  const missed = left.find((row) => isRetried(row) && row.state === "Missed");
  const all: Action[] = [];
  if (name !== undefined && missed !== undefined) {
    const purpose = `retry a run that ${name} lacks too`;
    all.push({ purpose, verb: "retry", name, tick: missed.tick, words: ["--downstream"] });
  }
  if (left.some(isRetried))
    all.push({ purpose: "retry all open runs", verb: "retry", words: ["--all"] });
  const { openTimes, decisions } = records.ledger;
  // Unlike the list, the rows also have a skipped time whose hours no later run has got.
  const open = left.filter(({ state }) => isOpenState(state));
  const ranges = open.flatMap((row) => openAt(openTimes, row.tick) ?? asRanges([row], "Missed"));
  all.push(...giveUpActions(records.object, { ranges }, decisions));
  const oldest = left.find((row) => !isRetried(row));
  if (oldest === undefined) return all;
  const { tick, state, manualJob } = oldest;
  // The summary names a double by its hours. Pasted into `confirm`, they would also close the time before it.
  const first = rows.findIndex((row) => row.tick >= tick && isUnproven(row));
  const span = first < 0 ? undefined : spanAction(records, rows.slice(first));
  if (span !== undefined && rows[first]?.tick === tick) return [...all, span];
  const spans = span === undefined ? [] : [span];
  const needsConfirmation =
    state === "Repeated" || within(coverageOf(records), spanOf(oldest)).some(mayBeDouble);
  const giveUp = needsConfirmation ? [] : [{ purpose: "skip it", verb: "skip", tick }];
  if (manualJob !== undefined)
    return [...choicesAfterManual(tick, manualJob), ...giveUp, ...all, ...spans];
  const canRetry = whyNoRetry(records, { run: jobTime(records.object, tick) }, now) === undefined;
  const listed = openAt(openTimes, tick);
  const isInDoubt = state === "InDoubt" || (state === "MayHaveRun" && listed !== undefined);
  const doubt = {
    first: tick,
    ...(state === "InDoubt" && present({ job: listed?.job ?? oldest.line?.job })),
  };
  return [
    ...all,
    ...(canRetry ? [{ purpose: "retry a run", verb: "retry", tick }] : []),
    ...(isInDoubt && !canRetry
      ? choicesAt(doubt, oldest.missing !== undefined).filter(({ verb }) => verb === "retry")
      : []),
    { purpose: "confirm a run, if your data has its period once", verb: "confirm", tick },
    ...giveUp,
    ...spans,
  ];
}

/** For the unknown and repeated rows at the start, unless that is one time. It ends before the next open time, which needs its own check. */
function spanAction({ object }: Records, rows: readonly PeriodRow[]): Action | undefined {
  const end = rows.findIndex((row) => !isUnproven(row));
  const [first, ...others] = end < 0 ? rows : rows.slice(0, end);
  if (first === undefined) return undefined;
  if (others.length === 0 && !first.span) return undefined;
  const from = first.span ? spanOf(first).from + 1000 : first.tick;
  return toConfirmSpan(object, from, (others.at(-1) ?? first).tick);
}
