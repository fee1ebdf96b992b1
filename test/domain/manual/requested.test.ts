import { expect, it } from "vitest";
import { TRIGGER_ANNOTATION, TRIGGER_BY_ANNOTATION } from "../../../src/api/names.ts";
import { EMPTY_HISTORY } from "../../../src/domain/formats/history.ts";
import { endRun, nameTaken } from "../../../src/domain/runs/end.ts";
import { COLUMNS, lineOf, runOfLine, type PastRun } from "../../../src/domain/formats/past-run.ts";
import { requestedOf, requestManagers } from "../../../src/domain/requests/requested.ts";
import { KubeError } from "../../../src/kube/errors.ts";
import { withUser } from "../../../src/client/cluster/ask.ts";
import type { KubeClient } from "../../../src/kube/verbs.ts";
import { runsOf } from "../../../src/ui/runs/runs.ts";
import {
  aDecision,
  aLedger,
  aLockedCronJob,
  aRun,
  aStartedRun,
  NOON,
} from "../../../tools/samples/objects.ts";
import { booked } from "../booked.ts";

const trigger = { kind: "trigger", id: "t1" } as const;
const past: PastRun = { tick: NOON, outcome: "Missed", reason: "", replica: "a", job: "report-1" };
const BOB = '{"id":"t1","user":"bob"}';

const writes = (manager: string, annotation = TRIGGER_ANNOTATION) => ({
  manager,
  fieldsV1: { "f:metadata": { "f:annotations": { [`f:${annotation}`]: {} } }, "f:spec": {} },
});

function asked(by: string, ...managedFields: object[]) {
  const object = aLockedCronJob();
  const annotations = { [TRIGGER_ANNOTATION]: "t1", [TRIGGER_BY_ANNOTATION]: by };
  return { ...object, metadata: { ...object.metadata, annotations, managedFields } };
}

it.each([
  [BOB, "bob"],
  [JSON.stringify({ id: "t1", user: "x".repeat(500) }), `${"x".repeat(127)}…`],
  ['{"id":"t0","user":"bob"}', undefined],
  ['{"id":"t1","user":7}', undefined],
  ["bob", undefined],
])("the user of %s", (by, user) => {
  expect(requestedOf(asked(by), trigger)?.unverifiedUser).toBe(user);
});

it("the tool is the only manager of the annotation, also in what is kept of the object", () => {
  const { metadata } = asked("", writes("helm", "other"), writes("kubectl-annotate"));
  const kept = { annotations: metadata.annotations, ...requestManagers(metadata) };
  expect(requestedOf({ metadata: kept }, trigger)).toEqual({ tool: "kubectl-annotate" });
  expect(JSON.stringify(kept)).not.toMatch(/helm|f:spec/);
  expect(requestedOf(asked("", writes("a"), writes("b")), trigger)).toBeUndefined();
  expect(requestManagers(aLockedCronJob().metadata)).toEqual({});
});

it("a trigger of another cluster gets nothing of the request in this one", () => {
  expect(requestedOf(asked(BOB, writes("a")), { ...trigger, id: "t2" })).toBeUndefined();
});

it("a request is written without a user when the API server does not name one", async () => {
  const error = new KubeError({
    status: 404,
    reason: "NotFound",
    message: "",
    outcome: "rejected",
  });
  const client = { raw: () => Promise.reject(error) } as unknown as KubeClient;
  expect(await withUser(client, { [TRIGGER_ANNOTATION]: "t1" })).toEqual({
    [TRIGGER_ANNOTATION]: "t1",
    [TRIGGER_BY_ANNOTATION]: null,
  });
});

it("any name fits into one cell behind those that older releases read", () => {
  const requested = { unverifiedUser: 'a,"b"\n&args=1 +ü', tool: "x,y", env: ["A", "B"] };
  const line = lineOf({ ...past, requested });
  expect(runOfLine(line)).toEqual({ ...past, requested });
  expect(line.split(/[,\n]/).slice(0, -1)).toEqual(lineOf(past).split(",", COLUMNS.length));
});

it("the page knows who asked while the run waits, while it runs, and when it is over", () => {
  const object = asked(BOB);
  const requested = { unverifiedUser: "bob" };
  const manual = { ...trigger, requested };
  const { runId } = aRun();
  const givenUp = nameTaken(aLedger({ runs: [aRun({ manual })] }), runId, "uid");
  const ledgers = [
    [object, aLedger(), "Waiting"],
    [aLockedCronJob(), aLedger({ runs: [aStartedRun({ manual })] }), "Running"],
    [
      aLockedCronJob(),
      booked(givenUp, endRun(givenUp, runId, { entry: aDecision(), past })),
      "Missed",
    ],
  ] as const;
  for (const [owner, ledger, state] of ledgers) {
    const runs = runsOf({ object: owner, ledger, history: EMPTY_HISTORY }, NOON);
    expect(runs.filter((run) => run.requested)).toMatchObject([{ state, requested }]);
  }
});
