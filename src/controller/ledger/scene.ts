/** The facts with which a ledger is created, or moved forward after a restore. */
import type { Key } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { JobView } from "../../domain/job/job.ts";
import type { RestoreFacts } from "../../domain/restore/facts.ts";
import { specOfText } from "../../domain/schedule/index.ts";
import type { Needs, Schedules } from "../context/context.ts";
import { timesOfSpec } from "./edit.ts";

export function sceneOf(
  context: Needs<Schedules>,
  key: Key,
  owner: LockedCronJob,
  jobs: readonly JobView[],
): RestoreFacts {
  return {
    owner,
    // A backup may lack a calendar. Then any time may have been a working day.
    schedule: timesOfSpec(context, key, owner.spec),
    scheduleOf: (text) => timesOfSpec(context, key, specOfText(text)),
    jobs,
    now: Math.floor(context.correctedClock.now()),
    replica: context.replica,
  };
}
