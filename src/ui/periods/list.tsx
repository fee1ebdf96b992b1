/** Single periods, each with its cause, its person and links to its runs. */
import { useState } from "preact/hooks";
import { Reason } from "../../api/reasons.ts";
import { byText } from "../../client/requests/close.ts";
import { jobTime } from "../../client/time/local.ts";
import type { PeriodState } from "../../client/view/periods.ts";
import { isResolution } from "../../domain/history/past-run.ts";
import { isOpenState } from "../../domain/open-times/outcome.ts";
import { toJob } from "../address.ts";
import { useSlowNow } from "../cluster/cluster.ts";
import { Mark } from "../parts/mark.tsx";
import { knownZone, timeText } from "../parts/time.tsx";
import { labelOf } from "../runs/run.ts";
import { idOf } from "../runs/runs.ts";
import { useRuns } from "../runs/use-runs.ts";
import { causeOf } from "../why/explain.ts";
import type { SheetProps } from "./cells.tsx";
import { STANDINGS, type JobPeriod } from "./periods.ts";
import type { KeptRecords } from "./use-kept.ts";

const [FIRST, MORE] = [5, 50];

interface Props {
  kept: KeptRecords;
  periods: readonly JobPeriod[];
  /** With it, a tap on a time chooses that period alone. */
  choose: SheetProps["choose"] | undefined;
}

export function PeriodList({ kept, periods, choose }: Props) {
  const { object } = kept;
  const [count, setCount] = useState(FIRST);
  const [all, now] = [useRuns(object), useSlowNow()];
  const item = (period: JobPeriod) => {
    const { tick, standing, row } = period;
    const title = timeText(tick, knownZone(object));
    const runs = all.filter(
      (run) => run.tick === tick && run.state !== "Planned" && !isResolution(run),
    );
    const last = runs.at(-1);
    const hasCause =
      ["open", "doubt", "failed", "dropped", "waiting"].includes(standing) ||
      row?.line?.reason === Reason.UpstreamSkipped;
    const cause = last && hasCause ? causeOf({ object, run: last, now }) : undefined;
    return (
      <li key={tick}>
        <Mark state={STANDINGS[standing].mark} />
        <div>
          {choose ? (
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
          <div>{[stateText(kept, period), cause].filter(Boolean).join(": ")}</div>
          {!choose && row?.previous !== undefined && (
            <div class="quiet">
              Its period begins on {timeText(row.previous, knownZone(object))}.
            </div>
          )}
        </div>
        <span class="links">
          {runs.map((run, i) => (
            <a key={i} href={toJob(object.metadata, idOf(run))} title={labelOf(run)}>
              See run{runs.length > 1 && ` ${i + 1}`}
            </a>
          ))}
        </span>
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

const STATE_TEXTS: Readonly<Partial<Record<PeriodState, string>>> = {
  Active: "Running",
  InDoubt: "May be done",
  MayHaveRun: "May have run",
  LeftOut: "Left out",
  PassedOn: "Passed on to the next run by an edit",
  Repeated: "Its period was also done by another run or by hand",
  Unknown: "No record",
};

function stateText(
  { ledger }: KeptRecords,
  { tick, row, standing, isSure, isRequested }: JobPeriod,
): string {
  const skip = ledger.openTimes?.skips?.find((one) => one.tick === tick);
  if (skip !== undefined) return `Skipped${byText(skip.by)}`;
  if (standing === "suspended") return "In a suspension";
  if (row === undefined) {
    if (standing === "skipped") return "Skipped in a job before this one";
    return isSure ? "Planned" : "Planned, unless a calendar changes it";
  }
  const { state, successes, line } = row;
  if (isRequested) return "A retry or a backfill waits";
  if (state === "Repeated" && successes > 1) return `Succeeded ${successes} times`;
  const word = line?.reason === Reason.GivenUp ? "Given up" : (STATE_TEXTS[state] ?? state);
  if (successes > 0 && isOpenState(state)) return `${word}, after an earlier success`;
  return state === "Confirmed" || state === "Skipped" ? word + byText(line?.requested) : word;
}
