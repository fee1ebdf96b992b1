/**
 * The status may tell of a scheduled run some seconds after its start (docs/design/operator.md#writes-of-the-status). What people
 * see has it at once.
 */
import type { Job, LockedCronJob } from "../../api/types.ts";
import { viewOf } from "../../domain/job/job.ts";
import { activeRuns } from "../../domain/ledger/ledger.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { present } from "../../base/present.ts";
import { parseTime, rfc3339 } from "../../base/text.ts";
import { overdueSince } from "../../domain/status/problems/held.ts";
import { isRun } from "../facts/runs.ts";

/** A scheduled run that has its Job. */
export interface Start {
  name: string;
  uid: string;
  /** The scheduled time, ms. */
  tick: number;
  isActive: boolean;
  runId: string;
  lockKey: string;
  token: number;
}

/** Its next time has just passed. A status that is overdue stays as it is, because that is a problem. */
export const mayLag = (object: LockedCronJob, now: number): boolean =>
  Date.parse(object.status?.nextScheduleTime ?? "") <= now &&
  overdueSince(object, now) === undefined;

export function startsOfJobs({ metadata }: LockedCronJob, jobs: readonly Job[]): Start[] {
  return jobs.filter(isRun).flatMap((job) => {
    const view = viewOf(job);
    if (view.ownerUid !== metadata.uid || view.manual !== undefined) return [];
    const { name, uid, tick, outcome, runId, lockKey = "", token = 0 } = view;
    if (tick === undefined || runId === undefined) return [];
    return [{ name, uid, tick, isActive: outcome === undefined, runId, lockKey, token }];
  });
}

export function startsOfLedger(ledger: Ledger | undefined): Start[] {
  return (ledger === undefined ? [] : activeRuns(ledger)).flatMap(
    ({ jobName: name, jobUID: uid, manual, tick, runId, lockKey, token }) =>
      uid === undefined || manual !== undefined
        ? []
        : [{ name, uid, tick, isActive: true, runId, lockKey, token }],
  );
}

/** The object with the status that it gets for these starts. Not for writing. */
export function withStarts(object: LockedCronJob, starts: readonly Start[]): LockedCronJob {
  const { metadata, status = {} } = object;
  const news = starts
    .filter(({ tick }) => tick > parseTime(status.lastScheduleTime))
    .toSorted((a, b) => a.tick - b.tick);
  const last = news.at(-1);
  if (last === undefined) return object;
  const running = news.filter(({ isActive }) => isActive);
  const told = (status.active ?? []).filter(
    ({ name }) => !starts.some((one) => one.name === name && (!one.isActive || news.includes(one))),
  );
  const type = { apiVersion: "batch/v1", kind: "Job", namespace: metadata.namespace } as const;
  const active = [...told, ...running.map(({ name, uid }) => ({ ...type, name, uid }))];
  const next = (status.nextScheduleTimes ?? []).slice(news.length);
  const newest = running.at(-1);
  const lock = newest && { key: newest.lockKey, holder: newest.runId };
  return {
    ...object,
    status: present({
      ...status,
      active,
      activeCount: active.length,
      token: Math.max(status.token ?? 0, last.token),
      lock: lock ?? (told.length > 0 ? status.lock : undefined),
      lastScheduleTime: rfc3339(last.tick),
      ...(next.length > 0 && { nextScheduleTime: next[0], nextScheduleTimes: next }),
    }),
  };
}
