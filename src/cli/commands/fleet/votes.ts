/** The votes of a fleet, and what each of them has: the ConfigMap `members`, and the registers. */
import { KubeConfig } from "@kubernetes/client-node";
import { systemClock } from "../../../base/clock.ts";
import type { Key } from "../../../api/names.ts";
import type { ConfigMap } from "../../../api/types.ts";
import type { FleetState } from "../../../domain/fleet/state.ts";
import { FLEET_NAMESPACE, keyOfRegister, MEMBERS } from "../../../fleet/names.ts";
import type { Stored } from "../../../fleet/paxos/copies.ts";
import type { Data } from "../../../fleet/paxos/answers.ts";
import type { VotingServer } from "../../../fleet/membership/signs.ts";
import { storedIn } from "../../../fleet/paxos/vote.ts";
import { createKubeClient, withProxies, hasReason, undefinedIfGone } from "../../../kube/index.ts";
import { createSkewMeter } from "../../../kube/transport/clock-skew.ts";
import { resources } from "../../../kube/kinds.ts";
import { explain } from "../../framework/command.ts";

/** How long people wait for a vote that does not answer, ms. */
export const ANSWER_MS = 5_000;

export interface Vote extends VotingServer, AsyncDisposable {
  /** How far our clock is ahead of that of its API server, ms. 0 below a second. */
  skewMs(): number;
}

/**
 * @param kubeconfig in which each context is a vote
 * @param env names the proxies
 */
export function openVotes(
  kubeconfig: string,
  timeoutMs: number,
  env: NodeJS.ProcessEnv = process.env,
): Vote[] {
  const contextIn = (name?: string): KubeConfig => {
    const config = new KubeConfig();
    config.loadFromString(kubeconfig);
    if (name !== undefined) config.setCurrentContext(name);
    return withProxies(config, env);
  };
  return contextIn()
    .getContexts()
    .map(({ name }) => {
      const skew = createSkewMeter(systemClock);
      const client = createKubeClient({
        config: () => contextIn(name),
        userAgent: "lockedcron-cli",
        timeoutMs,
        onServerTime: skew.observe,
      });
      const close = () => client[Symbol.asyncDispose]();
      return { name, client, skewMs: skew.skewMs, [Symbol.asyncDispose]: close };
    });
}

/** What a vote says of the fleet. */
export interface Members {
  data: Data;
  metadata?: ConfigMap["metadata"];
  /** undefined: it says nothing yet. */
  version?: string | undefined;
}

export async function readMembers({ client }: Vote): Promise<Members> {
  const found = await undefinedIfGone(client.get(resources.configMaps, MEMBERS));
  if (found === undefined) return { data: {} };
  const { metadata, data = {} } = found;
  return { data, metadata, version: metadata.resourceVersion };
}

export const membersOf = async (vote: Vote): Promise<Data> => (await readMembers(vote)).data;

/** As membersOf, of each vote that answers. */
export async function answeredMembers(votes: readonly Vote[]): Promise<Data[]> {
  const answers = await Promise.allSettled(votes.map(membersOf));
  return answers.flatMap((answer) => (answer.status === "fulfilled" ? [answer.value] : []));
}

/** @returns the new version; undefined when a replica has written in between */
export async function writeMembers(
  { client }: Vote,
  { data, metadata, version }: Members,
): Promise<string | undefined> {
  const object = { metadata: { ...MEMBERS, ...metadata }, data } as ConfigMap;
  const write = version === undefined ? client.create : client.update;
  try {
    return (await write(resources.configMaps, object)).metadata.resourceVersion;
  } catch (error) {
    if (hasReason(error, "Conflict", "AlreadyExists")) return undefined;
    throw error;
  }
}

export const BUSY =
  "another lockedcron fleet join has changed it. Repeat this command when that one has ended";

/** @param change returns undefined when the vote is not as it should be */
export function editMembers(vote: Vote, change: (data: Data) => Data | undefined): Promise<void> {
  return atVote(vote.name, async () => {
    for (;;) {
      const members = await readMembers(vote);
      const data = change(members.data);
      if (data === undefined) throw new Error(BUSY);
      if (data === members.data) return;
      if ((await writeMembers(vote, { ...members, data })) !== undefined) return;
    }
  });
}

/** All registers, as one vote has them. */
export type StoredRegisters = ReadonlyMap<Key, Stored<FleetState>>;

export const registersIn = (objects: readonly ConfigMap[]): StoredRegisters =>
  new Map(
    objects.flatMap((object) => {
      const key = keyOfRegister(object.metadata.name);
      return key === undefined ? [] : [[key, storedIn(object)] as const];
    }),
  );

export async function registersOf({ client }: Vote): Promise<StoredRegisters> {
  return registersIn(
    (await client.list(resources.configMaps, { namespace: FLEET_NAMESPACE })).items,
  );
}

/** Says in which vote the work failed. */
export async function atVote<T>(name: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw new Error(`voter ${name}: ${explain(error)}`, { cause: error });
  }
}

/** The answers of all, in their order. */
export const ofEach = <V extends { name: string }, T>(
  votes: readonly V[],
  read: (vote: V) => Promise<T>,
): Promise<T[]> => Promise.all(votes.map((vote) => atVote(vote.name, () => read(vote))));
