/** `lockedcron retry`: a backfill of the one scheduled time whose run did not succeed. */
import { randomUUID } from "node:crypto";
import { retryRequested, type Retried } from "../../client/requests/retry.ts";
import type { Observed } from "../../client/view/awaited.ts";
import { awaitsStop } from "../../client/view/presence.ts";
import { readSeen } from "../../client/cluster.ts";
import { knownLedger, shownRequests } from "../../client/view/requests.ts";
import { withConfirmation } from "../../domain/history/doubt.ts";
import { findRequest, isOpenRequest } from "../../domain/requests/request.ts";
import { withCluster, type Cluster } from "../cluster/cluster.ts";
import type { Call, CommandSpec, ExitCode, Io } from "../framework/command.ts";
import { warnIfUnheard } from "../cluster/presence.ts";
import { CLUSTER, NAME, RUN } from "../framework/flags.ts";
import { commandFor } from "../../client/reader.ts";
import { awaitResult, WAIT, type Absence } from "../cluster/wait.ts";
import { recordsOf } from "./history.ts";
import { needsPlan, PLAN_FLAGS, requestRuns } from "./runs-again.ts";

export const retry: CommandSpec = {
  example: "lockedcron retry report --namespace team --wait",
  details: `Runs its scheduled time again, with the present Job template. It also works if the LockedCronJob is suspended. If another run is active, the new run waits for it, unless concurrencyPolicy is Allow.

It refuses a time that has succeeded, or whose run is still active. To repeat a time that has succeeded, use backfill; with --downstream, it is enough that a later run of that time has failed or was missed, and with --unfinished that the newest one is in doubt. It also refuses a triggered run, a time from before a restore, and without --unfinished a run that may have finished.`,
  operand: NAME,
  flags: [
    { ...RUN, fallback: "the newest run that failed, was stopped or was missed" },
    {
      name: "unfinished",
      help: "The run failed as MayHaveFinished, and you have checked that its work is not done. Needs --run.",
    },
    WAIT,
    ...PLAN_FLAGS,
    ...CLUSTER,
  ],
  problems: (call) => [
    call.switches.has("unfinished") &&
      call.values.run === undefined &&
      "--unfinished needs --run, with the Job whose results you have checked.",
    call.switches.has("wait") &&
      needsPlan(call) &&
      "--wait follows one run, so it does not go with --downstream or --dry-run. Remove it.",
  ],
  run: withCluster(retryRun),
};

async function retryRun(cluster: Cluster, call: Call, io: Io): Promise<ExitCode> {
  const [name = ""] = call.operands;
  const named = { ...cluster, name };
  const wanted = {
    id: randomUUID(),
    run: call.values.run,
    hasDownstream: call.switches.has("downstream"),
    isUnfinished: call.switches.has("unfinished"),
  };
  const before = await readSeen(cluster.client, named);
  if (awaitsStop(before)) await warnIfUnheard(cluster, [before.object], io, awaitsStop);
  const read = () => recordsOf(named);
  const retried = await requestRuns(named, call, io, read, (all) =>
    retryRequested(all, wanted, io.now()),
  );
  if (!call.switches.has("wait")) return 0;
  return awaitResult(
    named,
    { job: retried.job, whyAbsent: (seen) => whyAbsent(seen, retried) },
    io,
  );
}

function whyAbsent(seen: Observed, { id, job, tick }: Retried): Absence {
  const { object, ledger, past } = seen;
  const request = findRequest(knownLedger(seen), id);
  if (shownRequests(seen).some((one) => one.id === id && isOpenRequest(one))) {
    const text = `Job ${job} has not started: the operator has not taken the request. See ${commandFor(object.metadata, "status")}`;
    return { text, mayGoOn: true };
  }
  const line = past.findLast((run) => run.tick === tick);
  const hasBegun = ledger?.backfill?.cursor === tick && line?.job === undefined;
  const why = request?.message ?? (hasBegun ? line?.reason : "the request was cancelled");
  const isDone =
    request?.state === "Done" &&
    line !== undefined &&
    withConfirmation(object, line).outcome === "Succeeded";
  return { text: `Job ${job} did not start: ${why}.`, isDone };
}
