/** Each pause of a job in words. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { conditionOf } from "../../domain/objects/conditions.ts";
import { untilAndWhy, type JobPause } from "../../domain/suspend/suspension.ts";
import { isPaused } from "../../domain/suspend/pause.ts";
import { suspendedCronJob } from "../../domain/takeover/reference.ts";
import { resumeCronJob, type Action } from "../advice/actions.ts";
import { here } from "../advice/fleet.ts";
import { clusterPauseOf, hasSeveralPauses, ownPauses } from "../facts/pauses.ts";
import type { Seen } from "../facts/records.ts";
import { requesterText } from "../text/requested.ts";
import { shownJobTime } from "../time/local.ts";
import type { Statement } from "./statement.ts";

/** Stands behind "suspended": ` from A until B (note: "upgrade")`. Only a planned pause names its beginning. */
export function spanAndWhy(object: LockedCronJob, pause: JobPause, now: number): string {
  const time = (ms: number): string => shownJobTime(object, ms);
  return (pause.from > now ? ` from ${time(pause.from)}` : "") + untilAndWhy(pause, time);
}

/** Such as `alice (verified)`; empty if nobody is known. */
export const setterText = ({ user, verified }: JobPause): string =>
  requesterText(user ? { unverifiedUser: user, ...(verified && { verifiedUser: user }) } : {});

/** With the person. */
export function pauseText(object: LockedCronJob, pause: JobPause, now: number): string {
  const by = setterText(pause);
  return spanAndWhy(object, pause, now) + (by && `, set by ${by}`);
}

function resumeAction(seen: Seen, { note = "", from }: JobPause, now: number): Action {
  const purpose = from > now ? "cancel that pause" : "resume";
  if (!hasSeveralPauses(seen, now)) return { purpose, verb: "resume" };
  const words = ["--note", note];
  return { purpose: from > now ? purpose : "end that pause", verb: "resume", words };
}

function statementOf(seen: Seen, pause: JobPause, now: number): Statement {
  const { object } = seen;
  const is = pause.from > now ? "will be" : "is";
  // A resume without a note would end only the other pause.
  const isBehindOther =
    pause.from > now &&
    pause.note === undefined &&
    (isPaused(object.spec, object.status) ||
      ownPauses(seen, now).some(({ from, note }) => from <= now && note === undefined));
  return {
    reason: Reason.Suspended,
    sentence: `The job ${is} suspended${here(object)}${pauseText(object, pause, now)}.`,
    actions: isBehindOther ? [] : [resumeAction(seen, pause, now)],
  };
}

/** One for each pause that holds, and for a suspended CronJob. */
export function heldStatements(seen: Seen, now: number): Statement[] {
  const { object } = seen;
  const held = ownPauses(seen, now).filter(({ from }) => from <= now);
  const statements = held.map((pause) => statementOf(seen, pause, now));
  const cronJob = suspendedCronJob(object);
  if (cronJob === undefined) return statements;
  const sentence = `Its CronJob ${cronJob} is suspended${here(object)}.`;
  return [...statements, { reason: Reason.Suspended, sentence, actions: resumeCronJob(object) }];
}

/** For the planned pauses, and for that of the cluster if other news has its place in the condition Ready. */
export function furtherPauseStatements(seen: Seen, now: number): Statement[] {
  const { object } = seen;
  const planned = ownPauses(seen, now).filter(({ from }) => from > now);
  const statements = planned.map((pause) => statementOf(seen, pause, now));
  const [cluster, reason] = [clusterPauseOf(object, now), Reason.ClusterPaused];
  if (cluster === undefined || conditionOf(object, "Ready")?.reason === reason) return statements;
  const sentence = `The whole cluster is paused${spanAndWhy(object, cluster, now)}.`;
  return [...statements, { reason, sentence, actions: [] }];
}
