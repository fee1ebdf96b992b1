/** The waits that only the operator knows, such as that for a mutex. It publishes them in status.waiting. */
import { Reason } from "../../api/reasons.ts";
import type { WaitingStatus } from "../../api/status.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { Delay } from "./job.ts";

/** A prospect has these waits already. */
const FORESEEN: readonly string[] = [
  Reason.Suspended,
  Reason.PausedAfterFailures,
  Reason.ClusterPaused,
  Reason.RetryDelay,
  Reason.NotDue,
  Reason.ScheduleGoesFirst,
  Reason.UpstreamPending,
  Reason.UpstreamFailed,
];

export const unforeseenWaits = ({ status }: LockedCronJob): WaitingStatus[] =>
  status?.waiting?.filter(({ reason }) => !FORESEEN.includes(reason)) ?? [];

/** Those of the runs that are claimed, and have no Job yet. */
export const claimedWaits = ({ status: { waiting = [], active = [] } = {} }: LockedCronJob) =>
  waiting.filter((wait) => active.some(({ name }) => name === wait.job));

export const delayOf = ({ on, endsWhen }: WaitingStatus): Delay =>
  endsWhen === "JobEnds" && on.kind !== "Cluster"
    ? { kind: "ActiveRun" }
    : { kind: "Other", name: `${on.kind} ${on.name}` };
