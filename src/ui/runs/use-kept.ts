import { useMemo } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import type { Records } from "../../client/facts/records.ts";
import { addRuns } from "../../domain/history/history.ts";
import type { History } from "../../domain/formats/history.ts";
import { runsOfLines } from "../../domain/formats/past-run.ts";
import { useRecords } from "./use-runs.ts";

export type KeptRecords = Records & History;

/** The records of a job as the requests and the periods need them; undefined until both parts are read. */
export function useKept(object: LockedCronJob): KeptRecords | undefined {
  const { ledger, history } = useRecords(object);
  return useMemo(() => {
    if (ledger === undefined || history === undefined) return undefined;
    // The newest runs are only in the ledger.
    const all = addRuns(history, ledger.past?.lines ?? []);
    return { object, ledger, ...all, past: runsOfLines(all.runs) };
  }, [object, ledger, history]);
}
