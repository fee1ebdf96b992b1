/** What a person is asked before a request that may repeat finished work. The command line and the page show the same words. */
import type { GuardedChange } from "./news.ts";

export interface Question {
  /** What would run. */
  about: readonly string[];
  /**
   * Each says what may be done twice. Without any, the request is only unusual, as a backfill of ten years is. A person at a terminal
   * is then asked, and a script is not.
   */
  repeats: readonly string[];
  /** The commands that repeat nothing. */
  instead: readonly string[];
}

export interface AskingChange extends GuardedChange {
  /** Absent if nobody has to be asked. */
  question?: Question | undefined;
}

/** For a user who may patch the job, but not get it. */
export const uncheckedQuestion = (key: string): Question => ({
  about: [`${key}: you may not get this LockedCronJob.`],
  repeats: ["Whether this request repeats finished work is not known."],
  instead: ["To have that checked, ask for the role view."],
});
