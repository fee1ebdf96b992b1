/** A billing job that needs each day, with a month as it looks after some bad nights. */
import { Reason } from "../../src/api/reasons.ts";
import type { LockedCronJobSpec } from "../../src/api/spec/index.ts";
import { rfc3339 } from "../../src/base/text.ts";
import type { PastRun } from "../../src/domain/formats/past-run.ts";
import { manualJobName } from "../../src/domain/ledger/run-kind.ts";
import { localTime } from "../../src/domain/schedule/at-advice.ts";
import { pastRuns, type Sample } from "./jobs.ts";

const TIME_ZONE = "Europe/Berlin";

/** Days of last month. */
export const DAYS = { open: [9, 10, 22], retried: 4, twice: 16, confirmed: 27 } as const;

/** Such as `2026-12`. */
export function lastMonth(now: number): string {
  const first = Date.parse(localTime(now, TIME_ZONE).slice(0, 7));
  return rfc3339(first - 1_000).slice(0, 7);
}

export const booksSample = (key: string, hour = 2): Sample => ({
  key,
  schedule: `0 ${hour} * * *`,
  timeZone: TIME_ZONE,
  minutes: 38,
  command: "bill --day",
  spec: { concurrencyPolicy: "Queue" },
  past: booksRuns,
});

function booksRuns(sample: Sample, now: number): PastRun[] {
  const [, name = ""] = sample.key.split("/");
  return pastRuns(sample, 70, now).flatMap((run): PastRun[] => {
    const { tick } = run;
    const date = localTime(tick, TIME_ZONE);
    const day = date.startsWith(lastMonth(now)) ? Number(date.slice(8, 10)) : 0;
    const failed = {
      ...run,
      outcome: "Failed",
      reason: "BackoffLimitExceeded",
      exitCode: 1,
      exitReason: "Error",
    } as const;
    const later = { tick, startedAt: tick + 8 * 3_600_000, replica: run.replica };
    const again = {
      ...run,
      ...later,
      job: manualJobName(name, { kind: "backfill", id: date }, tick),
    };
    const requested = { unverifiedUser: "on-call", note: "billed by hand" };
    if (day === DAYS.confirmed)
      return [failed, { ...later, outcome: "Succeeded", reason: Reason.Confirmed, requested }];
    if (day === DAYS.retried) return [failed, again];
    if (day === DAYS.twice) return [run, again];
    return DAYS.open.some((one) => one === day) ? [failed] : [run];
  });
}

/** With the two jobs that it needs. */
export function booksPipeline(namespace: string): Sample[] {
  const { past: _, ...healthy } = booksSample(`${namespace}/collect-usage`);
  const after = (name: string): Partial<LockedCronJobSpec> => ({
    ...healthy.spec,
    after: [{ name }],
  });
  return [
    { ...healthy, minutes: 12 },
    { ...healthy, key: `${namespace}/rate-usage`, minutes: 7, spec: after("collect-usage") },
    { ...booksSample(`${namespace}/daily-billing`), spec: after("rate-usage") },
  ];
}
