/** What earlier commands have done of one job's part in `--downstream`. */
import { scheduledStarts } from "../../domain/after/results.ts";
import type { PastRun } from "../../domain/history/past-run.ts";
import { cursorOf, isTaken } from "../../domain/ledger/requests-done.ts";
import { backfillOf, manualJobName, type Rerun } from "../../domain/manual/manual.ts";
import type { Records } from "../view/may-have-run.ts";
import { isConfirmed } from "../../domain/history/doubt.ts";
import { activeRuns } from "../../domain/ledger/ledger.ts";

export const isOfBackfill = (
  name: string,
  id: string,
  { job, tick }: Pick<PastRun, "job" | "tick">,
): boolean => job === manualJobName(name, { id, kind: "backfill" }, tick);

const runsOfBackfill = (
  { object, ledger, past }: Records,
  id: string,
): Pick<PastRun, "tick" | "token">[] =>
  [...past, ...ledger.runs.map((run) => ({ ...run, job: run.jobName }))].filter((run) =>
    isOfBackfill(object.metadata.name, id, run),
  );

/**
 * If the command is repeated, the runs that it has started so far are new ones, and so are those that had waited for them.
 * @param begunAt when the first job started the first run of this backfill, if that is over
 */
export function tokenBefore(
  records: Records,
  times: readonly number[],
  id: string,
  begunAt: number | undefined,
): number {
  const { object, ledger, past } = records;
  const { name } = object.metadata;
  const requested = runsOfBackfill(records, id).filter(({ tick }) => times.includes(tick));
  const released = scheduledStarts(name, ledger, past).filter(
    ({ tick, startedAt = Infinity }) =>
      begunAt !== undefined && startedAt >= begunAt && times.includes(tick),
  );
  return Math.min(
    ledger.token,
    ...[...requested, ...released].map(({ token = Infinity }) => token - 1),
  );
}

interface EarlierStage {
  records: Records;
  times: readonly number[];
  token: number;
}

/**
 * After a failed repair, the job's request may still wait for the same results. It then serves the next repair too. A new request
 * in its place could repeat a run that the old one has just started.
 * @param isRepeated the first job has run for this command already, so the request may have started these times since
 * @returns its id
 */
export function servingRequest(
  records: Records,
  times: readonly number[],
  before: readonly EarlierStage[],
  isRepeated: boolean,
): string | undefined {
  const { object, ledger } = records;
  const parsed = backfillOf(object);
  if (parsed?.ok !== true || before.length === 0) return undefined;
  const { id, from, to, upstream = [] } = parsed.value;
  const cursor =
    cursorOf(ledger, id) ?? (isTaken(object, ledger, { kind: "backfill", id }) ? to : from - 1);
  const started = isRepeated
    ? runsOfBackfill(records, id).filter(({ token }) => token !== undefined)
    : [];
  const hasTime = (tick: number): boolean =>
    (cursor < tick && tick <= to) || started.some((run) => run.tick === tick);
  const waitsForAll = before.every((stage) => upstream.some((rerun) => needsNewRuns(rerun, stage)));
  return waitsForAll && times.every(hasTime) ? id : undefined;
}

/** The request has all times of the stage, and no run from before this command can count for it. */
function needsNewRuns(rerun: Rerun, { records, times, token: latest }: EarlierStage): boolean {
  const { object, ledger, past } = records;
  const mayCount = [
    ...past.filter((run) => run.outcome === "Succeeded" || isConfirmed(object, run)),
    ...activeRuns(ledger),
  ];
  return (
    rerun.name === object.metadata.name &&
    times.every((tick) => rerun.from <= tick && tick <= rerun.to) &&
    !mayCount.some(
      ({ tick, token = 0 }) => rerun.token < token && token <= latest && times.includes(tick),
    )
  );
}
