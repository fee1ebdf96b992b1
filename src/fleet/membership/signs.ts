/** Writes the signs of life of this replica, and reads those of the others from the answers. */
import { stampOf, type Clock } from "../../base/clock.ts";
import type { Cluster } from "../../domain/fleet/state.ts";
import { hasReason, isKubeError, resources, type KubeClient } from "../../kube/index.ts";
import type { Answer, Data } from "../paxos/answers.ts";
import { clusterOfSign, installationPrefix, MEMBERS, SIGN, VOTES } from "../names.ts";
import { majorityOf } from "../paxos/poll.ts";
import type { Roster } from "./roster.ts";

/** A process that has given no sign for so long is gone, ms. */
const GONE_MS = 600_000;
/** And a cluster after this time, ms. */
const FORGET_MS = 30 * 86_400_000;

export interface VotingServer {
  name: string;
  client: KubeClient;
}

export interface Signs {
  /** Gives a sign at each vote. Resolves when all have answered, or failed. */
  round(): Promise<void>;
  /** Most votes counted in the last round. */
  isConnected(): boolean;
  /** The newest sign of each other process of this installation. */
  ofPeers(): Map<string, number>;
  /** The vote has not answered a request. It may have been restored from a backup since. */
  lost(vote: string): void;
  /** Resolves when the vote may be used; rejects with the reason why not. */
  ready(vote: string): Promise<void>;
}

export function createSigns(o: {
  cluster: Cluster;
  /** Unique. */
  process: string;
  watchNamespaces: readonly string[];
  votes: readonly VotingServer[];
  roster: Roster;
  clock: Clock;
  /** undefined: it answers. */
  onVote(name: string, error: unknown): void;
}): Signs {
  const { roster, clock } = o;
  const prefix = installationPrefix(o.cluster, o.watchNamespaces);
  const own = `${prefix}${o.process.replaceAll("/", "_")}`;
  /** These need a new sign before they are used again. */
  const lost = new Set(o.votes.map(({ name }) => name));
  const underWay = new Map<VotingServer, Promise<void>>();
  const writeSign = createSignWriter(own);
  let newest = 0;
  let isConnected = true;

  /**
   * ORDER: one at a time at each vote. Answers in another order would look like those of a restored vote. All who need the vote
   * share one sign.
   */
  function sign(vote: VotingServer): Promise<void> {
    const signing = underWay.get(vote) ?? signOnce(vote).finally(() => underWay.delete(vote));
    underWay.set(vote, signing);
    return signing;
  }

  async function signOnce(vote: VotingServer): Promise<void> {
    const { name, client } = vote;
    const sent = stampOf(clock);
    newest = Math.max(newest + 1, sent.wall);
    const answer = await writeSign(vote, `${newest}`);
    // ORDER: what it has forgotten must not decide anything, so it stops counting for all clusters.
    const isOlder = roster.isOlder(name, answer);
    roster.answered(name, isOlder ? await write(client, { [VOTES]: null }) : answer, sent);
    lost.delete(name);
    const gone = goneIn(answer.data, clock.now());
    if (gone.length > 0) {
      await write(client, Object.fromEntries(gone.map((field) => [field, null])));
    }
  }

  return {
    async round() {
      const all = o.votes.map(async (vote) => {
        try {
          await sign(vote);
          o.onVote(vote.name, undefined);
          return roster.problemWith(vote.name) === undefined;
        } catch (error) {
          lost.add(vote.name);
          o.onVote(vote.name, error);
          return false;
        }
      });
      const counting = (await Promise.all(all)).filter((counts) => counts).length;
      isConnected = counting >= majorityOf(o.votes.length);
    },
    isConnected: () => isConnected,
    ofPeers() {
      const signs = roster
        .signs()
        .filter(([field]) => !field.startsWith(own) && field.startsWith(prefix));
      return new Map(
        signs.map(([field, sign]) => [field.slice(prefix.length).replaceAll("_", "/"), sign]),
      );
    },
    lost: (name) => void lost.add(name),
    async ready(name) {
      const vote = o.votes.find((one) => one.name === name);
      if (vote !== undefined && (lost.has(name) || roster.isStale(name))) await sign(vote);
      const problem = roster.problemWith(name);
      if (problem !== undefined) throw new Error(problem);
    },
  };
}

/** A sign without an answer may still arrive. Over a newer one it would look like a restore. So the next ones get another field. */
function createSignWriter(own: string) {
  const unanswered = new Map<string, number>();
  return async ({ name, client }: VotingServer, sign: string): ReturnType<typeof write> => {
    const count = unanswered.get(name) ?? 0;
    try {
      return await write(client, { [count === 0 ? own : `${own}-${count}`]: sign });
    } catch (error) {
      if (!isKubeError(error) || error.outcome === "unknown") unanswered.set(name, count + 1);
      throw error;
    }
  };
}

async function write(
  client: KubeClient,
  data: Record<string, string | null>,
): Promise<Pick<Answer, "data" | "version">> {
  const patch = { type: "merge", body: { data } } as const;
  try {
    const object = await client.patch(resources.configMaps, MEMBERS, patch);
    return { data: object.data ?? {}, version: Number(object.metadata.resourceVersion) };
  } catch (error) {
    // It has not joined the fleet, or was built again.
    if (hasReason(error, "NotFound")) return { data: {}, version: 0 };
    throw error;
  }
}

/** The signs of processes that ended. The newest one of each cluster stays: it tells since when the cluster is silent. */
function goneIn(data: Data, now: number): string[] {
  const signs = Object.entries(data).filter(([field]) => field.startsWith(SIGN));
  const newest = new Map<string, number>();
  const clusterOf = (field: string): string => clusterOfSign(field) ?? "";
  for (const [field, value] of signs) {
    const cluster = clusterOf(field);
    newest.set(cluster, Math.max(newest.get(cluster) ?? 0, Number(value)));
  }
  return signs
    .filter(([field, value]) => {
      const isNewest = newest.get(clusterOf(field)) === Number(value);
      return Number(value) < now - (isNewest ? FORGET_MS : GONE_MS);
    })
    .map(([field]) => field);
}
