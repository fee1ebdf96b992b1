import { expect, it } from "vitest";
import { createSetbacks } from "../../src/controller/health/setbacks.ts";
import { stepId, type Decision } from "../../src/domain/decide/steps.ts";
import { noAnswer } from "../../src/kube/errors.ts";
import { aJobView, aRun, MINUTE, NOON } from "../../tools/samples/objects.ts";
import { manualTime } from "./manual-time.ts";

const KEY = "team/report";
const why = { reason: "Due", message: "" } as const;
const launch: Decision = { do: "launch", tick: NOON, ...why };
const drop = (uid: string): Decision => ({
  do: "dropFinalizer",
  job: aJobView({ uid }),
  stray: true,
  ...why,
});
const error = new Error("denied");

function setUp() {
  const time = manualTime(NOON);
  const setbacks = createSetbacks(time.correctedClock);
  const fail = (step: Decision) => setbacks.note(KEY, step, { next: "pause", error, outcome: "" });
  const pauseOf = (step: Decision) =>
    (setbacks.pausedUntil(KEY)?.(stepId(step)) ?? 0) - time.clock.now();
  return { ...time, setbacks, fail, pauseOf };
}

it("failures count from the first one, until there is nothing left to do", async () => {
  const { setbacks, pass } = setUp();
  setbacks.note(KEY, launch, { next: "retry", error: new Error("first"), outcome: "" });
  await pass(MINUTE);
  setbacks.note(KEY, launch, { next: "decide", error, outcome: "the answer was lost" });
  expect(setbacks.of(KEY)).toMatchObject({ message: "denied", since: NOON });
  setbacks.rested(KEY);
  expect(setbacks.of(KEY)).toMatchObject({ message: "denied", since: undefined });
  await pass(5 * MINUTE + 1);
  expect(setbacks.of(KEY)).toBeUndefined();
});

it("a launch that waits says why, and a Job ends the trouble", () => {
  const { setbacks } = setUp();
  setbacks.note(KEY, launch, { next: "again", at: NOON, outcome: "another replica is elected" });
  expect(setbacks.of(KEY)?.message).toBe("another replica is elected");
  expect(setbacks.of(KEY)?.since).toBeUndefined();
  setbacks.note(KEY, launch, { next: "followUp", outcome: "created" });
  expect(setbacks.of(KEY)).toBeUndefined();
});

it("a lost election does not hide the error that each winner meets", () => {
  const { setbacks } = setUp();
  setbacks.note(KEY, launch, { next: "retry", error, outcome: "" });
  setbacks.note(KEY, launch, { next: "again", at: NOON, outcome: "held", lostElection: true });
  expect(setbacks.of(KEY)).toMatchObject({ message: "denied", since: NOON });
  setbacks.note(KEY, launch, {
    next: "again",
    at: NOON,
    outcome: "this cluster does not own the job",
  });
  expect(setbacks.of(KEY)?.message).toBe("this cluster does not own the job");
});

it("what a login program says does not reach the status", () => {
  const { setbacks } = setUp();
  const secret = noAnswer("CredentialsFailure", "token=hunter2", "rejected");
  setbacks.note(KEY, launch, { next: "retry", error: secret, outcome: "" });
  expect(setbacks.of(KEY)?.message).toBe("no answer from the API server (CredentialsFailure)");
});

it("finalizers that stay cost one request a minute together, and are no trouble of the runs", () => {
  const { setbacks, fail, pauseOf } = setUp();
  const steps = Array.from({ length: 10 }, (_, i) => drop(`job-${i}`));
  fail(drop("job-0"));
  expect(pauseOf(drop("job-0"))).toBe(500);
  for (let round = 0; round < 20; round++) steps.forEach(fail);
  expect(steps.map(pauseOf)).toEqual(steps.map(() => 10 * MINUTE));
  expect(setbacks.of(KEY)).toBeUndefined();
  setbacks.note(KEY, drop("new"), { next: "decide", outcome: "dropped" });
  expect(Math.max(...steps.map(pauseOf))).toBeLessThan(0);
});

it("a stop that is refused keeps failing through its pauses, until it is not tried any more", async () => {
  const { setbacks, fail, pass } = setUp();
  fail({ do: "stop", run: aRun(), job: aJobView(), ...why });
  setbacks.rested(KEY);
  expect(setbacks.of(KEY)).toMatchObject({ message: "denied", since: NOON });
  await pass(500);
  setbacks.rested(KEY);
  expect(setbacks.of(KEY)?.since).toBeUndefined();
});
