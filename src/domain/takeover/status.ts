/** What the status says about the CronJob of a reference, and about a CronJob with the same name. Pure. */
import { isSuspendedForGood } from "../suspend/suspension.ts";
import { Reason } from "../../api/reasons.ts";
import { isGuarded } from "./guard.ts";
import { holdOf } from "./hold.ts";
import type { GivingWay } from "./give-way.ts";
import { isMovedBack } from "./move.ts";
import { dueIn } from "../ledger/backlog.ts";
import { isBehind } from "../objects/work.ts";
import {
  asWritten,
  lastError,
  referenceOf,
  referenceTrouble,
  type Reference,
} from "./reference.ts";
import { ownRuleOf } from "./rules.ts";
import { isCopy, isGoingBack } from "./takeover.ts";
import { zoneRefusal } from "./zone.ts";
import type { RunFacts } from "../status/overdue.ts";
import type { Verdict } from "../status/verdict.ts";

/** The condition CronJobTaken; undefined without a reference. */
export function takenVerdict(facts: RunFacts, template: Verdict | undefined): Verdict | undefined {
  const { owner } = facts;
  const reference = referenceOf(owner);
  if (reference === undefined) return undefined;
  const { name, cronJob, holder, unreadable } = reference;
  const isHolder = holder === owner.metadata.name;
  const hold = cronJob && holdOf(owner, cronJob);
  if (isGoingBack(owner) && !isHolder && hold === undefined && unreadable === undefined) {
    const message = `CronJob ${name} was given back. Delete this LockedCronJob`;
    return { ok: false, reason: Reason.CronJobGivenBack, message };
  }
  const trouble = referenceTrouble(owner);
  if (trouble !== undefined) return trouble;
  if (isGuarded(owner, facts.now)) {
    const message = `the schedule and the template come from CronJob ${name}, whose controller starts no runs${inOutage(facts)}`;
    return { ok: true, reason: Reason.CronJobHeld, message };
  }
  if (!isHolder && template?.ok === false) {
    const message = `CronJob ${name} is not taken over, and its controller continues. The API server refuses the Job of the operator: ${template.message}`;
    return { ok: false, reason: Reason.TemplateRejected, message };
  }
  const refusal = isHolder ? undefined : cronJob && zoneRefusal(cronJob, facts.ledger);
  if (refusal !== undefined) {
    const message = `CronJob ${name} is not taken over, and its controller continues: ${refusal}`;
    return { ok: false, reason: Reason.UnknownTimeZone, message };
  }
  const message = `no scheduled run starts until the operator has written the status of CronJob ${name}${lastError(reference)}`;
  return { ok: false, reason: Reason.CronJobNotHeld, message };
}

function inOutage({ owner, ledger, clusterPause, now }: RunFacts): string {
  if (owner.spec.cronJobRef?.fallback !== true) return "";
  const { cronJob } = referenceOf(owner) ?? {};
  const rule = ownRuleOf(owner, {
    cronJob,
    ledger,
    isClusterPaused: clusterPause !== undefined,
    now,
  });
  return rule === undefined
    ? " while the operator works"
    : `. cronJobRef.fallback has no effect, because that controller would ignore ${rule}`;
}

/** @param twin the CronJob with the name of this LockedCronJob */
export function twinVerdict(facts: RunFacts, twin: Reference | undefined): Verdict | undefined {
  const { owner, ledger, now } = facts;
  const { metadata, spec, written }: GivingWay = owner;
  const { name } = metadata;
  if (spec.cronJobRef === undefined && written !== undefined) return givingWayVerdict(facts, twin);
  if (twin?.cronJob === undefined) return undefined;
  if (twin.cronJob.spec.suspend === true) {
    const message = `CronJob ${name} has changed since it was copied, and the runs keep the old schedule and Job template. Make the same change in this LockedCronJob, and change the kind in your manifests`;
    const isStale = isCopy(owner) && isBehind(owner, twin.cronJob);
    return isStale ? { ok: false, reason: Reason.CronJobChanged, message } : undefined;
  }
  if (spec.cronJobRef !== undefined) {
    if (spec.cronJobRef.name === name || twin.holder !== undefined) return undefined;
    const message = `the Jobs of CronJob ${name} get the same names as these, so a run of either can be lost. Give this LockedCronJob another name, or suspend that CronJob`;
    return { ok: false, reason: Reason.CronJobActive, message };
  }
  const isTaken = twin.holder === name;
  if (isSuspendedForGood(owner, now, ledger) && !isTaken) return undefined;
  const risk = isTaken
    ? "it starts runs as soon as the operator and its admission policy are away"
    : "a run can start twice";
  const message = `CronJob ${name} is not suspended, so ${risk}. If a tool deploys it, use spec.cronJobRef`;
  return { ok: false, reason: Reason.CronJobActive, message };
}

function givingWayVerdict(facts: RunFacts, twin: Reference | undefined): Verdict | undefined {
  const { owner, ledger, schedule, now } = facts;
  const { name } = owner.metadata;
  if (isMovedBack(owner)) {
    const message =
      `no scheduled run starts, because this copy was moved back to CronJob ${name}, which is active. ` +
      "Delete this LockedCronJob, and remove it from your manifests";
    return { ok: false, reason: Reason.CronJobGivenBack, message };
  }
  if (isSuspendedForGood(asWritten(owner), now, ledger)) return undefined;
  if (twin?.cronJob?.spec.suspend !== true) {
    const message = `no scheduled run starts while CronJob ${name} is active, because both would do it. Suspend or delete that CronJob. If the two do different work, give this LockedCronJob another name`;
    return { ok: false, reason: Reason.CronJobActive, message };
  }
  // A backup may go on for hours after its CronJob was suspended, and that is no trouble until a run is due.
  const isDue = ledger !== undefined && schedule.ok && dueIn(ledger, schedule.schedule, now);
  const message = `a run is due, and waits for the last Job of CronJob ${name}`;
  return isDue ? { ok: false, reason: Reason.CronJobActive, message } : undefined;
}
