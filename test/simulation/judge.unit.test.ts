/** The judge accepts a good history, and finds each thing that is made wrong in it. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { allows, withExemptions } from "./judge/allows.ts";
import { findingsIn, judge } from "./judge/judge.ts";
import {
  nothingSeen,
  type Entry,
  type Request,
  type Run,
  type Seen,
  type Subject,
  type Wait,
} from "./judge/seen.ts";
import { aRun, resultOf, RULES, S, SPEC } from "./samples.ts";

const aMiss = (second: number, reason: string, at = second): Entry => {
  return { at: at * S, time: second * S, job: "", outcome: "Missed", reason, count: 1 };
};

const [FIRST, SECOND, THIRD] = [aRun(100), aRun(200), aRun(300)];
const READY = { at: 2 * S, ready: true, reason: "Scheduled", message: "" };

/** Every 100 s, and all is well. */
function aSubject(change: Partial<Subject> = {}, misses: Entry[] = []): Subject {
  const { runs = [FIRST, SECOND, THIRD] } = change;
  return {
    ...nothingSeen(),
    name: "report",
    uid: "1",
    rules: RULES,
    specs: [SPEC],
    runs,
    entries: [...runs.map(resultOf), ...misses],
    statuses: [READY],
    ...change,
  };
}

function kindsIn(subject: Subject, rest: Partial<Seen> = {}): string[] {
  const seen = { end: 390 * S, subjects: [subject], faults: [], errors: [], ...rest };
  return judge(seen).map(({ kind }) => kind);
}

const withSecond = (run: Run, change: Partial<Subject> = {}): Subject =>
  aSubject({ runs: [FIRST, run, THIRD], ...change });
const withoutSecond = (...misses: Entry[]): Subject => aSubject({ runs: [FIRST, THIRD] }, misses);
const PAUSED = [SPEC, { ...SPEC, from: 150 * S, suspended: true }, { ...SPEC, from: 250 * S }];

const BEHIND_FIRST: Wait = {
  source: "Schedule",
  scheduledTime: new Date(200 * S).toISOString(),
  reason: "JobAlreadyActive",
  on: { kind: "Job", name: FIRST.job },
  endsWhen: "JobEnds",
};
const published = (wait: Wait, until: number): Subject["waits"] => [
  { at: 202 * S, entries: [wait] },
  { at: until * S, entries: [] },
];
/** The second run waits for 30 s, and the status says this. */
const behindFirst = (wait: Wait | undefined, until = 232): Subject =>
  aSubject({
    runs: [aRun(100, 100, 130), aRun(200, 230), THIRD],
    waits: wait ? published(wait, until) : [],
  });

const MANUAL_JOB = "report-m000000001";
const aRequest = (at: number, change: Partial<Request> = {}): Request => {
  return {
    at: at * S,
    kind: "trigger",
    id: "one",
    beside: false,
    runs: [{ time: NaN, job: MANUAL_JOB }],
    ...change,
  };
};
const aManualRun = (startsAt: number, lasts = 5, change: Partial<Run> = {}): Run => {
  return { ...aRun(startsAt, startsAt, lasts), job: MANUAL_JOB, request: "one", ...change };
};

describe("an exemption that leaves no finding", () => {
  const countedIf = (isExcused: () => boolean) =>
    withExemptions(() => (isExcused() ? [] : [{ kind: "late", at: 0, text: "" }])).map(
      ({ exemption }) => exemption,
    );

  it("counts only if the verdict depends on it", () => {
    expect(countedIf(() => allows("recovery"))).toEqual(["recovery"]);
    expect(countedIf(() => [allows("recovery"), true].includes(true))).toEqual([]);
  });

  it("counts once if another one would do as well", () => {
    expect(countedIf(() => [allows("recovery"), allows("staleSpec")].includes(true))).toHaveLength(
      1,
    );
  });

  it("hides no violation", () => {
    expect(countedIf(() => !allows("recovery"))).toEqual([undefined]);
  });
});

describe("after a restore", () => {
  const faults = [{ kind: "restore" as const, backupAt: 100 * S, from: 110 * S, to: 120 * S }];
  const revived = { ...FIRST, revived: { from: 120 * S, to: 350 * S } };
  const overlapsIn = (...subjects: Subject[]): string[] =>
    findingsIn({ end: 390 * S, subjects, faults, errors: [] })
      .filter(({ kind }) => kind.startsWith("overlap"))
      .map(({ kind, exemption }) => exemption ?? kind);

  it("runs must not overlap", () => {
    expect(overlapsIn(withSecond(aRun(200, 200, 130)))).toEqual(["overlap"]);
    const holder = { rules: { ...RULES, mutexes: ["books"] }, runs: [THIRD] };
    expect(
      overlapsIn(aSubject(holder), aSubject({ ...holder, name: "export", runs: [aRun(300, 301)] })),
    ).toEqual(["overlap in a mutex"]);
  });

  it("a Job that has come back excuses only its own overlap", () => {
    expect(overlapsIn(aSubject({ runs: [revived, aRun(200, 200, 130), THIRD] }))).toEqual([
      "revivedJob",
      "overlap",
    ]);
  });
});

describe("the judge", () => {
  it("accepts a history in which all is well", () => {
    expect(kindsIn(aSubject())).toEqual([]);
  });

  it("accepts a run that waits for the run before it, or for a resume", () => {
    expect(kindsIn(behindFirst(BEHIND_FIRST))).toEqual([]);
    const on = { kind: "LockedCronJob", name: "report" };
    const waits = published(
      { ...BEHIND_FIRST, reason: "Suspended", on, endsWhen: "UserActs" },
      250,
    );
    expect(kindsIn(withSecond(aRun(200, 250), { specs: PAUSED, waits }))).toEqual([]);
  });

  it("gives one crash five seconds, and no more", () => {
    const faults = [{ kind: "crash" as const, from: 197 * S, to: 197 * S }];
    expect(kindsIn(withSecond(aRun(200, 205)), { faults })).toEqual([]);
    expect(kindsIn(withSecond(aRun(200, 206)), { faults })).toEqual([
      "stands still after one crash",
    ]);
  });

  it("excuses nothing after the one time to recover, whatever the fault was", () => {
    for (const kind of ["createFails", "outage", "unreliable"] as const) {
      const faults = [{ kind, from: 130 * S, to: 140 * S }];
      expect(kindsIn(withSecond(aRun(200, 215)), { faults })).toEqual([]);
      expect(kindsIn(withSecond(aRun(200, 216)), { faults })).toEqual([
        "stands still after faults",
      ]);
    }
  });

  it("takes two crashes for a fault that needs the time to recover", () => {
    const after = (first: number) => ({
      faults: [first, 197].map((at) => ({ kind: "crash" as const, from: at * S, to: at * S })),
    });
    expect(kindsIn(withSecond(aRun(200, 210)), after(150))).toEqual([]);
    expect(kindsIn(withSecond(aRun(200, 206)), after(120))).toEqual(["stands still after faults"]);
  });

  it("names the exemption that a late run has needed", () => {
    const faults = [{ kind: "outage" as const, from: 190 * S, to: 210 * S }];
    const seen = { end: 390 * S, subjects: [withSecond(aRun(200, 211))], faults, errors: [] };
    expect(findingsIn(seen).map(({ exemption }) => exemption)).toEqual(["recovery"]);
    expect(findingsIn({ ...seen, subjects: [aSubject()] })).toEqual([]);
  });

  it("finds a run that passes an older waiter for its mutex", () => {
    const rules = { ...RULES, mutexes: ["books"] };
    const claims = [{ job: SECOND.job, isManual: false, from: 200 * S, to: 200 * S }];
    const rivalWaitsFrom = (from: number) => {
      const waiter = [{ job: "export-1", isManual: false, from: from * S, to: 206 * S }];
      const rival = aSubject({ name: "export", rules, runs: [], claims: waiter });
      return kindsIn(aSubject(), { subjects: [aSubject({ rules, claims }), rival] });
    };
    expect(rivalWaitsFrom(197)).toContain("passes an older waiter");
    expect(rivalWaitsFrom(200)).not.toContain("passes an older waiter");
  });

  it("finds runs of two jobs that hold one mutex together", () => {
    const rules = { ...RULES, mutexes: ["books"] };
    const subjects = [aSubject({ rules }), aSubject({ rules, name: "export", uid: "2" })];
    expect(kindsIn(aSubject(), { subjects })).toContain("overlap in a mutex");
  });

  it.each<[kind: string, subject: Subject]>([
    ["twice", aSubject({ runs: [FIRST, aRun(100, 120), SECOND, THIRD] })],
    ["overlap", aSubject({ runs: [aRun(100, 100, 130), SECOND, THIRD] })],
    ["starts early", withSecond(aRun(200, 199))],
    ["starts at no time of its schedule", aSubject({ runs: [FIRST, aRun(150), SECOND, THIRD] })],
    ["starts without a request", withSecond({ ...SECOND, request: "unknown" })],
    ["starts while suspended", aSubject({ specs: PAUSED })],
    [
      "starts after its deadline",
      withSecond(aRun(200, 212), { rules: { ...RULES, deadlineSeconds: 10 } }),
    ],
    ["starts late with None", withSecond(aRun(200, 262), { rules: { ...RULES, catchUp: "None" } })],
    [
      "starts a suspended time with FromNow",
      withSecond(aRun(200, 250), { specs: PAUSED, rules: { ...RULES, onResume: "FromNow" } }),
    ],
    [
      "starts late with Skip",
      aSubject({
        runs: [aRun(100, 100, 130), aRun(200, 230), THIRD],
        rules: { ...RULES, policy: "Skip" },
      }),
    ],
    ["starts although a newer time is due", aSubject({ runs: [aRun(100, 220), THIRD] })],
    ["unrecorded time", withoutSecond()],
    ["stands still without a fault", withoutSecond(aMiss(200, "Superseded", 300))],
    ["Ready while a run is overdue", withSecond(aRun(200, 250))],
    ["Ready while pods are pending", withSecond({ ...aRun(200, 200, 60), runningAt: 255 * S })],
    [
      "not Ready for RunOverdue while all is well",
      aSubject({ statuses: [{ ...READY, ready: false, reason: "RunOverdue" }] }),
    ],
    ...[
      "TooLate",
      "NotCaughtUp",
      "Superseded",
      "QueueFull",
      "JobAlreadyActive",
      "CreateRefused",
      "Suspended",
      "ScheduleChanged",
      "MutexBusy",
      "StopRequested",
    ].map((why): [string, Subject] => [`false reason ${why}`, withoutSecond(aMiss(200, why))]),
    ["Schedule waits without an entry", behindFirst(undefined)],
    ["a published run does not wait", behindFirst(BEHIND_FIRST, 260)],
    [
      "false wait JobAlreadyActive",
      behindFirst({ ...BEHIND_FIRST, on: { kind: "Job", name: THIRD.job } }),
    ],
    [
      "false wait JobAlreadyActive",
      { ...behindFirst(BEHIND_FIRST), rules: { ...RULES, policy: "Allow" } },
    ],
    [
      "false wait AtLeastKept",
      behindFirst({ ...BEHIND_FIRST, reason: "AtLeastKept", endsWhen: "TimePasses" }),
    ],
    ["false wait Unknown", behindFirst({ ...BEHIND_FIRST, reason: "Unknown" })],
    ["request lost", aSubject({ requests: [aRequest(150)] })],
    ["Trigger waits without an entry", aSubject({ requests: [aRequest(150)] })],
    [
      "a replaced request is not recorded",
      aSubject({ requests: [aRequest(101, { replacedAt: 104 * S })] }),
    ],
    [
      "starts with the variables of another request",
      aSubject({
        requests: [aRequest(150)],
        runs: [FIRST, aManualRun(150, 5, { env: "other" }), SECOND, THIRD],
      }),
    ],
    [
      "a manual run passes a scheduled time",
      aSubject({
        requests: [aRequest(150)],
        runs: [aRun(100, 100, 130), aManualRun(230), aRun(200, 235), THIRD],
      }),
    ],
    [
      "false reason JobAlreadyActive",
      aSubject(
        {
          rules: { ...RULES, policy: "Skip" },
          requests: [aRequest(190)],
          runs: [FIRST, aManualRun(190, 20), THIRD],
        },
        [aMiss(200, "JobAlreadyActive")],
      ),
    ],
    [
      "a backfill repeats a time that had not run",
      aSubject({
        specs: PAUSED,
        requests: [aRequest(240, { kind: "backfill", runs: [{ time: 200 * S, job: MANUAL_JOB }] })],
        runs: [FIRST, aRun(200, 250), aManualRun(255, 5, { time: 200 * S }), THIRD],
      }),
    ],
    ["missed and started", aSubject({}, [aMiss(200, "TooLate")])],
    ["no result", aSubject({ entries: [resultOf(FIRST), resultOf(THIRD)] })],
    ["result lost", withSecond({ ...SECOND, outcome: "Failed" })],
    [
      "stopped without a cause",
      withSecond({ ...SECOND, deletedAt: 202 * S, deletedByOperator: true }),
    ],
    ["a deleted Job goes on", withSecond({ ...aRun(200, 200, 60), deletedAt: 202 * S })],
    [
      "stop ignored",
      withSecond(aRun(200, 200, 60), { stops: [{ at: 202 * S, job: SECOND.job, time: 200 * S }] }),
    ],
  ])("finds: %s", (kind, subject) => {
    expect(kindsIn(subject)).toContain(kind);
  });

  it("imports nothing from outside of its folder", () => {
    const folder = join(import.meta.dirname, "judge");
    const files = readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(".ts"))
      .map((file) => join(folder, file));
    const imports = files.flatMap((file) =>
      [...readFileSync(file, "utf8").matchAll(/(?:from |import[ (])"(.*)"/g)].map(([, path]) =>
        path!.startsWith(".") ? join(file, "..", path!) : path!,
      ),
    );
    expect(imports.length).toBeGreaterThan(0);
    expect(imports.filter((path) => !files.includes(path))).toEqual([]);
  });
});
