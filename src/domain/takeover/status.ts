/** What the status says about the CronJob of a reference, and about a CronJob with the same name. Pure. */
import { isSuspendedForGood } from "../suspend/suspension.ts";
import { Reason } from "../../api/reasons.ts";
import { isGuarded } from "./guard.ts";
import { holdOf } from "./hold.ts";
import type { MovedBack } from "./moved-back.ts";
import { lastError, referenceOf, referenceTrouble, type Reference } from "./reference.ts";
import { ownRuleOf } from "./rules.ts";
import { isGoingBack } from "./takeover.ts";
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
export function twinVerdict(
  { owner, ledger, now }: RunFacts,
  twin: Reference | undefined,
): Verdict | undefined {
  const {
    metadata: { name },
    spec,
    movedTo,
    written,
  }: MovedBack = owner;
  if (movedTo !== undefined && written !== undefined) {
    const message =
      `no scheduled run starts, because this copy was moved back to CronJob ${name}, which is active. ` +
      "Delete this LockedCronJob, and remove it from your manifests";
    return { ok: false, reason: Reason.CronJobGivenBack, message };
  }
  if (twin?.cronJob === undefined || twin.cronJob.spec.suspend === true) return undefined;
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
