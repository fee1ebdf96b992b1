/**
 * This file reads the History object of a LockedCronJob. Its texts are lines, packed with gzip and base64, which a shell can unpack.
 * The lines of runs and days are CSV, and those of logs are JSON.
 */
import * as v from "valibot";
import { GROUP } from "../../api/names.ts";
import type { HistoryObject } from "../../api/types.ts";
import { fits, openObject, text } from "./schema.ts";
import { migrateLine } from "../migrations/lines.ts";
import { OUTCOMES } from "./past-run.ts";

export interface FailedLog {
  job: string;
  /** Empty: there is no log, and the text says why. */
  container: string;
  text: string;
  /** Which pod of the run was evicted, and why. */
  eviction?: string;
}

export interface History {
  /** As past-run.ts makes them, oldest first. */
  runs: readonly string[];
  /** `2026-12-23` and a number for each of DAY_COLUMNS, oldest first. */
  days: readonly string[];
}

export const EMPTY_HISTORY: History = { runs: [], days: [] };

/** A number for each outcome, and how long the runs took together. */
export const DAY_COLUMNS = ["day", ...OUTCOMES, "seconds"] as const;

/** All that a History object holds. */
export interface HistoryContents extends History {
  /** Of the newest runs that failed, if the operator keeps them. */
  logs: readonly FailedLog[];
  /** Why the object cannot be read, and what to do. It must not be written then. */
  problem?: string;
}

/** Unpacks a text from base64 and gzip. Node and browsers have different ways. */
export type Unpack = (packed: string) => Promise<string>;

const NOTHING: HistoryContents = { ...EMPTY_HISTORY, logs: [] };

const DAY_LINE = new RegExp(`^[^,]+(,-?[\\d.]+){${DAY_COLUMNS.length - 1}}$`);

const LOGS = v.array(
  openObject<FailedLog>()({ job: text, container: text, text, eviction: v.optional(text) }),
);

/** What the object holds; only a `problem` if it cannot be read. It belongs to each LockedCronJob of its name, also without owners. */
export async function readHistory(
  object: HistoryObject | undefined,
  unpack: Unpack,
): Promise<HistoryContents> {
  if (object === undefined) return NOTHING;
  const { runs, days, logs, ...others } = { ...object.spec };
  const lines = async (text = ""): Promise<string[]> =>
    text === "" ? [] : (await unpack(text)).split("\n").filter((line) => line !== "");
  try {
    const kept = {
      runs: (await lines(runs)).map(migrateLine),
      days: await lines(days),
      logs: (await lines(logs)).map((line) => JSON.parse(line) as FailedLog),
    };
    const [unknown] = Object.keys(others);
    if (unknown !== undefined) return unreadable(object, `spec.${unknown} is unknown`);
    if (!kept.days.every((line) => DAY_LINE.test(line)))
      return unreadable(object, "spec.days has an unknown line");
    if (!fits(LOGS, kept.logs)) return unreadable(object, "spec.logs has an unknown line");
    // An unknown line of a run stays as it is.
    return kept;
  } catch {
    return unreadable(object, "its texts cannot be unpacked");
  }
}

function unreadable(
  { metadata: { namespace, name } }: HistoryObject,
  why: string,
): HistoryContents {
  const problem =
    `History ${namespace}/${name} cannot be read, and is kept: ${why}. If a newer release wrote it, upgrade. ` +
    `Else delete it from histories.${GROUP}, and a new one begins`;
  return { ...NOTHING, problem };
}
