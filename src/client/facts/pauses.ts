/** The pauses of a job, and which of them belong together. */
import type { LockedCronJob } from "../../api/types.ts";
import { isPaused } from "../../domain/suspend/pause.ts";
import { asJobPause, pausesOf, type JobPause } from "../../domain/suspend/suspension.ts";
import { asWritten } from "../../domain/takeover/reference.ts";
import type { Seen } from "./records.ts";

/** A pause begins by the operator's clock. The page's clock ticks each second, and must not call one that has just begun planned. */
const BEHIND_MS = 3_000;

/** Those that `resume` can end. A suspended CronJob is none of them. */
export const ownPauses = ({ object, ledger }: Seen, now: number): JobPause[] =>
  pausesOf(asWritten(object), now, ledger).map((pause) =>
    now < pause.from && pause.from <= now + BEHIND_MS ? { ...pause, from: now } : pause,
  );

export const clusterPauseOf = ({ status }: LockedCronJob, now: number): JobPause | undefined =>
  status?.pauses?.map(asJobPause).find(({ scope, until }) => scope === "Cluster" && until > now);

/**
 * Whether `resume NAME` has to be told which pause it ends. A person mends the job that failures have paused, while a colleague has
 * paused all jobs for an upgrade. Pauses of one kind with one note, as after a second `--until`, count as one. A planned one without
 * a note is no choice, because it ends only when no other holds.
 */
export function hasSeveralPauses(seen: Seen, now: number): boolean {
  const failures = isPaused(seen.object.spec, seen.object.status);
  const kinds = ownPauses(seen, now).map(({ note = "", scope, from }) =>
    [note, scope === "Selection", note !== "" && from > now].join(),
  );
  return new Set([...kinds, ...(failures ? [["", false, false].join()] : [])]).size > 1;
}
