/** The address of a run in the company's log system, from the administrator's template. */

export interface LoggedRun {
  readonly namespace: string;
  /** Of the LockedCronJob. */
  readonly name: string;
  /** The name of the run's Job. */
  readonly job: string;
  /** Its start and its end, ms. */
  readonly from: number;
  readonly to: number;
}

/** The range begins earlier and ends later, because clocks differ and lines arrive late. */
const MARGIN_MS = 60_000;

const VALUES = new Map<string, (run: LoggedRun) => string | number>([
  ["namespace", ({ namespace }) => namespace],
  ["name", ({ name }) => name],
  ["job", ({ job }) => job],
  ["from", ({ from }) => new Date(from - MARGIN_MS).toISOString()],
  ["to", ({ to }) => new Date(to + MARGIN_MS).toISOString()],
  ["fromMs", ({ from }) => Math.floor(from - MARGIN_MS)],
  ["toMs", ({ to }) => Math.ceil(to + MARGIN_MS)],
]);

/** Other braces stay, such as those of a query for Loki. */
const PLACEHOLDER = /\{(\w+)\}/g;

export const logLink = (template: string, run: LoggedRun): string =>
  template.replace(PLACEHOLDER, (whole, name: string) =>
    encodeURIComponent(VALUES.get(name)?.(run) ?? whole),
  );

/** What to write instead; undefined for a template that gives links. */
export function mistakeInTemplate(template: string): string | undefined {
  if (!/^https?:\/\/[^/]/.test(template)) return "write an address that begins with https://";
  const unknown = [...template.matchAll(PLACEHOLDER)].find(([, name = ""]) => !VALUES.has(name));
  const known = [...VALUES.keys()].map((name) => `{${name}}`).join(", ");
  return unknown && `${unknown[0]} is no placeholder. Use ${known}`;
}
