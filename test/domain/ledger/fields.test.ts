/** Each field of a stored ledger is checked before anything relies on it. */
import { describe, expect, it } from "vitest";
import { parseLedger, serializeLedger } from "../../../src/domain/formats/ledger-json.ts";
import { parseTerms } from "../../../src/domain/formats/ledger-schema.ts";
import { aDecision, aLedger, aRun, NOON } from "../../../tools/samples/objects.ts";
import { aRequest } from "../../builders/queue.ts";

const on = { mutex: "team/db", reason: "MutexBusy", message: "held", isExternal: true } as const;
const waiting = { by: "me/1", since: 1, until: 2, retryMs: 3, on };
const requested = {
  unverifiedUser: "alice",
  verifiedUser: "alice",
  tool: "kubectl",
  env: ["A"],
  args: true as const,
};
const full = aLedger({
  formerOwners: ["owner-0"],
  retries: [{ id: "1-2", tick: 1, at: 2 }],
  yielded: ["trigger"],
  taken: ["digest"],
  restore: { at: 1, problem: "lost" },
  heldBack: { at: 3, from: 1 },
  lastLaunched: 1,
  cursor: { at: 1, lastTick: 1 },
  lastSuccess: 2,
  lastFailure: 3,
  consecutiveFailures: 4,
  resumes: ["r1", "r2"],
  suspendedUntil: 5,
  triggers: ["t1"],
  lastBackfill: "b1",
  decisions: [{ ...aDecision(), job: "report-1", outcome: "Failed" }],
  past: { count: 1, lines: ["line"] },
  carried: [8],
  requests: [
    aRequest({ state: "Done", reached: 6 }),
    { id: "b1", state: "Done", reached: 7, to: 8 },
  ],
  lastCluster: "east",
  handedOver: { at: 9, count: 1 },
  turn: { n: 1, is: "ours", from: 0 },
  runs: [
    aRun({
      refusal: { at: 1, retryAt: 2, count: 1, reason: "Forbidden", message: "quota" },
      stop: { reason: "Replaced", message: "replaced" },
      pending: "no node",
      lock: {
        leaseSeconds: 5,
        atLeastSeconds: 1,
        atMostSeconds: 2,
        onLost: "Delete",
        mutexes: ["team/a", "team/b"],
        semaphores: [{ name: "team/db", slots: 2 }],
      },
      keptUntil: 3,
      overruled: true,
      manual: { id: "t1", kind: "trigger", changes: { args: ["-v"] }, requested },
    }),
    aRun({ runId: "r2", attempts: [], waiting, formerOwner: "owner-0" }),
  ],
});

/** The stored ledger with another value at a path such as `runs.0.tick`. */
function storedWith(path: string, value: unknown): string {
  const json = JSON.parse(serializeLedger(full));
  const names = path.split(".");
  const last = names.pop()!;
  names.reduce((part, name) => part[name], json)[last] = value;
  return JSON.stringify(json);
}

const fields = (prefix: string, names: string): string[] =>
  names.split(" ").map((name) => prefix + name);

const REQUIRED = [
  ...fields("", "owner schedule anchor lastTick token missed decisions runs"),
  ...fields("", "resumes.1 triggers.0 carried.0 requests.1.id requests.1.state"),
  ...fields("", "past.count past.lines past.lines.0 handedOver.at handedOver.count turn.n turn.is"),
  ...fields("decisions.0.", "at tick decision reason message replica"),
  ...fields("runs.0.", "tick token runId jobName lockKey lockValue why attempts"),
  ...fields("runs.0.", "stop.reason stop.message manual.id manual.kind lock.mutexes.1"),
  ...fields("runs.0.attempts.0.", "n by settled"),
  ...fields("runs.0.refusal.", "retryAt count reason message"),
  ...fields("runs.1.waiting.", "by since until retryMs on.mutex on.reason on.message"),
  ...fields("", "retries.0.id retries.0.tick retries.0.at restore.at"),
  ...fields("heldBack.", "at from"),
  ...fields("runs.0.lock.semaphores.0.", "name slots"),
  "runs.1.waiting",
  ...fields("requests.0.", "id source state at from to policy periods total"),
];
const OPTIONAL = [
  ...fields(
    "",
    "lastLaunched cursor lastSuccess lastFailure consecutiveFailures resumes suspendedUntil",
  ),
  ...fields(
    "",
    "triggers lastBackfill requests.1.reached requests.1.to past carried lastCluster handedOver turn turn.from",
  ),
  ...fields(
    "runs.0.",
    "refusal refusal.at stop pending lock keptUntil overruled manual manual.changes",
  ),
  ...fields("runs.0.lock.", "leaseSeconds atLeastSeconds atMostSeconds onLost mutexes"),
  ...fields("runs.0.", "lockedAt formerOwner jobUID ended"),
  ...fields("decisions.0.", "job outcome recordedBy"),
  ...fields("", "suspended formerOwners retries yielded taken restore restore.problem"),
  ...fields("", "heldBack turn.behind turn.left turn.endedAt runs.0.mayRetry"),
  ...fields("", "runs.0.lock.semaphores runs.1.waiting.on.isExternal"),
  ...fields("runs.0.manual.requested.", "unverifiedUser verifiedUser tool env args"),
  "runs.1.waiting.on",
  ...fields("", "requests moved movedTimes unknownUntil"),
  ...fields("requests.0.", "reached later remaining token skipped decided upstream downstream"),
];

describe("a stored ledger", () => {
  const corrupt = { ok: false, reason: "corrupt" };

  it("is read again with all its fields", () => {
    expect(parseLedger(serializeLedger(full))).toStrictEqual({ ok: true, ledger: full });
  });

  it.each(REQUIRED)("is corrupt without %s", (path) => {
    expect(parseLedger(storedWith(path, undefined))).toMatchObject(corrupt);
  });

  it.each(OPTIONAL)("may lack %s, but not have null there", (path) => {
    expect(parseLedger(storedWith(path, undefined)).ok).toBe(true);
    expect(parseLedger(storedWith(path, null))).toMatchObject(corrupt);
  });

  it.each(["runs.0.lock", "runs.0.manual.requested", "runs.0.manual.changes"])(
    "is corrupt with a list as %s",
    (path) => expect(parseLedger(storedWith(path, []))).toMatchObject(corrupt),
  );

  it("is corrupt with a number that JSON cannot write again", () => {
    const text = storedWith("token", "huge").replace('"huge"', "1e999");
    expect(parseLedger(text)).toMatchObject(corrupt);
  });

  it.each([
    ...fields("", "later turn.later decisions.0.later runs.0.later runs.0.attempts.0.later"),
    ...fields("", "decisions.0.decision decisions.0.outcome runs.0.stop.reason"),
  ])("keeps what a newer release has written at %s", (path) => {
    const text = storedWith(path, "New");
    const parsed = parseLedger(text);
    expect(parsed.ok && serializeLedger(parsed.ledger)).toBe(text);
  });

  it("is corrupt when a run waits for mutexes and has an attempt", () => {
    expect(parseLedger(storedWith("runs.0.waiting", waiting))).toMatchObject(corrupt);
  });

  it("is newer from version 9 on", () => {
    expect(parseLedger(storedWith("version", 9))).toMatchObject({ reason: "newer" });
  });

  it("keeps carried times until a time after the anchor is decided", () => {
    const carriedAt = (lastTick: number) =>
      JSON.parse(serializeLedger(aLedger({ anchor: NOON, lastTick, carried: [NOON] }))).carried;
    expect([carriedAt(NOON), carriedAt(NOON + 1)]).toEqual([[NOON], undefined]);
  });
});

describe("the terms of a lock", () => {
  const fits = (terms: unknown): boolean => parseTerms(JSON.stringify(terms)) !== undefined;

  it.each([
    ["leaseSeconds", 5, 3_600],
    ["atLeastSeconds", 0, 86_400],
    ["atMostSeconds", 1, 604_800],
  ])("have whole %s from %d to %d, as the CRD allows", (field, least, most) => {
    const values = [least - 1, least, least + 0.5, most, most + 1];
    expect(values.map((n) => fits({ [field]: n }))).toEqual([false, true, false, true, false]);
  });

  it("have from 1 to 100 slots of a semaphore", () => {
    const having = (slots: number) => fits({ semaphores: [{ name: "team/db", slots }] });
    expect([0, 1, 100, 101].map(having)).toEqual([false, true, true, false]);
  });

  it("have up to eight mutexes, each a text", () => {
    expect(fits({ mutexes: Array(8).fill("team/db") })).toBe(true);
    expect(fits({ mutexes: [["team/db"]] })).toBe(false);
  });

  it("are absent without JSON", () => {
    expect([parseTerms(undefined), parseTerms("{")]).toEqual([undefined, undefined]);
  });
});
