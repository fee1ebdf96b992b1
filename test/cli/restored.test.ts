import { describe, expect, it } from "vitest";
import { BACKFILL_ANNOTATION, REVIEWED_ANNOTATION } from "../../src/api/names.ts";
import { Reason } from "../../src/api/reasons.ts";
import type { LockedCronJobSpec } from "../../src/api/types.ts";
import { entryOf, reportText } from "../../src/cli/commands/restored/report.ts";
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import { manualJobName } from "../../src/domain/ledger/run-kind.ts";
import type { PastRun } from "../../src/domain/formats/past-run.ts";
import type { Change } from "../../src/domain/requests/change.ts";
import { dismissed, startRequested } from "../../src/client/requests/restored.ts";
import { retryRequested } from "../../src/client/requests/retry.ts";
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
import { requestIn } from "../builders/queue.ts";
import type { OpenRange } from "../../src/domain/formats/open-times.ts";
import type { OpenState } from "../../src/api/status.ts";
import { retryAllRequested } from "../../src/client/requests/retry-all.ts";

const hour = (n: number): number => NOON + n * HOUR;
const RESTORE = hour(9) + 1_234;
const REVIEWED = { [REVIEWED_ANNOTATION]: new Date(RESTORE).toISOString() };

const held = (first: number, last: number, state: OpenState = "MayHaveRun"): OpenRange => ({
  first: hour(first),
  ms: HOUR,
  count: last - first + 1,
  state,
});
const listing = (...ranges: OpenRange[]) => ({ openTimes: { since: NOON, ranges } });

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
    heldBack: { at: RESTORE, from: hour(1) },
    ...listing(held(1, 5)),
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

describe("the list", () => {
  const unknown = { first: hour(1), last: hour(2), count: 2 };
  it.each<[string, Scene, string]>([
    ["has open times", {}, "1-5 Open"],
    [
      "lacks a time with a new result",
      { ledger: listing(held(1, 2), held(3, 3, "Failed"), held(4, 5)) },
      "1-2 Open, 4-5 Open",
    ],
    [
      "knows an active run",
      { ledger: { runs: [aStartedRun({ tick: hour(1) })] } },
      "1-1 Started, 2-5 Open",
    ],
    ["knows a backfill that waits", { annotations: pending(4, 7) }, "1-3 Open, 4-5 Requested"],
    [
      "lacks the times of an earlier review",
      { ledger: listing(held(-3, -2), held(1, 5)) },
      "1-5 Open",
    ],
    [
      "joins periods of different lengths",
      { ledger: listing(held(1, 2), { ...held(5, 5), ms: 3 * HOUR }) },
      "1-5 Open",
    ],
    ["keeps its times through an edit", { spec: { schedule: "*/30 * * * *" } }, "1-5 Open"],
    [
      "has the times that are only counted",
      { ledger: { openTimes: { unknown, ranges: [held(3, 5)] } } },
      "1-2 Unknown, 3-5 Open",
    ],
    ["shows what is dismissed", { annotations: REVIEWED }, "1-5 Dismissed"],
  ])("%s", (_, scene, expected) => {
    const stretches = stretchesOf(records(scene));
    const texts = stretches.map((one) => `${hourOf(one.first)}-${hourOf(one.last)} ${one.state}`);
    expect(texts.join(", ")).toBe(expected);
  });

  it("names the problem, and the step that is left", () => {
    const ledger = { restore: { at: RESTORE, problem: "no Ledger" }, ...listing() };
    const entry = entryOf(records({ ledger }));
    const text = reportText(entry === undefined ? [] : [entry]);
    expect(text).toContain("Problem of team/report: no Ledger");
    expect(text).toContain("To end the alert: lockedcron restored report -n team --dismiss");
    expect(text).not.toContain("--start");
  });
});

describe("--start", () => {
  const start = (scene: Scene, from = -Infinity, to = Infinity) =>
    startRequested(
      records(scene),
      { id: "a", from: hour(from), to: hour(to), policy: "Forbid" },
      hour(100),
    );

  function asked({ body }: Change) {
    const { from, to } = JSON.parse(requestIn(body)) as { from: string; to: string };
    return [hourOf(Date.parse(from)), hourOf(Date.parse(to))];
  }

  it("writes the request of retry --unfinished", () => {
    const wanted = { id: "a", from: at(hour(1)), to: at(hour(5)), isUnfinished: true };
    expect(start({}).body).toEqual(retryAllRequested(records({}), wanted, hour(100)).body);
  });

  it("starts only listed times of a range", () => {
    expect(asked(start({}, -3, 2.5))).toEqual([1, 2]);
    expect(asked(start({}, 3.5, 8))).toEqual([4, 5]);
  });

  it("stops before another open time, and says what is left", () => {
    const change = start({ ledger: listing(held(1, 2), held(3, 3, "InDoubt"), held(4, 5)) });
    expect(asked(change)).toEqual([1, 2]);
    expect(change.fallsShort).toBe(true);
    expect(change.text).toContain(`Not requested yet: 2 of the runs from ${at(hour(4))}`);
  });

  it("asks for nothing after the runs", () => {
    expect(start({ ledger: listing() }).body).toBeUndefined();
  });

  it.each<[string, Scene, string, number?]>([
    ["a time before the list", {}, "none of the chosen runs", 0],
    ["a time after the restore", {}, "none of the chosen runs", 10],
    [
      "a dismissed time",
      { annotations: REVIEWED },
      `To start these runs anyway: lockedcron retry report -n team --from ${at(hour(1))} --to ${at(hour(5))} --unfinished`,
    ],
  ])("refuses %s", (_, scene, why, n) => {
    expect(() => start(scene, n, n)).toThrow(why);
  });
});

it("--dismiss covers the restore that was read, and says what does not start", () => {
  const { body, text } = dismissed(records({ ledger: listing(held(2, 5)) }));
  expect(body?.annotations).toEqual(REVIEWED);
  expect(text).toContain(`Not started: 4 of the runs from ${at(hour(2))}`);
  expect(dismissed(records({ annotations: REVIEWED })).body).toBeUndefined();
});

describe("retry", () => {
  const retry = (scene: Scene, n?: number) =>
    retryRequested(records(scene), { id: "a", run: n === undefined ? n : at(hour(n)) }, hour(10));
  const mayHaveRun = line(5, "Missed", { reason: Reason.MayHaveRun, count: 5 });
  const CHECK = /lost in a restore.*lockedcron confirm .*--unfinished/s;
  const BACKFILL = "To run it anyway: lockedcron backfill";
  const unlisted = { openTimes: {} };

  it.each<[string, Scene, string | RegExp, number?]>([
    ["the newest time that may have run", { past: [line(0, "Failed"), mayHaveRun] }, CHECK],
    ["such a time without a line of its own", { past: [mayHaveRun] }, CHECK, 2],
    ["an old failure that a lost backfill may have repeated", { past: [line(2, "Failed")] }, CHECK],
    ["such a time when it is dismissed", { past: [mayHaveRun], annotations: REVIEWED }, CHECK],
    ["such a time that only the history has", { past: [mayHaveRun], ledger: unlisted }, BACKFILL],
    [
      "a time whose record is lost",
      { past: [line(7, "Skipped", { reason: Reason.Restored })] },
      BACKFILL,
      7,
    ],
    [
      "a run whose Job is lost",
      { past: [line(7, "Stopped", { reason: Reason.Restored, job: "j" })], ledger: unlisted },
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
    const ledger = listing(held(1, 4), held(5, 5, "Failed"));
    expect(retry({ past: [mayHaveRun, backfilled(5, {}, "Failed")], ledger }).tick).toBe(hour(5));
  });
});

it.each([
  ["report --start", "Choose the runs in one way"],
  ["report --start --all --run 2026-01-01T00:00:00Z", "Choose the runs in one way"],
  ["--start --all", "NAME is missing"],
  ["-A --start --from 2026-01-01T00:00:00Z", "To choose runs, name one job"],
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
