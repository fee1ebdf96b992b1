/** The files and objects of other schedulers, which people hand to `convert` and `lint`. */
import { KIND } from "../../api/names.ts";
import { valueAt } from "../../base/is-record.ts";

/** The first line that is not empty, a comment or a variable. */
const FIRST_ENTRY = /^[ \t]*(?!\w+[ \t]*=)([^\s#].{0,500})/m;
const SCHEDULE_AND_COMMAND = /^(@[a-z]+|(?:[\d*][\d*,/~-]*\s+){3}[\w*,/-]+\s+[\w*,/-]+)\s+\S/;

/** undefined: the text is no crontab. The message quotes no command, which may have a password. */
export function crontabText(text: string): string | undefined {
  const entry = FIRST_ENTRY.exec(text.replace(/^\uFEFF/, ""))?.[1] ?? "";
  return SCHEDULE_AND_COMMAND.test(entry)
    ? "is a crontab, not a manifest. Each line needs an image to run in. To convert one: kubectl create cronjob NAME " +
        "--image=IMAGE --schedule='SCHEDULE' --dry-run=client -o yaml -- COMMAND | lockedcron convert -"
    : undefined;
}

/** The kind of an object that has a schedule, and is neither a CronJob nor a LockedCronJob. */
export function otherScheduledKind(object: Record<string, unknown>): string | undefined {
  const { kind } = object;
  if (typeof kind !== "string" || kind === "CronJob" || kind === KIND) return undefined;
  return (valueAt(object, "spec.schedule") ?? valueAt(object, "spec.schedules")) ? kind : undefined;
}

export const REWRITE = `To move it, write a ${KIND} with its schedule, and its work as the jobTemplate`;
