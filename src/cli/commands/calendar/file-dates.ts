/** Tells the date of a file, such as "Last updated 1 March 2027", from a holiday with a name such as "Valid Day". */
import { findDate } from "./spellings.ts";

const FIRST_WORDS =
  /^\W*(?:(?:page|last|date|report|file)[-_ ]?)*(?:updated?|modified|revised|reviewed|published|generated|created|exported|printed|fetched|retrieved|issued|valid|effective|version|as[-_ ]?(?:of|at)|stand|mise? à jour|ac?tualizado|更新日)(?:at|on|date)?(?![a-z])/i;

/** Words that name nothing, as in "Valid from … to …" and "Printed on … at 9:30 am, page 1 of 2". */
const FILLER =
  /^(?:as|of|at|on|in|for|from|since|to|until|through|thru|date|time|timestamp|page|iso|utc|gmt|[ap]m|[tvz]|vom|le|du|au|el)$/i;
/** "Valid Day" and "Revised Spring Holiday", but not "Revised holiday calendar". */
const NAMES_A_DAY = /(?<!\p{L})(?:day(?!\p{L})|holiday\s*$)/iu;
/** No label has more dates than the two of a range. */
const MOST_DATES = 2;

function withoutDates(whole: string): string {
  let text = whole;
  for (let i = 0; i < MOST_DATES; i++) {
    const date = findDate(text);
    if (date !== undefined) text = `${date.before} ${date.after}`;
  }
  return text;
}

/** The text is all label: "Last updated", "valid_from" or "Revised on 1 March 2027 by HR". It has no word that could name a day. */
export function isFileLabel(text: string): boolean {
  if (!FIRST_WORDS.test(text)) return false;
  const rest = withoutDates(text.replace(FIRST_WORDS, "")).replace(/[ _]by(?!\p{L}).*/iu, "");
  return (rest.match(/\p{L}+/gu) ?? []).every((word) => FILLER.test(word));
}

/** The text begins as a label does, and does not call itself a day: "Published in the Gazette", but also "Stand Down". */
export function mayBeFileLabel(text: string): boolean {
  return FIRST_WORDS.test(text) && !NAMES_A_DAY.test(withoutDates(text));
}

/** Keys beside a list that say when it was asked for, or for which span, such as `start`, `endDate` and `requested_at`. */
export const isStampKey = (key: string): boolean =>
  /^(?:start|end|from|to|until|today)?[-_]?(?:date)?$|timestamp$/i.test(key) ||
  /(?:_a|A)t$/.test(key);
