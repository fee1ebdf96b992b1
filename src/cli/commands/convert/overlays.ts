/** The retries of a job whose template is spread over a base and its overlays. `convert` sees only one of them at a time. */
import { isRecord, valueAt } from "../../../base/is-record.ts";
import { losesPodRetries, retryOfMove, type Templated } from "../../../domain/takeover/retry.ts";
import { RETRY_LINE } from "./retries.ts";

const POD = "jobTemplate.spec.template.spec";

export const UNFINISHED = `it gets no spec.retry, because its template is not complete. Where the whole template has restartPolicy: Never and no backoffLimit, a run that fails is no longer repeated. lockedcron lint finds that in the output of each overlay, and ${RETRY_LINE} keeps the retries`;
export const INHERITED =
  "each overlay inherits spec.retry. Where one sets backoffLimit, backoffLimitPerIndex, podFailurePolicy or OnFailure, or names the date, add retry: null to its patch";
const OWN_WORD =
  "this patch has its own retry settings, or names the date or period. If its base has got spec.retry, remove that in this overlay, as with retry: null";
const TAKES_AWAY = `with restartPolicy: Never and no backoffLimit, a run that fails is no longer repeated. Unless its base has spec.retry, add ${RETRY_LINE} in this overlay`;

/** An overlay may still add the program that names its date, or the policy that keeps Kubernetes' retries. */
export const isUnfinished = (spec: unknown): boolean =>
  !valueAt(spec, `${POD}.restartPolicy`) || !valueAt(spec, `${POD}.containers`);

/** What a patch would mean if no other file had a word on retries. */
function onPlainBase(patch: unknown): Templated {
  const at = (path: string): object => {
    const value = valueAt(patch, path);
    return isRecord(value) ? value : {};
  };
  const spec = { restartPolicy: "Never", containers: [], ...at(POD) };
  const template = { ...at("jobTemplate.spec.template"), spec };
  return { jobTemplate: { ...at("jobTemplate"), spec: { ...at("jobTemplate.spec"), template } } };
}

/** Whether nothing in this part of a template rules the retry of a move out. */
export const leavesRetryOpen = (spec: unknown): boolean =>
  retryOfMove(onPlainBase(spec)) !== undefined;

/** @param patch the spec of a patch of a CronJob */
export function patchNotes(patch: unknown): string[] {
  if (!leavesRetryOpen(patch)) return [OWN_WORD];
  return isRecord(patch) && losesPodRetries(patch) ? [TAKES_AWAY] : [];
}

/** The same for an operation of a JSON patch, such as one that adds `/spec/jobTemplate/spec/backoffLimit`. */
export function operationNotes(pointer: string, value: unknown): string[] {
  const patch = pointer
    .split("/")
    .slice(1)
    .reduceRight((inner, name) => ({ [name]: inner }), value);
  return patchNotes(valueAt(patch, "spec"));
}
