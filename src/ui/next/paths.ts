/** Bars and lines as paths of SVG. One unit is a minute, so that the browser fits them to the screen. */
import { MINUTE, type Period } from "./period.ts";

/** The height of a timeline. */
export const HEIGHT = 20;
const BAR = { top: 4, height: 12 };

export const minuteOf = (at: number, { from, to }: Period): number =>
  Number(((Math.min(Math.max(at, from), to) - from) / MINUTE).toFixed(2));

export function pathOfBars(bars: readonly Period[], period: Period): string {
  return bars
    .map((bar) => {
      const x = minuteOf(bar.from, period);
      const width = (minuteOf(bar.to, period) - x).toFixed(2);
      return `M${x} ${BAR.top}h${width}v${BAR.height}h-${width}z`;
    })
    .join("");
}

/** Lines from the top to the bottom. */
export const pathOfLines = (times: readonly number[], period: Period, height = HEIGHT): string =>
  times.map((at) => `M${minuteOf(at, period)} 0v${height}`).join("");

/** Steps: so many runs in each minute. */
export function pathOfLoad(minutes: readonly number[], height: number): string {
  const most = Math.max(1, ...minutes);
  const steps = minutes.flatMap((runs, minute) =>
    runs === minutes[minute - 1] ? [] : [`H${minute}V${(height * (1 - runs / most)).toFixed(1)}`],
  );
  return `M0 ${height}${steps.join("")}H${minutes.length}V${height}z`;
}
