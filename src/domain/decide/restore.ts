/** Decides the steps after a restore, and after a LockedCronJob was deleted and created again. Their rules are in domain/restore/. */
import { Reason } from "../../api/reasons.ts";
import type { Ledger } from "../formats/ledger.ts";
import { descendsFrom, isAhead, type Loss } from "../restore/mark.ts";
import { isInDoubtAfterGap } from "../restore/gap.ts";
import { isToInherit } from "../restore/succession.ts";
import { isClockWrong } from "../replicas/clock.ts";
import { isGone, type DecisionInput, type Snapshot, type PolicyInput } from "./types.ts";
import { isTime, lookSoon } from "./timing.ts";
import { nothing, type Decision } from "./steps.ts";
import { heldBy, lacksMoves, reopenedAnchor, unmovedAnchor } from "../restore/moved.ts";
import { NO_TIMES } from "../schedule/schedule.ts";
import { hasInheritedTimes } from "../schedule/spec.ts";
import { jobsBefore } from "../after/upstream.ts";

/** A restored ledger stays as it is for so long while its LockedCronJob is missing. Its runs keep their mutexes until then, ms. */
const AWAIT_OWNER_MS = 600_000;

/** What a checkpoint or a declared restore tells of lost versions of the ledger; undefined when nothing shows a loss. */
export function lossOf(
  { mark, declaredAt = 0, generation = 0 }: Pick<Snapshot, "mark" | "declaredAt" | "generation">,
  ledger: Ledger,
): Loss | undefined {
  const isLost = mark && descendsFrom(mark, ledger) && isAhead(mark, ledger, generation);
  // Tokens begin at the clock. So a ledger that was made or moved forward since the declaration has a higher token.
  const isDeclared = ledger.token < declaredAt;
  if (isLost !== true && !isDeclared) return undefined;
  return { ...(isLost && { mark }), ...(isDeclared && { unknownUntil: declaredAt }) };
}

/** For a job that a gap puts in doubt, the gap is a declared restore. */
function lossWithGap(input: DecisionInput, ledger: Ledger): Loss | undefined {
  const { owner, schedule, gapAt = 0, declaredAt = 0 } = input;
  const loss = lossOf(input, ledger);
  if (gapAt <= declaredAt || owner === undefined) return loss;
  const times = schedule?.ok === true ? schedule.schedule : NO_TIMES;
  if (!isInDoubtAfterGap(owner, ledger, times, gapAt)) return loss;
  return { ...loss, unknownUntil: gapAt, isGap: true };
}

/** The step `restore`, or `nothing` while a restored ledger must stay as it is; undefined when the decision goes on. */
export function decideRestore(input: DecisionInput): Decision | undefined {
  if (input.ledger.state !== "present") return undefined;
  const { ledger, copiedAt } = input.ledger;
  // A tool restores the Ledger at 10:00 and its LockedCronJob at 10:02. Until then the job would look deleted, and its runs would end.
  const isCopyWithoutOwner = input.owner === undefined && copiedAt !== undefined;
  if (isCopyWithoutOwner && !isTime(input, copiedAt + AWAIT_OWNER_MS)) {
    return nothing(Reason.Restored, "the ledger was restored, and its LockedCronJob not yet");
  }
  const loss = isGone(input) ? undefined : lossWithGap(input, ledger);
  if (loss === undefined) return undefined;
  if (isClockWrong(input)) {
    lookSoon(input);
    return nothing(Reason.ClockSkew, "a replica with a right clock has to move the ledger forward");
  }
  const message = "the ledger may have been restored from a backup";
  return { do: "restore", loss, reason: Reason.Restored, message };
}

/** The step `inherit` for a Job that still runs, and that a predecessor or a lost version of the ledger has started. */
export function decideInherit(input: DecisionInput, ledger: Ledger): Decision | undefined {
  const job = input.jobs.find((one) => isToInherit(one, ledger));
  if (job === undefined) return undefined;
  const message = `Job ${job.name} of an earlier LockedCronJob of this name, or from before a restore, still runs`;
  return { do: "inherit", job, reason: Reason.JobInherited, message };
}

/** The step `noteMoves`, if moved times need another anchor, or a restore has still to hold some back: see restore/moved.ts. */
export function decideMoves({ input, owner, ledger, schedule }: PolicyInput): Decision | undefined {
  const [source] =
    hasInheritedTimes(owner.spec) && input.upstream?.ok === true ? input.upstream.jobs : [];
  // A follower has no times until the ledger of its source is known.
  if (source !== undefined && source.ledger === undefined) return undefined;
  const anchor = lacksMoves(ledger, schedule)
    ? unmovedAnchor(ledger, schedule, source)
    : source && reopenedAnchor(ledger, source, input.now);
  if (anchor === undefined) return undefined;
  const message = "the ledger has to show which moved runs were due at the creation or the restore";
  const heldUntil = heldBy(jobsBefore(input.upstream));
  return { do: "noteMoves", anchor, heldUntil, reason: Reason.LedgerVersion, message };
}
