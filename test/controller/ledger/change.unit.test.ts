import { describe, expect, it } from "vitest";
import { DONE_UNTIL_ANNOTATION, RESUME_ANNOTATION } from "../../../src/api/names.ts";
import { Reason } from "../../../src/api/reasons.ts";
import { resetFailures, resume } from "../../../src/controller/ledger/change.ts";
import { rebase } from "../../../src/controller/ledger/edit.ts";
import { parseSchedule, parseSpec, specText } from "../../../src/domain/schedule/index.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { runOfLine } from "../../../src/domain/formats/past-run.ts";
import { backfill } from "../../domain/gates/world.ts";
import { aContext, aStepInput, ledgersInto } from "../../builders/context.ts";
import { aLedger, aLockedCronJob, at, HOUR, MINUTE, NOON } from "../../../tools/samples/objects.ts";

const HOURLY = parseSchedule("0 * * * *");
const RESUME = { do: "resume", reason: Reason.Suspended, message: "" } as const;

describe("a LockedCronJob that continues a CronJob", () => {
  const made = NOON + 30 * MINUTE;
  async function resumed(doneUntil: number, old: Partial<Ledger>) {
    const written: Ledger[] = [];
    const annotations = { [DONE_UNTIL_ANNOTATION]: new Date(doneUntil).toISOString() };
    const context = aContext({
      clock: { now: () => NOON + 3 * HOUR },
      owners: {
        read: async () => aLockedCronJob({}, { annotations, creationTimestamp: at(made) }),
      },
      ledgers: ledgersInto(written),
    });
    const ledger = aLedger({ anchor: made, suspended: true, ...old });
    await resume(context, aStepInput(ledger, { calendar: HOURLY }), RESUME, {
      now: context.correctedClock.now(),
    });
    return written[0];
  }

  it("starts the runs after the last one of the CronJob, also those before its own creation", async () => {
    const ledger = await resumed(NOON - HOUR, {});
    expect(ledger).toMatchObject({ lastTick: NOON - HOUR, anchor: NOON - HOUR });
    expect(ledger).not.toHaveProperty("suspended");
  });

  it("does not go back behind a run that it has decided", async () => {
    const ledger = await resumed(NOON - HOUR, { lastTick: NOON });
    expect(ledger).toMatchObject({ lastTick: NOON, anchor: made });
  });

  it("does not start runs of more than a year before its creation", async () => {
    const ledger = await resumed(1_000, {});
    expect(ledger).toMatchObject({ lastTick: 1_000, anchor: made - 366 * 24 * HOUR });
  });

  it("does not skip a run that is still to come", async () => {
    const { lastTick } = (await resumed(NOON + 9 * HOUR, {})) ?? {};
    expect(lastTick).toBeLessThan(NOON + 3 * HOUR + MINUTE);
  });

  it("does not go back behind an edit of the schedule", async () => {
    const edited = NOON + 2 * HOUR;
    expect(await resumed(NOON - HOUR, { anchor: edited })).toMatchObject({ anchor: edited });
  });
});

it("an edit with onScheduleChange CatchUp records the waiting time that it takes away, and keeps the new ones open", async () => {
  const written: Ledger[] = [];
  const owner = aLockedCronJob({ schedule: "45 * * * *", onScheduleChange: "CatchUp" });
  const context = aContext({ owners: { read: async () => owner }, ledgers: ledgersInto(written) });
  const step = {
    do: "rebase",
    schedule: specText(owner.spec),
    reason: Reason.ScheduleChanged,
    message: "",
  } as const;
  await rebase(context, aStepInput(aLedger(), { calendar: parseSchedule("45 * * * *") }), step);
  const decisions = [{ decision: "Missed", tick: NOON, reason: "ScheduleChanged" }];
  expect(written).toMatchObject([{ lastTick: 0, anchor: aLedger().anchor, decisions }]);
});

describe("a person who asks to go on after failures", () => {
  async function asked(live: string) {
    const written: Ledger[] = [];
    const context = aContext({
      owners: {
        read: async () => aLockedCronJob({}, { annotations: { [RESUME_ANNOTATION]: live } }),
      },
      ledgers: ledgersInto(written),
    });
    const action = {
      do: "resetFailures",
      request: "1",
      reason: Reason.Resumed,
      message: "",
    } as const;
    await resetFailures(context, aStepInput(aLedger({ consecutiveFailures: 3 })), action);
    return written;
  }

  it("sets their count to 0, once for each request", async () => {
    expect(await asked("1")).toMatchObject([{ consecutiveFailures: 0, resumes: ["1"] }]);
  });

  it("is not taken from a copy that is behind", async () => {
    expect(await asked("2")).toEqual([]);
  });
});

describe("with onResume FromNow, runs count", () => {
  async function resumed(mark: Partial<Ledger>, schedule = "0 * * * *", decidedAt = NOON + MINUTE) {
    const written: Ledger[] = [];
    const owner = aLockedCronJob({ onResume: "FromNow", suspendUntil: at(NOON) });
    const context = aContext({
      clock: { now: () => NOON + MINUTE },
      owners: { read: async () => owner },
      ledgers: ledgersInto(written),
      observe: { missed: () => undefined },
      events: { event: () => undefined },
    });
    const ledger = aLedger({ anchor: NOON - 3 * HOUR, suspended: true, ...mark });
    await resume(
      context,
      aStepInput(ledger, { owner, calendar: parseSchedule(schedule) }),
      RESUME,
      { now: decidedAt },
    );
    return written[0];
  }

  it("from the decision: a run that becomes due during the step starts", async () => {
    const ledger = await resumed({}, undefined, NOON - 1);
    expect(ledger).toMatchObject({ anchor: NOON - 1, lastTick: NOON - HOUR });
  });

  it("from the end of a suspension that ended by itself: a run that is due then starts", async () => {
    const ledger = await resumed({ suspendedUntil: NOON });
    expect(ledger).toMatchObject({ anchor: NOON - 1, lastTick: NOON - HOUR });
  });

  it("from now on when a person resumed it, also after the time of an old suspendUntil", async () => {
    expect(await resumed({})).toMatchObject({ anchor: NOON + MINUTE, lastTick: NOON });
  });

  it.each([
    ["@every 4h", { anchor: NOON - 3 * HOUR, lastTick: 0, missed: 0 }],
    ["@every 2h", { anchor: NOON - HOUR, lastTick: NOON - HOUR, missed: 1 }],
  ])("from the last time of %s, which keeps its rhythm", async (schedule, want) => {
    expect(await resumed({}, schedule)).toMatchObject(want);
  });

  it("and only those that no backfill is to start are recorded as missed", async () => {
    const annotations = backfill(NOON - HOUR, NOON - HOUR);
    const owner = aLockedCronJob({ onResume: "FromNow" }, { annotations });
    const written = [aLedger({ anchor: NOON - 3 * HOUR, suspended: true })];
    const context = aContext({
      owners: { read: async () => owner },
      ledgers: ledgersInto(written),
    });
    for (const _ of [1, 2, 3]) {
      expect(written.at(-1)?.suspended).toBe(true);
      await resume(context, aStepInput(written.at(-1), { owner, calendar: HOURLY }), RESUME, {
        now: context.correctedClock.now(),
      });
    }
    expect(written.at(-1)).not.toHaveProperty("suspended");
    expect(written.at(-1)?.past?.lines.map(runOfLine)).toMatchObject([
      { tick: NOON - 2 * HOUR, outcome: "Missed", reason: Reason.Suspended },
      { tick: NOON - HOUR, outcome: "Skipped", reason: Reason.Backfill },
      { tick: NOON, outcome: "Missed", reason: Reason.Suspended },
    ]);
  });

  it("from the last edit of the schedule, if that was later", async () => {
    const edited = { anchor: NOON + 30_000, suspendedUntil: NOON };
    expect(await resumed(edited)).toMatchObject({ anchor: edited.anchor });
  });
});

describe("an edited schedule", () => {
  const edited = aLockedCronJob({ schedule: "30 * * * *" });
  const action = {
    do: "rebase" as const,
    schedule: specText(edited.spec),
    reason: Reason.ScheduleChanged,
    message: "",
  };
  const old = aLedger({ lastTick: NOON - HOUR });

  async function rebased(
    live: ReturnType<typeof aLockedCronJob> | undefined,
    now: number,
    before = old,
  ) {
    const written: Ledger[] = [];
    const missed: number[] = [];
    const context = aContext({
      clock: { now: () => now },
      owners: { read: async () => live },
      observe: { missed: ({ count }) => void missed.push(count) },
      ledgers: ledgersInto(written),
      calendars: { of: () => ({ ok: false, message: "there is none" }) },
    });
    const calendar = parseSpec(edited.spec, "");
    const result = await rebase(context, aStepInput(before, { calendar }), action);
    return { result, written, missed };
  }

  it("counts from the moment of the edit", async () => {
    const now = NOON - MINUTE;
    const { written, missed } = await rebased(edited, now);
    expect(written).toEqual([
      { ...old, schedule: action.schedule, anchor: now, openTimes: { since: now } },
    ]);
    expect(missed).toEqual([]);
  });

  it("says of ticks that were due by the old one that they will not run", async () => {
    const { written, missed } = await rebased(edited, NOON + HOUR + MINUTE);
    expect(written[0]).toMatchObject({ lastTick: NOON + HOUR, missed: 2 });
    expect(written[0]?.decisions).toMatchObject([
      { decision: "Missed", reason: "ScheduleChanged" },
    ]);
    expect(missed).toEqual([2]);
  });

  it("says so as well if the old one had a calendar that is missing", async () => {
    const { spec } = aLockedCronJob({ excludes: [{ calendar: "holidays" }] });
    const before = { ...old, schedule: specText(spec) };
    const { missed } = await rebased(edited, NOON + HOUR + MINUTE, before);
    expect(missed).toEqual([2]);
  });

  it.each<[string, object, number[] | undefined]>([
    [
      "keeps the due times that both schedules have",
      { notAfter: "2099-01-01T00:00:00Z" },
      [NOON + 30 * MINUTE],
    ],
    [
      "keeps none that a missing calendar may exclude",
      { excludes: [{ calendar: "holidays" }] },
      undefined,
    ],
  ])("%s", async (_, was, carried) => {
    const before = aLedger({
      lastTick: NOON,
      schedule: specText({ ...edited.spec, ...was }),
    });
    const { written, missed } = await rebased(edited, NOON + HOUR, before);
    expect([written[0]?.carried, missed]).toEqual([carried, carried === undefined ? [1] : []]);
  });

  it.each([
    ["a copy of the schedule that is behind", aLockedCronJob()],
    ["a copy of a namesake", aLockedCronJob({ schedule: "30 * * * *" }, { uid: "owner-2" })],
    ["nobody", undefined],
  ])("is not taken from %s", async (_, live) => {
    const { result, written } = await rebased(live, NOON);
    expect(written).toEqual([]);
    expect(result).toMatchObject({ next: "again", at: NOON + 1_000 });
  });
});
