/** What a person has still to look at after a restore from a backup. */
import { commandFor } from "../../api/commands.ts";
import { REVIEWED_ANNOTATION } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob, RestoreStatus } from "../../api/types.ts";
import type { Ledger } from "../formats/ledger.ts";
import { present } from "../../base/present.ts";
import { parseInstant } from "../schedule/index.ts";
import { rfc3339 } from "../../base/text.ts";
import { restoredAt } from "../ledger/ledger.ts";
import { timesText } from "../ledger/missed-text.ts";

/** A person has dealt with each restore up to then, ms. */
export const reviewedAt = ({ metadata }: LockedCronJob): number =>
  parseInstant(metadata.annotations?.[REVIEWED_ANNOTATION] ?? "") ?? 0;

/** Without what a person has reviewed. While the ledger is not known, the status stays. */
export function restoreStatus(owner: LockedCronJob, ledger?: Ledger): RestoreStatus | undefined {
  if (ledger === undefined) return owner.status?.restore;
  const { restore, mayHaveRun = [] } = ledger;
  const [newest, reviewed] = [restoredAt(ledger), reviewedAt(owner)];
  if (newest <= Math.max(0, reviewed)) return undefined;
  const ranges = mayHaveRun
    .filter(({ at }) => at > reviewed)
    .map(({ first, last, count }) => ({ first: rfc3339(first), last: rfc3339(last), count }));
  return present({
    // With its milliseconds, so that people can copy it into the annotation.
    time: new Date(newest).toISOString(),
    problem: restore !== undefined && restore.at > reviewed ? restore.problem : undefined,
    mayHaveRun: ranges.length === 0 ? undefined : ranges,
  });
}

export const needsReview = (status: RestoreStatus | undefined): status is RestoreStatus =>
  (status?.problem ?? status?.mayHaveRun) !== undefined;

/** The reason and the message of the condition; undefined when there is nothing to look at. */
export function reviewOf(
  owner: LockedCronJob,
  status: RestoreStatus | undefined,
): { reason: Reason; message: string } | undefined {
  if (!needsReview(status)) return undefined;
  const { problem, mayHaveRun = [] } = status;
  const [firsts, lasts] = [mayHaveRun.map((r) => r.first), mayHaveRun.map((r) => r.last)];
  const count = mayHaveRun.reduce((sum, range) => sum + range.count, 0);
  const times = timesText(count, firsts.toSorted()[0] ?? "", lasts.toSorted().at(-1) ?? "");
  // ORDER: the problem comes last, because a long message is cut.
  const message = [
    count === 0
      ? "it was restored from a backup"
      : `it was restored from a backup or created again, and ${times} may have run`,
    `To review it: ${commandFor(owner.metadata, "restored")}`,
    ...(problem === undefined ? [] : [`Problem: ${problem}`]),
  ].join(". ");
  return { reason: problem === undefined ? Reason.MayHaveRun : Reason.BackupIncomplete, message };
}
