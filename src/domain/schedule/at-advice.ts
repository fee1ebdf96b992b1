/** `@at` beside a time zone. If it has an offset, that alone decides the instant, and people expect the zone to. */
import { formatInstant, parseInstant } from "./rfc3339.ts";
import { loadZone } from "./zone.ts";
import { LOCAL_AT } from "./expression.ts";

/** A time as people type it. Each part but the date may be missing. */
const TYPED =
  /^(?:@?at +)?(\d{4}-\d\d-\d\d)(?:[T ](\d\d?):(\d\d)(?::(\d\d)(?:\.\d+)?)?)? ?(?:(Z|UTC)|([+-]\d\d)(?::?(\d\d))?)?$/i;

interface TypedTime {
  /** Such as 2027-01-04T06:00:00. */
  reading: string;
  /** `Z`, or such as +01:00. */
  offset: string | undefined;
}

export function typedTime(expression: string): TypedTime | undefined {
  const [, date, hour = "0", minute = "00", second = "00", utc, hours, minutes = "00"] =
    TYPED.exec(expression.trim()) ?? [];
  if (date === undefined) return undefined;
  return {
    reading: `${date}T${hour.padStart(2, "0")}:${minute}:${second}`,
    offset: utc === undefined ? hours && `${hours}:${minutes}` : "Z",
  };
}

/** What the clocks of a zone show at an instant, with their offset. UTC for an unknown zone. */
export function localTime(ms: number, timeZone: string): string {
  const loaded = loadZone(timeZone);
  return formatInstant(ms, loaded.ok ? loaded.zone.spanAt(ms / 1000).offset : 0);
}

function forLocalTime(reading: string, timeZone: string): string {
  const [date, clock] = reading.replace(/:00$/, "").split("T");
  return `For ${clock} in ${timeZone}, write "@at ${date} ${clock}"`;
}

/** Why a typed time is no valid `@at`, and its valid form; undefined if it is valid, or no time at all. */
export function atMistake(expression: string, timeZone: string): string | undefined {
  const { reading, offset } = typedTime(expression) ?? {};
  if (reading === undefined) return undefined;
  const quoted = JSON.stringify(expression);
  if (parseInstant(reading + (offset ?? "Z")) === null) {
    return `${quoted} has a date, a time or an offset that does not exist. Correct it, with the date as year-month-day`;
  }
  if (offset === undefined) {
    return LOCAL_AT.test(expression)
      ? undefined
      : `${quoted} is not in the form of @at. ${forLocalTime(reading, timeZone)}`;
  }
  const valid = `@at ${reading}${offset}`;
  return valid === expression ? undefined : `${quoted} is not in the form of @at. Write "${valid}"`;
}

/**
 * For a valid `@at` whose time the clocks of the zone do not show. With UTC on either side, that is probably meant.
 * undefined for any other expression.
 */
export function atOffsetMismatch(
  expression: string,
  timeZone: string,
): { isMeant: boolean; text: string } | undefined {
  const { reading, offset } = typedTime(expression) ?? {};
  const instant = parseInstant(`${reading}${offset}`);
  if (reading === undefined || instant === null) return undefined;
  const local = localTime(instant, timeZone);
  if (local.startsWith(reading)) return undefined;
  return {
    isMeant: offset === "Z" || timeZone.endsWith("UTC"),
    text: `${JSON.stringify(expression)} is ${local} in ${timeZone}, because timeZone does not move a time with an offset. ${forLocalTime(reading, timeZone)}`,
  };
}
