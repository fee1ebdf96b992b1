/** Ends pauses of a LockedCronJob. */
import { RESUME_ANNOTATION, SUSPEND_NOTE_ANNOTATION } from "../../api/names.ts";
import type { LockedCronJob, LockedCronJobSpec } from "../../api/types.ts";
import { rfc3339 } from "../../base/text.ts";
import { catchUpOf } from "../../domain/gates/lateness.ts";
import { Refusal, type PartialChange } from "../../domain/requests/change.ts";
import { failuresText, isPaused } from "../../domain/suspend/pause.ts";
import type { JobPause } from "../../domain/suspend/suspension.ts";
import { isUnderWay } from "../../domain/objects/move-mark.ts";
import { isHeldBack, suspendedCronJob } from "../../domain/takeover/reference.ts";
import { actionsText, resumeCronJob } from "../advice/actions.ts";
import { actionsFor } from "../advice/table.ts";
import { Reason } from "../../api/reasons.ts";
import { clustersText, isInFleet, offIn, runners, standsBack } from "../advice/fleet.ts";
import { underWay } from "../advice/move.ts";
import { hasSeveralPauses, ownPauses } from "../facts/pauses.ts";
import type { Seen } from "../facts/records.ts";
import type { Surroundings } from "../forecast/forecast.ts";
import type { KnownJob } from "../forecast/job.ts";
import { startSentences } from "../forecast/resume.ts";
import { commandFor } from "../text/reader.ts";
import { asSentence } from "../view/statement.ts";
import { pauseText, spanAndWhy } from "../view/pauses.ts";
import type { GuardedChange } from "./news.ts";
import { changed, foreseen, parts, pauseAnnotation } from "./pause-request.ts";

export interface Resumption {
  /** Only the pauses with this note. Empty: those without one. */
  note?: string | undefined;
  /** It was not asked for by name, and so ends only what such a suspension has begun. */
  isBulk?: boolean;
  /** Names this request. */
  id: string;
}

export interface ResumeChange extends PartialChange, GuardedChange {
  /** Its scheduled runs do not start afterwards either. */
  staysPaused: boolean;
}

export const isEndedBy = (pause: JobPause, { note, isBulk }: Omit<Resumption, "id">): boolean =>
  isBulk
    ? pause.scope === "Selection" && (pause.note ?? "") === (note ?? "")
    : note === undefined || (pause.note ?? "") === note;

/** @throws Refusal during a move, and if it is not clear which pause is meant */
export function resumed(
  object: LockedCronJob,
  wanted: Resumption,
  now: number,
  around: Surroundings = {},
): ResumeChange {
  const { note, id, isBulk } = wanted;
  const seen = { object, ledger: around.ledger };
  const pauses = ownPauses(seen, now);
  const isAll = !isBulk && note === undefined;
  if (isUnderWay(object) && !isBulk)
    throw new Refusal(`${object.metadata.name}: ${underWay(object)}`);
  if (isAll && hasSeveralPauses(seen, now)) throw new Refusal(choiceText(seen, now));
  // The end of a maintenance says nothing about a job that keeps failing.
  const endsFailures = !isBulk && !note && isPaused(object.spec, object.status);
  const meant = pauses.filter((pause) => isEndedBy(pause, wanted));
  const isHeld = endsFailures || meant.some(({ from }) => from <= now);
  // Tonight's resume must not end a colleague's window on Sunday. Only a note tells that the two pauses have one purpose.
  const ended = meant.filter((pause) => !isHeld || pause.from <= now || pause.note !== undefined);
  const left = pauses.filter((pause) => !ended.includes(pause) && pause.from <= now);
  const plans = pauses
    .filter((pause) => !ended.includes(pause) && pause.from > now)
    .map((pause) => `a pause stays planned${spanAndWhy(object, pause, now)}`);
  const stays = whyStill(object, left, { now, endsFailures });
  const outcome = {
    staysPaused: stays !== undefined,
    ...(isAll && stays && { fallsShort: true }),
    newsSince: (older: Seen) => pausesSince(older, object, { ended, endsFailures }, now),
  };
  // The pause after failures ends there, too.
  const off = endsFailures ? undefined : offIn(object);
  if (ended.length === 0 && !endsFailures)
    return { ...outcome, text: parts(stays ?? "not suspended", ...plans, !stays && off) };
  const ends = ended.flatMap((pause) => pause.id ?? []);
  const request = ends.length === 0 ? {} : pauseAnnotation({ id, ends });
  const isOfSpec = ended.some(({ scope }) => scope === "Manifest");
  const annotations = {
    ...request,
    ...(isOfSpec && { [SUSPEND_NOTE_ANNOTATION]: null }),
    ...(endsFailures && { [RESUME_ANNOTATION]: id }),
  };
  const body = { annotations, ...(isOfSpec && { spec: { suspend: false, suspendUntil: null } }) };
  if (!endsFailures && ended.every(({ from }) => from > now))
    return { ...outcome, body, text: parts("the planned pause is cancelled", stays) };
  if (stays !== undefined)
    return { ...outcome, body, text: `that pause has ended, but it is ${stays}` };
  const after = changed(object, request, { suspend: false, suspendUntil: rfc3339(0) });
  const text = resumedText(object, endsFailures, foreseen(after, around, now, now));
  return { ...outcome, body, text: [parts(text, off), ...plans.map(asSentence)].join("\n") };
}

/** Those that it would end, and that the person has not seen. */
function pausesSince(
  seen: Seen,
  object: LockedCronJob,
  { ended, endsFailures }: { ended: readonly JobPause[]; endsFailures: boolean },
  now: number,
): string[] {
  const known = new Set(ownPauses(seen, now).map(({ id }) => id));
  const hasFailed = endsFailures && !isPaused(seen.object.spec, seen.object.status);
  return [
    ...ended
      .filter(({ id }) => !known.has(id))
      .map((pause) => `It was suspended${pauseText(object, pause, now)}.`),
    ...(hasFailed
      ? [`It was paused, because ${failuresText(object.spec.pauseAfterFailures)}.`]
      : []),
  ];
}

/** Lists the pauses, each with the command that ends it. */
function choiceText(seen: Seen, now: number): string {
  const { metadata, spec, status } = seen.object;
  const line = (what: string, note = ""): string =>
    `\n  ${what}\n    ${commandFor(metadata, "resume", "--note", note)}`;
  const lines = ownPauses(seen, now).map((pause) => {
    const what = pause.scope === "Manifest" ? "suspended by its spec" : "suspended";
    return line(what + pauseText(seen.object, pause, now), pause.note);
  });
  if (isPaused(spec, status))
    lines.push(line(`paused, because ${failuresText(spec.pauseAfterFailures)}`));
  return `${metadata.name} has ${lines.length} pauses, so nothing was changed. Choose by --note:${lines.join("")}`;
}

/** @param left the pauses that go on */
function whyStill(
  object: LockedCronJob,
  left: readonly JobPause[],
  { now, endsFailures }: { now: number; endsFailures: boolean },
): string | undefined {
  const { metadata, spec, status } = object;
  const cronJob = suspendedCronJob(object);
  if (left.length > 0)
    return `still suspended${left.map((pause) => pauseText(object, pause, now)).join(", and suspended")}`;
  if (!endsFailures && isPaused(spec, status))
    return `still paused, because ${failuresText(spec.pauseAfterFailures)}.${actionsText(object, actionsFor(object, { reason: Reason.PausedAfterFailures }))}`;
  if (cronJob !== undefined)
    return `still suspended, because CronJob ${cronJob} is. Set suspend to false there.${actionsText(object, resumeCronJob(object))}`;
  return isHeldBack(object)
    ? `still suspended, because the CronJob of its name is active. To go on without that: ${commandFor(metadata, "migrate")}`
    : undefined;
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
    `${name}: CronJob ${name} is active, and each run would start twice. To move it over: ${commandFor({ namespace, name }, "migrate")}`,
  );
}
