import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { mkdir, open, readFile, rename, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { ClusterError, codeOf, messageOf } from "./errors.ts";
import { searchPath } from "./paths.ts";
import { CLUSTER_MARK, gone, identify, isAlive, killAll, signal } from "./proc.ts";
import { until } from "../until.ts";
import type { ProcessId } from "./proc.ts";
import type { Component, Flags } from "./types.ts";

/** How to run one server of a cluster. Kept as JSON in the cluster's folder, so that any process can take it up. */
export interface ComponentSpec {
  readonly name: string;
  readonly file: string;
  readonly flags: Flags;
  /** Words before the flags. */
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Network namespace to run in. */
  readonly netns?: string;
}

interface Saved {
  readonly spec: ComponentSpec;
  readonly process?: ProcessId;
}

/** Flags as the command line takes them; null leaves a flag out, a list repeats it. */
export function commandLine(flags: Flags): string[] {
  return Object.entries(flags).flatMap(([name, value]) =>
    value === null ? [] : [value].flat().map((item) => `--${name}=${String(item)}`),
  );
}

/**
 * Written by a server that ends because of others on a busy machine, and is started again, as its supervisor would do. Another
 * server did not answer within ten or thirty seconds. Or two kubelets started at the same time: they all use one fixed socket.
 */
const GAVE_UP =
  /timed out waiting for the condition|TLS handshake timeout|device-plugins\/kubelet\.sock: bind: address already in use/;

const stateFile = (dir: string, name: string): string => join(dir, "components", `${name}.json`);
const logFile = (dir: string, name: string): string => join(dir, "logs", `${name}.log`);

/** Replaces a file in one step, so that a crash leaves the old or the new one, never half of it. */
export async function writeJson(file: string, value: unknown): Promise<void> {
  await mkdir(dirname(file), { recursive: true });
  const half = `${file}.${process.pid}.part`;
  await writeFile(half, `${JSON.stringify(value, null, 2)}\n`);
  await rename(half, file);
}

async function load(dir: string, name: string): Promise<Saved> {
  return JSON.parse(await readFile(stateFile(dir, name), "utf8")) as Saved;
}

function loadSync(dir: string, name: string): Saved | undefined {
  try {
    return JSON.parse(readFileSync(stateFile(dir, name), "utf8")) as Saved;
  } catch (error) {
    if (codeOf(error) === "ENOENT") return undefined;
    throw error;
  }
}

async function readLog(dir: string, name: string): Promise<string> {
  return readFile(logFile(dir, name), "utf8").catch(() => "");
}

/** A start that fails takes its folder away. So its error says what the log would have told. */
async function withLog(what: string, file: string): Promise<ClusterError> {
  const log = await readFile(file, "utf8").catch(() => "");
  const end = log.trimEnd().split("\n").slice(-15).join("\n");
  return new ClusterError(`${what}; the end of its log:\n${end}`);
}

/**
 * For each look of a wait that depends on these servers. Nothing starts one again that has ended after it was ready.
 * @throws ClusterError with the log of the first one that does not run
 */
export async function checkRunning(servers: readonly Component[]): Promise<void> {
  const ended = servers.find(({ pid }) => pid === undefined);
  if (ended) throw await withLog(`${ended.name} has ended`, ended.logFile);
}

async function launch(dir: string, spec: ComponentSpec): Promise<ProcessId> {
  await mkdir(join(dir, "logs"), { recursive: true });
  const log = await open(logFile(dir, spec.name), "a");
  const command = [spec.file, ...(spec.args ?? []), ...commandLine(spec.flags)];
  // nsenter, not `ip netns exec`: the latter remounts /sys and hides the cgroup mounts from the kubelet.
  if (spec.netns) command.unshift("nsenter", `--net=/run/netns/${spec.netns}`, "--");
  try {
    const child = spawn(command[0] ?? "", command.slice(1), {
      cwd: dir,
      // GOGC: they may use more memory, and need a tenth less CPU time for it.
      env: { GOGC: "400", ...process.env, PATH: searchPath(), ...spec.env, [CLUSTER_MARK]: dir },
      stdio: ["ignore", log.fd, log.fd],
      // Its own session: Ctrl-C in the terminal goes to the owner, who ends the parts in their order.
      detached: true,
    });
    await once(child, "spawn");
    child.unref();
    const id = identify(child.pid ?? 0);
    if (!id) throw new ClusterError(`${spec.name} ended at once`);
    return id;
  } finally {
    await log.close();
  }
}

/**
 * A server of the cluster in `dir`, controlled through the files there: whoever holds the cluster's folder, the process that
 * started it or another one, sees the same state.
 * @param ready resolves to true once the server is past all that can make it give up; asked again until then
 * @param needs the servers without which it never gets ready
 */
export function openComponent(
  dir: string,
  name: string,
  ready: () => Promise<boolean>,
  needs: readonly Component[] = [],
): Component {
  const current = (): ProcessId | undefined => {
    const id = loadSync(dir, name)?.process;
    return id && isAlive(id) ? id : undefined;
  };
  const running = (): ProcessId => {
    const id = current();
    if (!id) throw new ClusterError(`${name} does not run`);
    return id;
  };

  const start = async (flags: Flags = {}): Promise<void> => {
    if (current()) throw new ClusterError(`${name} runs already`);
    const old = (await load(dir, name)).spec;
    const spec = { ...old, flags: { ...old.flags, ...flags } };
    let before = 0;
    const run = async (): Promise<ProcessId> => {
      before = (await readLog(dir, name)).length;
      const id = await launch(dir, spec);
      await writeJson(stateFile(dir, name), { spec, process: id } satisfies Saved);
      return id;
    };
    let id = await run();
    try {
      await until(`${name} ready`, async () => {
        if (needs.some(({ pid }) => pid === undefined)) return true;
        if (isAlive(id)) return ready();
        if (!GAVE_UP.test((await readLog(dir, name)).slice(before)))
          throw new ClusterError(`${name} ended while starting`);
        id = await run();
        return false;
      });
    } catch (error) {
      throw await withLog(messageOf(error), logFile(dir, name));
    }
    await checkRunning(needs);
  };
  const end = async (how: NodeJS.Signals): Promise<void> => {
    const id = current();
    if (!id) return;
    signal(id, how);
    if (how !== "SIGKILL") signal(id, "SIGCONT"); // a paused process cannot hear SIGTERM
    await gone([id]);
  };

  return {
    name,
    logFile: logFile(dir, name),
    get pid() {
      return current()?.pid;
    },
    get flags() {
      return loadSync(dir, name)?.spec.flags ?? {};
    },
    start,
    stop: () => end("SIGTERM"),
    kill: () => end("SIGKILL"),
    restart: async ({ flags, how = "SIGTERM" } = {}) => {
      await end(how);
      await start(flags);
    },
    pause: () => stopAll(running()),
    resume: () => void signal(running(), "SIGCONT"),
    ready: async () => void (await until(`${name} ready`, ready)),
  };
}

/**
 * SIGSTOP, and waits until every thread has stopped. The signal reaches one thread at first; on a busy machine the others
 * answer requests for a while.
 */
function stopAll(id: ProcessId): void {
  signal(id, "SIGSTOP");
  const threads = `/proc/${id.pid}/task`;
  const hasStopped = (thread: string): boolean => {
    try {
      return /\) [TtZX] /.test(readFileSync(`${threads}/${thread}/stat`, "utf8"));
    } catch {
      // The thread has ended.
      return true;
    }
  };
  const moment = new Int32Array(new SharedArrayBuffer(4));
  while (!readdirSync(threads).every(hasStopped)) {
    Atomics.wait(moment, 0, 0, 5);
  }
}

/** Lays down how to run a component; `start` then runs it. */
export async function defineComponent(dir: string, spec: ComponentSpec): Promise<void> {
  await writeJson(stateFile(dir, spec.name), { spec } satisfies Saved);
}

/** Kills what a component's file names; for tearing down. */
export async function killComponents(dir: string, names: readonly string[]): Promise<void> {
  const ids = names.flatMap((name) => loadSync(dir, name)?.process ?? []);
  await killAll(ids);
}
