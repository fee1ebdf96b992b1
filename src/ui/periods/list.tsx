/** Single periods, each with its cause, its person and links to its runs. */
import { useState } from "preact/hooks";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { jobTime } from "../../client/time/local.ts";
import { isResolution } from "../../domain/ledger/lines.ts";
import { isManual } from "../../domain/schedule/spec.ts";
import { toJob } from "../address.ts";
import { useSlowNow } from "../cluster/cluster.ts";
import { Mark } from "../parts/mark.tsx";
import { knownZone, timeText } from "../parts/time.tsx";
import { labelOf, type Run } from "../runs/run.ts";
import { idOf } from "../runs/runs.ts";
import { useRuns } from "../runs/use-runs.ts";
import { causeOf } from "../why/explain.ts";
import type { SheetProps } from "./cells.tsx";
import { hasRestarted, STANDINGS, type JobPeriod } from "../books/periods.ts";
import { jobText, missingPartText, periodText, startText, stateText } from "../books/texts.ts";
import type { KeptRecords } from "../runs/use-kept.ts";

const [FIRST, MORE] = [5, 50];

interface Props {
  kept: KeptRecords;
  periods: readonly JobPeriod[];
  /** Of the sheet or the choice, ms. */
  end: number;
  /** With it, a tap on a time chooses that period alone. */
  choose: SheetProps["choose"] | undefined;
}

export function PeriodList({ kept, periods, end, choose }: Props) {
  const { object } = kept;
  const [count, setCount] = useState(FIRST);
  const [all, now] = [useRuns(object), useSlowNow()];
  const item = (period: JobPeriod) => {
    const { tick, standing, row } = period;
    const title = `${row?.span ? "Up to " : ""}${timeText(tick, knownZone(object))}`;
    const runs = all.filter(
      (run) => run.tick === tick && run.state !== "Planned" && !isResolution(run),
    );
    const last = runs.at(-1);
    const hasCause =
      ["open", "doubt", "failed", "dropped", "waiting"].includes(standing) ||
      (standing !== "passed" && row?.line?.reason === Reason.UpstreamSkipped);
    // A request that got no Job does not change why the time has failed.
    const counted =
      last?.state === "Missed"
        ? (runs.findLast(({ job }) => job === row?.line?.job) ?? last)
        : last;
    const cause =
      counted && hasCause && !row?.missing ? causeOf({ object, run: counted, now }) : undefined;
    return (
      <li key={tick}>
        <Mark state={STANDINGS[standing].mark} />
        <div>
          {choose && !row?.span ? (
            <button
              type="button"
              class="plain"
              onClick={() => choose([{ name: jobTime(object, tick), title, from: tick, to: tick }])}
            >
              {title}
            </button>
          ) : (
            <strong>{title}</strong>
          )}
        </div>
        <span class="links">
          {runs.map((run, i) => (
            <a key={i} href={toJob(object.metadata, idOf(run))} title={labelOf(run)}>
              See run{runs.length > 1 && ` ${i + 1}`}
            </a>
          ))}
        </span>
        <div class="about">
          <div>{[stateText(kept, period), cause].filter(Boolean).join(": ")}</div>
          {standing === "passed" && <div>It waits until a later run has succeeded.</div>}
          {tick > end && !row?.span && (
            <div>
              This later run counts here, because its period may include runs that an edit has
              removed.
            </div>
          )}
          <PeriodFacts {...{ object, period, last }} />
        </div>
      </li>
    );
  };
  return (
    <>
      <ul class="period-list">{periods.slice(0, count).map(item)}</ul>
      {periods.length > count && (
        <button type="button" class="plain" onClick={() => setCount(count + MORE)}>
          Show {Math.min(MORE, periods.length - count)} more
        </button>
      )}
    </>
  );
}

interface FactsProps {
  object: LockedCronJob;
  period: JobPeriod;
  /** The newest run of its time. An active run has no line yet. */
  last: Run | undefined;
}

function PeriodFacts({ object, period, last }: FactsProps) {
  const { row } = period;
  return (
    <>
      {row?.missing && <div>{missingPartText(object, [row])}</div>}
      {hasRestarted(period) && (
        <div>Its program may have started more than once inside the Job.</div>
      )}
      {!isManual(object.spec) && <div class="hint">{periodText(object, [period])}</div>}
      <div class="hint">
        {last?.state === "Running"
          ? startText(object, last.startedAt)
          : row && jobText(object, row)}
      </div>
    </>
  );
}
