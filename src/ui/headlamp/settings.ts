import { valueAt } from "../../base/is-record.ts";

/** What the person has set under Settings, Cluster: the allowed namespaces, and the default one. */
export function namespacesInSettings(cluster: string): string[] {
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
