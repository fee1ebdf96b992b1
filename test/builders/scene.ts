import type { LockedCronJob } from "../../src/api/types.ts";
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import type { RestoreFacts } from "../../src/domain/restore/facts.ts";
import { parseSpec, specOfText } from "../../src/domain/schedule/index.ts";
import { aLockedCronJob, HOUR, MINUTE, NOON } from "../../tools/samples/objects.ts";
import { resultsIn } from "../../src/domain/formats/past-run.ts";

/** So many hours after noon. */
export const hour = (n: number): number => NOON + n * HOUR;

function read(spec: Parameters<typeof parseSpec>[0]) {
  const parsed = parseSpec(spec, "team/report");
  return parsed.ok ? parsed.schedule : undefined;
}

/** At half past five. */
export function aScene(
  owner: LockedCronJob = aLockedCronJob(),
  more: Partial<RestoreFacts> = {},
): RestoreFacts {
  return {
    owner,
    schedule: read(owner.spec),
    scheduleOf: (text) => read(specOfText(text) ?? {}),
    jobs: [],
    now: hour(5) + 30 * MINUTE,
    replica: "me",
    ...more,
  };
}

/** Its history in short: hours after noon, outcome, reason, and how many times. */
export const linesOf = ({ past, unbooked = [] }: Ledger): string[] =>
  [...resultsIn(past), ...unbooked].map(
    ({ tick, outcome, reason, count = 1 }) =>
      `${(tick - NOON) / HOUR} ${outcome} ${reason} ${count}`,
  );
