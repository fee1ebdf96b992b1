/** The acceptance of a request, which fixes its times and their periods. Pure. */
import { Reason } from "../../api/reasons.ts";
import { present } from "../../base/present.ts";
import { rfc3339 } from "../../base/text.ts";
import { timesFrom } from "../schedule/spec.ts";
import type { PastRun, Requested } from "../formats/past-run.ts";
import { backlogOf, listTimes, MAX_COUNTED } from "../ledger/backlog.ts";
import { withDroppedTime } from "../periods/edit-warning.ts";
import type { Ledger } from "../formats/ledger.ts";
import { toRanges, type RunPeriod } from "../formats/period-ranges.ts";
import type { PeriodFacts } from "../periods/facts.ts";
import { cursorOf, scheduleFor } from "./taken.ts";
import type { Annotated } from "../objects/annotations.ts";
import { withCheckedList } from "../periods/open-times/covered.ts";
import { NO_TIMES, type Schedule } from "../schedule/schedule.ts";
import { withEndIfDone, withRequestEnded } from "./end.ts";
import { periodsToRetry } from "./open-times.ts";
import { namedBackfill, timesOfAsked, type AskedBackfill } from "./open.ts";
import {
  isOpenRequest,
  MAX_FIXED_TIMES,
  MAX_OPEN_REQUESTS,
  MAX_REQUESTS_SIZE,
  requestName,
  withStoredRequest,
} from "../ledger/request-queue.ts";
import type { RunRequest } from "../formats/request.ts";
import { whyServed } from "./succeeded.ts";
import { hasLostPeriod } from "../legacy/lines.ts";
import { periodsOfTimes, periodToRetry } from "../periods/requested.ts";

export interface AcceptFacts extends PeriodFacts {
  /** With the lines of the History. */
  past: readonly PastRun[];
  /** `schedule` as a ledger has it. */
  scheduleText: string;
  /** The jobs that come after this one, through all steps. */
  followers: string[];
  requested?: Requested | undefined;
  now: number;
}

export const isOfList = ({ onlyOpen, retry }: AskedBackfill): boolean =>
  onlyOpen === true && !retry;

/** The first times of a request after `cursor`. */
export function periodsOfAsked(
  facts: PeriodFacts,
  asked: AskedBackfill,
  cursor?: number,
  most = MAX_FIXED_TIMES,
): RunPeriod[] {
  if (isOfList(asked)) return periodsToRetry(facts.owner, facts.ledger, asked);
  const isRetry = asked.retry === true;
  const open = isRetry && cursor === undefined ? periodToRetry(facts.ledger, asked.to) : undefined;
  if (open !== undefined) return open;
  const schedule = timesOfAsked(asked, facts.schedule);
  const first = schedule.next(cursor ?? asked.from - 1);
  const times = listTimes(schedule, first, { to: asked.to, most });
  return periodsOfTimes(facts, { times, schedule, isRetry, cursor });
}

/** @param text `schedule` as a ledger has it */
function fixed(
  periods: readonly RunPeriod[],
  to: number,
  schedule: Schedule,
  text: string,
): Pick<RunRequest, "periods" | "later" | "total"> {
  const last = periods[MAX_FIXED_TIMES - 1];
  // Of inherited times, the later ones are not known yet.
  const count =
    last === undefined
      ? 0
      : Math.max(
          ...[schedule, schedule.origin ?? schedule].map((times) =>
            times.countFires(last.tick, to, MAX_COUNTED),
          ),
        );
  return {
    periods: toRanges(periods),
    total: periods.length + count,
    ...(count > 0 && { later: { schedule: text, count } }),
  };
}

/** The request without times. */
export function newRequest(owner: Annotated, asked: AskedBackfill, at: number): RunRequest {
  const { id, from, to, policy, upstream, uid, retry, onlyOpen, unfinished } = asked;
  const isNamed = uid === undefined || namedBackfill(owner)?.id === id;
  return {
    id,
    kind: (retry ?? onlyOpen) ? "Retry" : "Backfill",
    source: uid === undefined ? "Annotation" : isOfList(asked) ? "List" : "Command",
    state: "Open",
    at,
    from: retry ? to : from,
    to,
    policy,
    periods: [],
    total: 0,
    ...present({ upstream, onlyOpen, unfinished }),
    ...(isNamed && { isNamed }),
  };
}

/** A run with a higher token has begun after the request. */
function tokenBefore(ledger: Ledger, asked: AskedBackfill): number | undefined {
  const { id, from, to, uid, retry, downstream, token } = asked;
  if (uid === undefined || retry || asked.onlyOpen || cursorOf(ledger, id) !== undefined)
    return token;
  // A scheduled run that has no Job yet takes the place of the request, so its result has to count for the jobs after it.
  const claims = ledger.runs.filter(
    ({ manual, jobUID, tick }) =>
      downstream && (manual ?? jobUID) === undefined && from <= tick && tick <= to,
  );
  // The command has warned only of the runs that it has read. One that was claimed since then is newer than the request.
  return Math.min(token ?? Infinity, ledger.token, ...claims.map((run) => run.token - 1));
}

/** Absent if the schedule has decided all its times. */
export function decidedFor(
  ledger: Ledger,
  schedule: Schedule,
  to: number,
): Pick<RunRequest, "decided"> {
  const { from } = backlogOf(ledger, schedule);
  return to > from ? { decided: from } : {};
}

export function withAccepted(facts: AcceptFacts, asked: AskedBackfill): Ledger {
  const { ledger, scheduleText } = facts;
  if (asked.onlyOpen) {
    const checked = withCheckedList(ledger, facts);
    return accepted({ ...facts, ledger: checked }, asked, checked);
  }
  const mayCure =
    ledger.editWarning && scheduleText === ledger.schedule && asked.uid === ledger.owner;
  return accepted(
    mayCure
      ? { ...facts, ledger: withDroppedTime(ledger, periodsOfAsked(facts, asked, undefined, 2)) }
      : facts,
    asked,
    ledger,
  );
}

/** @param unchanged the ledger that gets a refusal */
function accepted(facts: AcceptFacts, asked: AskedBackfill, unchanged: Ledger): Ledger {
  const { owner, ledger, schedule, followers: jobs, requested, now } = facts;
  // An edit that the ledger does not have yet counts from now.
  const anchor = facts.scheduleText === ledger.schedule ? ledger.anchor : schedule.unmovedAt(now);
  const edited = { ...ledger, anchor };
  // The jobs after it also repeat the times that an older replica has started.
  const periods = periodsOfAsked(
    { ...facts, ledger: edited },
    asked,
    asked.downstream ? undefined : cursorOf(ledger, asked.id),
  );
  const token = tokenBefore(ledger, asked);
  const request: RunRequest = {
    ...newRequest(owner, asked, now),
    ...fixed(
      periods,
      asked.to,
      asked.onlyOpen ? NO_TIMES : scheduleFor(asked, schedule),
      facts.scheduleText,
    ),
    ...(!asked.onlyOpen && decidedFor(edited, schedule, asked.to)),
    ...(token === undefined ? { acceptedToken: ledger.token } : { token }),
    ...present({ requested }),
  };
  const refusal = whyRefused(facts, asked, request);
  if (refusal !== undefined) return withRefused(unchanged, request, refusal);
  const downstream = asked.downstream &&
    jobs.length > 0 && { downstream: { origin: owner.metadata.name, jobs } };
  return withEndIfDone(withStoredRequest(ledger, { ...request, ...downstream }), asked.id);
}

export const withRefused = (ledger: Ledger, request: RunRequest, why: string): Ledger =>
  withRequestEnded(ledger, request, {
    state: "Refused",
    reason: Reason.RequestRefused,
    message: `${requestName(request)} is refused, because ${why}`,
  });

export const TOO_MANY_TIMES = `it has more than ${MAX_FIXED_TIMES} times, which is the limit with --downstream. Use a shorter range`;

export const unknownPeriodText = (time: string): string =>
  `no record has the period of ${time}, and the schedule may have been another one then`;

function whyRefused(
  facts: AcceptFacts,
  asked: AskedBackfill,
  request: RunRequest,
): string | undefined {
  const { owner, ledger } = facts;
  const { id, from, to, uid = owner.metadata.uid } = asked;
  if (uid !== owner.metadata.uid)
    return "it was copied or restored from another LockedCronJob, where it may have run";
  if (request.total > MAX_FIXED_TIMES && asked.downstream) return TOO_MANY_TIMES;
  if (cursorOf(ledger, id) !== undefined) return undefined;
  if (request.total === 0 && !isOfList(asked)) {
    const source = timesFrom(owner.spec);
    return `${source ? `the history of ${source}` : "the schedule, with its calendars,"} has no time from ${rfc3339(from)} to ${rfc3339(to)}`;
  }
  if (asked.retry && !asked.onlyOpen && hasLostPeriod(facts, to))
    return `${unknownPeriodText(rfc3339(to))}. Do its work by hand, and confirm it`;
  return (
    (asked.retry && whyServed(facts, request, to)) ?? whyFull(ledger, request, MAX_OPEN_REQUESTS)
  );
}

export function whyFull(
  { requests = [] }: Ledger,
  request: RunRequest,
  most: number,
): string | undefined {
  const open = requests.filter((one) => isOpenRequest(one) && one.id !== request.id);
  return open.length >= most || JSON.stringify([...open, request]).length > MAX_REQUESTS_SIZE
    ? `${open.length} requests wait already. Ask again when some have ended`
    : undefined;
}

/** Fixes the next times of a long request, whose cursor has passed the fixed ones. */
export function withLaterTimes(facts: PeriodFacts, request: RunRequest): Ledger {
  const { later = { schedule: "", count: 0 }, ...rest } = request;
  const { downstream: _, ...asked } = rest;
  const periods = periodsOfAsked(facts, asked, cursorOf(facts.ledger, request.id));
  const next = fixed(periods, request.to, scheduleFor(asked, facts.schedule), later.schedule);
  const total = request.total - later.count + next.total;
  return withEndIfDone(withStoredRequest(facts.ledger, { ...rest, ...next, total }), request.id);
}
