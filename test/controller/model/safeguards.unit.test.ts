/** Each safeguard is needed: without it the model finds a violation. And each check can fail. */
import { describe, expect, it } from "vitest";
import { explore } from "./explore.ts";
import { NO_RESTORE, PREVENTED } from "./records.ts";
import { TOGETHER, TOO_MANY } from "./rival.ts";
import * as safeguards from "./safeguards.ts";
import { ofCoordination, ofMarks, ofOne, ofTwo } from "./scenarios.ts";
import type { Scenario, Tamper } from "./types.ts";

const TWICE = "a second Job was made for the tick";

async function violationOf(name: string, scenario: Scenario, tamper: Tamper) {
  const { violation, states } = await explore(scenario, tamper);
  if (violation === undefined) return undefined;
  const steps = violation.schedule.map((step, i) => `  ${i + 1}. ${step}`);
  console.log(`${name}: ${violation.what} (${states} states)\n${steps.join("\n")}`);
  return violation;
}

describe("a tick runs twice without", () => {
  it.each<[safeguard: string, scenario: Scenario, tamper: Tamper]>([
    ["the Job's finalizer", ofTwo.launch, safeguards.jobWithoutFinalizer],
    ["keeping it until all is settled", ofTwo.launch, safeguards.finalizerDroppedEarly],
    ["compare-and-set on the ledger", ofTwo.launch, safeguards.ledgerWithoutCas],
    ["the earlier attempts", ofTwo.launch, safeguards.takeOverForgets],
    ["one POST per attempt", ofTwo.launch, safeguards.attemptSentTwice],
    ["waiting for requests of the dead", ofTwo.launch, safeguards.noRequestBound],
    ["the ledger's finalizer", ofOne.ledgerDeletedAlone, safeguards.ledgerWithoutFinalizer],
    ["the runs of a namesake", ofOne.namesakeAlone, safeguards.namesakeForgotten],
    ["doubt when a Job is refused", ofOne.foreignJobAlone, safeguards.refusalSettlesAll],
  ])("%s", async (name, scenario, tamper) => {
    const violation = await violationOf(name, scenario, tamper);
    expect(violation?.what).toBe(TWICE);
  });
});

describe("after a restore a tick runs twice without", () => {
  const { restoredAlone, rememberedAlone, declaredWithoutLedger } = ofMarks;
  const inRedis = { ...restoredAlone, allForget: true };
  it.each<[safeguard: string, scenario: Scenario, tamper: Tamper]>([
    ["the raise before the POST", inRedis, safeguards.noRaiseBeforePost],
    ["the recall", inRedis, safeguards.noRecall],
    ["the memory of the process", { ...rememberedAlone, allForget: true }, {}],
    ["the administrator's step", { ...declaredWithoutLedger, declared: false }, {}],
  ])("%s", async (name, scenario, tamper) => {
    const violation = await violationOf(name, scenario, tamper);
    expect(violation?.what).toBe(TWICE);
  });

  it("any fault, if the backup and the restore lie around one POST", async () => {
    const violation = await violationOf("the window", inRedis, { noWindow: true });
    expect(violation?.what).toBe(TWICE);
    expect(violation?.schedule.join("\n")).toMatch(
      /a backup is made\n(.* raises .*\n)?.* POSTs the Job \(attempt 1\)\nthe backup is restored\n/,
    );
  });
});

describe("a run that was given up", () => {
  it.each<[safeguard: string, tamper: Tamper]>([
    ["the finalizer of its placeholder", safeguards.placeholderWithoutFinalizer],
    ["its open attempts", safeguards.givingUpSettlesAll],
  ])("starts without %s", async (name, tamper) => {
    const violation = await violationOf(name, ofOne.givenUpAlone, tamper);
    expect(violation?.what).toBe("a run started that was recorded as missed");
  });

  it("holds up the schedule without a placeholder", async () => {
    const violation = await violationOf("none", ofTwo.givenUp, safeguards.noPlaceholder);
    expect(violation?.what).toBe("one process alone never decides the tick");
  });
});

describe("runs that share a mutex meet, or get a token that is too low, without", () => {
  const LOW = "the token of a mutex did not grow";
  it.each<[safeguard: string, scenario: Scenario, tamper: Tamper, says: string]>([
    ["asking whether its holder is over", ofOne.mutexAlone, safeguards.everyHolderOver, TOGETHER],
    [
      "asking for its holder's pods",
      ofOne.mutexKilledAlone,
      safeguards.podsOfHolderIgnored,
      TOGETHER,
    ],
    ["compare-and-set on the fence", ofOne.mutexTwiceAlone, safeguards.fenceWithoutCas, LOW],
    ["fences before the first attempt", ofOne.mutexAlone, safeguards.attemptBeforeMutexes, LOW],
    ["a token that the fence keeps", ofOne.mutexAlone, safeguards.fenceTokenForgotten, LOW],
    [
      "its mark, after a restore",
      { ...ofMarks.restoredMutex, oldBackup: false, rivalRuns: 2 },
      safeguards.noRecallOfMutex,
      LOW,
    ],
  ])("%s", async (name, scenario, tamper, says) => {
    const violation = await violationOf(name, scenario, tamper);
    expect(violation?.what).toBe(says);
  });
});

describe("a semaphore has too many runs, or a try is one too many, without", () => {
  const { slotsAlone, retryAlone, retryRestored } = ofCoordination;
  it.each<[safeguard: string, scenario: Scenario, tamper: Tamper, says: string]>([
    ["asking whether a holder is over", slotsAlone, safeguards.everyHolderOver, TOO_MANY],
    ["a slot before the first attempt", slotsAlone, safeguards.attemptBeforeMutexes, TOO_MANY],
    ["a claim that removes its try", retryAlone, safeguards.tryStays, TWICE],
    ["the mark, after a restore", retryRestored, safeguards.noRecall, TWICE],
  ])("%s", async (name, scenario, tamper, says) => {
    const violation = await violationOf(name, scenario, tamper);
    expect(violation?.what).toBe(says);
  });
});

describe("it is noticed when", () => {
  it.each<[what: string, scenario: Scenario, tamper: Tamper, says: string]>([
    [
      "a claimed tick is launched by nobody",
      ofOne.launchAlone,
      safeguards.claimWithoutRun,
      "one process alone never decides the tick",
    ],
    [
      "a mutex is never freed for a run that died",
      // What must be in reach is judged on the whole: a small world will do.
      { ...ofOne.mutexAlone, faults: { rivalCrashed: 1 } },
      safeguards.noHolderOver,
      "one process alone never decides the tick",
    ],
    [
      "a finalizer is never dropped",
      ofOne.launchAlone,
      safeguards.nothingSettled,
      "a finalizer or a run stays for ever",
    ],
    [
      "runs overlap though the policy is Forbid",
      ofOne.nextTickAlone,
      safeguards.startedRunForgotten,
      "two runs are active at once though the policy forbids it",
    ],
    [
      "a mark prevents a run without a restore",
      ofMarks.marksUnneeded,
      safeguards.markRunsAheadSilently,
      PREVENTED,
    ],
    ["a restore is made up", ofMarks.marksUnneeded, safeguards.markRunsAhead, NO_RESTORE],
    [
      "the fencing token goes back",
      ofOne.nextTickAlone,
      safeguards.tokenLost,
      "the fencing token went back",
    ],
    [
      "the fencing token does not grow",
      ofOne.nextTickAlone,
      safeguards.tokenStandsStill,
      "the fencing token did not grow",
    ],
  ])("%s", async (name, scenario, tamper, says) => {
    const violation = await violationOf(name, scenario, tamper);
    expect(violation?.what).toBe(says);
  });
});
