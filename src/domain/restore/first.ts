/**
 * Makes the ledger of a LockedCronJob that has none. The job is new, continues a deleted job of the same name (its predecessor), was
 * restored from a backup, or has lost its ledger. Pure.
 */
import { GROUP } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { Reason } from "../../api/reasons.ts";
import { withListOfCure } from "../periods/edit-cure.ts";
import { withKnownRequests } from "./requests.ts";
import { withKnownList } from "./open-times.ts";
import { withEndIfExhausted } from "../requests/end.ts";
import { cancelRetry, withoutFurtherTry } from "../ledger/retries.ts";
import { recordLostRequests } from "./lost-requests.ts";
import { rebuildLedger, type Remains } from "./rebuild.ts";
import { tokenFromClock } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import { isAhead, shortUid } from "./mark.ts";
import type { Mark, Trace } from "../formats/mark.ts";
import { digestOf, withDigests } from "../requests/taken.ts";
import { asRestored } from "./held.ts";
import { holdRequests } from "./held-requests.ts";
import { moveForward } from "./restore.ts";
import type { RestoreFacts } from "./facts.ts";
import {
  afterGap,
  fromLedger,
  fromMark,
  inherit,
  withOwnTimes,
  withRestoredJobs,
} from "./succession.ts";
import { withMigratedStatus } from "../migrations/status.ts";
import { isFromVelero } from "../objects/velero.ts";
import { book } from "../periods/books.ts";

/** What a first ledger can be made from, beside the LockedCronJob and its Jobs. */
export interface Origins extends Omit<Remains, "owner" | "jobs" | "schedule"> {
  /** The ledger of a deleted LockedCronJob with the same name, if the Ledger object still has it. */
  namesake: Ledger | undefined;
  /** When that job was deleted, ms. Infinity if a deploy has deleted and created it faster than the garbage collector. */
  namesakeUntil?: number | undefined;
  /** The Ledger object was created with its contents, so it comes from a backup. */
  isCopy: boolean;
  mark: Mark | undefined;
  /** The pods of jobs with this name that have not ended. */
  pods: readonly Trace[];
  /** When an administrator has last declared a restore, ms. */
  declaredAt: number | undefined;
  /** A predecessor of which nothing is left may have started runs until then, ms. */
  unknownUntil?: number;
}

/** The contents for the Ledger object. Its token is above all earlier ones, even if those are lost. */
export function firstLedger(o: Origins, found: RestoreFacts): Ledger {
  const scene = { ...found, owner: withMigratedStatus(found.owner) };
  const { owner, now } = scene;
  const { uid, creationTimestamp } = owner.metadata;
  const created = Date.parse(creationTimestamp);
  const newestToken = Math.max(
    o.last?.token ?? 0,
    o.namesake?.token ?? 0,
    owner.status?.token ?? 0,
  );
  // A checkpoint that is behind another source proves nothing. If it shows a deletion after 01:00 and the backup has the run of
  // 03:00, it is that of an earlier predecessor. To trust its end would start 04:00, which may have run.
  const mark = o.mark !== undefined && o.mark.token >= newestToken ? o.mark : undefined;
  const isOwnMark = mark?.owners.at(-1) === shortUid(uid);
  const isRestored = o.last === undefined && (o.isCopy || isFromVelero(owner));
  const inherited =
    o.last === undefined ? fromPredecessor(o, isOwnMark ? undefined : mark, scene) : undefined;
  const lastKnown = o.last ?? inherited;
  let ledger = rebuildLedger({
    ...o,
    owner,
    jobs: scene.jobs.filter(({ ownerUid }) => ownerUid === uid),
    last: lastKnown,
    runs: inherited?.runs ?? o.runs,
    mark: isOwnMark ? mark : undefined,
    schedule: scene.schedule,
  });
  ledger = withKnownRequests(ledger, lastKnown, scene);
  ledger = withKnownList(ledger, lastKnown, owner);
  const rebuilt = ledger;

  // Only its own Ledger object, or the checkpoint of its end, shows all that a predecessor has started. If any other checkpoint
  // ends with 03:00 and the job is created at 05:01, then 04:00 and 05:00 may have run.
  const hasLiveNamesake = o.namesake !== undefined && !o.isCopy;
  const knowsAllStarts = hasLiveNamesake || mark?.endedAt !== undefined;
  const mayLackStarts = !knowsAllStarts && (inherited !== undefined || isRestored);
  const { declaredAt = 0 } = o;
  // Tokens begin at the clock. So a token above the declaration shows that a ledger has handled that restore.
  const isDeclared = Math.max(created, newestToken, mark?.token ?? 0) < declaredAt;
  const unknownUntil = isDeclared ? declaredAt : mayLackStarts ? created : o.unknownUntil;
  const isOnlyMark = o.last === undefined && !hasLiveNamesake;
  const newerMark = mark && (isOnlyMark || isAhead(mark, ledger, Infinity)) ? mark : undefined;
  if (newerMark !== undefined || unknownUntil !== undefined) {
    ledger = moveForward(ledger, { mark: newerMark, unknownUntil }, scene);
    if (isOnlyMark && inherited !== undefined) ledger = withListOfCure(ledger, inherited);
  }
  if (inherited !== undefined && !isRestored)
    ledger = afterGap(ledger, scene, o.namesakeUntil ?? mark?.endedAt);

  // Only the last version of a predecessor shows that its runs have no line yet.
  const isEndMark =
    inherited !== undefined && o.namesake === undefined && mark?.endedAt !== undefined;
  ledger = withTraces(ledger, [...o.pods, ...(isEndMark ? (mark.active ?? []) : [])], scene);
  // After a restore, a run that waited in the backup may have started since, so nobody is told to ask for it again.
  if (inherited === undefined && !isRestored && !isDeclared) {
    ledger = recordLostRequests(ledger, o.last, scene);
  }
  if (isDeclared || (isRestored && mayLackStarts)) ledger = holdRequests(ledger, scene);
  if (isDeclared || isRestored) ledger = asRestored(ledger, scene);
  const backupLacksLedger = isRestored && o.namesake === undefined;
  if (backupLacksLedger && (o.isCopy || mark === undefined)) {
    ledger = asRestored(ledger, scene, missingLedgerText(owner, o.isCopy));
  }

  ledger = withoutTries(ledger, scene);
  ledger = book(ledger, { ...scene, before: rebuilt }).ledger;
  return { ...ledger, token: tokenFromClock(ledger.token, Math.max(now, declaredAt)) };
}

/**
 * What remains of a ledger may be older than a try that has run. It shows the second try of Monday as waiting for 02:30, and a lost
 * version has started that try. Without the cancellation, the try would run twice.
 */
function withoutTries(ledger: Ledger, { owner, now: at, replica }: RestoreFacts): Ledger {
  const message =
    "the LockedCronJob or its Ledger was created again, which cancels automatic retries";
  const why = { at, replica, reason: Reason.RetryCancelled, message };
  return (ledger.retries ?? []).reduce(
    (next, retry) => cancelRetry(next, owner.metadata.name, retry, why),
    { ...ledger, runs: ledger.runs.map(withoutFurtherTry) },
  );
}

/** What the job takes over from its predecessor's ledger, or else from the checkpoint; undefined when there is neither. */
function fromPredecessor(
  o: Origins,
  mark: Mark | undefined,
  scene: RestoreFacts,
): Ledger | undefined {
  if (o.namesake === undefined) {
    return mark && withOwnTimes(fromMark(mark, scene), scene, mark.openTimes);
  }
  const old = withEndIfExhausted(scene.owner, o.namesake, scene.scheduleOf(o.namesake.schedule));
  const ledger = fromLedger(old, scene);
  if (!o.isCopy) return withOwnTimes(ledger, scene);
  const restored = withRestoredJobs(ledger, scene, o.pods);
  // The time of a Job that was not restored is open.
  return restored.unbooked ? book(restored, { ...scene, before: ledger }).ledger : restored;
}

/** Adds these runs, whose Job may be gone, as active. Each trigger for which a predecessor has a Job counts as carried out. */
function withTraces(ledger: Ledger, runs: readonly Trace[], { jobs }: RestoreFacts): Ledger {
  const triggers = jobs.flatMap(({ manual, ownerUid, placeholder }) =>
    manual?.kind === "trigger" && ownerUid !== ledger.owner && placeholder === undefined
      ? [digestOf(manual)]
      : [],
  );
  return runs.reduce(
    (next, run) => (next.runs.some(({ runId }) => runId === run.runId) ? next : inherit(next, run)),
    withDigests(ledger, triggers),
  );
}

function missingLedgerText(
  { metadata: { namespace, name } }: LockedCronJob,
  isCorrupt: boolean,
): string {
  const what = isCorrupt ? "in the backup cannot be read" : "was not restored";
  return (
    `Ledger ${namespace}/${name} ${what}, so a pause after failures and the runs since the backup may be unknown. ` +
    `Backfill what is missing. Back up ledgers.${GROUP} with the jobs`
  );
}
