/** Asks the operator for runs, by an annotation on the LockedCronJob. */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { keyOf } from "../../api/names.ts";
import { uncheckedQuestion } from "../../client/requests/question.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { Annotations } from "../../client/requests/manual-runs.ts";
import type { Seen } from "../../client/facts/records.ts";
import { waitOf, whyWaiting, waitText } from "../../client/view/waiting.ts";
import { withReference } from "../../domain/takeover/reference.ts";
import { hasReason, isKubeError } from "../../kube/errors.ts";
import { readSeen, withLostReply, withUser } from "../../client/cluster/ask.ts";
import { change, lockedCronJobs, type Cluster } from "./cluster.ts";
import { requireConsent } from "./consent.ts";
import { withWayToRepeat } from "./write.ts";
import type { Call, Flag, Io } from "../framework/command.ts";

export const ID: Flag = {
  name: "id",
  value: "ID",
  help: "Idempotency key. The operator carries out each ID only once, so that you can repeat the command.",
  fallback: "a new one",
};

export const idOf = ({ values }: Call): string => values.id || randomUUID();

export const read = ({ client, namespace }: Cluster, { operands: [name = ""] }: Call) =>
  client.get(lockedCronJobs, { namespace, name }).then(withReference);

/**
 * @param unchecked the request of a user who may patch the LockedCronJob, but not get it
 * @returns undefined if that request is written
 */
export async function readOrRequest(
  cluster: Cluster,
  call: Call,
  io: Io,
  { id, unchecked }: { id: string; unchecked: Annotations | undefined },
): Promise<LockedCronJob | undefined> {
  const [name = ""] = call.operands;
  if (call.values.id === "") {
    io.error("--id is empty, so the request gets a new id. If you repeat it, it runs again.\n");
  }
  try {
    return await read(cluster, call);
  } catch (error) {
    if (unchecked === undefined || !hasReason(error, "Forbidden")) throw error;
    await requireConsent(call, io, uncheckedQuestion(keyOf(cluster.namespace, name)));
    const annotations = await withUser(cluster.client, unchecked);
    const write = change({ ...cluster, name }, lockedCronJobs, { metadata: { annotations } });
    await withWayToRepeat(withLostReply(write), annotations);
    await io.out(`${cluster.namespace}/${name}: requested (id ${id})\n`);
    io.error("The request is not checked, because you may not get this LockedCronJob.\n");
    return undefined;
  }
}

/** The status follows a request within this time, ms. */
const STATUS_MS = 3_000;
const LOOK_MS = 200;

/** Waits a moment for the operator's answer. @returns the last look; undefined after an error */
export async function lookFor(
  { client }: Pick<Cluster, "client">,
  { metadata }: LockedCronJob,
  isAnswer: (seen: Seen) => boolean,
): Promise<Seen | undefined> {
  try {
    for (let ms = LOOK_MS; ; ms += LOOK_MS) {
      const seen = await readSeen(client, metadata);
      if (isAnswer(seen) || ms >= STATUS_MS) return seen;
      await sleep(LOOK_MS);
    }
  } catch (error) {
    // The request is written. A script that saw a failure would send it again.
    if (!isKubeError(error)) throw error;
    return undefined;
  }
}

/**
 * If something was in the way before a request, it waits a moment for the reason.
 * @param object from before the request
 * @param waitingJob the Job of its first run; undefined once that has begun
 */
export async function tellWait(
  cluster: Cluster,
  object: LockedCronJob,
  io: Io,
  waitingJob: (seen: Seen) => string | undefined,
): Promise<void> {
  const { active = [], waiting = [] } = object.status ?? {};
  if (active.length + waiting.length === 0 && whyWaiting(object) === undefined) return;
  const why = (seen: Seen): string | undefined =>
    waitingJob(seen) && waitText(seen.object, waitOf(seen.object, waitingJob(seen)));
  const seen = await lookFor(
    cluster,
    object,
    (one) => waitingJob(one) === undefined || why(one) !== undefined,
  );
  if (seen && why(seen)) await io.out(`It waits: ${why(seen)}\n`);
}
