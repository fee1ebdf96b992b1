/** Puts the list of open times into a checkpoint, and gets the list back after a ledger has lost versions or was rebuilt. Pure. */
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { hasUnsettled } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";
import { isOfTrigger } from "../ledger/retries.ts";
import { asRanges, isRepeatable, withTimesOpen } from "../ledger/open-times.ts";
import type { OpenTimes } from "../formats/open-times.ts";
import { listOfStatus } from "../requests/open-times-status.ts";

/**
 * The list for a checkpoint, in which each run that may have a Job is `MayHaveRun`. A checkpoint is read when later versions may be
 * lost. If it was made while Monday ran, the failure at 02:10 may be among them, and Monday would otherwise not be listed.
 */
export function listForMark(ledger: Ledger): OpenTimes | undefined {
  const { openTimes: list, runs } = ledger;
  if (list === undefined) return undefined;
  const mayHaveJob = (run: Run): boolean =>
    run.jobUID !== undefined || (run.manual !== undefined && hasUnsettled(run));
  const active = runs.filter((run) => !run.ended && !isOfTrigger(run.manual) && mayHaveJob(run));
  return withTimesOpen(
    list,
    active.flatMap((run) => asRanges([run], "MayHaveRun")),
  );
}

/**
 * The list in which each open time may have had a run whose record is lost, also one that was in doubt already. The backup has Saturday in
 * doubt because of a manual run, and a person has retried it since. A backfill of Saturday must not count as its only run.
 */
const withAllHeld = (list: OpenTimes): OpenTimes =>
  withTimesOpen(
    list,
    (list.ranges ?? [])
      .filter((range) => isRepeatable(range) || range.state === "InDoubt")
      .map((range) => ({ ...range, state: "MayHaveRun" })),
  );

/**
 * The list when it may lack some results, so its open times are in doubt. The next write notes from when the list is complete again,
 * and looks in the History for what the done spans lack.
 */
function withLostLines(list: OpenTimes): OpenTimes {
  const { counted } = list.done ?? {};
  const done = counted
    ? { ...list.done, counted: present({ ...counted, line: undefined }) }
    : list.done;
  return withAllHeld(present({ ...list, done, since: undefined }));
}

/**
 * The ledger with the open times of the checkpoint. If later versions may be lost, these times are in doubt: Saturday is listed as
 * failed, but a retry on Monday may have done it.
 * @param isNewest no version after the checkpoint can be lost
 */
export function withListOfMark(
  ledger: Ledger,
  mark: { openTimes?: OpenTimes } | undefined,
  isNewest: boolean,
): Ledger {
  const own =
    ledger.openTimes && (mark === undefined ? ledger.openTimes : withLostLines(ledger.openTimes));
  const list = mark?.openTimes ? { ...present({ done: own?.done }), ...mark.openTimes } : own;
  return list === undefined
    ? ledger
    : { ...ledger, openTimes: isNewest ? list : withAllHeld(list) };
}

/**
 * A rebuilt ledger with the open times of its last version and of the status. Unless that version is the newest, they are in doubt,
 * because both sources may be older than a repair.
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
  const list = { ...rebuilt.openTimes, ...shown };
  return {
    ...rebuilt,
    openTimes: withLostLines(withTimesOpen(list, rebuilt.openTimes?.ranges ?? [])),
  };
}
