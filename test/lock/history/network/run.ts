/** Processes that lock many keys with the default options, on nodes that they reach by names. */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../../../../tools/until.ts";
import { dice } from "../seeded.ts";
import type { Fault } from "./faults.ts";
import { type Seen, violationsIn } from "./judge.ts";
import { type FromClient, now, type Start, type ToClient } from "./messages.ts";
import { startNetwork } from "./network.ts";

export interface Client extends Omit<Start, "nodes" | "zoneFile" | "seed"> {
  readonly name: string;
  /** The client of 3fed74e7 stays connected to a wrong server, and so may never get all votes again. */
  readonly recovers: boolean;
}

export interface History {
  readonly seed: number;
  readonly clients: readonly Client[];
  /** Beside them there is one Sentinel group. */
  readonly pods: number;
  /** One fault of each list happens at a time. */
  readonly faults: readonly (readonly Fault[])[];
  readonly durationMs: number;
}

export interface Outcome {
  /** Each with the faults before it. */
  readonly violations: readonly string[];
  readonly stays: readonly Seen[];
  readonly faults: number;
  /** By client: the most look-ups that were open for one name. */
  readonly mostLookUps: Readonly<Record<string, number>>;
}

/** A violation tells the faults of so many milliseconds before it. */
const TRACE_MS = 45_000;

/** @throws Error when a process fails, or its nodes do not all vote after the faults */
export async function runNetworkHistory(history: History): Promise<Outcome> {
  const { seed, clients } = history;
  await using network = await startNetwork(history.pods);
  using stack = new DisposableStack();
  const stays: Seen[] = [];
  const trace: { at: number; text: string }[] = [];
  const mostLookUps: Record<string, number> = {};
  const voting = new Set<string>();
  const d = dice(seed);
  let isEnding = false;
  const send = (to: ChildProcess, message: ToClient) => void to.send(message);

  const processes: ChildProcess[] = clients.map(({ name, ...client }, i) => {
    const start: Start = {
      ...client,
      nodes: network.nodes,
      zoneFile: network.zoneFile,
      seed: seed * 10 + i,
    };
    const child = fork(path.join(import.meta.dirname, "client.ts"), [JSON.stringify(start)], {
      execArgv: [],
    });
    stack.defer(() => child.kill("SIGKILL"));
    return child.on("message", (message: FromClient) => {
      if ("stay" in message) stays.push({ ...message.stay, client: name });
      else if ("give" in message) {
        if (!isEnding)
          send(d.pick(processes.filter((one) => one !== child)), { take: message.give });
      } else {
        mostLookUps[name] = message.mostLookUps;
        if (message.allVote) voting.add(name);
        else voting.delete(name);
      }
    });
  });
  const codes = processes.map(async (child) => (await once(child, "close"))[0] as unknown);
  async function allVote(expected: readonly Client[]): Promise<void> {
    voting.clear();
    await until("all nodes vote for each process", () => {
      if (processes.some(({ exitCode }) => exitCode !== null))
        throw new Error("a process has failed");
      return expected.every(({ name }) => voting.has(name));
    });
  }

  await allVote(clients);
  for (const child of processes) send(child, { work: true });
  const end = now() + history.durationMs;
  let faults = 0;
  const note = (text: string) => void trace.push({ at: now(), text });
  await Promise.all(
    history.faults.map(async (list, i) => {
      const own = dice(seed * 100 + i);
      for (; now() < end; faults += 1) {
        await own.pick(list)({ network, processes, d: own, note });
        await sleep(own.between(0, 12_000));
      }
    }),
  );
  await sleep(Math.max(0, end - now()));
  await allVote(clients.filter(({ recovers }) => recovers));
  isEnding = true;
  for (const child of processes) send(child, { end: true });
  if ((await Promise.all(codes)).some((code) => code !== 0))
    throw new Error("a process has failed");

  const violations = violationsIn(stays).map(({ at, text }) => {
    const before = trace.filter((event) => event.at <= at && event.at > at - TRACE_MS);
    return [text, ...before.map((event) => `${Math.round(event.at)} ${event.text}`)].join("\n  ");
  });
  return { violations, stays, faults, mostLookUps };
}
