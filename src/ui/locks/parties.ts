/** Who holds which mutex, and which run waits for which. Pure. */
import { keyOf, type Key } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob, StoredRecord } from "../../api/types.ts";
import { conditionOf } from "../../domain/objects/conditions.ts";
import { EMPTY_HISTORY } from "../../domain/formats/history.ts";
import { activeRuns } from "../../domain/ledger/ledger.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import type { Run as LedgerRun } from "../../domain/formats/run.ts";
import { holderOf, holderText, parseHolder } from "../../domain/ledger/lock-terms.ts";
import { queueOf } from "../../domain/ledger/slots.ts";
import { runsOf, type Run } from "../runs/runs.ts";

/** A LockedCronJob with active runs. */
export interface Active {
  readonly object: LockedCronJob;
  /** undefined for users who may not read it. */
  readonly ledger: Ledger | undefined;
}

export interface Mutex {
  /** `namespace/name`. */
  readonly name: string;
  /** Since when its holder has it, ms. */
  readonly since: number;
}

export interface Wait {
  /** undefined: for the end of the run before. */
  readonly mutex?: string;
  /** ms */
  readonly since: number;
  /** When it gives up, ms. */
  readonly until?: number;
  /** What the operator says of it. */
  readonly message: string;
}

/** A run that holds or wants something. */
export interface Party {
  readonly id: string;
  /** undefined: no operator wrote the name of this holder. */
  readonly key: Key | undefined;
  readonly title: string;
  /** undefined when its ledger does not have it. */
  readonly run: Run | undefined;
  /** spec.lock.atLeastSeconds keeps its locks until then, ms. */
  readonly keptUntil?: number | undefined;
  readonly holds: Mutex[];
  readonly wait?: Wait;
  /** Those that wait for it, the longest first. */
  readonly behind: Party[];
}

export interface Parties {
  readonly all: readonly Party[];
  /**
   * Those at the beginning of a queue. They wait for no other one that is known. The queue in which a run has waited longest comes
   * first.
   */
  readonly first: readonly Party[];
}

export function partiesOf(
  active: Iterable<Active>,
  mutexes: ReadonlyMap<string, StoredRecord>,
  now: number,
): Parties {
  const all = new Map(Array.from(active).flatMap((one) => runsIn(one, now)));
  /** By the queue. Of a semaphore it is one of the holders. */
  const holders = new Map<string, string>();
  for (const [name, { spec, metadata }] of mutexes) {
    if (spec.holder === undefined) continue;
    holders.set(queueOf(name), spec.holder);
    const holder = all.get(spec.holder) ?? strangerOf(spec.holder);
    all.set(holder.id, holder);
    holder.holds.push({ name, since: Date.parse(spec.since ?? metadata.creationTimestamp) });
  }
  const blockerOf = ({ id, key, wait }: Party): Party | undefined => {
    if (wait === undefined) return undefined;
    const holder = holders.get(wait.mutex ?? "");
    // Runs of one LockedCronJob go one after the other.
    const before = [...all.values()].find((one) => one.key === key);
    const found = holder === undefined ? before : all.get(holder);
    return found?.id === id ? undefined : found;
  };
  const first: Party[] = [];
  const byAge = [...all.values()].toSorted((a, b) => sinceOf(a) - sinceOf(b));
  for (const party of byAge) {
    const blocker = blockerOf(party);
    if (blocker === undefined) first.push(party);
    else blocker.behind.push(party);
  }
  const matters = ({ wait, behind }: Party): boolean => wait !== undefined || behind.length > 0;
  const worstFirst = first.filter(matters).toSorted((a, b) => oldestWait(a) - oldestWait(b));
  return { all: byAge, first: worstFirst };
}

/** Since when it holds or waits, ms. */
export function sinceOf({ wait, holds, run }: Party): number {
  return wait?.since ?? run?.startedAt ?? holds[0]?.since ?? run?.tick ?? 0;
}

/** Since when something has waited for this one, or in it, ms. */
export const oldestWait = (party: Party): number =>
  Math.min(
    party.wait === undefined ? Infinity : sinceOf(party),
    ...party.behind.map((one) => oldestWait(one)),
  );

/** The next run is due, and the one before it still runs. */
const AFTER_ANOTHER: readonly string[] = [
  Reason.JobAlreadyActive,
  Reason.AtLeastKept,
  Reason.LaunchInProgress,
  Reason.Replaced,
];

function runsIn({ object, ledger }: Active, now: number): [id: string, party: Party][] {
  const { namespace, name } = object.metadata;
  const key = keyOf(namespace, name);
  const shared = { key, title: key };
  if (ledger === undefined) {
    const busy = conditionOf(object, "MutexesAvailable");
    if (busy?.status !== "False") return [];
    const wait = { since: Date.parse(busy.lastTransitionTime), message: busy.message };
    return [[key, { ...shared, id: key, run: undefined, holds: [], behind: [], wait }]];
  }
  const runs = runsOf({ object, ledger, history: EMPTY_HISTORY }, now);
  const parties = activeRuns(ledger).map((run): Party => {
    const wait = waitOf(run);
    return {
      ...shared,
      id: holderOf(key, run.lockValue),
      run: runs.findLast(({ job }) => job === run.jobName),
      keptUntil: run.keptUntil,
      holds: [],
      behind: [],
      ...(wait !== undefined && { wait }),
    };
  });
  const next = runs.find(
    ({ state, reason }) => state === "Waiting" && AFTER_ANOTHER.includes(reason),
  );
  if (next !== undefined && parties.length > 0) {
    const wait = { since: next.tick, message: next.message ?? "" };
    parties.push({ ...shared, id: `${key} next`, run: next, holds: [], behind: [], wait });
  }
  return parties.map((party) => [party.id, party]);
}

function waitOf({ waiting }: LedgerRun): Wait | undefined {
  if (waiting === undefined) return undefined;
  const { since, until, on } = waiting;
  return { since, until, message: on?.message ?? "", ...(on !== undefined && { mutex: on.mutex }) };
}

/** A holder whose ledger does not have the run, or that another program wrote. */
function strangerOf(holder: string): Party {
  const key = parseHolder(holder)?.key;
  return { id: holder, key, title: holderText(holder), run: undefined, holds: [], behind: [] };
}
