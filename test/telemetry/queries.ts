/** The PromQL that the project gives to its users. */
import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { ROOT } from "../../tools/ci/command.ts";
import { blocksOf, userPages } from "../../tools/docs/blocks.ts";

export interface Query {
  /** The alert, the title of the panel, or the page. */
  readonly name: string;
  readonly expr: string;
}

const read = (file: string): string => readFileSync(path.join(ROOT, file), "utf8");

export const PLAIN_RULES = read("charts/lockedcron/files/alerts.yaml");

export function alertsIn(rules: string): Query[] {
  const { groups } = parse(rules) as { groups: { rules: { alert?: string; expr: string }[] }[] };
  return groups.flatMap((group) =>
    group.rules.map(({ alert = "a recording rule", expr }) => ({ name: alert, expr })),
  );
}

export function panelQueries(): Query[] {
  const { panels } = JSON.parse(read("charts/lockedcron/files/dashboard.json")) as {
    panels: { title: string; targets: { expr: string }[] }[];
  };
  return panels.flatMap(({ title, targets }) => targets.map(({ expr }) => ({ name: title, expr })));
}

/** Inline code that calls a function on a metric, and each paragraph of a `promql` block. */
function pageQueries(page: string): Query[] {
  const inline = read(page).match(/(?<=`)[^`\n]*\([^`\n]*lockedcron_[^`\n]*(?=`)/g) ?? [];
  const blocks = blocksOf(page).filter(({ language }) => language === "promql");
  return [
    ...inline.filter((text) => /^\w+( by )?\(/.test(text)),
    ...blocks.flatMap(({ text }) => text.split("\n\n")),
  ].map((expr) => ({ name: page, expr }));
}

export const allQueries = (): Query[] => [
  ...alertsIn(PLAIN_RULES),
  ...globSync("deploy/**/rules.yaml", { cwd: ROOT }).map(read).flatMap(alertsIn),
  ...panelQueries(),
  ...[...userPages(), "charts/lockedcron/README.md"].flatMap(pageQueries),
];
