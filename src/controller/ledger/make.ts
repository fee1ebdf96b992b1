/** How a ledger is created: for a new LockedCronJob, for one that had a deleted namesake, and after a loss. */
import type { RestoreFacts } from "../../domain/restore/facts.ts";
import { keyOf, ORIGINAL_ANNOTATION, type Key } from "../../api/names.ts";
import { EventReason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { ledgerOf, type LedgerState } from "../../domain/decide/types.ts";
import { ledgerTroubleOf, withProblem } from "../../domain/decide/ledger.ts";
import { firstLedgerAfter } from "../../domain/restore/renamed.ts";
import { readPredecessor } from "./predecessor.ts";
import { isOutdated, type Ledger } from "../../domain/formats/ledger.ts";
import { LONGEST_LEASE_MS } from "../../domain/ledger/lock-terms.ts";
import type { Mark } from "../../domain/formats/mark.ts";
import { asRestored } from "../../domain/restore/held.ts";
import { restoredText } from "../../domain/restore/restore.ts";
import type { Basics, Needs, Schedules, Writes } from "../context/context.ts";
import { warn } from "../context/events.ts";
import { againIn, decideAgain, type StepInput, type StepResult } from "../context/step.ts";
import type { LedgerRecord } from "../ports/interfaces.ts";
import { casLost, reportPast } from "./cas.ts";
import { isCorrupt } from "./object.ts";
import { neededAfter } from "./needed-after.ts";
import { sceneOf } from "./scene.ts";
import { resultsIn } from "../../domain/formats/past-run.ts";
import { newIn } from "../../domain/ledger/results.ts";

/** Between looks at a ledger that a person has to fix, ms. */
const TROUBLE_MS = 30_000;
/** How long a new ledger waits for the watch, and between two looks, ms. */
const AWAIT_WATCH_MS = 3_000;
const WATCH_POLL_MS = 50;
const OWNER_GONE = "the LockedCronJob is gone";
const REBUILT =
  "spec.contents of its Ledger could not be read. The operator has rebuilt it, so check the next runs. " +
  `The Ledger keeps the old text in its annotation ${ORIGINAL_ANNOTATION}, which you can remove`;

/** The parts that it takes to make a ledger. */
type Makes =
  | Writes
  | Schedules
  | "jobs"
  | "owners"
  | "names"
  | "locks"
  | "declaredAt"
  | "lockPrefix"
  | "sharedMutexNamespaces";

/**
 * Creates the ledger. After a loss it is rebuilt from the status, the Jobs, and what this process knows.
 *
 * ORDER: first create the object, empty; then read everything; then fill it by compare-and-set. What was read earlier
 * could be older than another ledger that was created, used and deleted meanwhile.
 */
export async function initLedger(context: Needs<Makes>, key: string): Promise<StepResult> {
  const known = context.ledgers.cached(key);
  if (known !== undefined && awaitsWatch(context, key, known)) {
    return againIn(context, WATCH_POLL_MS, "the watch has still to tell how the last ledger ended");
  }
  const current = known === undefined ? undefined : await context.ledgers.read(key);
  return current === undefined ? reserve(context, key) : fill(context, key, current);
}

function awaitsWatch(
  context: Needs<"ledgers" | "marks">,
  key: string,
  { uid, createdAt }: LedgerRecord,
): boolean {
  const hadLedger = (context.marks.of(key) ?? context.ledgers.last(key)) !== undefined;
  const isRecent = Math.abs(context.correctedClock.now() - createdAt) < AWAIT_WATCH_MS;
  return hadLedger && isRecent && !context.ledgers.isWatched(key, uid);
}

/** A watch that is behind may hide a whole ledger that came after the mark. */
function markFor(
  context: Needs<"ledgers" | "marks">,
  key: string,
  { uid }: LedgerRecord,
  mark: Mark | undefined,
): Mark | undefined {
  if (mark === undefined || context.ledgers.isWatched(key, uid)) return mark;
  const { endedAt: _, ...open } = mark;
  return open;
}

async function fill(
  context: Needs<Makes>,
  key: string,
  current: LedgerRecord,
): Promise<StepResult> {
  const { contents } = current;
  // Our cache was behind, and a newer release has written the ledger: we must not overwrite it.
  if (contents.state === "newer") return decideAgain("the ledger cannot be read");
  const [owner] = await Promise.all([context.owners.read(key), context.marks.recall(key)]);
  if (owner === undefined) return againIn(context, 1_000, OWNER_GONE);
  if (awaitsWatch(context, key, current)) return decideAgain("Redis knows of an earlier ledger");
  const { uid } = owner.metadata;
  const old = ledgerOf({ ledger: contents });
  if (old?.owner === uid) return decideAgain("exists");
  const last = context.ledgers.last(key);
  const trouble = ledgerTroubleOf(contents);
  // The last that we read in this same object has every pending POST, unless a run was claimed in it since.
  const sameVersion = last?.uid === current.uid && last.ledger.token === current.token;
  if (trouble !== undefined && !sameVersion) {
    warn(context, { owner }, EventReason.LedgerUnreadable, trouble.message);
    return againIn(context, TROUBLE_MS, "the ledger is corrupt while a POST may be in flight");
  }
  const predecessor = await readPredecessor(context, key, owner);
  if (typeof predecessor === "string") return againIn(context, 1_000, predecessor);
  const { name, namespace } = owner.metadata;
  const formerName = predecessor?.name === name ? undefined : predecessor?.name;
  if (formerName !== undefined)
    await context.history.continueFrom(key, keyOf(namespace, formerName), owner);
  const jobs = await context.jobs.list(key);
  const mark = markFor(context, key, current, predecessor?.mark);
  const pods = await context.jobs.livePods(key);
  if (formerName !== undefined)
    pods.push(...(await context.jobs.livePods(keyOf(namespace, formerName))));
  const scene: RestoreFacts = {
    ...sceneOf(context, key, owner, jobs),
    neededAfter: (old) => neededAfter(context, key, old, context.correctedClock.now()),
  };
  const own = last?.ledger.owner === uid && old === undefined ? last.ledger : undefined;
  const first = firstLedgerAfter(
    formerName,
    {
      last: own,
      namesake: old,
      namesakeUntil: old && current.ownedUntil,
      isCopy: current.isCopy,
      mark,
      pods,
      declaredAt: context.declaredAt(),
      storedToken: current.token,
      runs: trouble === undefined ? [] : (last?.ledger.runs ?? []),
      lockPrefix: context.lockPrefix,
      sharedMutexNamespaces: context.sharedMutexNamespaces,
    },
    scene,
  );
  const isRestored = first.restore?.at === scene.now;
  const ledger = isRestored ? asRestored(first, scene, await context.history.check(key)) : first;
  try {
    await context.marks.raise(key, await context.ledgers.write(current, ledger, owner));
  } catch (error) {
    return casLost(context, key, error);
  }
  if (isCorrupt(contents)) {
    warn(context, { owner }, EventReason.LedgerUnreadable, withProblem(REBUILT, contents));
  }
  if (isRestored) warn(context, { owner }, EventReason.Restored, restoredText(ledger, scene));
  afterFill(context, key, scene, { ledger, old, before: own ?? old ?? mark ?? {} });
  return decideAgain("created");
}

/** @param old the ledger of a namesake, which `ledger` has replaced */
function afterFill(
  context: Needs<Makes>,
  key: Key,
  scene: RestoreFacts,
  { ledger, old, before }: { ledger: Ledger; old: Ledger | undefined; before: Pick<Mark, "past"> },
): void {
  const { owner } = scene;
  reportPast(context, key, owner, before, { ledger, results: newIn(before.past, ledger.past) });
  if (old !== undefined && isOutdated(old))
    context.history.storePeriods(key, {
      owner,
      ledger: old,
      schedule: scene.scheduleOf(old.schedule),
    });
  // The History gets the last lines of the predecessor, too.
  if (ledger.past !== undefined) context.history.add(key, ledger);
  if (ledger.restore?.at !== scene.now) reportMissed(context, { key, owner }, ledger, scene.now);
  // The runs of a predecessor have no lock any more. Theirs must not delay the first runs until they expire.
  for (const run of old?.runs ?? []) {
    if (run.lockKey !== "")
      void context.locks.release(run.lockKey, run.lockValue, LONGEST_LEASE_MS);
  }
}

/** Of the times in the gap before the new ledger, and of the manual runs that the lost one had claimed. */
function reportMissed(
  context: Basics,
  input: Pick<StepInput, "key" | "owner">,
  { decisions, past }: Ledger,
  now: number,
): void {
  const runs = resultsIn(past);
  for (const { at, decision, tick, reason, message, job } of decisions) {
    if (at !== now || decision !== "Missed") continue;
    const { count = 1 } = runs.findLast((run) => run.tick === tick) ?? {};
    // A manual run belongs to no scheduled time.
    if (job === undefined) context.observe.missed({ key: input.key, reason, count });
    warn(context, input, EventReason.MissSchedule, message);
  }
}

async function reserve(context: Needs<"ledgers" | "owners">, key: string): Promise<StepResult> {
  const owner = await context.owners.read(key);
  if (owner === undefined) return againIn(context, 1_000, OWNER_GONE);
  try {
    await context.ledgers.reserve(owner);
  } catch (error) {
    return casLost(context, key, error);
  }
  return decideAgain("reserved");
}

/** The ledger as this LockedCronJob sees it. The ledger of a deleted namesake has to be replaced. */
export function ledgerFor(
  owner: LockedCronJob | undefined,
  record: LedgerRecord | undefined,
): LedgerState {
  if (record === undefined) return { state: "absent" };
  const { contents } = record;
  if (contents.state === "present" && owner !== undefined) {
    if (contents.ledger.owner !== owner.metadata.uid) return { state: "orphan", why: "namesake" };
  }
  return contents;
}
