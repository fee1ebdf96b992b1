/** Writes what a person asks of a LockedCronJob, so that the next deploy neither fails nor undoes it without notice. */
import { keyOf } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { retryConflicts, writeChange } from "../../client/cluster/ask.ts";
import { deployWarning } from "../../client/requests/next-deploy.ts";
import type { Seen } from "../../client/facts/records.ts";
import type { Change } from "../../domain/requests/change.ts";
import { disownPatch } from "../../domain/requests/managers.ts";
import { isKubeError } from "../../kube/errors.ts";
import type { KubeClient } from "../../kube/index.ts";
import type { Io } from "../framework/command.ts";
import { change, FIELD_MANAGER, lockedCronJobs, type Named } from "./cluster.ts";
import { objectKey } from "../../kube/resources.ts";

/** Decides by what it reads, and writes the change. After a conflict it reads again. */
export function writeDecided<Read extends Seen, Result extends Change>(
  client: KubeClient,
  io: Io,
  read: () => Promise<Read>,
  changeOf: (seen: Read) => Result | Promise<Result>,
): Promise<Read & Result> {
  return retryConflicts(async () => {
    const seen = await read();
    const result = await changeOf(seen);
    if (result.body !== undefined) await writeAsked(client, seen.object, result.body, io);
    return { ...seen, ...result };
  });
}

/** Also prints what it has written. */
export async function carryOut<Read extends Seen, Result extends Change>(
  { client, namespace, name }: Named,
  io: Io,
  read: () => Promise<Read>,
  changeOf: (seen: Read) => Result | Promise<Result>,
): Promise<Read & Result> {
  const done = await writeDecided(client, io, read, changeOf);
  await io.out(`${keyOf(namespace, name)}: ${done.text}\n`);
  return done;
}

export async function writeAsked(
  client: KubeClient,
  object: LockedCronJob,
  body: NonNullable<Change["body"]>,
  io: Pick<Io, "error">,
): Promise<void> {
  await release(client, await writeChange(client, object, body, FIELD_MANAGER));
  const warning = deployWarning(object, body);
  if (warning !== undefined) io.error(`Warning: ${objectKey(object)}: ${warning}\n`);
}

/** The operator does the same, but it may be away, and a script may deploy at once. */
async function release(client: KubeClient, written: LockedCronJob): Promise<void> {
  const { namespace, name } = written.metadata;
  const known = [written];
  try {
    await retryConflicts(async () => {
      const object = known.pop() ?? (await client.get(lockedCronJobs, { namespace, name }));
      const patch = disownPatch(object);
      if (patch !== undefined) await change({ client, namespace, name }, lockedCronJobs, patch);
    });
  } catch (error) {
    // The request is written. A script that saw a failure would send it again.
    if (!isKubeError(error)) throw error;
  }
}
