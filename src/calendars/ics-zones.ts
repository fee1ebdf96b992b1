/** The time zones that an iCalendar file names or defines. */
import { sync } from "node-ical";
import { loadZone, zoneFrom, type Zone } from "../domain/schedule/index.ts";
import { all, one, parameterOf, textOf, wrong, type Line, type Part } from "./ics-lines.ts";
import { startsOf } from "./ics-rules.ts";
import { readTime } from "./ics-times.ts";

export type Zones = ReturnType<typeof zonesOf>;

const fixed = (initial: number): Zone =>
  zoneFrom({ initial, instants: [], offsets: [], rule: undefined });

export const UTC = fixed(0);

/** @param until the last instant that is needed */
export function zonesOf(parts: readonly Part[], until: number) {
  const definitions = new Map<string, Part>();
  for (const part of parts.filter(({ kind }) => kind === "VTIMEZONE")) {
    for (const { value } of all(part, "TZID")) {
      const name = textOf(value).replace(/^"(.*)"$/, "$1");
      if (!definitions.has(name)) definitions.set(name, part);
    }
  }
  const [first] = definitions;
  const found = new Map<string, Zone | undefined>();

  /** A known name goes first. Files define only the rules of the year of their export, and governments change them. */
  function find(name: string): Zone | undefined {
    if (found.has(name)) return found.get(name);
    const definition = definitions.get(name);
    const zone = known(name) ?? (definition && defined(definition, until)) ?? offsetIn(name);
    found.set(name, zone);
    return zone;
  }

  return {
    /** The zone that the TZID of a line names; undefined without one. @throws Error for an unknown one */
    named(line: Line): Zone | undefined {
      const name = parameterOf(line, "TZID");
      if (name === undefined || name === "") return undefined;
      const zone = find(textOf(name));
      if (zone !== undefined) return zone;
      if (NAMELESS.test(name)) {
        line.hasMistake = true;
        return UTC;
      }
      throw wrong(
        line,
        "its time zone is unknown. Write a name such as TZID=Europe/Berlin, or define it with VTIMEZONE",
      );
    },
    /** For a time without TZID: the first zone of the file, if the file has it before that line. */
    implied: ({ number }: Line): Zone | undefined =>
      first && first[1].begin.number < number ? find(first[0]) : undefined,
  };
}

/** What Outlook writes for a zone without a name. If the file does not define it, it counts as UTC, with a warning. */
const NAMELESS = /^(?:tzone:|Customized Time Zone|\(no TZ description\))/;

function known(name: string): Zone | undefined {
  const exact = loadZone(name);
  if (exact.ok) return exact.zone;
  // For these, node-ical would answer with the zone of this process.
  if (NAMELESS.test(name) || name.includes('"')) return undefined;
  try {
    const timeZone = outlookName(name) ?? name;
    const usual = new Intl.DateTimeFormat("en", { timeZone }).resolvedOptions().timeZone;
    const offset = offsetOf(usual);
    if (offset !== undefined) return fixed(offset);
    const loaded = loadZone(usual);
    return loaded.ok ? loaded.zone : undefined;
  } catch {
    return undefined;
  }
}

/** node-ical knows names such as `W. Europe Standard Time`, and tells them only for an event. */
function outlookName(name: string): string | undefined {
  const line = `DTSTART;TZID="${name.replaceAll("\n", " ")}":20000101T000000`;
  const { zone } = sync.parseICS(`BEGIN:VEVENT\nUID:zone\n${line}\nEND:VEVENT\n`);
  return zone?.type === "VEVENT" ? zone.start.tz : undefined;
}

function offsetOf(text: string): number | undefined {
  const [, sign, hours, minutes = 0, seconds = 0] =
    /^([+-]?)([01]?\d)(?::?([0-5]\d)([0-5]\d)?)?$/.exec(text) ?? [];
  if (sign === undefined) return undefined;
  return (sign === "-" ? -1 : 1) * (3600 * Number(hours) + 60 * Number(minutes) + Number(seconds));
}

/** Such as `UTC+01`. */
function offsetIn(name: string): Zone | undefined {
  if (/^tzone:\/\/Microsoft\/Utc$/i.test(name)) return UTC;
  const offset = offsetOf(/^(?:UTC|GMT) ?([+-].*)$/i.exec(name)?.[1] ?? "");
  return offset === undefined ? undefined : fixed(offset);
}

function defined({ parts }: Part, until: number): Zone | undefined {
  const changes = parts
    .flatMap((part, i) => changesOf(part, parts.at(i - 1), until))
    .toSorted((a, b) => a.at - b.at);
  if (changes[0] === undefined) return undefined;
  return zoneFrom({
    initial: changes[0].before,
    instants: changes.map(({ at }) => at),
    offsets: changes.map(({ after }) => after),
    rule: undefined,
  });
}

/** Of one STANDARD or DAYLIGHT. @param other the one before it, whose offset it replaces unless it names one */
function changesOf(
  part: Part,
  other: Part | undefined,
  until: number,
): { at: number; before: number; after: number }[] {
  const to = one(part, "TZOFFSETTO");
  if (to === undefined) throw wrong(part.begin, "this part of a time zone needs TZOFFSETTO");
  const from = one(part, "TZOFFSETFROM") ?? (other && one(other, "TZOFFSETTO")) ?? to;
  const [before = 0, after = 0] = [from, to].map((line) => {
    const offset = offsetOf(line.value.replaceAll(/\s/g, ""));
    if (offset === undefined) throw wrong(line, `${line.name} needs an offset such as +0100`);
    return offset;
  });
  // A part without a first day has always been in force.
  const begin = one(part, "DTSTART");
  const first = (begin?.value ?? "00000000T020000").replace(/^0{8}/, "16010101");
  const start = { ...readTime(begin ?? part.begin, first), isDate: false };
  const listed = all(part, "RDATE").flatMap((line) =>
    line.value.split(",").map((text) => readTime(line, text)),
  );
  return [
    ...[start, ...listed].map(({ reading, isUtc }) => reading - (isUtc ? 0 : before)),
    ...all(part, "RRULE").flatMap((rule) =>
      startsOf(rule, start, fixed(before), { from: 0, to: until }),
    ),
  ].map((at) => ({ at, before, after }));
}
