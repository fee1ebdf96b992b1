/** What a start by the CronJob controller would do to a reference (docs/design/extensions.md#takeovers). Pure. */
import type { CronJob } from "../../api/cron-job.ts";
import { isNativePolicy } from "../../api/native-policy.ts";
import type { LockedCronJob, LockedCronJobSpec } from "../../api/types.ts";
import type { Ledger } from "../formats/ledger.ts";
import { variablesOf } from "../objects/variables.ts";
import { statesPolicy } from "../requests/deploys.ts";
import { isPaused } from "../suspend/pause.ts";
import { pausesOf } from "../suspend/suspension.ts";
import { scheduleOf, type HeldCronJob } from "./hold.ts";
import { asWritten } from "./reference.ts";

export interface RuleFacts {
  /** The command line and the page have only what the status says of it, and so no template. */
  cronJob?: CronJob | undefined;
  ledger: Ledger | undefined;
  isClusterPaused: boolean;
  now: number;
}

type Rule = [name: string, applies: boolean];

const firstOf = (rules: readonly Rule[]): string | undefined =>
  rules.find(([, applies]) => applies)?.[0];

/** The first rule of this reference that the CronJob controller does not know; undefined if its starts would be right. */
export function ownRuleOf(owner: LockedCronJob, facts: RuleFacts): string | undefined {
  return lastingRuleOf(owner, facts.cronJob) ?? pauseRuleOf(owner, facts);
}

/** A planned pause counts too, because the operator may be down when it begins. */
export function pauseRuleOf(owner: LockedCronJob, facts: RuleFacts): string | undefined {
  const written = asWritten(owner);
  return firstOf([
    ["its suspension", pausesOf(written, facts.now, facts.ledger).length > 0],
    ["its pause after failures", isPaused(written.spec, facts.ledger)],
    ["the pause of the cluster", facts.isClusterPaused],
  ]);
}

/** The same without pauses. */
export function lastingRuleOf(
  owner: LockedCronJob,
  cronJob: CronJob | undefined,
): string | undefined {
  const written = asWritten(owner);
  const rules: Rule[] = [
    ["spec.concurrencyPolicy", overridesPolicy(written, cronJob)],
    ["the LOCKEDCRON_ variables that the template names", namesVariables(cronJob)],
  ];
  return ruleOfSpec(written.spec) ?? firstOf(rules);
}

/** The reference has Forbid, and its CronJob has another policy. */
export function overridesPolicy(written: LockedCronJob, cronJob: CronJob | undefined): boolean {
  const from = cronJob?.spec ?? written.status?.cronJob;
  return from !== undefined && from.concurrencyPolicy !== "Forbid" && statesPolicy(written);
}

/** A run of the controller would get `--date=$(LOCKEDCRON_SCHEDULED_DATE)` as it stands. */
const namesVariables = (cronJob: CronJob | undefined): boolean =>
  cronJob !== undefined && variablesOf(cronJob.spec).length > 0;

/** The lasting rules that do not depend on the CronJob. */
export function ruleOfSpec(spec: LockedCronJobSpec): string | undefined {
  const { lock = {}, concurrencyPolicy = "Forbid" } = spec;
  const rules: Rule[] = [
    ["spec.lock.mutexes", (lock.mutexes ?? []).length > 0],
    ["spec.lock.semaphores", (lock.semaphores ?? []).length > 0],
    ["spec.after", spec.after !== undefined],
    ["spec.maxActiveRuns", spec.maxActiveRuns !== undefined],
    ["spec.lock.atLeastSeconds", (lock.atLeastSeconds ?? 0) > 0],
    ["spec.lock.onQuorumLoss", lock.onQuorumLoss === "Wait"],
    ["spec.excludes", (spec.excludes ?? []).length > 0],
    ["spec.notBefore", spec.notBefore !== undefined],
    ["spec.notAfter", spec.notAfter !== undefined],
    ["spec.fleet", spec.fleet !== undefined],
    ["spec.concurrencyPolicy", !isNativePolicy(concurrencyPolicy)],
  ];
  return firstOf(rules);
}

/** The CronJob controller deletes a Job as soon as it has ended. */
export const keepsNoHistory = ({ spec }: CronJob): boolean =>
  spec.successfulJobsHistoryLimit === 0 || spec.failedJobsHistoryLimit === 0;

/** A Job that is kept so long after its end outlasts each POST for the same time: see createBeforeOf. Seconds. */
const KEPT_SECONDS = 30;

/** Both controllers give the Job of a time the same name, and it stays long enough for the API server to refuse the second one. */
export function namesCollide(owner: LockedCronJob, cronJob: HeldCronJob): boolean {
  return (
    owner.metadata.name === cronJob.metadata.name &&
    scheduleOf(cronJob)?.intervalSeconds === null &&
    (cronJob.ttlSeconds ?? Infinity) >= KEPT_SECONDS &&
    !keepsNoHistory(cronJob)
  );
}
