/** One proof for several jobs, as `history --periods` and the page export it. */
import type { LockedCronJob } from "../../api/types.ts";
import { csvText } from "../text/csv.ts";
import type { Records, Span } from "../facts/records.ts";
import { PERIOD_COLUMNS, periodEntry, verdictText, type PeriodEntry } from "./proof.ts";
import { passesProof, periodRows, type PeriodRow } from "./rows.ts";

export interface JobProof {
  object: LockedCronJob;
  rows: readonly PeriodRow[];
  /** One line. */
  verdict: string;
  passes: boolean;
}

/** @throws Refusal if the span has too many times */
export function proofOf(records: Records, span: Span, now: number): JobProof {
  const { object } = records;
  const rows = periodRows(records, span, now);
  return { object, rows, verdict: verdictText(object, rows, span, now), passes: passesProof(rows) };
}

/** The column `job` has the Job of a run, so that of the LockedCronJob has the name of its kind. */
export interface OfJob {
  namespace: string;
  lockedCronJob: string;
}

export const OF_JOB_COLUMNS = ["namespace", "lockedCronJob"] as const;

export const entriesOfProofs = (proofs: readonly JobProof[]): (OfJob & PeriodEntry)[] =>
  proofs.flatMap(({ object: { metadata }, rows }) =>
    rows.map((row) => ({
      namespace: metadata.namespace,
      lockedCronJob: metadata.name,
      ...periodEntry(row),
    })),
  );

export function proofsCsv(proofs: readonly JobProof[]): string {
  const columns = [...OF_JOB_COLUMNS, ...PERIOD_COLUMNS];
  return csvText([
    columns,
    ...entriesOfProofs(proofs).map((one) => columns.map((name) => one[name])),
  ]);
}

/** @param count also has the jobs whose records could not be read */
export function proofsSummary(proofs: readonly JobProof[], count: number): string {
  const passed = proofs.filter(({ passes }) => passes).length;
  const unread =
    count > proofs.length ? ` The records of ${count - proofs.length} could not be read.` : "";
  return `The proof passes for ${passed} of ${count} ${count === 1 ? "job" : "jobs"}.${unread}`;
}
