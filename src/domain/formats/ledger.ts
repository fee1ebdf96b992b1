/**
 * The ledger of one LockedCronJob says what was decided about its runs. It is stored in a Ledger object, and changes only by
 * compare-and-set. ledger-json.ts reads and writes it.
 *
 * Each part of `Ledger` names the code that writes it in everyday use. Besides that code, restore/ fills all parts when it rebuilds a
 * ledger or moves it forward, and in a fleet, fleet/learn.ts brings in what other clusters have decided.
 */
import type { Run, ExternalJob } from "./run.ts";
import type { DecisionRecord } from "../../api/status.ts";
import type { FleetPart } from "./turn.ts";
import type { RequestQueue } from "./request.ts";
import type { Past, PastRun } from "./past-run.ts";
import type { PeriodCursor } from "./cursor.ts";
import type { Pause } from "./pause.ts";
import type { OpenTimes } from "./open-times.ts";

/** The format of a ledger's JSON. A replica writes only this one, reads each older one, and leaves a newer one alone. */
export const LEDGER_VERSION = 8;

/** Whether the ledger was migrated when it was read, and is still stored in its old format. */
export const isOutdated = ({ version }: Pick<Ledger, "version">): boolean =>
  version < LEDGER_VERSION;

/** One flat object in JSON. The parts only tell which fields belong together. */
export interface Ledger
  extends
    Identity,
    ScheduleState,
    OpenRuns,
    PastResults,
    PeriodState,
    TakenRequests,
    SuspensionState,
    RestoreState,
    RequestQueue,
    FleetPart {}

/** Whose ledger it is. restore/rebuild.ts and restore/succession.ts write these fields when restore/first.ts creates the ledger. */
export interface Identity {
  /** The format in which it is stored. */
  version: number;
  /** uid of the LockedCronJob. */
  owner: string;
  /** The start of the uids of its newest predecessors, oldest first. */
  formerOwners?: string[];
  /** The other names of its newest predecessors, oldest first: see restore/renamed.ts. */
  formerNames?: string[];
}

/**
 * Which scheduled times are decided. runs/claim.ts raises `lastTick`, and so do `miss` and `skipTo` of ledger/ledger.ts.
 * ledger/backlog.ts puts a time back. It also computes `anchor` and `carried` for an edit of the schedule and for a resume, which are
 * steps of controller/ledger/. periods/edit-cure.ts carries the times of dropped dates, and edit-warning.ts one that a person backfills.
 */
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

/**
 * The runs that are not over. runs/claim.ts adds a run, ledger/ledger.ts follows its attempts, and runs/end.ts removes it.
 * ledger/retries.ts writes the tries, and ledger/external-jobs.ts the external Jobs.
 */
export interface OpenRuns {
  /** The newest fencing token. A change of the pauses takes one too, and so does a line that confirms or gives up a time. */
  token: number;
  runs: Run[];
  /** The active ones, and the newest that have ended. */
  externalJobs?: ExternalJob[];
  /** The tries that follow failed runs: see ledger/retries.ts. */
  retries?: Retry[];
  /** Scheduled time of the newest run that started, ms. controller/takeover/ledger-steps.ts also counts those of a CronJob. */
  lastLaunched?: number;
}

/**
 * What has become of earlier runs. A step hands each result in with `withNewResult` of ledger/results.ts, and periods/books.ts prints
 * its line.
 */
export interface PastResults {
  decisions: Entry[];
  /** Runs that are over. */
  past?: Past;
  /** The results of this write, until periods/books.ts has booked them. This field is never stored. */
  unbooked?: readonly PastRun[];
  /** How many runs were missed since the ledger was created. */
  missed: number;
  lastSuccess?: number;
  /** The newest scheduled time that had succeeded when `lastSuccess` was `at`: see history/last-success.ts. */
  succeeded?: { tick: number; at: number };
  lastFailure?: number;
  /** For pauseAfterFailures. controller/ledger/change.ts resets it when a person asks to go on. */
  consecutiveFailures?: number;
}

/**
 * What is done, and where the next period begins. These are the job's books, which periods/books.ts changes by the
 * results of each write. requests/resolve.ts and after/outdated.ts also change `openTimes` themselves.
 */
export interface PeriodState {
  /** Where the next period begins. Read it with `cursorOfPeriods`, because it may lack times that were decided elsewhere. */
  cursor?: PeriodCursor;
  openTimes?: OpenTimes;
  /** The moved times that runs have got, oldest first. periods/moved-periods.ts adds them at a claim and at an edit. */
  movedTimes?: MovedTime[];
  /** periods/edit-cure.ts writes it at each edit of the schedule. `span` names the date, the week or the month. */
  editWarning?: { reason: "DateRepeated" | "DateDropped"; tick: number; span: string };
}

/**
 * Which requests were carried out, so that none is carried out twice. requests/taken.ts writes these fields, except that
 * requests/order.ts writes `yielded`, and controller/ledger/change.ts writes `resumes`.
 */
export interface TakenRequests {
  /** The newest triggers that started a run, oldest first. */
  triggers?: string[];
  /** The newest requests to go on after failures that were carried out, oldest first. */
  resumes?: string[];
  /** The kinds of request that waited when the newest scheduled run was claimed: see requests/order.ts. */
  yielded?: string[];
  /** Digests of older requests, and of those that a predecessor or a lost version carried out: see requests/taken.ts. */
  taken?: string[];
}

/**
 * That a suspension or a pause lasts, so that its end can apply spec.onResume. decide/pause.ts chooses the steps that write these
 * fields, and controller/ledger/change.ts carries them out.
 */
export interface SuspensionState {
  /** Those of `lockedcron suspend`. requests/pauses.ts writes them, and they may have ended since. */
  pauses?: Pause[];
  /** The job is suspended or paused, or was not resumed yet. */
  suspended?: boolean;
  /**
   * When the newest suspension ends by itself, ms. Absent: a person has to resume the job. In a fleet, controller/fleet/turn.ts also
   * notes here when the job was resumed.
   */
  suspendedUntil?: number;
}

/** What a restore from a backup has left in doubt. restore/held.ts and restore.ts write these fields, and restore/moved.ts removes `unknownUntil`. */
export interface RestoreState {
  /** When the ledger was last found to be restored, ms. `problem`: what the backup lacked, and what to do. */
  restore?: { at: number; problem?: string };
  /** When times were last held back, and the oldest one that no person has reviewed, ms. The open times have them as `MayHaveRun`. */
  heldBack?: { at: number; from: number };
  /** A restore has still to hold back the moved or inherited times that were due until then, ms: see restore/moved.ts. */
  unknownUntil?: number;
}

/** A try that is not claimed yet. */
export interface Retry extends Pick<Run, "previous" | "restarts"> {
  /** The end of the name of the first Job, and the number of this try: `29975040-2`. */
  id: string;
  tick: number;
  /** When it may start, ms. */
  at: number;
  /** The Job before it never started, and `restarts` counts that. */
  isRestart?: true;
}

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

/** A scheduled time, and where spec.businessDays has moved it, ms. */
export type MovedTime = [tick: number, moved: number];

export function newLedger(
  init: Pick<Ledger, "owner" | "schedule" | "anchor"> & Partial<Ledger>,
): Ledger {
  return {
    version: LEDGER_VERSION,
    lastTick: 0,
    token: 0,
    runs: [],
    decisions: [],
    missed: 0,
    ...init,
  };
}
