/** A round: LockedCronJobs of all kinds in a new namespace, faults as a seed decides, and the checker at the end. */
import { setTimeout as sleep } from "node:timers/promises";
import { namespaces } from "../../../src/kube/index.ts";
import { mulberry32 } from "../../builders/random.ts";
import { takeSnapshot, type Snapshot } from "../../../tools/cluster/snapshot.ts";
import { createFaults, type Fault } from "../../run-locks/soak-faults.ts";
import type { Violation } from "../../simulation/judge/seen.ts";
import { until } from "../../../tools/until.ts";
import { FINISHES_AT_ONCE, type Lab, type SpecChange } from "../../../tools/lab/lab.ts";
import { moreFaults } from "./faults.ts";
import { addFeatures } from "./features.ts";
import { openTrial } from "./judged.ts";
import { nameOfRestore, playRestore } from "./restore.ts";
import { SURVIVOR, type Stage } from "./stage.ts";

export interface RoundOptions {
  readonly stage: Stage;
  readonly seed: number;
  /** How many LockedCronJobs. */
  readonly jobs: number;
  /** Further ones, which only add runs. The rules of the protocol hold for them, but the judge does not see them. */
  readonly load: number;
  readonly faults: number;
  /** It has only plain jobs, and does not wait until each attempt is settled. After a crash that takes four minutes. */
  readonly isShort?: boolean;
  /** At the end, etcd goes back to a snapshot from before the last two faults. */
  readonly restore?: { readonly bump: boolean } | undefined;
  /** Before the next faults: how many Jobs and faults there were. */
  progress(runs: number, faults: number, next: string): void;
}

export interface Round {
  /** Scheduled times that have a Job. */
  readonly runs: number;
  /** Scheduled times that the ledgers count as missed. */
  readonly missed: number;
  /** How often each fault was done. */
  readonly faults: Readonly<Record<string, number>>;
  /** Of the rules of the protocol. */
  readonly violations: readonly string[];
  /** What the judge of the simulation finds. Some of it depends on the speed of the machine. */
  readonly verdict: readonly Violation[];
}

const POLICIES = ["Forbid", "Queue", "Skip", "Replace", "Allow"] as const;
/** Seconds between two runs. The judge allows a delay of five, so two cores must have time to spare. */
const INTERVALS = [5, 6, 10, 12, 15];
/** A watch that begins anew after an API server's restart must still meet each Job. */
const HISTORY_LIMITS = { successfulJobsHistoryLimit: 10, failedJobsHistoryLimit: 10 };

/** A restore ends and starts it. */
const API_SERVER_IS_LEFT_ALONE: Record<string, Fault> = {
  "API server restarted": () => undefined,
  "API server slow": () => undefined,
};

export async function playRound(o: RoundOptions): Promise<Round> {
  const { stage } = o;
  const random = mulberry32(o.seed);
  const below = (n: number): number => Math.floor(random() * n);
  await using lab = await stage.world.lab("default");
  await using trial = await openTrial(stage.world.client, lab.namespace);
  const intervals = Array.from({ length: o.jobs }, () => INTERVALS[below(INTERVALS.length)]!);
  for (const [i, seconds] of intervals.entries()) {
    trial.add(await lab.create(`job-${i}`, specOf(i, seconds, below)), seconds);
  }
  const features = o.isShort === true ? undefined : await addFeatures(stage.world.client, lab);
  for (let i = 0; i < o.load; i++) await lab.create(`load-${i}`, loadOf(i));

  const faultsWith = (changed: Record<string, Fault>) =>
    createFaults({
      scene: stage,
      random,
      pauseMs: () => 2_000 + below(18_000),
      survivor: SURVIVOR,
      more: (kit) => ({ ...moreFaults(stage, kit), ...changed }),
    });
  const faults = faultsWith({});
  let snapshot: Snapshot | undefined;
  // Two at a time, and none before both are undone: so the state of the parts, and with it the choice, depends on the seed alone.
  for (let i = 0; i < o.faults; i += 2) {
    if (o.restore !== undefined && i + 2 >= o.faults) snapshot = await takeSnapshot(stage.cluster);
    await features?.trigger();
    const pair = [faults.next(), faults.next()].filter((fault) => fault !== undefined);
    o.progress(runsOf(lab), i, pair.map(({ what }) => what).join(" + "));
    await Promise.all(pair.map(({ what, over }) => trial.during(what, over)));
    // Runs start mostly between faults.
    await sleep(5_000 + below(30_000));
  }
  await lab.seen.until("a run has started", () => runsOf(lab) > 0);
  const counts = Object.fromEntries(faults.counts);
  let restored: Awaited<ReturnType<typeof playRestore>> | undefined;
  if (o.restore !== undefined && snapshot !== undefined) {
    const others = faultsWith(API_SERVER_IS_LEFT_ALONE);
    let other = others.next();
    while (other === undefined) other = others.next();
    const pair = [nameOfRestore(o.restore.bump), other.what];
    for (const what of pair) counts[what] = (counts[what] ?? 0) + 1;
    o.progress(runsOf(lab), o.faults, pair.join(" + "));
    const beside = trial.during(other.what, other.over);
    restored = await playRestore({ stage, lab, trial, snapshot, beside, ...o.restore });
  }
  const verdict = trial.verdict();
  const violations =
    restored?.violations ??
    (o.isShort === true ? lab.seen.violationsSoFar() : await lab.violationsAtEnd());
  const missed = [...lab.seen.names()].reduce((sum, name) => sum + lab.seen.missed(name), 0);
  const runs = runsOf(lab) + (restored?.runs ?? 0);
  if (o.isShort !== true) await remove(stage, lab.namespace);
  const ended = stage.replicas
    .filter((replica) => !replica.alive())
    .map(({ name, text }) => `replica ${name} ended by itself: ${text()}`);
  return {
    runs,
    missed,
    faults: counts,
    violations: [...violations, ...(features?.violations(restored === undefined) ?? []), ...ended],
    verdict,
  };
}

async function remove({ world: { client } }: Stage, name: string): Promise<void> {
  await client.delete(namespaces, { name });
  await until("the namespace is gone", async () => {
    const { items } = await client.list(namespaces);
    return items.every(({ metadata }) => metadata.name !== name);
  });
}

const runsOf = ({ seen }: Lab): number =>
  [...seen.names()].reduce((sum, name) => sum + seen.jobs(name).length, 0);

/** A run each five seconds, without a pod. Their seconds differ, so that they make no burst. */
const loadOf = (i: number): SpecChange => ({
  schedule: `${i % 5}-59/5 * * * * *`,
  job: FINISHES_AT_ONCE,
  ...HISTORY_LIMITS,
});

/** All policies and kinds of schedules. Of three, one has runs that last longer than their interval. */
function specOf(i: number, seconds: number, below: (n: number) => number): SpecChange {
  const concurrencyPolicy = POLICIES[i % POLICIES.length]!;
  const takesAll = below(4) > 0 && /Forbid|Allow/.test(concurrencyPolicy);
  return {
    schedule: i % 4 === 0 ? `@every ${seconds}s` : `*/${seconds} * * * * *`,
    concurrencyPolicy,
    ...(takesAll ? { catchUp: { policy: "All", limit: 1_000 } } : {}),
    lock: { onQuorumLoss: below(4) === 0 ? "Wait" : "Proceed" },
    // The Job controller ends it by itself. Its pod waits for a node that never comes.
    job: i % 3 === 0 ? { activeDeadlineSeconds: seconds + 2, backoffLimit: 0 } : FINISHES_AT_ONCE,
    ...HISTORY_LIMITS,
  };
}
