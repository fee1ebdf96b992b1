/** From a LockedCronJob that has its own schedule and Job template to CronJob. */
import type { CronJob } from "../../../api/cron-job.ts";
import type { LockedCronJob } from "../../../api/types.ts";
import { isSuspendedForGood, suspensionOf } from "../../../domain/suspend/suspension.ts";
import { parseTime, rfc3339 } from "../../../base/text.ts";
import { clustersText, runners } from "../../../client/advice/fleet.ts";
import { doneUntilOf, givesWay, isMovedBack, MOVED_BACK } from "../../../domain/takeover/move.ts";
import { isUnderWay, markIn, markOf } from "../../../domain/objects/move-mark.ts";
import { cronJobs, ledgers, lockedCronJobs } from "../../cluster/cluster.ts";
import { lostVariables } from "../convert/fields.ts";
import { lostOpenTimes, lostTimes } from "./consent.ts";
import { asOther, createFrom, handOver, startAgain, unmark } from "./hand-over.ts";
import { edit, resumeCronJob } from "./managers.ts";
import { ownerOf } from "./owner.ts";
import { activeRunsOf, decidedUntil, haveEnded, isSuspended, may } from "./state.ts";
import type { Move, Pair, Step } from "./state.ts";
import { keepTimeLimit } from "./time-limit.ts";

export async function copyBack(move: Move, { cronJob, locked: found }: Pair): Promise<Step[]> {
  if (cronJob?.spec.suspend === true && markIn(found ?? cronJob) === "over") {
    const rest = found === undefined ? [] : [unmark(move, lockedCronJobs)];
    return [startAgain(move, cronJobs, () => resumeCronJob(move)), ...rest];
  }
  // So it is after a reference was given back.
  if (found === undefined && cronJob !== undefined) return [];
  const locked = found ?? (await move.client.get(lockedCronJobs, move));
  if (
    cronJob !== undefined &&
    cronJob.spec.suspend !== true &&
    isSuspendedForGood(locked, move.io.now())
  ) {
    if (doneUntilOf(locked) > 0)
      return [...keepTimeLimit(move, locked, cronJob), letRun(move, locked, cronJob)];
    if (isUnderWay(locked)) return [unmark(move, lockedCronJobs)];
    return isMovedBack(locked) && locked.spec.suspend === true ? [] : [keepBack(move)];
  }
  // The CronJob may have a newer template by now.
  if (cronJob !== undefined && cronJob.spec.suspend !== true && givesWay(locked))
    return [keepBack(move)];
  const isActive = suspensionOf(locked, move.io.now()) === undefined || isUnderWay(locked);
  const others = runners(locked);
  if (isActive && others.length > 0 && !isUnderWay(locked)) {
    throw new Error(
      `${move.name} also runs in ${clustersText(others)} of the fleet. Beside a CronJob, each run would start twice. Suspend or delete it there first`,
    );
  }
  return wholeMove(move, locked, cronJob, isActive);
}

function wholeMove(
  move: Move,
  locked: LockedCronJob,
  existing: CronJob | undefined,
  isActive: boolean,
): Step[] {
  const { client, name, io } = move;
  const annotations = isActive ? markOf("back") : MOVED_BACK;
  const native = asOther(locked, io.now());
  if (native.object.kind !== cronJobs.kind) throw new Error(native.notes.join("; "));
  const times = lostTimes(locked, move.io.now());
  const sourceNow = (): Promise<LockedCronJob> => client.get(lockedCronJobs, move);
  const owner = existing && ownerOf(existing);
  return [
    {
      text: `Suspend LockedCronJob ${name}, and wait until its last run has ended.`,
      effect: "suspend the LockedCronJob",
      // ORDER: people see what a CronJob cannot do before anything changes.
      notes: [...times.map(({ message }) => message), ...native.notes],
      lost: [...times, ...native.lost],
      check: () => mayHandBack(move),
      async act() {
        // ORDER: from the mark on, nothing refuses the Jobs of the CronJob. It may be active, or a deploy may resume it.
        if (existing !== undefined) {
          await edit(move, cronJobs, { spec: { suspend: true } });
          await continueAfter(move, parseTime(locked.status?.lastScheduleTime));
        }
        await edit(move, lockedCronJobs, { metadata: { annotations }, spec: { suspend: true } });
        await isSuspended(move);
        await haveEnded(move, () => activeRunsOf(move));
        // The last run may have failed meanwhile. The copy keeps that time, and a retry works in it.
        const [left] = lostOpenTimes(await sourceNow());
        if (left !== undefined && times.every(({ message }) => message !== left.message))
          io.error(`Warning: ${left.message}.\n`);
      },
    },
    {
      text:
        existing === undefined
          ? `Create CronJob ${name} from the LockedCronJob. It is suspended at first.`
          : `Use CronJob ${name}, which exists.`,
      effect: existing === undefined ? "create a CronJob" : "update the CronJob",
      notes: owner
        ? [
            `${owner} owns it. To get its schedule and its Job template, deploy again after the move.`,
          ]
        : [],
      async check() {
        await may(move, [...(existing ? [] : ["create"]), "patch", "update"], cronJobs);
        await (existing === undefined
          ? createFrom(move, locked, cronJobs, { dryRun: true })
          : handOver(move, locked, cronJobs, { suspend: true, dryRun: true }));
      },
      async act() {
        if (existing === undefined) await createFrom(move, await sourceNow(), cronJobs);
      },
    },
    {
      text: isActive
        ? `Start CronJob ${name}, with the schedule and the Job template of the LockedCronJob. It continues after the last run of the LockedCronJob.`
        : `Leave CronJob ${name} suspended, like the LockedCronJob.`,
      effect: isActive ? "start it" : "leave it suspended",
      async act() {
        if (isActive && !isUnderWay(await sourceNow())) {
          throw new Error(
            `this command was silent for a minute, so the operator has started LockedCronJob ${name} again. Repeat it`,
          );
        }
        // ORDER: without its last time, the CronJob would repeat the last run as soon as it is resumed.
        await continueAfter(move, await decidedUntil(move));
        await handOver(move, await sourceNow(), cronJobs, { suspend: true });
        if (isActive) await resumeCronJob(move);
        await edit(move, lockedCronJobs, { metadata: { annotations: MOVED_BACK } });
      },
    },
  ];
}

/** A deploy has resumed the copy, it has never run, or a person has moved it back by hand. */
const keepBack = (move: Move): Step => ({
  text: `CronJob ${move.name} is active, and stays as it is. Suspend LockedCronJob ${move.name}, and mark it as moved back.`,
  effect: "mark the LockedCronJob as moved back",
  check: () => may(move, ["patch"], lockedCronJobs),
  act: () =>
    edit(move, lockedCronJobs, { metadata: { annotations: MOVED_BACK }, spec: { suspend: true } }),
});

/** The CronJob was resumed after the move, and the operator still refuses its Jobs. */
function letRun(move: Move, locked: LockedCronJob, cronJob: CronJob): Step {
  const { name } = move;
  const lost = [...lostVariables(cronJob.spec), ...lostTimes(locked, move.io.now())];
  return {
    text: `CronJob ${name} is active, and LockedCronJob ${name} is suspended. Let the CronJob start runs, as it is. It continues after the last run of the LockedCronJob.`,
    effect: "let the CronJob start runs",
    notes: lost.map(({ message }) => message),
    lost,
    check: () => mayHandBack(move),
    async act() {
      await isSuspended(move);
      await haveEnded(move, () => activeRunsOf(move));
      await continueAfter(move, await decidedUntil(move));
      await keepBack(move).act();
    },
  };
}

/** The role `edit` may not write the status of CronJobs. */
async function mayHandBack(move: Move): Promise<void> {
  await may(move, ["patch"], cronJobs, "status");
  await may(move, ["get"], ledgers);
  await may(move, ["patch"], lockedCronJobs);
}

/** Tells the CronJob that each scheduled time up to `last` is over, ms. */
async function continueAfter(move: Move, last: number): Promise<void> {
  const { status } = await move.client.get(cronJobs, move);
  if (last <= parseTime(status?.lastScheduleTime)) return;
  const body = { status: { lastScheduleTime: rfc3339(last) } };
  await move.client.patch(cronJobs, move, { type: "merge", body }, { subresource: "status" });
}
