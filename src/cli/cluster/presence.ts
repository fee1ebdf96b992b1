/** Tells people that no operator works for their LockedCronJob. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Lease, LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import {
  ANSWER_MS,
  awaitsAnswer,
  isAtWork,
  NO_ANSWER,
  NO_REPLICA,
  noReplicaFor,
  presenceOf,
  type Presence,
} from "../../client/view/presence.ts";
import type { Seen } from "../../client/facts/records.ts";
import { managersOf } from "../../domain/objects/managed-fields.ts";
import { isKubeError } from "../../kube/errors.ts";
import { readReplicas, readSeen } from "../../client/cluster/ask.ts";
import type { Cluster } from "./cluster.ts";
import type { Io } from "../framework/command.ts";

/** The Leases of the replicas that are at work; undefined when they cannot be read. */
export async function workingReplicas({ client, now }: Cluster): Promise<Lease[] | undefined> {
  return (await readReplicas(client))?.filter((lease) => isAtWork(lease, now()));
}

/** @param working see workingReplicas */
export function presenceFor(
  object: LockedCronJob,
  working: readonly Lease[] | undefined,
  now: number,
): Presence {
  // The API server notes when each program has written last.
  const times = managersOf(object).map(({ time }) => parseTime(time));
  return presenceOf({ object }, working, times.length === 0 ? 0 : now - Math.max(...times));
}

const WHAT_NEXT = "Ask your administrator whether the operator runs.";

/**
 * @param then what follows from it
 * @param objects if they may be in several namespaces
 */
export function absenceText(
  presence: Presence,
  then: string,
  objects: readonly LockedCronJob[] = [],
): string {
  const names = [...new Set(objects.map(({ metadata }) => metadata.namespace))];
  const where = names.length === 1 ? `namespace ${names.join()}` : `${names.length} namespaces`;
  const absent = names.length === 0 ? NO_REPLICA : noReplicaFor(where);
  return `Warning: ${presence === "absent" ? absent : NO_ANSWER}. ${then} ${WHAT_NEXT}\n`;
}

export const isMissing = (presence: Presence): boolean =>
  presence === "absent" || presence === "unanswered";

const LOOK_MS = 200;

/**
 * After a request: warns if no operator carries it out. People who may not list the Leases wait for the answer instead.
 * @param urgent whether an urgent request has no answer yet. For that, it also waits when a replica is active
 * @returns whether it has warned
 */
export async function warnIfUnheard(
  cluster: Cluster,
  objects: readonly LockedCronJob[],
  io: Io,
  urgent?: (seen: Seen) => boolean,
): Promise<boolean> {
  const [first] = objects;
  if (first === undefined) return false;
  const warn = (text: string): boolean => (io.error(text), true);
  const end = io.now() + ANSWER_MS;
  const then = "The request is stored, and waits.";
  const working = await workingReplicas(cluster);
  const alone = objects.filter((object) => presenceOf({ object }, working, 0) === "absent");
  if (alone.length > 0) return warn(absenceText("absent", then, alone));
  if (working !== undefined && urgent === undefined) return false;
  const isOpen = urgent ?? awaitsAnswer;
  try {
    while (isOpen(await readSeen(cluster.client, first.metadata))) {
      if (io.now() >= end) return warn(absenceText("unanswered", then));
      await sleep(LOOK_MS);
    }
  } catch (error) {
    // The request is written. A script that saw a failure would send it again.
    if (!isKubeError(error)) throw error;
  }
  return false;
}
