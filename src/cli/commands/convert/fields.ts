/** What happens to the fields of a spec in a CronJob, as src/api/spec declares it. */
import { isNativePolicy } from "../../../api/native-policy.ts";
import { SPEC_FIELDS, type FieldNameOf } from "../../../api/spec/index.ts";
import type { JobTemplate, LockedCronJobSpec } from "../../../api/types.ts";
import { present } from "../../../base/present.ts";
import { variablesOf, type WithTemplate } from "../../../domain/objects/variables.ts";
import { isKubernetesRetry } from "../../../domain/ledger/retries.ts";
import { losesPodRetries, type Templated } from "../../../domain/takeover/retry.ts";

const OWN_FIELDS = SPEC_FIELDS.filter((field) => field.kind === "own");

export const isNativeField = (field: string): boolean =>
  SPEC_FIELDS.some(({ name, kind }) => name === field && kind === "native");

export const WITHOUT_OWN_FIELDS: { [Name in FieldNameOf<"own">]?: undefined } = Object.fromEntries(
  OWN_FIELDS.map(({ name }) => [name, undefined]),
);

/** A new field of this kind does not compile until it is here. Let kinds.ts translate it, too. */
export const WITHOUT_TRANSLATED_FIELDS: Record<FieldNameOf<"translated">, undefined> = {
  schedules: undefined,
  hashSeed: undefined,
  cronJobRef: undefined,
};

/** What the other kind cannot do. */
export interface Loss {
  /** Absent when the whole object is concerned. */
  field?: string;
  message: string;
  /** It costs work, so the way back is refused without --yes. */
  needsYes?: true;
}

export const lossOf = (name: string, why: string): Loss => ({
  field: `spec.${name}`,
  message: `spec.${name}: ${why}`,
});

/**
 * `lock.atMostSeconds` is not among them: see `deadlineToSet`. Nor is the retry of a move, because Kubernetes' own retries return.
 * @param cronJob has the template that the CronJob will run; undefined if that is not known
 */
export function lostFields(own: LockedCronJobSpec, cronJob: Templated | undefined): Loss[] {
  const { lock = {}, retry, ...others } = own;
  const hasLock = Object.keys(lock).some((field) => field !== "atMostSeconds");
  const isRetryKept =
    isKubernetesRetry(retry) && (cronJob === undefined || losesPodRetries(cronJob));
  const spec: LockedCronJobSpec = {
    ...others,
    ...(hasLock && { lock }),
    ...(!isRetryKept && present({ retry })),
  };
  return OWN_FIELDS.filter(
    ({ name, harmless }) => spec[name] !== undefined && spec[name] !== harmless,
  ).map(({ name, lost }) => lossOf(name, lost));
}

/** The activeDeadlineSeconds that keeps `lock.atMostSeconds` in a CronJob; undefined if its template needs no change. */
export function deadlineToSet(
  { lock }: LockedCronJobSpec,
  template: JobTemplate | undefined,
): number | undefined {
  const { atMostSeconds = Infinity } = lock ?? {};
  const own = template?.spec?.["activeDeadlineSeconds"];
  return atMostSeconds < (typeof own === "number" ? own : Infinity) ? atMostSeconds : undefined;
}

export function lostVariables(spec: WithTemplate): Loss[] {
  const names = variablesOf(spec);
  if (names.length === 0) return [];
  const why = `it names ${names.join(", ")}, and a CronJob sets no such variable. Change the program and its template`;
  return [{ ...lossOf("jobTemplate", why), needsYes: true }];
}

/** What ends when the CronJob of a reference runs by itself again. */
export function lostByReference(spec: LockedCronJobSpec, cronJob: Templated | undefined): Loss[] {
  const { concurrencyPolicy = "Forbid" } = spec;
  const policy = `a CronJob has no ${concurrencyPolicy}. Its own policy counts again, and of the runs that wait only the newest starts`;
  return [
    ...(isNativePolicy(concurrencyPolicy) ? [] : [lossOf("concurrencyPolicy", policy)]),
    ...lostFields(spec, cronJob),
  ];
}
