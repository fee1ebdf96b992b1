/** The copies of a LockedCronJob in all clusters, as one. */
import { allowed, allows } from "../allows.ts";
import {
  afterClear,
  beforeClear,
  covers,
  excusesOf,
  joined,
  meets,
  NOTICE_MS,
  RECOVERY_MS,
  STEP_MS,
  type Span,
} from "../faults.ts";
import { has, isMiss, type Asked, type Model } from "../model.ts";
import {
  activeSpan,
  nothingSeen,
  type Entry,
  type Request,
  type Run,
  type Spec,
  type Subject,
} from "../seen.ts";
import type { Phase } from "./phases.ts";
import {
  copiesOf,
  drainsOf,
  isSilence,
  specAt,
  troublesOf,
  type FleetJob,
  type FleetSeen,
  type SiteSeen,
} from "./seen.ts";
import { silencesOf } from "./silences.ts";

/** A Job that does not count for its time or its request gets this request. So it is only in the way while it is active. */
const VOID = "void";
export const isVoid = ({ request }: Run): boolean => request?.startsWith(VOID) === true;

export function mergedOf(fleet: FleetSeen, job: FleetJob, phases: readonly Phase[]): Subject {
  const { name, rules } = job;
  const ofAll = <T>(of: (copy: Subject, site: SiteSeen) => T[]) =>
    fleet.sites.flatMap((site, i) =>
      copiesOf(site, name).flatMap((copy) => of(copy, site).map((one) => ({ ...one, site: i }))),
    );
  const runs = ofAll(({ runs }, site) => runs.map((run) => untilGone(run, site)));
  runs.sort((a, b) => a.createdAt - b.createdAt);
  const requests: Request[] = ofAll((copy, site) =>
    copy.requests.map((one) => ({ ...one, until: ableUntil(site, copy, one.at) })),
  );
  requests.sort((a, b) => a.at - b.at);
  const ends = ofAll((copy, site) =>
    copy.requests.filter((one) => copy.entries.some((entry) => isGivenUp(entry, [one], site))),
  );
  for (const one of requests) if (ends.some(({ id }) => id === one.id)) one.until = one.at;
  const entries = ofAll((copy, site) =>
    copy.entries.filter((one) => !isGivenUp(one, copy.requests, site)),
  );
  entries.sort((a, b) => a.at - b.at);
  // The others have not heard what a lost cluster has missed in its last turn.
  const isUnheard = (entry: Entry): boolean => {
    const silence = silencesOf(fleet, fleet.sites[entry.site!]!, job).find(
      ({ to }) => entry.at < to,
    );
    const decided = { ...entry, apartFrom: silence?.mayEndAt ?? Infinity };
    return isMiss(entry) && isDecidedAgain(decided, { runs, entries, requests }, phases);
  };
  for (const run of runs) run.apartFrom = apartFrom(fleet, { job, phases, runs }, run);
  const isApart = runs.some((run) => run.apartFrom === 0);
  for (const [i, run] of runs.entries()) {
    const isOutside = specAt(fleet.sites[run.site]!, name, run.sentAt)?.isOutside === true;
    if (run.apartFrom === 0 || (isApart && isOutside)) delete run.token;
    if (!hasNeverBegun(run) && !isDecidedAgain(run, { runs, entries, requests }, phases)) continue;
    const beside = requests.some((one) => one.id === run.request && one.beside);
    run.request = `${VOID} ${i}`;
    const at = run.sentAt;
    requests.unshift({ at, until: at, kind: "trigger", id: run.request, runs: [], beside });
  }
  const absences = joined(phases.filter(({ specs }) => specs.every((spec) => spec === undefined)));
  return {
    ...nothingSeen(),
    name,
    uid: name,
    rules,
    specs: specsOf(job, phases, runs),
    deletedAt: absences.find(({ to }) => to === Infinity)?.from ?? Infinity,
    gaps: [
      ...absences,
      ...allowed("firstClusterCutOff", unheardStarts(fleet, name, runs)),
      ...fleet.sites.flatMap((site) => forgottenIn(site, name)),
    ]
      .filter(({ to }) => to < Infinity)
      .map((gap) => ({ ...gap, isEdited: false, isTroubled: true })),
    requests,
    runs,
    entries: entries.filter((entry) => !isUnheard(entry)),
    claims: ofAll(({ claims }) => claims).toSorted((a, b) => a.from - b.from),
  };
}

/** "Until the first run of a new job, each cluster counts from when it got the job." That loses times only if the first one is cut off. */
function unheardStarts({ sites }: FleetSeen, name: string, runs: readonly Run[]): Span[] {
  const starts = sites.flatMap((site) =>
    copiesOf(site, name).map(({ specs }) => ({ site, at: specs[0]!.from })),
  );
  const isCutBefore = (later: (typeof starts)[number]): boolean =>
    starts.some(
      ({ site, at }) =>
        site !== later.site &&
        at < later.at &&
        meets(
          excusesOf(site.faults.filter((one) => isSilence(one) && one.from > site.builtAt)),
          at,
          later.at,
        ),
    );
  return starts
    .filter((one) => isCutBefore(one) && runs.every(({ sentAt }) => sentAt > one.at))
    .map(({ at }) => ({ from: at, to: at }));
}

/** The times until the end of these spans may be forgotten. */
function forgottenIn(site: SiteSeen, name: string): Span[] {
  const troubles = troublesOf(site).filter(({ to }) => to > site.builtAt + 2 * STEP_MS);
  const during = (at: number): Span[] => troubles.filter((one) => meets([one], at, at + NOTICE_MS));
  return copiesOf(site, name).flatMap(({ specs, deletedAt }) => {
    // "Times that were due before a suspended job joined a fleet without any turn are not caught up."
    const wasPassive = specs[0]!.isOutside === true && specs[0]!.suspended;
    const joinedAt = specs.find(({ isOutside }) => isOutside !== true)?.from;
    const isAlone = specs.at(-1)!.isOutside === true;
    return [
      ...(wasPassive && joinedAt !== undefined ? allowed("joinedSuspended", during(joinedAt)) : []),
      // As in one cluster: a fault may hide what a deleted LockedCronJob has done with its turn.
      ...allowed("unseenDeletion", during(deletedAt)),
      ...(isAlone && deletedAt < Infinity && allows("unseenDeletion")
        ? [{ from: deletedAt - NOTICE_MS, to: deletedAt + NOTICE_MS }]
        : []),
    ];
  });
}

/** Another cluster, which need not know of this run, has started it too, or has recorded its time as missed. */
function isDecidedAgain(
  run: Pick<Run, "site" | "request" | "time" | "apartFrom">,
  all: Pick<Subject, "runs" | "entries" | "requests">,
  phases: readonly Phase[],
): boolean {
  const { site, request, time, apartFrom = Infinity } = run;
  const isTrigger = all.requests.some(({ id, kind }) => id === request && kind === "trigger");
  const isRepeat = (other: Run): boolean =>
    other.request === request && (isTrigger || other.time === time) && other.createdAt >= apartFrom;
  const stepMs = 1000 * phases.at(-1)!.every;
  const hasIt = ({ at, time: last, count }: Entry): boolean =>
    at >= apartFrom && last - count * stepMs < time && time <= last;
  return (
    all.runs.some((other) => other.site !== site && isRepeat(other)) ||
    (request === undefined &&
      all.entries.some((one) => one.site !== site && isMiss(one) && hasIt(one)))
  );
}

/** A manual run that its cluster could not start ends there. It would hold up the others. */
function isGivenUp(
  { at, reason, job }: Entry,
  requests: readonly Request[],
  { faults }: SiteSeen,
): boolean {
  const refusals = faults.filter(({ kind }) => kind === "createFails");
  const isManual = job !== "" && !/-\d+$/.test(job);
  return (
    isManual &&
    reason === "CreateRefused" &&
    requests.some((one) => meets(refusals, one.at, at)) &&
    allows("refusedRequest")
  );
}

/** Its Job has failed without a pod. So its time moves on. */
export const hasNeverBegun = ({ outcome, podAt }: Run): boolean =>
  outcome === "Failed" && podAt === Infinity && allows("refusedPod");

const untilGone = (run: Run, { goneAt }: SiteSeen): Run => ({
  ...run,
  deletedAt: Math.min(run.deletedAt, goneAt),
  podOverAt: Math.min(run.podOverAt, goneAt),
});

/** "Triggers and backfills run where you ask." So a request waits while that cluster cannot start it. */
function holdsAfter(site: SiteSeen, at: number): Span[] {
  const faults = site.faults.filter(
    (one) => isSilence(one) || one.kind === "createFails" || one.kind === "noPods",
  );
  const holds = [...faults, ...drainsOf(site)].map(({ from, to }) => ({
    from,
    to: to + RECOVERY_MS,
  }));
  return allowed(
    "requestWaits",
    holds.filter(({ to }) => to > at),
  );
}

const ableUntil = (site: SiteSeen, { deletedAt }: Subject, at: number): number =>
  Math.min(deletedAt, ...holdsAfter(site, at).map(({ from }) => from));

/** The requests that have waited for their cluster, as if a person made them when it works again. */
export function resumedRequests({ sites }: FleetSeen, { name, asked, versions }: Model): Asked[] {
  return asked.flatMap((one) => {
    const { request, job, time } = one;
    const site = sites[request.site!]!;
    const holds = holdsAfter(site, request.at);
    if (holds.length === 0) return [];
    const { deletedAt, runs, entries } = copiesOf(site, name).find(({ requests }) =>
      requests.some(({ id }) => id === request.id),
    )!;
    // "The operator carries out each ID only once", whichever cluster has given its run up.
    const givenUp = sites.flatMap((other) =>
      copiesOf(other, name).flatMap((copy) =>
        copy.entries.filter((entry) => entry.job === job && isGivenUp(entry, copy.requests, other)),
      ),
    );
    // The merged job lacks a run that was given up, or that never had a pod.
    const decidedAt = Math.min(
      one.decidedAt,
      runs.find((run) => run.job === job)?.createdAt ?? Infinity,
      entries.find((entry) => entry.job === job)?.at ?? Infinity,
      ...givenUp.map((entry) => entry.at),
    );
    const edit = versions.find((spec) => request.kind === "backfill" && !has(spec, time));
    const wantedUntil = Math.min(deletedAt, request.replacedAt ?? Infinity, edit?.from ?? Infinity);
    const at = Math.max(...holds.map(({ to }) => to));
    return [{ ...one, request: { ...request, at }, decidedAt, wantedUntil }];
  });
}

/** From when the other clusters may act as if this run did not exist. */
function apartFrom(
  fleet: FleetSeen,
  { job, phases, runs }: { job: FleetJob; phases: readonly Phase[]; runs: readonly Run[] },
  run: Run,
): number {
  const { to: overAt } = activeSpan(run);
  const isUnwarned = fleet.sites.some(
    (site, i) =>
      i !== run.site &&
      unheardOf(site, i, phases, runs).some(({ from, to }) => from < overAt && run.sentAt < to),
  );
  if (isUnwarned) return 0;
  // "After a take-over, catchUp decides whether the lost run starts again. Its pods may even still run."
  const site = fleet.sites[run.site!]!;
  const toldAt = afterClear(troublesOf(site), overAt, NOTICE_MS);
  const silences = silencesOf(fleet, site, job).filter(
    ({ from, mayEndAt }) => from < toldAt && run.sentAt < mayEndAt,
  );
  return Math.min(...silences.map(({ mayEndAt }) => mayEndAt));
}

/** A cluster with spec.fleet has decided something before a namesake without it could speak up. So each keeps its own records. */
export const isSplit = (
  { sites }: FleetSeen,
  phases: readonly Phase[],
  { runs, entries }: Subject,
): boolean =>
  sites.some((site, i) => {
    const spans = unheardOf(site, i, phases, runs);
    const moments = [...runs.map((run) => ({ ...run, at: run.sentAt })), ...entries];
    return moments.some((one) => one.site !== i && covers(spans, one.at));
  });

/** When it runs in this cluster without spec.fleet. */
const outsideOf = (i: number, phases: readonly Phase[]): Span[] =>
  joined(phases.filter(({ specs }) => specs[i]?.isOutside === true && !specs[i].suspended));

/** "A namesake without spec.fleet runs as if alone." It needs a moment to tell the others, and longer during its faults. */
function unheardOf(
  site: SiteSeen,
  i: number,
  phases: readonly Phase[],
  runs: readonly Run[],
): Span[] {
  const troubles = troublesOf(site);
  const inside = phases.find(({ specs }) => specs.some((spec) => spec && spec.isOutside !== true));
  return outsideOf(i, phases).flatMap((span) => {
    const since = Math.max(span.from, inside?.from ?? Infinity);
    const to = afterClear(troubles, since, NOTICE_MS);
    // A new register waits for it.
    if (since > span.from && to === since + NOTICE_MS) return [];
    if (since > span.to || !allows("unreportedOutsider")) return [];
    // "One that appears beside a fleet that already runs the job runs as well."
    const isLate = since > span.from && runs.some((run) => run.site !== i && run.sentAt < to);
    return [
      {
        from: beforeClear(troubles, since, STEP_MS),
        to: isLate ? afterClear(troubles, span.to, STEP_MS) : to,
      },
    ];
  });
}

function specsOf(job: FleetJob, phases: readonly Phase[], runs: readonly Run[]): Spec[] {
  const specs = phases
    .map(({ from, every, suspended }) => ({ from, every, suspended }))
    .filter(
      (one, i, all) => one.every !== all[i - 1]?.every || one.suspended !== all[i - 1]?.suspended,
    );
  if (job.isInterval !== true) return specs;
  // `@every` counts from the second in which it was created, in one of the clusters.
  const stepMs = specs[0]!.every * 1000;
  const seconds = phases
    .filter((phase, i) => phase.specs.some((spec, site) => spec && !phases[i - 1]?.specs[site]))
    .map(({ from }) => from - (from % 1000));
  const first = runs.find(({ request }) => request === undefined)?.time ?? NaN;
  const anchor = seconds.findLast((at) => at < first && (first - at) % stepMs === 0) ?? seconds[0]!;
  const since = specs.findLastIndex(({ from }) => from <= anchor);
  return specs
    .slice(Math.max(0, since))
    .map((spec) => ({ ...spec, from: Math.max(spec.from, anchor), offsetMs: anchor % stepMs }));
}
