import { describe, expect, it } from "vitest";
import type { LockedCronJobSpec } from "../../../src/api/types.ts";
import { lineOf, type PastRun } from "../../../src/domain/formats/past-run.ts";
import { buildJob } from "../../../src/domain/job/build.ts";
import { occasionWithPeriod } from "../../../src/domain/runs/occasion.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { lastSuccessBefore, withLastSuccess } from "../../../src/domain/history/last-success.ts";
import { periodStart } from "../../../src/domain/periods/period.ts";
import { periodsOfAsked } from "../../../src/domain/requests/accept.ts";
import { parseSpec } from "../../../src/domain/schedule/index.ts";
import {
  aLedger,
  aLockedCronJob,
  aRun,
  at,
  HOUR,
  MINUTE,
  NOON,
} from "../../../tools/samples/objects.ts";

const ago = (hours: number): number => NOON - hours * HOUR;
const run = (tick: number, more: Partial<PastRun> = {}): PastRun => ({
  tick,
  outcome: "Succeeded",
  reason: "",
  replica: "a",
  ...more,
});
const missed = (tick: number, reason: string, count = 1) =>
  run(tick, { outcome: "Missed", reason, count });
const BACKFILL = { tick: NOON, manual: { kind: "backfill", id: "b" } } as const;

/** By default hourly, and edited a minute before noon. */
function facts(past: PastRun[], ledger: Partial<Ledger> = {}, spec: LockedCronJobSpec = {}) {
  const owner = aLockedCronJob(spec);
  const parsed = parseSpec(owner.spec, "team/report");
  if (!parsed.ok) throw new Error(parsed.message);
  const lines = past.map(lineOf);
  return {
    owner,
    schedule: parsed.schedule,
    ledger: aLedger({ anchor: NOON - MINUTE, past: { count: lines.length, lines }, ...ledger }),
  };
}

describe("the period of noon begins", () => {
  it.each([
    ["by the schedule in a first run", facts([]), 1],
    ["also before notBefore", facts([], {}, { notBefore: at(NOON) }), 1],
    ["one interval earlier", facts([], {}, { schedule: "@every 7h" }), 7],
    [
      "before a holiday",
      facts([], {}, { schedule: "0 12 * * *", excludes: [{ dates: ["2025-12-31"] }] }),
      48,
    ],
    ["at the last time of a rarer schedule", facts([run(ago(12))]), 12],
    ["at the last time of a more frequent one", facts([run(ago(0.25))]), 0.25],
    [
      "before the times that an edit has dropped",
      facts([run(ago(3.5)), missed(ago(0.5), "ScheduleChanged")], { lastTick: ago(0.5) }),
      3.5,
    ],
    [
      "at a missed time, which a backfill can run",
      facts([run(ago(3.5)), missed(ago(0.5), "TooLate")]),
      0.5,
    ],
    ["at a time that it supersedes", facts([run(ago(5))], { anchor: ago(9) }), 1],
    ["not at a trigger", facts([run(ago(1)), run(ago(0.5), { job: "report-m123456789" })]), 1],
  ])("%s", (_, known, hours) => {
    expect(periodStart(known, { tick: NOON })).toBe(ago(hours));
  });

  it("where it did before, when it runs again after another edit", () => {
    const known = facts([], { anchor: ago(-30), past: { count: 40, lines: [] } });
    const past = [run(ago(24), { token: 1 }), run(NOON, { token: 2 })];
    expect(periodStart({ ...known, past }, BACKFILL)).toBe(ago(24));
    expect(
      periodStart({ ...known, past: [run(ago(24)), missed(NOON, "QueueFull", 24)] }, BACKFILL),
    ).toBe(ago(1));
  });

  it("at the run before it within one backfill", () => {
    const known = facts([run(ago(24)), run(NOON)]);
    const asked = { id: "b", from: ago(1), to: NOON, policy: "Forbid" } as const;
    for (const cursor of [undefined, ago(1)])
      expect(periodsOfAsked(known, asked, cursor).at(-1)).toEqual({ tick: NOON, previous: ago(1) });
  });

  it("nowhere for a trigger", () => {
    expect(
      periodStart(facts([run(ago(1))]), { tick: NOON, manual: { kind: "trigger", id: "t" } }),
    ).toBeUndefined();
  });
});

describe("the last success", () => {
  const after = (...runs: Parameters<typeof aRun>[0][]): Ledger =>
    runs.reduce(
      (ledger: Ledger, one, i) => withLastSuccess(ledger, aRun(one), ago(2) + i),
      aLedger(),
    );
  const old = { tick: ago(30) };
  const trigger = (requested = {}) =>
    ({ tick: ago(3), manual: { kind: "trigger", id: "t", requested } }) as const;

  it.each([
    ["is absent at first", facts([]), undefined],
    ["outlasts the lines of the ledger", facts([], after(old)), ago(30)],
    [
      "is not set back by a backfill",
      facts([], after(old, { ...BACKFILL, tick: ago(90) })),
      ago(30),
    ],
    ["may be a trigger", facts([], after(old, trigger())), ago(3)],
    ["is no trigger with other arguments", facts([], after(old, trigger({ args: true }))), ago(30)],
    ["is never a later one", facts([], after(old, { tick: ago(-1) })), undefined],
    [
      "comes from the lines of an older release",
      facts([run(ago(4))], { lastSuccess: ago(4) }),
      ago(4),
    ],
    [
      "is unknown after one in another cluster",
      facts([run(ago(30))], { ...after(old), lastSuccess: ago(1) }),
      undefined,
    ],
    [
      "is unknown after a restore",
      facts([], { ...after(old), restore: { at: ago(1) } }),
      undefined,
    ],
  ])("%s", (_, known, time) => {
    expect(lastSuccessBefore(known, { tick: NOON })).toBe(time);
  });

  it.each([
    ["is known across a failure", [run(ago(1), { outcome: "Failed" })], ago(2)],
    [
      "is unknown across a deleted Job",
      [run(ago(1), { outcome: "Stopped", reason: "JobGone" })],
      undefined,
    ],
    ["is unknown across a run of another cluster", [], undefined],
  ])("of the lines %s", (_, between, time) => {
    const known = facts([run(ago(2)), ...between, run(ago(-1))], { lastSuccess: ago(-1) });
    expect(lastSuccessBefore(known, { tick: NOON, previous: ago(1) })).toBe(time);
  });
});

it("a container gets the local date, and a period of 23 hours at a clock change", () => {
  const [before, tick] = [Date.UTC(2027, 2, 27, 23), Date.UTC(2027, 2, 28, 22)];
  const known = facts([run(before)], {}, { schedule: "@daily", timeZone: "Europe/Berlin" });
  const job = buildJob(known.owner, aRun({ tick }), 1, occasionWithPeriod(aRun({ tick }), known));
  expect(job.spec).toHaveProperty(
    "template.spec.containers.0.env",
    expect.arrayContaining([
      { name: "LOCKEDCRON_SCHEDULED_DATE", value: "2027-03-29" },
      { name: "LOCKEDCRON_PREVIOUS_TIME", value: "2027-03-27T23:00:00.000Z" },
      { name: "LOCKEDCRON_LAST_SUCCESS_TIME", value: "2027-03-27T23:00:00.000Z" },
    ]),
  );
});
