/** A run that never starts is asked for by the job's own spec, or it is a problem for long enough that the alert fires. */
import { describe, expect, it } from "vitest";
import { problemOf } from "../../../src/client/view/problem.ts";
import { withEntry } from "../../../src/domain/ledger/ledger.ts";
import type { Entry } from "../../../src/domain/formats/ledger.ts";
import { missedAt } from "../../../src/domain/status/last-runs.ts";
import { at, HOUR, MINUTE, NOON } from "../../../tools/samples/objects.ts";
import { factsOf, statusIn, stepIn, type World } from "./world.ts";

const entryAt = (tick: number, fields: Partial<Entry> = {}): Entry => ({
  at: tick,
  tick,
  decision: "Launched",
  reason: "Due",
  message: "",
  replica: "a",
  ...fields,
});
const miss = (reason: string): Entry => entryAt(NOON, { decision: "Missed", reason });

/** After these entries, a run succeeds each minute. */
function problemAfter(
  minutes: number,
  entries: Entry[],
  fields: World["spec"] = {},
): string | undefined {
  const [now, spec] = [NOON + minutes * MINUTE, { schedule: "* * * * *", ...fields }];
  const later = Array.from({ length: minutes }, (_, index) => entryAt(NOON + (index + 1) * MINUTE));
  const facts = factsOf({ spec, ledger: { lastTick: now, lastLaunched: now, lastSuccess: now } });
  const ledger = [...entries, ...later].reduce(withEntry, facts.ledger);
  expect(ledger.decisions.length).toBeLessThanOrEqual(10);
  return problemOf({ ...facts.owner, status: statusIn({ spec, ledger, now }) }, now);
}

describe("while later runs succeed", () => {
  it.each([
    ...[
      "UpstreamFailed",
      "CreateRefused",
      "QueueFull",
      "CatchUpLimit",
      "MutexBusy",
      "NoQuorum",
      "LedgerMissing",
    ].map(miss),
    { ...miss("Superseded"), job: "report-m123456789" },
  ])("a run that was lost with $reason is a problem for an hour", (entry) => {
    expect(problemAfter(59, [entry])).toBe("Missed");
    expect(problemAfter(60, [entry])).toBeUndefined();
  });

  it.each<[string, World["spec"]]>([
    ["Superseded", {}],
    ["UpstreamSkipped", {}],
    ["TooLate", { startingDeadlineSeconds: 10 }],
    ["QueueFull", { queueLimit: 1 }],
    ["CatchUpLimit", { catchUp: { policy: "All", limit: 1 } }],
    ["MutexBusy", { lock: { waitSeconds: 0 } }],
  ])("%s is no problem with %j", (reason, spec) => {
    expect(problemAfter(1, [miss(reason)], spec)).toBeUndefined();
  });

  it.each([
    ["MayHaveFinished", "Failed", "MayHaveFinished"],
    ["JobGone", "Stopped", "Lost"],
  ] as const)(
    "with a deadline, %s is a problem for an hour, or until the run starts again",
    (reason, outcome, problem) => {
      const end = entryAt(NOON, { decision: "Finished", reason, outcome });
      const spec = { successDeadlineSeconds: 7200 };
      expect(problemAfter(59, [end], spec)).toBe(problem);
      expect(problemAfter(60, [end], spec)).toBeUndefined();
      expect(problemAfter(1, [end, entryAt(NOON)], spec)).toBeUndefined();
      expect(problemAfter(1, [end])).toBeUndefined();
    },
  );

  it("a miss that the spec asks for hides no lost run", () => {
    expect(problemAfter(30, [miss("UpstreamFailed"), miss("QueueFull")], { queueLimit: 1 })).toBe(
      "Missed",
    );
  });

  it.each([1, 30])("a retry of the time has ended the problem after %i minutes", (minutes) => {
    expect(problemAfter(minutes, [miss("UpstreamFailed"), entryAt(NOON)])).toBeUndefined();
  });
});

describe("a one-time job", () => {
  const spec = { schedule: `@at ${at(NOON)}` };
  const late = (ledger: World["ledger"]): World => ({
    spec,
    ledger: { anchor: NOON + MINUTE, ...ledger },
    now: NOON + HOUR,
  });

  it("records a time that had passed when it was created", () => {
    expect(stepIn(late({}))).toMatchObject({ do: "miss", tick: NOON, reason: "AlreadyPast" });
  });

  it.each([
    { lastTick: NOON },
    { lastSuccess: NOON + MINUTE },
    { restore: { at: NOON + MINUTE } },
    { carried: [NOON] },
  ])("does not with %j", (ledger) => {
    expect(stepIn(late(ledger)).do).not.toBe("miss");
  });

  it("is no problem any more once it is triggered", () => {
    const trigger: Entry = { ...miss("Triggered"), decision: "Launched", tick: NOON + MINUTE };
    const status = statusIn(late({ lastTick: NOON, decisions: [miss("AlreadyPast"), trigger] }));
    expect(missedAt({ ...factsOf({ spec }).owner, status }, NOON + 2 * MINUTE)).toBeUndefined();
  });

  it.each(["AlreadyPast", "TooLate"])(
    "stays a problem after %s, though its first status came later",
    (reason) => {
      const owner = { ...factsOf({ spec }).owner, status: {} };
      const status = statusIn({ ...late({ lastTick: NOON, decisions: [miss(reason)] }), owner });
      expect(missedAt({ ...owner, status }, NOON + 1000 * HOUR)).toBe(NOON);
    },
  );
});
