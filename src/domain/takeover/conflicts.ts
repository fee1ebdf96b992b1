/** Conflicts of spec.cronJobRef. */
import { ruleOfSpec } from "./rules.ts";
import { conflictAt, type Conflict, type ConflictFacts } from "../conflicts/rule.ts";

export function fallbackRuledOut({ written }: ConflictFacts): Conflict[] {
  const rule = written.cronJobRef?.fallback === true ? ruleOfSpec(written) : undefined;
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
