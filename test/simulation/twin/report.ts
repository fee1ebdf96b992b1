/** The tables of `make bench-twin`, and whether its goal is met. */
import { table } from "../../../src/cli/cluster/cluster.ts";
import { stamp } from "../world/time.ts";
import { avoidable, tallyOf, type Harm } from "./judge.ts";
import type { Plan } from "./plan.ts";

export interface Sides {
  plain: Harm[];
  taken: Harm[];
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
  const causes = new Set([...events.keys(), ...[...plain, ...taken].map(({ cause }) => cause)]);
  const row = (name: string, count: number | string, isMeant: (harm: Harm) => boolean) => [
    name,
    String(count),
    ...[plain, taken].flatMap((harms) => {
      const { lost, silentlyLost, doubled, silentlyDoubled } = tallyOf(harms.filter(isMeant));
      return [`${lost} (${silentlyLost})`, `${doubled} (${silentlyDoubled})`];
    }),
  ];
  const rows = [
    ["CAUSE", "EVENTS", "CRONJOB LOST", "DOUBLED", "TAKEOVER LOST", "DOUBLED"],
    ...Array.from(causes, (cause) =>
      row(
        cause,
        events.get(cause)?.length ?? 0,
        (one) => one.cause === cause && !one.isUnavoidable,
      ),
    ),
    row("all", "", ({ isUnavoidable }) => !isUnavoidable),
    row("unavoidable", "", ({ isUnavoidable }) => isUnavoidable),
  ];
  return [
    `Seed ${plan.seed}: ${plan.fleet.length} jobs, ${plan.runs.length} runs. The silent ones are in brackets.\n`,
    table(rows),
    ...goalsOf({ plain, taken }),
  ].join("\n");
}

function goalsOf(sides: Sides): string[] {
  const [plain, taken] = [avoidable(sides.plain), avoidable(sides.taken)];
  const { silentlyLost, silentlyDoubled, doubledOutsideOutages: doubled } = tallyOf(taken);
  const silent = silentlyLost + silentlyDoubled;
  const goals = [
    [
      2 * taken.length <= plain.length,
      `at most half of the harm: ${taken.length} of ${plain.length}`,
    ],
    [doubled === 0, `none doubled while the operator runs: ${doubled}`],
    [silent === 0, `none silent: ${silent}`],
  ] as const;
  return [
    ...goals.map(([isMet, text]) => `${isMet ? "met   " : "MISSED"} ${text}`),
    goals.every(([isMet]) => isMet) ? "The goal is met." : "The goal is missed.",
  ];
}

/** One line for each harm, with what is needed to play it again. */
export function detailsOf({ fleet }: Plan, harms: readonly Harm[]): string {
  const rows = harms.map(({ entry, kind, cause, isSilent }) => {
    const { spec, onTerm, hasSecondContainer } = fleet.find(({ name }) => name === entry.job)!;
    const { template, ...limits } = spec.jobTemplate!.spec;
    const { restartPolicy } = template.spec;
    const traits = [spec.schedule, spec.concurrencyPolicy, restartPolicy, onTerm];
    return [
      stamp(entry.time),
      entry.job,
      isSilent ? `${kind} in silence` : kind,
      cause,
      String(entry.pods.length),
      [...traits, ...(hasSecondContainer ? ["two containers"] : [])].join(", "),
      JSON.stringify({ ...limits, ...entry.incident?.first }),
    ];
  });
  return table([["RUN", "JOB", "HARM", "CAUSE", "PODS", "TRAITS", "DETAILS"], ...rows]);
}
