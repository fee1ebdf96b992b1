/** `--downstream`: one backfill for each job after the first one, which counts no old result (docs/design/launch.md#after). */
import { BACKFILL_ANNOTATION } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { downstreamOf, graphTrouble, originOf, type SpecOf } from "../../domain/after/graph.ts";
import { lastWithout, MAX_PERIOD_TIMES } from "../../domain/after/needs.ts";
import { resultsOf, scheduledStarts, type Results } from "../../domain/after/results.ts";
import { lineOf } from "../../domain/history/past-run.ts";
import { listTimes } from "../../domain/ledger/backlog.ts";
import { activeRuns } from "../../domain/ledger/ledger.ts";
import { Refusal, type Change } from "../../domain/manual/change.ts";
import { backfillOf, type Backfill, type Rerun } from "../../domain/manual/manual.ts";
import { isManual, type Schedule } from "../../domain/schedule/index.ts";
import { commandFor, shownTime } from "../reader.ts";
import { withBackfillCursor } from "../view/backfill-cursor.ts";
import type { Records } from "../view/may-have-run.ts";
import { dueUpTo } from "../view/moved.ts";
import { hasCalendar } from "../view/runs.ts";
import {
  backfillAnnotations,
  fromFor,
  refuseStuck,
  refuseToCancel,
  scheduleOf,
  MANY_TIMES,
} from "./manual-runs.ts";
import { scheduleFor } from "../../domain/ledger/requests-done.ts";
import { rfc3339 } from "../../base/text.ts";
import { isOfBackfill, servingRequest, tokenBefore } from "./repeated.ts";

/** What one job of the pipeline runs again. */
export interface Stage {
  records: Records;
  /** Oldest first. A calendar may take some away. */
  times: readonly number[];
  /** Its only time is in the history of the job that it has its times from. */
  isRecorded: boolean;
  /** Its runs with a higher token are new ones. */
  token: number;
  /** The earlier stages that it waits for. */
  upstream: readonly Rerun[];
  /** The id of its present request, if that does this part. */
  servedBy?: string | undefined;
}

export interface Pipeline {
  /** The LockedCronJobs of the namespace, or at least those of the pipeline. */
  objects: readonly LockedCronJob[];
  recordsOf(name: string): Promise<Records>;
  /** false: only the first job. */
  hasDownstream: boolean;
}

/**
 * The first job, and each one after it, in an order in which they can be requested.
 * @param backfill as the annotation of the first job will have it
 * @throws Refusal if one of the jobs could not do its part
 */
export async function planDownstream(
  first: Records,
  backfill: Backfill,
  { objects, recordsOf, hasDownstream }: Pipeline,
  now: number,
): Promise<Stage[]> {
  const specs = new Map(objects.map(({ metadata, spec }) => [metadata.name, spec]));
  const specOf: SpecOf = (name) => specs.get(name);
  const planned = new Map<string, Stage & { origin: string; schedule: Schedule }>();
  const root = first.object.metadata.name;
  const begunAt = first.past.find((run) => isOfBackfill(root, backfill.id, run))?.startedAt;
  const read = new Map([[root, first]]);
  const readOnce = async (name: string): Promise<Records> => {
    const records = read.get(name) ?? (await recordsOf(name));
    read.set(name, records);
    return records;
  };
  for (const name of [root, ...(hasDownstream ? downstreamOf(root, specs) : [])]) {
    const trouble = graphTrouble(name, specOf);
    if (trouble !== undefined) throw new Refusal(`${name}: ${trouble.message}`);
    const records = await readOnce(name);
    const origin = originOf(name, specOf);
    const source = await readOnce(origin);
    const schedule = knownTimes(source);
    const before = (records.object.spec.after ?? []).flatMap((entry) => {
      const stage = planned.get(entry.name);
      return stage?.times.length ? [{ ...stage, needsAll: entry.require === "All" }] : [];
    });
    const dependent = before.flatMap((stage) =>
      stage.origin === origin
        ? stage.times
        : timesAfter(stage, schedule, dueUpTo(records.object, now)),
    );
    const times =
      name === root ? firstTimes(records, source, backfill) : withTimesBetween(dependent, schedule);
    const isRecorded =
      origin !== name && times.length === 1 && source.past.some(({ tick }) => tick === times[0]);
    const servedBy = servingRequest(records, times, before, begunAt !== undefined);
    const stage = {
      servedBy,
      records,
      times,
      isRecorded,
      token: tokenBefore(
        records,
        times,
        servedBy ?? backfill.id,
        name === root ? undefined : begunAt,
      ),
      upstream: before.map(rerunOf),
    };
    if (name !== root && times.length > 0) {
      stageRequested(records.object, stage, backfill.id, now);
      if (hasBackfill(records.object, backfill.id) && !hasBackfill(first.object, backfill.id))
        throw new Refusal(
          `backfill ${backfill.id} was cancelled in ${root}, and ${name} has gone on without it. Use another --id`,
        );
    }
    if (hasDownstream) refuseUnsafe(stage);
    planned.set(name, { ...stage, origin, schedule });
  }
  return [...planned.values()];
}

const timesIn = (schedule: Schedule, after: number, to: number): number[] =>
  listTimes(schedule, schedule.next(after), { to, most: MANY_TIMES });

function hasBackfill(object: LockedCronJob, id: string): boolean {
  const backfill = backfillOf(object);
  return backfill?.ok === true && backfill.value.id === id;
}

/** @param source the job that it has its times from, or itself */
function firstTimes(records: Records, source: Records, backfill: Backfill): number[] {
  const { from, to } = backfill;
  const recorded = timesIn(resultsIn(source).times, from - 1, to);
  if (source !== records) return recorded;
  const schedule = scheduleFor(backfill, scheduleOf(records.object));
  const times = timesIn(schedule, from - 1, to);
  const real = recorded.find((tick) => tick >= (times[0] ?? Infinity));
  if (schedule.intervalSeconds === null || real === undefined || times.includes(real)) return times;
  throw new Refusal(
    `@every counts from --from, so the runs would get other times than they had. Begin at a time of the history: --from ${rfc3339(real)}`,
  );
}

const resultsIn = ({ object, ledger, past }: Records): Results =>
  resultsOf(object, ledger, scheduleOf(object), past.map(lineOf));

/** A backfill has one range. */
function withTimesBetween(times: readonly number[], schedule: Schedule): number[] {
  const isFixed = times.length > 0 && schedule.intervalSeconds === null;
  const between = isFixed ? timesIn(schedule, Math.min(...times), Math.max(...times)) : [];
  return [...new Set([...times, ...between])].toSorted((a, b) => a - b);
}

/** Only its records tell the times of `@every` and `@manual`, and those that a calendar has left. */
function knownTimes(records: Records): Schedule {
  const { object } = records;
  const written = scheduleOf(object);
  if (!hasCalendar(object) && !isManual(object.spec) && written.intervalSeconds === null)
    return written;
  const { times, known } = resultsIn(records);
  const oldest = hasCalendar(object) ? (known[0] ?? Infinity) : -Infinity;
  return { ...written, next: (after) => (after < oldest ? written : times).next(after) };
}

/** The times of a job whose period has a time of the stage, or for which that time is the latest one. */
function timesAfter(
  { times, schedule: upstream, needsAll }: Stage & { schedule: Schedule; needsAll: boolean },
  follower: Schedule,
  latest: number,
): number[] {
  const pair = { follower, upstream, needsAll };
  const [first, last] = [Math.min(...times), Math.max(...times)];
  const end = Math.max(
    follower.next(lastWithout(pair, last)) ?? 0,
    lastWithout(pair, upstream.next(last) ?? Infinity),
  );
  // A trigger cannot run again.
  return follower.listed?.length === 0
    ? []
    : timesIn(follower, lastWithout(pair, first), Math.min(end, latest));
}

const rerunOf = ({ records, times, token }: Stage): Rerun => ({
  name: records.object.metadata.name,
  token,
  from: Math.min(...times),
  to: Math.max(...times),
});

function refuseUnsafe({ records: { object, ledger }, times }: Stage): void {
  const { metadata } = object;
  if (times.length > MAX_PERIOD_TIMES) {
    throw new Refusal(
      `${metadata.name} would run more than ${MAX_PERIOD_TIMES} times, which is the limit with --downstream. Use a shorter range`,
    );
  }
  // Such a run has passed spec.after, and would also count as the run of the backfill.
  const claim = activeRuns(ledger).find(
    ({ tick, manual, jobUID }) => (manual ?? jobUID) === undefined && times.includes(tick),
  );
  if (claim === undefined) return;
  throw new Refusal(
    `${metadata.name} is about to start its run of ${shownTime(claim.tick)}. Try again when it has, or end it: ${commandFor(metadata, "stop", "--run", claim.jobName)}`,
  );
}

/** For a later stage that has times. @throws Refusal when it would not start, or would cancel another backfill */
export function stageRequested(
  object: LockedCronJob,
  { records: { ledger, past }, times: all, upstream, token, isRecorded, servedBy }: Stage,
  id: string,
  now: number,
): Change {
  if (hasBackfill(object, id) || hasBackfill(object, servedBy ?? id))
    return { text: "requested already" };
  // The operator passes over these runs too, but its ledger has only the newest ones.
  const own = scheduledStarts(object.metadata.name, ledger, past).filter(
    (run) => (run.token ?? 0) > token && all.includes(run.tick),
  );
  const started = Math.min(...own.map(({ tick }) => tick));
  const times = all.filter((tick) => tick < started);
  const rest =
    own.length === 0 ? "" : `. From ${shownTime(started)} on, it has continued by itself`;
  if (times.length === 0) return { text: `nothing is requested${rest}` };
  refuseStuck(object);
  refuseToCancel(withBackfillCursor({ object, ledger }), id, now);
  const range = { from: fromFor(object, Math.min(...times)), to: Math.max(...times) };
  const body = {
    annotations: backfillAnnotations({
      id,
      ...range,
      policy: "Forbid",
      upstream,
      token,
      ...(isRecorded && { recorded: true }),
    }),
    isExact: true,
  } as const;
  const names = upstream.map(({ name }) => name).join(", ");
  if (backfillIn({ body }) === undefined) {
    throw new Refusal(
      `${object.metadata.name}: one request has no room for the times of ${names}. Run backfill for each job in turn`,
    );
  }
  return { text: `backfill requested, after the new runs of ${names}${rest}`, body };
}

/** What a change asks for. */
export function backfillIn({ body }: Pick<Change, "body">): Backfill | undefined {
  const annotations = { [BACKFILL_ANNOTATION]: body?.annotations[BACKFILL_ANNOTATION] ?? "" };
  const parsed = backfillOf({ metadata: { annotations } });
  return parsed?.ok === true ? parsed.value : undefined;
}
