/** The history of a deleted job. Its History outlives it, without the schedule and the ledger. */
import type { LockedCronJob } from "../../../api/types.ts";
import { present } from "../../../base/present.ts";
import { find } from "../../../client/facts/find.ts";
import type { Seen } from "../../../client/facts/records.ts";
import { periodEntry, periodsCsv } from "../../../client/periods/proof.ts";
import { rowsOfLines } from "../../../client/periods/lines-only.ts";
import type { PeriodRow } from "../../../client/periods/row.ts";
import { readSpan } from "../../../client/time/local.ts";
import type { JobProof } from "../../../client/periods/several.ts";
import type { TypedSpan } from "../../../client/time/read.ts";
import type { HistoryContents } from "../../../domain/formats/history.ts";
import { runsOfLines } from "../../../domain/formats/past-run.ts";
import { remainsIn, type Remains } from "../../../domain/formats/remains.ts";
import { MAX_PAST_RUNS } from "../../../domain/history/history.ts";
import { between, countOf, periodsOf } from "../../../domain/ledger/open-times.ts";
import { openRunsIn } from "../../../domain/status/deleted.ts";
import { undefinedIfForbidden } from "../../../kube/errors.ts";
import { historyIn } from "../../../kube/history.ts";
import { resources } from "../../../kube/kinds.ts";
import type { Cluster, Named } from "../../cluster/cluster.ts";
import { listDeleted, standInFor, toDeleteHistory } from "../../cluster/deleted.ts";
import type { Selected } from "../../cluster/selection.ts";
import { isMissingObject, type Call, type ExitCode, type Io } from "../../framework/command.ts";
import { periodsTable } from "./periods.ts";
import { showRuns } from "./runs.ts";

type Deleted = HistoryContents & Seen & { isDeleted: true; remains: Remains | undefined };

export const isDeleted = (kept: HistoryContents & Seen): kept is Deleted => "isDeleted" in kept;

/** A day of `--from` stays the same day after the deletion: 02:00 in Tokyo is on another date in UTC. */
const inItsZone = (object: LockedCronJob, remains: Remains | undefined): LockedCronJob => ({
  ...object,
  spec: present({ timeZone: remains?.timeZone }),
});

/** @param error of the read of the job @throws that error, unless the job is gone and its History is not */
export async function readDeleted(named: Named, error: unknown): Promise<Deleted> {
  const stored =
    isMissingObject(error) && (await undefinedIfForbidden(find(named, resources.histories)));
  if (!stored) throw error;
  const remains = remainsIn(stored.metadata);
  const object = inItsZone(standInFor(stored.metadata), remains);
  return { ...(await historyIn(stored)), object, remains, isDeleted: true };
}

/** How many of its needed runs in the span are open. Those that were only counted all count. */
function openIn({ open, unknown }: Remains, { from, to }: TypedSpan): number {
  const isMet = unknown !== undefined && unknown.first <= to && from <= unknown.last;
  return countOf(between(open, from, to)) + (isMet ? unknown.count : 0);
}

/** Deleting a job must not turn the failing proof of a selection into a pass. */
export async function deletedWithOpenRuns(
  cluster: Cluster,
  call: Call,
  living: readonly LockedCronJob[],
  now: number,
): Promise<Selected[]> {
  const found = await listDeleted(cluster, call, living, (remains) => {
    const span = readSpan(call.values, now, () => remains.timeZone ?? "UTC");
    return openIn(remains, span) > 0;
  });
  return found.map(({ object: { metadata } }) => ({
    namespace: metadata.namespace,
    name: metadata.name,
  }));
}

const NO_PROOF = "without the schedule, only the runs that have a record are known.";

/** The History may lack the line of an open run, as of one that the deletion has ended. */
function rowsOf({ object, runs, remains }: Deleted, span: TypedSpan): PeriodRow[] {
  const rows = new Map(rowsOfLines(object, runsOfLines(runs), span).map((row) => [row.tick, row]));
  for (const range of between(remains?.open, span.from, span.to))
    for (const period of periodsOf([{ ...range, count: Math.min(range.count, MAX_PAST_RUNS) }])) {
      const row = rows.get(period.tick) ?? { ...period, successes: 0 };
      rows.set(period.tick, { ...row, state: range.state });
    }
  return [...rows.values()].toSorted((a, b) => a.tick - b.tick);
}

function openText({ object, remains }: Deleted, span: TypedSpan): string | undefined {
  const count = remains === undefined ? 0 : openIn(remains, span);
  if (count === 0) return undefined;
  return `It was deleted with ${count} open ${count === 1 ? "run" : "runs"}. Create it again to go on, or accept that: ${toDeleteHistory(object)}`;
}

export const proofOfDeleted = (kept: Deleted, span: TypedSpan): JobProof => ({
  object: kept.object,
  rows: rowsOf(kept, span),
  verdict: openText(kept, span) ?? `It is deleted, so this is no proof: ${NO_PROOF}`,
  passes: false,
});

export async function showDeleted(
  kept: Deleted,
  span: TypedSpan,
  call: Call,
  io: Io,
): Promise<ExitCode> {
  const { object, remains } = kept;
  const stays =
    remains !== undefined && openRunsIn(remains) > 0
      ? "until a person deletes it, because runs are open"
      : "for at least an hour after that";
  io.error(
    `LockedCronJob ${object.metadata.name} is deleted. Its History stays ${stays}. Times are in ${remains?.timeZone ?? "UTC"}.\n`,
  );
  if (!call.switches.has("periods")) return showRuns(kept, span, call, io);
  const { rows } = proofOfDeleted(kept, span);
  const [entries, { output }] = [rows.map(periodEntry), call.values];
  if (output === "json") await io.out(`${JSON.stringify(entries, null, 2)}\n`);
  else await io.out(output === "csv" ? periodsCsv(entries) : periodsTable(object, rows));
  io.error(`This is no proof: ${NO_PROOF}\n`);
  const open = openText(kept, span);
  if (open !== undefined) io.error(`${open}\n`);
  return call.switches.has("check") ? 1 : 0;
}
