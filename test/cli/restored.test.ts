import { describe, expect, it } from "vitest";
import { BACKFILL_ANNOTATION, REVIEWED_ANNOTATION } from "../../src/api/names.ts";
import { Reason } from "../../src/api/reasons.ts";
import type { LockedCronJobSpec } from "../../src/api/types.ts";
import { entryOf, reportText } from "../../src/cli/commands/restored/report.ts";
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import { manualJobName, triggeredJob } from "../../src/domain/ledger/run-kind.ts";
import type { PastRun } from "../../src/domain/formats/past-run.ts";
import type { Change } from "../../src/domain/requests/change.ts";
import { dismissed, startRequested } from "../../src/client/requests/restored.ts";
import { retryRequested } from "../../src/client/requests/retry.ts";
import { restoredId } from "../../src/domain/ledger/request-queue.ts";
import { stretchesOf } from "../../src/client/view/may-have-run.ts";
import {
  aLedger,
  aLockedCronJob,
  aStartedRun,
  at,
  HOUR,
  NOON,
} from "../../tools/samples/objects.ts";
import { call } from "../../tools/lab/call.ts";
import { begunUpTo, requestIn } from "../builders/queue.ts";

const hour = (n: number): number => NOON + n * HOUR;
const RESTORE = hour(9) + 1_234;
const REVIEWED = { [REVIEWED_ANNOTATION]: new Date(RESTORE).toISOString() };

const range = (first: number, last: number, when = RESTORE) => ({
  first: hour(first),
  last: hour(last),
  count: last - first + 1,
  at: when,
});

interface Scene {
  spec?: Partial<LockedCronJobSpec>;
  annotations?: Record<string, string>;
  ledger?: Partial<Ledger>;
  past?: PastRun[];
}

/** The hours 1 to 5 may have run. */
const records = ({ spec, annotations = {}, ledger, past = [] }: Scene) => ({
  object: aLockedCronJob(spec, { annotations }),
  ledger: aLedger({
    lastTick: hour(9),
    restore: { at: RESTORE },
    mayHaveRun: [range(1, 5)],
    ...ledger,
  }),
  past,
});

const line = (n: number, outcome: PastRun["outcome"], more: Partial<PastRun> = {}): PastRun => ({
  tick: hour(n),
  outcome,
  reason: "",
  replica: "a",
  ...more,
});
const backfilled = (
  n: number,
  more: Partial<PastRun> = {},
  outcome: PastRun["outcome"] = "Succeeded",
) =>
  line(n, outcome, {
    job: manualJobName("report", { id: "x", kind: "backfill" }, hour(n)),
    token: RESTORE + 1,
    ...more,
  });
const pending = (from: number, to: number) => ({
  [BACKFILL_ANNOTATION]: JSON.stringify({ id: "old", from: at(hour(from)), to: at(hour(to)) }),
});
const hourOf = (ms: number): number => (ms - NOON) / HOUR;
/** The history has lost its lines from the time of the restore. */
const LONG = { past: { count: 900, lines: [] } };

describe("the list", () => {
  it.each<[string, Scene, string]>([
    ["has open times", {}, "1-5 Open"],
    ["knows a run of any backfill", { past: [backfilled(3)] }, "1-2 Open, 3-3 Started, 4-5 Open"],
    [
      "knows an active run",
      { ledger: { runs: [aStartedRun({ tick: hour(1) })] } },
      "1-1 Started, 2-5 Open",
    ],
    ["knows a backfill that waits", { annotations: pending(4, 7) }, "1-3 Open, 4-5 Requested"],
    [
      "knows what it has started, also when the history does not",
      { ledger: { ...LONG, ...begunUpTo(restoredId(range(2, 5)), hour(3)) } },
      "1-1 Open, 2-3 Started, 4-5 Open",
    ],
    [
      "does not guess what a forgotten backfill has started",
      { ledger: { ...LONG, ...begunUpTo("x", hour(2)) } },
      "1-2 Unknown, 3-5 Open",
    ],
    [
      "trusts a history that reaches back to the restore",
      {
        ledger: { ...LONG, ...begunUpTo("x", hour(2)) },
        past: [line(5, "Missed", { reason: Reason.MayHaveRun }), backfilled(2)],
      },
      "1-1 Open, 2-2 Started, 3-5 Open",
    ],
    [
      "does not count a run from before the restore, a trigger, or a run without a Job",
      {
        past: [
          backfilled(1, { token: 7, startedAt: hour(6), seconds: 5 }),
          backfilled(2, { job: triggeredJob("report", "x") }),
          backfilled(3, {}, "Missed"),
        ],
      },
      "1-5 Open",
    ],
    [
      "does not count what was started for an earlier restore",
      { ledger: begunUpTo(restoredId(range(1, 5, hour(6))), hour(5)) },
      "1-5 Open",
    ],
    ["joins ranges in a row", { ledger: { mayHaveRun: [range(3, 5), range(1, 2)] } }, "1-5 Open"],
    [
      "keeps the rhythm of @every",
      { spec: { schedule: "@every 1h" }, past: [backfilled(2)] },
      "1-1 Open, 2-2 Started, 3-5 Open",
    ],
    [
      "notices more times in the schedule",
      { spec: { schedule: "*/30 * * * *" } },
      "1-5 ScheduleChanged",
    ],
    [
      "shows what is dismissed",
      { annotations: REVIEWED, past: [backfilled(5)] },
      "1-4 Dismissed, 5-5 Started",
    ],
  ])("%s", (_, scene, expected) => {
    const stretches = stretchesOf(records(scene));
    const texts = stretches.map((one) => `${hourOf(one.first)}-${hourOf(one.last)} ${one.state}`);
    expect(texts.join(", ")).toBe(expected);
    expect(stretches.reduce((sum, { count }) => sum + count, 0)).toBe(5);
  });

  it("names the problem, and the step that is left", () => {
    const ledger = { restore: { at: RESTORE, problem: "no Ledger" }, mayHaveRun: [range(1, 1)] };
    const entry = entryOf(records({ ledger, past: [backfilled(1)] }));
    const text = reportText(entry === undefined ? [] : [entry]);
    expect(text).toContain("Problem of team/report: no Ledger");
    expect(text).toContain("To end the alert: lockedcron restored report -n team --dismiss");
    expect(text).not.toContain("--start");
  });
});

describe("--start", () => {
  const start = (scene: Scene, from = -Infinity, to = Infinity) =>
    startRequested(records(scene), { from: hour(from), to: hour(to), policy: "Forbid" }, hour(100));

  function asked({ body }: Change) {
    const { from, to } = JSON.parse(requestIn(body)) as {
      from: string;
      to: string;
    };
    const isDismissed = body?.annotations[REVIEWED_ANNOTATION] !== undefined;
    return [hourOf(Date.parse(from)), hourOf(Date.parse(to)), isDismissed];
  }

  it("starts only listed times of a range", () => {
    expect(asked(start({}, -3, 2.5))).toEqual([1, 2, false]);
    expect(asked(start({}, 3.5, 8))).toEqual([4, 5, false]);
  });

  it("stops before a time that was started, and says what is left", () => {
    const change = start({ past: [backfilled(3)] });
    expect(asked(change)).toEqual([1, 2, false]);
    expect(change.fallsShort).toBe(true);
    expect(change.text).toContain(`Not requested yet: 2 of the times from ${at(hour(4))}`);
  });

  it("ends the review with the last open time, unless the backup had a problem", () => {
    expect(asked(start({ past: [backfilled(1)] }))).toEqual([2, 5, true]);
    const change = start({ ledger: { restore: { at: RESTORE, problem: "no Ledger" } } });
    expect(asked(change)).toEqual([1, 5, false]);
    expect(change.text).toContain("--dismiss");
  });

  it("asks for nothing when it is repeated, before and after the runs", () => {
    const annotations = start({}).body?.annotations as Record<string, string>;
    expect(start({ annotations }).body).toBeUndefined();
    const ledger = begunUpTo(restoredId(range(1, 5)), hour(5));
    expect(start({ ledger }).body).toBeUndefined();
  });

  it("starts a time once that two restores list", () => {
    const mayHaveRun = [range(1, 3, hour(6)), range(3, 5)];
    const { body } = start({ ledger: { mayHaveRun } });
    const { id } = JSON.parse(requestIn(body)) as { id: string };
    const ledger = { mayHaveRun, ...begunUpTo(id, hour(5)) };
    expect(asked(start({ ledger }))).toEqual([1, 2, true]);
  });

  it.each<[string, Scene, string, number?]>([
    ["a time outside of the list", {}, "none of the chosen times", 7],
    ["a moment between two times", {}, "none of the chosen times", 1.5],
    [
      "a dismissed time",
      { annotations: REVIEWED },
      "has dismissed this restore. To start runs anyway: lockedcron backfill report -n team --from 2026",
    ],
    ["times of another schedule", { spec: { schedule: "*/30 * * * *" } }, "other times now"],
  ])("refuses %s", (_, scene, why, n) => {
    expect(() => start(scene, n, n)).toThrow(why);
  });
});

it("--dismiss covers the restore that was read, and says what does not start", () => {
  const { body, text } = dismissed(records({ past: [backfilled(1)] }));
  expect(body?.annotations).toEqual(REVIEWED);
  expect(text).toContain(`Not started: 4 of the times from ${at(hour(2))}`);
  expect(dismissed(records({ annotations: REVIEWED })).body).toBeUndefined();
});

describe("retry", () => {
  const retry = (scene: Scene, n?: number) =>
    retryRequested(records(scene), { id: "a", run: n === undefined ? n : at(hour(n)) }, hour(10));
  const mayHaveRun = line(5, "Missed", { reason: Reason.MayHaveRun, count: 5 });
  const START = "To run it anyway: lockedcron restored report -n team --start --run";
  const BACKFILL = "To run it anyway: lockedcron backfill";

  it.each<[string, Scene, string, number?]>([
    ["the newest time that may have run", { past: [line(0, "Failed"), mayHaveRun] }, START],
    ["such a time without a line of its own", { past: [mayHaveRun] }, START, 2],
    ["an old failure that a lost backfill may have repeated", { past: [line(2, "Failed")] }, START],
    ["such a time when it is dismissed", { past: [mayHaveRun], annotations: REVIEWED }, BACKFILL],
    [
      "such a time that only the history has",
      { past: [mayHaveRun], ledger: { mayHaveRun: [] } },
      BACKFILL,
    ],
    [
      "a time whose record is lost",
      { past: [line(7, "Skipped", { reason: Reason.Restored })] },
      BACKFILL,
      7,
    ],
    [
      "a run whose Job is lost",
      { past: [line(7, "Stopped", { reason: Reason.Restored, job: "j" })] },
      BACKFILL,
    ],
    [
      "a failure of the backup, which a lost retry may have repeated",
      { past: [line(0, "Failed", { token: 7 })] },
      `would not show. ${BACKFILL}`,
    ],
  ])("refuses %s", (_, scene, way, n) => {
    expect(() => retry(scene, n)).toThrow(way);
  });

  it("takes a run that a person has started since the restore, and that has failed", () => {
    expect(retry({ past: [mayHaveRun, backfilled(5, {}, "Failed")] }).tick).toBe(hour(5));
  });
});

it.each([
  ["report --start", "Choose the times in one way"],
  ["report --start --all --run 2026-01-01T00:00:00Z", "Choose the times in one way"],
  ["--start --all", "NAME is missing"],
  ["report --start --run monday", '--run: "monday" is not a time'],
  ["report --start --from 2026-01-02T00:00:00Z --to 2026-01-01T00:00:00Z", "Swap them"],
  ["report --run 2026-01-01T00:00:00Z", "--run works only with --start"],
  ["report --start --dismiss", "--start and --dismiss do not go together"],
  ["--dismiss", "Or add --all"],
  ["report --dismiss --to 2026-01-01T00:00:00Z", "--to does not work with --dismiss"],
  ["report -A", "do not go together"],
  ["--declare -n team", "--operator-namespace is missing"],
  ["report --declare --operator-namespace x", "Remove the name"],
])("restored %s is a wrong call", async (words, why) => {
  const answer = await call(["restored", ...words.split(" "), "--kubeconfig=/dev/null"]);
  expect(answer).toMatchObject({ code: 2, error: expect.stringContaining(why) });
});
