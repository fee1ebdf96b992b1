/** The selectors of lists and watches, as far as the operator uses them. */
import type { Selection } from "../../../src/kube/verbs.ts";
import type { Stored } from "./api-server.ts";

type Match = (object: Stored) => boolean;

const TERM = /(!?)([\w./-]+)(?:(!?=)([^,]*)| in \(([^)]*)\))?/g;

function termsOf(selector: string, read: (name: string) => (object: Stored) => unknown): Match[] {
  return [...selector.matchAll(TERM)].map(([, not, name, operator, value, set]): Match => {
    const of = read(name!);
    const values: unknown[] | undefined = set?.split(",");
    if (values !== undefined) return (object) => values.includes(of(object));
    if (operator === undefined) return (object) => (of(object) === undefined) === (not === "!");
    return (object) => (of(object) === value) === (operator === "=");
  });
}

const label = (name: string) => (object: Stored) => object.metadata.labels?.[name];

function field(name: string) {
  const path = name.split(".");
  return (object: Stored) =>
    path.reduce<unknown>((part, step) => (part as Record<string, unknown>)?.[step], object);
}

/** Each watch opens again once a minute, with the same selectors. */
const ofWatches = new Map<string, Match>();

export function matchOfWatch(selection: Selection): Match {
  const key = `${selection.namespace} ${selection.labelSelector} ${selection.fieldSelector}`;
  if (!ofWatches.has(key)) ofWatches.set(key, matchOf(selection));
  return ofWatches.get(key)!;
}

export function matchOf({ namespace, labelSelector = "", fieldSelector = "" }: Selection): Match {
  const terms = [...termsOf(labelSelector, label), ...termsOf(fieldSelector, field)];
  return (object) =>
    (namespace === undefined || object.metadata.namespace === namespace) &&
    terms.every((term) => term(object));
}
