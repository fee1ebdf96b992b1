/** status.waiting: the answers of the gates, for the next run of each source. Pure. */
import { RUN_SOURCES, type WaitingStatus } from "../../api/status.ts";
import { present } from "../../base/present.ts";
import { cut, rfc3339 } from "../../base/text.ts";
import {
  backfilledRun,
  claimedRun,
  retriedRuns,
  scheduledRun,
  triggeredRun,
} from "../gates/candidates.ts";
import { checkGates } from "../gates/chain.ts";
import { currentOf, nextDue } from "../gates/lateness.ts";
import type { Candidate, Gate, GateInput, Wait } from "../gates/types.ts";
import { jobOf } from "../job/job.ts";
import { activeRuns, ticksFrom } from "../ledger/ledger.ts";
import { manualJobName } from "../ledger/run-kind.ts";
import { isStopped } from "../suspend/pause.ts";
import type { RunFacts } from "./overdue.ts";

export interface WaitFacts extends RunFacts {
  /** Why Redis has just refused to elect this replica. */
  electionWait?: Wait | undefined;
}

export interface WaitingRun {
  run: Candidate;
  wait: Wait;
}

export function gateInputOf(facts: WaitFacts): GateInput | undefined {
  const { ledger, hasPods } = facts;
  const lingering = new Set(hasPods === true ? ledger?.runs.map(({ runId }) => runId) : []);
  return ledger && { ...facts, ledger, lingering };
}

/** Of each source: the first claimed run that waits, and the next one that is not claimed. */
export function waitingRuns(facts: WaitFacts, gates: readonly Gate[]): WaitingRun[] {
  const input = gateInputOf(facts);
  if (input === undefined) return [];
  const { owner, ledger, jobs, now } = input;
  const waitOf = (run: Candidate | undefined): WaitingRun[] => {
    if (run === undefined) return [];
    const answer = checkGates(run, input, gates);
    const wait = answer.is === "open" ? waitOutside(run, facts) : answer.is === "wait" && answer;
    return wait ? [{ run, wait }] : [];
  };
  const claims = activeRuns(ledger)
    .filter(({ jobUID, runId }) => jobUID === undefined && jobOf(jobs, runId) === undefined)
    .map(claimedRun);
  const claimed = RUN_SOURCES.flatMap((source) =>
    waitOf(claims.find((run) => run.source === source)),
  );
  const schedule = currentOf(input);
  if (schedule === undefined) return claimed;
  const sources = { owner, ledger, schedule, upstream: input.upstream };
  const [retry] = retriedRuns(sources);
  const next = [
    scheduledRun(sources, now),
    triggeredRun(sources, now),
    backfilledRun(sources),
    retry,
  ];
  return [...claimed, ...next.flatMap(waitOf)];
}

/** A run that has passed the gates may be another's to start. Then comes the election. */
function waitOutside(run: Candidate, { sharing, electionWait }: WaitFacts): Wait | undefined {
  if (run.claim !== undefined) return undefined;
  return sharing === undefined ? electionWait : sharing.waitOf(run, electionWait);
}

/** A deadline may lie beyond the years that the API server accepts, ms. */
const LAST_TIME = Date.UTC(10_000, 0);

export function waitingStatus(
  { run, wait }: WaitingRun,
  { owner, ledger, now }: RunFacts,
): WaitingStatus {
  const { source, request, claim, due } = run;
  const { reason, message, on, holders, lacks, endsWhen, until = Infinity } = wait;
  // During a suspension the oldest time stands for all, so that the status does not change with each one.
  const isSuspended = due !== undefined && isStopped(owner, ledger, now);
  const tick = isSuspended ? (due.schedule.next(due.from) ?? run.tick) : run.tick;
  return present({
    source,
    scheduledTime: source === "Trigger" && claim === undefined ? undefined : rfc3339(tick),
    request: request?.id,
    job: claim?.jobName ?? (request && manualJobName(owner.metadata.name, request, tick)),
    reason,
    message: cut(message),
    on,
    holders,
    lacks,
    until: until < LAST_TIME ? rfc3339(until) : undefined,
    endsWhen,
  });
}

/** No step follows when the first time of a suspension comes. So the status needs a look of its own then, ms. */
export function firstWaitAt(facts: WaitFacts): number {
  const { owner, ledger, now } = facts;
  if (ledger === undefined || !isStopped(owner, ledger, now)) return Infinity;
  const at = nextDue({ ...facts, ledger }, ticksFrom(ledger));
  return at > now ? at : Infinity;
}
