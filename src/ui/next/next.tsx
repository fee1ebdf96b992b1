/** When all LockedCronJobs run in the next 24 hours, and how many at once. */
import { useMemo, useRef } from "preact/hooks";
import { view } from "../address.ts";
import { Filters } from "../grid/grid.tsx";
import { filterOf, isShown } from "../grid/rows.ts";
import { Window } from "../grid/window.tsx";
import { here, utc } from "../parts/clock.ts";
import { useNextStep } from "../parts/next-step.ts";
import { hoursOf } from "./clock.ts";
import { barsOf, loadOf } from "./load.ts";
import { pathOfLines } from "./paths.ts";
import { plansIn, type Plan } from "./plan.ts";
import { Range } from "./range.tsx";
import { PlanRow } from "./row.tsx";
import { Top, type Axis } from "./top.tsx";
import { usePlans, type Plans } from "./use-plans.ts";
import { windowOf } from "./window.ts";
import { loadText, openText, windowText, zoneText } from "./words.ts";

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
  const load = useMemo(() => loadOf(shown.flatMap(barsOf), found), [shown]);
  const ends = { from: query.get("from") ?? "", to: query.get("to") ?? "" };
  const range = windowOf(ends, utc, found);
  const zone = useMemo(() => Intl.DateTimeFormat().resolvedOptions().timeZone, [found]);
  const open = shown.filter(({ openFrom }) => openFrom !== undefined);
  // It stays open while a person clears it.
  const hasWindow = useRef(false);
  hasWindow.current ||= range !== undefined || clock === utc;
  const axis = { clock, period: found, range };
  const hit = range === undefined ? shown : plansIn(shown, range);
  return (
    <>
      <p class="quiet">
        {zoneText(clock, zone)} {loadText(load, clock, found)} {openText(open.length)}
      </p>
      <div class="tools">
        <Filters rows={rows} filter={filterOf(query)} />
        <details class="window" open={hasWindow.current}>
          <summary>Time window</summary>
          <Range ends={ends} clock={clock} period={found}>
            {range && windowText([hit.length, shown.length], range, clock, found)}
          </Range>
        </details>
      </div>
      <div class="card plans">
        <Top load={load} {...axis} />
        {hit.length === 0 && (
          <p>
            {shown.length === 0
              ? "No LockedCronJob matches."
              : "No run is expected in this window."}
          </p>
        )}
        {hasChart && hit.length > 0 && <Table plans={hit} {...axis} />}
      </div>
      <p class="quiet">
        This is what starts if nobody acts, and each run succeeds after its usual time. A run of a
        job without a success counts as short. A pale bar stands for many runs, and a dashed one for
        a scheduled time at which none starts. During an amber bar, a run may be active at any time.
      </p>
    </>
  );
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
