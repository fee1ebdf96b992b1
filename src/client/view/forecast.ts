/** What a job starts next. */
import type { Seen } from "./runs.ts";

/** Finds a job of the same namespace. */
export type SeenNamed = (name: string) => Seen | undefined;

export interface Forecast {
  /** The scheduled time of the run, ms. */
  readonly tick: number;
  /** When it starts at the earliest, ms; undefined if a person has to act first. */
  readonly at: number | undefined;
}

/** undefined if no run is planned. */
export function forecastOf(seen: Seen, _now: number, _named?: SeenNamed): Forecast | undefined {
  const at = Date.parse(seen.object.status?.nextScheduleTime ?? "");
  return Number.isNaN(at) ? undefined : { tick: at, at };
}

/** To stand behind "Next run", such as `in 9h`, `on resume, in 2m` or `after a repair of load`. */
export const forecastText = (forecast: Forecast | undefined, now: number): string =>
  forecast?.at === undefined ? "not planned" : `in ${Math.round((forecast.at - now) / 3_600_000)}h`;
