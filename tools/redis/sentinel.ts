import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "../until.ts";
import { freePort, type RedisServer, startRedis } from "./server.ts";

/** A master with replicas under sentinels, all real processes on loopback. */
export interface SentinelGroup {
  readonly masterName: string;
  readonly sentinels: readonly RedisServer[];
  /** All data servers; which of them is the master changes. */
  readonly servers: readonly RedisServer[];
  /** The server that the sentinels call master now. */
  master(): Promise<RedisServer>;
  /** All replicas follow the master without delay, and may take its place. */
  inSync(): Promise<void>;
  /** Has the master replaced, whether it is alive or not; resolves when all sentinels name the new one. */
  failover(): Promise<RedisServer>;
  /** A master that was replaced becomes a replica of the new one, which the sentinels would see to later. */
  demote(old: RedisServer): Promise<void>;
  /** This sentinel hears of no failover, as if it were cut off from the others. Not the first. @returns what ends this */
  deafen(sentinel: RedisServer): Promise<() => Promise<void>>;
  /** A sentinel with a new id and a new address takes the place of one that is killed before, or after it has joined. */
  replace(i: number, kill?: "before" | "after"): Promise<void>;
  /** Starts a further sentinel for the first master. It sends no hello before `introduce`. */
  add(): Promise<RedisServer>;
  /** Lets these sentinels send hellos until they know each other. */
  introduce(sentinels: readonly RedisServer[]): Promise<void>;
  /** From now on the sentinels replace a master by themselves, after so long without an answer. */
  automate(downAfterMs: number): Promise<void>;
  stop(): Promise<void>;
}

export interface SentinelGroupOptions {
  readonly replicas?: number;
  /** Default: 3. Their quorum is 2 in any case. */
  readonly sentinels?: number;
  /** After so long without an answer the sentinels replace the master by themselves. Default: only when they are told to. */
  readonly downAfterMs?: number;
  /** A name of 127.0.0.1, which the sentinels announce for themselves and the first master. */
  readonly hostName?: string;
  /** As for `startRedis`. */
  readonly within?: string;
}

const DAY_MS = 86_400_000;
/** Of sentinels that act by themselves. */
const FAILOVER_TIMEOUT_MS = 3_000;
const PUBLISH_MS = 2_000;
/** Replicas do not give up a master that is slow. */
const LOYAL = ["--repl-timeout", "3600"];

export async function startSentinelGroup(
  masterName: string,
  options: SentinelGroupOptions = {},
): Promise<SentinelGroup> {
  const [group] = await startSentinelGroups([masterName], options);
  return group!;
}

/** Several masters with replicas of their own. The same sentinels watch all; they end with the last group. */
export async function startSentinelGroups(
  masterNames: readonly string[],
  {
    replicas = 2,
    sentinels: count = 3,
    downAfterMs,
    hostName,
    within = tmpdir(),
  }: SentinelGroupOptions = {},
): Promise<SentinelGroup[]> {
  const byThemselves = downAfterMs !== undefined;
  const dir = mkdtempSync(join(within, "lockedcron-sentinel-"));
  const data = await Promise.all(masterNames.map(() => startReplicated(replicas, within)));
  const sentinels: RedisServer[] = [];

  const host = hostName ?? "127.0.0.1";
  const names =
    hostName === undefined
      ? []
      : ["resolve-hostnames yes", "announce-hostnames yes", `announce-ip ${hostName}`];

  async function startSentinel(masterPorts: readonly (number | string)[]): Promise<RedisServer> {
    const port = await freePort();
    const configFile = join(dir, `sentinel-${port}.conf`);
    writeFileSync(configFile, names.map((line) => `sentinel ${line}\n`).join(""));
    const sentinel = await startRedis({ program: "sentinel", configFile, port, within });
    // ORDER: before it has a master, through which it would send its first hello.
    await sentinel.command("SENTINEL", "DEBUG", "publish-period", DAY_MS);
    const timeoutMs = byThemselves ? FAILOVER_TIMEOUT_MS : DAY_MS;
    const times = ["down-after-milliseconds", downAfterMs ?? DAY_MS, "failover-timeout", timeoutMs];
    for (const [g, name] of masterNames.entries()) {
      await sentinel.command("SENTINEL", "MONITOR", name, host, masterPorts[g]!, 2);
      await sentinel.command("SENTINEL", "SET", name, ...times);
    }
    return sentinel;
  }

  async function introduce(all: readonly RedisServer[]): Promise<void> {
    const pace = (...words: (string | number)[]) =>
      Promise.all(all.map((sentinel) => sentinel.command("SENTINEL", "DEBUG", ...words)));
    // One that stood still for two seconds would do nothing for thirty.
    await pace("tilt-trigger", DAY_MS, "publish-period", 100);
    for (const name of masterNames) {
      await until("sentinels know each other, the replicas and the epoch", async () => {
        const seen = await Promise.all(all.map((one) => describe(one, name)));
        const peers = await Promise.all(all.map((one) => runningPeers(one, name)));
        const epoch = seen[0]!["config-epoch"];
        return (
          seen.every((m) => m["num-slaves"] === `${replicas}` && m["config-epoch"] === epoch) &&
          peers.every((ports) => all.filter(({ port }) => !ports.includes(port)).length === 1)
        );
      });
    }
    // Of a promotion they tell each other at once. One that has not heard of it takes it back after four periods.
    await pace("publish-period", byThemselves ? PUBLISH_MS : DAY_MS);
  }

  async function replace(i: number, kill: "before" | "after" = "before"): Promise<void> {
    const old = sentinels[i]!;
    const masters = await Promise.all(masterNames.map((name) => describe(old, name)));
    if (kill === "before") await old.stop();
    sentinels[i] = await startSentinel(masters.map(({ port }) => port!));
    await introduce(kill === "before" ? sentinels : [...sentinels, old]);
    await old.stop();
  }

  const firstPorts = data.map(([master]) => master!.port);
  async function add(): Promise<RedisServer> {
    const sentinel = await startSentinel(firstPorts);
    sentinels.push(sentinel);
    return sentinel;
  }

  await Promise.all(Array.from({ length: count }, add));
  await introduce(sentinels);

  const running = new Set(masterNames);
  return masterNames.map((masterName, g) => {
    const servers = data[g]!;
    return {
      ...watched(masterName, sentinels, servers),
      replace,
      add,
      introduce,
      async stop() {
        running.delete(masterName);
        const ending = running.size === 0 ? [...sentinels, ...servers] : servers;
        await Promise.all(ending.map((server) => server.stop()));
        if (running.size === 0) rmSync(dir, { recursive: true, force: true });
      },
    };
  });
}

/** @returns the master, and its replicas in sync */
async function startReplicated(replicas: number, within: string): Promise<RedisServer[]> {
  const first = await startRedis({ args: LOYAL, within });
  const replicaOf = [...LOYAL, "--replicaof", `127.0.0.1 ${first.port}`];
  const others = await Promise.all(
    Array.from({ length: replicas }, () => startRedis({ args: replicaOf, within })),
  );
  await until("replicas in sync", async () => {
    const info = String(await first.command("INFO", "replication"));
    return (info.match(/state=online/g) ?? []).length === replicas;
  });
  return [first, ...others];
}

/** The replicas get nothing more from their master, and may still take its place. @returns what ends this */
export async function lagBehind(group: SentinelGroup): Promise<() => Promise<unknown>> {
  const master = await group.master();
  const replicas = group.servers.filter((server) => server !== master);
  const logIn = (server: RedisServer, user: string, password: string) =>
    server.command("CONFIG", "SET", "masteruser", user, "masterauth", password);
  for (const replica of replicas) {
    await logIn(replica, "unknown", "wrong");
    await replica.command("CLIENT", "KILL", "TYPE", "master");
  }
  return () => Promise.all(replicas.map((replica) => logIn(replica, "", "")));
}

const fieldsOf = (words: readonly string[]): Record<string, string> =>
  Object.fromEntries(words.flatMap((word, i) => (i % 2 === 0 ? [[word, words[i + 1] ?? ""]] : [])));

async function describe(
  sentinel: RedisServer,
  masterName: string,
): Promise<Record<string, string>> {
  return fieldsOf((await sentinel.command("SENTINEL", "MASTER", masterName)) as string[]);
}

/** What this sentinel says of each other one that it knows. */
export async function peersOf(
  sentinel: RedisServer,
  masterName: string,
): Promise<Record<string, string>[]> {
  return ((await sentinel.command("SENTINEL", "SENTINELS", masterName)) as string[][]).map(
    fieldsOf,
  );
}

/** @returns the ports of the other sentinels to which this one is connected */
async function runningPeers(sentinel: RedisServer, masterName: string): Promise<number[]> {
  return (await peersOf(sentinel, masterName)).flatMap(({ flags, port }) =>
    flags === "sentinel" ? Number(port) : [],
  );
}

function watched(
  masterName: string,
  sentinels: readonly RedisServer[],
  servers: readonly RedisServer[],
): Omit<SentinelGroup, "replace" | "add" | "introduce" | "stop"> {
  const deaf = new Set<RedisServer>();
  const ask = (sentinel: RedisServer) => describe(sentinel, masterName);

  async function master(): Promise<RedisServer> {
    const { port } = await ask(sentinels[0]!);
    const found = servers.find((server) => String(server.port) === port);
    if (found === undefined) throw new Error(`sentinel names a master on port ${port}`);
    return found;
  }

  return {
    masterName,
    sentinels,
    servers,
    master,
    async inSync() {
      await until("replicas in sync", async () => {
        // A master that has just been chosen, or is being demoted, may close connections.
        const info = String(await (await master()).command("INFO", "replication").catch(() => ""));
        return (
          [...info.matchAll(/state=online,offset=\d+,lag=[01]\b/g)].length === servers.length - 1
        );
      });
    },
    async failover() {
      const old = String((await master()).port);
      await until("all sentinels name the new master", async () => {
        const hearing = sentinels.filter((one) => !deaf.has(one));
        const [asked, ...others] = await Promise.all(hearing.map(ask));
        const { port, flags = "" } = asked!;
        // It is refused, or given up, while the replicas have not been heard of for some seconds.
        if (port === old && !flags.includes("failover_in_progress")) {
          await sentinels[0]!.command("SENTINEL", "FAILOVER", masterName).catch(() => undefined);
        }
        return port !== old && others.every((other) => other["port"] === port);
      });
      return master();
    },
    async deafen(sentinel) {
      // News come by PUBLISH from other sentinels, and by a subscription on each data server.
      const user = `deaf-${sentinel.port}`;
      const logIn = (name: string) =>
        sentinel.command("SENTINEL", "SET", masterName, "auth-user", name, "auth-pass", name);
      for (const server of servers) {
        await server.command("ACL", "SETUSER", user, "on", `>${user}`, "+ping", "+info");
      }
      await sentinel.command("ACL", "SETUSER", "default", "-publish");
      await logIn(user);
      deaf.add(sentinel);
      return async () => {
        await logIn("");
        await sentinel.command("ACL", "SETUSER", "default", "+publish");
        deaf.delete(sentinel);
        // The others repeat what it has refused.
        await until("it has heard of the master", async () => {
          const [own, first] = await Promise.all([ask(sentinel), ask(sentinels[0]!)]);
          return own["config-epoch"] === first["config-epoch"];
        });
      };
    },
    async automate(downAfterMs) {
      const times = [
        "down-after-milliseconds",
        downAfterMs,
        "failover-timeout",
        FAILOVER_TIMEOUT_MS,
      ];
      for (const sentinel of sentinels) {
        await sentinel.command("SENTINEL", "DEBUG", "publish-period", PUBLISH_MS);
        await sentinel.command("SENTINEL", "SET", masterName, ...times);
      }
    },
    async demote(old) {
      await old.command("REPLICAOF", "127.0.0.1", (await master()).port);
    },
  };
}
