/** What a suspension holds back, and what starts at its end, for the commands and their dialogs. */
import type { LockedCronJob, LockedCronJobSpec } from "../../api/types.ts";
import { duration } from "../../base/text.ts";
import { backlogRuleOf, catchUpOf } from "../../domain/gates/lateness.ts";
import { MAX_COUNTED, rangeOf } from "../../domain/ledger/backlog.ts";
import { isOfSchedule } from "../../domain/ledger/retries.ts";
import { suspensionOf, type JobPause } from "../../domain/suspend/suspension.ts";
import { shownJobTime } from "../time/local.ts";
import { delayText, forecastsIn, type Forecast } from "./forecast.ts";
import type { KnownJob } from "./job.ts";
import { startsAll } from "./prospect.ts";

/** @param job as if it was suspended already */
export function suspensionSentences(job: KnownJob): string[] {
  if (job.resumed.needsPerson) return openEndSentences(job);
  return [heldSentence(job, job.from, job.resumed.at), ...startSentences(job, "on resume")];
}

/** For a pause that begins later. The runs before it decide what starts at its end, so only the rule is known. */
export function plannedSentences(job: KnownJob, { from, until }: JobPause): string[] {
  const rule = `On resume, ${missedRule(job.object.spec)}.`;
  const before = job.schedule.lastDue(job.from, from - 1) ?? job.from;
  if (until === Infinity) return [rule];
  const last = job.schedule.lastDue(before, until - 1);
  const end = suspensionOf(job.object, from, job.ledger)?.until ?? until;
  const missed = missedSentences(job, before, end);
  const isSaid = last === null || (missed.length > 0 && isTooLate(job, last, end));
  return [heldSentence(job, before, until), ...missed, ...(isSaid ? [] : [rule])];
}

export const isTooLate = ({ object, schedule }: KnownJob, tick: number, at: number): boolean =>
  schedule.dueAt(tick) + 1000 * (object.spec.startingDeadlineSeconds ?? Infinity) < at;

/** Of the times after `from`: those that startingDeadlineSeconds drops at `end`, and whose work no later run does at once. */
function missedSentences(job: KnownJob, from: number, end: number): string[] {
  const { object, schedule } = job;
  const { startingDeadlineSeconds: seconds, onResume } = object.spec;
  if (seconds === undefined || onResume === "FromNow" || end === Infinity) return [];
  const missed = rangeOf(schedule, from, schedule.lastDue(from, end - 1000 * seconds - 1) ?? from);
  if (!missed || (!startsAll(job) && schedule.lastDue(missed.last, end) !== null)) return [];
  return [
    `${runsText(object, missed)} will be missed, because startingDeadlineSeconds (${seconds}) pass before the resume.`,
  ];
}

/** Of the times after `from` that are due before `end`. */
function heldSentence(job: KnownJob, from: number, end: number): string {
  const { object, schedule } = job;
  const held = rangeOf(schedule, from, schedule.lastDue(from, end - 1) ?? from);
  const doubt = held && !job.isSure(held.last) ? ", unless a calendar says otherwise" : "";
  const runs = held ? runsText(object, held) : "No scheduled run";
  const fall = (held?.count ?? 1) === 1 ? "falls" : "fall";
  return `${runs} ${fall} into the suspension${doubt}.`;
}

/** @param when the moment of `job.resumed` */
export function startSentences(job: KnownJob, when: "now" | "on resume"): string[] {
  const { object, schedule, from, resumed } = job;
  const due = schedule.lastDue(from, resumed.at) ?? from;
  const most = schedule.countFires(from, due, backlogRuleOf(object.spec).limit) + 1;
  const all = forecastsIn(job, most);
  const starts = ({ at, waitsFor, isUnsure }: Forecast, count = 1): string => {
    const verb = isUnsure ? "may start" : count === 1 ? "starts" : "start";
    const isOwn = waitsFor === undefined || (waitsFor.kind === "Resume" && !waitsFor.name);
    const time = at && (at > resumed.at ? `at ${shownJobTime(object, at)}` : when);
    const words = [(isOwn || time !== "now") && time, !isOwn && delayText(waitsFor)];
    return `${verb} ${words.filter(Boolean).join(", ")}`;
  };
  const scheduled = all.filter(({ source }) => source === "Schedule");
  const [first] = scheduled;
  const late = scheduled.filter(({ tick }) => tick <= due);
  const last = late.at(-1)?.tick;
  const backfills = all.filter(({ source, tick }) => source === "Backfill" && tick > from);
  const tries = all.filter(({ source }) => source === "Retry");
  const [retry] = tries;
  return [
    retry &&
      `${tries.length > 1 ? `${tries.length} automatic retries wait. That` : "The automatic retry"} of ${shownJobTime(object, retry.tick)} ${starts(retry)}.`,
    !retry &&
      job.tries.length > 0 &&
      "The automatic retry is cancelled, because a newer run is due.",
    first &&
      last &&
      `${runsText(object, { first: first.tick, last, count: late.length })} ${starts(first, late.length)}.`,
    ...backfills.map((run) => `The backfill of ${shownJobTime(object, run.tick)} ${starts(run)}.`),
    !last && due > from && backfills.length === 0 && `No missed run starts${whyNone(object.spec)}.`,
    !last && first && `The next scheduled run ${starts(first)}.`,
  ].filter((sentence) => typeof sentence === "string");
}

function runsText(
  object: LockedCronJob,
  { first, last, count }: { first: number; last: number; count: number },
): string {
  const [from, to] = [first, last].map((tick) => shownJobTime(object, tick));
  if (count === 1) return `The run of ${from}`;
  return `${count < MAX_COUNTED ? "The" : "At least"} ${count} runs from ${from} to ${to}`;
}

function whyNone(spec: LockedCronJobSpec): string {
  if (spec.onResume === "FromNow") return " (onResume: FromNow)";
  if (catchUpOf(spec) === "None") return " (catchUp.policy: None)";
  const seconds = spec.startingDeadlineSeconds;
  return seconds === undefined ? "" : ` (startingDeadlineSeconds: ${seconds})`;
}

function missedRule(spec: LockedCronJobSpec): string {
  if (spec.onResume === "FromNow" || catchUpOf(spec) === "None")
    return `no missed run starts${whyNone(spec)}`;
  const { startingDeadlineSeconds: seconds } = spec;
  const { limit } = backlogRuleOf(spec);
  const runs = limit === 1 ? "the latest missed run starts" : `up to ${limit} missed runs start`;
  return seconds === undefined ? runs : `${runs}, if at most ${duration(1000 * seconds)} late`;
}

function openEndSentences(job: KnownJob): string[] {
  const {
    object,
    schedule,
    from,
    tries: [retry],
  } = job;
  const rule = schedule.next(from) === null ? [] : [`On resume, ${missedRule(object.spec)}.`];
  if (retry === undefined) return rule;
  const stays = startsAll(job) || object.spec.onResume === "FromNow" || !isOfSchedule(retry);
  const unless = stays ? "" : ", unless a newer run is due by then";
  return [
    ...rule,
    `The automatic retry of ${shownJobTime(object, retry.tick)} starts after the resume${unless}.`,
  ];
}
