/** Whether the reasons that the clusters gave were true, by what was done to them. A reason that is not named here never is. */
import { Reason } from "../../../src/api/reasons.ts";
import { REQUEST_BOUND_MS } from "../../../src/domain/replicas/request-bound.ts";
import type { Entry } from "../../../src/domain/formats/ledger.ts";
import { OVERDUE_MS } from "../../../src/domain/status/overdue.ts";
import { rfc3339 } from "../../../src/base/text.ts";
import {
  anchorOf,
  jobsOfAll,
  scheduleOf,
  spanOf,
  type Evidence,
} from "../../../tools/lab/fleet-checker.ts";
import type { Complaint } from "./complaints.ts";
import type { Fault, Kind } from "./faults.ts";

/** A request of a killed replica holds a LockedCronJob up longest. Another fault may follow, ms. */
export const HANG_MS = REQUEST_BOUND_MS + 180_000;
/** A cluster may need so long to learn that a fault is over, ms. */
const ECHO_MS = 60_000;

const OUTAGES: readonly Kind[] = ["cluster stopped", "API server down", "API server restarted"];
const CUTS: readonly Kind[] = ["cut off from one voter", "cut off from all voters"];
const OF_REPLICAS: readonly Kind[] = ["replica frozen", "replica killed"];
const UNREACHED = [...OUTAGES, ...CUTS, ...OF_REPLICAS];

/** Each only once, though many versions of a ledger have it. */
function missesIn({ parts }: Evidence): (Entry & { cluster: string })[] {
  return parts.flatMap(({ cluster, history }) => {
    const all = history.flatMap(({ ledger }) => ledger.decisions);
    const misses = all.filter(({ decision }) => decision === "Missed");
    const byTime = new Map(misses.map((miss) => [`${miss.at} ${miss.tick}`, miss]));
    return Array.from(byTime.values(), (miss) => ({ ...miss, cluster }));
  });
}

/** The longest time in which no cluster has started a run, or called one missed. */
export function longestRestOf(evidence: Evidence): { from: number; ms: number } {
  const { parts, until } = evidence;
  const moments = [
    anchorOf(parts),
    until,
    ...jobsOfAll(parts).map((job) => spanOf(job).begin),
    ...missesIn(evidence).map(({ at }) => at),
  ].toSorted((a, b) => a - b);
  return moments
    .map((from, i) => ({ from, ms: (moments[i + 1] ?? from) - from }))
    .reduce((longest, rest) => (rest.ms > longest.ms ? rest : longest));
}

/** One line for each false reason of a missed run or of a condition. */
export function untrueIn(
  evidence: Evidence,
  faults: readonly Fault[],
  complaints: readonly Complaint[],
): string[] {
  const { name, spec, parts, edit } = evidence;
  const jobs = jobsOfAll(parts);
  const schedules = [spec, { ...spec, ...(edit && { schedule: edit.schedule }) }].map((one) =>
    scheduleOf(name, one),
  );
  const own = faults.filter(({ names }) => names.length === 0 || names.includes(name));
  /** @param cluster undefined: any */
  const had = (kinds: readonly Kind[], from: number, to: number, cluster?: string): boolean =>
    own.some(
      (fault) =>
        kinds.includes(fault.kind) &&
        fault.cluster === (cluster ?? fault.cluster) &&
        fault.from <= to &&
        from <= fault.to + ECHO_MS,
    );

  function isMissed({ tick, at, reason, cluster }: Entry & { cluster: string }): boolean {
    if (jobs.some((job) => job.tick === tick)) return false;
    const later = Math.max(...schedules.map((one) => one.countFires(tick, at)));
    const policy = spec.concurrencyPolicy;
    const takesAll = spec.catchUp?.policy === "All" || policy === "Queue";
    const truths: Record<string, boolean> = {
      [Reason.Superseded]: !takesAll && later > 0,
      [Reason.CatchUpLimit]: takesAll && later >= (spec.catchUp?.limit ?? 100),
      [Reason.QueueFull]: policy === "Queue" && later >= (spec.queueLimit ?? 100),
      [Reason.JobAlreadyActive]:
        policy === "Skip" &&
        parts
          .flatMap((part) => part.jobs.map(spanOf))
          .some(({ begin, end }) => begin <= at && tick <= end + 1_000),
      [Reason.CreateRefused]: had(["quota for Jobs", ...OUTAGES], tick, at, cluster),
      [Reason.Deleted]: had(["deleted and created again"], tick, at, cluster),
      [Reason.ScheduleChanged]: at >= (edit?.at ?? Infinity),
    };
    return truths[reason] === true;
  }

  function isOverdue({ at, message, cluster }: Complaint): boolean {
    const tick = Date.parse(/^run (\S+) is due/.exec(message)?.[1] ?? "");
    const began = jobs.filter((job) => job.tick === tick).map((job) => spanOf(job).begin);
    const [, holder = cluster] = /and cluster (\S+) owns the job/.exec(message) ?? [];
    const isUntold = [cluster, holder].some((one) => had(UNREACHED, at, at, one));
    return tick < at && (Math.min(...began) > at - ECHO_MS || isUntold);
  }

  /** The lab has no nodes. So each Job that is active for long has a pod that waits, or none. */
  const isPending = (at: number, cluster: string): boolean =>
    parts
      .flatMap((part) => (part.cluster === cluster ? part.jobs.map(spanOf) : []))
      .some(({ begin, end }) => begin + OVERDUE_MS <= at && at < end + ECHO_MS);

  /** Most votes have no sign of it, by its own fault or by theirs. */
  const isSilent = (at: number, cluster: string): boolean =>
    had(UNREACHED, at, at, cluster) ||
    parts.every((other) => other.cluster === cluster || had(OUTAGES, at, at, other.cluster));

  /** The cluster that it names has that very trouble. */
  function isStuck({ message, ...complaint }: Complaint): boolean {
    const [, cluster = "", reason = ""] = /^cluster (\S+) .* Degraded: (\w+)/.exec(message) ?? [];
    if (reason === "") return had(["deleted and created again"], complaint.at, complaint.at);
    // The other complaint has the time that is overdue. It comes later if that API server is away.
    const told = complaints.filter(
      (one) => one.name === name && one.cluster === cluster && one.reason === reason,
    );
    const near = [
      told.findLast(({ at }) => at <= complaint.at),
      told.find(({ at }) => complaint.at < at && at <= complaint.at + ECHO_MS),
    ];
    return near.some((one) =>
      isJust({ ...complaint, cluster, reason, message: one?.message ?? "" }),
    );
  }

  function isJust(complaint: Complaint): boolean {
    const { at, reason, message, cluster } = complaint;
    if (reason === Reason.ClusterStuck) return isStuck(complaint);
    const silent = /^cluster (\S+) has the newest run/.exec(message)?.[1] ?? "";
    const truths: Record<string, boolean> = {
      [Reason.ClusterSilent]: isSilent(at, silent),
      [Reason.VotesLost]: had(UNREACHED, at, at),
      [Reason.ReconcileFailed]: had(UNREACHED, at, at),
      [Reason.RunOverdue]: isOverdue(complaint),
      [Reason.CreateRefused]: had(["quota for Jobs", ...OUTAGES], at, at, cluster),
      [Reason.TemplateRejected]: had(["quota for Jobs"], at, at, cluster),
      [Reason.PodsPending]: isPending(at, cluster),
      [Reason.ScheduleDiffers]: had(["edited in one cluster after the other"], at - HANG_MS, at),
    };
    return truths[reason] === true;
  }

  return [
    ...missesIn(evidence).filter((miss) => !isMissed(miss)),
    ...complaints.filter((complaint) => complaint.name === name && !isJust(complaint)),
  ].map(
    ({ cluster, at, reason, message }) =>
      `${name}: at ${rfc3339(at)}, ${cluster} said ${reason}: ${message}`,
  );
}
