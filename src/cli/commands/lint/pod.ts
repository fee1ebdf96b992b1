/** The rules of Kubernetes between the fields of a pod. job.ts says where each of them applies. */
import { quote } from "../../framework/command.ts";
import { form, invalid, labelValue, objectName, oneOf, type Check } from "./forms.ts";

type Fields = Readonly<Record<string, unknown>>;

const isSet = (value: unknown): boolean =>
  Array.isArray(value) ? value.length > 0 : value !== undefined;

export function exactlyOne(...names: string[]): Check<Fields> {
  return (fields, path, error) => {
    if (names.filter((name) => isSet(fields[name])).length === 1) return;
    error(path, `Invalid value: must have exactly one of ${names.join(", ")}`);
  };
}

export function needs(name: string): Check<Fields> {
  return (fields, path, error) => {
    if (!fields[name]) error([...path, name], "Required value");
  };
}

const PROBES = ["lifecycle", "livenessProbe", "readinessProbe", "startupProbe"] as const;

interface Container extends Partial<Record<(typeof PROBES)[number], object>> {
  name: string;
  restartPolicy?: string;
  volumeMounts?: { name: string }[];
}

interface Pod {
  containers: Container[];
  initContainers?: Container[];
  volumes?: { name: string }[];
  dnsPolicy?: string;
  dnsConfig?: { nameservers?: string[] };
}

export const spec: Check<Pod> = (pod, path, error) => {
  const volumes = new Set(pod.volumes?.map(({ name }) => name));
  for (const list of ["containers", "initContainers"] as const) {
    for (const [i, { volumeMounts = [] }] of (pod[list] ?? []).entries()) {
      for (const [j, { name }] of volumeMounts.entries()) {
        if (volumes.has(name)) continue;
        const message = `Not found: ${quote(name)}. Add it to the volumes of the pod`;
        error([...path, list, i, "volumeMounts", j, "name"], message);
      }
    }
  }
  const names = new Set(pod.containers.map(({ name }) => name));
  for (const [i, init] of (pod.initContainers ?? []).entries()) {
    const here = [...path, "initContainers", i];
    if (names.has(init.name)) error([...here, "name"], `Duplicate value: ${quote(init.name)}`);
    for (const name of PROBES) {
      if (init[name] === undefined || init.restartPolicy === "Always") continue;
      error([...here, name], "Forbidden: an init container needs restartPolicy Always for it");
    }
  }
  if (pod.dnsPolicy === "None" && !isSet(pod.dnsConfig?.nameservers)) {
    error([...path, "dnsConfig"], "Required value: dnsPolicy None needs nameservers");
  }
};

/** Without a source, it is an emptyDir. */
export const volume: Check<Fields> = (fields, path, error) => {
  const sources = Object.keys(fields).filter((name) => name !== "name");
  if (sources.length > 1) error(path, `Forbidden: has ${sources.join(" and ")}. Keep one of them`);
};

export const probe = exactlyOne("exec", "grpc", "httpGet", "tcpSocket");

export const variable: Check<{ value?: string; valueFrom?: Fields }> = (env, path, error) => {
  if (env.valueFrom === undefined) return;
  const here = [...path, "valueFrom"];
  if (env.value) error(here, "Forbidden: cannot be set together with value");
  const sources = ["configMapKeyRef", "fieldRef", "fileKeyRef", "resourceFieldRef", "secretKeyRef"];
  exactlyOne(...sources)(env.valueFrom, here, error);
};

export const keyReference: Check<{ name?: string }> = ({ name = "" }, path, error) =>
  objectName(name, [...path, "name"], error);

export const fieldPath = form(
  /^(metadata\.(name|namespace|uid|(labels|annotations)\['.+'\])|spec\.(host|nodeName|serviceAccountName)|status\.(host|pod)IPs?)$/,
  Infinity,
  "must be a field that a variable can have, such as metadata.name, metadata.labels['app'] or status.podIP",
);

interface Toleration {
  key?: string;
  operator?: string;
  value?: string;
  effect?: string;
  tolerationSeconds?: number;
}

export const toleration: Check<Toleration> = (one, path, error) => {
  const { key, operator = "", value = "", effect = "" } = one;
  if (!key && operator !== "Exists") {
    error([...path, "operator"], invalid(operator, "must be Exists when there is no key"));
  }
  if (operator === "Exists" && value !== "") {
    error([...path, "value"], invalid(value, "must be empty with the operator Exists"));
  } else if (operator === "" || operator === "Equal") labelValue(value, [...path, "value"], error);
  if (one.tolerationSeconds !== undefined && effect !== "NoExecute") {
    error([...path, "effect"], invalid(effect, "must be NoExecute with tolerationSeconds"));
  }
};

export const expression: Check<{ operator: string; values?: string[] }> = (one, path, error) => {
  const { operator, values } = one;
  const ofNodes = path.includes("nodeAffinity") ? ["Gt", "Lt"] : [];
  const operators = oneOf("DoesNotExist", "Exists", "In", "NotIn", ...ofNodes);
  operators(operator, [...path, "operator"], error);
  if (["In", "NotIn"].includes(operator) && !isSet(values)) {
    error([...path, "values"], `Required value: the operator ${operator} needs it`);
  }
  if (["Exists", "DoesNotExist"].includes(operator) && isSet(values)) {
    error([...path, "values"], `Forbidden: the operator ${operator} takes no values`);
  }
};

export const privileges: Check<Fields> = (context, path, error) => {
  if (context.privileged !== true || context.allowPrivilegeEscalation !== false) return;
  error(
    [...path, "privileged"],
    "Forbidden: cannot be true when allowPrivilegeEscalation is false",
  );
};

type Amounts = Readonly<Record<string, string | number>>;

const resourceName = form(
  /^(cpu|memory|ephemeral-storage|hugepages-.+|.+\/.+)$/,
  317,
  "must be cpu, memory, ephemeral-storage, hugepages-SIZE, or a name with a domain",
);

export const resources: Check<{ limits?: Amounts; requests?: Amounts }> = (all, path, error) => {
  const { limits = {}, requests = {} } = all;
  for (const [list, amounts] of Object.entries({ limits, requests })) {
    for (const [name, amount] of Object.entries(amounts)) {
      const here = [...path, list, name];
      resourceName(name, here, error);
      if (thousandthsOf(amount) < 0) error(here, invalid(amount, "must not be negative"));
    }
  }
  for (const [name, request] of Object.entries(requests)) {
    const limit = limits[name];
    if (limit === undefined || !(thousandthsOf(request) > thousandthsOf(limit))) continue;
    const why = `must not be more than the limit ${quote(limit)}`;
    error([...path, "requests", name], invalid(request, why));
  }
};

/** A quantity such as `500m` or `1.5Gi`. NaN where it has no digit. */
function thousandthsOf(quantity: string | number): number {
  const [, digits, unit = "", isBinary] =
    /^(.*?)([numkKMGTPE]?)(i?)$/.exec(String(quantity).trim()) ?? [];
  const power = unit === "" ? 0 : "num kMGTPE".indexOf(unit === "K" ? "k" : unit) - 3;
  const exact = Number(digits) * (isBinary ? 1_024 : 1_000) ** power * 1_000;
  // Fewer digits, so that 0.07 and 70m are the same.
  return Math.ceil(Number(exact.toPrecision(14)));
}
