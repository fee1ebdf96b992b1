/** What the page says of a LockedCronJob that other clusters run, too. */
import { expect, it } from "vitest";
import { stateOf } from "../../src/client/view/state.ts";
import { TRIGGER_ANNOTATION } from "../../src/api/names.ts";
import { EMPTY_HISTORY } from "../../src/domain/formats/history.ts";
import { isShown, rowOf } from "../../src/ui/grid/rows.ts";
import { troublesOf } from "../../src/client/facts/troubles.ts";
import { planner } from "../../src/ui/next/plan.ts";
import { notesOf } from "../../src/ui/next/plan-words.ts";
import { runsOf } from "../../src/ui/runs/runs.ts";
import { sentenceOf } from "../../src/ui/why/explain.ts";
import { BEHIND, BUSY, inFleet, OUTSIDE, type InFleet } from "../builders/in-fleet.ts";
import { aLedger, HOUR, MINUTE, NOON } from "../../tools/samples/objects.ts";

const NOW = NOON + 5 * MINUTE;
const SUSPENDED = { spec: { suspend: true } };
const annotations = { [TRIGGER_ANNOTATION]: "x" };

function sentences(scene: InFleet, lastTick = NOON): string {
  const object = inFleet(scene);
  const runs = runsOf({ object, ledger: aLedger({ lastTick }), history: EMPTY_HISTORY }, NOW);
  return runs.map((run) => sentenceOf({ object, run, now: NOW, timeZone: "UTC" })).join("\n");
}

it.each<[string, InFleet, string]>([
  ["a suspension", SUSPENDED, "But clusters as-1 and eu-1 of the fleet still run it."],
  ["a schedule that does not count", BEHIND, ": another cluster has the schedule that counts."],
  ["a cluster outside the fleet", OUTSIDE, ": cluster eu-1 runs it without spec.fleet."],
  ["a trigger that waits", { ...BUSY, annotations }, "waits: cluster eu-1 has an active run"],
  [
    "a trigger that was passed on",
    { annotations, fleet: { passedOn: { trigger: "x", cluster: "eu-1" } } },
    "did not start here: it started in cluster eu-1.",
  ],
])("the runs tell of %s", (_, scene, says) => {
  expect(sentences(scene)).toContain(says);
});

it("a time of a schedule that does not count does not wait", () => {
  expect(sentences(BEHIND, NOON - HOUR)).not.toContain("waits");
});

it("the job and the next 24 hours say where it does not run", () => {
  const period = { from: NOW, to: NOW + 24 * HOUR };
  const notes = (scene: InFleet): string[] =>
    notesOf(
      planner({ now: NOW, usualOf: () => 1000 })(rowOf(inFleet(scene), NOW)),
      () => 0,
      period,
    );
  expect(notes({})).toEqual([]);
  expect(notes(SUSPENDED)).toEqual(["Suspended here"]);
  expect(notes(BEHIND)).toEqual([
    "Not in this cluster: another cluster has the schedule that counts",
  ]);
  expect(troublesOf(inFleet(BEHIND))).toMatchObject([
    { title: "The clusters of the fleet do not agree" },
  ]);
});

it("the filter for active jobs finds one that another cluster runs", () => {
  const filter = { search: "", namespace: "", only: "active" } as const;
  const found = [BUSY, {}].map((scene) => isShown(rowOf(inFleet(scene), NOW), filter, NOW));
  expect(found).toEqual([true, false]);
});

it("a missing operator stops only the runs of this cluster", () => {
  const state = stateOf(inFleet(), { pods: [], warnings: [] }, NOON, "absent").clauses.join("; ");
  expect(state).toContain("so no run starts in this cluster");
});
