/** `--downstream` and `--dry-run` of `backfill` and `retry`. The command writes one request for each job, and the operator keeps their order. */
import type { LockedCronJob } from "../../api/types.ts";
import { messageOf, rfc3339 } from "../../base/text.ts";
import { commandFor } from "../../client/reader.ts";
import {
  backfillIn,
  planDownstream,
  stageRequested,
  type Stage,
} from "../../client/requests/downstream.ts";
import { MANY_TIMES, cancelBackfill } from "../../client/requests/manual-runs.ts";
import type { Records } from "../../client/view/may-have-run.ts";
import { hasCalendar } from "../../client/view/runs.ts";
import type { Change } from "../../domain/manual/change.ts";
import { isStopped } from "../../domain/suspend/pause.ts";
import { withReference } from "../../domain/takeover/reference.ts";
import { lockedCronJobs, table, type Named, type Cluster } from "../cluster/cluster.ts";
import { warnIfUnheard } from "../cluster/presence.ts";
import { carryOut } from "../cluster/write.ts";
import type { Call, Flag, Io } from "../framework/command.ts";
import { recordsOf } from "./history.ts";
import { isChosenWithoutCalendar, nameOf, successesOf } from "../../client/view/stage.ts";

export const PLAN_FLAGS: readonly Flag[] = [
  {
    name: "downstream",
    help: "Also repeat the times of all jobs after it that depend on these, even if they have succeeded. Each waits for the new result.",
  },
  { name: "dry-run", help: "Show what would run, and change nothing." },
];

export const needsPlan = ({ switches }: Call): boolean =>
  PLAN_FLAGS.some(({ name }) => switches.has(name));

/** @param changeOf the request for the first job */
export async function requestWithPlan(
  named: Cluster & Named,
  { switches }: Call,
  io: Io,
  changeOf: (records: Records) => Change,
): Promise<void> {
  const { client, namespace } = named;
  const read = (name: string): Promise<Records> =>
    recordsOf({ ...named, name }, "The plan needs the history of each job");
  const first = await read(named.name);
  const change = changeOf(first);
  // Without a change, the same retry is requested already.
  const backfill = backfillIn({
    body: change.body ?? { annotations: first.object.metadata.annotations ?? {} },
  });
  if (backfill === undefined) throw new Error("--id is too long. Use at most 253 characters");
  const hasDownstream = switches.has("downstream");
  const needsOthers = hasDownstream || first.object.spec.after !== undefined;
  const items = needsOthers
    ? (await client.list(lockedCronJobs, { namespace })).items
    : [first.object];
  const objects = items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  const pipeline = { objects, recordsOf: read, hasDownstream };
  const stages = await planDownstream(first, backfill, pipeline, io.now());
  const plan = planText(stages, io.now());
  if (switches.has("dry-run")) {
    await io.out(`${plan}\nThis was a dry run, so nothing is requested.\n`);
    return;
  }
  using held = holdOutput(io);
  const { lines } = held;
  // ORDER: a job before those after it. They wait only for a backfill that they can see.
  await carryOut(
    named,
    held,
    () => read(named.name),
    (records) => sameRequest(changeOf(records), backfill),
  );
  const later = stages.slice(1).filter(({ times }) => times.length > 0);
  for (const stage of later) {
    const job = { ...named, name: nameOf(stage) };
    const readNewest = async (): Promise<{ object: LockedCronJob }> => ({
      object: withReference(await client.get(lockedCronJobs, { namespace, name: job.name })),
    });
    await carryOut(job, held, readNewest, ({ object }) =>
      stageRequested(object, stage, backfill.id, io.now()),
    ).catch((error: unknown) => {
      const [from, to] = rangeOf(stages[0]?.times ?? []);
      const again = commandFor(
        first.object.metadata,
        "backfill",
        "--from",
        from,
        "--to",
        to,
        "--id",
        backfill.id,
        "--downstream",
      );
      throw new Error(
        `${messageOf(error)}\n${lines.join("")}${job.name} and the later jobs are not requested. To add them: ${again}`,
        { cause: error },
      );
    });
  }
  const cancel = cancelBackfill(first.object, later.map(nameOf).toReversed());
  await io.out(`${plan}\n${lines.join("")}The operator does the rest. To cancel it: ${cancel}\n`);
  await warnIfUnheard(named, [first.object], io);
}

/** Neither the signal of a closed terminal nor a write to it may end the command between two requests. */
function holdOutput(io: Io): Io & Disposable & { lines: readonly string[] } {
  const lines: string[] = [];
  const warnings: string[] = [];
  process.on("SIGHUP", ignore);
  return {
    ...io,
    lines,
    out: (text) => Promise.resolve(lines.push(text) > 0),
    error: (text) => void warnings.push(text),
    [Symbol.dispose]() {
      process.off("SIGHUP", ignore);
      for (const text of warnings) io.error(text);
    },
  };
}

const ignore = (): void => undefined;

/** `retry` takes the newest failure, and another run may have failed since the plan was made. */
function sameRequest(change: Change, { from }: { from: number }): Change {
  if ((backfillIn(change)?.from ?? from) === from) return change;
  throw new Error("another run has just failed, so nothing is requested. Name the run with --run");
}

const rangeOf = (times: readonly number[]): [string, string] =>
  times.length === 0 ? ["-", "-"] : [rfc3339(Math.min(...times)), rfc3339(Math.max(...times))];

function planText(stages: readonly Stage[], now: number): string {
  const rows = stages.map((stage) => {
    const {
      records: { object, ledger },
      times,
      upstream,
    } = stage;
    const repeated = successesOf(stage);
    const notes = [
      repeated > 0 && `${repeated} succeeded before`,
      times.length >= MANY_TIMES && "later ones are not counted",
      isStopped(object, ledger, now) && "runs although it is suspended",
      hasCalendar(object) && "a calendar may exclude some",
      isChosenWithoutCalendar(stage) && "chosen without its calendar",
    ];
    const note =
      times.length === 0 ? "no past time depends on these" : notes.filter(Boolean).join("; ");
    return [
      nameOf(stage),
      String(times.length),
      ...rangeOf(times),
      upstream.map(({ name }) => name).join(",") || "-",
      note,
    ];
  });
  return table([["JOB", "RUNS", "FIRST", "LAST", "AFTER", "NOTE"], ...rows]);
}
