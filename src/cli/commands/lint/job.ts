/**
 * What the API server refuses in the Job that the operator makes of the template, beyond the schema. Only what each supported version
 * of Kubernetes refuses is here. test/crd/lint.test.ts asks a real one.
 */
import { isRecord } from "../../../base/is-record.ts";
import { MAX_TEMPLATE } from "../../../domain/job/job.ts";
import type { Path } from "../../manifests/manifests.ts";
import { annotations, between, form, invalid, labelKey, labels } from "./forms.ts";
import { objectName, oneOf, optional, shortName, type Check } from "./forms.ts";
import * as pod from "./pod.ts";
import { MAX_INT32, type Report } from "./schema.ts";

const id = between(0, MAX_INT32);
const filled = form(/./s, Infinity, "must not be empty");
const dataKey = form(/^[-\w.]+$/, 253, 'must have only letters, digits, "-", "_" and "."');
const below = form(/^(?!\/|(.*\/)?\.\.(\/|$))/s, Infinity, 'must be a relative path without ".."');
const mode: Check<number> = (value, path, error) => {
  if (value >= 0 && value <= 0o777) return;
  error(path, invalid(value, "must be 0 to 511. For an octal mode, write a 0 first, as in 0644"));
};

interface JobSpec {
  completionMode?: string;
  completions?: number;
  parallelism?: number;
  backoffLimitPerIndex?: number;
  maxFailedIndexes?: number;
  successPolicy?: object;
  podFailurePolicy?: object;
  podReplacementPolicy?: string;
}

const job: Check<JobSpec> = (spec, path, error) => {
  const isIndexed = spec.completionMode === "Indexed";
  // Without both numbers, each of them is 1.
  if (isIndexed && spec.completions === undefined && spec.parallelism !== undefined) {
    error([...path, "completions"], "Required value: completionMode Indexed needs it");
  }
  for (const name of ["backoffLimitPerIndex", "maxFailedIndexes", "successPolicy"] as const) {
    if (isIndexed || spec[name] === undefined) continue;
    error([...path, name], "Forbidden: works only with completionMode Indexed");
  }
  if (spec.maxFailedIndexes !== undefined && spec.backoffLimitPerIndex === undefined) {
    error([...path, "backoffLimitPerIndex"], "Required value: maxFailedIndexes needs it");
  }
  const policies = spec.podFailurePolicy ? ["Failed"] : ["Failed", "TerminatingOrFailed"];
  oneOf(...policies)(spec.podReplacementPolicy ?? "", [...path, "podReplacementPolicy"], error);
};

const exitCodes: Check<{ operator: string; values: number[] }> = (rule, path, error) => {
  const { operator, values } = rule;
  oneOf("In", "NotIn")(operator, [...path, "operator"], error);
  const wrong = (why: string): void => error([...path, "values"], invalid(values, why));
  if (values.length === 0) wrong("must have an exit code");
  if (operator === "In" && values.includes(0)) wrong("must not have 0 with the operator In");
  if (values.some((code, i) => code < (values[i - 1] ?? code))) wrong("must be in rising order");
};

/** By the last names of a path, without the numbers of items. `containers` also stands for `initContainers`. */
const CHECKS = new Map<string, Check<never>>(
  Object.entries({
    "jobTemplate.spec": job,
    "spec.completionMode": oneOf("Indexed", "NonIndexed"),
    "podFailurePolicy.rules": pod.exactlyOne("onExitCodes", "onPodConditions"),
    "podFailurePolicy.rules.action": oneOf("Count", "FailIndex", "FailJob", "Ignore"),
    onExitCodes: exitCodes,
    "metadata.labels": labels,
    "metadata.annotations": annotations,
    matchLabels: labels,
    "template.spec": pod.spec,
    "template.spec.activeDeadlineSeconds": between(1, MAX_INT32),
    "spec.dnsPolicy": oneOf("ClusterFirst", "ClusterFirstWithHostNet", "Default", "None"),
    "spec.hostname": optional(shortName),
    "spec.subdomain": optional(shortName),
    "spec.nodeName": optional(objectName),
    "spec.nodeSelector": labels,
    "spec.priorityClassName": optional(objectName),
    "spec.runtimeClassName": objectName,
    "spec.serviceAccountName": optional(objectName),
    "spec.preemptionPolicy": oneOf("Never", "PreemptLowerPriority"),
    tolerations: pod.toleration,
    "tolerations.key": optional(labelKey),
    "tolerations.effect": oneOf("NoExecute", "NoSchedule", "PreferNoSchedule"),
    // Lt and Gt depend on a feature gate.
    "tolerations.operator": oneOf("Equal", "Exists", "Gt", "Lt"),
    matchExpressions: pod.expression,
    "matchExpressions.key": labelKey,
    runAsUser: id,
    runAsGroup: id,
    fsGroup: id,
    supplementalGroups: id,
    fsGroupChangePolicy: oneOf("Always", "OnRootMismatch"),
    "seccompProfile.type": oneOf("Localhost", "RuntimeDefault", "Unconfined"),
    volumes: pod.volume,
    "volumes.name": shortName,
    "volumes.configMap": pod.needs("name"),
    "volumes.secret": pod.needs("secretName"),
    "persistentVolumeClaim.claimName": filled,
    "hostPath.path": filled,
    "items.path": below,
    "items.mode": mode,
    defaultMode: mode,
    "containers.name": shortName,
    "containers.image": filled,
    "containers.imagePullPolicy": oneOf("Always", "IfNotPresent", "Never"),
    "containers.terminationMessagePolicy": oneOf("FallbackToLogsOnError", "File"),
    "containers.resources": pod.resources,
    "containers.securityContext": pod.privileges,
    livenessProbe: pod.probe,
    readinessProbe: pod.probe,
    startupProbe: pod.probe,
    "ports.containerPort": between(1, 65_535),
    "ports.hostPort": between(0, 65_535),
    "ports.protocol": oneOf("SCTP", "TCP", "UDP"),
    "ports.name": optional(
      form(
        /^(?=.*[a-z])[a-z0-9]+(-[a-z0-9]+)*$/,
        15,
        'must have a lower case letter, and else only digits and single "-" in the middle',
      ),
    ),
    env: pod.variable,
    "env.name": form(/^[ -<>-~]+$/, Infinity, 'must have only printable ASCII, and no "="'),
    "valueFrom.fieldRef.fieldPath": pod.fieldPath,
    envFrom: pod.exactlyOne("configMapRef", "secretRef"),
    "envFrom.configMapRef": pod.needs("name"),
    "envFrom.secretRef": pod.needs("name"),
    configMapKeyRef: pod.keyReference,
    "configMapKeyRef.key": dataKey,
    secretKeyRef: pod.keyReference,
    "secretKeyRef.key": dataKey,
    "volumeMounts.mountPath": filled,
    "volumeMounts.subPath": below,
    "volumeMounts.mountPropagation": oneOf("Bidirectional", "HostToContainer", "None"),
  }),
);

/** Users choose the names in these. */
const FREE = new Set(
  "labels annotations matchLabels nodeSelector limits requests overhead volumeAttributes options".split(
    " ",
  ),
);

/** Only for a template whose fields have the right types, and are not null. */
export function checkJob(template: object, error: Report): void {
  const path = ["spec", "jobTemplate"];
  const size = JSON.stringify(template).length;
  if (size > MAX_TEMPLATE) {
    error(
      path,
      `Too long: has ${size} characters as JSON, and may have ${MAX_TEMPLATE}. Move data to a ConfigMap`,
    );
  }
  visit(template, path, ["jobTemplate"], error);
}

function visit(value: unknown, path: Path, names: readonly string[], error: Report): void {
  if (Array.isArray(value)) {
    for (const [i, item] of value.entries()) visit(item, [...path, i], names, error);
    return;
  }
  for (const i of names.keys()) CHECKS.get(names.slice(i).join("."))?.(value as never, path, error);
  if (!isRecord(value) || FREE.has(names.at(-1) ?? "")) return;
  for (const [name, field] of Object.entries(value)) {
    const last = [...names.slice(-2), name === "initContainers" ? "containers" : name];
    visit(field, [...path, name], last, error);
  }
}
