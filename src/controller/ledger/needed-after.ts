/** A dependent job without a schedule has the dates of the job before it, and cannot skip, add or keep one for an edit that it does not see. */
import { keyOf, splitKey, type Key } from "../../api/names.ts";
import { needsEachTime } from "../../domain/ledger/open-times.ts";
import type { NeededAfter } from "../../domain/periods/facts.ts";
import { timesToRun } from "../../domain/periods/former-dates.ts";
import type { Schedule } from "../../domain/schedule/index.ts";
import { timesFrom } from "../../domain/schedule/spec.ts";
import type { Needs } from "../context/context.ts";

/** What the jobs that get their times from this one, through all steps, need of its edit. */
export function neededAfter(
  context: Needs<"owners" | "relations">,
  key: Key,
  old: Schedule,
  now: number,
): NeededAfter {
  const { namespace, name } = splitKey(key);
  const followers = (context.relations?.followersOf(key) ?? []).flatMap(
    (one) => context.owners.cached(keyOf(namespace, one)) ?? [],
  );
  const sameTimes = new Set([name]);
  const timesAfter: number[] = [];
  let isNeededAfter = false;
  for (const origin of sameTimes)
    for (const follower of followers.filter(({ spec }) => timesFrom(spec) === origin)) {
      sameTimes.add(follower.metadata.name);
      if (!needsEachTime(follower)) continue;
      isNeededAfter = true;
      const upstream = context.relations?.upstreamOf(keyOf(namespace, follower.metadata.name));
      const records = upstream?.ok === true ? upstream.jobs[0]?.follower() : undefined;
      if (records?.ledger !== undefined && records.schedule !== undefined)
        timesAfter.push(...timesToRun(records.ledger, [records.schedule, old], now));
    }
  return { isNeededAfter, timesAfter };
}
