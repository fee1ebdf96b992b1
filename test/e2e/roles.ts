/** The roles of the chart, and the commands that need them. */
import { parseAllDocuments } from "yaml";
import { openHelm, render } from "../../tools/chart/helm.ts";
import type { Rule } from "./audit.ts";
import type { Right } from "./rights.ts";

interface Rendered {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly rules?: Rule[];
}

export async function rolesOfChart(): Promise<ReadonlyMap<string, Rule[]>> {
  // The rights of the migration: test/upgrade.
  const values = { keepFailedLogs: 1, rbac: { leaseMigration: false } };
  const text = await render(await openHelm(), values);
  const all = parseAllDocuments(text).map((document) => document.toJS() as Rendered | null);
  return new Map(
    all.flatMap((each) =>
      each?.rules === undefined ? [] : [[`${each.kind} ${each.metadata.name}`, each.rules]],
    ),
  );
}

interface Helper {
  readonly what: string;
  readonly roles: readonly (readonly [Right["where"], role: string])[];
  argv(place: { readonly served: string; readonly own: string }): string[];
}

/** The chart's Jobs that have a role of their own. */
export const HELPERS: readonly Helper[] = [
  {
    what: "uninstall",
    roles: [
      ["served", "ClusterRole lockedcron-uninstall"],
      ["own", "Role lockedcron-uninstall"],
    ],
    argv: ({ served, own }) => [
      "release-finalizers",
      `--namespace=${served}`,
      `--operator-namespace=${own}`,
    ],
  },
  {
    what: "credentials",
    roles: [["own", "Role lockedcron-credentials"]],
    argv: ({ own }) => ["redis-password", `--namespace=${own}`, "--secret=lockedcron-redis"],
  },
];
