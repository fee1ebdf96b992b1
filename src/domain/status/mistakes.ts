/**
 * Which troubles are a mistake in the manifest, and so may fail its deploy (docs/design/operator.md#conditions-and-deploys). Helm
 * and Flux wait for each object of a release, also for one that they have not changed, and a rollback cures nothing else. Pure.
 */
import { Reason } from "../../api/reasons.ts";
import type { RunFacts } from "./overdue.ts";
import type { Verdict } from "./verdict.ts";

export interface Mistake extends Verdict {
  /** Only an edit of this object mends it. Otherwise another object may, perhaps later in the same deploy. */
  isFinal: boolean;
}

type MistakeFacts = Pick<RunFacts, "owner" | "schedule" | "upstream">;

const OF_THE_SPEC: readonly Reason[] = [
  Reason.UnparseableSchedule,
  Reason.UnknownTimeZone,
  Reason.TemplateRejected,
  Reason.MutexNotAllowed,
];

const OF_WHAT_IT_NAMES: readonly Reason[] = [
  Reason.CalendarUnavailable,
  Reason.NoBusinessDay,
  Reason.UpstreamNotFound,
  Reason.UpstreamCycle,
  Reason.UpstreamUnusable,
  Reason.CronJobNotFound,
  Reason.CronJobInUse,
  Reason.CronJobNotHeld,
  Reason.CronJobActive,
  Reason.NoFleet,
  Reason.RenameRefused,
];

/** What the API server says when it would refuse any Job. The status keeps only the message, and other replicas judge by that. */
const ABOUT_ANY_JOB =
  /exceeded quota|status unknown for quota|Operation cannot be fulfilled|cannot create resource|is being terminated|Unauthorized/;

/** @param troubles all verdicts on the job, the most important first */
export function mistakeAmong(
  facts: MistakeFacts,
  troubles: readonly (Verdict | undefined)[],
): Mistake | undefined {
  // The generation of a reference stays when its CronJob is mended, so a tool cannot tell that a verdict is old.
  const isReference = facts.owner.spec.cronJobRef !== undefined;
  const mistakes = troubles.flatMap((trouble): Mistake[] => {
    if (trouble === undefined || trouble.ok || hasOtherCause(facts, trouble)) return [];
    if (OF_THE_SPEC.includes(trouble.reason)) return [{ ...trouble, isFinal: !isReference }];
    return OF_WHAT_IT_NAMES.includes(trouble.reason) ? [{ ...trouble, isFinal: false }] : [];
  });
  return mistakes.find(({ isFinal }) => isFinal) ?? mistakes[0];
}

function hasOtherCause({ schedule, upstream }: MistakeFacts, trouble: Verdict): boolean {
  if (trouble.reason === Reason.TemplateRejected) return ABOUT_ANY_JOB.test(trouble.message);
  if (trouble.reason === Reason.CalendarUnavailable) return !schedule.ok && !!schedule.isUnread;
  if (upstream?.ok !== false || trouble.reason !== upstream.reason) return false;
  // A job further up has the wrong entry in `after`, and reports it itself.
  const { path } = upstream;
  return upstream.reason === Reason.UpstreamCycle ? path.at(-1) !== path[0] : path.length > 2;
}
