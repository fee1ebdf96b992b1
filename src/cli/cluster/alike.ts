/** Prints what has happened to each of many jobs, so that the few exceptions stand out. */
import type { LockedCronJob } from "../../api/types.ts";
import { objectKey } from "../../kube/resources.ts";

/** More jobs with the same news are counted, and not named. */
export const MOST_NAMED = 5;

/** The exceptions come last, where a terminal still shows them. */
export function alikeText(news: readonly { object: LockedCronJob; text: string }[]): string {
  const groups = Map.groupBy(news, ({ text }) => text);
  const isCommon = (text: string): boolean => (groups.get(text)?.length ?? 0) > MOST_NAMED;
  return [
    ...[...groups].flatMap(([text, { length }]) =>
      isCommon(text) ? `${length} jobs: ${text}\n` : [],
    ),
    ...news.flatMap(({ object, text }) =>
      isCommon(text) ? [] : `${objectKey(object)}: ${text}\n`,
    ),
  ].join("");
}
