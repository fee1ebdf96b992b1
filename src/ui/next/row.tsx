import { JobHeader } from "../grid/row.tsx";
import type { OffsetAt } from "../parts/clock.ts";
import type { Period } from "./bars.ts";
import { HEIGHT, minuteOf, pathOfBars, pathOfLines } from "./paths.ts";
import type { Plan } from "./plan.ts";
import { barsText, nextText, notesOf } from "./words.ts";

interface RowProps {
  readonly plan: Plan;
  readonly index: number;
  readonly period: Period;
  readonly clock: OffsetAt;
  /** Path of the lines behind the bars. */
  readonly lines: string;
}

export function PlanRow({ plan, index, period, clock, lines }: RowProps) {
  const notes = notesOf(plan, clock, period);
  const isOver = plan.next === undefined && notes.length > 0;
  const lead = plan.blocked ? "Without that: " : notes.length > 0 ? "Next: " : "";
  const said = [...notes, ...(isOver ? [] : [lead + nextText(plan, clock, period)])].join(". ");
  const label = barsText(plan.bars, clock);
  return (
    <div class="row plan" role="row" aria-rowindex={index + 1}>
      <JobHeader object={plan.row.object} />
      <span class={`state ${plan.error === undefined ? "quiet" : "wrong"}`} role="cell">
        {said}
      </span>
      <span role="cell">
        <svg
          role="img"
          aria-label={label}
          viewBox={`0 0 ${minuteOf(period.to, period)} ${HEIGHT}`}
          preserveAspectRatio="none"
        >
          <title>{label}</title>
          {Object.entries({ hours: lines, ...pathsOf(plan, period) }).map(([name, path]) =>
            path === "" ? null : <path key={name} class={name} d={path} />,
          )}
        </svg>
      </span>
    </div>
  );
}

/** By their class in the style sheet. */
function pathsOf({ bars, wanted, clockChange }: Plan, period: Period): Record<string, string> {
  const bands = bars.filter(({ runs }) => runs > 1);
  const others = bars.filter(({ runs }) => runs === 1);
  return {
    wanted: pathOfBars(wanted, period),
    band: pathOfBars(bands, period),
    bars: pathOfBars(others, period),
    change: pathOfLines(clockChange === undefined ? [] : [clockChange.at], period),
  };
}
