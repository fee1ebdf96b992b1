import { valueAt } from "../../base/is-record.ts";
import { parseJson } from "../../base/json.ts";

/** What the person has set under Settings, Cluster: the allowed namespaces, by name or by label, and the default one. */
export function namespacesInSettings(cluster: string): string[] {
  const stored = (key: string, field: string): unknown =>
    valueAt(parseJson(localStorage.getItem(`${key}.${cluster}`) ?? "{}"), field);
  const setting = (field: string): unknown => stored("cluster_settings", field);
  // Headlamp 0.45 stores what it has found for the selector.
  const selected =
    setting("allowedNamespacesSelector") &&
    stored("cluster_allowed_namespaces_selector_cache", "namespaces");
  return [setting("allowedNamespaces"), selected, setting("defaultNamespace")]
    .flat()
    .filter((name): name is string => typeof name === "string" && name !== "");
}
