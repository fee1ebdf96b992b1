import { JobHeader } from "../grid/row.tsx";
import type { OffsetAt } from "../parts/clock.ts";
import { barsOf } from "./load.ts";
import { HEIGHT, minuteOf, pathOfBars, pathOfLines } from "./paths.ts";
import type { Period } from "./period.ts";
import type { Plan } from "./plan.ts";
import { barsText, planText } from "./plan-words.ts";

interface RowProps {
  readonly plan: Plan;
  readonly index: number;
  readonly period: Period;
  readonly clock: OffsetAt;
  /** Path of the lines behind the bars. */
  readonly lines: string;
}

export function PlanRow({ plan, index, period, clock, lines }: RowProps) {
  const label = barsText(plan, clock, period);
  return (
    <div class="row plan" role="row" aria-rowindex={index + 1}>
      <JobHeader object={plan.row.object} />
      <span class={`state ${plan.error === undefined ? "quiet" : "wrong"}`} role="cell">
        {planText(plan, clock, period)}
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
function pathsOf(plan: Plan, period: Period): Record<string, string> {
  const { leftOut, openFrom, clockChange } = plan;
  const { band = [], bars = [] } = Object.groupBy(barsOf(plan), ({ count }) =>
    count > 1 ? "band" : "bars",
  );
  return {
    open: pathOfBars(openFrom === undefined ? [] : [{ from: openFrom, to: period.to }], period),
    wanted: pathOfBars(leftOut().spans, period),
    band: pathOfBars(band, period),
    bars: pathOfBars(bars, period),
    change: pathOfLines(clockChange === undefined ? [] : [clockChange.at], period),
  };
}
