/** Gates for what a run needs after its claim: its mutexes, and a Job that the API server accepts. */
import { keyOf } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import { parseHolder } from "../ledger/lock-terms.ts";
import { blockerOf } from "../ledger/mutex-queue.ts";
import { semaphoreOf } from "../ledger/slots.ts";
import { itself, OPEN, waitOn, type Answer, type Candidate, type GateInput } from "./types.ts";

/** No run is claimed while spec.lock names a mutex or a semaphore that this namespace may not use. */
export function mutexesAllowed({ claim }: Candidate, { owner, mutexes }: GateInput): Answer {
  if (claim !== undefined || mutexes?.ok !== false) return OPEN;
  return waitOn(itself(owner), mutexes.reason, mutexes.message);
}

export function mutexesFree({ claim }: Candidate, { owner, mutexQueues, now }: GateInput): Answer {
  if (claim?.waiting === undefined) return OPEN;
  const { until, on: found } = claim.waiting;
  const key = keyOf(owner.metadata.namespace, owner.metadata.name);
  const blocker = blockerOf(key, claim, mutexQueues, now);
  const busy = blocker ?? (found?.isExternal && found);
  if (busy === undefined) return OPEN;
  const { mutex: name, message } = busy;
  const semaphore = semaphoreOf(name);
  const reason = busy.reason as Reason;
  const endsWhen = ENDS[reason] ?? "MutexIsFree";
  const holders = (blocker?.holders ?? [])
    .flatMap((holder) => parseHolder(holder) ?? [])
    .map((run) => ({ lockedCronJob: run.key, job: run.jobName }));
  return {
    is: "wait",
    reason,
    message,
    on: semaphore === undefined ? { kind: "Mutex", name } : { kind: "Semaphore", name: semaphore },
    ...(holders.length > 0 && { holders }),
    until: until + 1,
    endsWhen,
    needsAttempt: true,
  };
}

const ENDS: Partial<Record<Reason, "UserActs" | "BackendAnswers">> = {
  MutexHolderUnknown: "UserActs",
  NoQuorum: "BackendAnswers",
};

export function refusedJob({ claim }: Candidate): Answer {
  if (claim?.refusal === undefined) return OPEN;
  const { reason, message } = claim.refusal;
  return {
    is: "wait",
    reason: reason === Reason.ForeignJob ? Reason.ForeignJob : Reason.CreateRefused,
    message,
    on: { kind: "Job", name: claim.jobName },
    endsWhen: "UserActs",
    needsAttempt: true,
  };
}
