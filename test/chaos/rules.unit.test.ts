/** The checker of the chaos tests finds what is wrong, and accuses nobody of what it has not seen. */
import { expect, it } from "vitest";
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import { aJob, aLedger, aRun, aStartedRun, HOUR, NOON } from "../../tools/samples/objects.ts";
import { violationsOf, type Seen } from "../../tools/lab/rules.ts";
import type { Gap } from "../../tools/lab/stream.ts";
import type { CreatedJob } from "../../tools/lab/ticks.ts";

/** The claim is version 5, and the Job version 6. Its finalizer goes at version 12. */
function violations(options: {
  settledAt?: number;
  gaps?: readonly Gap[];
  /** Of the ledger that was seen first. */
  lastTick?: number;
}): string[] {
  const run = aRun();
  const claimed = aLedger({ lastTick: NOON, token: 1, runs: [run] });
  const settled = { ...claimed, runs: [aStartedRun()] };
  const { settledAt = 20, gaps = [] } = options;
  return violationsOf({
    name: "report",
    jobs: [
      {
        uid: "job-1",
        name: run.jobName,
        owner: "owner-1",
        runId: run.runId,
        tick: NOON,
        token: 1,
        attempt: 1,
        manual: undefined,
        createdAt: 6,
        releasedAt: 12,
        object: aJob(),
      },
    ],
    history: [
      ...(options.lastTick === undefined
        ? []
        : [
            {
              version: 1,
              uid: "lease",
              ledger: aLedger({ anchor: 0, lastTick: options.lastTick }),
            },
          ]),
      { version: 5, uid: "lease", ledger: claimed },
      { version: settledAt, uid: "lease", ledger: settled },
    ],
    gaps,
    forbid: new Set(["owner-1"]),
  });
}

it("a finalizer that goes after its attempts are settled is right", () => {
  expect(violations({ settledAt: 10 })).toEqual([]);
});

it("a finalizer that goes before its attempts are settled is wrong", () => {
  expect(violations({})).toEqual([expect.stringContaining("with 1 attempts under way")]);
});

it("versions that may be missing prove nothing, also when the first one after them is newer", () => {
  expect(violations({ gaps: [{ after: 7, upTo: 20 }] })).toEqual([]);
});

it("a tick that was lost while nothing could be seen is found", () => {
  const gaps = [{ after: 1, upTo: 4 }];
  expect(violations({ settledAt: 10, gaps, lastTick: NOON - HOUR })).toEqual([]);
  const [lost, ...others] = violations({ settledAt: 10, gaps, lastTick: NOON - 2 * HOUR });
  expect(lost).toContain("2 scheduled times in");
  expect(others).toEqual([]);
});

/** The ledger goes from `before` to each of `later`. */
function stepsBroken(before: Partial<Ledger>, later: Partial<Ledger>[], seen: Partial<Seen> = {}) {
  const history = [before, ...later].map((change, version) => ({
    version,
    uid: "ledger",
    ledger: aLedger({ anchor: 0, lastTick: NOON, ...change }),
  }));
  return violationsOf({ name: "report", jobs: [], history, gaps: [], forbid: new Set(), ...seen });
}

it("a due time that an edit neither carries nor calls missed is found", () => {
  const edited = { anchor: NOON + 2 * HOUR, carried: [NOON + 2 * HOUR] };
  expect(stepsBroken({}, [{ ...edited, missed: 1 }])).toEqual([]);
  expect(stepsBroken({}, [edited])).toEqual([expect.stringContaining("2 scheduled times in")]);
  expect(stepsBroken(edited, [{ anchor: edited.anchor }])).toEqual([
    expect.stringContaining("-1 carried"),
  ]);
});

it("a run that is given up needs a placeholder that stays, and has neither pods nor a Job", () => {
  const run = aRun();
  const missed = { at: NOON, tick: NOON, reason: "TooLate", message: "", replica: "b" };
  const givenUp: Partial<Ledger> = {
    token: 1,
    runs: [{ ...run, jobUID: "placeholder", ended: true }],
    missed: 1,
    decisions: [{ ...missed, decision: "Missed" }],
  };
  const object = aJob();
  const withPods = { ...object, spec: { ...object.spec, suspend: true } };
  const { jobName: name, runId } = run;
  const common = { name, owner: "owner-1", runId, tick: NOON, token: 1, attempt: 1 };
  const job = { ...common, uid: "job-1", manual: undefined, createdAt: 9, object };
  const spec = { ...withPods.spec, parallelism: 0 };
  const placeholder = { ...job, uid: "placeholder", object: { ...object, spec } };
  const broken = (change: Partial<CreatedJob>, jobs: CreatedJob[] = []) =>
    stepsBroken({ token: 1, runs: [run] }, [givenUp], {
      jobs,
      placeholders: [{ ...placeholder, ...change }],
    });
  expect(broken({})).toEqual([]);
  expect(broken({ releasedAt: 5 })).toEqual([expect.stringContaining("1 attempts under way")]);
  expect(broken({ object: withPods })).toEqual([expect.stringContaining("may start a pod")]);
  expect(broken({}, [job])).toEqual([expect.stringContaining("was given up, and has a Job")]);
});
