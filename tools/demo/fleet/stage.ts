/** Three clusters with one LockedCronJob, what was done to them, and what became of each tick. */
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { keyOf } from "../../../src/api/names.ts";
import { viewOf } from "../../../src/domain/job/job.ts";
import type { Entry } from "../../../src/domain/formats/ledger.ts";
import { manifest } from "../../lab/lab.ts";
import { anchorOf, jobsOfAll, partsOf, scheduleOf } from "../../lab/fleet-checker.ts";
import { NAMESPACE, openFleetLab, type FleetLab } from "../../lab/fleet.ts";
import type { LogLine } from "../../lab/replica.ts";
import { dueTicks, missOf } from "../account.ts";
import type { Scenes } from "../frame.ts";
import { playPods } from "../played-pods.ts";
import type { Row } from "../show.ts";
import { orAborted } from "../stage.ts";

export const CLUSTERS = ["eu-1", "us-1", "as-1"] as const;
export const NAME = "report";
const MANIFEST = manifest(NAMESPACE, NAME, {
  schedule: "*/10 * * * * *",
  concurrencyPolicy: "Forbid",
  fleet: { prefer: ["eu-1", "us-1"] },
  job: {},
});
export const SPEC = MANIFEST.spec;
export const KEY = keyOf(NAMESPACE, NAME);
const REPLICAS = 2;
/** How long a pod runs. */
const PLAYED_MS = 1_000;

export type Condition = "up" | "cut off" | "stopped" | "starting" | "drained";

/** One tick as the table shows it. Whatever is not known (yet) is not there. */
export interface FleetRow extends Row {
  readonly cluster?: string | undefined;
  /** Job created, ms after the tick. */
  readonly latencyMs?: number | undefined;
  readonly token?: number | undefined;
  readonly missed?: Pick<Entry, "reason" | "message"> | undefined;
  /** What was done since the tick before. */
  readonly done: readonly string[];
}

export interface FleetStage extends AsyncDisposable {
  readonly lab: FleetLab;
  readonly conditions: ReadonlyMap<string, Condition>;
  /** The cluster that has the turn, as last seen. */
  readonly holder: string | undefined;
  /** Notes what is done to a cluster now, and how it is since. */
  note(cluster: string, condition: Condition, what: string): void;
  apply(): Promise<void>;
  rows(): readonly FleetRow[];
  /** The next tick after now, ms. */
  next(): number;
  saveLogs(folder: string): void;
}

export async function openFleetStage({ step }: Scenes, signal: AbortSignal): Promise<FleetStage> {
  const lines: { replica: string; line: LogLine }[] = [];
  /** By cluster and tick. */
  const latencies = new Map<string, number>();
  const done: { at: number; what: string }[] = [];
  const conditions = new Map<string, Condition>(CLUSTERS.map((name) => [name, "up"]));
  let holder: string | undefined;

  function hear(cluster: string, replica: string, line: LogLine): void {
    lines.push({ replica, line });
    if (line.event !== "Launched" || line.tick === undefined) return;
    latencies.set(`${cluster} ${Date.parse(line.tick)}`, Number(line["latencyMs"]));
  }

  await using stack = new AsyncDisposableStack();
  const lab = await step("fleet", async () => {
    const opening = openFleetLab({ names: CLUSTERS, replicas: REPLICAS, onLine: hear });
    const what = `${CLUSTERS.join(", ")}: 3 clusters, each with ${REPLICAS} replicas, and each is a voter`;
    return [stack.use(await orAborted(opening, signal)), what] as const;
  });
  for (const { client } of lab.members) stack.use(await playPods(client, NAMESPACE, PLAYED_MS));

  const stop = new AbortController();
  const watching = watchHolder();
  stack.defer(async () => {
    stop.abort();
    await watching;
  });
  async function watchHolder(): Promise<void> {
    while (!signal.aborted && !stop.signal.aborted) {
      // A cluster may end in the middle of the question.
      holder = await lab.holder(KEY).catch(() => holder);
      await new Promise((resolve) => setTimeout(resolve, 250));
    }
  }

  const schedule = scheduleOf(NAME, SPEC);
  function rows(): FleetRow[] {
    const parts = partsOf(lab.members, NAME);
    const anchor = anchorOf(parts);
    if (anchor === Infinity) return [];
    const jobs = jobsOfAll(parts);
    const newest = Math.max(...jobs.map(({ tick }) => tick));
    let since = 0;
    return dueTicks(schedule, anchor, Date.now()).map((tick) => {
      const [job, ...others] = jobs.filter((each) => each.tick === tick);
      const what = done.filter(({ at }) => since < at && at <= tick).map((one) => one.what);
      since = tick;
      const twice = others.map((other) => `RAN ALSO in ${other.cluster}`);
      const row = { sample: NAME, tick, done: [...what, ...twice] };
      if (job === undefined) {
        const reason = parts.map(({ history }) => missOf(history, tick)).find(Boolean);
        // Nothing is decided about it any more when a later tick has run.
        const missed = reason ?? (newest > tick ? UNEXPLAINED : undefined);
        return { ...row, missed, settled: missed !== undefined };
      }
      const { cluster, token, object } = job;
      const latencyMs = latencies.get(`${cluster} ${tick}`);
      const isOver = viewOf(object).outcome !== undefined;
      const isAway = !lab.member(cluster).isUp;
      return { ...row, cluster, token, latencyMs, settled: isOver || isAway };
    });
  }

  const held = stack.move();
  return {
    lab,
    conditions,
    get holder() {
      return holder;
    },
    note(cluster, condition, what) {
      done.push({ at: Date.now(), what });
      conditions.set(cluster, condition);
    },
    apply: () => lab.create(MANIFEST),
    rows,
    next: () => schedule.next(Date.now()) ?? Infinity,
    saveLogs(folder) {
      for (const { replica, line } of lines) {
        appendFileSync(join(folder, `${replica}.log`), `${JSON.stringify(line)}\n`);
      }
    },
    [Symbol.asyncDispose]: () => held.disposeAsync(),
  };
}

const UNEXPLAINED = { reason: "Unknown", message: "no cluster says why" };
