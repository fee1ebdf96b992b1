/** Beside the cells: the chosen periods, or else those of the sheet that need a person, and what to do with them. */
import { awaitsResolution } from "../../client/requests/close.ts";
import { unknownIn } from "../../client/requests/retry-all.ts";
import { shownJobTime } from "../../client/time/local.ts";
import { skipsOf } from "../../client/view/coming-times.ts";
import { isInFleet } from "../../client/view/fleet.ts";
import { unknownTimesText } from "../../client/view/open-times.ts";
import { isAccountedFor } from "../../client/view/periods.ts";
import { needsEachTime } from "../../domain/open-times/list.ts";
import { isUndecided } from "../../domain/open-times/resolve.ts";
import { isManual } from "../../domain/schedule/spec.ts";
import { Backfill } from "../actions/backfill.tsx";
import { askButton } from "../actions/question.tsx";
import { resolveButton } from "../actions/resolve.tsx";
import { RetryButton } from "../actions/retry-open.tsx";
import { mayChange } from "../actions/rights.ts";
import { useCluster } from "../cluster/cluster.ts";
import { Cells } from "../job/cells.tsx";
import { Mark } from "../parts/mark.tsx";
import { useRuns } from "../runs/use-runs.ts";
import type { SheetProps } from "./cells.tsx";
import { dailyCounts } from "./daily-counts.ts";
import { PeriodList } from "./list.tsx";
import {
  countsOf,
  recordsBegin,
  STANDINGS,
  standingText,
  ticksWith,
  type JobPeriod,
} from "./periods.ts";
import { ProofButton } from "./proof.tsx";
import { isWithin, type Slot } from "./sheet.ts";
import type { KeptRecords } from "./use-kept.ts";

export function Choice({ kept, sheet, periods: all, chosen, choose }: SheetProps) {
  const { object } = kept;
  const { client } = useCluster();
  const hasChoice = chosen.length > 0;
  const slots = hasChoice ? chosen.toSorted((a, b) => a.from - b.from) : [sheet];
  const isChosen = ({ tick }: { tick: number }): boolean =>
    slots.some((slot) => isWithin(slot, tick));
  const periods = all.filter(isChosen);
  const triggered = useRuns(object).filter((run) => run.manual === "trigger" && isChosen(run));
  const [first = sheet, last = first] = [slots[0], slots.at(-1)];
  const hasTimes = !isManual(object.spec);
  const isNotable = ({ standing }: JobPeriod): boolean =>
    ["open", "doubt", "failed", "repeated"].includes(standing);
  return (
    <div class="choice">
      <div class="title">
        <h3>
          {!hasChoice
            ? verdictOf(periods, sheet.from < recordsBegin(kept))
            : first === last
              ? first.title
              : `${slots.length} chosen`}
        </h3>
        {hasChoice && (
          <button type="button" class="plain" onClick={() => choose([])}>
            Clear
          </button>
        )}
      </div>
      <p class="legend" role="status">
        {countsOf(periods).map((count) => (
          <span key={count[0]}>
            <Mark state={STANDINGS[count[0]].mark} /> {standingText(count)}
          </span>
        ))}
        {hasChoice && periods.length === 0 && "No period is recorded or planned."}
      </p>
      <Gaps kept={kept} slots={slots} />
      {!needsEachTime(object.spec) && ticksWith(periods, "open").length > 0 && (
        <p class="hint">
          Without Queue or catchUp.policy All, these are no longer reported as a problem after a
          later success.
        </p>
      )}
      <div class={hasChoice ? "actions of-choice" : "actions"}>
        {hasTimes && mayChange(client, object.metadata.namespace) && (
          <Buttons {...{ kept, periods, hasChoice }} />
        )}
        {periods.some(({ row }) => row) && (
          <ProofButton key={first.name + last.name} {...{ object, first, last }} />
        )}
      </div>
      <PeriodList
        key={first.name}
        kept={kept}
        periods={[
          ...periods.filter(isNotable),
          ...periods.filter((one) => hasChoice && !isNotable(one)),
        ]}
        choose={hasChoice && periods.length === 1 ? undefined : choose}
      />
      {hasChoice && hasTimes && triggered.length > 0 && (
        <div class="hint">
          Manual runs, which do no period: <Cells object={object} runs={triggered} />
        </div>
      )}
    </div>
  );
}

function verdictOf(periods: readonly JobPeriod[], isPart: boolean): string {
  const rows = periods.flatMap(({ row }) => row ?? []);
  if (rows.length === 0) return "No period is recorded";
  return `${rows.filter(isAccountedFor).length} of ${rows.length} done once or closed${isPart ? ", as far as recorded" : ""}`;
}

/** What the counts above it leave out. */
function Gaps({ kept, slots }: { kept: KeptRecords; slots: readonly Slot[] }) {
  const { object, ledger } = kept;
  const begin = recordsBegin(kept);
  const older = slots.filter(({ from }) => from < begin);
  const counts = dailyCounts(kept, older);
  const unknown = slots.map((slot) => unknownIn(ledger, slot)).find(Boolean);
  return (
    <>
      {older.length > 0 && (
        <p class="hint">
          The records of single periods begin on {shownJobTime(object, begin)}. The proof has
          earlier times as Unknown.
          {counts && ` Runs by the UTC day of their start: ${counts.text}.`}
        </p>
      )}
      {awaitsResolution(kept) && (
        <p class="hint">A confirmation or a skip waits for the operator.</p>
      )}
      {unknown && <p class="broken">{unknownTimesText(object, unknown)}</p>}
      {isInFleet(object) && (
        <p class="hint">This cluster has no record of the other clusters' runs.</p>
      )}
    </>
  );
}

function Buttons({
  kept,
  periods,
  hasChoice,
}: {
  kept: KeptRecords;
  periods: readonly JobPeriod[];
  hasChoice: boolean;
}) {
  const { object, ledger } = kept;
  // A time in doubt needs its own check.
  const open =
    hasChoice && periods.length === 1
      ? ticksWith(periods, "open", "doubt")
      : ticksWith(periods, "open");
  const retry = open.length > 0 && (
    <RetryButton
      object={object}
      ticks={open}
      verb={periods.length === 1 ? "Retry" : `Retry ${open.length} open`}
    />
  );
  if (!hasChoice) return retry;
  const undone = ticksWith(periods, "open", "doubt");
  const coming = periods.filter(({ tick }) => isUndecided(ledger, tick));
  const past = periods.filter(({ row }) => row);
  const [from, to] = [past[0]?.tick, past.at(-1)?.tick];
  return (
    <>
      {retry}
      {resolveButton(
        object,
        "Confirm",
        undone.length > 0 ? undone : ticksWith(periods, "repeated", "dropped", "unknown"),
      )}
      {resolveButton(object, "GiveUp", undone)}
      {resolveButton(object, "Skip", ticksWith(coming, "planned", "suspended", "waiting"))}
      {resolveButton(
        object,
        "Unskip",
        ticksWith(coming, "skipped").filter((tick) => skipsOf(kept).includes(tick)),
      )}
      {from !== undefined &&
        to !== undefined &&
        askButton(
          from === to ? "Backfill" : "Backfill the range",
          <Backfill {...{ object, from, to }} />,
        )}
    </>
  );
}
