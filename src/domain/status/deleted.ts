/** What a deleted job leaves undone, for how long that is a problem, and for how long its History stays. Pure. */
import { ConditionType, Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { orNone, present } from "../../base/present.ts";
import { parseTime } from "../../base/text.ts";
import { isAlive } from "../decide/types.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { RemainingRange, Remains } from "../formats/remains.ts";
import { countOf, needsEachTime, openAt } from "../ledger/open-times.ts";
import { isOfSchedule, workUnderWay } from "../ledger/retries.ts";
import { conditionOf } from "../objects/conditions.ts";
import { allLabelsOf } from "../objects/labels.ts";
import { isRetired } from "../objects/retired.ts";
import type { Names } from "../restore/rename.ts";
import { LONGEST_GAP_MS } from "../restore/succession.ts";
import { oldestWaiting } from "./oldest-waiting.ts";

const PROBLEM_MS = 86_400_000;

export interface LastSeen {
  owner: LockedCronJob;
  ledger: Ledger;
  /** It goes back to its CronJob, or has gone. */
  isOnWayBack: boolean;
}

/** A job that reports on its deletion. */
export interface DeletedJob {
  namespace: string;
  name: string;
  remains: Remains;
  /** ms */
  since: number;
}

/** Of a job that exists. Runs under way are left out, because they would cost two writes of the History for each run. */
export const remainsOf = (seen: LastSeen): Remains | undefined => remainsWith(seen, []);

/** Of a job whose deletion the operator has seen. That ends its active runs, and those that wait never start. */
export function lastRemainsOf(seen: LastSeen): Remains | undefined {
  const { owner, ledger } = seen;
  const active = workUnderWay(ledger)
    .filter(
      ({ manual }) => manual === undefined || (manual.kind === "retry" && isOfSchedule(manual)),
    )
    .map(({ tick }) => [tick, "InDoubt"] as const);
  // The status lags behind the ledger.
  const waiting = [parseTime(oldestWaiting(owner)?.wait.scheduledTime)]
    .filter((tick) => tick > ledger.lastTick)
    .map((tick) => [tick, "Missed"] as const);
  const cutOff = [...new Map([...waiting, ...active])]
    .filter(([tick]) => openAt(ledger.openTimes, tick) === undefined)
    .map(([first, state]) => ({ first, ms: 0, count: 1, state }));
  return remainsWith(seen, cutOff);
}

function remainsWith(
  { owner, ledger, isOnWayBack }: LastSeen,
  cutOff: readonly RemainingRange[],
): Remains | undefined {
  const { ranges = [], unknown } = ledger.openTimes ?? {};
  const hasOpenRuns =
    (ranges.length + cutOff.length > 0 || unknown !== undefined) && needsEachTime(owner);
  const hasDeadline = owner.spec.successDeadlineSeconds !== undefined && !awaitsNoRun(owner);
  if (!hasOpenRuns && !hasDeadline) return undefined;
  const isEnding = isOnWayBack || isRetired(owner);
  if (!hasOpenRuns && isEnding) return undefined;
  const open = [...ranges, ...cutOff]
    .map(({ first, ms, count, state }) => ({ first, ms, count, state }))
    .toSorted((a, b) => a.first - b.first);
  const labels = allLabelsOf(owner);
  return present({
    labels: labels ?? owner.metadata.labels ?? {},
    lacksLabels: labels === undefined || undefined,
    timeZone: zoneOf(owner),
    hasDeadline: hasDeadline || undefined,
    open: hasOpenRuns ? orNone(open) : undefined,
    unknown: hasOpenRuns ? unknown : undefined,
    isEnding: isEnding || undefined,
    formerNames: ledger.formerNames && [...ledger.formerNames],
  });
}

/** An `@at` job that has succeeded, or a job that runs only on request, has no deadline left to miss. */
function awaitsNoRun(owner: LockedCronJob): boolean {
  const { reason } = conditionOf(owner, ConditionType.ScheduleValid) ?? {};
  const isWithoutTimes = reason === Reason.RunsOnce || reason === Reason.OnRequest;
  return isWithoutTimes && owner.status?.successDeadline === undefined;
}

const zoneOf = ({ spec, status }: LockedCronJob): string | undefined =>
  status?.resolvedSchedules?.[0]?.timeZone ?? spec.schedules?.[0]?.timeZone ?? spec.timeZone;

/**
 * What the History of a job that is gone has to say now. A renamed job has taken its open runs over, so nothing remains. While that job
 * still waits for its ledger, the runs remain, and the wait is its own problem.
 */
export function afterDeletion(
  name: string,
  remains: Remains,
  names: Pick<Names, "claimants" | "job" | "ledger">,
  now: number,
): Remains | undefined {
  const { deletedAt = now, ...rest } = remains;
  const heirs = [...names.claimants(name), ...(remains.formerNames ?? []).map(names.job)];
  const ledgers = heirs.filter(isAlive).map(({ metadata }) => {
    const ledger = names.ledger(metadata.name);
    return ledger?.owner === metadata.uid ? ledger : undefined;
  });
  if (ledgers.some((ledger) => ledger?.formerNames?.includes(name))) return undefined;
  return ledgers.includes(undefined) ? rest : { ...rest, deletedAt };
}

export const openRunsIn = ({ open = [], unknown }: Remains): number =>
  countOf(open) + (unknown?.count ?? 0);

/** Since when the deletion is a problem, ms; undefined unless it is one now. A deploy that deletes and creates the job is none. */
export function deletedSince({ deletedAt, isEnding }: Remains, now: number): number | undefined {
  if (deletedAt === undefined || isEnding === true) return undefined;
  const since = deletedAt + LONGEST_GAP_MS;
  return since <= now && now < since + PROBLEM_MS ? since : undefined;
}

/** The deletion is a problem, or may still become one. */
export const awaitsEnd = ({ deletedAt = Infinity, isEnding }: Remains, now: number): boolean =>
  isEnding !== true && now < deletedAt + LONGEST_GAP_MS + PROBLEM_MS;

/** Whether the History of a job that is gone has to stay. */
export const keepsHistory = (remains: Remains | undefined, now: number): boolean =>
  remains !== undefined && (openRunsIn(remains) > 0 || awaitsEnd(remains, now));
