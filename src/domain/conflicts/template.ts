/** The few facts of a Job template that can conflict with a field of the spec. */
import type { JobTemplate } from "../../api/types.ts";
import type { FailureRule } from "../job/pod-end.ts";
import { variablesOf } from "../objects/variables.ts";

export interface TemplateFacts {
  /** podFailurePolicy fails the Job for each exit code but 0. */
  isEachExitFinal: boolean;
  activeDeadlineSeconds: number | undefined;
  /** The operator's variables that it names. */
  variables: readonly string[];
}

interface JobFields {
  activeDeadlineSeconds?: number;
  podFailurePolicy?: { rules?: FailureRule[] | null };
}

export function templateFactsOf(jobTemplate: JobTemplate): TemplateFacts {
  const { spec } = jobTemplate;
  const job = spec as JobFields;
  const { containers } = spec.template.spec;
  // The first rule that matches a pod decides.
  const decisive = job.podFailurePolicy?.rules?.find(
    (rule) => rule.action === "Count" || matchesEachExit(rule, containers),
  );
  return {
    variables: variablesOf({ jobTemplate }),
    isEachExitFinal: decisive?.action === "FailJob",
    activeDeadlineSeconds: job.activeDeadlineSeconds,
  };
}

const matchesEachExit = (
  { onExitCodes: codes }: FailureRule,
  containers: readonly { name: string }[],
): boolean =>
  codes?.operator === "NotIn" &&
  codes.values.every((code) => code === 0) &&
  containers.every(({ name }) => name === (codes.containerName ?? name));
