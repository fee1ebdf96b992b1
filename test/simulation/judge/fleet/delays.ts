/** What the faults of its clusters mean for a fleet as a whole. Most of them may cost it only some seconds. */
import { allowed, allows } from "../allows.ts";
import {
  afterClear,
  covers,
  excusesOf,
  joined,
  isCrash,
  meets,
  NOTICE_MS,
  STEP_MS,
  type Span,
} from "../faults.ts";
import { decidedAt, has, modelOf, mostActive, type Model } from "../model.ts";
import { assignMisses } from "../records.ts";
import { activeSpan, type Fault, type Run, type Subject } from "../seen.ts";
import { isVoid } from "./merge.ts";
import type { Phase } from "./phases.ts";
import {
  edgesOf,
  isSilence,
  ORDER_MS,
  stretchesOf,
  troublesOf,
  type FleetJob,
  type FleetSeen,
  type SiteSeen,
} from "./seen.ts";
import { silencesOf } from "./silences.ts";

/** "The next cluster starts it 5 seconds late, and the one after it 10 seconds late." */
export const RANK_MS = 5_000;
/** "A cluster that cannot create a Job leaves the run to another one. This takes some seconds." */
const HAND_OVER_MS = 15_000;

/** A POST without an answer ends after the first time, and may arrive until the second. */
const NO_ANSWER_MS = 10_000;
const UNANSWERED_MS = 300_000;

/** After that it goes last for so long. */
const LAST_FOR_MS = 3_600_000;

export interface Merged {
  job: FleetJob;
  phases: Phase[];
  subject: Subject;
}

/** The API server says why. */
const isRefusal = ({ kind, cause }: Fault): boolean =>
  kind === "createFails" && cause !== undefined;

/** "The API server gives no clear answer: five minutes after its last try, unless it works again." A refusal after it proves nothing. */
const followsSilentPost = ({ from, to }: Fault, faults: readonly Fault[]): boolean =>
  to - from < UNANSWERED_MS &&
  faults.some(
    (one) => one.kind === "unreliable" && one.from < from && from < one.to + NO_ANSWER_MS,
  ) &&
  allows("unansweredPost");

export function faultsOf(fleet: FleetSeen, all: readonly Merged[]): Fault[] {
  // The cluster is heard, and may have the turn while it is slow.
  const slow = fleet.sites.flatMap(({ faults }) =>
    faults.filter((one) => !isSilence(one) && (!isRefusal(one) || followsSilentPost(one, faults))),
  );
  const subjects = all.map(({ subject }) => subject);
  const seen = { end: fleet.end, errors: [], subjects, faults: slow };
  const own = all.flatMap((merged) => {
    const m = modelOf(seen, merged.subject);
    void [...assignMisses(m)];
    const waits = [
      ...allowed("noAbleCluster", withoutCluster(fleet, merged)),
      ...forSilent(fleet, merged, m),
      ...forVoid(m),
      ...allowed("requestWaits", forJobWithoutPod(m)),
      ...allowed("runOfIdleCluster", forIdleOwner(fleet, merged)),
      ...allowed("runOfIdleCluster", forOutside(merged)),
    ];
    const known = excusesOf([...slow, ...waits]);
    return [...waits, ...allowed("editWaits", rolloutsOf(fleet, merged, known))];
  });
  return [...slow, ...own, ...ranksOf(fleet, all)];
}

/** A Job that has had no pod for 30 s is ended. */
export const NO_POD_MS = 30_000;

/** "Triggers and backfills run where you ask, after any active run elsewhere." With Allow, that holds only until the run has a pod. */
const forJobWithoutPod = ({ runs, requests }: Model): Fault[] =>
  runs.flatMap((run) => {
    const to = Math.min(run.podAt, activeSpan(run).to, run.createdAt + NO_POD_MS);
    const isOpen = (id: string): boolean =>
      !runs.some((own) => own.request === id && own.createdAt < run.createdAt);
    return requests
      .filter(({ site, id }) => site !== run.site && isOpen(id))
      .map(({ at }): Fault => ({ kind: "waits", from: Math.max(at, run.createdAt), to }))
      .filter(({ from }) => from + STEP_MS < to);
  });

/** When it starts nothing, and while it recovers. */
const unableOf = ({ faults }: SiteSeen): Span[] =>
  excusesOf(faults.filter((one) => isSilence(one) || isRefusal(one)));

function* ranksOf({ sites }: FleetSeen, all: readonly Merged[]): Iterable<Fault> {
  for (const [i, site] of sites.entries()) {
    const idle = all.flatMap(({ phases }) => phases.filter(({ able }) => !able.includes(i)));
    const last = site.faults
      .filter(({ kind }) => kind === "createFails" || kind === "noPods" || kind === "restore")
      .map(({ from, to }) => ({ from, to: to + LAST_FOR_MS }));
    for (const { from, to } of joined([...idle, ...last, ...unableOf(site)])) {
      if (to <= site.builtAt || !allows("nextRank")) continue;
      yield { kind: "standsBy", from: Math.max(from, site.builtAt), to, delayMs: RANK_MS };
    }
    for (const { from, to } of allowed("refusedJob", joined(site.faults.filter(isRefusal)))) {
      yield { kind: "standsBy", from, to: to + HAND_OVER_MS, delayMs: HAND_OVER_MS - RANK_MS };
    }
  }
  // "The first run after the very first join may be up to 5 s late."
  for (const { job, phases, subject } of all) {
    const first = phases.find(({ specs }) => specs.some((spec) => spec && spec.isOutside !== true));
    if (first === undefined || !allows("firstRun")) continue;
    const run = subject.runs.find(({ sentAt }) => sentAt > first.from);
    // With `@every`, each cluster has other times until then. So none of those before it starts the run.
    const ranks = job.isInterval === true ? sites.length - 1 : 1;
    yield {
      kind: "standsBy",
      from: first.from,
      to: run?.sentAt ?? Infinity,
      delayMs: ranks * RANK_MS,
    };
  }
}

/** Each cluster is drained, has another schedule, or cannot act. */
function* withoutCluster({ sites }: FleetSeen, { phases }: Merged): Iterable<Fault> {
  const unable = sites.map(unableOf);
  const none = stretchesOf(edgesOf([...phases, ...unable.flat()])).filter(({ from }) => {
    const phase = phases.findLast((one) => one.from <= from && !one.suspended);
    const isSuspended = phase !== undefined && phase.to <= from;
    if (phase === undefined || (isSuspended && phase.able.length === 0)) return false;
    return phase.able.every((i) => covers(unable[i]!, from));
  });
  for (const span of joined(none)) {
    yield { kind: "waits", ...span };
    const refusals = sites.flatMap(({ faults }) => faults.filter(isRefusal));
    yield* refusals.filter((one) => meets([one], span.from, span.to));
  }
}

/** "It has an active run, and concurrencyPolicy is not Allow: the others wait." */
function* forSilent(fleet: FleetSeen, merged: Merged, m: Model): Iterable<Fault> {
  for (const [i, site] of fleet.sites.entries()) {
    for (const { from, recoveredAt, mustEndAt } of silencesOf(fleet, site, merged.job)) {
      const mayOwn = mayHaveTurn(site, i, merged.phases, m, from) && allows("silentOwner");
      if (!mayOwn) continue;
      yield { kind: "rollout", from, to: Math.min(recoveredAt, mustEndAt) };
    }
  }
}

/** A Job that will not count keeps its time while it is active. clusters.ts checks that one without a pod is ended. */
const forVoid = ({ runs }: Model): Fault[] =>
  runs.filter(isVoid).map((run) => ({ kind: "waits", ...activeSpan(run) }));

/** A suspended namesake without spec.fleet does not apply Skip or Replace to its active run for the others. Nor does a deleted job. */
function* forOutside({ phases, subject }: Merged): Iterable<Fault> {
  for (const run of subject.runs) {
    for (const phase of phases) {
      const spec = phase.specs[run.site!];
      const isIdle = spec === undefined || (spec.isOutside === true && spec.suspended);
      const { from, to } = activeSpan(run);
      if (!isIdle || !meets([phase], from, to)) continue;
      yield { kind: "waits", from: Math.max(from, phase.from), to: Math.min(to, phase.to) };
    }
  }
}

/** With maxActiveRuns, a cluster that starts no further run still "owns a job until its run ends". */
function* forIdleOwner({ sites }: FleetSeen, { phases, subject }: Merged): Iterable<Fault> {
  if (subject.rules.maxActive === undefined) return;
  for (const run of subject.runs) {
    const { from, to } = activeSpan(run);
    const idle = phases.filter(({ able }) => !able.includes(run.site!));
    const refusals = excusesOf(sites[run.site!]!.faults.filter(isRefusal));
    for (const span of [...idle, ...refusals].filter((one) => meets([one], from, to))) {
      yield { kind: "waits", from: Math.max(from, span.from), to: Math.min(to, span.to) };
    }
  }
}

/** A cluster owns a job until it has recorded the end of its run, which may take a step. */
function releasedAt({ entries }: Model, run: Run): number {
  const { to } = activeSpan(run);
  const line = entries.find(({ job, site }) => job === run.job && site === run.site);
  return Math.max(to, Math.min(line?.at ?? Infinity, to + STEP_MS));
}

/** It has a run, or was about to start one, or had something else to settle. */
function mayHaveTurn(site: SiteSeen, i: number, phases: readonly Phase[], m: Model, at: number) {
  const recent = phases.filter((phase) => meets([phase], at - ORDER_MS, at));
  if (recent.every(({ specs }) => specs[i] === undefined) && !m.runs.some((run) => run.site === i))
    return false;
  if (recent.some(({ specs }) => specs[i]?.isOutside === true && !specs[i].suspended)) return true;
  const excludes = mostActive(m.rules) < Infinity || m.rules.mutexes !== undefined;
  const turns = m.runs.map((run) => ({
    site: run.site,
    from: run.sentAt,
    to: (excludes ? releasedAt(m, run) : Math.min(run.runningAt, activeSpan(run).to)) + NOTICE_MS,
  }));
  if (turns.some((turn) => turn.site === i && covers([turn], at))) return true;
  if (turns.some(({ from, to }) => from < at - NOTICE_MS && at + NOTICE_MS < to)) {
    if (m.rules.mutexes === undefined) return false;
  }
  const earlier = site.faults.filter(({ from }) => site.builtAt < from && from < at);
  const crashes = earlier.filter(isCrash).map(({ from }) => ({ from, to: from + 2 * STEP_MS }));
  const isAsked = m.requests.some(
    ({ id, site: asked, at: since, runs }) =>
      asked === i &&
      since <= at &&
      m.runs.filter((run) => run.request === id && run.createdAt < at).length < runs.length,
  );
  return (
    isAsked ||
    covers([...excusesOf(earlier), ...crashes], at) ||
    phases.some(({ from }) => from <= at && at < from + NOTICE_MS) ||
    m.times.some((due) => due.time <= at && at < decidedAt(due) + NOTICE_MS)
  );
}

/** "An edit counts as soon as that cluster can get the turn. So while another cluster has an active run, only after it." */
function* rolloutsOf(fleet: FleetSeen, merged: Merged, waits: Span[]): Iterable<Fault> {
  const { phases, subject } = merged;
  const orders = fleet.sites.flatMap((site) => site.orders);
  const unheard = orders.map(({ at }) => ({ from: at, to: at + ORDER_MS }));
  for (const [i, phase] of phases.entries()) {
    const before = phases[i - 1];
    if (before === undefined || before.every === phase.every) continue;
    const hasIt = (site: number): boolean => phase.specs[site]?.every === phase.every;
    const others = [
      ...subject.runs.filter(({ site }) => !hasIt(site!)).map(activeSpan),
      // A run that waits for a mutex is active, too.
      ...subject.claims.filter(({ site }) => !hasIt(site!) && subject.rules.mutexes !== undefined),
    ];
    const troubles = fleet.sites.flatMap((site, n) =>
      phase.specs[n] === before.specs[n] && !hasIt(n) ? [] : troublesOf(site),
    );
    const ranks = fleet.sites.filter(({ builtAt }) => builtAt < Infinity).length;
    const spans = [...others, ...troubles, ...unheard, ...waits];
    const first = subject.runs.find(
      ({ request, time }) => request === undefined && time > phase.from && !has(before, time),
    );
    const to = Math.min(afterClear(spans, phase.from, ranks * RANK_MS), first?.sentAt ?? Infinity);
    yield { kind: "rollout", from: phase.from, to };
  }
}
