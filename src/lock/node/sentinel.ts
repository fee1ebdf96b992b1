import type { Clock } from "../../base/clock.ts";
import { deferred } from "../deferred.ts";
import type { Login } from "../options/options.ts";
import { quorumOf } from "../quorum.ts";
import { dial, discard, type Endpoint, type Line } from "./dial.ts";
import { NodeError } from "./reasons.ts";
import { type Limit, within } from "./within.ts";

/** A master that Redis Sentinel manages. It is one node, wherever it runs at the moment. */
export interface SentinelTarget {
  readonly sentinels: readonly Endpoint[];
  readonly masterName: string;
  readonly access: Login;
  /** Addresses that Sentinel reports → addresses that can be reached, as "host:port". */
  readonly natMap?: Readonly<Record<string, string>>;
}

/** The server that is the master now. */
export interface Master extends Endpoint {
  /** Changes with each failover. '-' without Sentinel. */
  readonly epoch: string;
}

/**
 * For so long after the sentinels named a master, its votes count, milliseconds. The next master waits for this time, too. So
 * votes of the two never count together.
 */
export const TRUST_MS = 5_000;

/** Finds the master of one node, again and again. */
export interface Locator {
  /** @throws NodeError NOMASTER when the sentinels do not know the name, SENTINEL when no majority agrees */
  locate(limit: Limit): Promise<Master>;
  close(): void;
}

/** These errors need another configuration, ours or that of the sentinels. */
const REFUSED = /^(WRONGPASS|NOAUTH|NOPERM|PASSWORDFILE|TLSFILE)$/;

/** SENTINEL MASTER answers pairs of names and values. */
function masterOf(answer: unknown): Master | undefined {
  const words = Array.isArray(answer) ? (answer as unknown[]).map(String) : [];
  const field = (name: string) => {
    const at = words.findIndex((word, i) => i % 2 === 0 && word === name);
    return at < 0 ? undefined : words[at + 1];
  };
  const [host, port] = [field("ip"), Number(field("port"))];
  if (host === undefined || !Number.isInteger(port)) return undefined;
  // This sentinel names the new epoch already, and the old master still.
  if (field("flags")?.includes("failover_in_progress") === true) return undefined;
  return { host, port, epoch: field("config-epoch") ?? "0" };
}

interface Sentinel {
  /** ORDER: each call sends its own question, because TRUST_MS counts from before the call. */
  ask(limit: Limit): Promise<Master>;
  /** Address and port of the open connection. */
  peer(): string | undefined;
  close(): void;
}

/** So often the name of a connected sentinel is looked up again, ms. It may be connected to one of another group. */
const NAME_CHECK_MS = 30_000;

/** The connection stays open, so that a master is confirmed without DNS. */
function connectSentinel(
  endpoint: Endpoint,
  { access, masterName }: SentinelTarget,
  clock: Clock,
): Sentinel {
  let open: Line | undefined;
  let opening: Promise<Line> | undefined;
  let checkedAt = 0;
  const question = (client: Line["client"]): Promise<unknown> =>
    client.call("SENTINEL", "MASTER", masterName);

  async function connect(limit: Limit): Promise<Line> {
    try {
      // Some refusals, as of a client certificate, come only with the first command.
      const { line } = await dial(endpoint, access, limit, question);
      // close() may have come too early to find the connection.
      if (limit.signal.aborted) discard(line.client);
      open = line;
      checkedAt = clock.monotonic();
      return line;
    } finally {
      opening = undefined;
    }
  }

  async function call(line: Line, limit: Limit): Promise<unknown> {
    try {
      return await within(question(line.client), limit);
    } catch (error) {
      discard(line.client);
      if (open === line) open = undefined;
      const { reason, message } = line.explain(error);
      throw new NodeError(reason, message);
    }
  }

  async function checkName(line: Line): Promise<void> {
    checkedAt = clock.monotonic();
    if (await line.hasMoved()) discard(line.client);
  }

  return {
    async ask(limit) {
      if (open && clock.monotonic() - checkedAt >= NAME_CHECK_MS) void checkName(open);
      // A sentinel that is slow for a moment keeps its connection. If that has ended, a new one may work.
      const patient = { ...limit, timeoutMs: Math.max(limit.timeoutMs, TRUST_MS) };
      const answer =
        (open && (await call(open, patient).catch(() => undefined))) ??
        (await call(open ?? (await (opening ??= connect(limit))), limit));
      const master = masterOf(answer);
      if (master !== undefined) return master;
      throw new NodeError("SENTINEL", "it names no master at the moment");
    },
    peer: () => open && `${open.client.stream.remoteAddress}:${open.client.stream.remotePort}`,
    close: () => open && discard(open.client),
  };
}

export function connectSentinels(target: SentinelTarget, clock: Clock): Locator {
  const sentinels = target.sentinels.map((endpoint) => connectSentinel(endpoint, target, clock));
  return {
    locate(limit) {
      // An old answer of DNS may have led two names to one sentinel, which must not go on counting twice.
      const peers = sentinels.map((sentinel) => sentinel.peer());
      for (const [i, peer] of peers.entries()) {
        if (peers.indexOf(peer) !== peers.lastIndexOf(peer)) sentinels[i]?.close();
      }
      return masterOfMajority(sentinels, target, limit);
    },
    close: () => sentinels.forEach((sentinel) => sentinel.close()),
  };
}

/**
 * Two majorities have a common sentinel, and a sentinel does not return to an older epoch. So once a new master was found here,
 * no client finds the old one again.
 */
function masterOfMajority(
  sentinels: readonly Sentinel[],
  target: SentinelTarget,
  limit: Limit,
): Promise<Master> {
  const { promise, resolve, reject } = deferred<Master>();
  const votes = new Map<string, number>();
  const errors: NodeError[] = [];
  let open = sentinels.length;
  const settle = () => {
    open -= 1;
    if (open === 0) reject(noMaster(target, errors, votes.size > 0));
  };
  for (const [i, sentinel] of sentinels.entries()) {
    sentinel
      .ask(limit)
      .then(
        (master) => {
          const name = `${master.host}:${master.port} ${master.epoch}`;
          const count = (votes.get(name) ?? 0) + 1;
          votes.set(name, count);
          if (count >= quorumOf(sentinels.length)) resolve(reachable(master, target.natMap));
        },
        (error: unknown) => {
          errors[i] = error as NodeError;
        },
      )
      .finally(settle);
  }
  return promise;
}

/** @param errors by sentinel, in their order, without those that answered */
function noMaster(
  { sentinels, masterName }: SentinelTarget,
  errors: readonly NodeError[],
  someAnswered: boolean,
): Error {
  if (errors.some(({ message }) => /No such master/i.test(message))) {
    return new NodeError("NOMASTER", `no sentinel knows a master "${masterName}"`);
  }
  const refused = errors.filter(Boolean).find(({ code }) => REFUSED.test(code));
  if (refused !== undefined) {
    return new NodeError(refused.code, `a sentinel refuses the login: ${refused.message}`);
  }
  const all = sentinels.map(
    ({ host, port }, i) => `${host}:${port} ${errors[i]?.code ?? "answers"}`,
  );
  const what = someAnswered
    ? "no majority of the sentinels names one master"
    : "no sentinel answers";
  return new NodeError("SENTINEL", `${what}: ${all.join(", ")}`);
}

function reachable(found: Master, natMap: SentinelTarget["natMap"]): Master {
  const mapped = natMap?.[`${found.host}:${found.port}`];
  if (mapped === undefined) return found;
  const colon = mapped.lastIndexOf(":");
  return { ...found, host: mapped.slice(0, colon), port: Number(mapped.slice(colon + 1)) };
}
