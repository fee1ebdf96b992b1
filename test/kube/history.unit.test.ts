import { createHash } from "node:crypto";
import { expect, it } from "vitest";
import { endOfLog } from "../../src/domain/history/failed-log.ts";
import { addRuns } from "../../src/domain/history/history.ts";
import { EMPTY_HISTORY } from "../../src/domain/formats/history.ts";
import { historyIn, objectWith } from "../../src/kube/history.ts";
import { variedRuns } from "../../tools/samples/past-runs.ts";

const KEY = "team/report";
const NOTHING = { ...EMPTY_HISTORY, logs: [] };

/** A log in which nothing is alike. */
function aFailedLog(job: string) {
  const lines = Array.from({ length: 40 }, (_, n) =>
    createHash("sha512").update(`${job} ${n}`).digest("base64"),
  );
  return { job, container: "main", text: endOfLog(lines.join("\n")) };
}

it("a full history of the most varied runs has at most 32 KB, and can be read again", async () => {
  const logs = ["report-1", "report-2", "report-3"].map(aFailedLog);
  const history = { ...addRuns(EMPTY_HISTORY, variedRuns(500)), logs };
  const object = await objectWith(history, KEY, "uid-1", undefined);
  expect(JSON.stringify(object).length).toBeLessThan(32_768);
  expect(await historyIn(object)).toEqual(history);
});

it("a history is read without an owner", async () => {
  const history = { ...NOTHING, runs: variedRuns(1) };
  const object = await objectWith(history, KEY, undefined, undefined);
  expect(object.metadata.ownerReferences).toBeUndefined();
  expect(await historyIn(object)).toEqual(history);
});

it("a history that was damaged says so", async () => {
  const object = await objectWith(NOTHING, KEY, "uid-1", undefined);
  expect(await historyIn({ ...object, spec: { runs: "%" } })).toEqual({
    ...NOTHING,
    problem: expect.stringContaining("History team/report cannot be read"),
  });
});

it.each([
  ["spec.version is unknown", {}, { version: 2 }],
  ["spec.days has an unknown line", { days: ["2026-01-01,1,0,0,0,0,5,9"] }, {}],
  ["spec.logs has an unknown line", { logs: [{} as never] }, {}],
])("a history of a newer release says so: %s", async (problem, lines, fields) => {
  const object = await objectWith({ ...NOTHING, ...lines }, KEY, "uid-1", undefined);
  Object.assign(object.spec, fields);
  expect((await historyIn(object)).problem).toContain(problem);
});
