/** `lockedcron retry`: a backfill of the one scheduled time whose run did not succeed. */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { withJobAndOutcome } from "../../api/deprecated.ts";
import { Reason } from "../../api/reasons.ts";
import { retryRequested, type Retried } from "../../client/requests/retry.ts";
import type { Records } from "../../client/view/may-have-run.ts";
import { awaitsStop } from "../../client/view/presence.ts";
import { whyWaiting, waitText } from "../../client/view/waiting.ts";
import { openBackfill, openRuns } from "../../client/view/runs.ts";
import { readSeen } from "../../client/cluster.ts";
import { isTaken, singleRequests } from "../../domain/ledger/requests-done.ts";
import { manualJobName } from "../../domain/manual/manual.ts";
import { withCluster, type Cluster, type Named } from "../cluster/cluster.ts";
import type { Call, CommandSpec, ExitCode, Io } from "../framework/command.ts";
import { warnIfUnheard } from "../cluster/presence.ts";
import { tellAnswer } from "../cluster/request.ts";
import { CLUSTER, NAME, RUN } from "../framework/flags.ts";
import { commandFor } from "../../client/reader.ts";
import { actionsFor, actionsText } from "../../client/view/actions.ts";
import { carryOut } from "../cluster/write.ts";
import { recordsOf } from "./history.ts";
import { needsPlan, PLAN_FLAGS, requestWithPlan } from "./downstream.ts";

export const retry: CommandSpec = {
  example: "lockedcron retry report --namespace team --wait",
  details: `Runs its scheduled time again, with the present Job template. It also works if the LockedCronJob is suspended. If another run is active, the new run waits for it, unless concurrencyPolicy is Allow.

It refuses a time that has succeeded, or whose run is still active. To repeat a time that has succeeded, use backfill; with --downstream, it is enough that a later run of that time has failed or was missed. It also refuses a triggered run, a time from before a restore, and without --unfinished a run that may have finished.`,
  operand: NAME,
  flags: [
    { ...RUN, fallback: "the newest run that failed, was stopped or was missed" },
    {
      name: "unfinished",
      help: "The run failed as MayHaveFinished, and you have checked that its work is not done. Needs --run.",
    },
    { name: "wait", help: "Wait until the run has ended. The exit code is 1 unless it succeeded." },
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
  if (needsPlan(call)) {
    await requestWithPlan(named, call, io, (all) => retryRequested(all, wanted, io.now()));
    return 0;
  }
  const before = await readSeen(cluster.client, named);
  if (awaitsStop(before)) await warnIfUnheard(cluster, [before.object], io, awaitsStop);
  const read = () => recordsOf(named);
  const retried = await carryOut(named, io, read, (all) => retryRequested(all, wanted, io.now()));
  await tellAnswer(cluster, before.object, { kind: "backfill", id: wanted.id }, io);
  return call.switches.has("wait") ? endOf(named, retried, io) : 0;
}

/** How often to look whether the run has ended, ms. */
const LOOK_MS = 1_000;
/** Of a job with inherited times, only the status shows that a request waits. The command waits this long for it, ms. */
const STATUS_MS = 30_000;

/** @returns 0 when it succeeded */
async function endOf(named: Named, { job, tick }: Retried, io: Io): Promise<ExitCode> {
  let told: string | undefined;
  const givesUpAt = io.now() + STATUS_MS;
  for (;;) {
    const records = await recordsOf(named);
    const { object, past } = records;
    const run = past.findLast((one) => one.job === job);
    if (run?.outcome === "Succeeded") {
      await io.out(`Job ${job} has succeeded.\n`);
      return 0;
    }
    if (run?.outcome === "Failed") {
      io.error(`${failureOf(records, job, run.reason)}\n`);
      return 1;
    }
    const isActive = openRuns(records).some((one) => one.job === job);
    const isOpen = isActive || openBackfill(records)?.job === job;
    if (!isOpen && isUntaken(records, job, tick)) {
      if (io.now() >= givesUpAt) {
        io.error(
          `Job ${job} has not started: the operator has not taken the request. See ${commandFor(object.metadata, "status")}\n`,
        );
        return 1;
      }
    } else if (!isOpen) {
      const { reason } = run ?? past.findLast((one) => one.tick === tick) ?? {};
      const isCancelled =
        run === undefined ? !hasBegun(records, tick) : reason === Reason.BackfillCancelled;
      const how = run?.outcome === "Stopped" ? "was stopped" : "did not start";
      io.error(`Job ${job} ${how}: ${isCancelled ? "the request was cancelled" : reason}.\n`);
      return 1;
    }
    const why = waitText(object, whyWaiting(object, job));
    if (why !== undefined && why !== told) io.error(`Waiting for Job ${job}: ${why}\n`);
    told = why;
    await sleep(LOOK_MS);
  }
}

/** The annotation asks for this Job, and the ledger knows nothing of it. */
function isUntaken({ object, ledger }: Records, job: string, tick: number): boolean {
  return singleRequests(object).some(
    (request) =>
      manualJobName(object.metadata.name, request, tick) === job &&
      !isTaken(object, ledger, request),
  );
}

function failureOf({ object, ledger }: Records, job: string, reason: string): string {
  const end = ledger.decisions.map(withJobAndOutcome).findLast((told) => told.job === job);
  // The first has no log, and the second needs a decision.
  if (end?.reason === Reason.NeverStarted || end?.reason === Reason.MayHaveFinished)
    return end.message + actionsText(object, actionsFor(object, { reason: end.reason, job }));
  return `Job ${job} has failed: ${reason}. Log: ${commandFor(object.metadata, "logs", "--run", job)}`;
}

const hasBegun = ({ ledger, past }: Records, tick: number): boolean =>
  ledger.backfill?.cursor === tick && past.findLast((run) => run.tick === tick)?.job === undefined;
