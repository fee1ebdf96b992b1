/** The end of the log of a failed run, which outlives its pod. Pure. */
import type { Pod } from "../../api/types.ts";
import { sourcesIn, type LogSource } from "./container-log.ts";
import { mainOf } from "../job/pods.ts";
import { keptJobs, type Tries } from "./tries.ts";
import type { FailedLog } from "../formats/history.ts";

const MAX_BYTES = 2_048;

/** As many of the last lines as have room. Of a line that is too long, the beginning says most. */
export function endOfLog(log: string): string {
  const lines = log.trimEnd().split("\n");
  const last = Buffer.from(lines.at(-1) ?? "");
  // Streaming, the decoder leaves out half a character at the end.
  if (last.length >= MAX_BYTES) {
    return new TextDecoder().decode(last.subarray(0, MAX_BYTES), { stream: true });
  }
  let bytes = 0;
  const tooMuch = lines.findLastIndex((line) => (bytes += Buffer.byteLength(line) + 1) > MAX_BYTES);
  // A part of a string keeps the whole string in memory. This is a copy.
  return Buffer.from(lines.slice(tooMuch + 1).join("\n")).toString();
}

export function tailOf({ text }: FailedLog, count = Infinity): string {
  const lines = text.split("\n").map((line) => `${line}\n`);
  return lines.slice(Math.max(0, lines.length - count)).join("");
}

/** The newest come last. A run without a log takes no place from those with one. */
export function addLogs(
  before: readonly FailedLog[],
  added: readonly FailedLog[],
  atMost: number,
  tries: Tries = new Map(),
): FailedLog[] {
  const others = before.filter(({ job }) => !added.some((log) => log.job === job));
  const all = [...others, ...added];
  const kinds = Map.groupBy(all, ({ container }) => container !== "");
  const kept = [...kinds.values()].flatMap((logs) => keptJobs(logs, atMost, tries));
  return all.filter((log) => kept.includes(log));
}

/** The container whose failure tells most. Sidecars are init containers, and often fail after the first failure. */
export function crashOf(pod: Pod): LogSource | undefined {
  const endOf = ({ end }: LogSource): string => end?.finishedAt ?? "";
  return sourcesIn(pod)
    .filter(({ end }) => (end?.exitCode ?? 0) !== 0)
    .toReversed()
    .toSorted(
      (a, b) =>
        Number(a.isInit) - Number(b.isInit) ||
        Number(a.isPrevious) - Number(b.isPrevious) ||
        endOf(a).localeCompare(endOf(b)),
    )[0];
}

/** The container that does the work of the pod now. If the main one has ended and a sidecar stays, it is the main one. */
export function workOf(pod: Pod): LogSource | undefined {
  const sources = sourcesIn(pod).filter(({ isPrevious }) => !isPrevious);
  const running = sources.findLast(({ end }) => end === undefined);
  const main = mainOf(pod);
  return running && (sources.find(({ container }) => container === main) ?? running);
}

/** The kubelet answers 200 before it opens the log. If that fails, its error stands in the place of the log. */
export const isKubeletError = (log: string): boolean =>
  /^(?:unable to retrieve container logs for|failed to (?:try resolving symlinks in path|open log file)) .*\n?$/.test(
    log,
  );
