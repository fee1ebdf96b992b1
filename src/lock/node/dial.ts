import { readFile } from "node:fs/promises";
import { isIP } from "node:net";
import type { ConnectionOptions } from "node:tls";
import { Redis } from "ioredis";
import type { Login } from "../options/options.ts";
import { connectorTo } from "./connector.ts";
import { type Addresses, addressesOf, LOOK_UP_MS } from "./look-up.ts";
import { failureOf, NodeError, type NodeFailure } from "../reasons.ts";
import { type Limit, within } from "./within.ts";
import type { Endpoint } from "../options/node-config.ts";

/** `timeoutMs` begins after the look-up of the name. */
export interface DialOptions extends Limit {
  readonly lookUpMs?: number;
  /** In place of a look-up. */
  readonly addresses?: Addresses | undefined;
}

/** A TCP connection that is logged in. */
export interface Line {
  readonly client: Redis;
  /** Describes an error of this connection without the password. */
  readonly explain: (error: unknown) => NodeFailure;
  /** What its name led to; undefined without a look-up. */
  readonly addresses: Addresses | undefined;
  /** Whether DNS gives only other addresses now. An old answer may have led to the server that got the address next. */
  readonly hasMoved: () => Promise<boolean>;
}

/**
 * ioredis only carries commands. One client is one TCP connection and is never used again after it. So a call without an
 * answer is known to be unknown, and nothing is queued, resent or executed later (docs/design/lock.md).
 */
function createClient(
  { host, port }: Endpoint,
  given: ConnectionOptions | undefined,
  addresses: Addresses | undefined,
): Redis {
  // An IP address has no server name (RFC 6066, section 3).
  const tls = given && { ...(isIP(host) === 0 && { servername: host }), ...given };
  return new Redis({
    host,
    port,
    ...(tls !== undefined && { tls }),
    Connector: connectorTo({ host, port, tls, addresses }),
    lazyConnect: true,
    connectTimeout: 0,
    noDelay: true,
    // Never send a command twice: a SET that arrives late is a vote for a lock without a holder.
    retryStrategy: null,
    enableOfflineQueue: false,
    autoResendUnfulfilledCommands: false,
    enableAutoPipelining: false,
    // RESP2 needs no HELLO. We send AUTH, SELECT and INFO, so that we can read their errors.
    protocol: 2,
    enableReadyCheck: false,
    disableClientInfo: true,
  });
}

/** Closes the TCP connection now, even when the server hangs. */
export function discard(client: Redis): void {
  client.disconnect();
  // Undefined before the first connect, whatever the types say.
  (client.stream as Redis["stream"] | undefined)?.destroy();
}

async function passwordOf(login: Login): Promise<string | undefined> {
  if (login.passwordFile === undefined) return login.password;
  try {
    return (await readFile(login.passwordFile, "utf8")).replace(/\r?\n$/, "");
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw new NodeError("PASSWORDFILE", `cannot read ${login.passwordFile}: ${code ?? "unknown"}`);
  }
}

function tlsOf({ tls }: Login): ConnectionOptions | undefined {
  if (typeof tls !== "function") return tls;
  try {
    return tls();
  } catch (error) {
    throw new NodeError("TLSFILE", (error as Error).message);
  }
}

async function logIn(client: Redis, username: string | undefined, password: string): Promise<void> {
  try {
    await client.call("AUTH", ...(username === undefined ? [password] : [username, password]));
  } catch (error) {
    // A server without a password accepts all clients.
    const { message } = error as Error;
    if (!/without any password configured|no password is set/.test(message)) throw error;
  }
}

/** @throws NodeError */
async function lookUp(
  endpoint: Endpoint,
  tls: ConnectionOptions | undefined,
  { lookUpMs = LOOK_UP_MS, signal }: DialOptions,
): Promise<Addresses | undefined> {
  const host = tls?.host ?? endpoint.host;
  if (isIP(host) !== 0 || tls?.lookup !== undefined) return undefined;
  return addressesOf(host, { timeoutMs: lookUpMs, signal }).catch((error: unknown) => {
    const { reason, message } = failureOf(error, []);
    throw new NodeError(reason, message);
  });
}

/** Connects, logs in and runs `greet`, all within the time. @throws NodeError without secrets */
export async function dial<T>(
  endpoint: Endpoint,
  login: Login,
  options: DialOptions,
  greet: (client: Redis) => Promise<T>,
): Promise<{ readonly line: Line; readonly greeting: T }> {
  const password = await passwordOf(login);
  const explain = (error: unknown) => failureOf(error, password === undefined ? [] : [password]);
  const tls = tlsOf(login);
  const addresses = options.addresses ?? (await lookUp(endpoint, tls, options));
  const client = createClient(endpoint, tls, addresses);
  let firstError: unknown;
  client.on("error", (error: unknown) => {
    firstError ??= error;
  });
  async function hasMoved(): Promise<boolean> {
    const now = await lookUp(endpoint, tls, { ...options, lookUpMs: LOOK_UP_MS }).catch(
      () => undefined,
    );
    return now?.every(({ address }) => address !== client.stream.remoteAddress) === true;
  }
  const connect = async () => {
    await client.connect();
    if (password !== undefined) await logIn(client, login.username, password);
    return greet(client);
  };
  try {
    return {
      line: { client, explain, addresses, hasMoved },
      greeting: await within(connect(), options),
    };
  } catch (error) {
    discard(client);
    // connect() only says "Connection is closed."; the event before it has the cause.
    const { reason, message } = explain(error instanceof NodeError ? error : (firstError ?? error));
    throw new NodeError(reason, message);
  }
}
