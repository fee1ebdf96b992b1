/** `lockedcron skip`: a time that a person has left out gets no Job from the schedule, and a line of its own. */
import { Reason } from "../../api/reasons.ts";
import { present } from "../../base/present.ts";
import type { Upstreams } from "../after/upstream.ts";
import { passesPeriodOn } from "../ledger/lines.ts";
import type { PastRun } from "../formats/past-run.ts";
import type { Due } from "../ledger/backlog.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { PlannedSkip } from "../formats/open-times.ts";
import { isOfEdit, SECOND_RUN, skipAt } from "../periods/open-times/skips.ts";
import { ONLY_LATEST } from "./lateness.ts";
import { OPEN, type Answer, type Candidate, type GateInput } from "./types.ts";

const firstSkipIn = (
  { openTimes }: Ledger,
  { schedule, from }: Due,
  upTo: number,
): PlannedSkip | undefined =>
  openTimes?.skips?.find(({ tick }) => tick <= upTo && schedule.lastFire(from, tick) === tick);

export function plannedSkip({ due, tick }: Candidate, { ledger }: GateInput): Answer {
  const skip = due && firstSkipIn(ledger, due, tick);
  if (due === undefined || skip === undefined) return OPEN;
  const before = due.schedule.lastFire(due.from, skip.tick - 1);
  if (before !== null)
    return { is: "skip", reason: Reason.Superseded, message: ONLY_LATEST, tick: before };
  return { is: "skip", reason: Reason.SkipRequested, message: skipText(skip), tick: skip.tick };
}

export function skipText(skip: PlannedSkip): string {
  const { unverifiedUser = "a person" } = skip.by;
  return isOfEdit(skip) ? SECOND_RUN : `${unverifiedUser} asked for that`;
}

/** The last of the due times up to `tick` that are missed together. */
export function beforeSkip(ledger: Ledger, due: Due, tick: number): number {
  const skip = firstSkipIn(ledger, due, tick);
  return (skip && due.schedule.lastFire(due.from, skip.tick - 1)) ?? tick;
}

/** The person whose skip, here or in a job with the same times, is the cause of a miss; undefined for another cause. */
export function skipBehind(
  ledger: Ledger,
  { tick, reason, count }: { tick: number; reason: Reason; count: number },
  upstream: Upstreams | undefined,
): Pick<PastRun, "requested"> | undefined {
  if (reason === Reason.SkipRequested) return present({ requested: skipAt(ledger, tick)?.by });
  if (reason !== Reason.UpstreamSkipped || count > 1 || upstream?.ok !== true) return undefined;
  const line = upstream.jobs
    .flatMap(({ hasSameTimes, lines }) => (hasSameTimes && lines.get(tick)) || [])
    .find(passesPeriodOn);
  return line && present({ requested: line.requested });
}
