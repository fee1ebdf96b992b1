/**
 * The ledger of one LockedCronJob: what was decided about its runs. It is stored in a Ledger object, and changes only by
 * compare-and-set. ledger-json.ts reads and writes it.
 */
import type { Run, ExternalJob } from "./run.ts";
import type { DecisionRecord } from "../../api/status.ts";
import type { FleetPart } from "./turn.ts";
import type { RequestQueue } from "./request.ts";
import type { OldLedgerFields } from "./legacy-fields.ts";
import type { Past, MayHaveRun } from "./past-run.ts";
import type { PeriodCursor } from "./cursor.ts";
import type { OpenTimes } from "./open-times.ts";

/**
 * The newest format of a ledger's JSON. A replica leaves a ledger of a newer format alone, so ledger-json.ts writes the lowest one that fits:
 *
 * 1. None of the following applies.
 * 2. A run waits for a mutex, or keeps its locks after its end.
 * 3. A triggered run has its own variables or arguments.
 * 4. The job belongs to a fleet.
 * 5. The job uses `after`, `retry`, `maxActiveRuns` or `lock.semaphores`.
 * 6. The job uses `businessDays` or `require: All`.
 * 7. A person has skipped a time that the schedule has not reached yet.
 */
export const LEDGER_VERSION = 7;

/** A try that is not claimed yet. */
export interface Retry extends Pick<Run, "previous"> {
  /** The end of the name of the first Job, and the number of this try: `29975040-2`. */
  id: string;
  tick: number;
  /** When it may start, ms. */
  at: number;
}

/** How far a backfill is. */
export interface BackfillProgress {
  id: string;
  /** No time up to this one starts for it any more, ms. */
  cursor: number;
  /** Only `Open` can change. Absent: an older release has written the cursor, or the ledger was rebuilt. */
  state?: "Open" | "Done";
  /** Its last time, if its end has moved the cursor beyond that, ms. */
  last?: number;
}

/** The newest time that a backfill has started or skipped. */
export const lastTimeOf = ({ cursor, last }: BackfillProgress): number => last ?? cursor;

/** One entry of status.decisions. */
export interface Entry extends Pick<DecisionRecord, "job" | "outcome"> {
  /** Wall clock of the replica that decided, ms. */
  at: number;
  tick: number;
  decision: "Launched" | "Missed" | "Finished" | "Waiting";
  reason: string;
  message: string;
  replica: string;
  /** Who has written this entry, if that is not `replica`. */
  recordedBy?: string;
  /** As in the line of the run, ms. */
  mayHaveDone?: number;
}

export type MovedTime = [tick: number, moved: number];

/** Whose ledger it is. restore/first.ts writes these fields when it creates the ledger. */
export interface Identity {
  /** uid of the LockedCronJob. */
  owner: string;
  /** The start of the uids of its newest predecessors, oldest first. */
  formerOwners?: string[];
}

/** Which releases may use the ledger. ledger/coordinated.ts and ledger-json.ts write these fields. */
export interface Versioning {
  version: number;
  /** The newest generation of the LockedCronJob, if that has fields which coordinate runs: see ledger/coordinated.ts. */
  coordinated?: number;
  /** The version that those fields need, if it is above 5. */
  needsVersion?: number;
}

/** Which scheduled times are decided. A claim, a missed time and an edit of the schedule write these fields (ledger/backlog.ts). */
export interface ScheduleState {
  /** The schedule that `anchor` belongs to. */
  schedule: string;
  /** Runs count from here: the creation, the last edit of the schedule, or the last resume with onResume FromNow (see anchorAt), ms. */
  anchor: number;
  /** Every scheduled time up to and including this one is decided, ms; 0 when none is. */
  lastTick: number;
  /** Scheduled times up to `anchor` that are still to run, if they are after `lastTick`: see ledger/backlog.ts. */
  carried?: number[];
  /** spec.businessDays moves its times, or has done so. Then `anchor` is an unmoved time, and times of the future may be decided. */
  moved?: true;
}

/** The runs that are not over. runs/claim.ts adds one, ledger/ledger.ts follows its attempts, and runs/end.ts removes it. */
export interface OpenRuns {
  /** The newest fencing token. */
  token: number;
  runs: Run[];
  /** The active ones, and the newest that have ended. */
  externalJobs?: ExternalJob[];
  /** The next run, which a replica of release d0ec88d has claimed ahead of its time: see legacy/ahead.ts. */
  ahead?: Run;
  /** The tries that follow failed runs: see ledger/retries.ts. */
  retries?: Retry[];
  /** Scheduled time of the newest run that started, ms. */
  lastLaunched?: number;
}

/** What has become of earlier runs. runs/end.ts writes these fields, and so does each write that records a missed time. */
export interface PastResults {
  decisions: Entry[];
  /** Runs that are over. */
  past?: Past;
  /** How many runs were missed since the ledger was created. */
  missed: number;
  lastSuccess?: number;
  /** The newest scheduled time that had succeeded when `lastSuccess` was `at`: see history/last-success.ts. */
  succeeded?: { tick: number; at: number };
  lastFailure?: number;
  consecutiveFailures?: number;
}

/** What is done, and where the next period begins. periods/ derives these fields from the other changes of the same write. */
export interface PeriodState {
  /** Where the next period begins. Read it with `cursorOfPeriods`, because it may lack times that were decided elsewhere. */
  cursor?: PeriodCursor;
  openTimes?: OpenTimes;
  /** The moved times that runs have got, oldest first: see periods/moved-periods.ts. */
  movedTimes?: MovedTime[];
  /** Of the last edit of the schedule: see periods/edit-warning.ts. `span` names the date, the week or the month. */
  editWarning?: { reason: "DateRepeated" | "DateDropped"; tick: number; span: string };
}

/** Which requests were carried out, so that none is carried out twice. requests/taken.ts and requests/order.ts write these fields. */
export interface TakenRequests {
  /** The newest triggers that started a run, oldest first. */
  triggers?: string[];
  /** The newest backfill. */
  backfill?: BackfillProgress;
  /** The ones before it, oldest first. */
  backfills?: BackfillProgress[];
  /** The newest requests to go on after failures that were carried out, oldest first. */
  resumes?: string[];
  /** The kinds of request that waited when the newest scheduled run was claimed: see requests/order.ts. */
  passed?: string[];
  /** Digests of older requests, and of those that a predecessor or a lost version carried out: see requests/taken.ts. */
  done?: string[];
}

/** That a suspension or a pause lasts, so that its end can apply spec.onResume. The steps of decide/pause.ts write these fields. */
export interface SuspensionState {
  /** It is suspended or paused, or was not resumed yet. */
  suspended?: boolean;
  /** When the newest suspension ends by itself, ms. Absent: a person has to resume it. */
  suspendedUntil?: number;
}

/** What a restore from a backup has left in doubt. restore/ writes these fields. */
export interface RestoreState {
  /** When it was last found to be restored, ms. `problem`: what the backup lacked, and what to do. */
  restore?: { at: number; problem?: string };
  /** What each restore has held back, for its review. Oldest first. */
  mayHaveRun?: MayHaveRun[];
  /** A restore has still to hold back the moved times that were due until then, ms: see restore/moved.ts. */
  unknownUntil?: number;
}

/** One flat object in JSON. The parts only tell which fields belong together. */
export interface Ledger
  extends
    Identity,
    Versioning,
    ScheduleState,
    OpenRuns,
    PastResults,
    PeriodState,
    TakenRequests,
    SuspensionState,
    RestoreState,
    RequestQueue,
    FleetPart,
    OldLedgerFields {}

export function newLedger(
  init: Pick<Ledger, "owner" | "schedule" | "anchor"> & Partial<Ledger>,
): Ledger {
  return {
    version: 1,
    lastTick: 0,
    token: 0,
    runs: [],
    decisions: [],
    missed: 0,
    ...init,
  };
}
