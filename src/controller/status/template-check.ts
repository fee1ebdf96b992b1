/**
 * Whether the API server accepts the Job of this template. A dry run asks once for each generation, long before the first run is
 * due. It checks the schema, quotas and webhooks. Pod Security only warns of a Job, and refuses its pods later.
 */
import { ConditionType, EventReason, Reason } from "../../api/reasons.ts";
import type { Key } from "../../api/names.ts";
import type { Job, LockedCronJob } from "../../api/types.ts";
import { conditionOf } from "../../domain/objects/conditions.ts";
import { trialJob } from "../../domain/job/trial.ts";
import type { TemplateVerdict } from "../../domain/status/conditions.ts";
import { providerOf, versionOf } from "../../domain/job/provider.ts";
import { isKubeError, type KubeClient } from "../../kube/index.ts";
import { refusalOfJob } from "../../kube/dry-run.ts";
import { withTemplate } from "../caches/templates.ts";
import type { CorrectedClock } from "../ports/clocks.ts";
import type { EventSink } from "../ports/interfaces.ts";
import type { JobState } from "../caches/job-state.ts";

export interface TemplateCheck {
  /** undefined when the API server gave no clear answer. */
  verdict(key: Key, owner: LockedCronJob): Promise<TemplateVerdict | undefined>;
  /** When to ask again, because the answer may change without an edit; wall clock, ms. */
  recheckAt(key: Key): number | undefined;
}

/** How often a refusal is checked again, ms. It may go without an edit (quota, rights, a webhook). */
const RECHECK_MS = 60_000;
/** A warning may go with a label of the namespace. But all jobs of a cluster may have one for years, ms. */
const RECHECK_WARNINGS_MS = 600_000;

const ACCEPTED = { accepted: true, message: "the API server accepts the Job of this template" };
const WARNS = "the API server accepts the Job of this template, but warns: ";

/** Only this check is strict. The POST of a run is not. */
const UNKNOWN_FIELD =
  ". This alone stops no run: Jobs are created without unknown fields. Remove them, or upgrade Kubernetes";

interface CachedVerdict {
  version: string;
  /** undefined: there was no clear answer. */
  verdict: TemplateVerdict | undefined;
  /** Infinity when it is valid until the next edit. */
  until: number;
}

export function createTemplateCheck(o: {
  client: Pick<KubeClient, "create" | "get">;
  correctedClock: CorrectedClock;
  events: EventSink;
  jobState: JobState;
}): TemplateCheck {
  const known = o.jobState.whileJobExists<CachedVerdict>();

  async function ask(owner: LockedCronJob): Promise<TemplateVerdict | undefined> {
    try {
      const whole = await withTemplate(o.client, owner);
      const jobOf = (): Job => trialJob(whole, o.correctedClock.now()) as Job;
      const warnings: string[] = [];
      const onWarning = (text: string): void => void warnings.push(text);
      const how = { fieldValidation: "Strict", priority: "low", onWarning } as const;
      const refusal = await refusalOfJob(o.client, jobOf, how);
      if (refusal === undefined) return acceptedWith(warnings);
      const advice = refusal.includes("strict decoding error") ? UNKNOWN_FIELD : "";
      return { accepted: false, message: refusal + advice };
    } catch (error) {
      if (isKubeError(error)) return undefined;
      throw error;
    }
  }

  return {
    async verdict(key, owner) {
      if (providerOf(owner)?.trouble !== undefined) {
        // Else the time of its next check would pass, and be due for ever.
        known.delete(key);
        return undefined;
      }
      const version = versionOf(owner);
      const before = known.get(key);
      const isCurrent = before?.version === version;
      if (isCurrent && o.correctedClock.now() < before.until) return before.verdict;
      const told = isCurrent ? undefined : verdictInStatus(owner);
      const standing = isCurrent && before.verdict?.accepted === true ? before.verdict : undefined;
      const verdict = told?.accepted === true ? told : ((await ask(owner)) ?? standing);
      const until = o.correctedClock.now() + validForMs(verdict);
      known.set(key, { version, verdict, until });
      if (verdict?.accepted === false && verdict.message !== before?.verdict?.message) {
        const message = `The API server refuses the Job of this template: ${verdict.message}`;
        o.events.event(owner, "Warning", EventReason.TemplateRejected, message);
      }
      return verdict;
    },
    recheckAt(key) {
      const until = known.get(key)?.until ?? Infinity;
      return until === Infinity ? undefined : until;
    },
  };
}

/** Webhooks answer in any order, and each new message is a new event. */
const acceptedWith = (warnings: readonly string[]): TemplateVerdict =>
  warnings.length === 0
    ? ACCEPTED
    : { accepted: true, hasWarnings: true, message: WARNS + warnings.toSorted().join("; ") };

function validForMs(verdict: TemplateVerdict | undefined): number {
  if (verdict?.accepted !== true) return RECHECK_MS;
  return verdict.hasWarnings ? RECHECK_WARNINGS_MS : Infinity;
}

/** The answer for this generation that the status has already, from another replica or from before a restart. */
export function verdictInStatus(owner: LockedCronJob): TemplateVerdict | undefined {
  const told = conditionOf(owner, ConditionType.TemplateAccepted);
  if (told === undefined || told.observedGeneration !== owner.metadata.generation) return undefined;
  if (providerOf(owner)?.isNewerThanStatus === true) return undefined;
  const hasWarnings = told.reason === Reason.TemplateDoubtful;
  return {
    accepted: told.status === "True",
    message: told.message,
    ...(hasWarnings && { hasWarnings }),
  };
}
