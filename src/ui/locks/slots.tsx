/** Who holds the slots of each semaphore, and who is next. */
import { keyOf, splitKey, type Key } from "../../api/names.ts";
import {
  MOST_WAITERS,
  placeText,
  slotsIn,
  type SlotsView,
  type SlotUser,
} from "../../client/facts/slots.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { ledgerOf, useCluster } from "../cluster/cluster.ts";
import { Mark } from "../parts/mark.tsx";
import type { State } from "../runs/runs.ts";
import { toJob } from "../address.ts";

/** @param only the names of the semaphores to show. Default: all that a run holds or waits for */
export function Slots({ only }: { only?: readonly string[] }) {
  const { jobs, ledgers } = useCluster();
  const records = ledgers.found.value.objects;
  const users = [...jobs.found.value.objects.values()].filter(({ spec }) => spec.lock?.semaphores);
  const known = users.flatMap((object): [Key, Ledger][] => {
    const ledger = ledgerOf(object, records);
    return ledger ? [[keyOf(object.metadata.namespace, object.metadata.name), ledger]] : [];
  });
  const views = slotsIn(known).filter(({ name }) => only?.includes(name) !== false);
  return views.map((view) => <Semaphore key={view.name} view={view} />);
}

function Semaphore({ view: { name, holders, waiters } }: { view: SlotsView }) {
  const more = waiters.length - MOST_WAITERS;
  return (
    <section>
      <h2>Semaphore {name}</h2>
      <ul class="slots">
        {holders.map((user) => (
          <User key={user.slot} user={user} state="Running" what={`holds slot ${user.slot}`} />
        ))}
        {waiters.slice(0, MOST_WAITERS).map((user, i) => (
          <User
            key={`${user.key} ${user.job}`}
            user={user}
            state="Waiting"
            what={`waits, ${placeText(i)}`}
          />
        ))}
        {more > 0 && <li class="quiet">{more} more wait.</li>}
      </ul>
    </section>
  );
}

function User({ user: { key, job }, state, what }: { user: SlotUser; state: State; what: string }) {
  return (
    <li>
      <Mark state={state} /> <a href={toJob(splitKey(key), job)}>{key}</a> {what}
    </li>
  );
}
