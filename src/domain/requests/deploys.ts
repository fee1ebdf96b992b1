/** The operator's copy of a LockedCronJob drops most of its managedFields. This file keeps what they say of people and deploys. Pure. */
import { hasStoredDefaults } from "../migrations/spec.ts";
import { OPERATOR_MANAGER } from "../../api/managers.ts";
import { RECEIVER_LABEL, SEVERITY_LABEL } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { fieldAt } from "../../base/is-record.ts";
import { parseJson } from "../../base/json.ts";
import { present } from "../../base/present.ts";
import { hasFieldsToDisown, isApplier, LAST_APPLIED } from "./managers.ts";
import { managersOf, owns, type Path } from "../objects/managed-fields.ts";

export interface DeployFacts {
  /** A deploy could conflict with what a person has written: see managers.ts. */
  hasFieldsToDisown?: true;
  /** The job has a cronJobRef, and its concurrencyPolicy Forbid is known to come from its author. */
  statesPolicy?: true;
  /** The operator has written spec.retry for the takeover label, and nobody else has written to it. */
  hasOperatorsRetry?: true;
  /** Those labels of the alerts of a reference that anyone but the operator has written. */
  ownLabels?: string[];
}

type CopyWithDeploys = LockedCronJob & { deploys?: DeployFacts };

/** The facts that `deployFacts` has put into the operator's copy. */
export const deploysOf = (owner: CopyWithDeploys | undefined): DeployFacts => owner?.deploys ?? {};

/**
 * The field to add to the operator's copy; empty if there is nothing to keep.
 * @param object with its managedFields
 */
export function deployFacts(object: LockedCronJob): Pick<CopyWithDeploys, "deploys"> {
  const deploys: DeployFacts = present({
    hasFieldsToDisown: hasFieldsToDisown(object) || undefined,
    statesPolicy: statesPolicy(object) || undefined,
    hasOperatorsRetry: hasOperatorsRetry(object) || undefined,
    ownLabels: ownLabelsOf(object),
  });
  return Object.keys(deploys).length === 0 ? {} : { deploys };
}

export const ALERT_LABELS = [SEVERITY_LABEL, RECEIVER_LABEL];

function ownLabelsOf(object: LockedCronJob): string[] | undefined {
  if (object.spec.cronJobRef === undefined) return undefined;
  const others = managersOf(object).filter(({ manager }) => manager !== OPERATOR_MANAGER);
  const own = ALERT_LABELS.filter((name) =>
    others.some((entry) => owns(entry, ["metadata", "labels", name])),
  );
  return own.length === 0 ? undefined : own;
}

/** A field without a manager may be a person's: see managers.ts. */
function hasOperatorsRetry(object: LockedCronJob): boolean {
  if (object.spec.retry === undefined) return false;
  const writers = managersOf(object).filter((entry) => owns(entry, ["spec", "retry"]));
  return writers.length > 0 && writers.every(({ manager }) => manager === OPERATOR_MANAGER);
}

/**
 * Whether the author of a reference has written Forbid.
 * @param object with its managedFields, or a copy that has the answer
 */
export function statesPolicy(object: CopyWithDeploys): boolean {
  const { spec } = object;
  if (spec.cronJobRef === undefined || spec.concurrencyPolicy !== "Forbid") return false;
  if (!hasStoredDefaults(spec) || deploysOf(object).statesPolicy === true) return true;
  return isStated(object, ["spec", "concurrencyPolicy"]);
}

/** A copy that keeps the answer of `statesPolicy` when it loses its managedFields. */
export const withStatedPolicy = <T extends CopyWithDeploys>(object: T): T =>
  statesPolicy(object) ? { ...object, deploys: { ...object.deploys, statesPolicy: true } } : object;

/**
 * Whether the value of a field is known to come from a manifest, and not from the default of the CRD. Only server-side apply owns
 * just what it has sent. `kubectl create`, Helm 3 and client-side apply own the defaults too, but the last one stores its manifest.
 */
function isStated(object: LockedCronJob, path: Path): boolean {
  if (managersOf(object).some((entry) => isApplier(entry) && owns(entry, path))) return true;
  const applied = parseJson(object.metadata.annotations?.[LAST_APPLIED] ?? "{}");
  return fieldAt(applied, path) === fieldAt(object, path);
}
