/**
 * Keeps a tape beside each version of each ledger in a trace, and gives it what the write of that version had in hand: the schedule, the
 * claims, the requests and the results of that one write.
 */
import type { LockedCronJob } from "../../../src/api/types.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { parseMark } from "../../../src/domain/formats/mark-json.ts";
import type { Mark } from "../../../src/domain/formats/mark.ts";
import { spanOf, type TimeSpan } from "../../../src/domain/formats/span.ts";
import { namesDate, unitOfWork } from "../../../src/domain/ledger/each-time.ts";
import { hasUnsettled, ticksFrom } from "../../../src/domain/ledger/ledger.ts";
import { runsAtWork } from "../../../src/domain/ledger/retries.ts";
import { isOfEdit } from "../../../src/domain/periods/open-times/skips.ts";
import { shortUid } from "../../../src/domain/restore/mark.ts";
import type { Stored } from "../world/api-server.ts";
import {
  besideKey,
  contentsOf,
  createCluster,
  keyOf,
  waitingIn,
  type Cluster,
  type Version,
} from "./cluster.ts";
import { withinBounds } from "./rules/bound.ts";
import { withEdit, type Edit } from "./rules/edit.ts";
import { duePeriods, lastPeriod, periodAt } from "./rules/periods.ts";
import { withSkip } from "./rules/times.ts";
import { withHeldTimes, withLostRuns, withUnknownUntil } from "./rules/restore.ts";
import type { Sighting, Trace } from "./trace.ts";
import { datesOfJobs, withWrite, type Observer, type Write } from "./writes.ts";

const CARRIES: Record<string, Edit["carries"]> = { CatchUp: "each", FromNow: "none" };

function ledgerIn(object: Stored): Ledger | undefined {
  try {
    const ledger = JSON.parse(contentsOf(object)) as Ledger;
    return Array.isArray(ledger.runs) ? ledger : undefined;
  } catch {
    return undefined;
  }
}

/** A job that gets its times from this one needs each time. */
const isNeededAfter = (cluster: Cluster, key: string): boolean =>
  cluster.all("lockedcronjobs").some((one) => {
    const { spec } = cluster.ownerOf(keyOf(one))!;
    return cluster.originOf(keyOf(one)) === key && unitOfWork(spec) !== undefined;
  });

/** The version with the schedule that the ledger has now. */
function withSchedule(
  cluster: Cluster,
  before: Version,
  { key, at, ledger, owner }: Write,
): Version {
  const { schedule } = ledger;
  if (schedule === before.schedule && key === before.seed) return before;
  const next = { ...before, schedule, seed: key };
  const [from, to] = [before, next].map((one) => cluster.sourceKey(key, one.schedule));
  // Only the ledger of the new job tells whether it continues the old one.
  if (to !== undefined && !cluster.hasLedger(to)) return before;
  const names = to && cluster.versions.get(to)?.ledger.formerNames;
  // The job that gives it its times has another name, and the same tape.
  const isSameSource =
    from !== undefined &&
    to !== undefined &&
    (from === to || !cluster.hasLedger(from) || names?.includes(from.split("/")[1]!));
  const [waits] = duePeriods(cluster.withDue(key, before, at));
  const differs = (until: number): TimeSpan[] => [
    ...before.differs,
    { from: waits?.from ?? lastPeriod(before.tape, at)?.from ?? 0, to: until },
  ];
  if (isSameSource) return waits ? { ...next, differs: differs(at + 1) } : next;
  // Today's edit drops a skip with its time. On a tape, both stay.
  const tape = (before.ledger.openTimes?.skips ?? [])
    .filter((skip) => !isOfEdit(skip))
    .reduce(
      (one, { tick }) => {
        const period = periodAt(one, tick);
        return period?.to === tick ? withSkip(one, period) : one;
      },
      cluster.withDue(key, before, at),
    );
  const [old, edited] = [
    [from, before],
    [to, next],
  ].map(([source, own]) => {
    const version = (
      source ? cluster.versions.get(cluster.originOf(source as string)) : own
    ) as Version;
    return version && cluster.scheduleOf(version.schedule, version.seed);
  });
  if (!old || !edited) return { ...next, tape: { ...tape, anchor: at } };
  const { spec } = owner;
  const isNeeded = unitOfWork(spec) !== undefined || isNeededAfter(cluster, key);
  const carries =
    CARRIES[spec.onScheduleChange ?? ""] ?? (isNeeded || spec.cronJobRef ? "dates" : "weeks");
  const { created } = before;
  const edit = {
    old,
    edited,
    now: at,
    created,
    isNeeded,
    namesDate: namesDate(spec),
    carries,
  } as const;
  const isLost = ledger.restore?.at === at || ledger.restore?.at !== before.ledger.restore?.at;
  const until = edited.next(edited.next(at) ?? at) ?? at;
  return {
    ...next,
    tape: withEdit(tape, edit),
    ...((waits || isLost) && { differs: differs(until) }),
  };
}

/** The version of a checkpoint goes on in this ledger, which may have other runs. */
function fromCheckpoint(newest: Version, { runs }: Ledger, stale?: Version): Version {
  const lost = runsAtWork(newest.ledger).filter(
    (one) => (one.jobUID ?? hasUnsettled(one)) && !runs.some(({ runId }) => runId === one.runId),
  );
  const ended = (stale?.ledger.runs ?? [])
    .filter(({ runId }) => !runsAtWork(newest.ledger).some((run) => run.runId === runId))
    .map(({ jobName }) => jobName);
  return { ...newest, ended, tape: withLostRuns(newest.tape, lost.map(spanOf)) };
}

export function createShadow(trace: Trace, observer: Observer) {
  const cluster = createCluster();
  const { declaredAt } = cluster;
  const dates = datesOfJobs(trace);
  const byContents = new Map<string, Version>();
  /** By the uid of its job. */
  const newestOf = new Map<string, Version>();
  const byPosition = new Map<string, Version>();
  const checkpoints = new Map<string, Mark>();
  /** The uids of the Ledgers that were created with contents. */
  const copies = new Set<string>();
  const owners = new Map<string, LockedCronJob>();
  const positionOf = ({ owners: uids, token, generation }: Mark): string =>
    `${uids.at(-1)} ${token} ${generation}`;

  /** A replica has seen their deletion. Redis may get that checkpoint a moment after the replica has used it. */
  const endedLedgers = new Set(
    trace.sightings.flatMap((one) => {
      const mark =
        one.is === "checkpoint" && one.text?.includes('"endedAt"') && parseMark(one.text);
      return mark ? `${mark.owners.at(-1)} ${mark.token}` : [];
    }),
  );

  function checkpointFor(
    key: string,
    ledger: Ledger,
  ): { mark: Mark; version: Version } | undefined {
    const keys = [key, ...(ledger.formerNames ?? []).map((name) => besideKey(key, name))];
    const [mark] = keys
      .flatMap((one) => checkpoints.get(one) ?? [])
      .toSorted((a, b) => b.token - a.token);
    // The checkpoint of a ledger that has ended counts as one more write.
    const version =
      mark &&
      (byPosition.get(positionOf(mark)) ??
        byPosition.get(positionOf({ ...mark, generation: mark.generation - 1 })));
    return version && { mark, version };
  }

  /** The version that this write continues. The operator's own rules tell whether versions are lost, and they stay with a tape. */
  function baseOf(write: Write, object: Stored, stored: Version | undefined): Version {
    const { key, ledger, at, owner } = write;
    const isFirst = stored?.ledger.owner !== ledger.owner;
    const isRestored = ledger.restore?.at !== stored?.ledger.restore?.at;
    if (!isFirst && !isRestored) return stored;
    const inRedis = checkpointFor(key, ledger);
    const newest = newestOf.get(ledger.owner);
    // Redis may be empty, and a replica that has outlived the restore remembers the checkpoint.
    const isRemembered =
      newest &&
      ledger.token >= newest.ledger.token &&
      ledger.lastLaunched === newest.ledger.lastLaunched;
    const version =
      isRemembered &&
      newest.ledger.token > (inRedis?.version.ledger.token ?? 0) &&
      !(stored && stored.ledger.token < declaredAt())
        ? newest
        : inRedis?.version;
    const isAhead =
      version && version !== stored && version.ledger.token >= (stored?.ledger.token ?? 0);
    const created = Date.parse(owner.metadata.creationTimestamp);
    const known = isAhead
      ? fromCheckpoint(version, ledger, stored)
      : stored && !isFirst
        ? fromCheckpoint(stored, ledger)
        : stored;
    if (known === undefined) {
      const tape = { stretches: [], anchor: ticksFrom(ledger) };
      return {
        ledger,
        tape,
        schedule: ledger.schedule,
        seed: key,
        created,
        unstruck: {},
        differs: [],
      };
    }
    // The end of a renamed ledger may be only in the memory of the replica.
    const isRenamed =
      known.seed !== key &&
      ledger.heldBack?.at === known.ledger.heldBack?.at &&
      !ledger.unknownUntil &&
      !ledger.openTimes?.ranges?.some(({ state }) => state === "MayHaveRun");
    const isWhole =
      isRenamed ||
      (stored && !copies.has(object.metadata.uid)) ||
      endedLedgers.has(`${shortUid(known.ledger.owner)} ${known.ledger.token}`);
    const isDeclared = known.ledger.token < declaredAt();
    const isGap = !isFirst && version === undefined;
    const until = isDeclared
      ? declaredAt()
      : isFirst && !isWhole
        ? created
        : isGap
          ? at
          : undefined;
    if (until === undefined) return known;
    const rerun = [...waitingIn(known), ...(known.ledger.retries ?? []).map(spanOf)];
    return { ...known, tape: withUnknownUntil(withLostRuns(known.tape, rerun), until, !isAhead) };
  }

  function ledgerStored(object: Stored, at: number, isNew: boolean): void {
    const [key, ledger] = [keyOf(object), ledgerIn(object)];
    const old = cluster.find("ledgers", key);
    const stored = old && byContents.get(contentsOf(old));
    if (ledger === undefined) return;
    if (isNew) {
      copies.add(object.metadata.uid);
      return void cluster.versions.set(key, byContents.get(contentsOf(object))!);
    }
    const living = cluster.ownerOf(key);
    if (living?.metadata.uid === ledger.owner) owners.set(ledger.owner, living);
    const owner = owners.get(ledger.owner) ?? owners.get(stored?.ledger.owner ?? "") ?? living;
    const isSame = old !== undefined && contentsOf(old) === contentsOf(object);
    if (owner === undefined) return;
    const write = { key, at, ledger, owner, dates, before: stored?.ledger };
    let version = stored!;
    if (!isSame) {
      const found = baseOf(write, object, stored);
      const { source } = cluster.sourceOf(key, found, at) ?? {};
      const times = cluster.timesOf(key, found);
      const base =
        source && times
          ? { ...found, tape: withHeldTimes(found.tape, source, times.unmovedAt) }
          : found;
      const next = withWrite(cluster, base, write, observer, (one) =>
        withSchedule(cluster, one, write),
      );
      version = { ...next, ledger, tape: withinBounds(next.tape) };
    }
    cluster.versions.set(key, version);
    byContents.set(contentsOf(object), version);
    newestOf.set(ledger.owner, version);
    byPosition.set(
      `${shortUid(ledger.owner)} ${ledger.token} ${object.metadata.generation}`,
      version,
    );
  }

  function see(sighting: Sighting): void {
    if (sighting.is === "checkpoint") {
      const mark = parseMark(sighting.text ?? "");
      if (sighting.key === undefined) checkpoints.clear();
      else if (mark) checkpoints.set(sighting.key.split(":").at(-1)!, mark);
    } else if (sighting.is === "restored") {
      cluster.objects.clear();
      for (const [plural, object] of sighting.objects) {
        cluster.store(plural, object);
        const version = plural === "ledgers" && byContents.get(contentsOf(object));
        if (version) cluster.versions.set(keyOf(object), version);
      }
    } else if (sighting.plural !== "jobs") {
      const { plural, object, at } = sighting;
      if (plural === "ledgers" && sighting.is === "stored")
        ledgerStored(object, at, sighting.isNew);
      cluster.store(plural, object, sighting.is === "deleted");
    }
  }

  let seen = 0;
  return {
    cluster,
    /** Follows the trace up to this instant. */
    goTo(instant: number): void {
      for (let one; (one = trace.sightings[seen]) && one.at <= instant; seen++) see(one);
    },
  };
}
