import type { Reason } from "../../api/reasons.ts";
import type { RunSource, WaitingStatus } from "../../api/status.ts";
import type { ConcurrencyPolicy, LockedCronJob } from "../../api/types.ts";
import type { JobView } from "../job/job.ts";
import type { Due } from "../ledger/backlog.ts";
import type { Ledger, Retry } from "../formats/ledger.ts";
import type { Run, Manual } from "../formats/run.ts";
import type { Mutexes } from "../ledger/lock-terms.ts";
import type { MutexQueues } from "../ledger/mutex-queue.ts";
import type { Upstreams } from "../after/upstream.ts";
import type { ParseScheduleResult } from "../schedule/index.ts";
import type { Suspension } from "../suspend/suspension.ts";

/** A run that wants a Job. */
export interface Candidate {
  source: RunSource;
  /** The scheduled time; of a trigger, the time of its claim, ms. */
  tick: number;
  /** What the run does about active runs. A claimed run has passed them. */
  policy: ConcurrencyPolicy;
  /** The policy applies when so many runs are active. */
  limit: number;
  request?: Manual | undefined;
  /** Only for a scheduled run that is not claimed. */
  due?: Due;
  /** Only for a try that waits: before its claim, for a mutex, or after a refusal. */
  retry?: Retry;
  claim?: Run;
}

/** What may hold a run back from outside its LockedCronJob. */
export interface OutsideFacts {
  /** An administrator has paused the whole cluster: no run starts. */
  clusterPause?: Suspension | undefined;
  /** The mutexes that the LockedCronJob names, or what is wrong with them; absent: none. */
  mutexes?: Mutexes | undefined;
  /** Only while a run of it waits for mutexes. */
  mutexQueues?: MutexQueues | undefined;
  /** Only with spec.after. */
  upstream?: Upstreams | undefined;
}

/** Plain data. No gate knows the rank of the replica, or starts a timer. */
export interface GateInput extends OutsideFacts {
  now: number;
  owner: LockedCronJob;
  schedule: ParseScheduleResult | undefined;
  ledger: Ledger;
  jobs: readonly JobView[];
  /** The runs whose Job has ended or is deleted, and that are known to have a pod left. */
  lingering?: ReadonlySet<string> | undefined;
}

export interface Wait extends Pick<
  WaitingStatus,
  "message" | "on" | "endsWhen" | "holders" | "lacks"
> {
  reason: Reason;
  /** When the wait ends by itself, ms. */
  until?: number | undefined;
}

export type Answer =
  /** `until`: the gate skips the run from this moment on, ms. */
  | { is: "open"; until?: number }
  | (Wait & {
      is: "wait";
      /** No cache shows the end of this wait. Only another attempt at the mutex or the POST does. */
      needsAttempt?: true;
      /** Replace makes room by stopping this Job. A Job of the provider has no run. */
      replaces?: { job: JobView; run?: Run | undefined };
    })
  | {
      is: "skip";
      reason: Reason;
      message: string;
      /** Since when the run is to be skipped, ms. */
      since?: number;
      /** The last of the due times that are skipped. Default: that of the run if a job in spec.after has chosen it, else the latest one. */
      tick?: number;
      /** The Job that the times are skipped for, which runs by the cache. */
      behind?: JobView | undefined;
      /** The job in spec.after that the times are skipped for. */
      upstream?: string;
    };

export type Gate = (run: Candidate, input: GateInput) => Answer;

export const OPEN: Answer = { is: "open" };

/** A wait that ends at `until`. Without one, a person has to act. */
export function waitOn(on: Wait["on"], reason: Reason, message: string, until = Infinity): Answer {
  const endsWhen = until === Infinity ? "UserActs" : "TimePasses";
  return { is: "wait", reason, message, on, until, endsWhen };
}

export const itself = ({ metadata: { name } }: LockedCronJob) =>
  ({ kind: "LockedCronJob", name }) as const;
