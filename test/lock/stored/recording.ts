import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import type { RedisServer } from "../../../tools/redis/server.ts";
import { LEASE_MS } from "../options.ts";

export interface StoredNode {
  readonly url: string;
  readonly runId: string;
  readonly keys: readonly { key: string; value: string; encoding: string; expires: boolean }[];
}

/** A held lock, its token, and the nodes at that time. */
export interface Recording {
  readonly key: string;
  readonly value: string;
  readonly token: string;
  readonly nodes: readonly StoredNode[];
  /** A scheduled time that has started. Since 0.4.0. */
  readonly once?: { readonly name: string; readonly time: string };
}

export const RELEASES: readonly string[] = globSync("*.json", { cwd: import.meta.dirname }).map(
  (file) => path.parse(file).name,
);

export function recordingOf(release: string): Recording {
  return JSON.parse(readFileSync(path.join(import.meta.dirname, `${release}.json`), "utf8"));
}

export async function runIdOf(server: RedisServer): Promise<string> {
  return /run_id:(\w+)/.exec(String(await server.command("INFO", "server")))![1]!;
}

/** As if the release had written to this server. Its locks do not end during a test. */
export async function restore(server: RedisServer, node: StoredNode): Promise<void> {
  const runId = await runIdOf(server);
  await server.command("FLUSHALL");
  for (const { key, value, encoding, expires } of node.keys) {
    await server.command(
      "SET",
      key,
      value.replace(node.runId, runId),
      ...(expires ? ["PX", LEASE_MS] : []),
    );
    if (encoding === "raw") await server.command("APPEND", key, "");
  }
}
