/** Asks the operator for runs, by an annotation on the LockedCronJob. */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { LockedCronJob } from "../../api/types.ts";
import type { Change } from "../../domain/manual/change.ts";
import type { Annotations } from "../../client/requests/manual-runs.ts";
import { withBackfillCursor } from "../../client/view/backfill-cursor.ts";
import { openBackfill } from "../../client/view/runs.ts";
import { waitingTriggers, waitOf, whyWaiting, waitText } from "../../client/view/waiting.ts";
import { backfillOf, triggeredJob, type Manual } from "../../domain/manual/manual.ts";
import { withReference } from "../../domain/takeover/reference.ts";
import { hasReason, isKubeError } from "../../kube/errors.ts";
import { readCurrent, readLedger, readSeen, withUser } from "../../client/cluster.ts";
import { change, lockedCronJobs, type Cluster } from "./cluster.ts";
import type { Call, Flag, Io } from "../framework/command.ts";
import { warnIfUnheard } from "./presence.ts";
import { carryOut } from "./write.ts";

export const ID: Flag = {
  name: "id",
  value: "ID",
  help: "Idempotency key. The operator carries out each ID only once, so that you can repeat the command.",
  fallback: "a new one",
};

export const idOf = ({ values }: Call): string => values.id || randomUUID();

export const read = ({ client, namespace }: Cluster, { operands: [name = ""] }: Call) =>
  client.get(lockedCronJobs, { namespace, name }).then(withReference);

/** @param unchecked the request of a user who may patch the LockedCronJob, but not get it */
export async function request(
  cluster: Cluster,
  call: Call,
  io: Io,
  { asked, unchecked }: { asked: Manual; unchecked: Annotations | undefined },
  changeOf: (object: LockedCronJob) => Required<Change>,
): Promise<void> {
  const { namespace } = cluster;
  const [name = ""] = call.operands;
  if (call.values.id === "") {
    io.error("--id is empty, so the request gets a new id. If you repeat it, it runs again.\n");
  }
  let object: LockedCronJob;
  try {
    object = await read(cluster, call);
  } catch (error) {
    if (unchecked === undefined || !hasReason(error, "Forbidden")) throw error;
    const annotations = await withUser(cluster.client, unchecked);
    await change({ ...cluster, name }, lockedCronJobs, { metadata: { annotations } });
    await io.out(`${namespace}/${name}: requested (id ${asked.id})\n`);
    io.error("The request is not checked, because you may not get this LockedCronJob.\n");
    return;
  }
  const known = [object];
  const readNewest = async () => {
    const stored = known.pop() ?? (await read(cluster, call));
    const current = await readCurrent(cluster.client, stored, io.now());
    const replacesBackfill = asked.kind === "backfill" && backfillOf(stored) !== undefined;
    const ledger = replacesBackfill ? await readLedger(cluster.client, stored) : undefined;
    return { object: stored, current: withBackfillCursor({ object: current, ledger }) };
  };
  const done = await carryOut({ ...cluster, name }, io, readNewest, (one) => changeOf(one.current));
  await tellAnswer(cluster, done.object, asked, io);
}

/** The status follows a request within this time, ms. */
const STATUS_MS = 3_000;
const LOOK_MS = 200;

/**
 * After a request: says that no operator takes it. If something was in the way before, it waits a moment for the reason.
 * @param object from before the request
 */
export async function tellAnswer(
  cluster: Cluster,
  object: LockedCronJob,
  { kind, id }: Manual,
  io: Io,
): Promise<void> {
  if (await warnIfUnheard(cluster, [object], io)) return;
  const { active = [], waiting = [] } = object.status ?? {};
  if (active.length + waiting.length === 0 && whyWaiting(object) === undefined) return;
  try {
    for (let ms = 0; ms < STATUS_MS; ms += LOOK_MS) {
      const seen = await readSeen(cluster.client, object.metadata);
      const backfill = kind === "backfill" ? openBackfill(seen, io.now()) : undefined;
      const job = backfill?.job ?? triggeredJob(object.metadata.name, id);
      const hasBegun = (seen.ledger ?? seen.object.status)?.backfill?.id === id;
      const isOpen = backfill ? !hasBegun : waitingTriggers(seen).some((one) => one.id === id);
      const wait = isOpen ? waitOf(seen.object, job) : undefined;
      if (wait !== undefined) await io.out(`It waits: ${waitText(seen.object, wait)}\n`);
      if (wait !== undefined || !isOpen) return;
      await sleep(LOOK_MS);
    }
  } catch (error) {
    // The request is written. A script that saw a failure would send it again.
    if (!isKubeError(error)) throw error;
  }
}
