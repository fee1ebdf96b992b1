/** Conflicts of spec.cronJobRef. */
import { lastingRuleOf } from "./rules.ts";
import { conflictAt, type Conflict, type ConflictFacts } from "../conflicts/rule.ts";

export function fallbackRuledOut({ written }: ConflictFacts): Conflict[] {
  const rule = written.cronJobRef?.fallback === true ? lastingRuleOf(written) : undefined;
  if (rule === undefined) return [];
  return conflictAt(
    "cronJobRef.fallback",
    `no run starts while the operator is down, because the CronJob controller would ignore ${rule}. Remove one of the two`,
  );
}

/** The API server refuses this pair within one object. */
export function cronJobReplacesLateRuns({ spec, written }: ConflictFacts): Conflict[] {
  if (written.catchUp?.policy !== "All" || spec.concurrencyPolicy !== "Replace") return [];
  return conflictAt(
    "catchUp.policy",
    "All has no effect, because the CronJob has concurrencyPolicy Replace. Set concurrencyPolicy to Queue here, or remove catchUp",
  );
}

/** The API server refuses Allow and Replace in a reference, but cannot tell Forbid from its own default. */
export function forbidIgnored({ spec, written, statesPolicy }: ConflictFacts): Conflict[] {
  const isWanted = statesPolicy === true && written.concurrencyPolicy === "Forbid";
  if (!isWanted || spec.concurrencyPolicy === "Forbid") return [];
  return conflictAt(
    "concurrencyPolicy",
    `Forbid has no effect, because the policy comes from CronJob ${written.cronJobRef?.name}, which has ${spec.concurrencyPolicy}. Set Forbid there, or remove it here`,
  );
}
