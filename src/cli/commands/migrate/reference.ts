/** From CronJob to a LockedCronJob that only names it, and back. The operator does the work; the steps ask for it, and wait. */
import { AS_PERSON } from "../../../client/text/commands.ts";
import { API_VERSION, KIND, TAKEOVER_LABEL } from "../../../api/names.ts";
import type { CronJob } from "../../../api/cron-job.ts";
import type { Condition, LockedCronJob } from "../../../api/types.ts";
import { ConditionType, Reason } from "../../../api/reasons.ts";
import { present } from "../../../base/present.ts";
import { conditionOf } from "../../../domain/objects/conditions.ts";
import { suspensionOf } from "../../../domain/suspend/suspension.ts";
import { isUnderWay, markOf } from "../../../domain/objects/move-mark.ts";
import { labelledUidOf } from "../../../domain/takeover/reference.ts";
import { retryOfMove } from "../../../domain/takeover/retry.ts";
import { overridesPolicy } from "../../../domain/takeover/rules.ts";
import { undefinedIfGone } from "../../../kube/errors.ts";
import type { KubeObject } from "../../../kube/index.ts";
import { cronJobs, FIELD_MANAGER, lockedCronJobs } from "../../cluster/cluster.ts";
import { lossOf, lostByReference, lostVariables, type Loss } from "../convert/fields.ts";
import { noteOnExisting, noteOnNew } from "../convert/retries.ts";
import { lostOpenTimes, lostTimes, refuseLosses } from "./consent.ts";
import { asOther } from "./hand-over.ts";
import { edit, releaseFields } from "./managers.ts";
import { unclaimedLabels } from "./owner.ts";
import { activeRunsOf, answerTo, haveEnded, isTrue, may, type Move, type Step } from "./state.ts";
import { keepTimeLimit } from "./time-limit.ts";
import { failIfRefused, refuseOtherZone, tryJob } from "./trial.ts";
import { kubectlIn } from "../../../client/text/reader.ts";
import { underWay } from "../../../client/advice/move.ts";

export const REMOVE_FROM_GIT =
  "If the LockedCronJob is in git or in a chart, remove it there. Otherwise it takes the CronJob over again.";

const TAKEN = ConditionType.CronJobTaken;
const REFUSALS: readonly string[] = [Reason.TemplateRejected, Reason.UnknownTimeZone];

/** The name of the CronJob that it refers to. */
export const referenceIn = (locked: LockedCronJob | undefined): string | undefined =>
  locked?.spec.cronJobRef?.name;

export const hasTaken = (locked: LockedCronJob): boolean =>
  conditionOf(locked, TAKEN)?.status === "True";

export function referenceTo(cronJob: CronJob): KubeObject & { spec: object } {
  const { name, namespace } = cronJob.metadata;
  const labels = unclaimedLabels(cronJob);
  const metadata = { name, namespace, ...(Object.keys(labels).length > 0 && { labels }) };
  return {
    apiVersion: API_VERSION,
    kind: KIND,
    metadata,
    spec: { cronJobRef: { name }, ...present({ retry: retryOfMove(cronJob.spec) }) },
  };
}

export function refer(move: Move, cronJob: CronJob): Step[] {
  const { client, name, io } = move;
  refuseOtherZone(cronJob);
  const create = (dryRun: boolean): Promise<KubeObject> =>
    client.create<KubeObject>(lockedCronJobs, referenceTo(cronJob), {
      dryRun,
      fieldManager: FIELD_MANAGER,
    });
  const stays =
    cronJob.spec.suspend === true
      ? [`CronJob ${name} is suspended. No run starts until you resume it.`]
      : [];
  return [
    {
      text: `Create LockedCronJob ${name}, which refers to the CronJob. The spec of the CronJob stays as it is.`,
      effect: "create a LockedCronJob",
      notes: [...stays, ...asOther(cronJob, io.now()).notes],
      retries: noteOnNew(cronJob.spec),
      async check() {
        await may(move, ["create", "patch"], lockedCronJobs);
        await create(true);
      },
      trial: () => tryJob(move, cronJob, "reference"),
      async act() {
        await releaseFields(move, lockedCronJobs, await create(false));
      },
    },
    takeOver(move, name, true),
  ];
}

/** What is left to do when the reference exists. */
export function referAgain(move: Move, locked: LockedCronJob, cronJob: CronJob): Step[] {
  // The operator may have given the CronJob back already.
  if (isUnderWay(locked)) throw new Error(underWay(locked));
  if (hasTaken(locked)) return [];
  const step = takeOver({ ...move, name: locked.metadata.name }, move.name, false);
  const retries = noteOnExisting(cronJob.spec, locked.spec);
  const notes = retries === undefined ? [] : [retries.text];
  return [{ ...step, effect: "wait for the operator", notes, retries }];
}

/** @param isOurs this command creates the reference */
const takeOver = (move: Move, cronJob: string, isOurs: boolean): Step => ({
  text: `Wait until the operator has taken CronJob ${cronJob} over. It continues after the last run of the CronJob.`,
  async act() {
    const isAnswer = (taken: Condition): boolean =>
      isTrue(taken) || REFUSALS.includes(taken.reason);
    const locked = await answerTo(move, {
      type: TAKEN,
      isAnswer,
      what: `take CronJob ${cronJob} over`,
    });
    if (hasTaken(locked)) return;
    await failIfRefused(move, locked, isOurs);
    const { reason, message } = conditionOf(locked, TAKEN) ?? {};
    if (reason === Reason.UnknownTimeZone) throw new Error(message);
  },
});

export function giveBack(
  given: Move,
  locked: LockedCronJob,
  cronJob: CronJob | undefined,
  isConfirmed: boolean,
): Step[] {
  const { name, uid } = locked.metadata;
  const move = { ...given, name };
  if (labelledUidOf(locked) !== undefined) {
    if (isUnderWay(locked)) return [];
    throw new Error(
      `the label ${TAKEOVER_LABEL} has taken CronJob ${name} over, and would do it again. To give it back: ` +
        kubectlIn(
          move.namespace,
          "label",
          "--overwrite",
          "cronjob",
          name,
          `${TAKEOVER_LABEL}=false`,
          AS_PERSON,
        ),
    );
  }
  const lost = lostBy(locked, cronJob, move.io.now());
  // The CronJob belongs to another LockedCronJob, whose runs must go on.
  const isSecond = conditionOf(locked, TAKEN)?.reason === Reason.CronJobInUse;
  if (isSecond) return [remove(move, uid, "Another LockedCronJob keeps the CronJob.")];
  const isPaused = suspensionOf(locked, move.io.now()) !== undefined && !isUnderWay(locked);
  return [
    ...(isPaused && cronJob !== undefined && cronJob.spec.suspend !== true
      ? [keepPaused({ ...move, name: cronJob.metadata.name })]
      : []),
    ...(cronJob === undefined ? [] : keepTimeLimit(move, locked, cronJob)),
    {
      text:
        cronJob === undefined
          ? `CronJob ${referenceIn(locked)} is gone. Suspend LockedCronJob ${name}, and wait until its last run has ended.`
          : `Suspend LockedCronJob ${name}, and wait until its last run has ended. CronJob ${cronJob.metadata.name} continues after that run.`,
      notes: lost.map(({ message }) => message),
      lost,
      check: () => may(move, ["patch"], lockedCronJobs),
      async act() {
        const metadata = { annotations: markOf("back") };
        await edit(move, lockedCronJobs, { metadata, spec: { suspend: true } });
        await isGivenBack(move);
      },
    },
    isConfirmed ? remove(move, uid) : unlessOpen(move, remove(move, uid)),
  ];
}

function lostBy(locked: LockedCronJob, cronJob: CronJob | undefined, now: number): Loss[] {
  const policy = "the policy of the CronJob counts again, and it is not Forbid";
  return [
    ...(overridesPolicy(locked, cronJob) ? [lossOf("concurrencyPolicy", policy)] : []),
    ...lostByReference(locked.spec, cronJob?.spec),
    ...lostVariables(cronJob?.spec ?? {}),
    ...lostTimes(locked, now),
  ];
}

/** The last run may fail while the command waits for it. Only the reference knows of that time. */
const unlessOpen = (move: Move, step: Step): Step => ({
  ...step,
  async act() {
    const locked = await undefinedIfGone(move.client.get(lockedCronJobs, move));
    const outcome = `the CronJob was given back, but LockedCronJob ${move.name} was not deleted`;
    refuseLosses(locked === undefined ? [] : lostOpenTimes(locked), outcome);
    return step.act();
  },
});

const remove = (move: Move, uid: string, ...notes: string[]): Step => ({
  text: `Delete LockedCronJob ${move.name} with its history.`,
  effect: "delete the LockedCronJob with its history",
  notes: [...notes, REMOVE_FROM_GIT],
  check: () => may(move, ["delete"], lockedCronJobs),
  act: () => undefinedIfGone(move.client.delete(lockedCronJobs, move, { preconditions: { uid } })),
});

/** A run may have started just before the suspension. The operator answers only after its end. */
async function isGivenBack(move: Move): Promise<void> {
  const hasRuns = ({ status }: LockedCronJob): boolean => (status?.active ?? []).length > 0;
  const question = {
    type: TAKEN,
    isAnswer: ({ reason }: Condition, object: LockedCronJob) =>
      reason === Reason.CronJobGivenBack || hasRuns(object),
    what: "give the CronJob back",
    otherWay: `${kubectlIn(move.namespace, "delete", "lcj", move.name)} needs no operator, but ends an active run`,
  };
  while (hasRuns(await answerTo(move, question))) await haveEnded(move, () => activeRunsOf(move));
}

const keepPaused = (move: Move): Step => ({
  text: `Suspend CronJob ${move.name}, because the LockedCronJob is suspended.`,
  effect: "suspend the CronJob",
  notes: ["The CronJob stays suspended, until you or a deploy set suspend: false."],
  check: () => may(move, ["patch"], cronJobs),
  act: () => edit(move, cronJobs, { spec: { suspend: true } }),
});
