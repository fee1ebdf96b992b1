/** `lockedcron trigger`: writes an annotation, and the operator starts one run. */
import { commandFor as commandElsewhere, IN_OTHER_CLUSTER } from "../../client/text/commands.ts";
import { shellWord } from "../../base/text.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { readCurrent } from "../../client/cluster/ask.ts";
import { readForTrigger } from "../../client/cluster/trigger-facts.ts";
import { historyIn } from "../../kube/history.ts";
import type { Readable } from "../../client/facts/records.ts";
import { waitingTriggers } from "../../client/view/waiting.ts";
import { triggeredJob } from "../../domain/ledger/run-kind.ts";
import { present } from "../../base/present.ts";
import { runRequested, triggerAnnotations } from "../../client/requests/manual-runs.ts";
import { noFleet, passedTo } from "../../client/advice/fleet.ts";
import { withCluster, type Cluster } from "../cluster/cluster.ts";
import { warnIfUnheard } from "../cluster/presence.ts";
import { ASKING_DETAILS, carryOutIfAgreed, YES } from "../cluster/consent.ts";
import {
  quote,
  type Call,
  type CommandSpec,
  type ExitCode,
  type Io,
} from "../framework/command.ts";
import { awaitResult, WAIT } from "../cluster/wait.ts";
import { ID, idOf, read, readOrRequest, tellWait } from "../cluster/request.ts";
import { CLUSTER, NAME } from "../framework/flags.ts";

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
  const known = [await readOrRequest(cluster, call, io, { id, unchecked })];
  if (known[0] === undefined) return 0;
  const [name = ""] = call.operands;
  const job = triggeredJob(name, id);
  const readNewest = async (): Promise<Readable> => {
    const object = known.pop() ?? (await read(cluster, call));
    const current = await readCurrent(cluster.client, object, io.now());
    return readForTrigger(cluster.client, current, io.now(), historyIn);
  };
  const { object: before } = await carryOutIfAgreed(
    { ...cluster, name },
    call,
    io,
    readNewest,
    (seen) => runRequested(seen.object, wanted, io.now(), seen),
  );
  if (!(await warnIfUnheard(cluster, [before], io)))
    await tellWait(cluster, before, io, (seen) =>
      waitingTriggers(seen).some((one) => one.id === id) ? job : undefined,
    );
  if (!call.switches.has("wait")) return 0;
  return awaitResult(
    { ...cluster, name },
    { job, check: ({ object }) => refuseToWait(object, job, id) },
    io,
  );
}

const VARIABLE = /^([^=]+)=([^]*)$/;

export const trigger: CommandSpec = {
  example: "lockedcron trigger report --namespace team",
  details: `Starts one run now, also if the LockedCronJob is suspended. The scheduled times do not change. If another run is active, the new run waits for it. With concurrencyPolicy Replace, it stops the active run, unless a person has created that Job from the CronJob. With Allow, both run. Each request gets its own run, and a scheduled run that is due goes first. Up to 100 triggers can wait.\n\nIf the template names LOCKEDCRON_SCHEDULED_DATE and the job runs daily or less often, the run gets today's date. The command asks first if the run of that date is done, in doubt or still to come, also with --env or --args. ${ASKING_DETAILS} It does not ask with an --id that was used before.\n\nIn a CI step, use --wait, with the build's number as --id. A repeated step gets the same result while the history has it, if it may list Ledgers and Histories. While the job is suspended, an automatic retry waits, and so does the command.\n\nIn a fleet, it also waits for a run of another cluster. With --override or Replace, it may start in that cluster instead, unless it has variables or arguments. Then --wait names the cluster, and ends with exit code 1.`,
  operand: NAME,
  flags: [
    {
      name: "override",
      help: "Start the run at once, beside any run that is active. It still waits for its mutexes.",
    },
    {
      name: "env",
      value: "NAME=VALUE",
      help: "Set a variable in all containers of this run. May be repeated. spec.manualRuns must allow it. The value is visible in the object, so pass no secret.",
      many: true,
    },
    {
      name: "args",
      value: "ARG",
      help: "Replace the arguments of the first container. Write --args=ARG once for each. spec.manualRuns must allow it.",
      many: true,
    },
    WAIT,
    YES,
    ID,
    ...CLUSTER,
  ],
  problems: ({ lists: { env = [] } }) =>
    env
      .filter((text) => !VARIABLE.test(text))
      .map((text) => `--env: ${quote(text)} is not of the form NAME=VALUE.`),
  run: withCluster(startNow),
};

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
