import type { Candidate, Wait } from "../gates/types.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Verdict } from "./verdict.ts";

/** What the status needs to know when an extension lets others start a job's runs too. */
export interface Sharing {
  /** Why a run that is due does not start here; undefined: someone has to start it. With `ok`, no person has to act. */
  elsewhere: Verdict | undefined;
  /** A person has said that no new run starts here. */
  isDrained: boolean;
  /** Only the others start its scheduled runs. */
  standsBack: boolean;
  /** The times up to this one are decided. The ledger learns of it a moment later, ms. */
  lastTick: number;
  /** Until then, each of them had its time for a run that was due before, ms. */
  patience(dueAt: number): number;
  /** A run that one of them could not start, and until when the others had their time for it. No run has begun since then. */
  left: { tick: number; at: number } | undefined;
  /** Ends the message of a run that is overdue. */
  overdue: string;
  /** Ends the message of a request that the overlapping runs of another keep waiting. */
  keptOut: string;
  /** What an unclaimed run waits for that has passed the gates. @param here the answer if it is to start here */
  waitOf(run: Candidate, here: Wait | undefined): Wait | undefined;
  /** Another one may have an active run. Only that one knows the run's age and its usual time. */
  mayRunElsewhere(ledger: Ledger): boolean;
}
