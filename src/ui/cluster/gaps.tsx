/** Names the namespaces that a view lacks, so that nobody takes a part for the whole. */
import type { Gap } from "./merged.ts";
import type { Health } from "./mirror.ts";
import type { ReadonlySignal } from "@preact/signals";

/** The menu has the state of each namespace. */
const MOST_NAMED = 5;

export function namespacesText(names: readonly string[]): string {
  const more = names.length > MOST_NAMED ? ` and ${names.length - MOST_NAMED} more` : "";
  return `${names.length === 1 ? "namespace" : "namespaces"} ${names.slice(0, MOST_NAMED).join(", ")}${more}`;
}

export function stateOf({ wasRead, error }: Gap): string {
  if (wasRead) return "not up to date";
  if (error === undefined) return "still reading";
  return error.reason === "Forbidden" ? "forbidden" : "cannot be read";
}

/** One line for each cause. @param kinds such as "Ledgers" */
export function Gaps({ gaps, kinds }: { gaps: readonly Gap[]; kinds: string }) {
  const groups = Map.groupBy(gaps, ({ wasRead, error }) => `${wasRead} ${error?.reason}`);
  return Array.from(groups, ([key, group]) => (
    <p key={key} class={group[0]?.error ? "broken" : "quiet"} role="status">
      {group[0]?.wasRead ? "Not up to date" : "Not included"}: the {kinds} in{" "}
      {namespacesText(group.map(({ namespace }) => namespace))}
      {causeOf(group[0]?.error)}
    </p>
  ));
}

interface MissingProps {
  readonly of: { readonly health: ReadonlySignal<Health | undefined> };
  readonly gaps: readonly Gap[];
  readonly kinds: string;
}

/** As Gaps, also for one watch of all namespaces, which has none. */
export function Missing({ of, gaps, kinds }: MissingProps) {
  const { lastError, knownAt } = of.health.value ?? {};
  if (gaps.length > 0 || lastError === undefined) return <Gaps gaps={gaps} kinds={kinds} />;
  return (
    <p class="broken" role="status">
      {knownAt === undefined ? "Not included" : "Not up to date"}: the {kinds}
      {causeOf(lastError)}
    </p>
  );
}

function causeOf(error: Gap["error"]): string {
  if (error === undefined) return ". The page is still reading them.";
  return error.reason === "Forbidden"
    ? ". You may not read them. Ask your administrator for a role there."
    : ` (${error.message}). Trying again.`;
}
