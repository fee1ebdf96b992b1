/**
 * The past runs of the jobs that others come after. A ledger has only the newest ones. So the History of such a job is read once, and
 * again only when the watch has passed over lines.
 */
import { splitKey, type Key } from "../../api/names.ts";
import { backoffMs } from "../../base/backoff.ts";
import { MAX_PAST_RUNS, newLines, withLines } from "../../domain/history/history.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { historyIn } from "../../kube/history.ts";
import { resources, undefinedIfGone } from "../../kube/index.ts";
import type { SharedOptions } from "../context/options.ts";

export interface PastLines {
  /** Oldest first. The same list until something is added. */
  lines: readonly string[];
  /** Older lines may still come. */
  isLoading: boolean;
}

export interface Pasts {
  of(key: Key, ledger: Ledger | undefined): PastLines;
  forget(key: Key): void;
  close(): void;
}

interface Known extends PastLines {
  owner: string;
  count: number;
  /** Those that the ledger had first. A History with one of them leaves no gap. */
  first: readonly string[];
  cancel?: () => void;
}

/** A History may be a few seconds behind its ledger. So many reads delay the decisions, and so many are made in all. */
const [AWAITED_READS, MOST_READS] = [3, 10];
const PAUSE = { baseMs: 1_000, maxMs: 60_000 };

const joined = (older: readonly string[], newer: readonly string[], most: number): string[] =>
  withLines(older, newer).slice(-Math.max(most, older.length));

export async function readHistory(
  client: SharedOptions["client"],
  key: Key,
): Promise<readonly string[]> {
  const object = await undefinedIfGone(client.get(resources.histories, splitKey(key)));
  return (await historyIn(object)).runs;
}

/** @param loaded the lines of this job have changed */
export function createPasts(
  { client, timers }: Pick<SharedOptions, "client" | "timers">,
  loaded: (key: Key) => void,
  runsToKeep: (key: Key) => number = () => MAX_PAST_RUNS,
): Pasts {
  const all = new Map<Key, Known>();
  let isClosed = false;

  async function load(key: Key, known: Known, reads: number): Promise<void> {
    const runs = await readHistory(client, key).catch(() => NO_LINES);
    if (all.get(key) !== known) return;
    const isWhole = newLines(runs, known.first).length < known.first.length;
    known.lines = joined(runs, known.lines, runsToKeep(key));
    known.isLoading = !isWhole && reads < AWAITED_READS;
    if (!isWhole && reads < MOST_READS) {
      const pauseMs = backoffMs(reads, PAUSE.baseMs, PAUSE.maxMs);
      known.cancel = timers.after(pauseMs, () => void load(key, known, reads + 1));
    }
    loaded(key);
  }

  function forget(key: Key): void {
    all.get(key)?.cancel?.();
    all.delete(key);
  }

  return {
    of(key, ledger) {
      if (ledger === undefined || isClosed) return { lines: NO_LINES, isLoading: false };
      const { count = 0, lines = NO_LINES } = ledger.past ?? {};
      const known = all.get(key);
      const added = known?.owner === ledger.owner ? count - known.count : -1;
      if (known !== undefined && added >= 0 && added <= lines.length) {
        if (added > 0)
          Object.assign(known, { count, lines: joined(known.lines, lines, runsToKeep(key)) });
        return known;
      }
      forget(key);
      const isLoading = count > lines.length;
      const next = { owner: ledger.owner, count, lines, first: lines, isLoading };
      all.set(key, next);
      if (isLoading) void load(key, next, 1);
      return next;
    },
    forget,
    close() {
      isClosed = true;
      for (const key of all.keys()) forget(key);
    },
  };
}

const NO_LINES: readonly string[] = [];
