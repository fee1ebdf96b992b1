import { expect, it } from "vitest";
import { commandFor } from "../../src/api/commands.ts";
import { Reason } from "../../src/api/reasons.ts";
import { STATES } from "../../src/ui/runs/run.ts";
import { causeOf, sentenceOf } from "../../src/ui/why/explain.ts";
import { aLockedCronJob, at, NOON } from "../../tools/samples/objects.ts";

const WITH_MESSAGE = STATES.filter((state) => state !== "Succeeded" && state !== "Planned");

it.each(WITH_MESSAGE)("the operator's message of a run that is %s is shown as it is", (state) => {
  const repair = commandFor({ namespace: "team", name: "load" }, "retry", "--run", at(NOON));
  const message = `run ${at(NOON)} was missed: Job load-1 is still active after 3600 s. To repair it: ${repair}`;
  const reason = state === "Failed" ? Reason.NeverStarted : "OfAnotherRelease";
  const run = { tick: NOON, state, reason, message, replica: "a" };
  const asked = { object: aLockedCronJob(), run, now: NOON };
  expect(sentenceOf(asked)).toContain(message);
  expect(causeOf(asked)).toContain(message);
});
