/**
 * What this replica knows of the clusters of its fleet. Each replica writes a sign of life at each vote, and the answer has the
 * signs of all others. Pure, except for the clock.
 */
import { elapsedSince, type Stamp, type Clock } from "../../base/clock.ts";
import { nameOf, type Cluster } from "../../domain/fleet/state.ts";
import { createAnswers, type Answer, type Data } from "../paxos/answers.ts";
import { clusterOfSign, orderField, signPrefix, type Order } from "../names.ts";

/** Between two signs, ms. */
export const SIGN_MS = 10_000;
/** A cluster without a new sign for so long is silent, ms. */
export const SILENT_MS = 3 * SIGN_MS;
/** Each look at a LockedCronJob asks who lives. The answer stays the same for so long, ms. */
const SAME_MS = 1_000;
/** A cluster starts runs only if most votes had a sign of it within this time, ms. */
export const TRUST_MS = 45_000;

interface Lists {
  /** When they were made, monotonic, ms. */
  at: number;
  known: readonly Cluster[];
  live: readonly Cluster[];
  /** Those that live and may get new runs. */
  ready: readonly Cluster[];
}

export function createRoster(o: { cluster: Cluster; votes: readonly string[]; clock: Clock }) {
  const { clock } = o;
  const { add, ageOf, all, isOlder, needed, ofMost, problemWith } = createAnswers(o);
  /** Grows when most votes had no sign of this cluster for longer than TRUST_MS. */
  let session = 0;
  let last: Lists | undefined;

  /** How long ago the newest sign was sent that most votes have, ms. */
  function ageMs(): number {
    const monotonic = ofMost(({ sent }) => sent.monotonic, -Infinity);
    const wall = ofMost(({ sent }) => sent.wall, -Infinity);
    return elapsedSince({ monotonic, wall }, o.clock);
  }

  const clusters = () => new Set([o.cluster, ...clustersIn(all().map(({ data }) => data))]);

  /** What most votes have been told by a person. */
  function orderFor(cluster: Cluster): Order | undefined {
    const orders = all().map(({ data }) => data[orderField(nameOf(cluster))]);
    if (orders.filter((order) => order === "lost").length >= needed) return "lost";
    return orders.filter((order) => order !== undefined).length >= needed ? "drained" : undefined;
  }

  /** Those that no person has drained. */
  const inUse = (): Cluster[] => [...clusters()].filter((one) => orderFor(one) === undefined);

  /** For how long most votes have no new sign of the cluster, ms. */
  const silentMs = (cluster: Cluster): number =>
    ofMost((answer) => answer.at - Math.max(signAt(answer, cluster), answer.since), 0);

  /** While this replica gets no answers, it cannot tell that another cluster is silent. */
  function isLive(cluster: Cluster): boolean {
    const heardUntil = Math.max(...all().map(({ at }) => at)) + SIGN_MS;
    const since = Math.min(clock.monotonic(), heardUntil) - SILENT_MS;
    return cluster === o.cluster || all().some((answer) => signAt(answer, cluster) > since);
  }

  function lists(): Lists {
    const at = clock.monotonic();
    if (last !== undefined && at - last.at <= SAME_MS) return last;
    const known = [...clusters()].toSorted();
    const live = known.filter(isLive);
    const ready = inUse().filter((one) => live.includes(one));
    return (last = { at, known, live, ready });
  }

  return {
    problemWith,
    orderFor,
    isOlder,
    /** `lockedcron fleet join` relies on it: it stops the votes, and waits before it copies registers. */
    isStale: (vote: string): boolean => ageOf(vote) > TRUST_MS,
    answered(vote: string, answer: Pick<Answer, "data" | "version">, sent: Stamp): void {
      if (ageMs() > TRUST_MS) session += 1;
      add(vote, answer, sent);
      last = undefined;
    },
    /** The same as long as most votes had a sign of this cluster all the time; undefined while they have none. */
    session: (): number | undefined => (ageMs() <= TRUST_MS ? session : undefined),
    signs: () => signsIn(all()),
    known: (): readonly Cluster[] => lists().known,
    live: (): readonly Cluster[] => lists().live,
    ready: (): readonly Cluster[] => lists().ready,
    silentMs,
    /** A live cluster has its name: it was built again. */
    isReplaced: (cluster: Cluster): boolean =>
      [...clusters()].some(
        (one) => one !== cluster && nameOf(one) === nameOf(cluster) && isLive(one),
      ),
    /** For how long each cluster in use is silent, by name, seconds. Empty while this replica does not hear of the others. */
    silence: () => silenceOf(ageMs() > TRUST_MS ? [] : inUse(), silentMs),
  };
}

function silenceOf(
  clusters: readonly Cluster[],
  silentMs: (cluster: Cluster) => number,
): ReadonlyMap<string, number> {
  const longestFirst = clusters
    .map((cluster) => [nameOf(cluster), silentMs(cluster) / 1000] as const)
    .toSorted(([, a], [, b]) => b - a);
  // A cluster that was built again has the name of the one before. The last entry counts, and that is the live one.
  return new Map(longestFirst);
}

/** Those at all votes, the newest last. */
const signsIn = (answers: readonly Answer[]): (readonly [field: string, sign: number])[] =>
  answers
    .flatMap(({ data }) => Object.entries(data))
    .filter(([field]) => clusterOfSign(field) !== undefined)
    .map(([field, sign]) => [field, Number(sign)] as const)
    .toSorted(([, a], [, b]) => a - b);

/** All that have given a sign. */
export function clustersIn(answers: readonly Data[]): Set<Cluster> {
  const fields = answers.flatMap((data) => Object.keys(data));
  return new Set(fields.map(clusterOfSign).filter((cluster) => cluster !== undefined));
}

/** When this vote had a new sign of the cluster, monotonic, ms. */
function signAt({ newSince }: Answer, cluster: Cluster): number {
  const own = Array.from(newSince).filter(([field]) => field.startsWith(signPrefix(cluster)));
  return Math.max(-Infinity, ...own.map(([, at]) => at));
}

export type Roster = ReturnType<typeof createRoster>;
