/**
 * `lockedcron migrate`: a CronJob in use becomes a LockedCronJob, or the other way round. No scheduled time runs twice. Each step
 * looks at the cluster again, so that the command can be stopped and repeated.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { DONE_UNTIL_ANNOTATION, KIND } from "../api/names.ts";
import type { LockedCronJob } from "../api/types.ts";
import { isUnderWay, markIn, markOf } from "../domain/view/move.ts";
import { suspensionOf } from "../domain/suspension.ts";
import { parseTime, rfc3339 } from "../domain/text.ts";
import { clustersText, runners } from "../domain/view/fleet.ts";
import type { KubeObject, ResourceType } from "../kube/index.ts";
import { retryConflicts } from "../kube/requests.ts";
import { change, clusterCommand, cronJobs, find, lockedCronJobs } from "./cluster.ts";
import { asOther as convert } from "./convert/kinds.ts";
import {
  activeJobsOf,
  activeRunsOf,
  decidedUntil,
  haveEnded,
  isSuspended,
  lastTimeOf,
  may,
  type Move,
} from "./migrate/state.ts";

interface Step {
  text: string;
  /** What people should know before they do it. */
  notes?: readonly string[];
  act(): Promise<unknown>;
}

/** The controller of CronJobs may just be starting a run. Nothing tells when it has seen that the CronJob is suspended. */
const SETTLE_MS = 10_000;

const UNMARKED = { [DONE_UNTIL_ANNOTATION]: null };
const UNTIL_THE_END =
  "Do not stop this command. If it stops, repeat it: until it is done, no run starts.";

export const migrate = clusterCommand(async (cluster, { operands, switches }, io) => {
  const [name = ""] = operands;
  const move = { ...cluster, name, io };
  const steps = switches.has("back") ? await back(move) : await over(move);
  const isTrial = switches.has("dry-run");
  for (const [i, { text, notes = [], act }] of steps.entries()) {
    await io.out([`${i + 1}. ${text}\n`, ...notes.map((note) => `   ${note}\n`)].join(""));
    if (!isTrial) await act();
  }
  if (steps.length === 0) await io.out(`${name} has been moved already.\n`);
  else if (!isTrial) await io.out("Done.\n");
  if (isTrial) await io.out("Nothing was changed, because of --dry-run.\n");
  return 0;
});

/** From CronJob to LockedCronJob. */
export async function over(move: Move): Promise<Step[]> {
  const { client, namespace, name, io } = move;
  const existing = await find(move, lockedCronJobs);
  const found = await find(move, cronJobs);
  const mark = markIn(existing);
  const isStopped = found === undefined || found.spec.suspend === true;
  if (mark === "back" && isStopped) return [startAgain(move, lockedCronJobs)];
  if (mark === "over" && found === undefined) return [startAlone(move)];
  const cronJob = found ?? (await client.get(cronJobs, move));
  const runs = existing !== undefined && existing.spec.suspend !== true;
  if (isStopped && (runs || hasMoved(existing))) {
    return isUnderWay(cronJob) ? [unmark(move, cronJobs)] : [];
  }
  if (runs) {
    throw new Error(
      `both CronJob ${name} and LockedCronJob ${name} start runs in namespace ${namespace}. To move to the LockedCronJob, run lockedcron suspend ${name}, and repeat this command`,
    );
  }
  const isActive = cronJob.spec.suspend !== true || isUnderWay(existing) || isUnderWay(cronJob);
  const annotations = isActive ? markOf("over") : {};
  return [
    {
      text:
        existing === undefined
          ? `Create LockedCronJob ${name} from the CronJob. It is suspended at first.`
          : `Use LockedCronJob ${name}, which exists and is suspended.`,
      notes: existing === undefined ? asOther(cronJob, io.now()).notes : [],
      async act() {
        if (existing === undefined) {
          await create(move, asOther(cronJob, io.now()).object, lockedCronJobs);
        }
        // It is suspended by the other field, too. An old time must not delay its first run.
        const spec = { suspendUntil: null };
        await change(move, lockedCronJobs, { metadata: { annotations }, spec });
        await isSuspended(move);
      },
    },
    {
      text: `Suspend CronJob ${name}, and wait until its last run has ended.`,
      notes: [UNTIL_THE_END],
      async act() {
        await change(move, cronJobs, { metadata: { annotations }, spec: { suspend: true } });
        await sleep(SETTLE_MS);
        await haveEnded(move, () => activeJobsOf(move, cronJob));
      },
    },
    {
      text: isActive
        ? `Start LockedCronJob ${name}, with the schedule and the Job template of the CronJob. It continues after the last run of the CronJob.`
        : `Leave LockedCronJob ${name} suspended, like the CronJob. To start it: lockedcron resume ${name} -n ${namespace}`,
      async act() {
        const doneUntil = rfc3339(await lastTimeOf(move));
        const source = asOther(await client.get(cronJobs, move), io.now()).object;
        await handOver(move, source, lockedCronJobs, !isActive, doneUntil);
        await change(move, cronJobs, { metadata: { annotations: UNMARKED } });
      },
    },
  ];
}

/** Whether a move to it has ended, and none back has. */
const hasMoved = (locked: LockedCronJob | undefined): boolean =>
  locked?.metadata.annotations?.[DONE_UNTIL_ANNOTATION] !== undefined && !isUnderWay(locked);

/** The end of a move whose CronJob was deleted meanwhile. */
function startAlone(move: Move): Step {
  return {
    text: `CronJob ${move.name} is gone. Start LockedCronJob ${move.name} from now on.`,
    notes: [
      "Nothing tells any more which scheduled times the CronJob has run. None of them runs again.",
    ],
    async act() {
      const annotations = { [DONE_UNTIL_ANNOTATION]: rfc3339(move.io.now()) };
      await change(move, lockedCronJobs, { metadata: { annotations }, spec: { suspend: false } });
    },
  };
}

/** The other direction was begun. The object that ran until then has the newest spec, and knows its last run. */
const startAgain = (move: Move, type: ResourceType): Step => ({
  text: `The move the other way had not ended. Start ${type.kind} ${move.name} again.`,
  act: () => change(move, type, { metadata: { annotations: UNMARKED }, spec: { suspend: false } }),
});

const unmark = (move: Move, type: ResourceType): Step => ({
  text: `Remove the mark of the move from ${type.kind} ${move.name}.`,
  act: () => change(move, type, { metadata: { annotations: UNMARKED } }),
});

/** From LockedCronJob to CronJob. */
export async function back(move: Move): Promise<Step[]> {
  const { client, name, io } = move;
  const found = await find(move, lockedCronJobs);
  const existing = await find(move, cronJobs);
  if (existing?.spec.suspend === true && markIn(found ?? existing) === "over") {
    const rest = found === undefined ? [] : [unmark(move, lockedCronJobs)];
    return [startAgain(move, cronJobs), ...rest];
  }
  const locked = found ?? (await client.get(lockedCronJobs, move));
  const isActive = suspensionOf(locked, io.now()) === undefined || isUnderWay(locked);
  if (existing !== undefined && existing.spec.suspend !== true && locked.spec.suspend === true) {
    return isUnderWay(locked) ? [unmark(move, lockedCronJobs)] : [];
  }
  const others = runners(locked);
  if (isActive && others.length > 0 && !isUnderWay(locked)) {
    throw new Error(
      `${name} also runs in ${clustersText(others)} of the fleet. Beside a CronJob, each time would run twice. Suspend or delete it there first`,
    );
  }
  const annotations = isActive ? markOf("back") : UNMARKED;
  const native = asOther(locked, io.now());
  if (native.object.kind !== cronJobs.kind) throw new Error(native.notes.join("; "));
  await may(move, { verb: "patch", group: "batch", resource: "cronjobs", subresource: "status" });
  await may(move, { verb: "get", group: "coordination.k8s.io", resource: "leases" });
  const sourceNow = async () => asOther(await client.get(lockedCronJobs, move), io.now()).object;
  return [
    {
      text: `Suspend LockedCronJob ${name}, and wait until its last run has ended.`,
      // ORDER: people see what a CronJob cannot do before anything changes.
      notes: [...native.notes, UNTIL_THE_END],
      async act() {
        await change(move, lockedCronJobs, { metadata: { annotations }, spec: { suspend: true } });
        await isSuspended(move);
        await haveEnded(move, () => activeRunsOf(move));
      },
    },
    {
      text:
        existing === undefined
          ? `Create CronJob ${name} from the LockedCronJob. It is suspended at first.`
          : `Use CronJob ${name}, which exists.`,
      async act() {
        if (existing === undefined) await create(move, await sourceNow(), cronJobs);
      },
    },
    {
      text: isActive
        ? `Start CronJob ${name}, with the schedule and the Job template of the LockedCronJob. It continues after the last run of the LockedCronJob.`
        : `Leave CronJob ${name} suspended, like the LockedCronJob.`,
      async act() {
        const { status } = await client.get(cronJobs, move);
        const last = Math.max(await decidedUntil(move), parseTime(status?.lastScheduleTime));
        // ORDER: without its last time, the CronJob would repeat the last run as soon as it is resumed.
        const body = { status: { lastScheduleTime: rfc3339(last) } };
        await client.patch(cronJobs, move, { type: "merge", body }, { subresource: "status" });
        await handOver(move, await sourceNow(), cronJobs, !isActive);
        await change(move, lockedCronJobs, { metadata: { annotations: UNMARKED } });
      },
    },
  ];
}

/** Suspended at first. */
async function create<T extends KubeObject>(
  { client }: Move,
  object: KubeObject,
  type: ResourceType<T>,
): Promise<void> {
  const { spec } = object as { spec?: object };
  await client.create(type, { ...object, spec: { ...spec, suspend: true } } as unknown as T);
}

/**
 * In one write: gives an object what runs, and when, and starts it. The rest of its spec stays, because it may be right for only one
 * of the two kinds.
 */
async function handOver<T extends KubeObject>(
  { client, namespace, name, io }: Move,
  source: KubeObject,
  type: ResourceType<T>,
  suspend: boolean,
  doneUntil?: string,
): Promise<void> {
  const { schedule, timeZone, jobTemplate } = specOf(source);
  await retryConflicts(async () => {
    const target = await client.get(type, { namespace, name });
    const { metadata } = target;
    // A LockedCronJob can say more of its times than a CronJob, such as H.
    const old = specOf(type.kind === KIND ? asOther(target, io.now()).object : target);
    const isSame = old.schedule === schedule && old.timeZone === timeZone;
    const times = isSame ? {} : { schedule, timeZone, schedules: undefined };
    const annotations = { ...metadata.annotations, [DONE_UNTIL_ANNOTATION]: doneUntil };
    await client.update(type, {
      ...target,
      metadata: { ...metadata, annotations },
      spec: { ...specOf(target), ...times, jobTemplate, suspend },
    });
  });
}

/** An object of the cluster as the other kind, and what people should know about it. */
function asOther(source: KubeObject, now: number): { object: KubeObject; notes: string[] } {
  const { object, lost, notes } = convert({ ...source }, now);
  return { object: { metadata: source.metadata, ...object }, notes: [...lost, ...notes] };
}

const specOf = (object: KubeObject): Record<string, unknown> =>
  (object as { spec?: Record<string, unknown> }).spec ?? {};
