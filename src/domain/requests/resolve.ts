/** A person's word on scheduled times: `lockedcron confirm` and `lockedcron skip`. Pure. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { orNone, present } from "../../base/present.ts";
import { rfc3339 } from "../../base/text.ts";
import { confirmedJobs } from "../history/doubt.ts";
import { addPast, isResolution } from "../ledger/lines.ts";
import { runsOfLines, type PastRun, type Requested, type TimeRange } from "../formats/past-run.ts";
import { ticksFrom } from "../ledger/ledger.ts";
import type { Entry, Ledger } from "../formats/ledger.ts";
import { digestOf, isResolved, withDone } from "./taken.ts";
import { isOfTrigger, requestOf, runsAtWork, withoutRetries } from "../ledger/retries.ts";
import { queuedResolutions, type Resolution } from "./queued-request.ts";
import { asManual } from "../ledger/request-queue.ts";
import { timesText } from "../ledger/missed-text.ts";
import { spansLeft } from "./confirmed-spans.ts";
import { between, closed, lastOf, openAt, withList, withoutSpan } from "../ledger/open-times.ts";
import type { OpenRange } from "../formats/open-times.ts";

/** Each run writes the ledger, so it has to stay small. */
export const MAX_SKIPS = 50;

/** The oldest one that the ledger does not have. */
export function nextResolution(owner: LockedCronJob, ledger: Ledger): Resolution | undefined {
  const asked = queuedResolutions(owner).find((one) => !isResolved(owner, ledger, one));
  if (asked !== undefined) return asked;
  // kubectl and the command of release 0.2.0 name only the Job.
  const { first: tick, job = "" } =
    ledger.openTimes?.ranges?.find(
      (one) =>
        one.job !== undefined &&
        confirmedJobs(owner).includes(one.job) &&
        !isAtWork(ledger, one.first),
    ) ?? {};
  return tick === undefined
    ? undefined
    : { uid: ledger.owner, id: job, action: "Confirm", from: tick, to: tick, token: ledger.token };
}

const isAtWork = (ledger: Ledger, time: number): boolean =>
  runsAtWork(ledger).some(({ tick }) => tick === time);

/** The schedule has still to start or to skip it. */
export const isUndecided = (ledger: Ledger, tick: number): boolean =>
  openAt(ledger.openTimes, tick) === undefined &&
  (tick > ticksFrom(ledger) || (tick > ledger.lastTick && ledger.carried?.includes(tick) === true));

/** The open times of a span, without those whose run may still give them a result. */
export const closableIn = (ledger: Ledger, from: number, to: number): OpenRange[] =>
  runsAtWork(ledger).reduce(
    (ranges, { tick }) => withoutSpan(ranges, tick),
    between(ledger.openTimes?.ranges, from, to),
  );

/** The times that the list only counts can be closed only together. */
export function closableUnknown(
  { openTimes }: Ledger,
  from: number,
  to: number,
): TimeRange | undefined {
  const { unknown } = openTimes ?? {};
  return unknown && from <= unknown.first && unknown.last <= to ? unknown : undefined;
}

export interface Resolved {
  ledger: Ledger;
  /** For an event. */
  message: string;
  isRefused?: true;
}

interface Signature {
  by: Requested;
  now: number;
  replica: string;
}

/**
 * One write closes one range or span, because each needs its line. The write that has the last one ends the request.
 * @param past the lines of the ledger, and for a request with spans those of the History
 */
export function withResolution(
  before: Ledger,
  asked: Resolution,
  signature: Signature,
  past = runsOfLines(before.past?.lines),
): Resolved {
  const { action, from, to } = asked;
  const ledger = withDone(before, [digestOf(asManual(asked))]);
  const person = signature.by.unverifiedUser ?? "a person";
  if (action === "Skip" || action === "Unskip")
    return withSkip(ledger, asked, signature.by, person);
  const verb = action === "Confirm" ? "confirmed" : "given up";
  const unknown = closableUnknown(before, from, to);
  const [range = unlistedTime(before, asked), ...rest] = closableIn(before, from, to);
  const said = (count: number, first: number, last: number): string =>
    `${person} has ${verb} ${timesText(count, rfc3339(first), rfc3339(last))}`;
  const [span, ...further] = spansLeft(before, asked, past);
  if (span !== undefined) {
    const line = { tick: span.to, reason: Reason.Confirmed, spanFrom: span.from };
    return {
      ledger: withWord(further.length > 0 || range || unknown ? before : ledger, line, signature),
      message: `${person} has confirmed the work from ${rfc3339(span.from)} to ${rfc3339(span.to)}`,
    };
  }
  if (range !== undefined) {
    const message = said(range.count, range.first, lastOf(range));
    const reason = action === "Confirm" ? Reason.Confirmed : Reason.GivenUp;
    return {
      ledger: withClosed(rest.length > 0 || unknown ? before : ledger, range, {
        ...signature,
        reason,
        message,
      }),
      message,
    };
  }
  if (unknown)
    return {
      ledger: withList(ledger, { unknown: undefined }),
      message: said(unknown.count, unknown.first, unknown.last),
    };
  return {
    ledger,
    message: `nothing is ${verb} for ${person}, because a run or another person was first at ${rfc3339(from)}`,
    isRefused: true,
  };
}

/** The command has found the time in the history. The ledger has the lines since then. */
function unlistedTime(
  ledger: Ledger,
  { from: tick, token, isUnlisted, previous = tick }: Resolution,
): OpenRange | undefined {
  const isOvertaken = runsOfLines(ledger.past?.lines).some(
    (line) =>
      line.tick === tick &&
      (line.token ?? 0) > token &&
      (line.outcome === "Succeeded" || isResolution(line)),
  );
  return !isUnlisted || isOvertaken || isAtWork(ledger, tick) || isUndecided(ledger, tick)
    ? undefined
    : { first: tick, ms: Math.max(0, tick - previous), count: 1, state: "Missed" };
}

function withWord(
  ledger: Ledger,
  word: Omit<PastRun, "outcome" | "replica">,
  { by, now, replica }: Signature,
): Ledger {
  // A request and its followers tell a new result from an old one by its token.
  const token = ledger.token + 1;
  const outcome = word.reason === Reason.Confirmed ? "Succeeded" : "Skipped";
  const line: PastRun = { ...word, outcome, startedAt: now, token, replica };
  return { ...ledger, token, past: addPast(ledger.past, line, by) };
}

function withClosed(
  before: Ledger,
  range: OpenRange,
  { reason, message, ...signature }: Signature & Pick<Entry, "reason" | "message">,
): Ledger {
  const [{ first, ms, count }, last] = [range, lastOf(range)];
  const isMeant = ({ tick }: { tick: number }): boolean =>
    openAt({ ranges: [range] }, tick) !== undefined;
  const line = {
    tick: last,
    reason,
    ...(count > 1 && { count }),
    ...(ms > 0 && { previous: last - ms }),
  };
  const openTimes = before.openTimes && closed(before.openTimes, first, last);
  const failure = runsOfLines(before.past?.lines).findLast(({ outcome }) => outcome === "Failed");
  const endsFailures =
    failure === undefined
      ? openTimes?.since !== undefined && openTimes.ranges === undefined
      : isMeant(failure);
  // These entries keep the alerts and the problems of a missed or failed run going.
  const isAlarm = (entry: Entry): boolean =>
    isMeant(entry) &&
    (entry.decision === "Missed" ||
      entry.outcome === "Failed" ||
      entry.reason === Reason.MayHaveFinished);
  return {
    ...withoutRetries(
      withWord(before, line, signature),
      (retry) => isMeant(retry) && !isOfTrigger(requestOf(retry)),
    ),
    ...present({ openTimes }),
    ...(endsFailures && { consecutiveFailures: 0 }),
    decisions: before.decisions.map((entry) =>
      isAlarm(entry) ? { ...entry, reason, message: `${entry.reason}, and ${message}` } : entry,
    ),
  };
}

function withSkip(
  ledger: Ledger,
  { action, from: tick }: Resolution,
  by: Requested,
  person: string,
): Resolved {
  const others = (ledger.openTimes?.skips ?? []).filter((skip) => skip.tick !== tick);
  const run = `run ${rfc3339(tick)}`;
  const refused = (why: string): Resolved => ({
    ledger,
    message: `the request of ${person} for ${run} is refused, because ${why}`,
    isRefused: true,
  });
  // An edit may have passed over a skipped time, and left its skip void.
  const isRemoval = action === "Unskip" && others.length < (ledger.openTimes?.skips?.length ?? 0);
  if (!isUndecided(ledger, tick) && !isRemoval)
    return refused("the schedule has started or skipped that time already");
  if (action === "Unskip")
    return {
      ledger: withList(ledger, { skips: orNone(others) }),
      message: `${person} has taken back the skip of ${run}`,
    };
  if (others.length >= MAX_SKIPS) return refused(`${MAX_SKIPS} skips wait already`);
  const skips = [...others, { tick, by }].toSorted((a, b) => a.tick - b.tick);
  return { ledger: withList(ledger, { skips }), message: `${person} has asked to skip ${run}` };
}
