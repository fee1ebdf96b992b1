/** The jobs of an ordinary fleet: their CronJobs, and what their programs are like. */
import type { CronJob } from "../../../src/api/cron-job.ts";
import { present } from "../../../src/base/present.ts";
import { SHARES, type Shares } from "./shares.ts";

export interface Member {
  name: string;
  spec: CronJob["spec"];
  lastsMs: number;
  onTerm: "dies" | "ignores" | "quits";
  hasSecondContainer: boolean;
  hasInitContainer: boolean;
}

/** No manifest tells these. The most frequent jobs run only every 30 minutes, to save CPU time. */
const PACES = {
  withinTheHour: { scheduleAt: (minute: number) => `${minute % 30}/30 * * * *`, seconds: 20 },
  hourly: { scheduleAt: (minute: number) => `${minute} * * * *`, seconds: 120 },
  withinTheDay: { scheduleAt: (minute: number) => `${minute} */6 * * *`, seconds: 300 },
  daily: { scheduleAt: (minute: number) => `${minute} 2 * * *`, seconds: 1_200 },
  weekly: { scheduleAt: (minute: number) => `${minute} 4 * * 5`, seconds: 1_800 },
};
/** An assumption, too. A shell script that is the first process of its container ignores SIGTERM. */
const ON_TERM = [
  ["dies", 2],
  ["ignores", 2],
  ["quits", 1],
] as const;

/** `size` values in these shares, as nearly as whole numbers allow, and in a random order. */
function deal<T>(shares: Shares<T>, size: number, random: () => number): T[] {
  const total = shares.reduce((sum, [, count]) => sum + count, 0);
  const claims = shares.flatMap(([value, count]) =>
    Array.from({ length: size }, (_, dealt) => ({ value, owed: (size * count) / total - dealt })),
  );
  return claims
    .toSorted((a, b) => b.owed - a.owed)
    .slice(0, size)
    .map(({ value }) => ({ value, place: random() }))
    .toSorted((a, b) => a.place - b.place)
    .map(({ value }) => value);
}

type Traits = { [Trait in keyof typeof SHARES]: (typeof SHARES)[Trait][number][0] };

/** Each trait is dealt by itself, so the seed decides which of them meet in one job. */
export function drawFleet(size: number, random: () => number): Member[] {
  const dealt = Object.entries(SHARES).map(
    ([trait, shares]) => [trait, deal<unknown>(shares, size, random)] as const,
  );
  return deal(ON_TERM, size, random).map((onTerm, i) => {
    const traits = Object.fromEntries(dealt.map(([trait, all]) => [trait, all[i]])) as Traits;
    const { scheduleAt, seconds } = PACES[traits.frequency];
    const { hasSecondContainer, hasInitContainer } = traits;
    const spec = specOf(traits, scheduleAt(Math.floor(random() * 60)), seconds);
    const lastsMs = seconds * 1000;
    return { name: `job${i}`, spec, lastsMs, onTerm, hasSecondContainer, hasInitContainer };
  });
}

export const IMAGE = "work:1";

function specOf(traits: Traits, schedule: string, seconds: number): CronJob["spec"] {
  const { restartPolicy, backoffLimit } = traits.retries;
  const { activeDeadlineSeconds: deadline, ttlSecondsAfterFinished } = traits;
  const named = (...names: string[]) => names.map((name) => ({ name, image: IMAGE }));
  const pod = {
    restartPolicy,
    containers: traits.hasSecondContainer ? named("main", "proxy") : named("main"),
    ...(traits.hasInitContainer && { initContainers: named("init") }),
  };
  // Nobody keeps a deadline that a healthy run does not meet.
  const activeDeadlineSeconds = deadline && Math.max(deadline, 3 * seconds);
  const limits = present({ backoffLimit, activeDeadlineSeconds, ttlSecondsAfterFinished });
  return {
    schedule,
    concurrencyPolicy: traits.concurrencyPolicy,
    ...present({ startingDeadlineSeconds: traits.startingDeadlineSeconds }),
    successfulJobsHistoryLimit: traits.successfulJobsHistoryLimit,
    failedJobsHistoryLimit: traits.failedJobsHistoryLimit,
    jobTemplate: { spec: { ...limits, template: { spec: pod } } },
  };
}
