/** Writes what a person asks of a LockedCronJob, so that the next deploy neither fails nor undoes it without notice. */
import { keyOf } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { shellWord } from "../../base/text.ts";
import {
  LostReply,
  retryConflicts,
  withAnnotations,
  writeChange,
} from "../../client/cluster/ask.ts";
import type { Annotations } from "../../client/requests/manual-runs.ts";
import { deployWarning } from "../../client/requests/next-deploy.ts";
import { refuseNews, type GuardedChange } from "../../client/requests/news.ts";
import type { Seen } from "../../client/facts/records.ts";
import type { Change } from "../../domain/requests/change.ts";
import { disownPatch } from "../../domain/requests/managers.ts";
import { queuedBackfills } from "../../domain/requests/queued-request.ts";
import { requestsOf } from "../../domain/requests/taken.ts";
import { isKubeError } from "../../kube/errors.ts";
import type { KubeClient } from "../../kube/index.ts";
import type { Io } from "../framework/command.ts";
import { change, FIELD_MANAGER, lockedCronJobs, type Named } from "./cluster.ts";
import { objectKey } from "../../kube/resources.ts";

/** Decides by what it reads, and writes the change. After a conflict it reads again, and refuses a change that now rests on other facts. */
export function writeDecided<Read extends Seen, Result extends GuardedChange>(
  client: KubeClient,
  io: Io,
  read: () => Promise<Read>,
  changeOf: (seen: Read) => Result | Promise<Result>,
): Promise<Read & Result> {
  let first: Seen | undefined;
  return retryConflicts(async () => {
    const seen = await read();
    const result = await changeOf(seen);
    refuseNews(result, first);
    first ??= seen;
    if (result.body !== undefined) await writeAsked(client, seen.object, result.body, io);
    return { ...seen, ...result };
  });
}

/** Also prints what it has written. */
export async function carryOut<Read extends Seen, Result extends GuardedChange>(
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
  const write = writeChange(client, object, body, FIELD_MANAGER);
  await release(client, await withWayToRepeat(write, body.annotations));
  const warning = deployWarning(object, body);
  if (warning !== undefined) io.error(`Warning: ${objectKey(object)}: ${warning}\n`);
}

/** After a lost reply, only the id keeps a trigger or a backfill from running twice. Each other command finds its own request. */
export const withWayToRepeat = <T>(write: Promise<T>, annotations: Annotations): Promise<T> =>
  write.catch((cause: unknown) => {
    if (!(cause instanceof LostReply)) throw cause;
    const asked = withAnnotations(annotations);
    const isRetry = queuedBackfills(asked).some(({ retry, onlyOpen }) => retry ?? onlyOpen);
    const [request] = isRetry ? [] : requestsOf(asked);
    const how = request ? ` with --id=${shellWord(request.id)}, so that it runs only once` : "";
    throw new LostReply(`${cause.message}. Repeat the command${how}`, { cause });
  });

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
