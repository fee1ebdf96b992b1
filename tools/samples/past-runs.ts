import { lineOf } from "../../src/domain/formats/past-run.ts";
import { HOUR, NOON } from "./objects.ts";

const chaos = (n: number, size: number): number => Math.floor(Math.abs(Math.sin(n) * 1e6)) % size;

/** One a day. Each 20th fails, a run takes 4 to 6 minutes, and three replicas are replaced every 60 days. */
export function usualRuns(count: number): string[] {
  return Array.from({ length: count }, (_, n) => {
    const tick = NOON + n * 24 * HOUR;
    const failed = { reason: "BackoffLimitExceeded", exitCode: 1, exitReason: "Error" };
    const replica = Math.floor(n / 60) * 3 + chaos(n, 3);
    return lineOf({
      tick,
      ...(n % 20 === 7 ? { outcome: "Failed", ...failed } : { outcome: "Succeeded", reason: "" }),
      startedAt: tick + chaos(n + 1, 1_500),
      seconds: 240 + chaos(n + 2, 120),
      attempt: 1,
      token: 1_000 + n,
      replica: `lockedcron-6d5f8b7c9-${(50_000_000 + chaos(replica, 999_983)).toString(36)}`,
      job: `nightly-report-${29_454_480 + n * 1_440}`,
    });
  });
}

/** One a day, as different as they can be: what is alike needs less room. */
export function variedRuns(count: number): string[] {
  return Array.from({ length: count }, (_, n) =>
    lineOf({
      tick: NOON + n * 24 * HOUR,
      outcome: "Failed",
      reason: "BackoffLimitExceeded",
      startedAt: NOON + n * 24 * HOUR + chaos(n, 100_000),
      seconds: chaos(n + 1, 100_000),
      exitCode: chaos(n + 2, 256),
      exitReason: "Error",
      attempt: 1,
      token: 1_000_000 + n,
      replica: `lockedcron-6d5f8b7c9-${chaos(n, 90_000).toString(36)}`,
      job: `${"a-long-name-".repeat(4)}-${29_454_480 + n * 1_440}`,
    }),
  );
}
