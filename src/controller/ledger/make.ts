/** How a ledger is created: for a new LockedCronJob, for one that had a deleted namesake, and after a loss. */
import { ORIGINAL_ANNOTATION } from "../../api/names.ts";
import { EventReason, Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import {
  ledgerOf,
  ledgerTroubleOf,
  missedRuns,
  type LedgerState,
} from "../../domain/decide/index.ts";
import { newestToken, withBegun } from "../../domain/ahead.ts";
import type { JobView } from "../../domain/job.ts";
import { pendingRunsOf, rebuildLedger } from "../../domain/ledger-rebuild.ts";
import { addMissed, withClaims, type Ledger } from "../../domain/ledger.ts";
import { LONGEST_LEASE_MS } from "../../domain/lock-terms.ts";
import { parseSpec } from "../../domain/schedule/index.ts";
import { againIn, decideAgain, tell, type Context, type StepResult } from "../context.ts";
import type { LedgerRecord } from "../interfaces.ts";
import { casLost, entryOf } from "./cas.ts";
import { isCorrupt } from "./object.ts";

/** Between looks at a ledger that a person has to fix, ms. */
const TROUBLE_MS = 30_000;
const OWNER_GONE = "the LockedCronJob is gone";
const REBUILT =
  "spec.contents of its Ledger could not be read. The operator has rebuilt it, so check the next runs. " +
  `The Ledger keeps the old text in its annotation ${ORIGINAL_ANNOTATION}, which you can remove`;

/**
 * Creates the ledger. After a loss it is rebuilt from the status, the Jobs, and what this process knows.
 *
 * ORDER: first create the object, empty; then read everything; then fill it by compare-and-set. What was read earlier
 * could be older than another ledger that was created, used and deleted meanwhile.
 */
export async function initLedger(c: Context, key: string): Promise<StepResult> {
  const known = c.ledgers.cached(key);
  const current = known === undefined ? undefined : await c.ledgers.read(key);
  return current === undefined ? reserve(c, key) : fill(c, key, current);
}

async function fill(c: Context, key: string, current: LedgerRecord): Promise<StepResult> {
  const { contents } = current;
  // Our cache was behind, and a newer release has written the ledger: we must not overwrite it.
  if (contents.state === "newer") return decideAgain("the ledger cannot be read");
  const owner = await c.owners.read(key);
  if (owner === undefined) return againIn(c, 1_000, OWNER_GONE);
  const { uid } = owner.metadata;
  const old = ledgerOf({ ledger: contents });
  if (old?.owner === uid) return decideAgain("exists");
  const last = c.ledgers.last(key);
  const trouble = ledgerTroubleOf(contents);
  // The last that we read in this same object has every pending POST, unless a run was claimed in it since.
  const sameVersion = last?.uid === current.uid && newestToken(last.ledger) === current.token;
  if (trouble !== undefined && !sameVersion) {
    tell(c, { owner }, "Warning", EventReason.LedgerUnreadable, trouble.message);
    return againIn(c, TROUBLE_MS, "the ledger is corrupt while a POST may be in flight");
  }
  const runs = trouble === undefined ? pendingRunsOf(old) : (last?.ledger.runs ?? []);
  const jobs = (await c.jobs.list(key)).filter((j) => j.ownerUid === uid);
  const rebuilt = rebuildLedger({
    owner,
    jobs,
    last: last?.ledger.owner === uid ? withBegun(last.ledger, jobs) : undefined,
    namesake: old,
    storedToken: current.token,
    runs,
    lockPrefix: c.lockPrefix,
    sharedMutexNamespaces: c.sharedMutexNamespaces,
  });
  const ledger = old === undefined ? rebuilt : withTakenTimes(c, key, owner, rebuilt);
  try {
    await c.ledgers.write(current, ledger, owner);
  } catch (error) {
    return casLost(c, key, error);
  }
  if (isCorrupt(contents)) tell(c, { owner }, "Warning", EventReason.LedgerUnreadable, REBUILT);
  // Runs of a deleted namesake exclude no run here. Their locks must not delay the first runs until they expire.
  for (const run of withClaims(old)) {
    if (run.lockKey !== "") void c.locks.release(run.lockKey, run.lockValue, LONGEST_LEASE_MS);
  }
  return decideAgain("created");
}

/** Records the times that a replica with an old copy has claimed for the deleted namesake. They may have run, so they do not start. */
function withTakenTimes(c: Context, key: string, owner: LockedCronJob, ledger: Ledger): Ledger {
  const { anchor, lastTick, lastLaunched = 0, turn } = ledger;
  if (lastTick <= Math.max(anchor, lastLaunched) || turn !== undefined) return ledger;
  const parsed = parseSpec(owner.spec, key, (name) => c.calendars.of(name));
  const tick = parsed.ok ? parsed.schedule.lastFire(anchor, lastTick) : null;
  if (!parsed.ok || tick === null) return ledger;
  const { count, text } = missedRuns(parsed.schedule, anchor, tick);
  const message = `${text} missed: the deleted LockedCronJob of this name may have started them`;
  return addMissed(ledger, entryOf(c, tick, "Missed", { reason: Reason.Deleted, message }), count);
}

async function reserve(c: Context, key: string): Promise<StepResult> {
  const owner = await c.owners.read(key);
  if (owner === undefined) return againIn(c, 1_000, OWNER_GONE);
  try {
    await c.ledgers.reserve(owner);
  } catch (error) {
    return casLost(c, key, error);
  }
  return decideAgain("reserved");
}

/**
 * The ledger as this LockedCronJob sees it. The ledger of a deleted namesake has to be replaced. A claim ahead of time has become a
 * run when its Job exists.
 */
export function ledgerFor(
  owner: LockedCronJob | undefined,
  record: LedgerRecord | undefined,
  jobs: readonly JobView[],
): LedgerState {
  if (record === undefined) return { state: "absent" };
  const { contents } = record;
  if (contents.state === "present" && owner !== undefined) {
    if (contents.ledger.owner !== owner.metadata.uid) return { state: "orphan", why: "namesake" };
  }
  if (contents.state !== "present") return contents;
  return { ...contents, ledger: withBegun(contents.ledger, jobs) };
}
