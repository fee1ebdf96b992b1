/** The memory that the chart gives a replica by default, and the flags of Node that follow from it. */
import { readFileSync } from "node:fs";
import { parse } from "yaml";

const { resources, heapPercent } = parse(
  readFileSync(new URL("../../charts/lockedcron/values.yaml", import.meta.url), "utf8"),
) as { resources: { limits: { memory: `${number}Mi` } }; heapPercent: number };

export const LIMIT_MB = Number.parseInt(resources.limits.memory);

/** Outside a container, Node cannot take the percentage from the limit. */
export const heapFlags = (heapMb = Math.floor((LIMIT_MB * heapPercent) / 100)): string =>
  `--max-old-space-size=${heapMb} --max-semi-space-size=16`;

/** @param field of /proc/PID/status: the resident memory now, the most that the process has had, or what it shares with no other */
export function memoryMb(pid: number, field: "VmRSS" | "VmHWM" | "RssAnon"): number {
  const [, kb] =
    new RegExp(`${field}:\\s+(\\d+)`).exec(readFileSync(`/proc/${pid}/status`, "utf8")) ?? [];
  return Math.round(Number(kb) / 1024);
}
