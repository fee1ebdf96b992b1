/** A clock that is off by more than this must not start runs. Clocks with NTP differ by milliseconds. */
export const MAX_CLOCK_SKEW_MS = 30_000;

export function isClockWrong(input: { clockSkewMs: number }): boolean {
  return Math.abs(input.clockSkewMs) > MAX_CLOCK_SKEW_MS;
}

/** What is wrong with the clock, and what to do. */
export function clockSkewMessage(skewMs: number): string {
  const by = `${Math.round(Math.abs(skewMs) / 1000)} s ${skewMs > 0 ? "ahead of" : "behind"}`;
  return `the clock of this replica is ${by} the clock of the API server. The replica starts no runs until they agree. Check NTP on its node`;
}
