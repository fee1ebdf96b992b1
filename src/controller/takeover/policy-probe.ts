/**
 * Finds out before each scheduled time whether the admission policy is in force. The chart may have none, and an API server that has
 * just started does not apply it yet. Only a dry run tells.
 */
import { POLICY_REFUSAL, type CronJob } from "../../api/cron-job.ts";
import { splitKey, type Key } from "../../api/names.ts";
import type { Job } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import { holdIn } from "../../domain/takeover/hold.ts";
import { policyProbe } from "../../domain/takeover/jobs.ts";
import type { TakeoverFacts } from "../../domain/takeover/facts.ts";
import { refusalOfJob } from "../../kube/dry-run.ts";
import { withTemplate } from "../caches/templates.ts";
import type { SharedOptions } from "../context/options.ts";

export interface PolicyProbe {
  /** undefined: it was not asked for this time. */
  answer(cronJob: Key, time: number): boolean | undefined;
  /** Never rejects. @returns false if it is too early to tell */
  ask(cronJob: Key, facts: TakeoverFacts, time: number): Promise<boolean>;
  forget(cronJob: Key): void;
}

/** The policy may not know a Takeover that is so young. Its creation has a time in whole seconds, ms. */
const UNKNOWN_MS = 2_000;
/** The CronJobs of a namespace that are due together share one refusal, ms. */
const SHARED_MS = 5_000;
/** The early hold must still be in time after a dry run that hangs, ms. */
const TIMEOUT_MS = 3_000;

export function createPolicyProbe(
  o: Pick<SharedOptions, "client" | "correctedClock">,
): PolicyProbe {
  const answers = new Map<Key, { time: number; isInForce: boolean }>();
  const refusedAt = new Map<string, number>();

  async function isInForce(namespace: string, cronJob: CronJob): Promise<boolean> {
    const now = o.correctedClock.now();
    for (const [one, at] of refusedAt) if (Math.abs(now - at) > SHARED_MS) refusedAt.delete(one);
    if (refusedAt.has(namespace)) return true;
    try {
      const whole = await withTemplate(o.client, cronJob);
      const jobOf = (): Job => policyProbe(whole, now) as Job;
      const refusal = await refusalOfJob(o.client, jobOf, { timeoutMs: TIMEOUT_MS });
      if (refusal?.includes(POLICY_REFUSAL) !== true) return false;
      refusedAt.set(namespace, now);
      return true;
    } catch {
      return holdIn(cronJob)?.byPolicy === true;
    }
  }

  return {
    answer: (key, time) =>
      answers.get(key)?.time === time ? answers.get(key)?.isInForce : undefined,
    async ask(key, { cronJob, takeover, now }, time) {
      const answer = await isInForce(splitKey(key).namespace, cronJob as CronJob);
      const isYoung = now - parseTime(takeover?.metadata.creationTimestamp) < UNKNOWN_MS;
      if (!answer && isYoung) return false;
      answers.set(key, { time, isInForce: answer });
      return true;
    },
    forget: (key) => void answers.delete(key),
  };
}
