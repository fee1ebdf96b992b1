/** Finds the job whose books a new ledger continues, by live reads. */
import type { Ledger } from "../../domain/formats/ledger.ts";
import { isJobName, keyOf, splitKey, type Key } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { ledgerOf } from "../../domain/decide/types.ts";
import { formerNameOf } from "../../domain/objects/formerly.ts";
import {
  predecessorOf,
  renameWaitOf,
  type Predecessor,
  type RenameWait,
} from "../../domain/restore/rename.ts";
import type { Context, Needs } from "../context/context.ts";

type Reads = Needs<"names" | "owners" | "ledgers" | "marks">;

/** By the caches. */
export const renameWaitFor = (
  { names, correctedClock }: Pick<Context, "names" | "correctedClock">,
  key: Key,
  owner: LockedCronJob | undefined,
  ledger: Ledger | undefined,
): RenameWait | undefined =>
  owner && !ledger ? renameWaitOf(owner, names.beside(key), correctedClock.now()) : undefined;

/** @returns a text if the job has to wait. ORDER: after the checkpoint of its own name was recalled */
export async function readPredecessor(
  context: Reads,
  key: Key,
  owner: LockedCronJob,
): Promise<Predecessor | string | undefined> {
  const near = (name: string): Key => keyOf(splitKey(key).namespace, name);
  const cached = context.names.beside(key);
  const formerly = [formerNameOf(owner) ?? []].flat().filter(isJobName);
  for (const name of formerly) await context.marks.recall(near(name));
  const holders = [owner.metadata.name, ...formerly].flatMap(
    (name) => cached.mark(name)?.continuedBy ?? [],
  );
  const live = new Map<string, LockedCronJob | undefined>();
  for (const name of new Set([...formerly, ...holders])) {
    live.set(name, await context.owners.read(near(name)));
    await context.ledgers.read(near(name));
  }
  const names = {
    ...cached,
    job: (name: string) => (live.has(name) ? live.get(name) : cached.job(name)),
  };
  const wait = renameWaitOf(owner, names, context.correctedClock.now());
  if (wait?.leftOver !== undefined) await handToCollector(context, near(wait.leftOver));
  return wait?.message ?? predecessorOf(owner, names);
}

/** With its deleted owner, the garbage collector removes the Ledger, and each replica then keeps its last version as a checkpoint. */
async function handToCollector({ ledgers }: Reads, key: Key): Promise<void> {
  const record = ledgers.cached(key);
  const ledger = record && ledgerOf({ ledger: record.contents });
  if (record === undefined || ledger === undefined || record.ownedUntil !== undefined) return;
  const owner = { metadata: { ...splitKey(key), uid: ledger.owner } } as LockedCronJob;
  await ledgers.write(record, ledger, owner);
}
