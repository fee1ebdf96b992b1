/**
 * The reader that turns lines of the history into done spans. Releases up to 0.3.0 write only lines, before an upgrade, beside this
 * release and after a rollback. It also serves a ledger that has lost versions, and a job that stores no spans. Pure.
 */
import { hash32 } from "../../base/hash.ts";
import type { Past } from "../formats/past-run.ts";
import { isDoubtful, withResult } from "../history/done-lines.ts";
import { isUncounted } from "../ledger/done-spans.ts";
import type { DoneSpans } from "../formats/done-spans.ts";
import { overlaps, spanOf, type TimeSpan } from "../formats/span.ts";
import type { SpannedLine } from "./lines.ts";

export const hashOfNewest = (past: Past | undefined): number => hash32(past?.lines.at(-1) ?? "");

export const hasAllLines = (done: DoneSpans | undefined, past: Past | undefined): boolean =>
  done?.counted?.line === hashOfNewest(past);

/** The ledger still has each line that the spans lack. */
export const needsNoHistory = (done: DoneSpans | undefined, past: Past | undefined): boolean =>
  hasAllLines(done, past) ||
  past?.lines.some((line) => hash32(line) === done?.counted?.line) === true;

/** @param lines in the order of the history. Those that the spans have already change nothing */
export function withUncountedLines(
  stored: DoneSpans = {},
  lines: readonly SpannedLine[],
): DoneSpans {
  const { succeeded = [], confirmed = [], givenUp = [], inDoubt = [], unknown = [] } = stored;
  const recorded: TimeSpan[] = [...succeeded, ...confirmed, ...givenUp, ...inDoubt, ...unknown];
  // A line does not say whether its run had `--unfinished`. So only a pod that has exited with 0 keeps the doubt.
  const exited = new Set(
    lines.flatMap(({ line }) => (isDoubtful(line) && line.exitCode === 0 ? line.tick : [])),
  );
  return lines.reduce((done, { line, begin }) => {
    const span = spanOf({ tick: line.tick, previous: begin });
    // A run of the CronJob controller has no token.
    const isNew =
      isUncounted(stored, line.token) ||
      (line.outcome === "Succeeded" && !recorded.some((one) => overlaps(one, span)));
    return isNew ? withResult(done, line, span, { isChecked: !exited.has(line.tick) }) : done;
  }, stored);
}
