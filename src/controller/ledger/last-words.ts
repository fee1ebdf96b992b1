/** Tells of books that no job continues: those of a deleted job, and those that an annotation names too late. */
import { API_VERSION, FORMERLY_ANNOTATION, KIND, splitKey, type Key } from "../../api/names.ts";
import { EventReason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { isAlive } from "../../domain/decide/types.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { formerNameOf } from "../../domain/objects/formerly.ts";
import { rankOf } from "../../domain/replicas/election.ts";
import { rfc3339 } from "../../base/text.ts";
import { countOf, lastOf, openAt } from "../../domain/ledger/open-times.ts";
import { workUnderWay } from "../../domain/ledger/retries.ts";
import type { Context } from "../context/context.ts";

type Parts = Pick<Context, "owners" | "names" | "members" | "replica" | "events" | "history">;

const ranksFirst = ({ replica, members }: Parts, key: Key): boolean =>
  rankOf(replica, members.live(splitKey(key).namespace), key) === 0;

/** A Ledger was deleted, which mostly follows the deletion of its job. Never rejects. @param ledger its last version */
export async function tellOfDeletion(parts: Parts, key: Key, ledger: Ledger): Promise<void> {
  if (!ranksFirst(parts, key)) return;
  // The History gets the runs in batches, and outlives the job.
  if (ledger.past !== undefined) parts.history.add(key, ledger);
  const undone = undoneText(ledger);
  if (undone === undefined) return;
  const [{ namespace, name }, names] = [splitKey(key), parts.names.beside(key)];
  const heirs = [...names.claimants(name), ...(ledger.formerNames ?? []).map(names.job)];
  if (heirs.some((heir) => isAlive(heir) && names.ledger(heir.metadata.name) === undefined)) return;
  // The watch of the jobs may be behind that of the ledgers.
  if (isAlive(await parts.owners.read(key).catch(() => parts.owners.cached(key)))) return;
  const gone = {
    apiVersion: API_VERSION,
    kind: KIND,
    metadata: { namespace, name, uid: ledger.owner },
  };
  const message = `It was deleted, and ${undone}. A new job of this name takes them over, and so does one with the annotation ${FORMERLY_ANNOTATION}: ${name}`;
  parts.events.event(gone as LockedCronJob, "Warning", EventReason.DeletedUnfinished, message);
}

/** An event has room for so many ranges. */
const MOST_LISTED = 8;

/** undefined if no time is open or under way. */
function undoneText(ledger: Ledger): string | undefined {
  const { ranges = [], unknown } = ledger.openTimes ?? {};
  const active = workUnderWay(ledger).filter(({ tick }) => !openAt(ledger.openTimes, tick));
  const spans = [
    ...(unknown ? [[unknown.first, unknown.last]] : []),
    ...ranges.map((range) => [range.first, lastOf(range)]),
    ...active.map(({ tick }) => [tick]),
  ].map((ends) => [...new Set(ends)].map((tick) => rfc3339(tick)).join(" to "));
  const count = countOf(ranges) + (unknown?.count ?? 0) + active.length;
  if (count === 0) return undefined;
  const listed = [
    ...(spans.length > MOST_LISTED ? ["earlier ones"] : []),
    ...spans.slice(-MOST_LISTED),
  ];
  return `${count === 1 ? "1 run is" : `${count} runs are`} not done: ${listed.join(", ")}`;
}

/** The annotation of this job has just changed. */
export function tellIfTooLate(parts: Parts, key: Key): void {
  const owner = parts.owners.cached(key);
  const formerly = owner && formerNameOf(owner);
  if (owner === undefined || formerly === undefined || !ranksFirst(parts, key)) return;
  const ledger = parts.names.beside(key).ledger(owner.metadata.name);
  if (ledger?.owner !== owner.metadata.uid || ledger.formerNames?.includes(formerly)) return;
  const message = `The annotation ${FORMERLY_ANNOTATION} has no effect, because this job has begun without it. Delete the old job ${formerly} if it exists, and backfill here what it has not done`;
  parts.events.event(owner, "Warning", EventReason.RenameIgnored, message);
}
