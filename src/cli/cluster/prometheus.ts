/** Whether the Prometheus operator uses the chart's monitors and rules. It ignores those that no instance selects, without a word. */
import { undefinedIfGone } from "../../kube/errors.ts";
import type { KubeObject, ResourceType } from "../../kube/index.ts";
import { namespaces, resourceType } from "../../kube/resources.ts";
import type { Named } from "./cluster.ts";
import { changesToMatch, type Labels, type LabelSelector } from "./label-selector.ts";

interface Selectable {
  type: ResourceType;
  /** How the fields of an instance begin that select it. */
  field: "rule" | "serviceMonitor" | "podMonitor";
  /** Its part of `monitoring` in the chart's values. */
  value: string;
}

/** A Prometheus, a PrometheusAgent or a ThanosRuler. Its spec may have passwords, so read only these fields. */
interface Instance extends KubeObject {
  spec?: Partial<Record<`${Selectable["field"]}${"" | "Namespace"}Selector`, LabelSelector>> & {
    enforcedNamespaceLabel?: string;
  };
}

/** It is enough that one of the instances selects one of the objects. */
export interface Purpose {
  objects: readonly Selectable[];
  instances: readonly ResourceType<Instance>[];
  /** Follows "so", if none does. */
  loss: string;
}

const typeOf = (kind: string, plural: string, version = "v1"): ResourceType<never> =>
  resourceType(`monitoring.coreos.com/${version}`, kind, plural);

const PROMETHEUS = typeOf("Prometheus", "prometheuses");

export const METRICS: Purpose = {
  objects: [
    {
      type: typeOf("ServiceMonitor", "servicemonitors"),
      field: "serviceMonitor",
      value: "serviceMonitor",
    },
    { type: typeOf("PodMonitor", "podmonitors"), field: "podMonitor", value: "podMonitor" },
  ],
  instances: [PROMETHEUS, typeOf("PrometheusAgent", "prometheusagents", "v1alpha1")],
  loss: "the metrics are not read",
};

export const ALERTS: Purpose = {
  objects: [
    { type: typeOf("PrometheusRule", "prometheusrules"), field: "rule", value: "prometheusRule" },
  ],
  instances: [PROMETHEUS, typeOf("ThanosRuler", "thanosrulers")],
  loss: "no alert fires",
};

/** The Prometheus of the platform selects namespaces by a label that Red Hat supports only on its own, so that label is no advice. */
const OPENSHIFT = {
  platform: "openshift-monitoring",
  users: "openshift-user-workload-monitoring",
  advice:
    "\n      On OpenShift, turn on user workload monitoring: set enableUserWorkload: true in config.yaml of the ConfigMap openshift-monitoring/cluster-monitoring-config." +
    "\n      Then route the alerts of jobs by job_namespace, because OpenShift overwrites their label namespace.",
} as const;

interface Ours extends Selectable {
  labels: Labels | undefined;
}

/** @throws Error that names the labels, if there are instances and none selects an object with this name */
export async function probeSelection(named: Named, purpose: Purpose): Promise<string> {
  const { client, namespace, name } = named;
  const ours: Ours[] = [];
  for (const one of purpose.objects) {
    const object = await undefinedIfGone(client.get(one.type, { namespace, name }));
    if (object !== undefined) ours.push({ ...one, labels: object.metadata.labels });
  }
  if (ours.length === 0)
    return `not checked, because there is no ${kindsOf(purpose.objects.map(({ type }) => type))} ${namespace}/${name}`;
  const { metadata: home } = await client.get(namespaces, { name: namespace });
  const advice: string[] = [];
  const places = new Set<string | undefined>();
  for (const type of purpose.instances) {
    const { items = [] } = (await undefinedIfGone(client.list(type))) ?? {};
    for (const instance of items) {
      const title = `${type.kind} ${instance.metadata.namespace}/${instance.metadata.name}`;
      places.add(instance.metadata.namespace);
      for (const one of ours) {
        const changes = changesToSelect(instance, one, home);
        if (changes.length === 0)
          return `${title} selects ${one.type.kind} ${name}${routingOf(instance, one)}`;
        if (instance.metadata.namespace === OPENSHIFT.platform) continue;
        advice.push(`\n      For ${title}: ${changes.join("; ")}.`);
      }
    }
  }
  if (places.has(OPENSHIFT.platform) && !places.has(OPENSHIFT.users)) advice.push(OPENSHIFT.advice);
  if (advice.length === 0)
    return `not checked, because the cluster has no ${kindsOf(purpose.instances)}`;
  const what = `${kindsOf(ours.map(({ type }) => type))} ${namespace}/${name}`;
  throw new Error(`no Prometheus selects ${what}, so ${purpose.loss}.${advice.join("")}`);
}

/** Such an instance gives each alert the namespace of the rule, so a route by `namespace` no longer finds the owner of a job. */
const routingOf = ({ spec }: Instance, { field }: Ours): string =>
  field === "rule" && spec?.enforcedNamespaceLabel === "namespace"
    ? ". It overwrites the label namespace, so route the alerts of jobs by job_namespace"
    : "";

const kindsOf = (types: readonly ResourceType[]): string =>
  types.map(({ kind }) => kind).join(" or ");

/** An empty selector matches everything. An absent one matches no object, and of the namespaces only the instance's own. */
function changesToSelect(
  { metadata, spec = {} }: Instance,
  { field, value, labels }: Ours,
  home: KubeObject["metadata"],
): string[] {
  const [ofObjects, ofNamespaces] = [spec[`${field}Selector`], spec[`${field}NamespaceSelector`]];
  const forObject = ofObjects
    ? changesToMatch(ofObjects, labels).map(
        (change) => `in the chart's value monitoring.${value}.labels, ${change}`,
      )
    : [`set its ${field}Selector, without which it selects nothing`];
  if (ofNamespaces) {
    const changes = changesToMatch(ofNamespaces, home.labels);
    // The API server sets this label itself.
    if (!changes.some((change) => change.includes(" kubernetes.io/metadata.name")))
      return [...forObject, ...changes.map((change) => `on the namespace ${home.name}, ${change}`)];
  } else if (metadata.namespace === home.name) return forObject;
  return [...forObject, `let its ${field}NamespaceSelector match the namespace ${home.name}`];
}
