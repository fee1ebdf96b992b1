/** Stops and starts the team's only replica, and waits until it has nothing to do. */
import { JOB_GAUGES } from "../../../src/domain/status/job-gauges.ts";
import type { Simulated } from "../world/command-line.ts";
import type { Books, Gauges } from "./books/books.ts";
import { TRY_DELAY_SECONDS } from "./manifests.ts";
import { inTeamNames } from "./names.ts";
import type { Job } from "../../../src/api/types.ts";

export type Operator = ReturnType<typeof operatorOf>;

interface Crash {
  afterMs: number;
  awayMs: number;
}

/** Longer than any try waits. */
const QUIET_MS = 2_000 * TRY_DELAY_SECONDS + 3_000;

export function operatorOf({ stage: { time, api, say }, replicas }: Simulated, books: Books) {
  const { outages } = books;
  let changedAt = time.now;
  for (const plural of ["jobs", "ledgers"]) api.on(plural, ({ at }) => (changedAt = at));
  const wait = (ms: number) => new Promise<void>((resolve) => void time.after(ms, resolve));
  const isAway = (): boolean => outages.at(-1)?.to === Infinity;

  function kill(): void {
    if (isAway()) return;
    say?.("OPERATOR is away");
    outages.push({ from: time.now, to: Infinity });
    replicas.killAll(true);
  }

  function start(): void {
    if (!isAway()) return;
    say?.("OPERATOR is back");
    outages.at(-1)!.to = time.now;
    replicas.startAll();
  }

  /** Each tells how long after the end of a Job the replica dies, and how long it stays away. */
  const crashes: Crash[] = [];
  let isDozing = false;
  api.on<Job>("jobs", ({ before, after }) => {
    const hasEnded = before?.status?.conditions === undefined && after?.status?.conditions;
    const crash = hasEnded && !isAway() && crashes.shift();
    if (crash) void wait(crash.afterMs).then(() => crashFor(crash.awayMs));
  });

  async function crashFor(ms: number): Promise<void> {
    if (isAway()) return;
    books.crashes++;
    kill();
    const outage = outages.at(-1);
    await wait(ms);
    if (outage === outages.at(-1) && !isDozing) start();
  }

  return {
    crashAtEnds: (added: Crash[]): void => void crashes.push(...added),
    wait,
    kill,
    start,
    gaugesOf(name: string): Gauges {
      const facts = [...replicas.factsOf(0)].find(
        ({ owner }) => inTeamNames(owner.metadata.name) === name,
      );
      return Object.fromEntries(JOB_GAUGES.map((gauge) => [gauge.name, facts && gauge.of(facts)]));
    },
    async rest(): Promise<void> {
      start();
      changedAt = time.now;
      while (time.now < changedAt + QUIET_MS) await wait(changedAt + QUIET_MS - time.now);
    },
    /** An idle replica would cost seconds of CPU time for each day. */
    async skipTo(at: number): Promise<void> {
      if (at > time.now) {
        kill();
        isDozing = true;
        await wait(at - time.now);
        isDozing = false;
      }
      start();
    },
  };
}
