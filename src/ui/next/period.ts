/** The time that the view shows, or a part of it. All times are in ms. */
export interface Period {
  readonly from: number;
  readonly to: number;
}

export const MINUTE = 60_000;
export const DAY = 24 * 60 * MINUTE;

export function dayFrom(now: number): Period {
  const from = Math.floor(now / MINUTE) * MINUTE;
  return { from, to: from + DAY };
}
