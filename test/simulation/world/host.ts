/** One process, as its operating system sees it. All that reaches the process passes here, so it can be frozen and killed. */
import type { Time } from "./time.ts";

export interface Host {
  readonly name: string;
  /** Which of the plan's replicas it is. */
  readonly slot: number;
  state: "awake" | "frozen" | "dead";
  /** At once, or after the freeze, or never. */
  whenAwake(run: () => void): void;
  after(ms: number, ring: () => void): () => void;
  thaw(): void;
}

export function createHost(time: Time, name: string, slot: number): Host {
  const waiting: (() => void)[] = [];
  const host: Host = {
    name,
    slot,
    state: "awake",
    whenAwake(run) {
      if (host.state === "awake") run();
      else if (host.state === "frozen") waiting.push(run);
    },
    after(ms, ring) {
      let isWanted = true;
      const run = (): void => void (isWanted && ring());
      const cancel = time.after(ms, () => host.whenAwake(run));
      return () => {
        isWanted = false;
        cancel();
      };
    },
    thaw() {
      if (host.state !== "frozen") return;
      host.state = "awake";
      for (const run of waiting.splice(0)) host.whenAwake(run);
    },
  };
  return host;
}
