/** The connections to the sentinels of one group: to the listed ones, and to those that they lead to. */
import { checkServerIdentity, type ConnectionOptions } from "node:tls";
import type { Clock } from "../../../base/clock.ts";
import type { Login } from "../../options/options.ts";
import { connectSentinel, type Sentinel } from "./connect.ts";
import { type Members, NO_MEMBERS } from "./members.ts";
import type { Peer } from "./view.ts";
import type { Endpoint, SentinelTarget } from "../../options/node-config.ts";

export interface Group {
  readonly masterName: string;
  readonly listed: readonly Sentinel[];
  /** Further connections, each with the id that was announced for its address, if any. One that fails is dropped. */
  readonly found: Map<Sentinel, string | undefined>;
  /** By id. They outlast the listed addresses. */
  readonly announced: Map<string, Peer>;
  members: Members;
  /** @param id if the address was announced for it */
  add(endpoint: Endpoint, id?: string): Sentinel;
  /** A listed one stays. */
  drop(sentinel: Sentinel): void;
}

export function reachable<T extends Endpoint>(found: T, natMap: SentinelTarget["natMap"]): T {
  const mapped = natMap?.[`${found.host}:${found.port}`];
  if (mapped === undefined) return found;
  const colon = mapped.lastIndexOf(":");
  return { ...found, host: mapped.slice(0, colon), port: Number(mapped.slice(colon + 1)) };
}

/** Sentinels announce the addresses of their pods, while their certificates often have only the name of their Service. */
function alsoByListedNames({ access, sentinels }: SentinelTarget): Login {
  const { tls } = access;
  if (tls === undefined) return access;
  const check: typeof checkServerIdentity = (name, certificate) =>
    sentinels.some(({ host }) => checkServerIdentity(host, certificate) === undefined)
      ? undefined
      : checkServerIdentity(name, certificate);
  const options = (): ConnectionOptions => ({
    checkServerIdentity: check,
    ...(typeof tls === "function" ? tls() : tls),
  });
  return { ...access, tls: options };
}

export function openGroup(target: SentinelTarget, clock: Clock): Group {
  const { sentinels, access, masterName, natMap } = target;
  const peerAccess = alsoByListedNames(target);
  const found: Group["found"] = new Map();
  return {
    masterName,
    listed: sentinels.map((endpoint) => connectSentinel(endpoint, access, masterName, clock)),
    found,
    announced: new Map(),
    members: NO_MEMBERS,
    add(endpoint, id) {
      const sentinel =
        id === undefined
          ? connectSentinel(endpoint, access, masterName, clock)
          : connectSentinel(reachable(endpoint, natMap), peerAccess, masterName, clock);
      found.set(sentinel, id);
      return sentinel;
    },
    drop(sentinel) {
      if (found.delete(sentinel)) sentinel.close();
    },
  };
}
