/** Holiday files also have days on which people work. No standard marks them, so this knows how the common sources do. */
import { labelOf, type CalendarEvent, type Doubt } from "../domain/schedule/index.ts";

/** What a file says of an event. */
export interface Words {
  name: string;
  /** Its categories, and what Apple has in their place. */
  kinds: readonly string[];
  description: string;
}

/** An exchange or a bank is open for a part of the day, so it is a working day. */
export const HALF_DAY =
  /\bearly[-_ ]?clos(?:e|ing|ure)s?|clos(?:es?|ing) early|\b(?:half|partial|shortened)[-_ ]?(?:trading|day|session|holiday)s?|halber (?:feier)?tag|半日/;

/** In a name or a category. A description may explain the workdays that belong to a holiday. */
const SIGNS: readonly (readonly [Doubt, RegExp])[] = [
  ["workday", /[补補]班|(?<![不停止])上班|[(【[]班[)】\]]|^班(?= |$)/],
  ["workday", /alternate-workday|(?<!non[- ]?|not an? |no |ne|home)work(?:ing)? ?day/],
  ["workday", /^рабочий день|^рабочая суббота/],
  ["workday", HALF_DAY],
  ["observance", /^observances?$|\(observance\)|not a public holiday/],
  ["regional", /regional holiday/],
];

const REGIONAL = /^(?:\w+ )?(?:state|local|district|community|regional) (?:\w+ )?holiday$/i;

/** @param isGuessed the file is in an unknown encoding */
export function describe(words: Words, isGuessed: boolean): Omit<CalendarEvent, "times"> {
  const { name, kinds, description } = words;
  // The first line is where Google Calendar has the kind of a day.
  const [heading = "", advice = ""] = description.split("\n", 2);
  // Thunderbird has it before a dash.
  const lead = /^(.{1,40}?) - /.exec(heading)?.[1] ?? heading;
  const marks = [name, ...kinds].map(labelOf);
  const labels = [...new Set([...marks, labelOf(heading), labelOf(lead)])];
  const isGarbled = isGuessed && labels.some((label) => /\P{ASCII}/u.test(label));
  const doubt =
    signIn([name, ...kinds]) ??
    signInDescription(lead.trim(), advice) ??
    (isGarbled ? { kind: "encoding" as const } : undefined);
  return { name, labels, ...(doubt && { doubt }) };
}

function signIn(marks: readonly string[]): CalendarEvent["doubt"] {
  for (const [kind, sign] of SIGNS) {
    const whole = marks.find((mark) => sign.exec(labelOf(mark))?.[0] === labelOf(mark));
    if (whole !== undefined) return { kind, text: whole.trim() };
    for (const mark of marks.map(labelOf)) {
      const found = sign.exec(mark);
      if (found === null) continue;
      const [text] = found;
      const [before, after] = [found.index > 0, found.index + text.length < mark.length];
      return { kind, text: `${before ? "*" : ""}${text}${after ? "*" : ""}` };
    }
  }
  return undefined;
}

function signInDescription(heading: string, advice: string): CalendarEvent["doubt"] {
  // In each language, Google's second line tells the way through its settings that hides observances.
  const isHidable = heading !== "" && advice.includes("Google") && advice.includes(">");
  if (isHidable || /^(?:\w+ )?observance$/i.test(heading))
    return { kind: "observance", text: heading };
  if (HALF_DAY.exec(labelOf(heading))?.index === 0) return signIn([heading]);
  if (REGIONAL.test(heading)) return { kind: "regional", text: heading };
  if (/^observance in\b/i.test(heading)) return { kind: "observance", text: "Observance in*" };
  if (/^public holiday in\b/i.test(heading))
    return { kind: "regional", text: "Public holiday in*" };
  return undefined;
}
