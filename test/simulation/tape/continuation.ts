/**
 * Finds the version that a write continues: the stored one, that of a checkpoint, or that of a predecessor. The operator's rules for
 * noticing a loss would stay with a tape, so this file only reads their outcome from the trace.
 */
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { parseMark } from "../../../src/domain/formats/mark-json.ts";
import type { Mark } from "../../../src/domain/formats/mark.ts";
import { spanOf } from "../../../src/domain/formats/span.ts";
import { hasUnsettled, ticksFrom } from "../../../src/domain/ledger/ledger.ts";
import { runsAtWork } from "../../../src/domain/ledger/retries.ts";
import { shortUid } from "../../../src/domain/restore/mark.ts";
import { siblingOf } from "../../../src/domain/conflicts/times.ts";
import { waitingIn, type Cluster, type Version } from "./cluster.ts";
import { withLostRuns, withUnknownUntil } from "./rules/restore.ts";
import type { Write } from "./step.ts";
import type { Trace } from "./trace.ts";

const nameOf = ({ owner, token }: Ledger): string => `${shortUid(owner)} ${token}`;
const nameOfMark = ({ owners, token }: Mark): string => `${owners.at(-1)} ${token}`;

function newVersion({ key, ledger, owner }: Write): Version {
  const created = Date.parse(owner.metadata.creationTimestamp);
  const tape = { stretches: [], anchor: ticksFrom(ledger) };
  return { ledger, tape, schedule: ledger.schedule, seed: key, created, unstruck: {}, differs: [] };
}

/**
 * The version goes on in a ledger that may have other runs.
 * @param backup the older version that the ledger was
 */
function withRunsOf(newest: Version, { runs }: Ledger, backup?: Version): Version {
  const active = runsAtWork(newest.ledger);
  const lost = active.filter(
    (one) => (one.jobUID ?? hasUnsettled(one)) && !runs.some(({ runId }) => runId === one.runId),
  );
  const ended = (backup?.ledger.runs ?? [])
    .filter(({ runId }) => !active.some((run) => run.runId === runId))
    .map(({ jobName }) => jobName);
  return { ...newest, ended, tape: withLostRuns(newest.tape, lost.map(spanOf)) };
}

const holdsAnything = (ledger: Ledger, before: Ledger): boolean =>
  ledger.heldBack?.at !== before.heldBack?.at ||
  ledger.unknownUntil !== undefined ||
  ledger.openTimes?.ranges?.some(({ state }) => state === "MayHaveRun") === true;

export function createContinuation(cluster: Cluster, { sightings }: Trace) {
  const inRedis = new Map<string, Mark>();
  /** By its name and the generation of its Ledger. */
  const written = new Map<string, Version>();
  /** By the uid of its job. */
  const newest = new Map<string, Version>();
  /** A replica has seen their deletion. Redis may get that checkpoint a moment after the replica has used it. */
  const seenToEnd = new Set(
    sightings.flatMap((one) => {
      const mark =
        one.is === "checkpoint" && one.text?.includes('"endedAt"') && parseMark(one.text);
      return mark ? nameOfMark(mark) : [];
    }),
  );

  function checkpointOf({ key, ledger }: Write, stored: Version | undefined): Version | undefined {
    const keys = [key, ...(ledger.formerNames ?? []).map((name) => siblingOf(key, name))];
    const [mark] = keys
      .flatMap((one) => inRedis.get(one) ?? [])
      .toSorted((a, b) => b.token - a.token);
    // The checkpoint of a ledger that has ended counts as one more write.
    const [exact, before] = [0, 1].map(
      (less) => mark && written.get(`${nameOfMark(mark)} ${mark.generation - less}`),
    );
    const found = exact ?? before;
    // A replica that has outlived the restore remembers the checkpoint, whatever Redis has.
    const last = newest.get(ledger.owner);
    const isRemembered =
      last !== undefined &&
      last.ledger.token <= ledger.token &&
      last.ledger.token > (found?.ledger.token ?? 0) &&
      last.ledger.lastLaunched === ledger.lastLaunched &&
      (stored?.ledger.token ?? Infinity) >= cluster.declaredAt();
    return isRemembered ? last : found;
  }

  function afterLoss(write: Write, stored: Version | undefined, isCopy: boolean): Version {
    const { key, ledger, at, owner } = write;
    const isFirst = stored?.ledger.owner !== ledger.owner;
    const checkpoint = checkpointOf(write, stored);
    const isAhead =
      checkpoint && checkpoint !== stored && checkpoint.ledger.token >= (stored?.ledger.token ?? 0);
    let known = stored;
    if (isAhead) known = withRunsOf(checkpoint, ledger, stored);
    else if (stored && !isFirst) known = withRunsOf(stored, ledger);
    if (known === undefined) return newVersion(write);
    // The end of a renamed ledger may be only in the memory of the replica.
    const isRenamed = known.seed !== key && !holdsAnything(ledger, known.ledger);
    const isWhole = isRenamed || (stored && !isCopy) || seenToEnd.has(nameOf(known.ledger));
    let until = !isFirst && checkpoint === undefined ? at : undefined;
    if (isFirst && !isWhole) until = Date.parse(owner.metadata.creationTimestamp);
    if (known.ledger.token < cluster.declaredAt()) until = cluster.declaredAt();
    if (until === undefined) return known;
    const asked = [...waitingIn(known), ...(known.ledger.retries ?? []).map(spanOf)];
    return { ...known, tape: withUnknownUntil(withLostRuns(known.tape, asked), until, !isAhead) };
  }

  return {
    /** @param isCopy the Ledger was created with contents */
    baseOf(write: Write, stored: Version | undefined, isCopy: boolean): Version {
      const { key, ledger, at } = write;
      const goesOn =
        stored?.ledger.owner === ledger.owner && stored.ledger.restore?.at === ledger.restore?.at;
      const base = goesOn ? stored : afterLoss(write, stored, isCopy);
      const { source } = cluster.sourceOf(key, base, at) ?? {};
      return source ? { ...base, tape: cluster.withHeld(key, base, source) } : base;
    },
    wrote(version: Version, generation = 0): void {
      written.set(`${nameOf(version.ledger)} ${generation}`, version);
      newest.set(version.ledger.owner, version);
    },
    /** Without arguments, Redis has lost all checkpoints. */
    redisStored(key?: string, text = ""): void {
      const mark = parseMark(text);
      if (key === undefined) inRedis.clear();
      else if (mark) inRedis.set(key.split(":").at(-1)!, mark);
    },
  };
}
