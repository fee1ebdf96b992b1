/** Replicas of the operator as real processes: started, watched by their log lines, killed, paused, stopped. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { createInterface } from "node:readline";
import { freePort } from "../redis/server.ts";
import { PATIENCE_MS, until } from "../until.ts";
import { openLog } from "./logs.ts";
import { FAULTS_VARIABLE, type Faults } from "./faults.ts";

export interface LogLine {
  time?: string;
  level?: string;
  event?: string;
  msg?: string;
  key?: string;
  tick?: string;
  reason?: string;
  outcome?: string;
  [field: string]: unknown;
}

export interface ReplicaOptions {
  /** Identity of the replica; the test never runs two at once under one name. */
  name: string;
  kubeconfig: string;
  /** Addresses, or a file for --redis-config. None: the ledger alone elects. */
  redis: readonly string[] | string;
  namespace?: string;
  flags?: readonly string[];
  env?: Record<string, string>;
  /** With faults it runs tools/lab/faulty-main.ts, else src/main.ts. */
  faults?: Faults;
  /** The main file of another release. */
  program?: string;
  onLine?: (line: LogLine) => void;
}

export interface Replica extends AsyncDisposable {
  readonly name: string;
  readonly pid: number;
  /** http://127.0.0.1:PORT with /readyz, /livez, /metrics. */
  readonly url: string;
  /** The last ones: a soak must not fill the memory. */
  readonly lines: readonly LogLine[];
  /** What it wrote that is no JSON line, such as a complaint about a flag. */
  readonly text: () => string;
  readonly exited: Promise<{ code: number | null; signal: string | null }>;
  alive(): boolean;
  /** Resolves with the first line, past or future, for which this holds; rejects when the process ends without it. */
  line(what: string, holds: (line: LogLine) => boolean): Promise<LogLine>;
  /** Resolves when /readyz answers 200. */
  ready(): Promise<void>;
  readyz(): Promise<string>;
  metrics(): Promise<string>;
  pause(): void;
  resume(): void;
  signal(name: NodeJS.Signals): void;
  /** SIGKILL, waits until it is gone. */
  kill(): Promise<void>;
  /** SIGTERM, waits until it is gone; returns the exit code. */
  stop(): Promise<number | null>;
}

/** The shell kills the replica when our end of its input closes: a test run that is SIGKILLed leaves nothing behind. */
const GUARD =
  'exec 3<&0; "$@" </dev/null & pid=$!; echo "{\\"pid\\":$pid}"; (cat <&3 >/dev/null; kill -KILL "$pid" 2>/dev/null) & wait "$pid"';
const COMPILE_CACHE = join(tmpdir(), "lockedcron-compile-cache");
const NODE = fileURLToPath(new URL("../../node_modules/.bin/node", import.meta.url));

const KEPT_LINES = 20_000;

/** The folder of bundled programs (bundle.ts). Without it replicas run from their sources. */
export const BUNDLE_VARIABLE = "TEST_BUNDLE";

/** The main file of the command line. */
export function commandLineProgram(): string {
  const bundled = process.env[BUNDLE_VARIABLE];
  if (bundled !== undefined) return join(bundled, "cli.js");
  return fileURLToPath(new URL("../../src/cli/main.ts", import.meta.url));
}

function programOf({ faults, program }: ReplicaOptions): string {
  if (program !== undefined) return program;
  const bundled = process.env[BUNDLE_VARIABLE];
  const name = faults === undefined ? "main" : "faulty-main";
  if (bundled !== undefined) return join(bundled, `${name}.js`);
  const source = faults === undefined ? "../../src/main.ts" : "faulty-main.ts";
  return fileURLToPath(new URL(source, import.meta.url));
}

function lockFlag(redis: ReplicaOptions["redis"]): string {
  if (typeof redis === "string") return `--redis-config=${redis}`;
  return redis.length === 0 ? "--lock-backend=kubernetes" : `--redis=${redis.join(",")}`;
}

export async function startReplica(o: ReplicaOptions): Promise<Replica> {
  const port = await freePort();
  const argv = [
    NODE,
    programOf(o),
    lockFlag(o.redis),
    `--kubeconfig=${o.kubeconfig}`,
    `--namespace=${o.namespace ?? "lockedcron-system"}`,
    `--replica=${o.name}`,
    `--bind-address=127.0.0.1:${port}`,
    ...(o.flags ?? []),
  ];
  const env = {
    // Compiled code is kept for the next replica: it halves the time to start.
    NODE_COMPILE_CACHE: COMPILE_CACHE,
    ...process.env,
    ...o.env,
    ...(o.faults === undefined ? {} : { [FAULTS_VARIABLE]: JSON.stringify(o.faults) }),
  };
  const guard = spawn("sh", ["-c", GUARD, "--", ...argv], { env, stdio: ["pipe", "pipe", "pipe"] });
  const exited = once(guard, "exit").then(([code, signal]) => ({
    code: code as number | null,
    signal: signal as string | null,
  }));
  const lines: LogLine[] = [];
  const listeners = new Set<(line: LogLine) => void>();
  const rest: string[] = [];
  const log = openLog(`${o.name}-${port}`);
  let pid = 0;

  function take(text: string): void {
    log?.write(`${text}\n`);
    let line: LogLine;
    try {
      line = JSON.parse(text) as LogLine;
    } catch {
      rest.push(text);
      return;
    }
    lines.push(line);
    if (lines.length > KEPT_LINES) lines.splice(0, KEPT_LINES / 2);
    o.onLine?.(line);
    for (const listener of listeners) listener(line);
  }
  createInterface({ input: guard.stderr }).on("line", (text) => {
    log?.write(`${text}\n`);
    rest.push(text);
  });
  // Not at "exit": lines that are still in the pipes come after it, and to write them then would be an error.
  guard.once("close", (code: number | null, signal: string | null) =>
    log?.end(`ended: ${signal ?? `exit code ${code}`}\n`),
  );
  const out = createInterface({ input: guard.stdout });
  const [first] = (await once(out, "line")) as [string];
  pid = (JSON.parse(first) as { pid: number }).pid;
  out.on("line", take);

  function send(signal: NodeJS.Signals): void {
    try {
      process.kill(pid, signal);
    } catch {
      // It has ended already.
    }
  }

  const replica: Replica = {
    name: o.name,
    pid,
    url: `http://127.0.0.1:${port}`,
    lines,
    text: () => rest.join("\n"),
    exited,
    alive: () => guard.exitCode === null && guard.signalCode === null,
    line(what, holds) {
      const past = lines.find(holds);
      if (past !== undefined) return Promise.resolve(past);
      return new Promise((resolve, reject) => {
        const fail = (why: string): void => {
          listeners.delete(listener);
          clearTimeout(timer);
          const last = lines.slice(-5).map((line) => JSON.stringify(line));
          reject(new Error(`${o.name}: ${why}: ${what}\n${last.join("\n")}\n${rest.join("\n")}`));
        };
        const listener = (line: LogLine): void => {
          if (!holds(line)) return;
          listeners.delete(listener);
          clearTimeout(timer);
          resolve(line);
        };
        const timer = setTimeout(() => fail(`not within ${PATIENCE_MS / 1000} s`), PATIENCE_MS);
        listeners.add(listener);
        void exited.then(() => fail("ended before"));
      });
    },
    async ready() {
      await until(
        `${o.name} is ready`,
        async () => {
          const text = await replica.readyz().catch((error: unknown) => String(error));
          if (replica.alive()) return text;
          throw new Error(`${o.name} is not ready:\n${text}\n${rest.join("\n")}`);
        },
        (text) => text.includes("readyz check passed"),
      );
    },
    readyz: () => answerOf(`${replica.url}/readyz?verbose`),
    metrics: () => answerOf(`${replica.url}/metrics`),
    pause: () => send("SIGSTOP"),
    resume: () => send("SIGCONT"),
    signal: send,
    async kill() {
      send("SIGKILL");
      await exited;
    },
    async stop() {
      send("SIGCONT");
      send("SIGTERM");
      return (await exited).code;
    },
    async [Symbol.asyncDispose]() {
      await replica.kill();
    },
  };
  return replica;
}

/** A replica gives up on a client that takes five seconds to ask (408). On a busy machine that can be the test. */
async function answerOf(url: string): Promise<string> {
  const response = await until(
    `an answer from ${url}`,
    // Each call opens a new connection. The replica may close an idle one just when it is used again.
    () => fetch(url, { headers: { connection: "close" } }),
    ({ status }) => status !== 408,
  );
  return response.text();
}
