/** What this cluster has to say of itself, and whether its schedule counts. Pure. */
import type { LockedCronJob } from "../../api/types.ts";
import { providerOf } from "../job/provider.ts";
import { activeRuns, isUnlimited, ticksFrom } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import { mutexNames } from "../ledger/lock-terms.ts";
import { waitingRequest } from "../requests/open.ts";
import { shortUid } from "../restore/mark.ts";
import { isStopped } from "../suspend/pause.ts";
import { orNone, present } from "../../base/present.ts";
import { isTaken, nextTrigger } from "../requests/taken.ts";
import { specText, type ParseScheduleResult } from "../schedule/index.ts";
import { suspensionOf, type Suspension } from "../suspend/suspension.ts";
import { isListEntry, listEntries } from "./open-times.ts";
import { isPeriodsEntry } from "./periods.ts";
import { isLostFor, otherHolder, type Sight } from "./sight.ts";
import { GOES_FIRST, scheduleId, type Part } from "./state.ts";
import { partOf } from "./tell.ts";
import { lastUntil, turnOf } from "../ledger/turn.ts";

/** One LockedCronJob in this cluster. */
export interface Here {
  owner: LockedCronJob;
  ledger: Ledger;
  schedule: ParseScheduleResult | undefined;
  clusterPause?: Suspension | undefined;
  now: number;
}

function isOff({ owner, ledger, schedule, clusterPause, now }: Here): boolean {
  if (schedule?.ok !== true || clusterPause !== undefined) return true;
  if (suspensionOf(owner, now, ledger) !== undefined) return true;
  // Without spec.fleet, the provider's runs keep the members back as the job's own would.
  if (owner.spec.fleet !== undefined && providerOf(owner)?.isTakenOver === false) return true;
  return schedule.schedule.next(Math.min(now, ticksFrom(ledger))) === null;
}

/** Without spec.fleet: it starts runs, or has an active one. */
export function runsAlone(here: Here): boolean {
  const { owner, ledger, now } = here;
  if (activeRuns(ledger).length > 0) return true;
  // ORDER: until the ledger has the mark, a replica with an old copy may start a run.
  const isGoing = isStopped(owner, ledger, now) ? ledger.suspended !== true : !isOff(here);
  return isGoing && here.schedule?.ok === true;
}

const MOST_TAKEN = 3;

/** undefined: it has no part in the fleet. */
export function ownPart(sight: Sight, here: Here): Part | undefined {
  const { owner, ledger } = here;
  const { cluster } = sight.clusters;
  const who = { cluster, owner: shortUid(ledger.owner) };
  const schedule = scheduleId(ledger.schedule);
  if (owner.spec.fleet === undefined)
    return runsAlone(here) ? { ...who, schedule, outside: true } : undefined;
  const state = sight.seen?.state;
  const told = partOf(state, cluster);
  const asked = state?.shared.parts?.filter((part) => part !== told).map(({ asks }) => asks?.id);
  const started = ledger.runs
    .flatMap(({ manual }) => (manual?.kind === "trigger" ? [manual.id] : []))
    .filter((id) => asked?.includes(id));
  const took = [...new Set([...(told?.took ?? []), ...started])]
    .filter((id) => !isListEntry(id) && !isPeriodsEntry(id))
    .slice(-MOST_TAKEN);
  const wants = scheduleId(specText(owner.spec));
  const asks = urgentTrigger(here);
  const isAsking = otherHolder(sight) !== undefined || told?.asks?.id === asks?.id;
  return present({
    ...who,
    schedule,
    wants: wants === schedule ? undefined : wants,
    lastUntil: goesFirst(sight, here) ? GOES_FIRST : lastUntil(ledger),
    // Until it has lost the mark, it has not obeyed onResume.
    off: isOff(here) || ledger.suspended === true ? (true as const) : undefined,
    resumedAt: ledger.suspended === true && !isOff(here) ? ledger.suspendedUntil : undefined,
    asks: isAsking ? asks : undefined,
    took: orNone([
      ...(told?.took ?? []).filter(isPeriodsEntry),
      ...took,
      ...listEntries(ledger, told),
    ]),
  });
}

/** A request waits behind another owner or behind a run of this cluster. An owner with a backlog would keep it out for ever. */
function goesFirst(sight: Sight, here: Here): boolean {
  const { owner, ledger, schedule, clusterPause, now } = here;
  if (schedule?.ok !== true || clusterPause !== undefined || now < (lastUntil(ledger) ?? 0))
    return false;
  // Such a job has an owner only while a Job is being created.
  if (isUnlimited(owner.spec) && mutexNames(owner).length === 0) return false;
  if (waitingRequest(owner, ledger, schedule.schedule, now) === undefined) return false;
  if (otherHolder(sight) !== undefined || (ledger.yielded ?? []).length > 0) return true;
  // A cluster that starts no scheduled runs goes first for one run only, so that a long backfill leaves room for them.
  const { is, behind } = turnOf(ledger);
  const isServed = (is === "ours" || is === "ended") && (behind === true || isOff(here));
  const isTold = partOf(sight.seen?.state, sight.clusters.cluster)?.lastUntil === GOES_FIRST;
  return !isServed && (is === "ended" || isTold);
}

/** In one cluster it would not wait for an active run. Its changes may be secret, so one with changes stays here. */
function urgentTrigger({ owner, ledger, clusterPause }: Here): Part["asks"] {
  const trigger = nextTrigger(owner, ledger);
  if (trigger === undefined || clusterPause !== undefined) return undefined;
  const { id, policy, changes } = trigger;
  const isUrgent = policy === "Override" || owner.spec.concurrencyPolicy === "Replace";
  return isUrgent && changes === undefined ? { id, policy } : undefined;
}

/** A trigger of another cluster, for the one that has the turn. */
export function passedTrigger({ seen, clusters }: Sight, { owner, ledger }: Here): Part["asks"] {
  const active = activeRuns(ledger);
  if (turnOf(ledger).is !== "ours" || active.length === 0) return undefined;
  // Its Job would be refused as well. The turn ends in some seconds, and then its own cluster starts it.
  if (active.some(({ refusal }) => refusal !== undefined)) return undefined;
  return seen?.state?.shared.parts
    ?.filter(({ cluster }) => cluster !== clusters.cluster)
    .map(({ asks }) => asks)
    .find(
      (asks) => asks !== undefined && !isTaken(owner, ledger, { kind: "trigger", id: asks.id }),
    );
}

/**
 * One schedule counts at a time. An edit counts where the schedule that counted is edited. A cluster that has another one waits
 * for the rollout, unless no cluster is left that has the one that counts.
 *
 * @returns the other clusters for whose schedule it stands back; none: its own counts, or will
 */
export function keepersOf(sight: Sight, here: Here): Part[] {
  const { owner, ledger } = here;
  const { clusters } = sight;
  const isBehind = turnOf(ledger).behind === true;
  if (!isBehind && ledger.schedule === specText(owner.spec)) return [];
  const { parts = [], calendar } = sight.seen?.state?.shared ?? {};
  const counting = isBehind ? calendar?.schedule : scheduleId(ledger.schedule);
  const keepers = parts.filter(
    ({ cluster, schedule, outside }) =>
      cluster !== clusters.cluster &&
      schedule === counting &&
      outside !== true &&
      clusters.known().includes(cluster) &&
      !isLostFor(sight, owner.spec, cluster),
  );
  const inUse = keepers.filter(({ cluster }) => !clusters.isDrained(cluster));
  const isAble = !isOff(here) && !clusters.isDrained(clusters.cluster);
  // Two that start no runs must not take the schedule from each other for ever.
  if (isBehind) return isAble ? inUse : keepers;
  const wanted = scheduleId(specText(owner.spec));
  return isAble ? [] : inUse.filter(({ off, wants }) => off !== true && wants !== wanted);
}
