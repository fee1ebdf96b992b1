/** The hint for a job whose failed runs nothing repeats. A takeover needs its CronJob, so the hints follow after the last file. */
import { keyOf, splitKey, type Key } from "../../../api/names.ts";
import type { LockedCronJobSpec } from "../../../api/types.ts";
import { isRecord, valueAt } from "../../../base/is-record.ts";
import type { NamedSpec } from "../../../domain/conflicts/rule.ts";
import { hasSeveralPods, retryOfMove, type Templated } from "../../../domain/takeover/retry.ts";
import type { Manifest } from "../../manifests/manifests.ts";
import { backoffLine, RETRY_LINE } from "../convert/retries.ts";
import type { Finding } from "./finding.ts";

/** All that is kept of a template. */
export interface RetryNeed {
  /** It gets no pod retries, and does not name its date. */
  isLacking: boolean;
  hasSeveralPods: boolean;
  backoffLine: string;
}

export const retryNeedOf = (spec: Templated): RetryNeed => ({
  isLacking: retryOfMove(spec) !== undefined,
  hasSeveralPods: hasSeveralPods(spec),
  backoffLine: backoffLine(spec),
});

/** @param namespace of a CronJob that names none */
export function needOfCronJob({ value }: Manifest, namespace = "default"): [Key, RetryNeed] {
  const own = valueAt(value, "metadata.namespace");
  const key = keyOf(
    typeof own === "string" ? own : namespace,
    String(valueAt(value, "metadata.name")),
  );
  return [key, retryNeedOf(isRecord(value.spec) ? value.spec : {})];
}

interface Linted extends NamedSpec {
  lines: ReadonlyMap<string, number>;
  retryNeed: RetryNeed;
}

/** @param cronJobs those of all files */
export function retryFindings(
  { key, spec, lines, retryNeed }: Linted,
  cronJobs: ReadonlyMap<Key, RetryNeed>,
): Finding[] {
  if (spec.retry !== undefined) return [];
  const name = spec.cronJobRef?.name;
  const need = name === undefined ? retryNeed : cronJobs.get(keyOf(splitKey(key).namespace, name));
  if (need?.isLacking === false) return [];
  const field = name === undefined ? "jobTemplate" : "cronJobRef";
  const template = name === undefined ? "the Job template" : `the Job template of CronJob ${name}`;
  const message =
    need === undefined
      ? `if ${template} has restartPolicy: Never and no backoffLimit, a failed run of ${key} is not repeated. ${cure(spec, retryNeed, "that template")}. To check the template, lint the CronJob too`
      : `a failed run of ${key} is not repeated, while a CronJob would get six retries. ${cure(spec, need, template)}. To keep it as it is, write backoffLimit: 0 into ${template}`;
  return [{ line: lines.get(field) ?? 0, severity: "hint", text: `spec.${field}: ${message}` }];
}

function cure({ fleet }: LockedCronJobSpec, need: RetryNeed, template: string): string {
  const write = `To repeat it after an error, write ${need.backoffLine} into ${template}`;
  if (fleet !== undefined) return `${write}, because a job with fleet cannot have spec.retry`;
  if (need.hasSeveralPods) return `${write}, because spec.retry does not repeat single pods`;
  return `To repeat it after an error, add ${RETRY_LINE} to spec`;
}
