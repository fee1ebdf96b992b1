/** The question of `backfill` on a terminal. */
import { commandFor } from "../../client/text/reader.ts";
import { LARGE_BACKFILL, WITHOUT_HISTORY } from "../../client/requests/backfill.ts";
import type { BackfillRepeats } from "../../client/periods/repeats.ts";
import { jobTime } from "../../client/time/local.ts";
import { repeatText, repeatWarnings } from "../../client/requests/repeat-warnings.ts";
import { Refusal } from "../../domain/requests/change.ts";
import type { Stage } from "../../client/requests/downstream.ts";
import type { Readable } from "../../client/facts/records.ts";
import { nameOf, repeatNotes } from "../../client/requests/stage.ts";
import { timesText } from "../../domain/ledger/missed-text.ts";
import { objectKey } from "../../kube/resources.ts";
import type { Io } from "../framework/command.ts";

/**
 * @param later the jobs after the first one, with `--downstream`
 * @throws Refusal unless the request may be written
 */
export type Approval = (
  seen: Readable,
  repeats: BackfillRepeats,
  later: readonly Stage[],
) => Promise<void>;

/** After a conflict of the write, it asks again only if the facts have changed. */
export function createApproval(ask: NonNullable<Io["ask"]>): Approval {
  let approved: string | undefined;
  return async (seen, repeats, later) => {
    const facts = factsToApprove(seen, repeats, later);
    if (facts === undefined || facts === approved) return;
    if (!/^y(es)?$/i.test((await ask(`${facts}\nGo on? [y/N] `)).trim()))
      throw new Refusal("nothing is requested");
    approved = facts;
  };
}

/** undefined if the backfill is small, and surely repeats no success. */
function factsToApprove(
  seen: Readable,
  repeats: BackfillRepeats,
  later: readonly Stage[],
): string | undefined {
  const { object, past } = seen;
  const runs = later.reduce((sum, { periods }) => sum + periods.length, repeats.periods);
  const needsCheck =
    repeatWarnings(repeats).length > 0 || later.some((stage) => repeatNotes(stage).length > 0);
  if (past !== undefined && !needsCheck && runs <= LARGE_BACKFILL) return undefined;
  const [first, last] = [jobTime(object, repeats.first), jobTime(object, repeats.last)];
  return [
    `${objectKey(object)}: this runs ${timesText(repeats.periods, first, last)}.`,
    ...(repeats.begin === undefined
      ? []
      : [`That is the work from ${jobTime(object, repeats.begin)} to ${last}.`]),
    past === undefined ? WITHOUT_HISTORY : repeatText(repeats),
    ...later.map(
      (stage) =>
        `Then ${nameOf(stage)} runs ${stage.periods.length} of its times: ${repeatNotes(stage).join("; ") || "none succeeded before"}.`,
    ),
    ...(object.status?.openTimes?.count
      ? [`To retry only what is not done: ${commandFor(object.metadata, "retry", "--all")}`]
      : []),
  ].join("\n");
}
