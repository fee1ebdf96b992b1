/** Three clusters of a fleet, in which everything goes wrong at random. */
import { describe, expect, it } from "vitest";
import { BACKFILL_ANNOTATION, TRIGGER_ANNOTATION } from "../../../src/api/names.ts";
import type { LockedCronJobSpec } from "../../../src/api/types.ts";
import { at, HOUR, MINUTE } from "../../../tools/samples/objects.ts";
import { mulberry32 } from "../../builders/random.ts";
import type { Up } from "../outages/world.ts";
import { createFleetWorld, type FleetRun } from "./fleet.ts";

const BEGIN = Date.UTC(2026, 9, 18);
/** From then on, all is well. */
const CALM = BEGIN + 20 * HOUR;
const END = CALM + 10 * HOUR;
const ALWAYS: Up = [[BEGIN, END]];
const EVERY = 20 * MINUTE;

/** It works, and then it does not, until CALM at most. */
function withGaps(random: () => number): Up {
  const up: [number, number][] = [];
  let when = BEGIN;
  while (when < CALM) {
    const from = when;
    when += MINUTE + random() ** 3 * 10 * HOUR;
    up.push([from, Math.min(when, CALM)]);
    when += 1_000 + random() ** 3 * 2 * HOUR;
  }
  up.push([CALM, END]);
  return up;
}

const gapsIn = (up: Up): Up => up.slice(1).map(([from], i) => [up[i]?.[1] ?? 0, from] as const);

async function walk(seed: number, spec: Partial<LockedCronJobSpec>) {
  const random = mulberry32(seed);
  const durations = Array.from({ length: 97 }, () => 5_000 + random() ** 4 * 2 * HOUR);
  const some = (): Up => gapsIn(withGaps(random));
  const fleet = createFleetWorld({
    spec: { schedule: "*/20 * * * *", ...spec },
    lasts: (n) => durations[n % durations.length] ?? 0,
    begin: BEGIN,
    random,
    fates: [0, 1, 2].map(() => ({
      up: withGaps(random),
      linked: withGaps(random),
      refuses: some(),
      paused: some(),
      drained: some(),
    })),
  });
  for (let now = BEGIN, n = 0; now < CALM; now += random() * 5 * HOUR, n++) {
    await fleet.live(now);
    const cluster = fleet.clusters[Math.floor(random() * 3)];
    const range = { id: `b${n}`, from: at(now - 2 * HOUR), to: at(now - HOUR) };
    cluster?.annotate({
      [TRIGGER_ANNOTATION]: `t${n}`,
      ...(now > BEGIN + 2 * HOUR && { [BACKFILL_ANNOTATION]: JSON.stringify(range) }),
    });
  }
  await fleet.live(END);
  const ledgers = fleet.clusters.map((cluster) => cluster.ledger());
  const decided = Math.max(...ledgers.map(({ lastTick }) => lastTick));
  return {
    runs: fleet.runs(),
    missed: ledgers.reduce((sum, ledger) => sum + ledger.missed, 0),
    due: Math.floor((decided - BEGIN) / EVERY),
    requests: fleet.clusters.reduce((sum, cluster) => sum + cluster.requests(), 0),
  };
}

const POLICIES: [string, Partial<LockedCronJobSpec>][] = [
  ["Allow", { concurrencyPolicy: "Allow" }],
  ["Allow, All", { concurrencyPolicy: "Allow", catchUp: { policy: "All", limit: 1_000 } }],
  ["Forbid", {}],
  ["Forbid, All", { catchUp: { policy: "All", limit: 1_000 } }],
  ["Forbid, None", { catchUp: { policy: "None" } }],
  ["Skip", { concurrencyPolicy: "Skip" }],
  ["Replace", { concurrencyPolicy: "Replace" }],
  ["Queue", { concurrencyPolicy: "Queue", queueLimit: 1_000 }],
];
const SEEDS = [1];

/** What may start only once. */
const idOf = ({ manual, tick }: FleetRun): string =>
  manual?.startsWith("trigger") === true ? manual : `${manual ?? ""} ${tick}`;
const isScheduled = ({ manual }: FleetRun): boolean => manual === undefined;

describe("each scheduled time runs once in the fleet, or is missed once", () => {
  it.each(POLICIES)("%s", async (_, spec) => {
    for (const seed of SEEDS) {
      const { runs, missed, due, requests } = await walk(seed, spec);
      expect(new Set(runs.map(idOf)).size, `seed ${seed}: none starts twice`).toBe(runs.length);
      expect(runs.filter(isScheduled).length + missed, `seed ${seed}: none is lost`).toBe(due);
      expect(runs.at(-1)?.from, `seed ${seed}: runs continue`).toBeGreaterThan(END - 3 * HOUR);
      expect(requests, `seed ${seed}`).toBeLessThan(runs.length + 500);
      if (spec.concurrencyPolicy === "Allow") continue;
      const beside = runs.filter(({ from }, i) => from < (runs[i - 1]?.to ?? 0));
      expect(beside, `seed ${seed}: none overlap`).toEqual([]);
    }
  });
});

describe("with takeOverAfterSeconds, a run that starts later has a higher token", () => {
  it.each(POLICIES.slice(2))("%s", async (_, spec) => {
    for (const seed of SEEDS) {
      const { runs } = await walk(seed, { ...spec, fleet: { takeOverAfterSeconds: 600 } });
      const tokens = runs.map(({ token }) => token);
      expect(tokens, `seed ${seed}`).toEqual([...new Set(tokens)].toSorted((a, b) => a - b));
    }
  });
});

it("continues in another cluster 5 seconds after the preferred one is lost", async () => {
  const lostAt = BEGIN + 3 * HOUR - 15_000;
  const fleet = createFleetWorld({
    spec: { schedule: "0 * * * *" },
    lasts: () => MINUTE,
    begin: BEGIN,
    fates: [
      { up: [[BEGIN, lostAt]], linked: ALWAYS },
      { up: ALWAYS, linked: ALWAYS },
      { up: ALWAYS, linked: ALWAYS },
    ],
  });
  await fleet.live(BEGIN + 4.5 * HOUR);
  expect(fleet.runs().map(({ cluster, tick, from }) => [cluster, from - tick])).toEqual([
    ["eu-1", 0],
    ["eu-1", 0],
    ["us-1", 5_000],
    ["us-1", 0],
  ]);
});
