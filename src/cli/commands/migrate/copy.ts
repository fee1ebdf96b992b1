/** From CronJob to a LockedCronJob that has its own schedule and Job template. */
import { setTimeout as sleep } from "node:timers/promises";
import { DONE_UNTIL_ANNOTATION } from "../../../api/names.ts";
import type { CronJob } from "../../../api/cron-job.ts";
import type { LockedCronJob } from "../../../api/types.ts";
import { parseTime, rfc3339 } from "../../../base/text.ts";
import { doneUntilOf, givesWay, isMovedBack } from "../../../domain/takeover/move.ts";
import { isUnderWay, markIn, markOf, UNMARKED } from "../../../domain/objects/move-mark.ts";
import { undefinedIfGone } from "../../../kube/errors.ts";
import { resources } from "../../../kube/kinds.ts";
import { cronJobs, lockedCronJobs } from "../../cluster/cluster.ts";
import { noteOnExisting, noteOnNew } from "../convert/retries.ts";
import { asOther, createFrom, handOver, startAgain, unmark } from "./hand-over.ts";
import { edit } from "./managers.ts";
import {
  activeJobsOf,
  haveEnded,
  isSuspended,
  lastTimeOf,
  may,
  type Move,
  type Pair,
  type Step,
} from "./state.ts";
import { failIfRefused, refuseOtherZone, tryJob } from "./trial.ts";
import { randomUUID } from "node:crypto";
import { pauseAnnotation } from "../../../client/requests/pause-request.ts";
import { pauseText } from "../../../client/view/pauses.ts";
import { isSuspendedForGood, pausesOf, type JobPause } from "../../../domain/suspend/suspension.ts";
import { writeAsked } from "../../cluster/write.ts";
import { commandFor } from "../../../client/text/reader.ts";

/** The controller of CronJobs may just be starting a run. Nothing tells when it has seen that the CronJob is suspended. */
const SETTLE_MS = 10_000;

export async function copy(move: Move, { cronJob: found, locked }: Pair): Promise<Step[]> {
  const { client, namespace, name } = move;
  const mark = markIn(locked);
  const isStopped = found === undefined || found.spec.suspend === true;
  if (mark === "back" && isStopped) {
    // With a time, the operator refuses the Jobs of the CronJob again. This one skips no run.
    const time = found === undefined ? null : locked?.metadata.creationTimestamp;
    const body = {
      metadata: { annotations: { [DONE_UNTIL_ANNOTATION]: time } },
      spec: { suspend: false },
    };
    return [startAgain(move, lockedCronJobs, () => edit(move, lockedCronJobs, body))];
  }
  if (mark === "over" && found === undefined) return [startAlone(move)];
  const cronJob = found ?? (await client.get(cronJobs, move));
  const standsBack = locked !== undefined && isMovedBack(locked) && !isStopped;
  const runs = locked !== undefined && !isSuspendedForGood(locked, move.io.now()) && !standsBack;
  const hasMoved = locked !== undefined && doneUntilOf(locked) > 0;
  if (isStopped && (runs || hasMoved)) return isUnderWay(cronJob) ? [unmark(move, cronJobs)] : [];
  if (hasMoved && (runs || (await isRefused(move)))) return [suspendAgain(move, locked)];
  if (runs && givesWay(locked)) {
    refuseOtherZone(cronJob);
    return [leaveTo(move, cronJob, locked)];
  }
  if (runs) {
    throw new Error(
      `both CronJob ${name} and LockedCronJob ${name} start runs in namespace ${namespace}. To move to the LockedCronJob, run ${commandFor(move, "suspend")}, and repeat this command`,
    );
  }
  // A move that has begun must end, because neither of the two may start runs until then.
  if (mark !== "over") refuseOtherZone(cronJob);
  return wholeMove(move, cronJob, locked);
}

/** Whether the operator refuses the Jobs of the CronJob. If not, a person has gone back by hand, and the CronJob runs. */
const isRefused = async (move: Move): Promise<boolean> =>
  (await undefinedIfGone(move.client.get(resources.takeovers, move))) !== undefined;

/** What a plain `lockedcron suspend NAME` sets, as this command advises while both start runs. */
const isForMove = ({ scope, note, until }: JobPause): boolean =>
  scope === "Job" && note === undefined && until === Infinity;

const pauseNotes = (locked: LockedCronJob, pauses: readonly JobPause[], now: number): string[] =>
  pauses
    .filter((pause) => !isForMove(pause))
    .map((pause) => `It stays suspended${pauseText(locked, pause, now)}.`);

function wholeMove(move: Move, cronJob: CronJob, existing: LockedCronJob | undefined): Step[] {
  const { client, name, io } = move;
  const isActive = cronJob.spec.suspend !== true || isUnderWay(existing) || isUnderWay(cronJob);
  const annotations = isActive ? markOf("over") : {};
  const pauses = existing === undefined ? [] : pausesOf(existing, io.now()).filter(({ id }) => id);
  const retries =
    existing === undefined ? noteOnNew(cronJob.spec) : noteOnExisting(cronJob.spec, existing.spec);
  const notes =
    existing === undefined
      ? asOther(cronJob, io.now()).notes
      : [...pauseNotes(existing, pauses, io.now()), ...(retries ? [retries.text] : [])];
  return [
    {
      text:
        existing === undefined
          ? `Create LockedCronJob ${name} from the CronJob. It is suspended at first.`
          : `Use LockedCronJob ${name}, which exists and is suspended.`,
      effect: existing === undefined ? "create a LockedCronJob" : "update the LockedCronJob",
      notes,
      retries,
      async check() {
        await may(move, [...(existing ? [] : ["create"]), "patch", "update"], lockedCronJobs);
        await (existing
          ? handOver(move, cronJob, lockedCronJobs, { suspend: true, dryRun: true })
          : createFrom(move, cronJob, lockedCronJobs, { dryRun: true }));
      },
      trial: () => tryJob(move, cronJob, "copy"),
      async act() {
        if (existing === undefined) {
          await createFrom(move, cronJob, lockedCronJobs);
          await failIfRefused(move, await isSuspended(move), true);
        } else if (cronJob.spec.suspend !== true) {
          await failIfRefused(move, await isSuspended(move), false);
        }
        // Only its active CronJob may have suspended it so far. An old suspendUntil must not delay its first run.
        const spec = { suspend: true, suspendUntil: null };
        await edit(move, lockedCronJobs, { metadata: { annotations }, spec });
        await isSuspended(move);
        // ORDER: before the CronJob stops. If this command ends there, the operator starts the LockedCronJob as it is.
        if (existing !== undefined && isActive)
          await handOver(move, cronJob, lockedCronJobs, { suspend: true, doneUntil: "over" });
        // The spec holds it now. Any other pause has a reason of its own, and stays.
        const ends = pauses.filter(isForMove).flatMap(({ id }) => id ?? []);
        if (existing !== undefined && ends.length > 0)
          await writeAsked(
            client,
            existing,
            { annotations: pauseAnnotation({ id: randomUUID(), ends }) },
            io,
          );
      },
    },
    {
      text: `Suspend CronJob ${name}, and wait until its last run has ended.`,
      effect: isActive ? "suspend the CronJob" : "leave both suspended",
      check: () => may(move, ["patch"], cronJobs),
      act: () => stopCronJob(move, cronJob, annotations),
    },
    {
      text: isActive
        ? `Start LockedCronJob ${name}, with the schedule and the Job template of the CronJob. It continues after the last run of the CronJob.`
        : `Leave LockedCronJob ${name} suspended, like the CronJob. To start it: ${commandFor(move, "resume")}`,
      async act() {
        const doneUntil = rfc3339(await lastTimeOf(move));
        const source = await client.get(cronJobs, move);
        await handOver(move, source, lockedCronJobs, { suspend: !isActive, doneUntil });
        await edit(move, cronJobs, { metadata: { annotations: UNMARKED } });
      },
    },
  ];
}

/** Its manifest was applied beside the CronJob, and may be newer. The operator starts it as soon as the CronJob is at rest. */
function leaveTo(move: Move, cronJob: CronJob, locked: LockedCronJob): Step {
  const { name } = move;
  return {
    text: `Suspend CronJob ${name}, and wait until its last run has ended. LockedCronJob ${name} continues after that run, with its own schedule and Job template.`,
    effect: "suspend the CronJob",
    async check() {
      await may(move, ["patch"], cronJobs);
      await may(move, ["patch"], lockedCronJobs);
    },
    async act() {
      await failIfRefused(move, await move.client.get(lockedCronJobs, move), false);
      await stopCronJob(move, cronJob, {});
      // With this time it is a copy, whose CronJob the operator guards. Its schedule may be another one, and counts from its creation.
      const last = Math.max(await lastTimeOf(move), parseTime(locked.metadata.creationTimestamp));
      const annotations = { [DONE_UNTIL_ANNOTATION]: rfc3339(last) };
      await edit(move, lockedCronJobs, { metadata: { annotations } });
    },
  };
}

async function stopCronJob(move: Move, cronJob: CronJob, annotations: object): Promise<void> {
  await edit(move, cronJobs, { metadata: { annotations }, spec: { suspend: true } });
  await sleep(SETTLE_MS);
  await haveEnded(move, () => activeJobsOf(move, cronJob));
}

/** A deploy or a person has resumed the CronJob after the move. */
function suspendAgain(move: Move, locked: LockedCronJob): Step {
  const { name } = move;
  const stays = `LockedCronJob ${name} stays suspended. To start it: ${commandFor(move, "resume")}`;
  return {
    text: `CronJob ${name} is active again. Suspend it. The LockedCronJob keeps its own schedule and Job template.`,
    effect: "suspend the CronJob again",
    notes: isSuspendedForGood(locked, move.io.now()) ? [stays] : [],
    check: () => may(move, ["patch"], cronJobs),
    async act() {
      await edit(move, cronJobs, { metadata: { annotations: UNMARKED }, spec: { suspend: true } });
      // In a cluster without the admission policy, the CronJob may have run meanwhile.
      const last = await lastTimeOf(move);
      if (last <= doneUntilOf(locked)) return;
      const annotations = { [DONE_UNTIL_ANNOTATION]: rfc3339(last) };
      await edit(move, lockedCronJobs, { metadata: { annotations } });
    },
  };
}

/** The end of a move whose CronJob was deleted meanwhile. */
function startAlone(move: Move): Step {
  return {
    text: `CronJob ${move.name} is gone. Start LockedCronJob ${move.name} from now on.`,
    effect: "start the LockedCronJob",
    notes: [
      "Nothing tells any more which runs the CronJob has started. None of them starts again.",
    ],
    async act() {
      const annotations = { [DONE_UNTIL_ANNOTATION]: rfc3339(move.io.now()) };
      await edit(move, lockedCronJobs, { metadata: { annotations }, spec: { suspend: false } });
    },
  };
}
