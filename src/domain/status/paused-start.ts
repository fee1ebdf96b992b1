/** How pauses delay the start of a scheduled run: those of its job, of the cluster, and of the jobs in spec.after. Pure. */
import { ConditionType, Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import { upstreamNames } from "../after/graph.ts";
import type { Results } from "../after/results.ts";
import { jobsBefore, jobsBeforeByName } from "../after/upstream.ts";
import type { Ledger } from "../formats/ledger.ts";
import { carriedTimes, ticksFrom } from "../ledger/ledger.ts";
import { endOf } from "../ledger/lines.ts";
import { conditionOf, statusSince } from "../objects/conditions.ts";
import type { Schedule } from "../schedule/index.ts";
import { stoppedUntil } from "../suspend/pause.ts";
import { pausesOf } from "../suspend/suspension.ts";
import { resumedAt } from "./last-runs.ts";
import type { RunFacts } from "./overdue.ts";

interface Facts extends Pick<RunFacts, "owner" | "upstream" | "clusterPause" | "now"> {
  ledger: Ledger;
  schedule: Schedule;
}

type Job = Pick<Results, "owner" | "ledger" | "times">;

interface Span {
  from: number;
  until: number;
}

/** Since when the stored status has said that the job or the cluster is paused, ms. */
function toldPausedSince(owner: LockedCronJob): number | undefined {
  const { reason, lastTransitionTime } = conditionOf(owner, ConditionType.SuccessOverdue) ?? {};
  const isPaused = reason === Reason.Suspended || reason === Reason.ClusterPaused;
  return isPaused ? parseTime(lastTransitionTime) : undefined;
}

/** The job's pause that the stored status still tells of, although it is over. A resume has given it an end, if it had none. */
export function endedPause({ owner, ledger, clusterPause, now }: Facts): Span | undefined {
  const from = toldPausedSince(owner);
  if (from === undefined || (clusterPause ?? stoppedUntil(owner, ledger, now)) !== undefined)
    return undefined;
  const ofCluster = owner.status?.pauses?.find(({ scope }) => scope === "Cluster")?.until;
  const planned = Math.max(ledger.suspendedUntil ?? 0, parseTime(ofCluster));
  return { from, until: planned > from ? Math.min(planned, now) : now };
}

/** The pause with an end that holds the job at an instant which is not in the past. */
function pauseAt({ owner, ledger }: Job, at: number, facts: Facts): Span | undefined {
  const { until: clusterEnd = 0 } = facts.clusterPause ?? {};
  const free = Math.max(at, clusterEnd);
  const until = free === Infinity ? free : (stoppedUntil(owner, ledger, free) ?? free);
  if (until === at || until === Infinity) return undefined;
  // Only a planned pause has its beginning. Of the others, the status knows it.
  const planned = pausesOf(owner, at, ledger).map(({ from }) => from || Infinity);
  const told = [toldPausedSince(owner), statusSince(owner, ConditionType.Suspended, "True")];
  return { from: Math.min(at, ...planned, ...told.map((since) => since ?? at)), until };
}

const isUnstarted = (ledger: Ledger, tick: number): boolean =>
  tick > ticksFrom(ledger) ||
  carriedTimes(ledger).includes(tick) ||
  ledger.runs.some((run) => run.tick === tick && (run.manual ?? run.jobUID) === undefined);

/** A run starts within milliseconds of a resume, and so before the status tells of that. */
function wasUnstarted(ledger: Ledger, tick: number, at: number): boolean {
  const first = ledger.decisions.find((entry) => entry.tick >= tick);
  return first !== undefined && first.decision !== "Finished" && first.at >= at;
}

/**
 * The instant from which the deadline of a run counts, by the pauses that are known now. A pause in which the run comes due moves it to the
 * end of that pause. A later pause adds only the time for which nothing else holds the run: if its upstream job succeeds at 06:56, a pause
 * from 06:55 to 06:58 adds two minutes. A run that has started gets nothing.
 */
export function pausedStart(facts: Facts, tick: number): number {
  const { owner, ledger, schedule, now } = facts;
  const jobs = jobsBeforeByName(facts.upstream);
  // The jobs of a pipeline may share their upstream jobs, step after step.
  const known = new Map<string, number>();
  function startOf(job: Job, time: number, ended?: Span): number {
    const { ledger: its, times } = job;
    const due = times.movedAt(time);
    const waits = its && (isUnstarted(its, time) || (ended && wasUnstarted(its, time, ended.from)));
    if (!waits) return due;
    const needs = upstreamNames(job.owner.spec).flatMap((name) => {
      const other = jobs.get(name);
      const needed = other?.times.lastFire(0, other.times.unmovedAt(due)) ?? undefined;
      return other && needed !== undefined ? { name, other, needed } : [];
    });
    const starts = needs.map(({ name, other, needed }) => {
      const key = `${name} ${needed}`;
      const found = known.get(key) ?? startOf(other, needed);
      known.set(key, found);
      return found;
    });
    const start = Math.max(due, ...starts);
    const wantedAt = Math.max(start, times.dueAt(time));
    const pause = (wantedAt <= now && ended) || pauseAt(job, Math.max(wantedAt, now), facts);
    if (pause === undefined) return start;
    if (pause.from <= wantedAt) return Math.max(start, pause.until);
    const readyAt = needs.map(({ other, needed }) => {
      const line = other.lines.get(needed);
      return line?.outcome === "Succeeded" ? endOf(line) : Infinity;
    });
    const heldFrom = Math.max(pause.from, ...readyAt);
    // A deadline that was missed before the pause stays missed.
    const isInTime = heldFrom < start + 1000 * (owner.spec.successDeadlineSeconds ?? 0);
    return isInTime ? start + Math.max(0, pause.until - heldFrom) : start;
  }
  return startOf({ owner, ledger, times: schedule }, tick, endedPause(facts));
}

/** When the last pause with an end is or was over, of all jobs in spec.after through all steps, ms. 0: they have had none. */
export const upstreamPausedUntil = ({ upstream }: Pick<RunFacts, "upstream">): number =>
  Math.max(
    0,
    ...jobsBefore(upstream).map(({ owner, ledger }) =>
      Math.min(ledger?.suspendedUntil ?? 0, resumedAt(owner)),
    ),
  );
