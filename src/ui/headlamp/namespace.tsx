/** In Headlamp, a person who may not read all namespaces looks at one of them. */
import { valueAt } from "../../base/is-record.ts";
import { view } from "../address.ts";

const keyOf = (cluster: string): string => `lockedcron-namespace.${cluster}`;

/** What the person has set under Settings, Cluster: the allowed namespaces, and the default one. */
function namespacesInSettings(cluster: string): string[] {
  try {
    const settings: unknown = JSON.parse(
      localStorage.getItem(`cluster_settings.${cluster}`) ?? "{}",
    );
    return [valueAt(settings, "allowedNamespaces"), valueAt(settings, "defaultNamespace")]
      .flat()
      .filter((name): name is string => typeof name === "string" && name !== "");
  } catch {
    return [];
  }
}

/** That of a shared address goes first, then the last choice. */
export function firstNamespace(cluster: string): string {
  const [first, linked] = view.peek().path;
  const chosen = first === "jobs" ? linked : undefined;
  return (
    chosen ?? localStorage.getItem(keyOf(cluster)) ?? namespacesInSettings(cluster)[0] ?? "default"
  );
}

interface Props {
  cluster: string;
  namespace: string;
  onChoose(namespace: string): void;
}

export function NamespaceChooser({ cluster, namespace, onChoose }: Props) {
  const choose = (event: SubmitEvent): void => {
    event.preventDefault();
    const name = new FormData(event.target as HTMLFormElement).get("namespace") as string;
    localStorage.setItem(keyOf(cluster), name);
    onChoose(name);
  };
  return (
    <form onSubmit={choose}>
      <label>
        Namespace{" "}
        <input
          name="namespace"
          list="namespaces"
          defaultValue={namespace}
          required
          pattern="[a-z0-9\-]{1,63}"
        />
      </label>{" "}
      <datalist id="namespaces">
        {[...new Set(namespacesInSettings(cluster))].map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
      <button type="submit">Show</button>
    </form>
  );
}
