/** The cells of a sheet. A tap chooses one or takes it back, and the shift key chooses all up to it. */
import { useState } from "preact/hooks";
import { Mark } from "../parts/mark.tsx";
import { dailyCounts } from "./daily-counts.ts";
import {
  groupsOf,
  hasSpan,
  isComing,
  periodsIn,
  recordsBegin,
  STANDINGS,
  standingText,
  type Group,
  type JobPeriod,
} from "../books/periods.ts";
import { isWithin, type Sheet, type Slot, type Unit } from "../books/sheet.ts";
import { periodText } from "../books/texts.ts";
import type { KeptRecords } from "../runs/use-kept.ts";

export interface SheetProps {
  readonly kept: KeptRecords;
  readonly sheet: Sheet;
  readonly periods: readonly JobPeriod[];
  /** In the order of the taps. */
  readonly chosen: readonly Slot[];
  readonly choose: (slots: readonly Slot[]) => void;
  readonly now: number;
}

const COLUMNS: Readonly<Record<Unit, number>> = { Hours: 6, Days: 7, Months: 4 };
const WEEKDAYS = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];

export function SheetCells({ kept, sheet, periods, chosen, choose, now }: SheetProps) {
  const { slots, unit, blanks } = sheet;
  const begin = recordsBegin(kept);
  const shown = periods.filter(({ standing }) => standing !== "unrecorded" && standing !== "early");
  // The Tab key reaches one cell, and the arrow keys the others.
  const [focused, setFocused] = useState(0);
  const isChosen = (slot: Slot): boolean => chosen.some(({ from }) => isWithin(slot, from));
  function toggle(slot: Slot, { shiftKey }: MouseEvent): void {
    const ends = [slot.from, (shiftKey ? chosen.at(-1)?.from : undefined) ?? slot.from];
    const added = slots.filter(
      (one) => Math.min(...ends) <= one.to && one.from <= Math.max(...ends) && !isChosen(one),
    );
    choose(
      added.length > 0 ? [...chosen, ...added] : chosen.filter(({ from }) => !isWithin(slot, from)),
    );
  }
  function move(event: KeyboardEvent & { currentTarget: HTMLElement }): void {
    const step = stepOf(event.key, COLUMNS[unit]);
    if (step === undefined) return;
    event.preventDefault();
    event.currentTarget.querySelectorAll("button")[focused + step]?.focus();
  }
  return (
    <div
      class="sheet"
      role="group"
      aria-label={sheet.title}
      style={{ "--columns": COLUMNS[unit] }}
      onKeyDown={move}
    >
      {unit === "Days" &&
        WEEKDAYS.map((day) => (
          <span key={day} aria-hidden="true">
            {day}
          </span>
        ))}
      {slots.map((slot, i) => {
        const own = periodsIn(kept, shown, slot);
        const groups = groupsOf(own);
        const [standing] = groups[0] ?? [];
        const older =
          standing === undefined && slot.to < begin ? dailyCounts(kept, [slot]) : undefined;
        const results = [slot.title, older?.text, groups.map(standingText).join(", ")]
          .filter(Boolean)
          .join(": ");
        const words = own.length > 0 ? `${results}. ${periodText(kept.object, own)}` : results;
        return (
          <button
            key={slot.name}
            type="button"
            data-standing={standing}
            style={{ gridColumnStart: i === 0 ? blanks + 1 : undefined }}
            tabIndex={i === focused ? 0 : -1}
            aria-pressed={isChosen(slot)}
            aria-current={isWithin(slot, now) ? "date" : undefined}
            aria-label={words}
            title={words}
            onFocus={() => setFocused(i)}
            onClick={(event) => toggle(slot, event)}
          >
            <b>{slot.label}</b>
            <small data-figure={figureOf(own, groups[0]) || undefined}>
              {standing && <Mark state={STANDINGS[standing].mark} />}
              {older && <Mark state={older.sign} />}
            </small>
          </button>
        );
      })}
    </div>
  );
}

/** How often a single period has succeeded, or how many of several have the cell's sign. */
function figureOf(
  [first, ...others]: readonly JobPeriod[],
  [standing, group = []]: Partial<Group> = [],
): string {
  if (hasSpan(group)) return "";
  const successes = first?.row?.successes ?? 0;
  if (others.length === 0) return successes > 1 ? `${successes}×` : "";
  return isComing(standing) ? "" : String(group.length);
}

const stepOf = (key: string, columns: number): number | undefined =>
  ({ ArrowLeft: -1, ArrowRight: 1, ArrowUp: -columns, ArrowDown: columns })[key];
