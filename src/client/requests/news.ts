/**
 * A change acts on what its author has seen. Alice opens "Confirm" for Monday at 09:00, Bob gives Monday up at 09:01, and Alice submits at
 * 09:02. Her word would replace his, which she has never read. So each change can tell what has happened since an older state.
 */
import type { PastRun } from "../../domain/formats/past-run.ts";
import { linesOfTimes } from "../../domain/history/outcome.ts";
import { Refusal, type Change } from "../../domain/requests/change.ts";
import { newerResults } from "../../domain/requests/newer-results.ts";
import type { Readable, Seen, Span } from "../facts/records.ts";
import { recentRuns } from "../facts/recent.ts";
import { endSentence } from "../view/run-text.ts";

export interface GuardedChange extends Change {
  /** What bears on this change and has happened since that state, in sentences. */
  readonly newsSince?: (seen: Seen) => string[];
}

/** Empty for a change that writes nothing. */
export const newsFor = ({ body, newsSince }: GuardedChange, seen: Seen | undefined): string[] =>
  (body && seen && newsSince?.(seen)) ?? [];

const MOST_TOLD = 5;

export function newsText(news: readonly string[]): string {
  const more =
    news.length > MOST_TOLD ? [`There are ${news.length - MOST_TOLD} more changes.`] : [];
  return [
    "This has changed meanwhile, so nothing is requested.",
    ...news.slice(-MOST_TOLD),
    ...more,
  ].join("\n");
}

/** @throws Refusal if the change rests on facts that `seen` lacks */
export function refuseNews(change: GuardedChange, seen: Seen | undefined): void {
  const news = newsFor(change, seen);
  if (news.length > 0) throw new Refusal(newsText(news));
}

/**
 * The results of these scheduled times that `newest` has, and `seen` has not.
 * @param matters default: each result
 */
export function resultsSince(
  seen: Seen,
  newest: Readable,
  spans: readonly Span[],
  matters: (line: PastRun) => boolean = () => true,
): string[] {
  const { object, ledger, past = recentRuns(newest) } = newest;
  const token = seen.ledger?.token ?? seen.object.status?.token;
  if (ledger === undefined || token === undefined || token >= ledger.token) return [];
  const lines = linesOfTimes(object, past);
  const newer = new Set(spans.flatMap((span) => newerResults(ledger, lines, { ...span, token })));
  // The name of its Job tells a second failure from the first.
  return [...newer]
    .filter(matters)
    .map((line) => endSentence(object, line) + (line.job ? ` Its Job is ${line.job}.` : ""));
}
