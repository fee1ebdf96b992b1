/** When all LockedCronJobs run in the next 24 hours, and how many at once. */
import { useMemo, useRef } from "preact/hooks";
import { view } from "../address.ts";
import { Filters } from "../grid/grid.tsx";
import { filterOf, isShown } from "../grid/rows.ts";
import { Window } from "../grid/window.tsx";
import { here, utc } from "../parts/clock.ts";
import { useNextStep } from "../parts/next-step.ts";
import type { Period } from "./bars.ts";
import { hoursOf, rangeOf } from "./clock.ts";
import { loadOf } from "./load.ts";
import { pathOfLines } from "./paths.ts";
import type { Plan } from "./plan.ts";
import { Range } from "./range.tsx";
import { PlanRow } from "./row.tsx";
import { Top, type Axis } from "./top.tsx";
import { usePlans, type Plans } from "./use-plans.ts";
import { loadText } from "./words.ts";

export function NextHours() {
  const found = usePlans();
  return (
    <>
      <h1>The next 24 hours</h1>
      {found === undefined ? (
        <p class="quiet">Reading the LockedCronJobs…</p>
      ) : (
        <Overview found={found} />
      )}
    </>
  );
}

function Overview({ found }: { found: Plans }) {
  // The chart and the rows together would keep the browser busy for too long.
  const hasChart = useNextStep();
  const { query } = view.value;
  const clock = query.get("clock") === "utc" ? utc : here;
  const rows = useMemo(() => found.plans.map(({ row }) => row), [found]);
  const shown = useMemo(() => {
    const filter = filterOf(query);
    return found.plans.filter(({ row }) => isShown(row, filter, found.from));
  }, [found, query]);
  const load = useMemo(() => loadOf(barsIn(shown), found), [shown]);
  const range = rangeOf(query.get("from") ?? "", query.get("to") ?? "", found);
  // It stays open while a person clears it.
  const hasWindow = useRef(false);
  hasWindow.current ||= range !== undefined || clock === utc;
  const axis = { clock, period: found, range };
  const hit = range === undefined ? shown : plansIn(shown, range);
  return (
    <>
      <p class="quiet">{loadText(load, clock, found)}</p>
      <div class="tools">
        <Filters rows={rows} filter={filterOf(query)} />
        <details class="window" open={hasWindow.current}>
          <summary>Time window</summary>
          <Range clock={clock} period={found}>
            {range && `${hit.length} of ${shown.length} jobs`}
          </Range>
        </details>
      </div>
      <div class="card plans">
        <Top load={load} {...axis} />
        {hit.length === 0 && <p>No LockedCronJob matches.</p>}
        {hasChart && hit.length > 0 && <Table plans={hit} {...axis} />}
      </div>
      <p class="quiet">
        A pale bar stands for many runs. A dashed one does not run, because it is excluded, skipped
        or suspended. Only the operator can read calendars.
      </p>
    </>
  );
}

const barsIn = (plans: readonly Plan[]) => plans.flatMap(({ bars }) => bars);

/** Those that run in a period, each with its first run there as the next one. */
function plansIn(plans: readonly Plan[], { from, to }: Period): Plan[] {
  const found = plans.flatMap((plan) => {
    const first = plan.bars.find((bar) => bar.from < to && bar.to >= from);
    if (first === undefined) return [];
    return [{ ...plan, next: first.runs === 1 ? first.from : Math.max(first.from, from) }];
  });
  return found.toSorted((a, b) => a.next - b.next);
}

function Table({ plans, clock, period, range }: Axis & { plans: readonly Plan[] }) {
  const hours = hoursOf(clock, period).map(({ at }) => at);
  const lines = pathOfLines([...hours, ...(range ? [range.from, range.to] : [])], period);
  return (
    <div
      role="table"
      aria-label="Runs of each LockedCronJob, the next ones first"
      aria-rowcount={plans.length}
    >
      <Window name="plans" items={plans} keyOf={({ row }) => row.key}>
        {(plan, index) => (
          <PlanRow key={plan.row.object.metadata.uid} {...{ plan, clock, period, lines, index }} />
        )}
      </Window>
    </div>
  );
}
