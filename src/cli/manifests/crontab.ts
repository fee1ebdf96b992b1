/** What to do with a crontab, which people hand to `convert` and `lint`. */

/** The first line that is not empty, a comment or a variable. */
const FIRST_ENTRY = /^[ \t]*(?!\w+[ \t]*=)([^\s#].{0,500})/m;
const SCHEDULE_AND_COMMAND = /^(@[a-z]+|(?:[\d*][\d*,/~-]*\s+){3}[\w*,/-]+\s+[\w*,/-]+)\s+\S/;
const ZONE_VARIABLE = /^(CRON_TZ|TZ)[ \t]*=[ \t]*(?:["']?:?([\w+/-]{1,64})["']?(?:[ \t]+#|$))?/;
const MOST_ZONES_SHOWN = 10;

/** The entries from `line` on have this zone. It is undefined where the file names none, or none that can be read. */
interface Stretch {
  readonly line: number;
  readonly zone: string | undefined;
}

/** A variable holds for the entries below it, until it is set again. */
function stretchesOf(text: string, variable: "CRON_TZ" | "TZ"): Stretch[] {
  const stretches: Stretch[] = [];
  let zone: string | undefined;
  for (const [i, line] of text.split("\n").entries()) {
    const words = line.trim().slice(0, 500);
    const [, name, value] = ZONE_VARIABLE.exec(words) ?? [];
    if (name === variable) zone = value;
    const isNew = stretches.length === 0 || stretches.at(-1)?.zone !== zone;
    if (isNew && SCHEDULE_AND_COMMAND.test(words)) stretches.push({ line: i + 1, zone });
  }
  return stretches;
}

const hasZone = (stretches: readonly Stretch[]): boolean =>
  stretches.some(({ zone }) => zone !== undefined);

function listed(stretches: readonly Stretch[]): string {
  const shown = stretches
    .slice(0, MOST_ZONES_SHOWN)
    .map(
      ({ line, zone = "that of the machine" }) =>
        `${zone}${stretches.length > 1 ? ` from line ${line}` : ""}`,
    );
  return shown.join(", ") + (stretches.length > MOST_ZONES_SHOWN ? ", and so on" : "");
}

/**
 * undefined: the text is no crontab. The message quotes no command, which may have a password.
 *
 * By crontab(5), cronie schedules in `CRON_TZ`, and Debian's cron always in the zone of its machine. Both only pass `TZ` on to the
 * command. A job without `timeZone` runs in UTC, so the advice always sets it.
 */
export function crontabText(text: string): string | undefined {
  if (!SCHEDULE_AND_COMMAND.test(FIRST_ENTRY.exec(text)?.[1] ?? "")) return undefined;
  const [ofSchedules, ofCommands] = [stretchesOf(text, "CRON_TZ"), stretchesOf(text, "TZ")];
  const onlyZone = ofSchedules.length === 1 ? ofSchedules[0]?.zone : undefined;
  return [
    "is a crontab, not a manifest. Each line needs an image to run in.",
    hasZone(ofSchedules)
      ? `By CRON_TZ, its time zone is ${listed(ofSchedules)}. Debian's cron ignores CRON_TZ, and uses the zone of its machine.`
      : "ZONE is the time zone of the machine that runs it.",
    ...(hasZone(ofCommands)
      ? [
          `TZ does not move the schedule. Put it into the env of the container: ${listed(ofCommands)}.`,
        ]
      : []),
    "To convert a line: kubectl create cronjob NAME --image=IMAGE --schedule='SCHEDULE' --dry-run=client -o yaml -- COMMAND",
    `| kubectl patch --local -f - -p '{"spec":{"timeZone":"${onlyZone ?? "ZONE"}"}}' -o yaml | lockedcron convert -`,
  ].join(" ");
}
