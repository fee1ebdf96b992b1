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
  const said = [...notes, ...(isOver ? [] : [nextText(plan, clock, period)])].join(". ");
  return (
    <div class="row plan" role="row" aria-rowindex={index + 1}>
      <JobHeader object={plan.row.object} />
      <span class={`state ${plan.error === undefined ? "quiet" : "wrong"}`} role="cell">
        {said}
      </span>
      <span role="cell">
        <Timeline {...{ plan, period, lines }} label={barsText(plan.bars, clock)} />
      </span>
    </div>
  );
}

interface TimelineProps extends Pick<RowProps, "plan" | "period" | "lines"> {
  readonly label: string;
}

function Timeline({ plan, period, lines, label }: TimelineProps) {
  const { bars, wanted, clockChange } = plan;
  const bands = bars.filter(({ runs }) => runs > 1);
  const others = bars.filter(({ runs }) => runs === 1);
  const paths = {
    hours: lines,
    wanted: pathOfBars(wanted, period),
    band: pathOfBars(bands, period),
    bars: pathOfBars(others, period),
    change: pathOfLines(clockChange === undefined ? [] : [clockChange.at], period),
  };
  return (
    <svg
      role="img"
      aria-label={label}
      viewBox={`0 0 ${minuteOf(period.to, period)} ${HEIGHT}`}
      preserveAspectRatio="none"
    >
      <title>{label}</title>
      {Object.entries(paths).map(([name, path]) =>
        path === "" ? null : <path key={name} class={name} d={path} />,
      )}
    </svg>
  );
}
