/**
 * Ticks that are given to objects when everything is ready for them, however long that took. A suspended object misses the tick,
 * and runs it when it is resumed. So no controller can be too late for one.
 */
import { lockedCronJobs, type Manifest } from "./fixture.ts";
import type { KubeClient, ObjectKey, ResourceType } from "../../src/kube/index.ts";
import { until } from "../until.ts";

export const MINUTE = 60_000;

/** The number of the month that is half a year away. */
export const FAR_MONTH = ((new Date().getUTCMonth() + 6) % 12) + 1;

/** The schedule of an object that waits for its first tick: it comes half a year from now. */
export const WAITING = `0 0 1 ${FAR_MONTH} *`;

/** A schedule of this minute, ms, which comes once a day. */
export function scheduleOf(tick: number, timeZone = "UTC"): string {
  const options = { timeZone, hour: "2-digit", minute: "2-digit" } as const;
  const [hour, minute] = new Date(tick).toLocaleTimeString("en-GB", options).split(":");
  return `${Number(minute)} ${Number(hour)} * * *`;
}

/** Resolves when the object has been given the tick, and that has come. */
export async function give(
  client: KubeClient,
  type: ResourceType<Manifest>,
  key: ObjectKey,
  tick: number,
): Promise<void> {
  const edit = async (spec: object): Promise<void> => {
    await client.patch(type, key, { type: "merge", body: { spec } });
  };
  const { timeZone, suspend = false } = (await client.get(type, key)).spec;
  await edit({
    schedule: scheduleOf(tick, timeZone),
    suspend: true,
    // As a CronJob reads an edit.
    ...(type === lockedCronJobs ? { onScheduleChange: "CatchUp" } : {}),
  });
  await until("the tick has come", () => Date.now() >= tick);
  // A separate edit: after an edit of the schedule the native controller looks only for future ticks.
  await edit({ suspend });
}

/** Only a backfill starts the times of this schedule. The last one is 2026-01-01. */
export const PAST_YEARS = { schedule: "@yearly", notAfter: "2026-06-01T00:00:00Z" };
