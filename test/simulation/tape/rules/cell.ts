/** What has become of a period, and how each fact changes that. Pure. */

/**
 * - `Due`: the schedule has still to start it.
 * - `Late`: it was missed, and the spec lets a later run do its work.
 * - `LeftOut`: by a policy, here or in a job before this one.
 * - `Early`: it lies before the job's first period, so another job may have done it.
 */
export type Lack =
  | "Due"
  | "Failed"
  | "Stopped"
  | "Missed"
  | "Late"
  | "LeftOut"
  | "Outdated"
  | "Early";

export interface Cell {
  /** How often its work was surely done, counted up to 2. */
  done: 0 | 1 | 2;
  /**
   * What may have done it once more: a `Run` whose result nobody knows, a manual run that was `Told` this period, or one that has read
   * the `Clock`.
   */
  maybe?: "Run" | "Told" | "Clock" | undefined;
  /** Why it needs a run. */
  lacks?: Lack | undefined;
  word?: "Confirmed" | "Skipped" | undefined;
}

/** `Unfinished` is a person's word, too: nothing that is in doubt has done the work. */
export type Fact =
  | "Succeeded"
  | "MayHaveRun"
  | "Told"
  | "Clock"
  | "Confirmed"
  | "Skipped"
  | "Unfinished"
  | Exclude<Lack, "Due" | "Early">;

export const DONE: Cell = { done: 1 };
export const DUE: Cell = { done: 0, lacks: "Due" };
export const EARLY: Cell = { done: 0, lacks: "Early" };

export function withFact(cell: Cell, fact: Fact): Cell {
  const { done, maybe, lacks, word } = cell;
  const isRepeat = done > 0 || maybe === "Told";
  switch (fact) {
    case "Succeeded":
      return { done: isRepeat ? 2 : 1, maybe: maybe === "Run" ? maybe : undefined };
    case "Failed":
    case "Stopped":
      return { done, maybe, lacks: fact };
    case "MayHaveRun":
      return { done: maybe === "Told" ? 1 : done, maybe: "Run", lacks: "Failed" };
    case "Missed":
    case "Late":
    case "LeftOut":
      return lacks === "Due" ? { ...cell, lacks: fact } : cell;
    case "Outdated":
      return lacks === "Early" || (!lacks && done > 0) ? { ...cell, lacks: fact } : cell;
    case "Told":
      if (isRepeat) return { ...cell, done: 2 };
      return maybe === "Run" ? { done: 1, maybe, lacks } : { ...cell, maybe: fact };
    case "Clock":
      return done > 0 || maybe ? cell : { ...cell, maybe: fact };
    case "Confirmed":
      return { done: 1, word: fact };
    case "Skipped":
      return { done, maybe, word: done > 0 ? undefined : fact };
    case "Unfinished":
      return lacks === undefined && done > 0 ? cell : { done, lacks, word };
  }
}

export type State =
  | "Done"
  | "Confirmed"
  | "Skipped"
  | "Repeated"
  | "InDoubt"
  | Exclude<Lack, "Early">;

export function stateOf({ done, maybe, lacks, word }: Cell): State {
  if (lacks === "Due") return lacks;
  if (word === "Skipped" && done === 0) return word;
  if (done === 2 && lacks === undefined) return "Repeated";
  if (maybe !== undefined || lacks === "Early") return "InDoubt";
  if (lacks !== undefined) return done > 0 && lacks !== "Outdated" ? "InDoubt" : lacks;
  return word ?? "Done";
}

export const passes = (cell: Cell): boolean =>
  ["Done", "Confirmed", "Skipped"].includes(stateOf(cell));

export const isSameCell = (a: Cell, b: Cell): boolean =>
  a.done === b.done && a.maybe === b.maybe && a.lacks === b.lacks && a.word === b.word;

/**
 * The one answer to "may this period run again?"; undefined if it may.
 * @param isChecked a person has looked at the data, and says that the work is not done
 */
export function whyNoRetry(
  cell: Cell,
  isChecked = false,
): "Closed" | "Due" | "InDoubt" | undefined {
  if (cell.lacks === "Due") return "Due";
  if (cell.lacks === undefined && cell.done > 0) return "Closed";
  const isInDoubt = cell.maybe !== undefined || stateOf(cell) === "InDoubt";
  return isInDoubt && !isChecked ? "InDoubt" : undefined;
}
