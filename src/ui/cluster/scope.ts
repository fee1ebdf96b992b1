/** The namespaces that the page shows to a person who may not read all of them. */
import { computed, signal, type ReadonlySignal } from "@preact/signals";
import { view, type View } from "../address.ts";

export interface Scope {
  /** Sorted, and never empty. */
  readonly namespaces: ReadonlySignal<readonly string[]>;
  /** Those that have watches. The others are polled. */
  readonly watched: ReadonlySignal<readonly string[]>;
  /** Whether the person has added it, by name or by following a link. */
  isAdded(namespace: string): boolean;
  add(namespace: string): void;
  remove(namespace: string): void;
  close(): void;
}

/**
 * A watched namespace costs three sockets. All tabs together get about 200, from a browser and from the page's server, and Chromium
 * delays sockets by seconds when many open at once.
 */
export const MOST_WATCHED = 5;

export const isNamespace = (name: string): boolean =>
  /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(name);

/** The namespace of the job that has the whole page. */
export const namespaceOfPage = ({ path: [first, namespace] }: View): string | undefined =>
  first === "jobs" ? namespace : undefined;

/** The namespace of the job, of the chosen run, or of the filter. */
export function namespaceIn(shown: View): string | undefined {
  const { query } = shown;
  const name = namespaceOfPage(shown) ?? query.get("run")?.split("/")[0] ?? query.get("namespace");
  return name !== null && isNamespace(name) ? name : undefined;
}

/**
 * @param owner the browser remembers the added namespaces under this name
 * @param given by the page's server, or by Headlamp
 */
export function openScope(owner: string, given: readonly string[]): Scope {
  const key = `lockedcron-namespace.${owner}`;
  // Each change reads the list again, because another tab may have changed it.
  const stored = (): string[] => (localStorage.getItem(key) ?? "").split(",").filter(isNamespace);
  const added = signal(stored());
  const linked = computed(() => namespaceIn(view.value));
  const show = (name: string | undefined): void => {
    if (name !== undefined) added.value = [...new Set([...added.peek(), name])];
  };
  const namespaces = computed(() => {
    const all = [...new Set([...given, ...added.value])].toSorted();
    return all.length > 0 ? all : ["default"];
  });
  return {
    namespaces,
    watched: computed(() =>
      namespaces.value.filter((name, i) => i < MOST_WATCHED || name === linked.value),
    ),
    isAdded: (name) => added.value.includes(name) && !given.includes(name),
    add(name) {
      show(name);
      localStorage.setItem(key, [...new Set([...stored(), name])].join());
    },
    remove(name) {
      added.value = added.value.filter((one) => one !== name);
      const rest = stored().filter((one) => one !== name);
      localStorage.setItem(key, rest.join());
    },
    // The namespace of a link is not stored, so it stays only until the page is loaded again.
    close: linked.subscribe(show),
  };
}
