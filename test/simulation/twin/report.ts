/** The tables of `make bench-twin`, and whether its goal is met. */
import { table } from "../../../src/cli/cluster/cluster.ts";
import { stamp } from "../world/time.ts";
import {
  avoidable,
  needlessOf,
  tallyOf,
  untold,
  type Harm,
  type JobAlert,
  type Verdict,
} from "./judge.ts";
import { MINUTE, type Plan } from "./plan.ts";

export interface Sides {
  plain: Verdict;
  taken: Verdict;
}

export function reportOf(plan: Plan, { plain, taken }: Sides): string {
  const events = Map.groupBy(
    [
      ...plan.runs.flatMap(({ incident }) => incident?.cause ?? []),
      ...plan.deploys.map(() => "bad deploy"),
      ...plan.outages.map(() => "outage"),
    ].toSorted(),
    (cause): string => cause,
  );
  const sides = [plain, taken];
  const found = sides.flatMap(({ harms, alerts }) => [...harms, ...alerts]);
  const causes = new Set([...events.keys(), ...found.map(({ cause }) => cause.kind)]);
  const row = (name: string, count: number | string, partOf: (side: Verdict) => Part) => [
    name,
    String(count),
    ...sides.map(partOf).flatMap(({ harms, alerts }) => {
      const { lost, silentlyLost, doubled, silentlyDoubled } = tallyOf(harms);
      return [`${lost} (${silentlyLost})`, `${doubled} (${silentlyDoubled})`, countOf(alerts)];
    }),
  ];
  const rows = [
    ["CAUSE", "EVENTS", "CRONJOB LOST", "DOUBLED", "ALERTS", "TAKEOVER LOST", "DOUBLED", "ALERTS"],
    ...Array.from(causes, (kind) =>
      row(kind, events.get(kind)?.length ?? 0, ({ harms, alerts }) => ({
        harms: avoidable(harms).filter(({ cause }) => cause.kind === kind),
        alerts: alerts.filter(({ cause }) => cause.kind === kind),
      })),
    ),
    row("all", "", ({ harms, alerts }) => ({ harms: avoidable(harms), alerts })),
    row("unavoidable", "", ({ harms }) => ({ harms: harms.filter((one) => one.isUnavoidable) })),
  ];
  const [ofPlain, ofTaken] = sides.map(({ outageAlerts }) => outageAlerts.length);
  return [
    `Seed ${plan.seed}: ${plan.fleet.length} jobs, ${plan.runs.length} runs. The silent runs and the needless alerts are in brackets.\n`,
    table(rows),
    `Alerts about outages: ${ofPlain} for the CronJobs, and ${ofTaken} for the takeover.`,
    `KubeJobFailed for the Jobs of the takeover: ${countOf(taken.failedJobAlerts)}.\n`,
    ...goalsOf({ plain, taken }),
  ].join("\n");
}

type Part = Pick<Verdict, "harms"> & Partial<Pick<Verdict, "alerts">>;

const countOf = (alerts?: readonly JobAlert[]): string =>
  alerts === undefined ? "" : `${alerts.length} (${needlessOf(alerts).length})`;

function goalsOf(sides: Sides): string[] {
  const [plain, taken] = [avoidable(sides.plain.harms), avoidable(sides.taken.harms)];
  const { doubledOutsideOutages: doubled } = tallyOf(taken);
  const [silent, plainSilent] = [untold(taken).length, untold(plain).length];
  const all = sides.taken.alerts.length;
  const needless = needlessOf(sides.taken.alerts).length;
  const plainNeedless = needlessOf(sides.plain.alerts).length;
  const goals = [
    [
      2 * taken.length <= plain.length,
      `at most half of the harm: ${taken.length} of ${plain.length}`,
    ],
    [doubled === 0, `none doubled while the operator runs: ${doubled}`],
    [silent === 0, `none silent that needs an alert: ${silent}, beside CronJob's ${plainSilent}`],
    [
      2 * needless <= plainNeedless,
      `at most half of the needless alerts: ${needless} of ${plainNeedless}`,
    ],
    [10 * needless <= all, `at most one in ten of our alerts is needless: ${needless} of ${all}`],
  ] as const;
  return [
    ...goals.map(([isMet, text]) => `${isMet ? "met   " : "MISSED"} ${text}`),
    goals.every(([isMet]) => isMet) ? "The goal is met." : "The goal is missed.",
  ];
}

/** One line for each harm and each needless alert, with what is needed to play it again. */
export const detailsOf = (plan: Plan, { harms, alerts }: Verdict): string =>
  `${harmTable(plan, avoidable(harms))}\n${alertTable(plan, needlessOf(alerts))}`;

function alertTable({ fleet }: Plan, alerts: readonly JobAlert[]): string {
  const rows = alerts.map(({ name, job, from, to, cause, needless }) => {
    const after = (at: number): number => Math.floor(at / MINUTE) - Math.floor(from / MINUTE);
    const why =
      "earlier" in needless!
        ? `${needless.earlier.name} had the same cause, ${-after(needless.earlier.from)} min before`
        : `up to date after ${Math.max(0, after(needless!.upToDateAt))} min`;
    const { schedule } = fleet.find((one) => one.name === job)!.spec;
    const minutes = to === Infinity ? "to the end" : String(after(to));
    return [
      stamp(from),
      job,
      name,
      minutes,
      `${cause.kind} of ${stamp(cause.from)}`,
      why,
      schedule,
    ];
  });
  return table([
    ["BEGAN", "JOB", "ALERT", "MINUTES", "CAUSE", "WHY NEEDLESS", "SCHEDULE"],
    ...rows,
  ]);
}

function harmTable({ fleet }: Plan, harms: readonly Harm[]): string {
  const rows = harms.map(({ entry, kind, cause, isSilent, isMadeUp }) => {
    const { spec, onTerm, hasSecondContainer } = fleet.find(({ name }) => name === entry.job)!;
    const { template, ...limits } = spec.jobTemplate!.spec;
    const { restartPolicy } = template.spec;
    const traits = [spec.schedule, spec.concurrencyPolicy, restartPolicy, onTerm];
    return [
      stamp(entry.time),
      entry.job,
      `${kind}${isSilent ? " in silence" : ""}${isMadeUp ? ", made up" : ""}`,
      cause.kind,
      String(entry.pods.length),
      [...traits, ...(hasSecondContainer ? ["two containers"] : [])].join(", "),
      JSON.stringify({ ...limits, ...entry.incident?.first }),
    ];
  });
  return table([["RUN", "JOB", "HARM", "CAUSE", "PODS", "TRAITS", "DETAILS"], ...rows]);
}
