/** The marks on the axes of a chart. All times are in seconds. */
import { DATE, dateText, type OffsetAt } from "./clock.ts";

const DAY = 86_400;

/** The distances that marks may have. No label shows a part of a second. */
export const STEPS: number[] = [
  ...[1, 60].flatMap((unit) => [1, 2, 5, 10, 15, 30].map((count) => count * unit)),
  ...[1, 2, 3, 6, 12].map((hours) => hours * 3_600),
  ...[1, 2, 5, 10, 15, 30, 60, 90, 180, 365, 730, 1_825, 3_650].map((days) => days * DAY),
];

/**
 * A second line has the day, or the year, where that changes.
 * @param step between two marks
 */
export function timeLabels(marks: readonly number[], step: number, clock: OffsetAt): string[] {
  const lines = marks.map((at): [string, string] => {
    const wall = 1_000 * at + clock(1_000 * at);
    const [day, text] = [dateText(wall, DATE), new Date(wall).toISOString()];
    return step < DAY ? [text.slice(11, step < 60 ? 19 : 16), day] : [day, text.slice(0, 4)];
  });
  return lines.map(([fine, coarse], i) =>
    coarse === lines[i - 1]?.[1] ? fine : `${fine}\n${coarse}`,
  );
}
