/**
 * `lockedcron migrate`: CronJobs in use become LockedCronJobs, or the other way round. No run starts twice. Each step
 * looks at the cluster again, so that the command can be stopped and repeated.
 */
import { Refusal } from "../../../domain/requests/change.ts";
import { refuseOlderReplicas } from "../../../client/requests/older-operator.ts";
import { withCluster } from "../../cluster/cluster.ts";
import { workingReplicas } from "../../cluster/presence.ts";
import type { Call, CommandSpec, ExitCode, Mistake } from "../../framework/command.ts";
import { RETRY_LINE } from "../convert/retries.ts";
import { printManifests } from "./manifests.ts";
import { moveMany, showMany } from "./many.ts";
import { checkAll, planOf, type Way } from "./plan.ts";
import { risksOf } from "./risks.ts";
import { select, type Subject } from "./select.ts";
import type { Move, Step } from "./state.ts";
import { ALL_NAMESPACES, CLUSTER, SELECTOR } from "../../framework/flags.ts";

export const migrate: CommandSpec = {
  example: "lockedcron migrate --all --namespace team --dry-run",
  details: `Creates a LockedCronJob with the name of the CronJob, which continues after the last run of the CronJob. No run starts twice. If the API server refuses a dry run of the Job, the command fails and the CronJob continues. So it does if the CronJob has no timeZone, and its last run does not fit its schedule in UTC. If the command is cut short, one of the two goes on, and you can repeat it.

By reference, the LockedCronJob only names the CronJob. Helm and other tools keep changing the CronJob. By copy, the LockedCronJob gets the schedule and the Job template, and the CronJob stays, suspended. No run starts while the command is copying.

If the template relies on Kubernetes' six retries, a new LockedCronJob gets ${RETRY_LINE} in their place, unless the template names its date or period. A LockedCronJob that exists gets none. Each dry run names the retry that is written, or the retries that are lost.

With --back, the CronJob continues after the last run of the LockedCronJob. A LockedCronJob with cronJobRef is deleted with its history, so export that first. A copy stays, suspended, and you need permission to patch cronjobs/status. lock.atMostSeconds becomes activeDeadlineSeconds. If the template names a LOCKEDCRON_ variable, runs are open, or a skip waits, the command needs --yes.

With --all, --all-namespaces or --selector, a failure does not stop the others, and the exit code is 1.`,
  operand: { value: "NAME", optional: true },
  flags: [
    {
      name: "by",
      value: "WAY",
      help: "Refer to the CronJob, or copy it.",
      oneOf: ["reference", "copy"],
      fallback: "reference if a tool such as Helm owns the CronJob, and otherwise copy",
    },
    { name: "back", help: "Move from the LockedCronJob to the CronJob." },
    {
      name: "yes",
      short: "y",
      help: "With --back: accept the loss of LOCKEDCRON_ variables, open runs and skips.",
    },
    { name: "all", help: "All of the namespace." },
    { ...ALL_NAMESPACES, help: "All of all namespaces." },
    SELECTOR,
    {
      name: "dry-run",
      help: "Show the steps, or a table of many, and change nothing. It needs no operator.",
    },
    {
      name: "output",
      short: "o",
      value: "yaml",
      help: "With --dry-run: print the manifests of the LockedCronJobs.",
      oneOf: ["yaml"],
    },
    ...CLUSTER,
  ],
  problems,
  run: withCluster(async (cluster, { operands: [name], values, switches }, io) => {
    const { client } = cluster;
    const [isBack, isTrial] = [switches.has("back"), switches.has("dry-run")];
    const namespace = switches.has("all-namespaces") ? undefined : cluster.namespace;
    const { selector: labelSelector } = values;
    const wish = {
      isBack,
      by: values.by as Way | undefined,
      isConfirmed: switches.has("yes"),
    };
    const found = await select(client, { namespace, name, labelSelector, isBack, isTrial });
    const [first] = found.subjects;
    if (first === undefined) {
      const which = labelSelector === undefined ? "" : ` with ${labelSelector}`;
      const place = namespace === undefined ? "" : ` in namespace ${namespace}`;
      io.error(`No ${isBack ? "LockedCronJobs" : "CronJobs"} found${which}${place}.\n`);
      return 0;
    }
    if (values.output !== undefined) return printManifests(client, found.subjects, wish, io);
    if (!isTrial) refuseOlderReplicas(await workingReplicas(cluster), namespace);
    if (name === undefined) return (isTrial ? showMany : moveMany)(cluster, found, wish, io);
    const move = { ...cluster, name, io };
    const steps = await planOf(move, first, wish);
    if (!isTrial) return moveOne(move, steps, nothingText(first));
    const risks = risksOf(first, io.now());
    if (risks.length > 0) await io.out(`At risk today: ${risks.join(", ")}.\n`);
    for (const [i, step] of steps.entries()) await io.out(textOf(step, i));
    if (steps.length === 0) await io.out(nothingText(first));
    if (found.isInstalled) {
      await checkAll(steps).catch((error: unknown) => {
        // People who may only read can still see what a move to a LockedCronJob would do.
        if (isBack || !(error instanceof Refusal)) throw error;
        io.error(`Warning: ${error.message}.\n`);
      });
    }
    for (const { trial } of steps) await trial?.();
    await io.out("Nothing was changed, because of --dry-run.\n");
    return 0;
  }),
};

/** Without a LockedCronJob, nothing tells whether there has ever been a move. */
const nothingText = ({ name, locked }: Subject): string =>
  locked === undefined
    ? `Nothing to move: ${name} is a CronJob already, and has no LockedCronJob.\n`
    : `${name} has been moved already.\n`;

async function moveOne({ io }: Move, steps: readonly Step[], ifNone: string): Promise<ExitCode> {
  await checkAll(steps);
  for (const [i, step] of steps.entries()) {
    await io.out(textOf(step, i));
    await step.act();
  }
  await io.out(steps.length === 0 ? ifNone : "Done.\n");
  return 0;
}

function textOf({ text, notes = [] }: Step, index: number): string {
  return [`${index + 1}. ${text}\n`, ...notes.map((note) => `   ${note}\n`)].join("");
}

function problems({ operands, values, switches }: Call): Mistake[] {
  const many = ["all", "all-namespaces", "selector"].find(
    (flag) => switches.has(flag) || flag in values,
  );
  const isBack = switches.has("back");
  const prints = values.output !== undefined;
  return [
    operands.length === 0 &&
      !many &&
      "NAME is missing. Or add --all, --all-namespaces or --selector.",
    operands.length > 0 &&
      many !== undefined &&
      `NAME and --${many} do not go together. Keep one of them.`,
    isBack &&
      values.by !== undefined &&
      "--by does not work with --back, which goes back the way that it finds. Remove --by.",
    !isBack && switches.has("yes") && "--yes works only with --back. Remove it.",
    prints &&
      isBack &&
      "--output does not work with --back. For the manifest of a CronJob, use lockedcron convert --to cronjob.",
    prints && !isBack && !switches.has("dry-run") && "--output works only with --dry-run. Add it.",
  ];
}
