/** One sheet of the calendar: the months of a year, the days of a month, or the hours of a day. Pure. */
import { readTypedTime, timeProblem, type TypedSpan } from "../../client/time/read.ts";
import { merged } from "../../domain/formats/span.ts";
import { localTime } from "../../domain/schedule/at-advice.ts";
import type { Schedule } from "../../domain/schedule/schedule.ts";
import { dateText } from "../parts/clock.ts";

export const UNITS = ["Hours", "Days", "Months"] as const;
export type Unit = (typeof UNITS)[number];

export interface Slot extends TypedSpan {
  /** As the commands read it, such as `2026-12-24`. */
  readonly name: string;
  readonly title: string;
}

export interface Sheet extends Slot {
  readonly unit: Unit;
  readonly slots: readonly (Slot & { readonly label: string })[];
  /** So many days of its first week are in the month before. Weeks begin on Monday. */
  readonly blanks: number;
}

const [HOUR_MS, DAY_MS] = [3_600_000, 86_400_000];
const NAME_LENGTH: Readonly<Record<Unit, number>> = { Months: 4, Days: 7, Hours: 10 };
const TITLES: Readonly<Record<Unit, Intl.DateTimeFormatOptions>> = {
  Months: { year: "numeric" },
  Days: { month: "long", year: "numeric" },
  Hours: { day: "numeric", month: "long", year: "numeric" },
};

/** The year, the month or the day that has this instant. */
function slotAt(unit: Unit, at: number, timeZone: string): Slot {
  const name = localTime(at, timeZone).slice(0, NAME_LENGTH[unit]);
  const spanOf = (month: string): TypedSpan =>
    readTypedTime("", unit === "Months" ? `${name}-${month}` : name, { timeZone, now: at });
  return {
    name,
    title: dateText(Date.parse(name), TITLES[unit]),
    from: spanOf("01").from,
    to: spanOf("12").to,
  };
}

export function sheetAt(unit: Unit, at: number, timeZone: string): Sheet {
  const whole = slotAt(unit, at, timeZone);
  function partAt(from: number): Sheet["slots"][number] {
    if (unit === "Hours") {
      const name = localTime(from, timeZone);
      const label = name.slice(11, 16);
      return {
        name,
        label,
        title: `${whole.title}, ${label}`,
        from,
        to: Math.min(whole.to, from + HOUR_MS - 1),
      };
    }
    const slot = slotAt(unit === "Days" ? "Hours" : "Days", from, timeZone);
    return {
      ...slot,
      label: slot.title.replace(/ .*/, ""),
    };
  }
  const slots = [];
  for (let from = whole.from; from <= whole.to;) {
    const slot = partAt(from);
    slots.push(slot);
    from = slot.to + 1;
  }
  return {
    ...whole,
    unit,
    slots,
    blanks: unit === "Days" ? (new Date(whole.name).getUTCDay() + 6) % 7 : 0,
  };
}

/** @param name from the address, so it may be anything */
export function sheetNamed(name: string, timeZone: string): Sheet | undefined {
  const unit = UNITS.find((one) => NAME_LENGTH[one] === name.length);
  const [text, clock] = [unit === "Months" ? `${name}-01` : name, { timeZone, now: 0 }];
  if (!unit || !/^2[01]\d\d(-\d\d)*$/.test(name) || timeProblem("", text, clock)) return undefined;
  return sheetAt(unit, readTypedTime("", text, clock).from, timeZone);
}

/** Hours for more than six runs a day, and months for about one a month or fewer. */
export function unitFor(schedule: Schedule | undefined, now: number): Unit {
  if (schedule === undefined || schedule.listed !== undefined) return "Days";
  const countIn = (days: number): number => schedule.countFires(now, now + days * DAY_MS, 50);
  if (countIn(7) > 43) return "Hours";
  const yearly = countIn(365);
  return yearly > 0 && yearly <= 13 ? "Months" : "Days";
}

export const isWithin = ({ from, to }: TypedSpan, at: number): boolean => from <= at && at <= to;

/** Oldest first. Those that follow each other become one. */
export const joinedSlots = (slots: readonly TypedSpan[]): TypedSpan[] =>
  merged(slots.map(({ from, to }) => ({ from, to: to + 1 }))).map(({ from, to }) => ({
    from,
    to: to - 1,
  }));
