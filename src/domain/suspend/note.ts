/** The note in which a person says why runs stop. */
export const MAX_NOTE = 200;

/** Line ends, control characters, and those that turn the text behind them around. Scripts and emoji need the other invisible ones. */
const UNSAFE = /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\u202a-\u202e\u2066-\u2069]+/gu;

/** The note as people get to see it. */
export const shownNote = (text: string): string =>
  Array.from(text.slice(0, 2 * MAX_NOTE))
    .slice(0, MAX_NOTE)
    .join("")
    .replaceAll(UNSAFE, " ");
