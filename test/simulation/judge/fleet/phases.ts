/** Which schedule counts for a LockedCronJob, and which clusters may start its runs. */
import { covers, type Span } from "../faults.ts";
import type { Spec, Subject } from "../seen.ts";
import {
  copiesOf,
  drainsOf,
  edgesOf,
  ORDER_MS,
  specAt,
  stretchesOf,
  type FleetJob,
  type FleetSeen,
} from "./seen.ts";

/** A stretch in which no person changes anything. Clusters are numbers. */
export interface Phase extends Span {
  /** Of each cluster. */
  specs: (Spec | undefined)[];
  /** The schedule that counts. */
  every: number;
  /** Their edit does not count yet. */
  edited: number[];
  /** They start its scheduled runs, if they live. */
  able: number[];
  /** In all clusters that have it, or after failures. */
  suspended: boolean;
}

export function phasesOf(fleet: FleetSeen, job: FleetJob): Phase[] {
  const { sites } = fleet;
  const copies = sites.flatMap((site) => copiesOf(site, job.name));
  const drains = sites.map((site) =>
    drainsOf(site).map((one) => ({ ...one, to: one.to + ORDER_MS })),
  );
  const { pauses } = failuresOf(job, copies);
  const moments = [
    ...copies.flatMap(({ specs, deletedAt }) => [deletedAt, ...specs.map(({ from }) => from)]),
    ...edgesOf([...drains.flat(), ...pauses]),
  ];
  const phases: Phase[] = [];
  for (const { from, to } of stretchesOf(moments)) {
    const specs = sites.map((site) => specAt(site, job.name, from));
    const having = [...specs.keys()].filter((i) => specs[i] !== undefined);
    const before = phases.at(-1);
    if (before === undefined && having.length === 0) continue;
    const inUse = having.filter((i) => !covers(drains[i]!, from));
    const active = inUse.filter((i) => !specs[i]!.suspended);
    const every = countingOf(before, specs, inUse, active) ?? specs[having[0]!]!.every;
    // "While it is not suspended, its cluster holds the turn."
    const outside = having.filter((i) => specs[i]!.isOutside === true && !specs[i]!.suspended);
    const able = outside.length > 0 ? outside : active.filter((i) => specs[i]!.every === every);
    const isOff = having.length > 0 && having.every((i) => specs[i]!.suspended);
    const edited = every === before?.every ? editedIn(before, specs) : [];
    phases.push({ from, to, specs, every, edited, able, suspended: isOff || covers(pauses, from) });
  }
  return phases;
}

/** The clusters that had the schedule that counts, and have been edited. */
const editedIn = (before: Phase | undefined, specs: Phase["specs"]): number[] =>
  [...specs.keys()].filter(
    (i) =>
      before !== undefined &&
      (specs[i]?.every ?? before.every) !== before.every &&
      (before.specs[i]?.every === before.every || before.edited.includes(i)),
  );

/**
 * An edit counts when it is made in a cluster that had the counting schedule. In one that starts no runs, it waits while an active
 * cluster has that schedule. If no cluster is left that has it, the other one counts.
 */
function countingOf(
  before: Phase | undefined,
  specs: Phase["specs"],
  inUse: readonly number[],
  active: readonly number[],
): number | undefined {
  if (before === undefined) return undefined;
  const { every } = before;
  const hasIt = (i: number): boolean => specs[i]?.every === every;
  const editor = editedIn(before, specs).find((i) => active.includes(i) || !active.some(hasIt));
  if (editor !== undefined) return specs[editor]!.every;
  return inUse.length === 0 || inUse.some(hasIt) ? every : specs[inUse[0]!]!.every;
}

/** "One count, one pause, one resume." */
export function failuresOf({ rules }: FleetJob, copies: readonly Subject[]) {
  const events = [
    ...copies.flatMap(({ resumes = [] }) => resumes.map((at) => ({ at, fails: false }))),
    ...copies
      .flatMap(({ runs }) => runs)
      .filter(
        ({ outcome, podAt, env }) => outcome !== undefined && podAt < Infinity && env === undefined,
      )
      .map(({ endedAt, outcome }) => ({ at: endedAt, fails: outcome === "Failed" })),
  ].sort((a, b) => a.at - b.at);
  const counts: (Span & { count: number })[] = [];
  for (const [i, { at, fails }] of events.entries()) {
    const count = fails ? (counts.at(-1)?.count ?? 0) + 1 : 0;
    counts.push({ from: at, to: events[i + 1]?.at ?? Infinity, count });
  }
  return { counts, pauses: counts.filter(({ count }) => count >= (rules.pauseAfter ?? Infinity)) };
}
