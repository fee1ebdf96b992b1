/** The list of open times in a checkpoint, and after a ledger has lost versions. Pure. */
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { hasUnsettled } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import { isOfTrigger } from "../ledger/retries.ts";
import { asRanges, doubted, isBehind, openAt, opened } from "../ledger/open-times.ts";
import type { OpenTimes } from "../formats/open-times.ts";
import { listOfStatus } from "../requests/open-times-status.ts";

/** A checkpoint is read when later versions may be lost. So a run that may have a Job has an unknown end. */
export function listForMark(ledger: Ledger): OpenTimes | undefined {
  const { openTimes: list, runs } = ledger;
  if (list === undefined) return undefined;
  const active = runs.filter(
    (run) =>
      (list.since ?? openAt(list, run.tick)) !== undefined &&
      !run.ended &&
      !isOfTrigger(run.manual) &&
      (run.jobUID !== undefined || (run.manual !== undefined && hasUnsettled(run))),
  );
  const known = isBehind(ledger) ? withLostLines(list) : list;
  return opened(
    known,
    active.flatMap((run) => asRanges([run], "MayHaveRun")),
  );
}

/** The next write notes from when the list is complete again, and looks in the History for what the done spans lack. */
function withLostLines(list: OpenTimes): OpenTimes {
  const { counted } = list.done ?? {};
  const done = counted
    ? { ...list.done, counted: present({ ...counted, line: undefined }) }
    : list.done;
  return doubted(present({ ...list, done, since: undefined }), "MayHaveRun");
}

/**
 * ORDER: before the restore adds its lines.
 * @param isNewest no version after the checkpoint can be lost
 */
export function withListOfMark(
  ledger: Ledger,
  mark: { openTimes?: OpenTimes } | undefined,
  isNewest: boolean,
): Ledger {
  const own =
    ledger.openTimes && (mark === undefined ? ledger.openTimes : withLostLines(ledger.openTimes));
  const list = mark?.openTimes
    ? { ...present({ done: own?.done }), ...mark.openTimes, lines: ledger.past?.count ?? 0 }
    : own;
  return list === undefined
    ? ledger
    : { ...ledger, openTimes: isNewest ? list : doubted(list, "MayHaveRun") };
}

/**
 * For a ledger that is rebuilt. Its last version and the status may both be older than a repair.
 * @param last the last version that this process saw, or what a predecessor has left
 */
export function withKnownList(
  rebuilt: Ledger,
  last: Ledger | undefined,
  { status }: LockedCronJob,
): Ledger {
  if (last !== undefined && last.token >= rebuilt.token) return rebuilt;
  const shown = listOfStatus(status);
  if (rebuilt.openTimes === undefined && Object.keys(shown).length === 0) return rebuilt;
  const list = { lines: rebuilt.past?.count ?? 0, ...rebuilt.openTimes, ...shown };
  return { ...rebuilt, openTimes: withLostLines(opened(list, rebuilt.openTimes?.ranges ?? [])) };
}
