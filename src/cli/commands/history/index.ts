/** `lockedcron history`: the runs of LockedCronJobs that are over, also when their Jobs are deleted. */
import { movedInNote } from "../../../client/periods/named-run.ts";
import { OUTCOMES } from "../../../domain/formats/past-run.ts";
import { otherRuns } from "../../../client/advice/fleet.ts";
import { withCluster, type Named } from "../../cluster/cluster.ts";
import type { Call, CommandSpec, ExitCode, Io } from "../../framework/command.ts";
import { CLUSTER } from "../../framework/flags.ts";
import { requireRecords } from "../../../client/cluster/records.ts";
import { historyOf } from "../../cluster/records.ts";
import { isSingle, NAMES, SELECTION, selectionProblems } from "../../cluster/selection.ts";
import { isDeleted, readDeleted, showDeleted } from "./deleted.ts";
import { beginningText, showRuns } from "./runs.ts";
import { showSeveral } from "./several.ts";
import { showPeriods } from "./periods.ts";
import { historySpan } from "./span.ts";
import { notATime, spanProblems, TIME_DETAILS } from "../span-flags.ts";

export const history: CommandSpec = {
  example: "lockedcron history report --namespace team --from 2026-12-01 --outcome Failed",
  details: `Shows how the last 500 runs ended, also when their Jobs are deleted. It keeps 2,000 for a job that needs every run, which is one with Queue, catchUp.policy All or a template that names its date. So it does once a dependent job has require: All or a backfill by --downstream.

The run that ended last comes last. Several missed runs in a row are one line, with the scheduled time of the last one. A run with automatic retries is one line too, which shows the last Job that has ended.

The table shows who requested or stopped a run, whether the API server has verified that name, and what a manual run changed. JSON has these names too, and CSV has them only with --periods.

With --days, it shows how many runs each day of the last year had. A day begins at midnight UTC. With several names, --selector or --all-namespaces, the table has one row for each job, with the sum of yesterday and today, or of the days that --from and --to choose. Jobs with a problem come first, and then those with a failed, stopped or missed run. CSV and JSON always have a row for each job and day, by default of the whole year.

With --periods, it shows what has become of the period of each scheduled run, how often it has succeeded, and who has repeated, stopped, confirmed or skipped it. It also shows when the Job started, and how many of its pods failed or restarted. If the job needs every run, the record of what is done outlasts the history, and one row then stands for a range of runs. The table shows each run in doubt as InDoubt, while CSV and JSON also have the states MayHaveRun and Unknown.

With several names, --selector or --all-namespaces, --periods prints one line for each job and the rows that fail, and --check has one exit code. CSV and JSON have all rows, with the further fields namespace and lockedCronJob.

It reads a deleted job for as long as its History exists, which is at least an hour. It then lists only the runs that have a record, and --check fails. If the job had neither a deadline nor open runs, its zone is forgotten, and times are in UTC. With --selector or --all-namespaces, --periods includes each deleted job that has open runs in the range.

In a fleet, each cluster lists only its own Jobs. If the job needs every run, --periods also shows what the other clusters have done, as ranges.

${TIME_DETAILS} With --days, it is in UTC.`,
  operand: NAMES,
  flags: [
    {
      name: "from",
      value: "TIME",
      help: "First scheduled time, day or month.",
    },
    { name: "to", value: "TIME", help: "Last scheduled time, day or month." },
    { name: "outcome", value: "OUTCOME", help: "Only these runs.", oneOf: OUTCOMES },
    {
      name: "tries",
      help: "One line for each Job of a run with automatic retries, as CSV and JSON always have.",
    },
    { name: "days", help: "One line for each day, or for each of several jobs." },
    { name: "periods", help: "One line for each scheduled run, with its state." },
    {
      name: "check",
      help: "With --periods: exit code 1 unless each run is done once, confirmed or skipped.",
    },
    {
      name: "output",
      short: "o",
      value: "FORMAT",
      help: "Print CSV or JSON, with more details.",
      oneOf: ["csv", "json"],
    },
    ...SELECTION,
    ...CLUSTER,
  ],
  problems(call, now) {
    const {
      values: { from, to, outcome },
      switches,
    } = call;
    if (switches.has("periods"))
      return [
        ...selectionProblems(call),
        ...spanProblems(call, now),
        (outcome !== undefined || switches.has("days") || switches.has("tries")) &&
          "--periods does not go with --outcome, --days or --tries. Remove one.",
      ];
    return [
      ...selectionProblems(call),
      notATime("from", from, now),
      notATime("to", to, now),
      outcome !== undefined &&
        switches.has("days") &&
        "--outcome does not go with --days, which shows all outcomes. Remove one.",
      switches.has("check") && "--check needs --periods. Add it.",
    ];
  },
  run: withCluster((cluster, call, io) =>
    isSingle(call)
      ? showOne({ ...cluster, name: call.operands[0] ?? "" }, call, io)
      : showSeveral(cluster, call, io),
  ),
};

async function showOne(named: Named, call: Call, io: Io): Promise<ExitCode> {
  const reading = historyOf(named);
  const kept = await reading.catch((error: unknown) => readDeleted(named, error));
  if (kept.problem !== undefined) io.error(`Older runs are not listed. ${kept.problem}\n`);
  const chosen = historySpan(kept.object, call, io.now());
  if (isDeleted(kept)) return showDeleted(kept, chosen, call, io);
  const code = call.switches.has("periods")
    ? await showPeriods(await requireRecords(reading, ""), chosen, call, io)
    : await showRuns(kept, chosen, call, io);
  const moved = movedInNote(kept, chosen);
  if (moved !== "") io.error(`${moved}\n`);
  // The done spans outlast the lines, and have the runs of the whole fleet.
  const { done } = kept.ledger?.openTimes ?? {};
  if (call.switches.has("periods") && done && !done.counted?.isShort) return code;
  const others = otherRuns(kept.object);
  io.error(beginningText(kept, chosen, call) + (others === undefined ? "" : `${others}.\n`));
  return code;
}
