/** After a restore from a backup: starts times that may have run, or leaves them as they are. */
import { REVIEWED_ANNOTATION } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import type { MayHaveRun } from "../../domain/formats/past-run.ts";
import type { Backfill } from "../../domain/formats/request.ts";
import { jobTime } from "../time/local.ts";
import { restoredId } from "../../domain/ledger/request-queue.ts";
import { stretchesOf, within, type Stretch, type TimeState } from "../view/may-have-run.ts";
import type { Records, Span } from "../facts/records.ts";
import { needsReview, restoreStatus } from "../../domain/restore/review.ts";
import { restoredAt } from "../../domain/ledger/ledger.ts";
import { timesText } from "../../domain/ledger/missed-text.ts";
import { toListPeriods } from "../periods/rows.ts";
import { outcomeText } from "../advice/requests.ts";
import { hasCalendar, beginFor, scheduleOf } from "../facts/schedule.ts";
import { Refusal, type Change, type PartialChange } from "../../domain/requests/change.ts";
import { refuseStuck } from "./manual-runs.ts";
import { isInFleet } from "../advice/fleet.ts";
import { commandFor } from "../text/reader.ts";
import { queueRequested } from "./queue.ts";

export type Choice = Span & Pick<Backfill, "policy">;

/**
 * A backfill has one range. So this requests the first open times in a row, and says what is left.
 * @throws Refusal when the choice has no time that may start
 */
export function startRequested(
  records: Records,
  choice: Choice,
  now: number,
): PartialChange & { first?: number } {
  const { object, ledger } = records;
  refuseStuck(object);
  const schedule = scheduleOf(object);
  const all = stretchesOf(records);
  const chosen = all.flatMap((one) => {
    if (one.state !== "ScheduleChanged") return within(schedule, one, choice) ?? [];
    return one.first <= choice.to && one.last >= choice.from ? one : [];
  });
  // Two restores may list the same time. The id of the newer one counts for both.
  const [next, ...rest] = chosen
    .filter(({ state }) => state === "Open")
    .toSorted((a, b) => b.at - a.at);
  if (next === undefined) return nothingToStart(records, all, chosen);
  const isLeft = ({ first, last }: Stretch): boolean => first < next.first || last > next.last;
  const isLast =
    !all.some((one) => AWAITS_PERSON.includes(one.state) && isLeft(one)) &&
    restoreStatus(object, ledger)?.problem === undefined;
  const { policy } = choice;
  const range = { from: beginFor(schedule, next.first), to: next.last };
  let id = restoredId(next);
  // A request for these times was cancelled, and its id stays used.
  while (outcomeText(records, id) !== undefined) id += "-again";
  const { body } = queueRequested(records, { id, ...range, policy }, now);
  const annotations = { ...body.annotations, ...(isLast && reviewed(ledger)) };
  const text = [
    `backfill requested for ${textOf(object, next)}`,
    ...(policy === "Forbid" ? ["Each run starts when no other run is active."] : []),
    ...(hasCalendar(object) ? ["Times that a calendar excludes do not start."] : []),
    ...(isInFleet(object) ? ["Only the runs of this cluster were checked."] : []),
    ...rest
      .filter(isLeft)
      .map((one) => `Not requested yet: ${textOf(object, one)}. To add them, repeat this command.`),
    ...chosen.flatMap((one) => whyNot(object, one) ?? []),
    isLast
      ? "Nothing is left to review, so the condition Restored and its alert end."
      : toDismiss(object),
  ].join("\n");
  const fallsShort =
    rest.some(isLeft) ||
    chosen.some(({ state }) => state !== "Open" && AWAITS_PERSON.includes(state));
  return {
    text,
    ...(fallsShort && { fallsShort }),
    first: next.first,
    body: { annotations, isExact: true },
  };
}

export const AWAITS_PERSON: readonly TimeState[] = ["Open", "Unknown", "ScheduleChanged"];

const textOf = (object: LockedCronJob, { count, first, last }: MayHaveRun): string =>
  timesText(count, jobTime(object, first), jobTime(object, last));

const toDismiss = (object: LockedCronJob): string =>
  `When nothing else has to start, end the alert: ${commandFor(object.metadata, "restored", "--dismiss")}`;

const WHY_NOT: Partial<Record<TimeState, string>> = {
  Dismissed: "a person has closed them, or has dismissed this restore",
  Unknown: "the history is too short to tell what a backfill has started since",
  ScheduleChanged: "the schedule has other times now",
};

function whyNot(object: LockedCronJob, stretch: Stretch): string | undefined {
  const why = WHY_NOT[stretch.state];
  if (why === undefined) return undefined;
  const range = ["--from", jobTime(object, stretch.first), "--to", jobTime(object, stretch.last)];
  return `${textOf(object, stretch)} cannot be chosen, because ${why}. To start runs anyway: ${commandFor(object.metadata, "backfill", ...range)}`;
}

/** The same command, typed twice, is no error. */
function nothingToStart(
  { object, ledger }: Records,
  all: readonly Stretch[],
  chosen: readonly Stretch[],
): Change {
  if (chosen.length === 0) {
    const which = all.length === 0 ? "no time" : "none of the chosen times";
    throw new Refusal(
      `${which} of ${object.metadata.name} is listed as "may have run". See the list: ${commandFor(object.metadata, "restored")}. For other times, use lockedcron backfill`,
    );
  }
  const [refusal] = chosen.flatMap((one) => whyNot(object, one) ?? []);
  if (refusal !== undefined) throw new Refusal(refusal);
  const text = [
    "nothing to start. Each chosen time was started or requested since the restore",
    ...(needsReview(restoreStatus(object, ledger)) ? [toDismiss(object)] : []),
  ];
  return { text: text.join("\n") };
}

/** The time of the restore that was read, and not the clock: a later restore must show again. */
const reviewed = (ledger: Ledger) => ({
  [REVIEWED_ANNOTATION]: new Date(restoredAt(ledger)).toISOString(),
});

export function dismissed(records: Records): Change {
  const { object, ledger } = records;
  if (!needsReview(restoreStatus(object, ledger))) return { text: "nothing to dismiss" };
  const left = stretchesOf(records).filter(({ state }) => AWAITS_PERSON.includes(state));
  const text = [
    "dismissed. The condition Restored and its alert end",
    ...left.map((one) => `Not started: ${textOf(object, one)}.`),
    ...(ledger.openTimes?.ranges?.some(({ state }) => state === "MayHaveRun")
      ? [
          `Times that may have run stay open until you confirm, skip or retry them. ${toListPeriods(object)}`,
        ]
      : []),
  ].join("\n");
  return { text, body: { annotations: reviewed(ledger) } };
}
