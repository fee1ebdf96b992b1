/** This file turns an old line of the history into a present one, in a ledger, a checkpoint and a History. Pure. */
import { FROM_CRON_JOB } from "../../api/cron-job.ts";
import { COLUMNS, joinCells, type Past } from "../formats/past-run.ts";

const JOB_CELL = COLUMNS.indexOf("job");
const EXTERNAL_JOB_CELL = COLUMNS.length + 6;

/** Release 0.4.0 has the name of an external Job in a further cell, and a name like that of a trigger in the cell `job`. */
export function migrateLine(line: string): string {
  if (!line.includes(`,${FROM_CRON_JOB},`)) return line;
  const cells = line.split(",");
  const name = cells[EXTERNAL_JOB_CELL];
  if (!name) return line;
  return joinCells(cells.with(JOB_CELL, name).with(EXTERNAL_JOB_CELL, ""));
}

export const migratePast = (past: Past): Past => ({ ...past, lines: past.lines.map(migrateLine) });
