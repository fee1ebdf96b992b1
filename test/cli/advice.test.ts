/** The only test that pins the words of the advice. */
import { expect, it } from "vitest";
import { actionsText, type Cause } from "../../src/client/advice/actions.ts";
import { actionsFor, afterCancel } from "../../src/client/advice/table.ts";
import type { RunRequest } from "../../src/domain/formats/request.ts";
import { aLockedCronJob } from "../../tools/samples/objects.ts";

const HOUR = 3_600_000;
const NOON = Date.parse("2026-01-01T12:00:00Z");
const RUN = { job: "report-1", tick: NOON };
const object = aLockedCronJob();

const linesOf = (actions: ReturnType<typeof actionsFor>): string[] =>
  actionsText(object, actions).replaceAll(" report -n team", "").split("\n").slice(1);

const LOG = "To read its log: lockedcron logs --run report-1";
const RETRY = "To retry it: lockedcron retry --run report-1";
const STOP = "To stop the run: lockedcron stop --run report-1";

it.each<[Cause, string[]]>([
  [{ reason: "Failed", ...RUN }, [LOG, RETRY]],
  [{ reason: "Failed", ...RUN, endReason: "NeverStarted" }, [RETRY]],
  [{ reason: "Lost", ...RUN }, [RETRY]],
  [{ reason: "Stopped", ...RUN }, [RETRY]],
  [{ reason: "Missed", tick: NOON }, ["To retry it: lockedcron retry --run 2026-01-01T12:00:00Z"]],
  [
    { reason: "MayHaveFinished", ...RUN },
    [
      "To confirm it, if its work is done: lockedcron confirm --run report-1",
      "To retry it, if its work is not done: lockedcron retry --run report-1 --unfinished",
    ],
  ],
  [
    { reason: "Repeated", unproven: { from: NOON - HOUR, to: NOON } },
    [
      "To confirm the range, if your data has its work once: lockedcron confirm --from 2026-01-01T11:00:01Z --to 2026-01-01T12:00:00Z",
    ],
  ],
  [{ reason: "NeverSucceeded" }, ["To see its runs: lockedcron history"]],
  [{ reason: "MayHaveRun" }, ["To review the restore: lockedcron restored"]],
  [{ reason: "Slow", ...RUN }, [LOG, STOP]],
  [{ reason: "PodsPending", ...RUN }, [STOP]],
  [{ reason: "NodeLost" }, []],
  [
    { reason: "NodeLost", lostPods: ["report-1-x"] },
    [
      "To go on without the node, if its machine is surely off: kubectl delete pod report-1-x --force -n team",
    ],
  ],
  [{ reason: "Suspended" }, ["To resume: lockedcron resume"]],
  [{ reason: "OnRequest" }, ["To start a run now: lockedcron trigger"]],
  [{ reason: "CronJobGivenBack" }, ["To use this copy again: lockedcron migrate"]],
  [{ reason: "VotesLost" }, ["To see the clusters: lockedcron fleet status"]],
  [
    { reason: "MutexBusy", on: { kind: "Mutex", name: "db" } },
    ["To see who holds it: lockedcron locks"],
  ],
  [{ reason: "constructor" }, []],
])("the actions for %j", (cause, lines) => {
  expect(linesOf(actionsFor(object, cause))).toEqual(lines);
});

const REST = "--from 2026-01-01T10:00:01Z --to 2026-01-01T12:00:00Z";

it.each<[string, Partial<RunRequest>, string[]]>([
  [
    "a backfill",
    {},
    ["To run the rest: lockedcron backfill --from 2026-01-01T11:00:00Z --to 2026-01-01T12:00:00Z"],
  ],
  [
    "a backfill under another schedule",
    { remaining: 5 },
    [`To check a backfill of the rest: lockedcron backfill ${REST} --dry-run`],
  ],
  [
    "a retry of all open runs",
    { source: "List" },
    [`To run the rest: lockedcron retry --all ${REST}`],
  ],
  ["a single retry", { kind: "Retry" }, []],
  ["a request without a rest", { remaining: 0 }, []],
])("the actions after the cancellation of %s", (_, changes, lines) => {
  const times = { from: NOON - 3 * HOUR, reached: NOON - 2 * HOUR, to: NOON, remaining: 2 };
  const request = {
    kind: "Backfill",
    periods: [],
    source: "Command",
    ...times,
    ...changes,
  } as RunRequest;
  expect(linesOf(afterCancel(object, request, NOON + HOUR))).toEqual(lines);
});
