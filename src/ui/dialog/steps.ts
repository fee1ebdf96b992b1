/** What an action does, one thing after the other. */
import { PERSON_MANAGERS } from "../../api/managers.ts";
import { keyOf } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { briefOf } from "../../client/requests/retry-refusals.ts";
import type { AskingChange } from "../../client/requests/question.ts";
import { Refusal } from "../../domain/requests/change.ts";
import { messageOf } from "../../base/text.ts";
import { withReference } from "../../domain/takeover/reference.ts";
import { resources } from "../../kube/kinds.ts";
import { readCurrent, retryConflicts, writeChange } from "../../client/cluster/ask.ts";
import { deployWarning } from "../../client/requests/next-deploy.ts";
import type { KubeClient } from "../../kube/verbs.ts";

/**
 * @param agreed the repetitions that the person has agreed to
 * @returns what happened
 */
export type Step = (agreed?: readonly string[]) => Promise<string>;

/** The newest state shows a repetition that the person has not agreed to. */
class Unanswered extends Refusal {
  readonly repeats: readonly string[];

  constructor(repeats: readonly string[]) {
    super(`${repeats.join(" ")} So this is not requested.`);
    this.repeats = repeats;
  }
}

export interface Progress {
  readonly count: number;
  /** What each step says. */
  readonly done: readonly string[];
  readonly failed: readonly string[];
}

/**
 * A failure of one does not stop the others.
 * @returns what the person has to be asked first, if nothing has been done yet
 */
export async function carryOut(
  steps: readonly Step[],
  tell: (progress: Progress) => void,
  isWanted: () => boolean,
  agreed: readonly string[] = [],
): Promise<readonly string[] | undefined> {
  const done: string[] = [];
  const failed: string[] = [];
  const count = steps.length;
  tell({ count, done, failed });
  for (const step of steps) {
    if (!isWanted()) break;
    try {
      done.push(await step(agreed));
    } catch (error) {
      if (error instanceof Unanswered && done.length === 0) return error.repeats;
      failed.push(briefOf(error));
    }
    tell({ count, done, failed });
  }
  return undefined;
}

/** Looks at the newest state first. The page may be behind. */
export const changing =
  (
    client: KubeClient,
    seen: LockedCronJob,
    changeOf: (object: LockedCronJob) => AskingChange | Promise<AskingChange>,
  ): Step =>
  async (agreed = []) => {
    const key = keyOf(seen.metadata.namespace, seen.metadata.name);
    const change = async (): Promise<string> => {
      const newest = withReference(await client.get(resources.lockedCronJobs, seen.metadata));
      if (newest.metadata.uid !== seen.metadata.uid) {
        throw new Error("it was deleted and created again. Nothing was changed");
      }
      const { text, body, question } = await changeOf(
        await readCurrent(client, newest, Date.now()),
      );
      if (question?.repeats.some((one) => !agreed.includes(one)))
        throw new Unanswered(question.repeats);
      if (body !== undefined) await writeChange(client, newest, body, PERSON_MANAGERS.page);
      const warning = body && deployWarning(newest, body);
      return `${key}: ${text}${warning === undefined ? "" : `\nWarning: ${warning}`}`;
    };
    try {
      return await retryConflicts(change);
    } catch (error) {
      if (error instanceof Refusal) throw error;
      throw new Error(`${key}: ${messageOf(error)}`, { cause: error });
    }
  };

/** What a change would say, or why it is refused. */
export function tryOut<T extends object>(changeOf: () => T): Partial<T> & { refusal?: string } {
  try {
    return changeOf();
  } catch (error) {
    if (error instanceof Refusal) return { ...({} as Partial<T>), refusal: briefOf(error) };
    throw error;
  }
}

/** Names a request. Over plain HTTP, as Headlamp is often opened, a browser has no crypto.randomUUID. */
export const newId = (): string => crypto.getRandomValues(new BigUint64Array(2)).join("-");
