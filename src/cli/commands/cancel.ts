/** `lockedcron cancel`: writes an annotation, and the operator ends a backfill or a retry. */
import type { LockedCronJob } from "../../api/types.ts";
import { readLedger, readSeen } from "../../client/cluster/ask.ts";
import { actionsText } from "../../client/advice/actions.ts";
import { afterCancel } from "../../client/advice/table.ts";
import { commandFor } from "../../client/text/reader.ts";
import { cancelRequested } from "../../client/requests/queue.ts";
import { knownLedger, shownRequests } from "../../client/facts/requests.ts";
import { openRuns } from "../../client/facts/runs.ts";
import type { Seen } from "../../client/facts/records.ts";
import { kindOfRun } from "../../domain/ledger/run-kind.ts";
import { isOpenIn } from "../../domain/after/adopt.ts";
import { isCancellable, isOpenRequest, requestsIn } from "../../domain/ledger/request-queue.ts";
import type { RunRequest } from "../../domain/formats/request.ts";
import type { Cluster, Named } from "../cluster/cluster.ts";
import { NAMES, SELECTION, selectionProblems } from "../cluster/selection.ts";
import { oneOrSeveral, SEVERAL_DETAILS, YES_FOR_SEVERAL } from "../cluster/several.ts";
import { readFollowers } from "../cluster/followers.ts";
import { warnIfUnheard } from "../cluster/presence.ts";
import { lookFor } from "../cluster/request.ts";
import { carryOut } from "../cluster/write.ts";
import type { Call, CommandSpec, ExitCode, Io } from "../framework/command.ts";
import { CLUSTER } from "../framework/flags.ts";

export const cancel: CommandSpec = {
  example: "lockedcron cancel report --namespace team",
  details: `The request starts no further run, and its id stays used. A request that was made with --downstream also ends in the dependent jobs. lockedcron status lists the requests.
A run that has begun goes on, with its automatic retries. To end it, use stop.

The history records the remaining runs as missed, unless they have succeeded or the schedule has still to start them. The command prints the backfill for the rest, with --dry-run if it may have other runs, as after an edit. In a pipeline, run those backfills in their order.

${SEVERAL_DETAILS}`,
  operand: NAMES,
  flags: [
    {
      name: "id",
      value: "ID",
      help: "The id of the backfill or the retry.",
      fallback: "the only open request",
    },
    { name: "all", help: "Cancel all open requests of each LockedCronJob." },
    YES_FOR_SEVERAL,
    ...SELECTION,
    ...CLUSTER,
  ],
  problems: (call) => [
    ...selectionProblems(call),
    call.values.id !== undefined &&
      call.switches.has("all") &&
      "--id and --all do not go together. Keep one of them.",
  ],
  run: oneOrSeveral({
    name: "cancel",
    async plan(named, call) {
      const seen = await readSeen(named.client, named);
      const change = await cancellation(named, call, seen);
      return { ...seen, ...change, isIdle: change.body === undefined };
    },
    run: cancelRequests,
  }),
};

const cancellation = async (
  named: Named,
  { values, switches }: Call,
  seen: Seen,
): Promise<ReturnType<typeof cancelRequested>> =>
  cancelRequested(seen, {
    id: values.id,
    all: switches.has("all"),
    openLater: await openLater(named, seen),
  });

async function cancelRequests(named: Cluster & Named, call: Call, io: Io): Promise<ExitCode> {
  const read = (): Promise<Seen> => readSeen(named.client, named);
  const { object, ids } = await carryOut(named, io, read, (seen) =>
    cancellation(named, call, seen),
  );
  if (ids.length > 0 && (await warnIfUnheard(named, [object], io))) return 0;
  const seen = await tellEnds(named, object, ids, io);
  if (seen === undefined) return 0;
  const shared = requestsIn(knownLedger(seen)).filter(
    ({ id, downstream }) => downstream && ids.includes(id),
  );
  for (const follower of shared.length > 0 ? await readFollowers(named, object) : [])
    await tellEnds(named, follower, ids, io, shared);
  for (const { job } of openRuns(seen).filter((run) => kindOfRun(run, named.name) === "backfill"))
    await io.out(`Job ${job} goes on. To end it: ${commandFor(named, "stop", "--run", job)}\n`);
  return 0;
}

/** Waits for the end of these requests in one job, and prints what they have not run. @param offered those that it may still adopt */
async function tellEnds(
  cluster: Cluster,
  object: LockedCronJob,
  ids: readonly string[],
  io: Io,
  offered: readonly RunRequest[] = [],
): Promise<Seen | undefined> {
  const isOver = (one: Seen): boolean =>
    shownRequests(one).every((request) => !isOpenRequest(request) || !ids.includes(request.id)) &&
    offered.every((request) => !isOpenIn({ owner: one.object, ledger: knownLedger(one) }, request));
  const seen = await lookFor(cluster, object, isOver);
  const { metadata } = object;
  if (seen === undefined) return undefined;
  for (const request of requestsIn(knownLedger(seen))) {
    const { id, state, message } = request;
    if (!ids.includes(id) || state !== "Cancelled") continue;
    await io.out(
      `${metadata.name}: ${message}${actionsText(object, afterCancel(object, request, io.now()))}\n`,
    );
  }
  if (!isOver(seen))
    await io.out(`${metadata.name} has not ended it yet. See ${commandFor(metadata, "status")}\n`);
  return seen;
}

/** The ids that a job after this one has still to adopt or to finish. */
async function openLater(named: Named, seen: Seen): Promise<string[]> {
  const done = requestsIn(knownLedger(seen)).filter(
    (one) => !isOpenRequest(one) && isCancellable(one),
  );
  if (done.length === 0) return [];
  const ids: string[] = [];
  for (const owner of await readFollowers(named, seen.object)) {
    const ledger = knownLedger({ object: owner, ledger: await readLedger(named.client, owner) });
    const open = done.filter((one) => isOpenIn({ owner, ledger }, one));
    ids.push(...open.map(({ id }) => id));
  }
  return ids;
}
