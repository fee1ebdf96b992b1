/** The list of open times follows the lines that a write adds to the ledger, in that same write. Pure. */
import type { OpenState } from "../../api/status.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { orNone } from "../../base/present.ts";
import { parseTime } from "../../base/text.ts";
import { mayHaveFinished } from "../history/doubt.ts";
import {
  hasStarted,
  isResolution,
  passesPeriodOn,
  runsOfLines,
  type PastRun,
  type TimeRange,
} from "../history/past-run.ts";
import { backlogOf, listTimes, MAX_COUNTED, type Backlog } from "../ledger/backlog.ts";
import type { Ledger, Run } from "../ledger/ledger.ts";
import { adjacentPeriods, type RunPeriod } from "../ledger/period-ranges.ts";
import { previousTime } from "../ledger/period.ts";
import { isOfTrigger, isSameWork } from "../ledger/retries.ts";
import { manualKindOf } from "../manual/manual.ts";
import { findRequest } from "../requests/request.ts";
import type { Schedule } from "../schedule/schedule.ts";
import {
  asRanges,
  closed,
  coveredBy,
  doubted,
  MAX_LISTED_TIMES,
  needsEachTime,
  openAt,
  opened,
  withList,
  withUnknown,
  type OpenTimes,
} from "./list.ts";
import { isOpenState, stateOfLine } from "./outcome.ts";
import { withChangeNoted, withClaimsNoted } from "./shared.ts";

export interface WriteFacts {
  /** undefined when the LockedCronJob is gone. */
  owner: LockedCronJob | undefined;
  /** The version that the write replaces. */
  before: Ledger | undefined;
  /** undefined when it is not valid. */
  schedule: Schedule | undefined;
  now: number;
}

export function withOpenTimes(ledger: Ledger, facts: WriteFacts): Ledger {
  const { owner, before } = facts;
  const isNeeded =
    owner === undefined ? ledger.openTimes?.since !== undefined : needsEachTime(owner.spec);
  if (!isNeeded && ledger.openTimes === undefined) return ledger;
  const [now, { count = 0, lines = [] } = {}] = [Math.floor(facts.now), ledger.past];
  const { since = now, ...stored }: OpenTimes = ledger.openTimes ?? {
    lines: before?.past?.count ?? 0,
  };
  const added = count - stored.lines;
  const hasGap = added < 0 || added > lines.length;
  let list: OpenTimes = {
    ...stored,
    lines: count,
    ...(isNeeded && { since: hasGap ? now : since }),
  };
  if (hasGap) list = doubted(list, "InDoubt");
  for (const line of added > 0 ? runsOfLines(lines.slice(-added)) : [])
    list = withLine(list, line, ledger, facts);
  const next = withoutPastSkips({ ...ledger, openTimes: list });
  return ledger.turn === undefined
    ? next
    : withChangeNoted(withClaimsNoted(next, before), before, now);
}

/** The name of a Job ends with its kind, so this works without the LockedCronJob. */
const ownerNameOf = (job: string): string => job.slice(0, job.lastIndexOf("-"));

function withLine(list: OpenTimes, line: PastRun, ledger: Ledger, facts: WriteFacts): OpenTimes {
  const { tick, job = "", previous } = line;
  if (passesPeriodOn(line) && previous !== undefined)
    return { ...list, passedOn: { tick, previous } };
  const run = facts.before?.runs.find(({ jobName }) => jobName === job);
  const kind = manualKindOf(ownerNameOf(job), job);
  const listed = openAt(list, tick);
  const isTriggered = run
    ? isOfTrigger(run.manual)
    : kind === "trigger" || (kind === "retry" && (listed ?? previous) === undefined);
  if (isTriggered || isResolution(line)) return list;
  const told = stateOfLine(line);
  if (told === "Done")
    return listed?.state === "Outdated" && listed.job === job ? list : withSuccess(list, line);
  // An outdated time has a result, which only a person can accept or give up.
  if (told === "Skipped") return listed?.state === "Missed" ? closed(list, tick) : list;
  if (!isOpenState(told) || (list.since ?? listed) === undefined) return list;

  const followsUpstream = findRequest(ledger, run?.manual?.id ?? "")?.source === "Upstream";
  const isRequest = kind !== undefined && !hasStarted(line);
  if (isRequest && (listed !== undefined || !followsUpstream)) return list;
  // People stop a backfill that they did not mean. Its time was done before, and may still be.
  const wasDone =
    kind === "backfill" &&
    !listed &&
    !followsUpstream &&
    tick > Math.min(list.since ?? 0, parseTime(facts.owner?.metadata.creationTimestamp));
  const state = isRequest ? "Outdated" : stateOfEnd(told, line, ledger, wasDone);
  const { periods, unknown } = periodsOfLine(
    { ...line, ...(listed && previous === undefined && { previous: tick - listed.ms }) },
    ledger,
    facts,
  );
  const ranges = asRanges(periods, state).map((range) =>
    mayHaveFinished(line) ? { ...range, job } : range,
  );
  return opened(unknown ? withUnknown(list, unknown) : list, ranges);
}

function stateOfEnd(
  told: OpenState,
  { token = Infinity }: PastRun,
  ledger: Ledger,
  wasDone: boolean,
): OpenState {
  // After a restore, tokens go on from the clock. An older run may have succeeded in the versions that are lost.
  if (token < (ledger.restore?.at ?? 0)) return "MayHaveRun";
  return told === "Stopped" && wasDone ? "InDoubt" : told;
}

function withSuccess(list: OpenTimes, line: PastRun): OpenTimes {
  const rest = closed(list, line.tick);
  return doubted(rest, "InDoubt", coveredBy(rest.ranges, line));
}

/** Times that were missed together have one line, so only the schedule of this moment can name them. */
function periodsOfLine(
  line: PastRun,
  ledger: Ledger,
  { owner, before, schedule }: WriteFacts,
): { periods: RunPeriod[]; unknown?: TimeRange } {
  const { tick, count = 1 } = line;
  // The line of several times would pass for the end of an earlier period.
  const records = count > 1 && before?.schedule === ledger.schedule ? before : ledger;
  const beginOf = (time: number): number | undefined =>
    owner && schedule && previousTime({ owner, ledger: records, schedule }, time);
  if (count === 1) {
    const claim = before?.runs.find((run) => run.tick === tick && run.manual === undefined);
    return { periods: [{ tick, previous: line.previous ?? claim?.previous ?? beginOf(tick) }] };
  }
  const earlier = runsOfLines(ledger.past?.lines).filter(
    (one) => one.job === undefined && one.tick < tick,
  );
  const floor = Math.max(
    0,
    ...earlier.map((one) => one.tick),
    before && before.lastTick < tick ? before.lastTick : 0,
  );
  const undecided = before && schedule && backlogOf(before, schedule);
  const backlog =
    undecided && undecided.from < tick ? undecided : schedule && backlogBefore(schedule, line);
  if (backlog?.schedule.lastFire(backlog.from, tick) !== tick)
    return {
      periods: [],
      unknown: {
        first: Math.floor(floor || (ledger.openTimes?.since ?? 0)) + 1,
        last: tick,
        count,
      },
    };
  const { schedule: times } = backlog;
  const from = times.lastFire(backlog.from, floor) ?? backlog.from;
  const unlisted = times.lastFire(from, tick, count < MAX_COUNTED ? count : MAX_LISTED_TIMES);
  const periods = adjacentPeriods(
    listTimes(times, times.next(unlisted ?? from), { to: tick }),
    (first) => unlisted ?? beginOf(first),
  );
  if (count < MAX_COUNTED || unlisted === null) return { periods };
  return {
    periods,
    unknown: {
      first: times.next(from) ?? unlisted,
      last: unlisted,
      count: times.countFires(from, unlisted),
    },
  };
}

/** For a line that an older release or a predecessor has written; undefined if its times were too many to count. */
function backlogBefore(schedule: Schedule, { tick, count = 1 }: PastRun): Backlog | undefined {
  if (count >= MAX_COUNTED) return undefined;
  let from = tick;
  for (let left = count; left > 0; left--) from = schedule.previous(from) ?? from - 1;
  return { from, schedule };
}

function withoutPastSkips(ledger: Ledger): Ledger {
  const { skips, passedOn } = ledger.openTimes ?? {};
  if ((skips ?? passedOn) === undefined) return ledger;
  return withList(ledger, {
    skips: skips && orNone(skips.filter(({ tick }) => tick > ledger.lastTick)),
    passedOn: ledger.runs.reduce(withoutPeriodOf, passedOn),
  });
}

/** A backfill of a skipped time takes its period back from the next run. */
function withoutPeriodOf(passedOn: OpenTimes["passedOn"], run: Run): OpenTimes["passedOn"] {
  if (passedOn === undefined || run.jobUID === undefined || run.tick > passedOn.tick)
    return passedOn;
  if (isSameWork(run, passedOn)) return undefined;
  return run.previous === passedOn.previous ? { ...passedOn, previous: run.tick } : passedOn;
}
