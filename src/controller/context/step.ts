/** What a step acts on, and how it ends. */
import type { Stamp } from "../../base/clock.ts";
import type { Key } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { Decision } from "../../domain/decide/steps.ts";
import type { Snapshot } from "../../domain/wiring/decide.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import type { Wait } from "../../domain/gates/types.ts";
import type { ParseScheduleResult, Schedule } from "../../domain/schedule/index.ts";
import type { CorrectedClock } from "../ports/clocks.ts";
import type { LedgerRecord } from "../ports/interfaces.ts";

/** One LockedCronJob as a decision saw it. */
export interface ReconcileInput {
  key: Key;
  owner: LockedCronJob | undefined;
  record: LedgerRecord | undefined;
  snapshot: Snapshot;
}

/** One LockedCronJob as an effect finds it. */
export interface StepInput {
  key: Key;
  /** undefined when the LockedCronJob is gone. */
  owner: LockedCronJob | undefined;
  record: LedgerRecord;
  /** What `record` contains. */
  ledger: Ledger;
  /** The schedule that the decision has seen. */
  calendar?: ParseScheduleResult | undefined;
  /** When the step began. */
  begunAt: Stamp;
  /** For how long this replica has had this request of the key, ms. */
  askedForMs(request: string): number;
}

/** One whose Jobs can be built. */
export interface LaunchInput extends StepInput {
  owner: LockedCronJob;
  schedule: Schedule;
  /** How many replicas go before this one. */
  rank: number;
}

/** A decision of one kind, as its effect gets it. */
export type DecisionTo<K extends Decision["do"]> = Extract<Decision, { do: K }>;

/** How a step ended: decide again on what is there now, or look again later. */
export type StepResult =
  /** `error`: the answer to a write was lost. */
  | { next: "decide"; outcome: string; error?: unknown }
  /** Only this step on a Job waits, for `ms` or for a back-off after `error`. All other steps go on. */
  | { next: "pause"; outcome: string; ms?: number; error?: unknown }
  /** `wait`: why Redis elects no replica. */
  | { next: "again"; at: number; outcome: string; lostElection?: true; wait?: Wait | undefined }
  /** The Job exists. The rest of the launch can wait, so other scheduled times go first. */
  | { next: "followUp"; outcome: string }
  | { next: "retry"; error: unknown; outcome: string };

type Timed = { correctedClock: CorrectedClock };

/** Between looks whether this process holds its membership Lease, ms. */
const MEMBER_RETRY_MS = 1_000;

/** This process may not send. It can renew its Lease soon, or it is about to end. */
export const notAMember = (context: Timed): StepResult =>
  againIn(context, MEMBER_RETRY_MS, "this process cannot confirm its membership Lease");

export const decideAgain = (outcome: string): StepResult => ({ next: "decide", outcome });

export function againIn(context: Timed, ms: number, outcome: string): StepResult {
  return { next: "again", at: context.correctedClock.now() + ms, outcome };
}
