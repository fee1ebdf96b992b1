/** Commands that run in the container of a replica take its settings. */
import { readFile } from "node:fs/promises";
import type { Io } from "./command.ts";
import { command } from "../../client/text/reader.ts";

/** How to run a command there, in the default installation. */
export const inReplica = (): string =>
  `${command("kubectl", "-n", "lockedcron-system")} exec deployment/lockedcron -- node lockedcron`;

/** The flags of the replica in whose container the command runs; none elsewhere. */
export async function flagsOfReplica(): Promise<string[]> {
  const words = (await readFile("/proc/1/cmdline", "utf8").catch(() => "")).split("\0");
  const program = words.findIndex((word) => word.endsWith("/dist/main.js"));
  return program === -1 ? [] : words.slice(program + 1).filter((word) => word !== "");
}

const ABOUT_REDIS = /^(--|LOCKEDCRON_)(redis|lock-backend|LOCK_BACKEND|REDIS)/;

/** Whether a flag or a variable says where Redis is, or that there is none. */
export function namesRedis(argv: readonly string[], { env }: Pick<Io, "env">): boolean {
  return [...argv, ...Object.keys(env)].some((word) => ABOUT_REDIS.test(word));
}
