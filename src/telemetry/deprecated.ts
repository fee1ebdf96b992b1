/** Deprecated names of metrics, by the name that replaces them. Both names have the same labels and values. */
export const DEPRECATED_METRICS: ReadonlyMap<string, string> = new Map([
  ["runs_started_total", "ticks_launched_total"],
  ["runs_missed_total", "ticks_missed_total"],
  ["run_start_delay_seconds", "tick_latency_seconds"],
]);
