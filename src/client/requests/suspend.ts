/** Stops the scheduled runs of a LockedCronJob, and starts them again. */
import { RESUME_ANNOTATION, SUSPEND_NOTE_ANNOTATION } from "../../api/names.ts";
import type { LockedCronJob, LockedCronJobSpec } from "../../api/types.ts";
import { catchUpOf } from "../../domain/gates/lateness.ts";
import { isUnderWay } from "../../domain/takeover/move.ts";
import { isPaused, failuresText } from "../../domain/suspend/pause.ts";
import {
  asWritten,
  isHeldBack,
  suspendedCronJob,
  withReference,
} from "../../domain/takeover/reference.ts";
import {
  MAX_NOTE,
  shownNote,
  suspensionOf,
  untilAndWhy,
  type Suspension,
} from "../../domain/suspend/suspension.ts";
import { quote, rfc3339 } from "../../base/text.ts";
import { Refusal, type Change, type PartialChange } from "../../domain/requests/change.ts";
import { shownJobTime } from "../time/local.ts";
import { endOfTyped, looksLikeTime, readTypedTime, type ZonedNow } from "../time/read.ts";
import { actionsText, resumeCronJob } from "../advice/actions.ts";
import { clustersText, isInFleet, offIn, runners, standsBack, withoutUs } from "../advice/fleet.ts";
import { suspendedAfterDeploy } from "./next-deploy.ts";
import { commandFor } from "../text/reader.ts";
import { underWay } from "../advice/move.ts";
import type { Surroundings } from "../forecast/forecast.ts";
import { knownJob, type KnownJob } from "../forecast/job.ts";
import { startSentences, suspensionSentences } from "../forecast/resume.ts";

export const isNote = (text: string): boolean => shownNote(text) === text;
export const NOTE_FORM = `write one line of at most ${MAX_NOTE} characters`;

const UNIT_MS: Readonly<Record<string, number>> = { m: 60_000, h: 3_600_000, d: 86_400_000 };

/** Of a time or a duration, ms. @throws Refusal unless it is in the future */
export function suspensionEnd(field: string, text: string, clock: ZonedNow): number {
  const [, count, unit = ""] = /^(\d{1,4})([mhd])$/.exec(text) ?? [];
  if (count === undefined && !looksLikeTime(text))
    throw new Refusal(
      `${field}: ${quote(text)} is not a time such as 2027-01-04T06:00, nor one number with m, h or d, such as 90m`,
    );
  const end =
    count === undefined
      ? endOfTyped(readTypedTime(field, text, clock))
      : clock.now + Number(count) * (UNIT_MS[unit] ?? 0);
  if (end <= clock.now) throw new Refusal(`${field}: ${quote(text)} has passed`);
  return end;
}

/** What is suspended for as long already stays as it is. So its note still says why, and it can be resumed by it. */
export function suspended(
  object: LockedCronJob,
  wanted: Suspension,
  now: number,
  around: Surroundings = {},
): Change {
  // The CronJob continues in a moment, whatever this reference says.
  if (isUnderWay(object) && object.spec.cronJobRef !== undefined) {
    throw new Refusal(`${object.metadata.name}: ${underWay(object)}`);
  }
  const before = suspensionOf(asWritten(object), now);
  if (before !== undefined && before.until >= wanted.until) {
    const already = `already suspended${untilAndWhy(before, (ms) => shownJobTime(object, ms))}`;
    const isEnough =
      wanted.until === Infinity || suspendedAfterDeploy(asWritten(object), now) >= wanted.until;
    if (isEnough || before.until < Infinity) return { text: parts(already, withoutUs(object)) };
    const end = rfc3339(wanted.until);
    const text = parts(
      already,
      `after a deploy it stays so until ${shownJobTime(object, wanted.until)}`,
      withoutUs(object),
    );
    return { text, body: { spec: { suspendUntil: end }, annotations: {} } };
  }
  const { until, note = null } = wanted;
  const spec =
    until === Infinity
      ? { suspend: true, suspendUntil: null }
      : { suspend: false, suspendUntil: rfc3339(until) };
  const { activeCount = 0, waiting = [] } = object.status ?? {};
  // A scheduled run that is claimed and waits for its Job is suspended, too.
  const active = activeCount - waiting.filter((one) => one.source === "Schedule" && one.job).length;
  const rest = active === 1 ? "1 active run continues" : `${active} active runs continue`;
  // With its own note, what was suspended before is not resumed with the others.
  const kept = before === undefined ? note : (before.note ?? null);
  const why = untilAndWhy({ until, ...(kept !== null && { note: kept }) }, (ms) =>
    shownJobTime(object, ms),
  );
  const job = isPaused(object.spec, object.status)
    ? undefined
    : foreseen(object, around, now, until);
  const text = [
    parts(`suspended${why}`, active > 0 && rest, withoutUs(object)),
    ...(job ? suspensionSentences(job) : []),
  ].join("\n");
  return { text, body: { spec, annotations: { [SUSPEND_NOTE_ANNOTATION]: kept } } };
}

/** The job, suspended until then; undefined if its runs depend on other clusters or its CronJob, or it has no status yet. */
function foreseen(
  object: LockedCronJob,
  { ledger, named }: Surroundings,
  now: number,
  until: number,
): KnownJob | undefined {
  if (
    object.status?.observedGeneration === undefined ||
    object.spec.fleet ||
    suspendedCronJob(object)
  )
    return undefined;
  return knownJob({ object: withReference(asWritten(object)), ledger }, now, named, until);
}

const parts = (...texts: (string | false | undefined)[]): string =>
  texts.filter(Boolean).join("; ");

export interface Resumption {
  /** Only what was suspended with this note. */
  note?: string | undefined;
  /** Names this request. */
  id: string;
}

/** @throws Refusal during a move */
export function resumed(
  object: LockedCronJob,
  { note, id }: Resumption,
  now: number,
  around: Surroundings = {},
): PartialChange {
  const { metadata, spec } = object;
  const before = suspensionOf(asWritten(object), now);
  if (isUnderWay(object)) throw new Refusal(`${metadata.name}: ${underWay(object)}`);
  // The end of a maintenance says nothing about a job that keeps failing.
  const hasFailed = note === undefined && isPaused(spec, object.status);
  // The pause after failures ends there, too.
  const off = hasFailed ? undefined : offIn(object);
  const cronJob = suspendedCronJob(object);
  const heldBack = isHeldBack(object)
    ? `still suspended, because it was moved back to its CronJob, which is active. To use it again: ${commandFor(metadata, "migrate")}`
    : undefined;
  const stays =
    cronJob === undefined
      ? heldBack
      : `still suspended, because CronJob ${cronJob} is. Set suspend to false there.${actionsText(object, resumeCronJob(object))}`;
  // A note asks only for the end of the suspension that has it.
  const short = stays !== undefined && note === undefined && { fallsShort: true };
  if (before === undefined && !hasFailed)
    return { text: stays ?? parts("not suspended", off), ...short };
  if (note !== undefined && note !== before?.note) {
    return {
      text: `still suspended${before ? untilAndWhy(before, (ms) => shownJobTime(object, ms)) : ""}: it has another note`,
    };
  }
  const staysPaused = !hasFailed && isPaused(spec, object.status);
  const text = staysPaused
    ? `no longer suspended, but no scheduled run starts, because ${failuresText(spec.pauseAfterFailures)}. Fix the cause, then run ${commandFor(metadata, "resume")}`
    : (stays ?? parts(resumedText(object, hasFailed, foreseen(object, around, now, now)), off));
  const annotations = {
    [SUSPEND_NOTE_ANNOTATION]: null,
    ...(hasFailed ? { [RESUME_ANNOTATION]: id } : {}),
  };
  return { text, ...short, body: { spec: { suspend: false, suspendUntil: null }, annotations } };
}

/** A fleet has one pause after failures. A suspension is that of one cluster. */
function resumedText(object: LockedCronJob, hasFailed: boolean, job: KnownJob | undefined): string {
  if (job !== undefined) return ["resumed", ...startSentences(job, "now")].join("\n");
  const others = runners(object);
  const back = standsBack(object);
  if (!hasFailed && back !== undefined)
    return `resumed, but this cluster starts no scheduled run: ${back}`;
  if (!hasFailed && others.length > 0) {
    return `resumed; this cluster shares the runs with ${clustersText(others)} again`;
  }
  const where = hasFailed && isInFleet(object) ? " in the fleet" : "";
  return `resumed${where}; ${missedText(object.spec)}`;
}

/** What happens to the runs that were missed until now, where their times are not known. */
function missedText(spec: LockedCronJobSpec): string {
  if (spec.onResume === "FromNow") return "missed runs do not start (onResume: FromNow)";
  return {
    None: "missed runs do not start (catchUp.policy: None)",
    Latest: "the latest missed run may start now",
    All: "missed runs may start now",
  }[catchUpOf(spec)];
}

/**
 * After a move back, the CronJob runs in the place of the LockedCronJob. Both would start the same runs.
 * @param cronJob of the same name, if there is one
 * @throws Refusal while it is active
 */
export function refuseBeside(
  { metadata: { namespace, name }, spec }: LockedCronJob,
  cronJob: { spec: { suspend?: boolean } } | undefined,
): void {
  if (cronJob === undefined || cronJob.spec.suspend === true || spec.cronJobRef) return;
  throw new Refusal(
    `${name}: CronJob ${name} is active, and each time would run twice. To move it over: ${commandFor({ namespace, name }, "migrate")}`,
  );
}
