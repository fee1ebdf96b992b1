/** The slots of semaphores as a table, for `status` and `locks`. */
import { keyOf, type Key } from "../../api/names.ts";
import type { LockedCronJob, StoredRecord } from "../../api/types.ts";
import { MOST_WAITERS, placeText, slotsIn, type SlotsView } from "../../client/facts/slots.ts";
import { parseLedger } from "../../domain/formats/ledger-json.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { semaphoresOf } from "../../domain/ledger/lock-terms.ts";
import { hasReason } from "../../kube/errors.ts";
import type { KubeClient } from "../../kube/verbs.ts";
import { ledgers, listIn } from "./cluster.ts";

export const SLOTS_HEAD = ["SEMAPHORE", "STATE", "JOB", "LOCKEDCRONJOB"];

export function slotsOfRecords(records: readonly StoredRecord[]): SlotsView[] {
  return slotsIn(
    records.flatMap(({ metadata, spec }): [Key, Ledger][] => {
      const parsed = parseLedger(spec.contents);
      return parsed.ok ? [[keyOf(metadata.namespace, metadata.name), parsed.ledger]] : [];
    }),
  );
}

/** @param own the runs of this LockedCronJob are named, however far back they are */
export function slotRows({ name, holders, waiters }: SlotsView, own?: Key): string[][] {
  const named = waiters.flatMap(({ key, job }, i) =>
    i < MOST_WAITERS || key === own ? [[name, `waits, ${placeText(i)}`, job, key]] : [],
  );
  const more = waiters.length - named.length;
  return [
    ...holders.map(({ slot, job, key }) => [name, `holds slot ${slot}`, job, key]),
    ...named,
    ...(more > 0 ? [[name, `${more} more wait`, "-", "-"]] : []),
  ];
}

/** The rows of each semaphore of a job. A person who may not read all Ledgers gets those of its namespace, or none. */
export async function readSlotRows(client: KubeClient, object: LockedCronJob): Promise<string[][]> {
  const { namespace, name } = object.metadata;
  const semaphores = semaphoresOf(object);
  for (const place of semaphores.length === 0 ? [] : [undefined, namespace]) {
    try {
      const all = slotsOfRecords(await listIn(client, ledgers, [place], {}));
      const isPart =
        place !== undefined && semaphores.some((one) => !one.name.startsWith(`${namespace}/`));
      const rows = semaphores.flatMap((semaphore) => {
        const view = all.find((one) => one.name === semaphore.name);
        return view === undefined
          ? [[semaphore.name, "free", "-", "-"]]
          : slotRows(view, keyOf(namespace, name));
      });
      return isPart
        ? [...rows, ["-", "you may not see the runs of other namespaces", "-", "-"]]
        : rows;
    } catch (error) {
      if (!hasReason(error, "Forbidden")) throw error;
    }
  }
  return [];
}
