/** The ledger of a LockedCronJob that has none: it is new, continues a namesake, was restored, or has lost its ledger. Pure. */
import { GROUP } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { Reason } from "../../api/reasons.ts";
import { withOpenTimes } from "../periods/open-times/record.ts";
import { withKnownRequests } from "./requests.ts";
import { withKnownList } from "./open-times.ts";
import { withEndIfExhausted } from "../requests/backfill-end.ts";
import { withCoordinated } from "../ledger/coordinated.ts";
import { cancelRetry, withoutFurtherTry } from "../ledger/retries.ts";
import { recordLostRequests } from "./lost-requests.ts";
import { rebuildLedger, type Remains } from "./rebuild.ts";
import { leap } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import { isAhead, shortUid } from "./mark.ts";
import type { Mark, Trace } from "../formats/mark.ts";
import { digestOf, withDone } from "../requests/taken.ts";
import { asRestored, holdRequests, moveForward, type Scene } from "./restore.ts";
import {
  afterGap,
  fromLedger,
  fromMark,
  inherit,
  withOwnTimes,
  withRestoredJobs,
} from "./succession.ts";
import { withCursor } from "../periods/cursor-record.ts";
import { isFromVelero } from "../objects/velero.ts";

export interface Origins extends Omit<Remains, "owner" | "jobs" | "schedule"> {
  /** What the Ledger object has, of a deleted LockedCronJob with the same name. */
  namesake: Ledger | undefined;
  /** When that was deleted, ms. A deploy that deletes and creates can be faster than the garbage collector, and then it is Infinity. */
  namesakeUntil?: number | undefined;
  /** The Ledger object was created with its contents, so it comes from a backup. */
  isCopy: boolean;
  mark: Mark | undefined;
  /** Its pods that have not ended. */
  pods: readonly Trace[];
  /** When an administrator has last declared a restore, ms. */
  declaredAt: number | undefined;
}

export function firstLedger(o: Origins, scene: Scene): Ledger {
  const { owner, now } = scene;
  const { uid, creationTimestamp } = owner.metadata;
  const created = Date.parse(creationTimestamp);
  const newest = Math.max(o.last?.token ?? 0, o.namesake?.token ?? 0, owner.status?.token ?? 0);
  const mark = o.mark !== undefined && o.mark.token >= newest ? o.mark : undefined;
  const isOwnMark = mark?.owners.at(-1) === shortUid(uid);
  const isRestored = o.last === undefined && (o.isCopy || isFromVelero(owner));
  const before =
    o.last === undefined ? predecessor(o, isOwnMark ? undefined : mark, scene) : undefined;
  let ledger = rebuildLedger({
    ...o,
    owner,
    jobs: scene.jobs.filter(({ ownerUid }) => ownerUid === uid),
    last: o.last ?? before,
    runs: before?.runs ?? o.runs,
    mark: isOwnMark ? mark : undefined,
    schedule: scene.schedule,
  });

  ledger = withKnownList(
    withKnownRequests(ledger, o.last ?? before, scene),
    o.last ?? before,
    owner,
  );
  const known = ledger;
  // Only its own Ledger object, or the mark of its end, shows all that a predecessor has started.
  const isWhole = (o.namesake !== undefined && !o.isCopy) || mark?.endedAt !== undefined;
  const isUnknown = !isWhole && (before !== undefined || isRestored);
  const { declaredAt = 0 } = o;
  const isDeclared = Math.max(created, newest, mark?.token ?? 0) < declaredAt;
  const unknownUntil = isDeclared ? declaredAt : isUnknown ? created : undefined;
  const isOnlyMark = o.last === undefined && (o.namesake === undefined || o.isCopy);
  const lost = mark && (isOnlyMark || isAhead(mark, ledger, Infinity)) ? mark : undefined;
  if (lost !== undefined || unknownUntil !== undefined) {
    ledger = moveForward(ledger, { mark: lost, unknownUntil }, scene);
  }
  if (before !== undefined && !isRestored)
    ledger = afterGap(ledger, scene, o.namesakeUntil ?? mark?.endedAt);
  // Only the last version of a predecessor shows that its runs have no line yet.
  const isEndMark = before !== undefined && o.namesake === undefined && mark?.endedAt !== undefined;
  ledger = withTraces(ledger, [...o.pods, ...(isEndMark ? (mark.active ?? []) : [])], scene);
  // After a restore, a run that waited in the backup may have started since.
  if (before === undefined && !isRestored && !isDeclared) {
    ledger = recordLostRequests(ledger, o.last, scene);
  }
  if (isDeclared || (isRestored && isUnknown)) ledger = holdRequests(ledger, scene);
  if (isDeclared || isRestored) ledger = asRestored(ledger, scene);
  if (isRestored && o.namesake === undefined && (o.isCopy || mark === undefined)) {
    ledger = asRestored(ledger, scene, withoutLedger(owner, o.isCopy));
  }
  ledger = withCoordinated(withoutTries(ledger, scene), owner);
  // The lines of the remains are older than the list, and must raise no alert.
  const facts = { ...scene, before: known };
  ledger = withOpenTimes(withCursor(ledger, facts), facts);
  return { ...ledger, token: leap(ledger.token, Math.max(now, declaredAt)) };
}

/** What remains of a ledger may be older than a try that has run. */
function withoutTries(ledger: Ledger, { owner, now: at, replica }: Scene): Ledger {
  const message = "the LockedCronJob or its Ledger was created again, which cancels further tries";
  const why = { at, replica, reason: Reason.RetryCancelled, message };
  return (ledger.retries ?? []).reduce(
    (next, retry) => cancelRetry(next, owner.metadata.name, retry, why),
    { ...ledger, runs: ledger.runs.map(withoutFurtherTry) },
  );
}

function predecessor(o: Origins, mark: Mark | undefined, scene: Scene): Ledger | undefined {
  if (o.namesake === undefined) {
    return mark && withOwnTimes(fromMark(mark, scene), scene);
  }
  const old = withEndIfExhausted(scene.owner, o.namesake, scene.scheduleOf(o.namesake.schedule));
  const ledger = fromLedger(old, scene);
  return o.isCopy ? withRestoredJobs(ledger, scene, o.pods) : withOwnTimes(ledger, scene);
}

/** Runs whose Job may be gone, and the triggers that Jobs of a predecessor tell of. */
function withTraces(ledger: Ledger, runs: readonly Trace[], { jobs }: Scene): Ledger {
  const triggers = jobs.flatMap(({ manual, ownerUid, placeholder }) =>
    manual?.kind === "trigger" && ownerUid !== ledger.owner && placeholder === undefined
      ? [digestOf(manual)]
      : [],
  );
  return runs.reduce(
    (next, run) => (next.runs.some(({ runId }) => runId === run.runId) ? next : inherit(next, run)),
    withDone(ledger, triggers),
  );
}

function withoutLedger(
  { metadata: { namespace, name } }: LockedCronJob,
  isCorrupt: boolean,
): string {
  const what = isCorrupt ? "in the backup cannot be read" : "was not restored";
  return (
    `Ledger ${namespace}/${name} ${what}, so a pause after failures and the times since the backup may be unknown. ` +
    `Start what is missing with lockedcron backfill. Back up ledgers.${GROUP} with the jobs`
  );
}
