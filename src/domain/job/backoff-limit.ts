/** Whether Kubernetes may start the program of a run again. Pure. */
import { valueAt } from "../../base/is-record.ts";

const POD_RETRY_FIELDS = ["backoffLimit", "backoffLimitPerIndex", "podFailurePolicy"];

/** Above so many completions, the API server takes a limit per index only with `maxFailedIndexes`. */
const MOST_INDEXES = 100_000;

/** @param spec of a Job or its template */
export const hasOnePod = (spec: unknown): boolean =>
  Number(valueAt(spec, "completions") ?? valueAt(spec, "parallelism") ?? 1) <= 1;

/**
 * Whether a Job gets a limit of 0, because its template asks for no repetition. A pod bills at 02:10 and vanishes with its
 * node. With Kubernetes' default of 6, a second pod would bill again, and the run would count as one success.
 * `OnFailure` asks for a repetition. With a limit of 0, the kubelet would still restart the program, and its Job would then kill it.
 * @param spec of a Job template
 */
export const getsNoPodRetries = (spec: unknown): boolean =>
  valueAt(spec, "template.spec.restartPolicy") === "Never" &&
  POD_RETRY_FIELDS.every((field) => (valueAt(spec, field) ?? undefined) === undefined);

/** What a Job gets beyond its template. With `backoffLimit: 0`, one failed shard of four would have the other three killed. */
export function defaultLimitOf(spec: unknown): object {
  if (!getsNoPodRetries(spec)) return {};
  const hasShards = valueAt(spec, "completionMode") === "Indexed" && !hasOnePod(spec);
  const takesLimitPerIndex = Number(valueAt(spec, "completions")) <= MOST_INDEXES;
  return hasShards && takesLimitPerIndex ? { backoffLimitPerIndex: 0 } : { backoffLimit: 0 };
}
