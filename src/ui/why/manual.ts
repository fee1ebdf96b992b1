/** The manual's texts of a reason, which are Markdown, as plain words. */
import { textOf } from "../../api/reason-texts.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { valueAt } from "../../base/is-record.ts";
import { duration } from "../../base/text.ts";

const LINK = /\[([^\]]*)\]\([^)]*\)/g;

/** As a part of a sentence, with the value that the job has behind each field; undefined for an unknown reason. */
export function meaningOf(reason: string, { spec }: LockedCronJob): string | undefined {
  const text = textOf(reason)?.[0]
    .replaceAll(LINK, "$1")
    .replaceAll(/`([^`]+)`/g, (_, path: string) => {
      const value = valueAt(spec, path);
      if (typeof value !== "number") return path;
      return `${path} (${path.endsWith("Seconds") ? duration(value * 1000) : value})`;
    });
  return text && text.charAt(0).toLowerCase() + text.slice(1, -1);
}

/** The page has no links into the documentation, so what only leads there says nothing. */
export function todoOf(reason: string): string | undefined {
  const todo = textOf(reason)?.[1] ?? "Nothing.";
  return todo === "Nothing." || todo.search(LINK) >= 0 ? undefined : todo.replaceAll("`", "");
}
