import { expect, test } from "vitest";
import type { LockedCronJobSpec } from "../../src/api/types.ts";
import { pipelineOf } from "../../src/ui/pipeline/graph.ts";
import { columnsOf, firstChoice, type Column } from "../../src/ui/pipeline/columns.ts";
import type { Run, State } from "../../src/ui/runs/run.ts";
import { aLockedCronJob, HOUR, NOON } from "../../tools/samples/objects.ts";

const run = (hour: number, state: State): Run => ({
  tick: NOON + hour * HOUR,
  state,
  reason: "",
  replica: "",
});
const hourly = (...states: State[]): Run[] => states.map((state, hour) => run(hour, state));
const after = (...names: string[]) => ({ after: names.map((name) => ({ name })) });
const HOURLY = { schedule: "0 * * * *" };

/** On the page of the job `own`. */
function gridOf(jobs: Record<string, [Partial<LockedCronJobSpec>, Run[]]>): Column[] {
  const objects = Object.entries(jobs).map(([name, [spec]]) => {
    const object = aLockedCronJob(spec, { name });
    if (spec.schedule === undefined) delete object.spec.schedule;
    return [name, object] as const;
  });
  const { nodes } = pipelineOf("own", new Map(objects));
  return columnsOf(
    nodes,
    nodes.map(({ name }) => jobs[name]?.[1] ?? []),
  );
}

function chosenIn(columns: Column[]): string {
  const cell = firstChoice(columns, "own");
  return `${cell?.node.name} ${((cell?.run?.tick ?? NaN) - NOON) / HOUR}`;
}

test("a cell has the newest run of its time, and a trigger has no column", () => {
  const columns = gridOf({
    own: [after("load"), hourly("Missed")],
    load: [
      HOURLY,
      [
        run(0, "Failed"),
        ...hourly("Succeeded", "Running"),
        { ...run(1.5, "Failed"), manual: "trigger" },
      ],
    ],
  });
  expect(columns.map(({ cells }) => cells.map((cell) => cell.run?.state))).toEqual([
    ["Succeeded", "Missed"],
    ["Running", undefined],
  ]);
});

test.each([
  ["Waiting", "bad 0"],
  ["Succeeded", "own 1"],
  ["Failed", "own 1"],
] as const)("after a miss and a run in the state %s, the choice is %s", (state, chosen) => {
  const columns = gridOf({
    good: [HOURLY, hourly("Succeeded", "Succeeded")],
    bad: [after("good"), hourly("Failed", "Succeeded")],
    between: [after("bad"), hourly("Missed", "Succeeded")],
    own: [after("good", "between"), hourly("Missed", state, "Planned")],
  });
  expect(chosenIn(columns)).toBe(chosen);
});

test.each([
  ["All", "load 1"],
  ["Latest", "own 2"],
] as const)("with require: %s, an earlier failure in the period leads to %s", (require, chosen) => {
  const columns = gridOf({
    load: [
      HOURLY,
      [run(-30, "Failed"), run(0, "Failed"), ...hourly("Succeeded", "Failed", "Succeeded")],
    ],
    own: [{ schedule: "0 14 * * *", after: [{ name: "load", require }] }, [run(2, "Waiting")]],
  });
  expect(chosenIn(columns)).toBe(chosen);
});
