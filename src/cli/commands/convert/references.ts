/**
 * Places outside of a CronJob that name its kind. Those of Kustomize are rewritten: it passes over a patch whose target matches
 * nothing, and says no word. All others are named.
 */
import { KIND } from "../../../api/names.ts";
import { isRecord } from "../../../base/is-record.ts";
import { quote } from "../../framework/command.ts";
import type { Path } from "../../manifests/manifests.ts";
import { OTHER_DEFAULT, type Fields } from "./kinds.ts";
import { operationNotes } from "./overlays.ts";

export interface Type {
  apiVersion: string;
  kind: string;
}

export interface Context {
  from: Type;
  to: Type;
  say(path: Path, message: string): void;
  /** Converts YAML that is the text of a field. */
  inline(text: string, path: Path): string;
}

/** A kustomization and the files that it names may have no kind. Those of other programs, such as Helm, must not pass for them. */
export function isOfKustomize(value: unknown): boolean {
  // A JSON patch, or replacements.
  if (Array.isArray(value)) {
    return value.every((item) => isRecord(item) && ("op" in item || "targets" in item));
  }
  if (!isRecord(value)) return false;
  const { apiVersion, kind } = value;
  if (typeof apiVersion === "string") {
    return apiVersion === "builtin" || apiVersion.startsWith("kustomize.config.k8s.io/");
  }
  return kind === "Kustomization" || Object.keys(value).every((name) => KUSTOMIZE_FIELDS.has(name));
}

const OWN_SCHEMA = `Kustomize uses only one schema. Unless this one describes a ${KIND}, a patch replaces its lists as a whole. Add the definitions of examples/kustomize/openapi.json`;
const INLINE = new Set(["patch", "patches", "patchesStrategicMerge", "transformers", "jsonOp"]);
const SELECTORS = new Set(["source", "select", "reject", "objref", "nameReference"]);
const KUSTOMIZE_FIELDS = new Set(
  [
    "bases buildMetadata commonAnnotations commonLabels components configMapGenerator configurations crds",
    "generatorOptions generators helmCharts helmGlobals images imageTags labels namePrefix nameSuffix namespace",
    "openapi patches patchesJson6902 patchesStrategicMerge replacements replicas resources secretGenerator",
    "sortOptions transformers validators vars",
    // Of a configuration, and of a replacement.
    "nameReference templateLabels varReference source sourceValue targets",
  ].flatMap((names) => names.split(" ")),
);

/** What is unchanged is the same object as before. */
function mapped(
  value: unknown,
  change: (part: unknown, step: string | number) => unknown,
): unknown {
  if (Array.isArray(value)) {
    const items = value.map((item, i) => change(item, i));
    return items.every((item, i) => item === value[i]) ? value : items;
  }
  if (!isRecord(value)) return value;
  const fields = Object.entries(value).map(([name, part]) => [name, change(part, name)] as const);
  return fields.every(([name, part]) => part === value[name]) ? value : Object.fromEntries(fields);
}

/** @param value a document for which `isOfKustomize` holds */
export function retargeted(value: unknown, path: Path, context: Context): unknown {
  const field = String(path.findLast((step) => typeof step === "string"));
  if (typeof value === "string") {
    const isInline = INLINE.has(field) && /[\n{]/.test(value);
    return isInline ? context.inline(value, path) : value;
  }
  if (isRecord(value) && typeof value.op === "string") {
    checkOperation(value, path, context);
    return value;
  }
  if (isRecord(value) && field === "target") return widened(value, path, context);
  if (isRecord(value) && path.length === 1 && field === "openapi" && context.to.kind === KIND) {
    context.say(path, OWN_SCHEMA);
  }
  // Names and values of these are free text.
  if (
    ["pairs", "metadata", "helmCharts", "configMapGenerator", "secretGenerator"].includes(field)
  ) {
    nameReferences(value, path, context);
    return value;
  }
  const inner = mapped(value, (part, step) => retargeted(part, [...path, step], context));
  const isSelector = isRecord(inner) && (SELECTORS.has(field) || "path" in inner);
  return isSelector ? exchanged(inner, path, context) : inner;
}

function checkOperation(operation: Fields, path: Path, context: Context): void {
  const { op, path: field, value } = operation;
  const { from, to } = context;
  if (op === "remove" && field === "/spec/concurrencyPolicy") context.say(path, OTHER_DEFAULT);
  if (op !== "remove" && field === "/spec" && isRecord(value) && "jobTemplate" in value) {
    if (!value.concurrencyPolicy) context.say(path, OTHER_DEFAULT);
  }
  if (to.kind === KIND && (op === "add" || op === "replace")) {
    for (const note of operationNotes(String(field), value)) context.say(path, note);
  }
  const isKind = field === "/kind" && value === from.kind;
  if (isKind || (field === "/apiVersion" && String(value).startsWith(`${gvkOf(from).group}/`))) {
    context.say(path, `names ${quote(value)}, and stays as it is. Check it for a ${to.kind}`);
  }
}

const GVK = ["group", "version", "kind"] as const;
type Gvk = Record<(typeof GVK)[number], string>;

function gvkOf({ apiVersion, kind }: Type): Gvk {
  const [group = "", version = ""] = apiVersion.split("/");
  return { group, version, kind };
}

function matches(pattern: unknown, text: string): boolean {
  if (typeof pattern !== "string" || pattern === "") return true;
  try {
    return new RegExp(`^(?:${pattern})$`).test(text);
  } catch {
    // A form that only Go knows, such as (?i).
    return pattern.toLowerCase().includes(text.toLowerCase());
  }
}

/** The target of a patch has regular expressions. It selects both kinds from now on, so it also fits a job that is not converted yet. */
function widened(target: Fields, path: Path, context: Context): Fields {
  const [from, to] = [gvkOf(context.from), gvkOf(context.to)];
  const isSelected = matches(target.kind, from.kind) && matches(target.group, from.group);
  const narrow = GVK.filter((name) => !matches(target[name], to[name]));
  if (!isSelected || narrow.length === 0) return target;
  // Without a kind, a wider group or version could select objects that it did not select before.
  const isOnlyJobs = !matches(target.kind, "Other") || !matches(target.group, to.group);
  const wouldGrow = to.group === "batch" && matches(target.kind, "Job");
  if (!isOnlyJobs || wouldGrow) {
    context.say(path, `may select a ${from.kind}, but no ${to.kind}. Add a patch for that kind`);
    return target;
  }
  context.say(path, `now selects ${from.kind}s and ${to.kind}s`);
  const wider = narrow.map((name) => [name, `${String(target[name])}|${to[name]}`] as const);
  return { ...target, ...Object.fromEntries(wider) };
}

/** Replacements, vars and field specs name exactly one kind. */
function exchanged(selector: Fields, path: Path, context: Context): Fields {
  const [from, to] = [gvkOf(context.from), gvkOf(context.to)];
  const { kind, apiVersion } = selector;
  const group = selector.group ?? (typeof apiVersion === "string" ? apiVersion.split("/")[0] : "");
  if (group && group !== from.group) return selector;
  if (kind !== from.kind) {
    const isPattern = typeof kind === "string" && kind !== "" && matches(kind, from.kind);
    const byType = Boolean(group) || selector.version === from.version;
    if (isPattern ? !matches(kind, to.kind) : !kind && byType) {
      context.say(path, `may select a ${from.kind}, but no ${to.kind}. Add an entry for that kind`);
    }
    return selector;
  }
  context.say(path, `now selects ${to.kind}s, and no ${from.kind} that is not converted`);
  const fields = Object.entries({ ...to, apiVersion: context.to.apiVersion });
  return { ...selector, ...Object.fromEntries(fields.filter(([name]) => selector[name])) };
}

/** In objects of other programs: a template with CronJobs in it, an autoscaler, a policy, patches of Flux or Argo CD. */
export function nameReferences(value: unknown, path: Path, context: Context): void {
  const { from, to, say } = context;
  if (typeof value === "string") {
    const isManifest = new RegExp(`\\bkind["']?: *["']?${from.kind}\\b`).test(value);
    if (isManifest) say(path, `has a ${from.kind} in its text, which is not converted`);
    else if (
      value === from.kind &&
      /^kinds?$/.test(String(path.findLast((step) => typeof step === "string")))
    ) {
      say(path, `names a ${from.kind}, and stays as it is. Change it if it means a ${to.kind} now`);
    }
    return;
  }
  mapped(value, (part, step) => {
    // The cluster writes these.
    const isWritten = step === "status" || step === "ownerReferences" || step === "annotations";
    if (!isWritten) nameReferences(part, [...path, step], context);
    return part;
  });
}
