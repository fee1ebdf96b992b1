/** The first ledger of a job that may continue one of another name. rename.ts says when it may get one. Pure. */
import { keyOf } from "../../api/names.ts";
import { ConditionType, Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { orNone, present } from "../../base/present.ts";
import { parseTime } from "../../base/text.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Mark } from "../formats/mark.ts";
import { conditionOf } from "../objects/conditions.ts";
import { specOfText, specText } from "../schedule/index.ts";
import type { RestoreFacts } from "./facts.ts";
import { firstLedger, type Origins } from "./first.ts";
import { shortSchedule } from "./mark.ts";
import { nameToContinue, type RenameWait } from "./rename.ts";
import { LONGEST_GAP_MS } from "./succession.ts";

const MAX_FORMER_NAMES = 4;

export const RENAME_WAITS: readonly string[] = [
  Reason.AwaitsFormerJob,
  Reason.ContinuedElsewhere,
  Reason.RenameRefused,
];

/** By its status. */
export const awaitsBooks = (owner: LockedCronJob): boolean =>
  RENAME_WAITS.includes(conditionOf(owner, ConditionType.Ready)?.reason ?? "");

/** The status keeps the wait until the ledger exists, because the replica that creates it may be another one, which has to know of it. */
export const lastingWait = (owner: LockedCronJob): RenameWait | undefined =>
  awaitsBooks(owner)
    ? {
        ok: true,
        reason: Reason.AwaitsFormerJob,
        message: "the wait is over, and its Ledger is next",
      }
    : undefined;

/** Another trouble may have hidden the wait in its status, so a renamed job that is old by now has waited too. */
const mayHaveWaited = ({ owner, now }: RestoreFacts): boolean =>
  awaitsBooks(owner) ||
  (nameToContinue(owner) !== undefined &&
    now > parseTime(owner.metadata.creationTimestamp) + LONGEST_GAP_MS);

/** @param formerName of the job that `origins.mark` is from, if that is not this job's name */
export function firstLedgerAfter(
  formerName: string | undefined,
  origins: Origins,
  scene: RestoreFacts,
): Ledger {
  const { owner } = scene;
  const { mark, namesake, last } = origins;
  const isRenamed =
    formerName !== undefined &&
    mark !== undefined &&
    mark.token >= ((last ?? namesake)?.token ?? 0);
  // It has waited since Monday, while a job of another name ran. Nothing is left of that one, so each day until now may have run.
  const isInDoubt = mayHaveWaited(scene) && (mark ?? last ?? namesake) === undefined;
  const ledger = isRenamed
    ? renamedLedger(formerName, { ...origins, mark }, scene)
    : firstLedger({ ...origins, ...(isInDoubt && { unknownUntil: scene.now }) }, scene);
  const annotated = last === undefined ? nameToContinue(owner) : undefined;
  const known = [ledger.formerNames ?? mark?.formerNames, formerName, annotated];
  const names = new Set(known.flatMap((one) => one ?? []));
  names.delete(owner.metadata.name);
  return { ...ledger, ...present({ formerNames: orNone([...names].slice(-MAX_FORMER_NAMES)) }) };
}

/** The new job is created on Monday, and the old one runs until Friday. So the new one counts as created on Friday. */
function renamedLedger(
  formerName: string,
  origins: Origins & { mark: Mark },
  scene: RestoreFacts,
): Ledger {
  const { owner, now } = scene;
  const { endedAt = mayHaveWaited(scene) ? now : 0 } = origins.mark;
  const created = Math.max(parseTime(owner.metadata.creationTimestamp), endedAt);
  const metadata = { ...owner.metadata, creationTimestamp: new Date(created).toISOString() };
  const mark = withOldSeed(origins.mark, owner, keyOf(owner.metadata.namespace, formerName));
  const own = { ...origins, mark, namesake: undefined, namesakeUntil: undefined, isCopy: false };
  return firstLedger(own, { ...scene, owner: { ...owner, metadata } });
}

/** `H 2 * * *` is 02:10 under the old name, and 02:40 under the new one. So the rename is an edit of the schedule. */
function withOldSeed(mark: Mark, { spec }: LockedCronJob, hashSeed: string): Mark {
  const text = mark.schedule === shortSchedule(specText(spec)) ? specText(spec) : mark.schedule;
  const old = /\bH\b/.test(text) ? specOfText(text) : undefined;
  return old === undefined ? mark : { ...mark, schedule: specText({ hashSeed, ...old }) };
}
