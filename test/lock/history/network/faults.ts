import type { ChildProcess } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import type { Answer } from "../../resolver.ts";
import type { Dice } from "../seeded.ts";
import type { ToClient } from "./messages.ts";
import type { Network } from "./network.ts";

export interface Context {
  readonly network: Network;
  readonly processes: readonly ChildProcess[];
  readonly d: Dice;
  readonly note: (event: string) => void;
}

export type Fault = (context: Context) => Promise<void>;

async function disturb({ network, d, note }: Context, trouble: Answer): Promise<void> {
  const share = d.pick([0.2, 0.5, 1]);
  const names = network.names.filter(() => d.random() < share);
  note(`DNS for ${names.join()}: ${JSON.stringify(trouble)}`);
  network.disturb(names, trouble);
  await sleep(d.between(2_000, 20_000));
  network.disturb(names, {});
  note("DNS works");
}

export const DNS_FAULTS: readonly Fault[] = [
  (c) => disturb(c, { afterMs: c.d.pick([300, 1_200, 5_000, 7_000]) }),
  (c) => disturb(c, { code: "EAI_AGAIN" }),
  (c) => disturb(c, { code: "EAI_AGAIN", afterMs: 10_000 }),
];

export const SERVER_FAULTS: readonly Fault[] = [
  /** A pod gets another address. DNS may give the old one for a while, also when the next pod has it. */
  async ({ network, d, note }) => {
    const pod = d.pick(network.pods);
    const [isEmpty, isStale] = [d.random() < 0.6, d.random() < 0.5];
    note(`${pod.name} leaves ${pod.address}${isEmpty ? ", and loses its data" : ""}`);
    if (!isStale) network.publish(pod.name, { code: "ENOTFOUND" });
    await network.move(pod, async () => {
      if (isEmpty) await pod.server.wipe();
      await sleep(d.between(0, 2_000));
    });
    note(`${pod.name} is at ${pod.address}`);
    const publish = () => network.publish(pod.name, { address: pod.address });
    const other = d.pick(network.pods);
    if (isStale && other !== pod) {
      await network.move(other, () => sleep(0));
      note(`${other.name} is at ${other.address}`);
      network.publish(other.name, { address: other.address });
    }
    await sleep(d.between(0, 5_000));
    publish();
  },
  async ({ network, d, note }) => {
    const pod = d.pick(network.pods);
    note(`connections to ${pod.name} break`);
    pod.proxy.cut();
  },
  async ({ network, d, note }) => {
    const { name, server } = d.pick(network.pods);
    note(`${name} hangs`);
    server.pause();
    await sleep(d.between(100, 4_000));
    server.resume();
  },
  async ({ network: { group }, note }) => {
    note("failover");
    const old = await group.master();
    await group.failover();
    await group.demote(old);
    await group.inSync();
  },
];

export const PROCESS_FAULTS: readonly Fault[] = [
  async ({ processes, d, note }) => {
    const [i, ms] = [d.below(processes.length), d.between(100, 15_000)];
    note(`process ${i} is stopped for ${Math.round(ms)} ms`);
    processes[i]!.kill("SIGSTOP");
    await sleep(ms);
    processes[i]!.kill("SIGCONT");
  },
  async ({ processes, d, note }) => {
    const [i, blockMs] = [d.below(processes.length), d.between(100, 15_000)];
    note(`process ${i} blocks its event loop for ${Math.round(blockMs)} ms`);
    processes[i]!.send({ blockMs } satisfies ToClient);
    await sleep(blockMs);
  },
];
