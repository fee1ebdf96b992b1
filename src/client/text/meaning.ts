/** The manual's texts of a reason, which are Markdown, as plain words. */
import { textOf } from "../../api/reason-texts.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { valueAt } from "../../base/is-record.ts";
import { duration } from "../../base/text.ts";

const LINK = /\[([^\]]*)\]\([^)]*\)/g;

/** Whole sentences, with the value that the job has behind each field; undefined for an unknown reason. */
export function meaningOf(reason: string, { spec }: LockedCronJob): string | undefined {
  return textOf(reason)?.[0]
    .replaceAll(LINK, "$1")
    .replaceAll(/`([^`]+)`/g, (_, path: string) => {
      const value = valueAt(spec, path);
      if (typeof value !== "number") return path;
      return `${path} (${path.endsWith("Seconds") ? duration(value * 1000) : value})`;
    });
}

/** The first sentence of the meaning, to stand behind a colon. The others state rules, which may not apply to this run. */
export function clauseOf(reason: string, object: LockedCronJob): string | undefined {
  const [first] = meaningOf(reason, object)?.split(/\.(?: |$)/) ?? [];
  return first && first.charAt(0).toLowerCase() + first.slice(1);
}

/** The page has no links into the documentation, and has buttons in place of commands. */
export function todoOf(reason: string): string | undefined {
  const todo = textOf(reason)?.[1] ?? "Nothing.";
  return todo === "Nothing." || todo.search(LINK) >= 0 || todo.includes("`lockedcron ")
    ? undefined
    : todo.replaceAll("`", "");
}
