/** A person who may not read all namespaces looks at one of them. */
import { useLayoutEffect } from "preact/hooks";
import { readAddress, to, view, type View } from "../address.ts";

export interface Choices {
  /** The browser remembers the last choice under this name. */
  cluster: string;
  /** The person may also type another namespace. */
  suggested: readonly string[];
}

const keyOf = (cluster: string): string => `lockedcron-namespace.${cluster}`;

/** A person must not take one namespace for all of theirs. The field suggests the rest. */
const MOST_BUTTONS = 4;

const NAME = "[a-z0-9\\-]{1,63}";

/** The namespace in the address of a job. */
const linkedIn = ({ path: [first, namespace = ""] }: View): string | undefined =>
  first === "jobs" && new RegExp(`^${NAME}$`).test(namespace) ? namespace : undefined;

/** The namespace of a shared address goes first, then the last choice. */
export const firstNamespace = ({ cluster, suggested }: Choices): string =>
  linkedIn(view.peek()) ?? localStorage.getItem(keyOf(cluster)) ?? suggested[0] ?? "default";

interface Props extends Choices {
  namespace: string;
  /** Also called when the address changes to a job of another namespace. */
  onChoose(namespace: string): void;
}

export function NamespaceChooser({ cluster, suggested, namespace, onChoose }: Props) {
  const linked = linkedIn(view.value);
  useLayoutEffect(() => {
    // onChoose may render the page anew, which must not happen within this rendering.
    if (linked !== undefined && linked !== namespace) queueMicrotask(() => onChoose(linked));
  }, [linked, namespace, onChoose]);
  const choose = (name: string): void => {
    localStorage.setItem(keyOf(cluster), name);
    if (linked !== undefined && linked !== name) {
      location.hash = to([]);
      readAddress();
    }
    onChoose(name);
  };
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    choose(new FormData(event.target as HTMLFormElement).get("namespace") as string);
  };
  const others = [...new Set(suggested)].filter((name) => name !== namespace);
  return (
    <form class="chooser" key={namespace} onSubmit={submit}>
      <label>
        Namespace
        <input
          name="namespace"
          list="namespaces"
          defaultValue={namespace}
          autocapitalize="none"
          required
          pattern={NAME}
        />
      </label>
      <datalist id="namespaces">
        {[...new Set(suggested)].map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
      <button type="submit">Show</button>
      {others.length > 0 && <span class="quiet">You also have</span>}
      {others.slice(0, MOST_BUTTONS).map((name) => (
        <button key={name} type="button" onClick={() => choose(name)}>
          {name}
        </button>
      ))}
      {others.length > MOST_BUTTONS && (
        <span class="quiet">and {others.length - MOST_BUTTONS} more</span>
      )}
    </form>
  );
}
