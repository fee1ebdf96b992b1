import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parseLedger, serializeLedger } from "../../../src/domain/formats/ledger-json.ts";
import { LEDGER_VERSION } from "../../../src/domain/formats/ledger.ts";
import { recordStarted } from "../../../src/domain/ledger/ledger.ts";
import { aDecision, aLedger, aRun, aStartedRun } from "../../../tools/samples/objects.ts";

const full = aLedger({
  runs: [aRun(), aStartedRun({ runId: "r2" })],
  decisions: [aDecision()],
  lastLaunched: 5,
});

it("what was written is read again", () => {
  expect(parseLedger(serializeLedger(full))).toEqual({ ok: true, ledger: full });
});

it("the ledger has the changes of a trigger until the Job exists", () => {
  const changes = { env: { MONTH: "2026-01" }, args: ["-v"] };
  const run = aRun({ manual: { id: "1", kind: "trigger", changes } });
  const claimed = aLedger({ runs: [run] });
  const text = serializeLedger(claimed);
  expect(parseLedger(text)).toMatchObject({ ok: true, ledger: { runs: [run] } });
  const started = serializeLedger(recordStarted(claimed, run.runId, "job-1", 1, aDecision()));
  expect(started).not.toContain("MONTH");
});

describe("is left alone or made anew, never guessed at", () => {
  const without = (field: string): string => JSON.stringify({ ...full, [field]: undefined });
  const withRun = (run: object): string => JSON.stringify({ ...full, runs: [run] });
  it.each<[what: string, text: string | undefined, reason: string, says: string]>([
    ["no contents", undefined, "empty", "there is no ledger in it"],
    ["empty contents", "", "empty", "there is no ledger in it"],
    ["no JSON", "{", "corrupt", "the ledger is not JSON"],
    ["a list", "[]", "corrupt", "the ledger has no version"],
    ["null", "null", "corrupt", "the ledger has no version"],
    ["no version", without("version"), "corrupt", "the ledger has no version"],
    [
      "a newer version",
      JSON.stringify({ ...full, version: LEDGER_VERSION + 1 }),
      "newer",
      `version ${LEDGER_VERSION + 1}; this replica reads up to ${LEDGER_VERSION}). Upgrade this replica`,
    ],
    ["no owner", without("owner"), "corrupt", "ledger.owner is missing"],
    ["no schedule", without("schedule"), "corrupt", "ledger.schedule is missing"],
    ["no anchor", without("anchor"), "corrupt", "ledger.anchor is missing"],
    ["no last tick", without("lastTick"), "corrupt", "ledger.lastTick is missing"],
    ["no token", without("token"), "corrupt", "ledger.token is missing"],
    ["no runs", without("runs"), "corrupt", "ledger.runs is missing"],
    ["no decisions", without("decisions"), "corrupt", "ledger.decisions is missing"],
    [
      "a token in words",
      JSON.stringify({ ...full, token: "7" }),
      "corrupt",
      "ledger.token is missing or has a wrong type",
    ],
    ["a run that is none", withRun(["x"]), "corrupt", "ledger.runs[0] is missing or"],
    [
      "a run with no attempt",
      withRun(aRun({ attempts: [] })),
      "corrupt",
      "runs[0] must have either attempts",
    ],
    [
      "an attempt of nobody",
      withRun({ ...aRun(), attempts: [{ n: 1, settled: false }] }),
      "corrupt",
      "runs[0].attempts[0].by",
    ],
    [
      "an attempt that is settled perhaps",
      withRun({ ...aRun(), attempts: [{ n: 1, by: "me/1", settled: 0 }] }),
      "corrupt",
      "runs[0].attempts[0].settled",
    ],
    [
      "a refusal that names no moment",
      withRun({ ...aRun(), refusal: { reason: "Forbidden", message: "", count: 1 } }),
      "corrupt",
      "runs[0].refusal.retryAt",
    ],
    [
      "a decision of no moment",
      JSON.stringify({ ...full, decisions: [{ ...aDecision(), at: "now" }] }),
      "corrupt",
      "decisions[0].at",
    ],
    ["a run with no lock", withRun({ ...aRun(), lockKey: 1 }), "corrupt", "runs[0].lockKey"],
  ])("%s", (_, text, reason, says) => {
    expect(parseLedger(text)).toEqual({
      ok: false,
      reason,
      message: expect.stringContaining(says) as unknown,
    });
  });
});

it("the message has no value of the ledger, because a trigger may have secrets", () => {
  const runs = [
    { manual: { id: "1", kind: "trigger", changes: { args: "hush" } } },
    { manual: { id: "1", kind: "hush" } },
    { lock: { mutexes: ["hush"] } },
  ];
  for (const run of runs) {
    const parsed = parseLedger(JSON.stringify({ ...full, runs: [{ ...aRun(), ...run }] }));
    expect(parsed).toMatchObject({ reason: "corrupt" });
    expect(JSON.stringify(parsed)).not.toContain("hush");
  }
});

it("nothing that anybody may write there makes it throw", async () => {
  await fc.assert(
    fc.property(fc.oneof(fc.string(), fc.json()), (text) => {
      expect(parseLedger(text).ok).toBe(false);
    }),
    { seed: 20_261_130 },
  );
});
