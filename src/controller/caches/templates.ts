/** How a replica keeps Job templates (docs/design/operator.md#memory): a small one as text, of a large one only its size and a few facts. */
import type { JobTemplate, LockedCronJob } from "../../api/types.ts";
import { hash32 } from "../../base/hash.ts";
import { valueAt } from "../../base/is-record.ts";
import { templateFactsOf, type TemplateFacts } from "../../domain/conflicts/template.ts";
import { templateHash } from "../../domain/job/build.ts";
import { MAX_TEMPLATE } from "../../domain/job/job.ts";
import type { Provided, Provider } from "../../domain/job/provider.ts";
import { VARIABLES, variablesIn } from "../../domain/objects/variables.ts";
import { KubeError, noAnswer, undefinedIfGone } from "../../kube/errors.ts";
import { resources } from "../../kube/kinds.ts";
import type { KubeClient } from "../../kube/verbs.ts";

/** Characters of JSON. A longer template is read from the API server for each Job. */
const MAX_KEPT_TEMPLATE = 16_384;
/** No PriorityClass has a longer name. */
const MAX_CLASS_NAME = 253;

/** Stands for a template that is not kept. `hash` is that of its whole spec. */
interface Omitted {
  length: number;
  hash: number;
  templateHash: string;
  facts: TemplateFacts | undefined;
  priorityClass: string | undefined;
}

const TEMPLATE = Symbol("jobTemplate as JSON");

const templateIn = (spec: object): string | Omitted | undefined =>
  (spec as { [TEMPLATE]?: string | Omitted })[TEMPLATE];

/** Where all specs have their getter: a getter on each object needs three times the memory. */
const PACKED: object = {
  /** @throws KubeError as the API server does for what is too large */
  get jobTemplate(): JobTemplate | undefined {
    const template = templateIn(this);
    if (template === undefined) return undefined;
    if (template.length > MAX_TEMPLATE) {
      const message = `spec.jobTemplate has ${template.length} characters as JSON, and may have ${MAX_TEMPLATE}. Move data to a ConfigMap`;
      const reason = "RequestEntityTooLarge";
      throw new KubeError({ status: 413, reason, message, outcome: "rejected" });
    }
    if (typeof template !== "string") throw new Error("call withTemplate before a Job is built");
    return JSON.parse(template) as JobTemplate;
  },
};

const holding = <S extends object>(spec: S, template: string | Omitted | undefined): S =>
  Object.assign(Object.create(PACKED) as S, spec, {
    [TEMPLATE]: template,
    [VARIABLES]: typeof template === "string" ? variablesIn(template) : template?.facts?.variables,
  });

/** A copy of the result has no template, so that copying does not parse it. */
export function packed<S extends { jobTemplate?: JobTemplate }>({ jobTemplate, ...spec }: S): S {
  const text = JSON.stringify(jobTemplate) as string | undefined;
  if (text === undefined || text.length <= MAX_KEPT_TEMPLATE) return holding(spec as S, text);
  const facts = jobTemplate && templateFactsOf(jobTemplate);
  const [hash, priorityClass] = [hashOf(spec, text), priorityClassIn(jobTemplate)];
  return holding(spec as S, {
    length: text.length,
    hash,
    templateHash: templateHash(text),
    facts,
    priorityClass,
  });
}

/** Characters of JSON, also of a template that is not kept. */
export const templateLength = (spec: object): number => templateIn(spec)?.length ?? 0;

/** Also of a template that is not kept. undefined: the spec has none. */
export function keptTemplateFacts(spec: LockedCronJob["spec"]): TemplateFacts | undefined {
  const kept = templateIn(spec);
  if (typeof kept === "object") return kept.facts;
  const { jobTemplate } = spec;
  return jobTemplate && templateFactsOf(jobTemplate);
}

/** What a Job of this spec would have as its `templateHash`. undefined: the template is not known. */
export function keptTemplateHash(spec: object = {}): string | undefined {
  const kept = templateIn(spec);
  return typeof kept === "string" ? templateHash(kept) : kept?.templateHash;
}

/** Also of a template that is not kept. One that names no class is not parsed. */
export function priorityClassOf(spec: LockedCronJob["spec"]): string | undefined {
  const kept = templateIn(spec);
  if (typeof kept === "object") return kept.priorityClass;
  return kept?.includes("priorityClassName") ? priorityClassIn(spec.jobTemplate) : undefined;
}

function priorityClassIn(template: JobTemplate | undefined): string | undefined {
  const name = valueAt(template, "spec.template.spec.priorityClassName");
  return typeof name === "string" && name !== "" && name.length <= MAX_CLASS_NAME
    ? name
    : undefined;
}

/** @param source a spec that is kept already. Its template is not parsed */
export const withTemplateOf = (
  source: object,
  spec: LockedCronJob["spec"],
): LockedCronJob["spec"] => holding(spec, templateIn(source));

const hashOf = (spec: object, template: string | undefined): number =>
  hash32(`${JSON.stringify(spec)} ${template}`);

/** The same for equal specs, also in other clusters. */
export function specHash(spec: LockedCronJob["spec"]): number {
  const template = templateIn(spec);
  if (typeof template !== "object") return hashOf(spec, template);
  return spec.cronJobRef === undefined ? template.hash : hashOf(spec, String(template.hash));
}

type Templated = NonNullable<Provider["object"]> & Pick<Provided, "provider">;

/**
 * The object with a template that can be read. After an edit that the watch has not reported yet, it is the new one.
 * @throws KubeError that counts as no answer, while the template cannot be read
 */
export async function withTemplate<T extends Templated>(
  client: Pick<KubeClient, "get">,
  object: T,
): Promise<T> {
  const template = templateIn(object.spec);
  if (typeof template !== "object" || template.length > MAX_TEMPLATE) return object;
  const from: Templated = object.provider?.object ?? object;
  const { namespace, name, uid } = from.metadata;
  const [key, how] = [{ namespace, name }, { priority: "high" } as const];
  const live = await undefinedIfGone<Templated>(
    from.kind === "CronJob"
      ? client.get(resources.cronJobs, key, how)
      : client.get(resources.lockedCronJobs, key, how),
  );
  if (live?.metadata.uid !== uid || live.spec.jobTemplate === undefined) {
    throw noAnswer("Aborted", `${from.kind} ${name} has lost its template`, "rejected");
  }
  return { ...object, spec: holding(object.spec, JSON.stringify(live.spec.jobTemplate)) };
}
