/** Makes status.restore and the text of the condition `Restored`, which tell what a person has still to review after a restore. */
import { REVIEWED_ANNOTATION } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob, RestoreStatus } from "../../api/types.ts";
import type { Ledger } from "../formats/ledger.ts";
import { present } from "../../base/present.ts";
import { parseInstant } from "../schedule/index.ts";
import { rfc3339 } from "../../base/text.ts";
import { restoredAt } from "../ledger/ledger.ts";
import { timesText } from "../ledger/missed-text.ts";
import type { OpenRange } from "../formats/open-times.ts";
import type { TimeRange } from "../formats/past-run.ts";
import { between, countOf, heldRanges, openAt, spanOfRange } from "../ledger/open-times.ts";
import { merged } from "../formats/span.ts";

/** The instant up to which a person has reviewed each restore, ms; 0 when there was no review. */
export const reviewedAt = ({ metadata }: LockedCronJob): number =>
  parseInstant(metadata.annotations?.[REVIEWED_ANNOTATION] ?? "") ?? 0;

/** The ranges as times in a row, also where their periods differ in length. */
export function inRows(ranges: readonly OpenRange[]): TimeRange[] {
  return merged(ranges.map(spanOfRange)).map(({ from, to }) => {
    const row = between(ranges, from + 1, to);
    return { first: row[0]?.first ?? to, last: to, count: countOf(row) };
  });
}

/** The times that were held back, and that the list only counts. */
export function heldUnlisted({ openTimes, heldBack }: Ledger): TimeRange[] {
  const { unknown } = openTimes ?? {};
  const hasHeld =
    unknown && heldBack && heldBack.from <= unknown.last && unknown.first <= heldBack.from;
  return hasHeld && openAt(openTimes, heldBack.from) === undefined ? [unknown] : [];
}

const heldTimes = (ledger: Ledger): TimeRange[] => [
  ...heldUnlisted(ledger),
  ...inRows(heldRanges(ledger)),
];

/** status.restore, without what a person has reviewed; undefined when nothing is left. While the ledger is not known, the status stays. */
export function restoreStatus(owner: LockedCronJob, ledger?: Ledger): RestoreStatus | undefined {
  if (ledger === undefined) return owner.status?.restore;
  const { restore, heldBack } = ledger;
  const newest = restoredAt(ledger);
  const reviewed = reviewedAt(owner);
  if (newest <= Math.max(0, reviewed)) return undefined;
  const ranges = ((heldBack?.at ?? 0) > reviewed ? heldTimes(ledger) : []).map(
    ({ first, last, count }) => ({ first: rfc3339(first), last: rfc3339(last), count }),
  );
  return present({
    // With its milliseconds, so that people can copy it into the annotation.
    time: new Date(newest).toISOString(),
    problem: restore !== undefined && restore.at > reviewed ? restore.problem : undefined,
    mayHaveRun: ranges.length === 0 ? undefined : ranges,
  });
}

export const needsReview = (status: RestoreStatus | undefined): status is RestoreStatus =>
  status?.problem !== undefined || status?.mayHaveRun !== undefined;

/** The reason and the message of the condition; undefined when there is nothing to look at. */
export function reviewOf(
  owner: LockedCronJob,
  status: RestoreStatus | undefined,
): { reason: Reason; message: string } | undefined {
  if (!needsReview(status)) return undefined;
  const { problem, mayHaveRun = [] } = status;
  const firsts = mayHaveRun.map((range) => range.first);
  const lasts = mayHaveRun.map((range) => range.last);
  const count = mayHaveRun.reduce((sum, range) => sum + range.count, 0);
  const times = timesText(count, firsts.toSorted()[0] ?? "", lasts.toSorted().at(-1) ?? "");
  // ORDER: the problem comes last, because a long message is cut.
  const message = [
    count === 0
      ? "it was restored from a backup"
      : `it was restored from a backup or created again, or its cluster was off, which has left ${times} in doubt`,
    ...(problem === undefined ? [] : [`Problem: ${problem}`]),
  ].join(". ");
  return { reason: problem === undefined ? Reason.MayHaveRun : Reason.BackupIncomplete, message };
}
