/** What comes before all other steps after a restore, and after a LockedCronJob was deleted and created again. */
import { Reason } from "../../api/reasons.ts";
import type { Ledger } from "../formats/ledger.ts";
import { descendsFrom, isAhead, type Loss } from "../restore/mark.ts";
import { isToInherit } from "../restore/succession.ts";
import { isClockWrong } from "../replicas/clock.ts";
import { isGone, type DecisionInput, type Snapshot, type PolicyInput } from "./types.ts";
import { isTime, lookSoon } from "./timing.ts";
import { nothing, type Decision } from "./steps.ts";
import { lacksMoves, reopenedAnchor, unmovedAnchor } from "../restore/moved.ts";
import { timesFrom } from "../schedule/spec.ts";

/** A restored ledger stays as it is for so long while its LockedCronJob is missing. Its runs keep their mutexes until then, ms. */
const AWAIT_OWNER_MS = 600_000;

/** undefined: nothing shows that the ledger has lost a version. */
export function lossOf(
  { mark, declaredAt = 0, generation = 0 }: Pick<Snapshot, "mark" | "declaredAt" | "generation">,
  ledger: Ledger,
): Loss | undefined {
  const isLost = mark && descendsFrom(mark, ledger) && isAhead(mark, ledger, generation);
  // A ledger that was made or moved forward since then has a higher token.
  const isDeclared = ledger.token < declaredAt;
  if (isLost !== true && !isDeclared) return undefined;
  return { ...(isLost && { mark }), ...(isDeclared && { unknownUntil: declaredAt }) };
}

export function decideRestore(input: DecisionInput): Decision | undefined {
  if (input.ledger.state !== "present") return undefined;
  const { ledger, copiedAt } = input.ledger;
  if (
    input.owner === undefined &&
    copiedAt !== undefined &&
    !isTime(input, copiedAt + AWAIT_OWNER_MS)
  ) {
    return nothing(Reason.Restored, "the ledger was restored, and its LockedCronJob not yet");
  }
  const loss = isGone(input) ? undefined : lossOf(input, ledger);
  if (loss === undefined) return undefined;
  if (isClockWrong(input)) {
    lookSoon(input);
    return nothing(Reason.ClockSkew, "a replica with a right clock has to move the ledger forward");
  }
  const message = "the ledger may have been restored from a backup";
  return { do: "restore", loss, reason: Reason.Restored, message };
}

export function decideInherit(input: DecisionInput, ledger: Ledger): Decision | undefined {
  const job = input.jobs.find((one) => isToInherit(one, ledger));
  if (job === undefined) return undefined;
  const message = `Job ${job.name} of an earlier LockedCronJob of this name, or from before a restore, still runs`;
  return { do: "inherit", job, reason: Reason.JobInherited, message };
}

export function decideMoves({ input, owner, ledger, schedule }: PolicyInput): Decision | undefined {
  const [first] =
    timesFrom(owner.spec) !== undefined && input.upstream?.ok === true ? input.upstream.jobs : [];
  // Until its records are known, this job has no times.
  if (first !== undefined && first.ledger === undefined) return undefined;
  const anchor = lacksMoves(ledger, schedule)
    ? unmovedAnchor(ledger, schedule, first)
    : first && reopenedAnchor(ledger, first, input.now);
  if (anchor === undefined) return undefined;
  const message =
    "the ledger has to show which moved times were due at the creation or the restore";
  return { do: "noteMoves", anchor, reason: Reason.LedgerVersion, message };
}
