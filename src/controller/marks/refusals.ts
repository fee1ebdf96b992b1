/**
 * The jobs whose checkpoint Redis refuses, for their status. Each replica knows only the answers to its own writes. So the first one in
 * rank reports its view, and the others repeat the status. Else they would overwrite each other for ever.
 */
import type { Key } from "../../api/names.ts";
import type { Clock } from "../../base/clock.ts";
import type { JobState } from "../caches/job-state.ts";

export interface MarkRefusals {
  /** Redis has answered a write. @param message undefined: it has not refused it */
  note(key: Key, message: string | undefined): void;
  /**
   * For the first replica in rank. While a refusal stands, it writes the checkpoint again, because the job may have no run for days.
   * @param told what the status says now
   * @returns undefined if there is no refusal. `lookAt`: when to call it again, ms
   */
  look(key: Key, told: string | undefined): { message: string; lookAt: number } | undefined;
}

/** A full Redis refuses the checkpoints of all jobs, and each of them is tried so often, ms. */
export const RETRY_MS = 60_000;

export function createMarkRefusals(o: {
  jobState: JobState;
  clock: Pick<Clock, "now">;
  writeAgain(key: Key): void;
  changed(key: Key): void;
}): MarkRefusals {
  /** Only from a refusal until the status has its end. */
  const answers = o.jobState.whileJobExists<{ message: string | undefined; at: number }>();

  return {
    note(key, message) {
      const last = answers.get(key);
      if (last === undefined && message === undefined) return;
      answers.set(key, { message, at: o.clock.now() });
      if (last?.message !== message) o.changed(key);
    },
    look(key, told) {
      const last = answers.get(key);
      if (last?.message === undefined && told === undefined) return void answers.delete(key);
      const now = o.clock.now();
      const ageMs = now - (last?.at ?? -Infinity);
      if (ageMs >= RETRY_MS) {
        // This replica has just become the first one. The status knows more than an old answer, until Redis gives a new one.
        answers.set(key, { message: ageMs < 2 * RETRY_MS ? last?.message : told, at: now });
        o.writeAgain(key);
      }
      const { message, at = now } = answers.get(key) ?? {};
      return message === undefined ? undefined : { message, lookAt: at + RETRY_MS };
    },
  };
}
