import { createHash } from "node:crypto";
import { createWriteStream } from "node:fs";
import { chmod, mkdir, rename, rm } from "node:fs/promises";
import http, { type IncomingMessage } from "node:http";
import https from "node:https";
import { basename, dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { ClusterError, codeOf, messageOf } from "./errors.ts";
import type { Release } from "./releases.ts";
import { run } from "./run.ts";

/** All downloads of one moment. */
export interface Pace {
  /** Aborted when they are slower than a build. */
  readonly signal: AbortSignal;
  received(bytes: number): void;
}

export const isOffline = (): boolean => (process.env["OFFLINE"] || "0") !== "0";

const WINDOW_MS = 10_000;
/** 500 MB take nine minutes at this pace, and so does their build. */
const LEAST_BYTES = 10_000_000;

/** Calls the work off when too little arrives: no connection, no answer, or a slow line. */
export async function atGoodPace(work: (pace: Pace) => Promise<void>): Promise<void> {
  const slow = new AbortController();
  let bytes = 0;
  const watch = setInterval(() => {
    if (bytes < LEAST_BYTES) slow.abort(new ClusterError("too slow, or no answer"));
    bytes = 0;
  }, WINDOW_MS);
  try {
    await work({ signal: slow.signal, received: (count) => void (bytes += count) });
  } finally {
    clearInterval(watch);
  }
}

/** Not `fetch`: it may end the whole process when a server closes (https://github.com/nodejs/undici/issues/5360). */
function get(url: string, signal: AbortSignal): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const client = url.startsWith("https:") ? https : http;
    const request = client.get(url, { signal }, (response) => {
      const { statusCode = 0, headers } = response;
      if (statusCode === 200) {
        resolve(response);
        return;
      }
      response.resume();
      if (headers.location && statusCode > 300 && statusCode < 400) {
        resolve(get(new URL(headers.location, url).href, signal));
      } else {
        reject(new ClusterError(`${url} answers ${statusCode}`));
      }
    });
    request.on("error", reject);
  });
}

/** A mirror has a folder for each host. */
const urlOf = (address: string): string =>
  `${process.env["LOCKEDCRON_RELEASES"] ?? "https:/"}/${address}`;

async function checksumOf({ address, checksums }: Release, signal: AbortSignal): Promise<string> {
  const list = await text(await get(urlOf(checksums), signal));
  const own = basename(address);
  const lines = list.split("\n").map((line) => line.trim().split(/\s+\*?/));
  const found = lines.find(([sum = "", file = own]) => /^[0-9a-f]{64}$/.test(sum) && file === own);
  if (!found?.[0]) throw new ClusterError(`${checksums} has no checksum of ${own}`);
  return found[0];
}

/**
 * Puts the published program at `file`, at once and whole, after its checksum was found right.
 * @throws with the reason; then nothing is left of it
 */
export async function download(release: Release, file: string, pace: Pace): Promise<void> {
  const { address, member } = release;
  const half = join(dirname(file), "download");
  const received = join(half, basename(address));
  await rm(dirname(file), { recursive: true, force: true }); // what an interrupted run left
  await mkdir(half, { recursive: true });
  try {
    const checksum = await checksumOf(release, pace.signal);
    const hash = createHash("sha256");
    await pipeline(
      await get(urlOf(address), pace.signal),
      async function* count(chunks: AsyncIterable<Uint8Array>) {
        for await (const chunk of chunks) {
          hash.update(chunk);
          pace.received(chunk.length);
          yield chunk;
        }
      },
      createWriteStream(received),
      { signal: pace.signal },
    );
    if (hash.digest("hex") !== checksum) throw new ClusterError(`${address} has a wrong checksum`);
    if (member) await run("tar", ["-xzf", received, "-C", half, member]);
    const program = member ? join(half, member) : received;
    await chmod(program, 0o755);
    await rename(program, file);
  } finally {
    // The file may still be created while we delete: a connection can end before its stream has opened it.
    await rm(half, { recursive: true, force: true, maxRetries: 10 });
  }
}

/** Why a download failed, in a few words. */
export function downloadFailure(error: unknown): string {
  const cause = error instanceof Error && error.cause ? error.cause : error;
  const code = codeOf(cause);
  return code === "ECONNRESET" ? "the connection was lost" : messageOf(cause) || String(code);
}
