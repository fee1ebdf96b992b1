/** Which way a move takes, and its steps. They follow from what is in the cluster, so that the command can be repeated. */
import { keyOf, MAX_NAME_LENGTH } from "../../../api/names.ts";
import type { CronJob } from "../../../api/cron-job.ts";
import { parseSpec } from "../../../domain/schedule/index.ts";
import { messageOf } from "../../../base/text.ts";
import { doneUntilOf, isMovedBack } from "../../../domain/takeover/move.ts";
import { isUnderWay } from "../../../domain/objects/move-mark.ts";
import { hasReason } from "../../../kube/errors.ts";
import { cronJobs, lockedCronJobs } from "../../cluster/cluster.ts";
import { refuseLosses } from "./consent.ts";
import { copyBack } from "./copy-back.ts";
import { copy } from "./copy.ts";
import { isOurField, releaseFields } from "./managers.ts";
import { ownerOf } from "./owner.ts";
import { giveBack, refer, referAgain, referenceIn } from "./reference.ts";
import type { Move, Pair, Step } from "./state.ts";
import { commandFor, kubectlIn } from "../../../client/text/reader.ts";

export type Way = "reference" | "copy";

/** What the flags ask for. */
export interface Wish {
  isBack: boolean;
  /** Default: a reference for what a tool owns. */
  by?: Way | undefined;
  /** --yes */
  isConfirmed?: boolean;
}

export function wayOf({ cronJob, locked }: Pair, { isBack, by }: Wish): Way {
  if (by !== undefined) return by;
  if (referenceIn(locked) !== undefined) return "reference";
  if (isBack || cronJob === undefined) return "copy";
  // A LockedCronJob with its own template is a copy, unless it is only left from the way back.
  const isLeftOver = locked?.spec.suspend === true && isMovedBack(locked) && !isUnderWay(locked);
  const isCopy = locked !== undefined && !isLeftOver;
  return isCopy || ownerOf(cronJob) === undefined ? "copy" : "reference";
}

/** @throws what is in the way, and what to do about it */
export async function planOf(move: Move, pair: Pair, wish: Wish): Promise<Step[]> {
  const { locked } = pair;
  if (locked?.metadata.deletionTimestamp !== undefined) {
    if (wish.isBack && referenceIn(locked) !== undefined) return [];
    throw new Error(
      `LockedCronJob ${locked.metadata.name} is being deleted. Repeat this command when it is gone`,
    );
  }
  const steps = await (wish.isBack ? back(move, pair, wish) : over(move, pair, wayOf(pair, wish)));
  return [...releases(move, pair), ...steps];
}

async function over(move: Move, pair: Pair, way: Way): Promise<Step[]> {
  const { namespace, name } = move;
  const { locked } = pair;
  const target = referenceIn(locked);
  if (target === undefined && way === "copy") {
    if (pair.cronJob !== undefined) refuseUnfit(pair.cronJob);
    return copy(move, pair);
  }
  const cronJob = pair.cronJob ?? (await move.client.get(cronJobs, move));
  refuseUnfit(cronJob);
  if (locked === undefined) return refer(move, cronJob);
  const goBack = commandFor(move, "migrate", "--back");
  if (target === undefined) {
    const isBack = locked.spec.suspend === true && doneUntilOf(locked) === 0 && !isUnderWay(locked);
    throw new Error(
      `LockedCronJob ${name} exists, with its own Job template. For a takeover, run ${isBack ? "" : `${goBack}, then `}` +
        `${kubectlIn(namespace, "delete", "lockedcronjob", name)}, and repeat this command`,
    );
  }
  if (target !== name) {
    throw new Error(
      `LockedCronJob ${name} exists, and refers to CronJob ${target}. Write a LockedCronJob of another name for CronJob ${name}`,
    );
  }
  if (way === "reference") return referAgain(move, locked, cronJob);
  throw new Error(
    `LockedCronJob ${locked.metadata.name} refers to CronJob ${name}. For a copy, run ${goBack}, and repeat this command`,
  );
}

async function back(move: Move, pair: Pair, { isConfirmed = false }: Wish): Promise<Step[]> {
  const steps = await stepsBack(move, pair, isConfirmed);
  // A move that has begun must end, because neither of the two may start runs until then.
  if (!isConfirmed && !isUnderWay(pair.locked)) {
    refuseLosses(
      steps.flatMap(({ lost = [] }) => lost),
      `${move.name} was not moved back`,
    );
  }
  return steps;
}

async function stepsBack(move: Move, pair: Pair, isConfirmed: boolean): Promise<Step[]> {
  const { cronJob, locked } = pair;
  if (locked !== undefined && referenceIn(locked) !== undefined)
    return giveBack(move, locked, cronJob, isConfirmed);
  if (cronJob !== undefined && locked !== undefined) refuseDeleted(cronJob);
  return copyBack(move, pair);
}

function refuseDeleted({ metadata }: CronJob): void {
  if (metadata.deletionTimestamp === undefined) return;
  throw new Error(`CronJob ${metadata.name} is being deleted. Repeat this command when it is gone`);
}

/** What can be told without an operator. */
function refuseUnfit(cronJob: CronJob): void {
  const { namespace, name } = cronJob.metadata;
  refuseDeleted(cronJob);
  if (name.length > MAX_NAME_LENGTH) {
    throw new Error(
      `the name has ${name.length} characters, and a LockedCronJob may have ${MAX_NAME_LENGTH}. Give the CronJob a shorter name`,
    );
  }
  const parsed = parseSpec(cronJob.spec, keyOf(namespace, name));
  if (!parsed.ok)
    throw new Error(`spec.schedule of CronJob ${name}: ${parsed.message}. Correct it first`);
}

/** A move that was interrupted still owns the fields that it wrote. */
function releases(move: Move, { cronJob, locked }: Pair): Step[] {
  const fields = ["jobTemplate", "cronJobRef", ...(isUnderWay(cronJob) ? ["suspend"] : [])];
  return [
    { object: locked, type: lockedCronJobs, fields },
    { object: cronJob, type: cronJobs, fields: ["jobTemplate", "suspend"] },
  ].flatMap(({ object, type, fields }) => {
    if (object === undefined || !fields.some((field) => isOurField(object, field))) return [];
    const { name } = object.metadata;
    return {
      text: `Release the fields of ${type.kind} ${name} that a move has written, so that no deploy conflicts with them.`,
      effect: `release fields of the ${type.kind}`,
      act: () => releaseFields({ ...move, name }, type, object),
    };
  });
}

/** @throws what would keep one of the steps from ending */
export async function checkAll(steps: readonly Step[]): Promise<void> {
  try {
    for (const { check } of steps) await check?.();
  } catch (error) {
    if (!hasReason(error, "Invalid")) throw error;
    const lost = steps.flatMap(({ lost = [] }) => lost);
    const text = [
      `Kubernetes would refuse it, so nothing was changed: ${messageOf(error)}`,
      ...lost.map(({ message }) => message),
    ];
    throw new Error(text.join(". "), { cause: error });
  }
}
