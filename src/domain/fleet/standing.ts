/** What people read of a LockedCronJob in its fleet. Pure. */
import type { FleetStatus } from "../../api/status.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { lastResult } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import { triggersOf } from "../requests/annotations.ts";
import { orNone, present } from "../../base/present.ts";
import { specText } from "../schedule/index.ts";
import type { Sharing } from "../status/sharing.ts";
import { no, type Verdict } from "../status/verdict.ts";
import { keepersOf, type Here } from "./own-part.ts";
import { ableIn, HEAD_START_MS } from "./place.ts";
import { otherHolder, type Sight } from "./sight.ts";
import { nameOf, NEW, scheduleId, type Cluster, type Part } from "./state.ts";
import { sharingBy } from "./status.ts";

export interface Standing extends Sharing {
  status: FleetStatus;
  /** For the condition FleetInSync. */
  sync: Verdict;
}

export const VOTES_LOST = "no run starts: most voters of the fleet do not answer";

export const HAS_TWIN =
  "no run starts: another cluster has the same fleet.cluster and the same clusterId, so each run would start twice. Give one of them another fleet.cluster in the chart";

/** Another cluster has the turn, and was silent for so long: people hear of it, ms. */
export const TELL_AFTER_MS = 60_000;

type Facts = Omit<Here, "ledger"> & { ledger: Ledger | undefined };

/** @returns undefined when this cluster is in no fleet, or the LockedCronJob is not */
export function standingOf(sight: Sight | undefined, facts: Facts): Standing | undefined {
  const { owner, ledger } = facts;
  if (sight === undefined || (owner.spec.fleet ?? ledger?.turn) === undefined) return undefined;
  const { clusters } = sight;
  const shared = sight.seen?.state?.shared;
  const others = (shared?.parts ?? []).filter(
    ({ cluster }) => cluster !== clusters.cluster && clusters.live().includes(cluster),
  );
  const keepers = ledger === undefined ? [] : keepersOf(sight, { ...facts, ledger });
  const wanted = scheduleId(specText(owner.spec));
  const behind = others.filter((part) => !part.outside && (part.wants ?? part.schedule) !== wanted);
  const able = ableIn(sight);
  const differs = keepers.length === 0 ? undefined : behindKeepers(keepers, able);
  const decidedAt = shared === undefined ? 0 : Math.max(shared.decidedAt ?? 0, lastResult(shared));
  const forOthersMs = (clusters.live().length - 1) * HEAD_START_MS;
  const sync = differs ? { ...differs, ok: false } : syncOf(sight, owner, others, behind);
  // One that runs it in addition to the fleet never has the turn.
  const isOutside = others.some((part) => part.outside && part.cluster === otherHolder(sight));
  const outside = isOutside && sync.reason === Reason.RunsOutsideFleet ? sync.reason : undefined;
  const standsBack = differs ? Reason.ScheduleDiffers : outside;
  const status = { ...statusOf(sight, owner, others, able), ...present({ standsBack }) };
  return {
    ...sharingBy(status, blockOf(sight, owner) ?? differs),
    status,
    sync,
    lastTick: shared?.lastTick ?? 0,
    patience: (dueAt) => Math.max(dueAt, decidedAt) + forOthersMs,
    left:
      sight.seen?.state?.outside === true
        ? undefined
        : shared?.left && { tick: shared.left.tick, at: shared.left.at + forOthersMs },
    overdue: overdueText(sight),
  };
}

function overdueText(sight: Sight): string {
  const { clusters } = sight;
  const holder = otherHolder(sight);
  // A holder that is cut off may have started it.
  const who =
    holder === undefined
      ? "no cluster has started it"
      : `cluster ${nameOf(holder)} owns the job, but has not reported its start`;
  const drained = clusters.isDrained(clusters.cluster) ? ". This cluster is drained" : "";
  return who + drained;
}

/** Most runs of other clusters are over so soon, ms. */
const BRIEF_MS = 10_000;

/** A run has just become due, and another cluster has it. The status waits, so that one write tells of all of a short run. */
export function isBriefTurn(
  owner: LockedCronJob,
  ledger: Ledger | undefined,
  now: number,
): boolean {
  if (ledger?.turn?.is !== "over") return false;
  const { observedGeneration, nextScheduleTime = "" } = owner.status ?? {};
  const dueAt = Date.parse(nextScheduleTime);
  const isOpen = dueAt - (owner.spec.jitterSeconds ?? 0) * 1000 > ledger.lastTick;
  return (
    isOpen &&
    dueAt <= now &&
    now < dueAt + BRIEF_MS &&
    observedGeneration === owner.metadata.generation
  );
}

const namesOf = (parts: readonly Pick<Part, "cluster">[]): string[] =>
  [...new Set(parts.map(({ cluster }) => nameOf(cluster)))].toSorted();
const listOf = (parts: readonly Pick<Part, "cluster">[]): string => namesOf(parts).join(", ");

function statusOf(
  sight: Sight,
  owner: LockedCronJob,
  others: readonly Part[],
  able: readonly Part[],
): FleetStatus {
  const holder = otherHolder(sight);
  const asked = triggersOf(owner).flatMap((one) => (one.ok ? [one.value.id] : []));
  const trigger = asked.findLast((id) => others.some(({ took }) => took?.includes(id))) ?? "";
  const taker = others.find(({ took }) => took?.includes(trigger));
  return present({
    cluster: nameOf(sight.clusters.cluster),
    drained: sight.clusters.isDrained(sight.clusters.cluster) ? (true as const) : undefined,
    turn: holder === undefined ? undefined : nameOf(holder),
    active: orNone(namesOf(able)),
    inactive: orNone(
      namesOf(others.filter((part) => !able.includes(part) && part.outside !== true)),
    ),
    passedOn: taker && { trigger, cluster: nameOf(taker.cluster) },
  });
}

function blockOf(sight: Sight, owner: LockedCronJob): Verdict | undefined {
  if (!sight.clusters.isConnected()) return no(Reason.VotesLost, VOTES_LOST);
  if (sight.clusters.hasTwin()) return no(Reason.DuplicateCluster, HAS_TWIN);
  const holder = otherHolder(sight);
  return holder === undefined ? undefined : standingBehind(sight, holder, owner);
}

/** @param holder another cluster, which has the turn */
export function standingBehind(
  { clusters, seen }: Sight,
  holder: Cluster,
  owner: LockedCronJob | undefined,
): Verdict {
  const name = nameOf(holder);
  if (clusters.silentMs(holder) > TELL_AFTER_MS) {
    const seconds = owner?.spec.fleet?.takeOverAfterSeconds;
    const or = seconds === undefined ? "" : `, or was silent for takeOverAfterSeconds (${seconds})`;
    const wayOut = clusters.isGone(holder)
      ? "Another cluster takes over 5 minutes after its last heartbeat"
      : `The next run waits until it returns${or}`;
    const message = `cluster ${name} has the newest run, and is silent. ${wayOut}`;
    return { ok: false, reason: Reason.ClusterSilent, message };
  }
  const { stuck, shared } = seen?.state ?? NEW;
  const isOutside = shared.parts?.some((part) => part.cluster === holder && part.outside) === true;
  if (stuck !== undefined) {
    return { ok: false, reason: Reason.ClusterStuck, message: stuckText(name, stuck) };
  }
  return isOutside
    ? { ok: true, reason: Reason.RunsOutsideFleet, message: runsOutside(name) }
    : { ok: true, reason: Reason.OtherCluster, message: `cluster ${name} owns the job` };
}

const stuckText = (cluster: string, why: string): string =>
  why === Reason.Deleted
    ? `cluster ${cluster} has deleted the job, and its last run there is not over`
    : `cluster ${cluster} owns the job, and is Degraded: ${why}`;

const runsOutside = (name: string): string =>
  `cluster ${name} runs it without spec.fleet, so no run starts here. Add spec.fleet there, or suspend it there`;

function behindKeepers(keepers: readonly Part[], able: readonly Part[]): Verdict {
  const ok = keepers.some((part) => able.includes(part));
  const what = ok
    ? "so no scheduled run starts here"
    : "and it is suspended or silent there. So no scheduled run starts";
  const message = `another schedule counts in the fleet, that of ${listOf(keepers)}, ${what}. Give all clusters the same schedule`;
  return { ok, reason: Reason.ScheduleDiffers, message };
}

function syncOf(
  sight: Sight,
  { spec }: LockedCronJob,
  others: readonly Part[],
  behind: readonly Part[],
): Verdict {
  const { clusters } = sight;
  if (clusters.hasTwin()) return no(Reason.DuplicateCluster, HAS_TWIN);
  const outside = others.find((part) => part.outside === true);
  if (outside !== undefined) {
    const name = nameOf(outside.cluster);
    const beside = `cluster ${name} runs it without spec.fleet, in addition to the fleet. Add spec.fleet there, or give it another name`;
    const isHeld = sight.seen?.state?.outside === true;
    return no(Reason.RunsOutsideFleet, isHeld ? runsOutside(name) : beside);
  }
  if (behind.length > 0) {
    const message = `the schedule differs in ${listOf(behind)}, and only one counts at a time. Give all clusters the same schedule`;
    return no(Reason.ScheduleDiffers, message);
  }
  const live = clusters.live().map(nameOf);
  const twice = live.find((name, i) => live.indexOf(name) < i);
  if (twice !== undefined) {
    const message = `two clusters have the name ${twice}, so prefer and drain mean both. Give one of them another fleet.cluster in the chart`;
    return no(Reason.DuplicateCluster, message);
  }
  const known = namesOf(clusters.known().map((cluster) => ({ cluster })));
  const unknown = clusters.hasHeard()
    ? spec.fleet?.prefer?.find((name) => !known.includes(name))
    : undefined;
  if (unknown !== undefined) {
    const message = `spec.fleet.prefer has "${unknown}", and the fleet has no such cluster. It has ${known.join(", ")}`;
    return no(Reason.UnknownCluster, message);
  }
  return { ok: true, reason: Reason.InSync, message: "all clusters that have it agree" };
}
