/** Faults that a replica of the tests commits on itself: at a step of the launch protocol, or on one call's answer. */
import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { KubeError, type KubeClient } from "../../src/kube/index.ts";
import type { MarkStore, StepHook } from "../../src/controller/ports/interfaces.ts";
import type { Seams } from "../../src/process.ts";

export interface StepFault {
  /** After this step, before the process does anything else. */
  after: Parameters<StepHook>[0];
  /** Which time it is reached, from 1. Default 1. */
  nth?: number;
  /** namespace/name; default: any. */
  key?: string;
  /** SIGKILL, SIGSTOP (the test sends SIGCONT), or waiting until SIGUSR2 with the process alive. */
  do: "kill" | "stop" | "hold";
}

export interface CallFault {
  /** "create jobs", "update ledgers", "patch jobs" … */
  call: string;
  nth?: number;
  /** Part of the object's name; default: any. */
  name?: string;
  /** Part of what is sent, as JSON; default: anything. */
  body?: string;
  /** The answer is lost; the request is lost, and the sender cannot tell; or it is sent after a stop or a hold (StepFault). */
  do: "loseAnswer" | "loseRequest" | "stop" | "hold";
  /** The process is killed right after. */
  thenKill?: boolean;
}

export interface Faults {
  steps?: StepFault[];
  calls?: CallFault[];
  /** How long a request of the dead may be on its way, ms, instead of four minutes. */
  requestBoundMs?: number;
  /** A file that says how far its clock is ahead, ms. It is read at the start, and again at each SIGUSR2. */
  clock?: string;
  /** It uses the marks in Redis only around the seconds of `hasMarks` (bench/marks.ts). */
  marksInTurns?: boolean;
}

export const FAULTS_VARIABLE = "TEST_FAULTS";

export function faultSeams(faults: Faults): Seams {
  const { steps = [], calls = [], requestBoundMs, marksInTurns = false } = faults;
  return {
    onStep: stepHook(steps),
    wrapClient: wrapper(calls),
    ...(marksInTurns && { wrapMarkStore: inTurns }),
    ...(requestBoundMs === undefined ? {} : { requestBoundMs }),
  };
}

/** One second of each pair has marks. Which one has no period, so it cannot follow a timer of the operator or of the cluster. */
export function hasMarks(second: number): boolean {
  const pair = String(Math.floor(second / 2));
  return hash("sha256", pair, "buffer").readUInt8() % 2 === second % 2;
}

function inTurns(store: MarkStore): MarkStore {
  let isOn = true;
  // Between the work for two seconds, and so in no launch.
  const decide = (): void => {
    const next = Math.floor(Date.now() / 1_000) + 1;
    isOn = hasMarks(next);
    setTimeout(decide, next * 1_000 + 400 - Date.now()).unref();
  };
  decide();
  return {
    read: (key) => (isOn ? store.read(key) : Promise.resolve({ texts: [], isSure: true })),
    raise: (...args) => (isOn ? store.raise(...args) : Promise.resolve()),
  };
}

/** The clock of the machine is all the others' too. So this replaces the one of the process. */
export function followClock(file: string): void {
  const right = Date.now;
  let aheadMs = 0;
  const read = (): void => void (aheadMs = Number(readFileSync(file, "utf8")));
  read();
  process.on("SIGUSR2", read);
  Date.now = () => right() + aheadMs;
}

/** At this signal, the monotonic clock of a replica with faults leaps over the request bound. */
export const LEAP_SIGNAL = "SIGWINCH";

export function leapAtSignal(ms: number): void {
  const right = performance.now.bind(performance);
  let aheadMs = 0;
  process.on(LEAP_SIGNAL, () => void (aheadMs += ms));
  performance.now = () => right() + aheadMs;
}

function say(fields: Record<string, unknown>): void {
  process.stdout.write(`${JSON.stringify({ event: "Fault", ...fields })}\n`);
}

function stepHook(faults: readonly StepFault[]): StepHook {
  const counts = new Map<StepFault, number>();
  return async (point, key) => {
    for (const fault of faults) {
      if (fault.after !== point || (fault.key !== undefined && fault.key !== key)) continue;
      const count = (counts.get(fault) ?? 0) + 1;
      counts.set(fault, count);
      if (count !== (fault.nth ?? 1)) continue;
      await interrupt(fault.do, { after: point, key });
    }
  };
}

async function interrupt(how: StepFault["do"], where: Record<string, unknown>): Promise<void> {
  // ORDER: listening before it is said, or the signal that the test then sends would end the process.
  const released = new Promise<void>((go) => {
    if (how === "hold") process.once("SIGUSR2", () => go());
  });
  say({ ...where, do: how });
  if (how === "kill") process.kill(process.pid, "SIGKILL");
  if (how === "stop") process.kill(process.pid, "SIGSTOP");
  if (how === "hold") await released;
  // The signal that stops us is delivered on a later turn of the event loop at the latest.
  await new Promise((resolve) => setImmediate(resolve));
}

function wrapper(faults: readonly CallFault[]): (client: KubeClient) => KubeClient {
  const counts = new Map<CallFault, number>();

  async function around<R>(
    call: string,
    name: string | undefined,
    body: unknown,
    send: () => Promise<R>,
  ): Promise<R> {
    const fault = faults.find((f) => {
      if (f.call !== call || (f.name !== undefined && !name?.includes(f.name))) return false;
      if (f.body !== undefined && !JSON.stringify(body).includes(f.body)) return false;
      const count = (counts.get(f) ?? 0) + 1;
      counts.set(f, count);
      return count === (f.nth ?? 1);
    });
    if (fault === undefined) return send();
    if (fault.do === "stop" || fault.do === "hold") {
      await interrupt(fault.do, { call, name });
      return send();
    }
    // Whatever the answer was: another replica may have been first.
    if (fault.do === "loseAnswer") await send().catch(() => undefined);
    say({ call, name, do: fault.do });
    if (fault.thenKill === true) process.kill(process.pid, "SIGKILL");
    throw new KubeError({
      message: `${call} ${name}: the connection was lost (fault of the test)`,
      status: 0,
      reason: "ConnectionLost",
      outcome: "unknown",
    });
  }

  return (client) => ({
    ...client,
    // A dry run creates nothing, and is no step of the protocol.
    create: (type, object, options) =>
      options?.dryRun === true
        ? client.create(type, object, options)
        : around(`create ${type.plural}`, object.metadata.name, object, () =>
            client.create(type, object, options),
          ),
    update: (type, object, options) =>
      around(`update ${type.plural}`, object.metadata.name, object, () =>
        client.update(type, object, options),
      ),
    patch: (type, key, patch, options) =>
      around(`patch ${type.plural}`, key.name, patch, () =>
        client.patch(type, key, patch, options),
      ),
  });
}
