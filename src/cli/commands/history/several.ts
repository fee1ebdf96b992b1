/** `lockedcron history` for several jobs. */
import { requireRecords, readKept, readRuns } from "../../../client/cluster/records.ts";
import { findTogether } from "../../../client/cluster/together.ts";
import type { Seen } from "../../../client/facts/records.ts";
import { isAccountedFor } from "../../../client/periods/rows.ts";
import {
  entriesOfProofs,
  OF_JOB_COLUMNS,
  proofOf,
  proofsCsv,
  proofsSummary,
  type JobProof,
} from "../../../client/periods/several.ts";
import { csvText } from "../../../client/text/csv.ts";
import { commandFor } from "../../../client/text/reader.ts";
import type { HistoryContents } from "../../../domain/formats/history.ts";
import { withReference } from "../../../domain/takeover/reference.ts";
import { historyIn } from "../../../kube/history.ts";
import { objectKey } from "../../../kube/resources.ts";
import type { Cluster } from "../../cluster/cluster.ts";
import { forEachJob } from "../../cluster/each.ts";
import { readSelected, select } from "../../cluster/selection.ts";
import type { Call, ExitCode, Io } from "../../framework/command.ts";
import { deletedWithOpenRuns, isDeleted, proofOfDeleted, readDeleted } from "./deleted.ts";
import { periodsTable } from "./periods.ts";
import { listingOf } from "./runs.ts";
import { historySpan } from "./span.ts";
import { spanText, summaryOf, summarySpan, summaryTable } from "./summary.ts";

type Kept = HistoryContents & Seen;

/** Keeps only the result of each job, because a thousand histories would not fit into memory together. */
async function readEach<Result>(
  cluster: Cluster,
  call: Call,
  io: Io,
  resultOf: (kept: Kept) => Result | Promise<Result>,
): Promise<{ results: Result[]; count: number }> {
  const jobs = await select(cluster, call, async (living) =>
    call.switches.has("periods") ? deletedWithOpenRuns(cluster, call, living, io.now()) : [],
  );
  const findOne = findTogether(jobs.flatMap(({ object }) => object ?? []));
  // Days are in UTC, so they need no schedule, which would cost a request for each takeover.
  const read = call.switches.has("days") ? readRuns : readKept;
  let done = 0;
  const error = (text: string): void => (io.progress?.(""), io.error(text));
  const results = await forEachJob(
    cluster,
    { ...io, error },
    { command: "history", jobs },
    async (job, own) => {
      const kept = await readSelected(cluster, job).then(
        (object) => read(cluster.client, withReference(object), historyIn, findOne),
        (missing: unknown) => readDeleted({ ...cluster, ...job }, missing),
      );
      io.progress?.(`Read ${++done} of ${jobs.length} jobs`);
      if (kept.problem !== undefined) own.error(`Older runs are not listed. ${kept.problem}\n`);
      return resultOf(kept);
    },
  );
  io.progress?.("");
  return { results: results.filter((one) => one !== undefined), count: jobs.length };
}

export function showSeveral(cluster: Cluster, call: Call, io: Io): Promise<ExitCode> {
  if (call.switches.has("periods")) return showProofs(cluster, call, io);
  const isSummary = call.switches.has("days") && call.values.output === undefined;
  return (isSummary ? showSummary : showListings)(cluster, call, io);
}

async function showSummary(cluster: Cluster, call: Call, io: Io): Promise<ExitCode> {
  const days = summarySpan(call, io.now());
  const { results, count } = await readEach(cluster, call, io, (kept) =>
    summaryOf(kept, days, io.now()),
  );
  if (results.length > 0) await io.out(summaryTable(results, call) + spanText(days));
  return results.length < count ? 1 : 0;
}

async function showListings(cluster: Cluster, call: Call, io: Io): Promise<ExitCode> {
  const { output } = call.values;
  const { results, count } = await readEach(cluster, call, io, (kept) => {
    const { head, cells, objects, table } = listingOf(
      kept,
      historySpan(kept.object, call, io.now()),
      call,
    );
    const { namespace, name: lockedCronJob } = kept.object.metadata;
    const text = output === undefined ? table() : "";
    return {
      head: [...OF_JOB_COLUMNS, ...head],
      cells: output === "csv" ? cells().map((row) => [namespace, lockedCronJob, ...row]) : [],
      objects:
        output === "json" ? objects().map((one) => ({ namespace, lockedCronJob, ...one })) : [],
      text: text && `${objectKey(kept.object)}\n${indented(text)}`,
    };
  });
  const text = results.map((one) => one.text).join("");
  if (output === "json")
    await io.out(
      `${JSON.stringify(
        results.flatMap((one) => one.objects),
        null,
        2,
      )}\n`,
    );
  else if (output === "csv")
    await io.out(csvText([results[0]?.head ?? [], ...results.flatMap((one) => one.cells)]));
  else if (text === "") io.error("No run matches.\n");
  else await io.out(text);
  return results.length < count ? 1 : 0;
}

const indented = (lines: string): string => lines.replaceAll(/^(?=.)/gm, "  ");

function proofText({ object, rows, verdict }: JobProof): string {
  const failing = rows.filter((row) => !isAccountedFor(row));
  const table = failing.length === 0 ? "" : indented(periodsTable(object, failing));
  return `${objectKey(object)}: ${verdict}\n${table}`;
}

async function showProofs(cluster: Cluster, call: Call, io: Io): Promise<ExitCode> {
  const [{ output, from, to }, now] = [call.values, io.now()];
  const { results: proofs, count } = await readEach(cluster, call, io, async (kept) => {
    const span = historySpan(kept.object, call, now);
    if (isDeleted(kept)) return proofOfDeleted(kept, span);
    return proofOf(await requireRecords(Promise.resolve(kept), ""), span, now);
  });
  const failing = proofs.filter(({ passes }) => !passes);
  const summary = `${proofsSummary(proofs, count)}\n`;
  if (output === undefined) await io.out(proofs.map(proofText).join("") + summary);
  else {
    const json = (): string => `${JSON.stringify(entriesOfProofs(proofs), null, 2)}\n`;
    await io.out(output === "csv" ? proofsCsv(proofs) : json());
    io.error(
      failing.map(({ object, verdict }) => `${objectKey(object)}: ${verdict}\n`).join("") + summary,
    );
  }
  const [first] = failing;
  if (first === undefined || !call.switches.has("check")) return proofs.length < count ? 1 : 0;
  const span = [from && ["--from", from], to && ["--to", to]].flatMap((words) => words || []);
  const alone = commandFor(first.object.metadata, "history", "--periods", ...span, "--check");
  io.error(`The proof of one job says what to do, as in: ${alone}\n`);
  return 1;
}
