/** The last lines of a log. However long the log is and however fast it grows, they need little memory and little drawing. */

/** Lines that are drawn together. Once full, a block never changes. */
export interface Block {
  readonly id: number;
  readonly lines: readonly string[];
}

export interface Tail {
  readonly blocks: readonly Block[];
  /** There were more lines before. */
  readonly isCut: boolean;
}

export const EMPTY: Tail = { blocks: [], isCut: false };

/** At least so many of the last lines are kept. */
export const MAX_LINES = 5_000;
const BLOCK_LINES = 200;
const MAX_BLOCKS = MAX_LINES / BLOCK_LINES + 1;
/** With so many lines, it is clear that there were more. */
export const ASKED_LINES = MAX_BLOCKS * BLOCK_LINES + 1;
/** Of a longer line, the beginning says most. */
const MAX_LENGTH = 10_000;

export function addLines({ blocks, isCut }: Tail, added: readonly string[]): Tail {
  const last = blocks.at(-1);
  const open = last !== undefined && last.lines.length < BLOCK_LINES ? last : undefined;
  const full = open === undefined ? blocks : blocks.slice(0, -1);
  const firstId = (full.at(-1)?.id ?? 0) + 1;
  const lines = [...(open?.lines ?? []), ...shorten(added)];
  const more = Array.from({ length: Math.ceil(lines.length / BLOCK_LINES) }, (_, i) => ({
    id: firstId + i,
    lines: lines.slice(i * BLOCK_LINES, (i + 1) * BLOCK_LINES),
  }));
  const all = [...full, ...more];
  return { blocks: all.slice(-MAX_BLOCKS), isCut: isCut || all.length > MAX_BLOCKS };
}

export const lengthOf = ({ blocks }: Tail): number =>
  blocks.reduce((sum, { lines }) => sum + lines.length, 0);

export const firstLineOf = ({ blocks }: Tail): string => blocks[0]?.lines[0] ?? "";

/** A stream can break off in the middle of a line. */
export function beginsWith(whole: Tail, part: Tail): boolean {
  const known = whole.blocks.flatMap(({ lines }) => lines);
  return part.blocks.flatMap(({ lines }) => lines).every((line, i) => known[i]?.startsWith(line));
}

function shorten(lines: readonly string[]): readonly string[] {
  if (lines.every(({ length }) => length <= MAX_LENGTH)) return lines;
  // A part of a string keeps the whole string in memory. These are copies.
  return lines.map((line) => {
    const rest = line.length - MAX_LENGTH;
    const bytes = new TextEncoder().encode(line.slice(0, MAX_LENGTH));
    return new TextDecoder().decode(bytes) + (rest > 0 ? `… (${rest} more characters)` : "");
  });
}
