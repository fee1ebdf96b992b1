/** `lockedcron trigger`: writes an annotation, and the operator starts one run. */
import { commandFor as commandElsewhere, IN_OTHER_CLUSTER } from "../../api/commands.ts";
import { shellWord } from "../../base/text.ts";
import { setTimeout as sleep } from "node:timers/promises";
import { decisionsOf } from "../../api/deprecated.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { viewOf } from "../../domain/job/job.ts";
import { triggeredJob } from "../../domain/manual/manual.ts";
import { present } from "../../base/present.ts";
import { runRequested, triggerAnnotations } from "../../client/requests/manual-runs.ts";
import { ANSWER_MS } from "../../client/view/presence.ts";
import { waitingTriggers, whyWaiting, waitText } from "../../client/view/waiting.ts";
import { isRun } from "../../client/view/runs.ts";
import { isInFleet, noFleet, passedTo } from "../../client/view/fleet.ts";
import { withCluster, jobs, type Cluster } from "../cluster/cluster.ts";
import {
  quote,
  type Call,
  type CommandSpec,
  type ExitCode,
  type Io,
} from "../framework/command.ts";
import { newsOfPods } from "../cluster/pods.ts";
import { ID, idOf, read, request } from "../cluster/request.ts";
import { CLUSTER, NAME } from "../framework/flags.ts";
import { commandFor } from "../../client/reader.ts";
import { find } from "../../client/find.ts";

async function startNow(cluster: Cluster, call: Call, io: Io): Promise<ExitCode> {
  const id = idOf(call);
  const { env, args } = call.lists;
  const variables = env?.map((text) => VARIABLE.exec(text)?.slice(1) as [string, string]);
  const changes = present({
    env: variables && Object.fromEntries(variables),
    args: args && [...args],
  });
  const override = call.switches.has("override");
  const needsObject = Object.keys(changes).length > 0 || call.switches.has("wait");
  const wanted = { id, override, changes };
  const unchecked = needsObject ? undefined : triggerAnnotations(wanted, io.now());
  await request(cluster, call, io, { asked: { kind: "trigger", id }, unchecked }, (object) =>
    runRequested(object, wanted, io.now()),
  );
  return call.switches.has("wait") ? endOf(cluster, call, id, io) : 0;
}

const VARIABLE = /^([^=]+)=([^]*)$/;

export const trigger: CommandSpec = {
  example: "lockedcron trigger report --namespace team",
  details:
    "Starts one run now, also if the LockedCronJob is suspended. The scheduled times do not change. If another run is active, the new run waits for it. With concurrencyPolicy Replace, it stops the active run. With Allow, both run. Each request gets its own run, and a scheduled run that is due goes first.\n\nIn a fleet, it also waits for a run of another cluster. With --override or Replace, it may start in that cluster instead. Then --wait names the cluster, and ends with exit code 1.",
  operand: NAME,
  flags: [
    { name: "override", help: "Start the run at once, beside any run that is active." },
    {
      name: "env",
      value: "NAME=VALUE",
      help: "Set a variable in all containers of this run. May be repeated. spec.manualRuns must allow it.",
      many: true,
    },
    {
      name: "args",
      value: "ARG",
      help: "Replace the arguments of the first container. Write --args=ARG once for each. spec.manualRuns must allow it.",
      many: true,
    },
    { name: "wait", help: "Wait until the run has ended. The exit code is 1 if it failed." },
    ID,
    ...CLUSTER,
  ],
  problems: ({ lists: { env = [] } }) =>
    env
      .filter((text) => !VARIABLE.test(text))
      .map((text) => `--env: ${quote(text)} is not of the form NAME=VALUE.`),
  run: withCluster(startNow),
};

/** How often to look whether the run has ended, ms. */
const LOOK_MS = 1_000;

/** Waits until the Job has ended. @returns 0 when it succeeded */
async function endOf(cluster: Cluster, call: Call, id: string, io: Io): Promise<ExitCode> {
  const owner = { namespace: cluster.namespace, name: call.operands[0] ?? "" };
  const name = triggeredJob(owner.name, id);
  const news = newsOfPods(cluster.client);
  let warnAt = io.now() + ANSWER_MS;
  let told: string | undefined;
  for (;;) {
    const found = await find({ ...cluster, name }, jobs);
    const job = found !== undefined && isRun(found) ? found : undefined;
    // The operator may have deleted the Job already, for example with successfulJobsHistoryLimit 0.
    const outcome = job === undefined ? await ended(cluster, call, name, id) : viewOf(job).outcome;
    if (outcome === "Complete") {
      await io.out(`Job ${name} has succeeded.\n`);
      return 0;
    }
    if (outcome === "Failed") {
      io.error(`Job ${name} has failed. Log: ${commandFor(owner, "logs", "--run", name)}\n`);
      return 1;
    }
    await io.out(await news(job));
    if (io.now() > warnAt) {
      warnAt = io.now() + ANSWER_MS;
      const object = job === undefined ? await read(cluster, call) : undefined;
      const why = object && waitText(object, whyWaiting(object, name));
      if (why !== undefined && why !== told) io.error(`${why}\n`);
      told = why;
    }
    await sleep(LOOK_MS);
  }
}

/** How a run ended whose Job is not there; undefined while it has still to start. @throws when it cannot be known */
async function ended(cluster: Cluster, call: Call, job: string, id: string) {
  const object = await read(cluster, call);
  refuseToWait(object, job, id);
  const { status = {} } = object;
  const isWaiting = waitingTriggers({ object }).some((one) => one.id === id);
  if (isWaiting || status.active?.some(({ name }) => name === job)) {
    return undefined;
  }
  const end = decisionsOf(status).findLast((told) => told.job === job);
  if (
    end?.decision === "Missed" ||
    end?.reason === Reason.StopRequested ||
    end?.reason === Reason.NeverStarted
  ) {
    throw new Error(`${end.reason}: ${end.message}`);
  }
  if (end?.outcome === "Succeeded") return "Complete";
  if (end?.outcome === "Failed") return "Failed";
  const gone = isInFleet(object)
    ? "is in another cluster of the fleet, or was deleted"
    : "was deleted";
  throw new Error(
    `Job ${job} ${gone}, and its result is not known. See ${commandFor(object.metadata, "history")}`,
  );
}

/** Exit code 0 would say that the run has succeeded. @throws when this cluster never gets the Job */
function refuseToWait(object: LockedCronJob, job: string, id: string): void {
  const alone = noFleet(object);
  if (alone !== undefined) throw new Error(alone);
  const there = passedTo(object, id);
  if (there === undefined) return;
  throw new Error(
    `Job ${job} runs in cluster ${there}, so its result is not known here. ` +
      `To wait for it, repeat the command with --id ${shellWord(id)} and --context for cluster ${there}. ` +
      `Its log there: ${commandElsewhere(object.metadata, "logs", ...IN_OTHER_CLUSTER, "--run", job)}`,
  );
}
