/** A person decides about a run that may have finished: `confirm`, or `retry --unfinished`. */
import { describe, expect, it } from "vitest";
import { CONFIRMED_ANNOTATION, RESUME_ANNOTATION } from "../../src/api/names.ts";
import { confirmRequested } from "../../src/client/requests/confirm.ts";
import { retryRequested } from "../../src/client/requests/retry.ts";
import type { PastRun } from "../../src/domain/formats/past-run.ts";
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import { manualJobName, triggeredJob } from "../../src/domain/ledger/run-kind.ts";
import {
  aLedger,
  aLockedCronJob,
  aStartedRun,
  at,
  HOUR,
  NOON,
} from "../../tools/samples/objects.ts";

const NOW = NOON + 9 * HOUR;
const failed = (job: string, more: Partial<PastRun> = {}): PastRun => ({
  job,
  tick: NOON,
  startedAt: NOON,
  seconds: 10,
  outcome: "Failed",
  reason: "",
  replica: "a",
  ...more,
});
const doubt = (job: string, more: Partial<PastRun> = {}) =>
  failed(job, { exitReason: "MayHaveFinished", ...more });
const LATER = { startedAt: NOON + HOUR };
const TRIGGERED = triggeredJob("report", "x");

const recordsOf = (past: PastRun[], annotations = {}, ledger: Partial<Ledger> = {}) => ({
  object: { ...aLockedCronJob({}, { annotations }), status: { observedGeneration: 1 } },
  ledger: aLedger({ lastTick: NOW, consecutiveFailures: 1, ...ledger }),
  past,
});
type Records = ReturnType<typeof recordsOf>;
const confirm = (records: Records, run?: string) =>
  confirmRequested(records, { id: "a", run }, NOW);
const retry = (records: Records, checked?: string) =>
  retryRequested(records, { id: "a", run: checked, isUnfinished: checked !== undefined }, NOW);

describe("confirm", () => {
  const two = [doubt("first"), doubt("second", { tick: NOON + HOUR })];

  it("takes the newest run and ends the count of failures, but takes no other when typed twice", () => {
    const { annotations } = confirm(recordsOf(two)).body!;
    expect(annotations).toMatchObject({
      [CONFIRMED_ANNOTATION]: "second",
      [RESUME_ANNOTATION]: "second",
    });
    expect(confirm(recordsOf(two, annotations))).toEqual({
      text: "Job second is confirmed already",
    });
  });

  it.each(["first", at(NOON)])(
    "adds the older run %s, and forgets what has left the history",
    (run) => {
      const records = recordsOf(two, { [CONFIRMED_ANNOTATION]: "ancient,second" });
      expect(confirm(records, run).body?.annotations).not.toHaveProperty([RESUME_ANNOTATION]);
      expect(confirm(records, run).body?.annotations).toMatchObject({
        [CONFIRMED_ANNOTATION]: "second,first",
      });
    },
  );

  it("takes a run that is known to have failed only by its name", () => {
    expect(confirm(recordsOf([failed("first")]), "first").text).toContain("confirmed the run of");
    expect(() => confirm(recordsOf([failed("first")]))).toThrow(
      "has no run that may have finished",
    );
  });

  it.each<[string, Records]>([
    [
      "requested",
      recordsOf([doubt("first")], retry(recordsOf([doubt("first")]), "first").body!.annotations),
    ],
    ["active", recordsOf([doubt("first")], {}, { runs: [aStartedRun({ tick: NOON })] })],
    ["over", recordsOf([doubt("first"), failed("again", LATER)])],
    [
      "a trigger",
      recordsOf([doubt(TRIGGERED), failed(triggeredJob("report", TRIGGERED), { tick: NOW })]),
    ],
  ])("refuses a run whose repetition is %s", (_, records) => {
    expect(() => confirm(records)).toThrow(/^Job \S+ repeats Job/);
  });

  it.each(["Missed", "Skipped"] as const)(
    "takes a run whose repetition was %s without a Job",
    (outcome) => {
      const records = recordsOf([doubt("first"), failed("again", { outcome })]);
      expect(confirm(records).text).toContain("confirmed that Job first has done its work");
    },
  );
});

describe("retry of a run that may have finished", () => {
  it("needs --unfinished beside a run that is being stopped, unless that began after its end", () => {
    const stopping = (at: number) =>
      recordsOf(
        [doubt("first", { seconds: 60 })],
        {},
        {
          runs: [aStartedRun({ tick: NOON, stop: { reason: "StopRequested", message: "" } })],
          decisions: [
            { at, tick: NOON, decision: "Launched", reason: "", message: "", replica: "a" },
          ],
        },
      );
    expect(() => retry(stopping(NOON + 1_000))).toThrow("--unfinished");
    expect(retry(stopping(NOON + HOUR)).tick).toBe(NOON);
  });

  it("takes --unfinished for a repetition, also if a later request has missed the time", () => {
    const past = [
      failed("first", { outcome: "Succeeded" }),
      doubt("second", LATER),
      failed("third", { outcome: "Missed" }),
    ];
    expect(retry(recordsOf(past), "second").tick).toBe(NOON);
  });

  it("needs --unfinished for a failed repetition of a confirmed run", () => {
    const records = recordsOf([doubt("first"), failed("second", LATER)], {
      [CONFIRMED_ANNOTATION]: "first",
    });
    expect(() => retry(records)).toThrow("a person has confirmed");
    const wanted = { id: "a", hasDownstream: true };
    expect(() => retryRequested(records, wanted, NOW)).toThrow("--unfinished");
    expect(retryRequested(records, { ...wanted, isUnfinished: true }, NOW).text).toContain(
      "has succeeded before, and runs again",
    );
  });

  it("needs --unfinished", () => {
    const records = recordsOf([doubt("first")]);
    expect(() => retry(records)).toThrow(
      /lockedcron confirm .* retry .* --run first --unfinished$/s,
    );
    expect(retry(records, "first").tick).toBe(NOON);
  });

  it.each<[string, Records]>([
    ["has confirmed", recordsOf([doubt("first")], { [CONFIRMED_ANNOTATION]: "first" })],
    [
      "has succeeded",
      recordsOf([doubt("first"), failed("again", { ...LATER, outcome: "Succeeded" })]),
    ],
    ["Job again is in doubt: it may", recordsOf([doubt("first"), doubt("again", LATER)])],
  ])("is refused when a second person pastes the command: %s", (text, records) => {
    expect(() => retry(records, "first")).toThrow(text);
  });

  it("needs no flag when the repetition is known to have failed", () => {
    expect(retry(recordsOf([doubt("first"), failed("again", LATER)])).tick).toBe(NOON);
    expect(() => retry(recordsOf([doubt("first"), failed("beside")]))).toThrow("may have done");
  });

  it("names trigger for the try of a trigger, also in the second of a scheduled time", () => {
    const job = manualJobName("report", { kind: "retry", id: `${TRIGGERED.slice(-10)}-2` }, NOON);
    expect(() => retry(recordsOf([failed(TRIGGERED), doubt(job)]), job)).toThrow(
      `lockedcron trigger report -n team --id ${job}`,
    );
  });

  it("does not advise the confirmation of a trigger that confirm would refuse", () => {
    const repeat = aStartedRun({ tick: NOW, jobName: triggeredJob("report", TRIGGERED) });
    const records = recordsOf([doubt(TRIGGERED)], {}, { runs: [repeat] });
    expect(() => confirm(records)).toThrow("repeats Job");
    expect(() => retry(records, TRIGGERED)).toThrow("was started by trigger");
  });
});
