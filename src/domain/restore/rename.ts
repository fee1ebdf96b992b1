/**
 * A job with the annotation `formerly` continues a deleted job of another name, as succession.ts does under one name. Only one job may
 * have these books, so this file says whether a job without a ledger has to wait (docs/design/extensions.md#renames). Pure.
 */
import { FORMERLY_ANNOTATION, isJobName } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Mark } from "../formats/mark.ts";
import type { JobView } from "../job/job.ts";
import { formerNameOf } from "../objects/formerly.ts";
import { isSuspendedForGood } from "../suspend/suspension.ts";
import { isLater } from "./mark.ts";
import { LONGEST_GAP_MS } from "./succession.ts";

/** What a replica knows under the names of one namespace. */
export interface Names {
  job(name: string): LockedCronJob | undefined;
  /** The contents of the Ledger object, whoever owns it. */
  ledger(name: string): Ledger | undefined;
  mark(name: string): Mark | undefined;
  jobs(name: string): readonly JobView[];
  /** The jobs whose annotation has this name. */
  claimants(name: string): readonly LockedCronJob[];
}

export interface RenameWait {
  /** False if a person has to act. */
  ok: boolean;
  reason: Reason;
  message: string;
  /** A Ledger of this name is left without its job and without runs, as after `kubectl delete --cascade=orphan`. */
  leftOver?: string;
  /** Since when the old job starts no runs either, ms; 0 if that is not known. Absent while it does. */
  idleSince?: number;
  /** When the old job's Job has started for which this one waits, ms. */
  busySince?: number;
}

const createdAt = ({ metadata }: LockedCronJob): number => parseTime(metadata.creationTimestamp);

function ownLedger(names: Names, { metadata }: LockedCronJob): Ledger | undefined {
  const ledger = names.ledger(metadata.name);
  return ledger?.owner === metadata.uid ? ledger : undefined;
}

/** The annotation acts once. A job that has had a ledger, and has lost it, rebuilds its own. */
const hasHadLedger = ({ status }: LockedCronJob): boolean => (status?.token ?? 0) > 0;

/** The name in its annotation, as long as that has not acted. */
export const nameToContinue = (owner: LockedCronJob): string | undefined =>
  hasHadLedger(owner) ? undefined : formerNameOf(owner);

/** It has continued the job of this name, or is about to. */
const claims = (names: Names, job: LockedCronJob, name: string): boolean =>
  ownLedger(names, job)?.formerNames?.includes(name) ?? ownLedger(names, job) === undefined;

/**
 * Of an old name and a new one that both lack a ledger, the job that was created first gets the books. A replica that has the later one
 * in its cache has the earlier one too, so the later one always stands back.
 */
const comesFirst = (names: Names, old: LockedCronJob, renamed: LockedCronJob): boolean =>
  ownLedger(names, renamed) === undefined &&
  (ownLedger(names, old) !== undefined || createdAt(old) <= createdAt(renamed));

const refused = (why: string): RenameWait => ({
  ok: false,
  reason: Reason.RenameRefused,
  message: `no run starts, because ${why}`,
});

function mistakeOf(owner: LockedCronJob, names: Names): RenameWait | undefined {
  const [{ name }, formerly] = [owner.metadata, formerNameOf(owner)];
  if (formerly === undefined) return undefined;
  if (!isJobName(formerly))
    return refused(
      `the annotation ${FORMERLY_ANNOTATION} is no name of a job. Write the old name without its namespace`,
    );
  if (owner.spec.fleet !== undefined)
    return refused(
      `another cluster of the fleet may still run ${formerly}. Delete that job in each cluster, and remove the annotation ${FORMERLY_ANNOTATION}`,
    );
  const other =
    names
      .claimants(formerly)
      .find((one) => one.metadata.name !== name && claims(names, one, formerly)) ??
    holderOf(owner, names, formerly);
  if (other !== undefined)
    return refused(
      `${other.metadata.name} continues ${formerly} too. Remove the annotation ${FORMERLY_ANNOTATION} from the job that does not`,
    );
  const old = names.job(formerly);
  const isCircle =
    old !== undefined &&
    formerNameOf(old) === name &&
    !ownLedger(names, old) &&
    comesFirst(names, owner, old) &&
    comesFirst(names, old, owner);
  return isCircle
    ? refused(
        `this job and ${formerly} name each other in ${FORMERLY_ANNOTATION}. Delete the old one`,
      )
    : undefined;
}

/** The other job that has the books of this name now. */
function holderOf(owner: LockedCronJob, names: Names, name: string): LockedCronJob | undefined {
  const { continuedBy = owner.metadata.name } = names.mark(name) ?? {};
  const holder = continuedBy === owner.metadata.name ? undefined : names.job(continuedBy);
  const standsBack =
    holder && formerNameOf(holder) === owner.metadata.name && comesFirst(names, owner, holder);
  return standsBack ? undefined : holder;
}

/**
 * A rollback brings the old name back a moment before it deletes the new one. If the new job no longer has the annotation, the name is
 * free for other work, and waits only as long as a deploy takes.
 */
function continuedElsewhere(
  owner: LockedCronJob,
  names: Names,
  now: number,
): RenameWait | undefined {
  const { name } = owner.metadata;
  const claimant = names
    .claimants(name)
    .find((one) => claims(names, one, name) && !comesFirst(names, owner, one));
  const isRecent = now < createdAt(owner) + LONGEST_GAP_MS;
  const other = (claimant ?? (isRecent ? holderOf(owner, names, name) : undefined))?.metadata.name;
  if (other === undefined) return undefined;
  const otherwise = claimant
    ? `If this is other work, remove the annotation ${FORMERLY_ANNOTATION} from ${other}`
    : `If ${other} stays for ${LONGEST_GAP_MS / 60_000} minutes, this one begins as a new job`;
  const message = `no run starts, because ${other} continues the job of this name. When ${other} is deleted, this one goes on from there. ${otherwise}`;
  return { ok: isRecent, reason: Reason.ContinuedElsewhere, message };
}

function formerJobLasts(owner: LockedCronJob, names: Names, now: number): RenameWait | undefined {
  const waits = (what: string): RenameWait => ({
    ok: true,
    reason: Reason.AwaitsFormerJob,
    message: `no run starts until ${what}. Then this job continues it`,
  });
  const formerly = formerNameOf(owner);
  const old = formerly === undefined ? undefined : names.job(formerly);
  if (old !== undefined && comesFirst(names, old, owner)) {
    const { deletionTimestamp } = old.metadata;
    const isIdle = deletionTimestamp !== undefined || isSuspendedForGood(old, now);
    return {
      ...waits(`LockedCronJob ${formerly} is ${deletionTimestamp ? "gone" : "deleted"}`),
      ...(isIdle && { idleSince: parseTime(deletionTimestamp) }),
    };
  }
  for (const name of new Set([formerly, predecessorOf(owner, names)?.name])) {
    if (name === undefined || name === owner.metadata.name) continue;
    const job = names
      .jobs(name)
      .find(({ outcome, placeholder }) => (outcome ?? placeholder) === undefined);
    if (job !== undefined) {
      const wait = waits(`Job ${job.name} of the deleted ${name} has ended`);
      return { ...wait, idleSince: 0, busySince: job.startedAt };
    }
    // ORDER: while that Ledger exists, a replica with an old copy of its job can still claim 02:00 in it.
    const ledger = names.ledger(name);
    if (ledger !== undefined)
      return {
        ...waits(`the Ledger of the deleted ${name} is gone`),
        idleSince: 0,
        ...(ledger.runs.length === 0 && { leftOver: name }),
      };
  }
  return undefined;
}

/** Why a job that has no ledger must not get one yet; undefined if it may. */
export function renameWaitOf(
  owner: LockedCronJob,
  names: Names,
  now: number,
): RenameWait | undefined {
  if (hasHadLedger(owner)) return undefined;
  return (
    mistakeOf(owner, names) ??
    continuedElsewhere(owner, names, now) ??
    formerJobLasts(owner, names, now)
  );
}

export interface Predecessor {
  name: string;
  mark: Mark | undefined;
}

/** The job whose books are the newest, of this job's name or of its former one. Tokens begin at the clock, so they compare. */
export function predecessorOf(owner: LockedCronJob, names: Names): Predecessor | undefined {
  const { name: own } = owner.metadata;
  const formerly = nameToContinue(owner);
  const known = [own, formerly ?? []].flat().flatMap((name) => {
    const mark = names.mark(name);
    if (mark === undefined || holderOf(owner, names, name) !== undefined) return [];
    return { name: mark.continuedBy ?? name, mark };
  });
  const [first, second] = known;
  const newest = first && second && isLater(second.mark, first.mark) ? second : first;
  return newest ?? (formerly === undefined ? undefined : { name: formerly, mark: undefined });
}
