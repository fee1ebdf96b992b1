/** What is known of a run, in a few words each. */
import type { LockedCronJob } from "../../api/types.ts";
import { duration, rfc3339 } from "../../base/text.ts";
import { shownJobTime, timeZoneOf } from "../../client/time/local.ts";
import { changesText, requesterText } from "../../client/text/requested.ts";
import { RETRY_LIMITS } from "../../domain/job/pods.ts";
import { isExternal } from "../../domain/ledger/run-kind.ts";
import { dueAtOf } from "../../client/facts/due.ts";
import { writtenTimes } from "../../client/facts/schedule.ts";
import { timeText } from "../parts/time.tsx";
import type { Asked } from "./explain.ts";
import { hasHiddenMoves, isMoved, movedTimeOf } from "../../client/facts/moved.ts";

export interface Fact {
  readonly name: string;
  readonly value: string;
  /** When the mouse is on it. */
  readonly title?: string;
  /** A word of the cluster, such as a name. */
  readonly isCode?: boolean;
}

/** Nothing without a value. */
export const codeFact = (name: string, value: string | number | undefined): Fact[] =>
  value === undefined || value === "" ? [] : [{ name, value: String(value), isCode: true }];

export function factsOf({ object, run, now, timeZone, isPending = false }: Asked): Fact[] {
  const { tick, startedAt, seconds, state, manual } = run;
  const { attempt, token, replica, job, reason, requested } = run;
  const dueAt = manual === undefined ? dueAtOf(object, tick) : tick;
  const time = (name: string, at: number | undefined, more = ""): Fact[] =>
    at === undefined
      ? []
      : [{ name, value: `${shownJobTime(object, at)}${more}`, title: rfc3339(at) }];
  const text = (name: string, value: string | undefined): Fact[] =>
    value === undefined ? [] : [{ name, value }];

  const [zone, yours] = [timeZoneOf(object), timeText(tick, timeZone)];
  const isUnknown = hasHiddenMoves(object) && movedTimeOf(object, tick) === undefined;
  const late = startedAt === undefined || manual !== undefined || isUnknown ? 0 : startedAt - dueAt;
  const startsAt = run.forecast ? run.forecast.at : dueAt;
  const lasts = state === "Running" && startedAt !== undefined ? now - startedAt : undefined;
  return [
    ...time(manual === "trigger" ? "Requested" : "Scheduled", tick, elsewhere(object, tick, zone)),
    ...text("Your time", yours === timeText(tick, zone) ? undefined : yours),
    ...text("Asked by", requesterText(requested) || undefined),
    ...text("Changed", changesText(requested) || undefined),
    ...(dueAt === tick
      ? []
      : time("Due", dueAt, `, moved by ${isMoved(object) ? "businessDays" : "jitterSeconds"}`)),
    ...time(
      isPending ? "Job created" : "Started",
      startedAt,
      late < LATE_MS ? "" : `, ${duration(late)} late`,
    ),
    ...text(
      "Starts in",
      state === "Planned" && reason === "" && startsAt !== undefined
        ? duration(Math.max(0, startsAt - now))
        : undefined,
    ),
    ...text(
      isPending ? "Pending for" : "Running for",
      lasts === undefined ? undefined : duration(lasts),
    ),
    ...text("Took", seconds === undefined ? undefined : duration(seconds * 1000)),
    ...codeFact(
      "Reason",
      state === "Running" || RETRY_LIMITS.includes(reason ?? "") ? undefined : reason,
    ),
    ...codeFact("Operator replica", isExternal(run) ? undefined : replica),
    ...text("Attempt", attempt === undefined || attempt === 1 ? undefined : `${attempt}`),
    ...codeFact("Token", token),
    ...codeFact("Job", job),
  ];
}

/** A run that starts so late is worth a word, ms. */
const LATE_MS = 10_000;

/** The time on the clock of its own schedule, if a job has several zones: ` (21:00 +09:00)`. */
function elsewhere(object: LockedCronJob, tick: number, timeZone: string | undefined): string {
  const schedule = writtenTimes(object);
  if (schedule === undefined) return "";
  const written = schedule.timestamp(tick);
  const [wall, offset] = [written.slice(0, SECOND), written.slice(SECOND)];
  const there = timeText(Date.parse(`${wall}Z`), "UTC");
  const here = timeText(tick, timeZone);
  if (here === there) return "";
  const [day = "", clock] = there.split(", ");
  return ` (${here.startsWith(day) ? clock : there} ${offset.replace("Z", "UTC")})`;
}

const SECOND = "2026-12-24T02:00:00".length;
