/** Which runs were lost or doubled, by what the programs have finished, and whether a user was shown that. */
import type { Entry } from "./books.ts";
import { HOUR, MINUTE, overlaps, type Incident, type Plan } from "./plan.ts";
import { LOOK_MS, type Seen } from "./play.ts";

/** A problem that is listed for less time is seen by nobody. */
const SEEN_AFTER_MS = 10 * MINUTE;
/** So long after an event, the harm to a later run of its job still counts as its effect. */
const EFFECT_MS = 3 * HOUR;

export interface Harm {
  entry: Entry;
  kind: "lost" | "doubled";
  cause: Incident["cause"] | "bad deploy" | "outage" | "no event";
  isSilent: boolean;
  /** It is lost, and an outage or a bad deploy has lasted from its time to the next one. No scheduler could have done it in time. */
  isUnavoidable: boolean;
  /** An outage has fallen between its first pod and its last end. */
  isInOutage: boolean;
}

export function harmsOf(plan: Plan, { entries, listed }: Seen): Harm[] {
  return entries
    .filter(({ finished }) => finished.length !== 1)
    .map((entry) => {
      const { job, time, next, pods, finished } = entry;
      const kind = finished.length === 0 ? "lost" : "doubled";
      const stops = [...plan.outages, ...plan.deploys.filter((one) => one.job === job)];
      const atWork = { from: pods[0] ?? time, to: finished.at(-1) ?? time };
      return {
        entry,
        kind,
        cause: causeOf(plan, entry),
        isSilent: listed ? !isListed(entry, listed.get(job)!) : !entry.hasFailedJob,
        isUnavoidable: kind === "lost" && stops.some(({ from, to }) => from <= time && next <= to),
        isInOutage: plan.outages.some((outage) => overlaps(outage, atWork)),
      };
    });
}

/** The problem must be listed after the harm, and before the end of the next run could have caused it. */
function isListed({ time, next, pods, finished, passesProof }: Entry, looks: number[]): boolean {
  if (finished.length > 1 && passesProof !== false) return false;
  const from = finished[1] ?? pods.at(-1) ?? time;
  const to = Math.max(next, from + next - time);
  const isShownFrom = (first: number, i: number): boolean =>
    looks[i + SEEN_AFTER_MS / LOOK_MS] === first + SEEN_AFTER_MS;
  return looks.some((at, i) => from <= at && at <= to && isShownFrom(at, i));
}

/** The newest event that can have hit the run. */
function causeOf({ runs, deploys, outages }: Plan, { job, time }: Entry): Harm["cause"] {
  const events = [
    ...outages.map((span) => ({ ...span, cause: "outage" as const })),
    ...runs.flatMap(({ incident, ...run }) =>
      incident && run.job === job ? [{ from: run.time, to: run.time, cause: incident.cause }] : [],
    ),
    ...deploys.flatMap((one) =>
      one.job === job ? [{ ...one, cause: "bad deploy" as const }] : [],
    ),
  ].filter(({ from, to }) => from <= time && time <= to + EFFECT_MS);
  const newest = events.toSorted((a, b) => Math.min(a.to, time) - Math.min(b.to, time)).at(-1);
  return newest?.cause ?? "no event";
}

export function tallyOf(harms: readonly Harm[]) {
  const { lost = [], doubled = [] } = Object.groupBy(harms, ({ kind }) => kind);
  return {
    lost: lost.length,
    silentlyLost: lost.filter(({ isSilent }) => isSilent).length,
    doubled: doubled.length,
    silentlyDoubled: doubled.filter(({ isSilent }) => isSilent).length,
    doubledOutsideOutages: doubled.filter(({ isInOutage }) => !isInOutage).length,
  };
}

export const avoidable = (harms: readonly Harm[]): Harm[] =>
  harms.filter(({ isUnavoidable }) => !isUnavoidable);
