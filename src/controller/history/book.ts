/**
 * Writes the history of runs that are over into History objects. No replica watches these, because none needs them. A batch that
 * is lost comes again with the next one, see domain/formats/past-run.ts.
 */
import type { Stamp } from "../../base/clock.ts";
import { splitKey, type Key } from "../../api/names.ts";
import type { HistoryObject } from "../../api/types.ts";
import { addLogs } from "../../domain/history/failed-log.ts";
import type { FailedLog, HistoryContents } from "../../domain/formats/history.ts";
import { addRuns, MAX_PAST_RUNS } from "../../domain/history/history.ts";
import { runsOfLines } from "../../domain/formats/past-run.ts";
import { keptJobs, triesOf, type Tries } from "../../domain/history/tries.ts";
import { parseLedger } from "../../domain/formats/ledger-json.ts";
import { hasLostPast, type PastOf } from "../../domain/restore/restore.ts";
import { hasReason, resources, undefinedIfGone } from "../../kube/index.ts";
import { historyIn, isOwnedBy, objectWith, owningItself } from "../../kube/history.ts";
import { withInferredPeriods } from "../../domain/migrations/history.ts";
import type { HistoryBook, PeriodSource } from "../context/context.ts";
import type { Owners } from "../ports/interfaces.ts";
import { localAgeMs, localStamp } from "../ports/clocks.ts";
import { NO_RESTORE_MS } from "../restore/index.ts";
import type { SharedOptions } from "../context/options.ts";
import { createReports } from "../queue/reports.ts";
import { done } from "../queue/workqueue.ts";
import { startLogKeeper, type LogKeeperOptions } from "./logs.ts";
import { startHistorySweep, type SweepOptions } from "./sweep.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { BATCH } from "../../domain/ledger/results.ts";

type HistoryOptions = LogKeeperOptions & SweepOptions & Pick<SharedOptions, "keepFailedLogs">;

/** Further runs of the same moment come with it, ms. */
const DELAY_MS = 1_000;
/** No step waits for an older batch, so a History that cannot be written holds up no run, ms. */
const FLUSH_MS = 2_000;

interface Batch {
  /** When it got its first lines. */
  since?: Stamp;
  lines: readonly string[];
  /** The ledger that had the newest lines, and when; monotonic, ms. */
  source?: { ledger: PastOf; at: Stamp } | undefined;
  /** By these, the write stores the periods that lines lack. */
  periods?: PeriodSource | undefined;
  /** Of runs that failed. Each reads its log once: at the next try the pod may be gone. */
  logs: readonly { job: string; read: () => Promise<FailedLog> }[];
}

/** Only its owners have to be written. */
const NO_RUNS: Batch = { lines: [], logs: [] };

/** After a restore, the ledger gives the times since the snapshot a line, too. It has the newest ones from before, but no older ones. */
function keptOf({ lines, source }: Batch, ledger: PastOf | undefined): readonly string[] {
  if (!source || !ledger || !hasLostPast(ledger, source.ledger)) return lines;
  return lines.slice(0, Math.max(0, lines.indexOf(ledger.past?.lines[0] ?? "")));
}

/** The last entry is older than this process. Of fewer lines, each is in the next batch anyway. */
const mayHaveLostBatch = ({ past, decisions }: Ledger, startedAt: number): boolean =>
  (past?.count ?? 0) > BATCH && (decisions.at(-1)?.at ?? 0) < startedAt;

const batchOf = (o: HistoryOptions, ledger: PastOf, logs: Batch["logs"] = []): Batch => ({
  lines: ledger.past?.lines ?? [],
  source: { ledger, at: localStamp(o.localClock) },
  logs,
});

/** The batch that waits, with a further one. */
function joined(o: HistoryOptions, key: Key, before: Batch, added: Batch, most: number): Batch {
  const { source = before.source } = added;
  // What has no room in the history need not wait for it.
  const lines = [...new Set([...keptOf(before, added.source?.ledger), ...added.lines])].slice(
    -most,
  );
  const logs = logsToRead(o, key, lines, [...before.logs, ...added.logs]);
  // The older version of the ledger is from before any edit since.
  const { since = localStamp(o.localClock), periods = added.periods } = before;
  return { since, source, lines, logs, periods };
}

export function createHistoryBook(
  o: HistoryOptions,
  owners: Owners,
  busy: (namespace: string) => boolean,
  runsToKeep: (key: Key) => number = () => MAX_PAST_RUNS,
): HistoryBook {
  const batches = new Map<Key, Batch>();
  const startedAt = o.correctedClock.now();
  const sweep = startHistorySweep(o, owners, (key) => add(key, NO_RUNS, 0));
  const keeper = o.keepFailedLogs === 0 ? undefined : startLogKeeper(o);
  const queue = createReports(o, {
    busy,
    failed: o.hooks.historyFailed,
    async reconcile(key) {
      const batch = batches.get(key);
      if (batch === undefined) return done();
      const isSwept = await sweep.isPossible(splitKey(key).namespace);
      const living = owners.cached(key)?.metadata;
      const owner = living?.deletionTimestamp === undefined ? living?.uid : undefined;
      const added = await Promise.all(batch.logs.map(({ read }) => read()));
      const before = await stored(o, key);
      // ORDER: after the History was read. That request may have waited for the end of a restore.
      const lines = keptOf(batch, await newerLedger(o, key, batch));
      await write(
        o,
        key,
        { before, lines, logs: added, periods: batch.periods },
        { owner, isSwept, most: runsToKeep(key) },
      );
      if (batches.get(key) === batch) batches.delete(key);
      return done();
    },
  });

  function add(key: Key, batch: Batch, delayMs: number): void {
    batches.set(key, joined(o, key, batches.get(key) ?? NO_RUNS, batch, runsToKeep(key)));
    queue.addAfter(key, delayMs);
  }

  return {
    add: (key, ledger) => add(key, batchOf(o, ledger), DELAY_MS),
    addAfterRestart(key, before, ledger, periods) {
      if (mayHaveLostBatch(before, startedAt))
        add(key, { ...batchOf(o, ledger), periods }, DELAY_MS);
    },
    storePeriods(key, periods) {
      if (periods.ledger.past !== undefined)
        add(key, { ...batchOf(o, periods.ledger), periods }, 0);
    },
    addFailed(key, ledger, run) {
      // Its pod may be deleted in a moment.
      if (keeper !== undefined)
        add(key, batchOf(o, ledger, [{ job: run.job, read: keeper.of(key, run) }]), 0);
    },
    continueFrom: async (key, former, { metadata: { namespace, uid } }) =>
      copyHistory(o, key, former, { owner: uid, isSwept: await sweep.isPossible(namespace) }),
    flush(key) {
      const { since } = batches.get(key) ?? {};
      if (since === undefined || localAgeMs(since, o.localClock) > FLUSH_MS) return false;
      queue.addAfter(key, 0);
      return true;
    },
    check: (key) =>
      stored(o, key)
        .then(historyIn)
        .then(({ problem }) => problem)
        .catch(() => undefined),
    stop(graceMs) {
      sweep.stop();
      keeper?.stop();
      return queue.drain(graceMs);
    },
  };
}

/** undefined: the batch is too young for a restore, or there is no ledger to compare it with. */
async function newerLedger(
  o: HistoryOptions,
  key: Key,
  { source }: Batch,
): Promise<PastOf | undefined> {
  if (source === undefined || localAgeMs(source.at, o.localClock) < NO_RESTORE_MS) return undefined;
  // Not through the cache. It keeps its newer version until this replica has noticed the restore.
  const live = await undefinedIfGone(
    o.client.get(resources.ledgers, splitKey(key), { priority: "low" }),
  );
  const parsed = parseLedger(live?.spec.contents);
  return parsed.ok ? parsed.ledger : undefined;
}

/** Parsing a whole history takes time, so only logs beyond the limit cause it. */
const triesIn = (o: HistoryOptions, key: Key, lines: readonly string[], logs: number): Tries =>
  triesOf(splitKey(key).name, logs > o.keepFailedLogs ? runsOfLines(lines) : []);

const logsToRead = (
  o: HistoryOptions,
  key: Key,
  lines: readonly string[],
  logs: Batch["logs"],
): Batch["logs"] => keptJobs(logs, o.keepFailedLogs, triesIn(o, key, lines, logs.length));

const stored = ({ client }: HistoryOptions, key: Key) =>
  undefinedIfGone(client.get(resources.histories, splitKey(key), { priority: "low" }));

interface Keeping {
  /** uid of the LockedCronJob; undefined when it is deleted. */
  owner: string | undefined;
  /** undefined: not known. Without a sweep, only the garbage collector can delete the History. */
  isSwept: boolean | undefined;
  /** So many runs. */
  most: number;
}

interface Addition {
  before: HistoryObject | undefined;
  lines: readonly string[];
  logs: readonly FailedLog[];
  periods: PeriodSource | undefined;
}

async function write(
  o: HistoryOptions,
  key: Key,
  { before, lines, logs, periods }: Addition,
  { owner, isSwept, most }: Keeping,
) {
  const kept = await historyIn(before);
  const isWanted = owner !== undefined && lines.length + logs.length > 0;
  if (!isWanted && (before === undefined || kept.problem !== undefined)) return;
  // The batch waits, so its runs go into the object that replaces this one.
  if (kept.problem !== undefined) throw new Error(kept.problem);
  const { runs, days } = addRuns(kept, lines, most);
  const history = { runs: periods ? withInferredPeriods(runs, periods) : runs, days };
  const tries = triesIn(o, key, history.runs, kept.logs.length + logs.length);
  const next = { ...history, logs: addLogs(kept.logs, logs, o.keepFailedLogs, tries) };
  await store(o, key, next, before, { owner, isSwept });
}

/** A replica that copies late finds newer runs there, and leaves them. A History that cannot be copied holds up no run. */
async function copyHistory(
  o: HistoryOptions,
  key: Key,
  former: Key,
  keeping: Omit<Keeping, "most">,
): Promise<void> {
  const newestToken = ({ runs }: HistoryContents): number =>
    Math.max(0, ...runsOfLines(runs).map(({ token = 0 }) => token));
  try {
    const [source, before] = [await historyIn(await stored(o, former)), await stored(o, key)];
    const own = await historyIn(before);
    const isNews =
      source.runs.length > 0 && (own.runs.length === 0 || newestToken(own) < newestToken(source));
    if (isNews && own.problem === undefined) await store(o, key, source, before, keeping);
  } catch (error) {
    if (!hasReason(error, "Forbidden", "Invalid")) throw error;
    o.hooks.historyFailed(key, error);
  }
}

async function store(
  { client }: HistoryOptions,
  key: Key,
  next: HistoryContents,
  before: HistoryObject | undefined,
  { owner, isSwept }: Omit<Keeping, "most">,
): Promise<void> {
  const object = await objectWith(next, key, owner, before);
  const how = { priority: "low", fieldValidation: "Ignore", metadataOnly: true } as const;
  if (before === undefined) {
    const { metadata } = await client.create(resources.histories, object, how);
    if (isSwept !== true) return;
    // Only now it has a uid.
    await client.update(resources.histories, owningItself({ ...object, metadata }), how);
    return;
  }
  const outlives =
    owner !== undefined && (isSwept ?? isOwnedBy(before.metadata, before.metadata.uid));
  await client.update(resources.histories, outlives ? owningItself(object) : object, how);
}
