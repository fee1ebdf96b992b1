/** A job that repeats all that it forgets, and the checks that it has not. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import {
  BACKFILL_ANNOTATION,
  TAKEN_ANNOTATION,
  TRIGGER_ANNOTATION,
  VELERO_LABEL,
} from "../../src/api/names.ts";
import type { LockedCronJob } from "../../src/api/types.ts";
import { historyOf } from "../../src/cli/cluster/records.ts";
import { runOfLine, type PastRun } from "../../src/domain/formats/past-run.ts";
import { undefinedIfGone, type KubeClient } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { manifest, type Lab } from "../../tools/lab/lab.ts";
import type { CreatedJob } from "../../tools/lab/ticks.ts";
import { until } from "../../tools/until.ts";

export const EVERY_MS = 3_000;
export const OFTEN = `*/${EVERY_MS / 1000} * * * * *`;
/** One trigger, and a backfill of two times. */
export const REQUESTED = 3;
const BACKFILL = { id: "b", from: "2026-01-01T00:00:00Z", to: "2026-01-01T00:00:03Z" };

/** A namespace, and a client for it. */
export interface Place extends Lab {
  readonly client: KubeClient;
}

export function billing({ namespace }: Place, name: string): LockedCronJob {
  const object = manifest(namespace, name, {
    schedule: OFTEN,
    concurrencyPolicy: "Allow",
    catchUp: { policy: "All", limit: 1_000 },
  });
  const annotations = {
    [TRIGGER_ANNOTATION]: "t",
    [BACKFILL_ANNOTATION]: JSON.stringify({ ...BACKFILL, policy: "Allow" }),
  };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/** Resolves when its requests and a scheduled time have run, and it has a History. */
export async function startBilling(place: Place, name: string): Promise<void> {
  const { client, namespace, seen } = place;
  await client.create(resources.lockedCronJobs, billing(place, name));
  await seen.until(`the requests of ${name} are over, and a time has run`, () => {
    // The trigger, the backfill, and the end of the backfill.
    const taken = seen.owner(name)?.metadata.annotations?.[TAKEN_ANNOTATION]?.split(",");
    const jobs = jobsOf(name, place);
    const requested = jobs.filter(({ manual }) => manual !== undefined);
    const isOver = seen.ledger(name)?.runs.every(({ manual }) => manual === undefined);
    return (
      taken?.length === 3 && requested.length === REQUESTED && jobs.length > REQUESTED && isOver
    );
  });
  await until(`${name} has a History that outlives it`, async () => {
    const found = await undefinedIfGone(client.get(resources.histories, { namespace, name }));
    return found?.metadata.ownerReferences?.length === 2;
  });
}

/** Those that the operator has created, in that order. */
export const jobsOf = (name: string, ...places: Place[]): CreatedJob[] =>
  [...new Set(places)]
    .flatMap(({ seen }) => seen.jobs(name))
    .filter(({ object }) => object.metadata.labels?.[VELERO_LABEL] === undefined);

/** Resolves when a time that is still ahead has its Job. So the operator has done all that it had to do before. */
export async function nextRun(place: Place, name: string): Promise<void> {
  const now = Date.now();
  await place.seen.until(`${name} runs again`, () =>
    jobsOf(name, place).some(({ tick, manual }) => manual === undefined && tick > now),
  );
}

/** Resolves with the next scheduled time, when it has passed. */
export async function passTime(): Promise<number> {
  const time = (Math.floor(Date.now() / EVERY_MS) + 1) * EVERY_MS;
  while (Date.now() <= time) await sleep(time + 1 - Date.now());
  return time;
}

export async function removeAndWait(place: Place, name: string): Promise<void> {
  await place.remove(name);
  await place.seen.until(`the Ledger of ${name} is gone`, () => !place.seen.ledger(name));
}

/** As `lockedcron history` has it. */
export async function pastOf({ client, namespace }: Place, name: string): Promise<PastRun[]> {
  const { runs } = await historyOf({ client, namespace, name });
  return runs.flatMap((line) => runOfLine(line) ?? []);
}

export const covers = ({ tick, count = 1 }: PastRun, time: number): boolean =>
  time <= tick && time > tick - count * EVERY_MS;

/** No time and no request has two Jobs, tokens rise, and each time has a Job or a line that says why not. */
export async function expectOnce(name: string, from: Place, to: Place = from): Promise<void> {
  await nextRun(to, name);
  const jobs = jobsOf(name, from, to);
  const tokens = jobs.map(({ token }) => token);
  // Runs of one LockedCronJob may pass each other between the claim and the Job.
  for (const [i, { owner, token }] of jobs.entries()) {
    const earlier = jobs.slice(0, i).filter((job) => job.owner !== owner);
    expect(token).toBeGreaterThan(Math.max(0, ...earlier.map((job) => job.token)));
  }
  expect(new Set(tokens).size).toBe(tokens.length);
  expect(jobs.filter(({ manual }) => manual !== undefined)).toHaveLength(REQUESTED);

  const ticks = (): number[] =>
    jobsOf(name, from, to).flatMap(({ tick, manual }) => (manual === undefined ? [tick] : []));
  const [first, last] = [Math.min(...ticks()), Math.max(...ticks())];
  const times = Array.from({ length: (last - first) / EVERY_MS }, (_, i) => first + i * EVERY_MS);
  await until(
    `each time of ${name} has a Job or a line`,
    async () => {
      const past = await pastOf(to, name);
      return times.filter((time) => !ticks().includes(time) && !past.some((r) => covers(r, time)));
    },
    (vanished) => vanished.length === 0,
  );
  expect(ticks()).toEqual([...new Set(ticks())]);
}
