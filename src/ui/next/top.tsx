import { useState } from "preact/hooks";
import { setQuery } from "../address.ts";
import { timeOf, utc, type OffsetAt } from "../parts/clock.ts";
import { changesOf, hoursOf } from "./clock.ts";
import type { Load } from "./load.ts";
import { minuteOf, pathOfLines, pathOfLoad } from "./paths.ts";
import { MINUTE, type Period } from "./period.ts";

const HEIGHT = 48;
/** A finger is no more exact than that. */
const STEP = 5 * MINUTE;
const EDGE = 45 * MINUTE;

/** What the chart and the rows below it share. */
export interface Axis {
  readonly period: Period;
  readonly clock: OffsetAt;
  readonly range: Period | undefined;
}

/** How many run at once. It stays at the top while the rows scroll. */
export function Top({ load: { most }, period, clock, range }: Axis & { load: Load }) {
  const { drawn = range, ...handlers } = useDrawnRange(period);
  const marks = hoursOf(clock, period);
  // At the edges of the screen there is no room for a text.
  const named = marks.filter(({ at }) => at - period.from > EDGE && period.to - at > EDGE);
  const changes = changesOf(clock, period);
  const lines = marks.map(({ at }) => at);
  const left = (at: number) => ({ left: `${(100 * minuteOf(at, period)) / most.length}%` });
  return (
    <div class="row plan top-of-plans" aria-hidden="true">
      <span class="most quiet">{Math.max(0, ...most)} at once</span>
      <div class="load" {...handlers}>
        <svg viewBox={`0 0 ${most.length} ${HEIGHT}`} preserveAspectRatio="none">
          <path class="hours" d={pathOfLines(lines, period, HEIGHT)} />
          <path class="sum" d={pathOfLoad(most, HEIGHT)} />
          <path class="change" d={pathOfLines(changes, period, HEIGHT)} />
          {drawn !== undefined && (
            <rect
              class="drawn"
              x={minuteOf(drawn.from, period)}
              width={minuteOf(drawn.to, period) - minuteOf(drawn.from, period)}
              height={HEIGHT}
            />
          )}
        </svg>
        {named.map(({ at, text }) => (
          <span key={at} class="hour quiet" style={left(at)}>
            {text}
          </span>
        ))}
        {changes.map((at) => (
          <span key={at} class="changed" style={left(at)}>
            Clocks change to {timeOf(clock, at)}
          </span>
        ))}
      </div>
    </div>
  );
}

/** A mouse or a finger can draw the range that the two inputs have. */
function useDrawnRange(period: Period) {
  const [ends, setEnds] = useState<readonly [number, number]>();
  const drawn = ends && { from: Math.min(...ends), to: Math.max(...ends) };
  const timeAt = ({ currentTarget, clientX }: PointerEvent): number => {
    const { left, width } = (currentTarget as Element).getBoundingClientRect();
    const at = period.from + ((clientX - left) / width) * (period.to - period.from);
    return Math.min(period.to, Math.max(period.from, Math.round(at / STEP) * STEP));
  };
  return {
    drawn,
    onPointerDown(event: PointerEvent) {
      (event.currentTarget as Element).setPointerCapture(event.pointerId);
      setEnds([timeAt(event), timeAt(event)]);
    },
    onPointerMove: (event: PointerEvent) => ends && setEnds([ends[0], timeAt(event)]),
    onPointerCancel: () => setEnds(undefined),
    onPointerUp() {
      setEnds(undefined);
      if (drawn === undefined || drawn.from === drawn.to) return;
      setQuery({ from: timeOf(utc, drawn.from), to: timeOf(utc, drawn.to) });
    },
  };
}
