/** Whole specs with a ledger that is far behind. One slow call would stop all other LockedCronJobs of a replica. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { LockedCronJobSpec } from "../../src/api/types.ts";
import { decide } from "../../src/domain/wiring/decide.ts";
import { parseSpec, specText } from "../../src/domain/schedule/index.ts";
import { buildStatus } from "../../src/domain/wiring/status.ts";
import { aLedger, aLockedCronJob, HOUR, NOON } from "../../tools/samples/objects.ts";
import { aSnapshot, present } from "../builders/snapshot.ts";
import { randomCron } from "../domain/schedule/random-cron.ts";
import { cpuMsOf, MOST_CPU_MS } from "./cpu-time.ts";

const LOCK = { quorum: true, message: "" };
const MOST_SCHEDULES = 16;
const RARE = "0 0 29 2 *";
const ZONES = [
  "Africa/Casablanca",
  "America/Havana",
  "America/Los_Angeles",
  "America/New_York",
  "America/Santiago",
  "Antarctica/Troll",
  "Asia/Beirut",
  "Asia/Jerusalem",
  "Atlantic/Azores",
  "Australia/Lord_Howe",
  "Australia/Sydney",
  "Europe/Berlin",
  "Europe/London",
  "Europe/Paris",
  "Pacific/Chatham",
  "UTC",
];

type Case = readonly [spec: Partial<LockedCronJobSpec>, behindMs: number];

const inAllZones = (...expressions: string[]): Partial<LockedCronJobSpec> => ({
  dstPolicy: "Kubernetes",
  schedules: ZONES.map((timeZone, i) => ({
    schedule: expressions[i % expressions.length] ?? "",
    timeZone,
  })),
});

const ALL = { catchUp: { policy: "All", limit: 1_000 } } as const;

/** These once took seconds. */
const ONCE_SLOW: readonly Case[] = [
  [inAllZones("* * * * * *", ...Array<string>(MOST_SCHEDULES - 1).fill(RARE)), 3 * HOUR],
  [{ ...inAllZones("0 * * * *"), ...ALL }, NOON],
  [{ timeZone: "Africa/Casablanca", dstPolicy: "Kubernetes", ...ALL }, NOON],
  [inAllZones("* 0-22 * * *"), 0],
];

const expression = fc.oneof(
  fc.constantFrom("* * * * * *", "* * 0-22 * * *", "* 0-22 * * *", "0 * * * *", RARE),
  fc.tuple(fc.constantFrom("", "* ", "59 "), randomCron).map(([second, { text }]) => second + text),
);

const schedules = fc.array(
  fc.record({ schedule: expression, timeZone: fc.constantFrom(...ZONES) }),
  { minLength: 1, maxLength: MOST_SCHEDULES, size: "max" },
);

const spec: fc.Arbitrary<Partial<LockedCronJobSpec>> = fc.record(
  {
    schedules,
    dstPolicy: fc.constantFrom("Kubernetes", "WallClock", "RunOnce"),
    concurrencyPolicy: fc.constantFrom("Allow", "Queue"),
    catchUp: fc.record({
      policy: fc.constantFrom("None", "Latest", "All"),
      limit: fc.integer({ min: 1, max: 1_000 }),
    }),
    jitterSeconds: fc.nat(86_400),
    startingDeadlineSeconds: fc.nat(1e9),
    notBefore: fc.constantFrom("1980-01-01T00:00:00Z", "2020-01-01T00:00:00Z"),
  },
  { requiredKeys: ["schedules"] },
);

const behind = fc.oneof(fc.constantFrom(0, 3 * HOUR, NOON), fc.nat(NOON));

export function testSpecs(runs: number, seed: number): void {
  it("whatever a spec says and however far its ledger is behind, no call takes long", async () => {
    await fc.assert(
      fc.property(fc.tuple(spec, behind), ([fields, behindMs]) => {
        const owner = aLockedCronJob(fields);
        if (fields.schedules !== undefined) delete owner.spec.schedule;
        const schedule = parseSpec(owner.spec, "team/report");
        const ledger = aLedger({ schedule: specText(owner.spec), anchor: NOON - behindMs });
        const snapshot = aSnapshot({ owner, schedule, ledger: present(ledger) });
        const facts = { owner, schedule, ledger, jobs: [], lock: LOCK, now: NOON };
        const calls = [
          () => parseSpec(owner.spec, "team/report"),
          () => decide(snapshot),
          () => buildStatus(facts),
        ];
        for (const call of calls) expect(cpuMsOf(call)).toBeLessThan(MOST_CPU_MS);
      }),
      { numRuns: runs, seed, endOnFailure: true, examples: ONCE_SLOW.map((each) => [[...each]]) },
    );
  });
}
