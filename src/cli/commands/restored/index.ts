/** `lockedcron restored`: what a restore from a backup has left for a person to decide. */
import { randomUUID } from "node:crypto";
import { keyOf } from "../../../api/names.ts";
import { isTimeOfDay } from "../../../client/time/time-of-day.ts";
import { withReference } from "../../../domain/takeover/reference.ts";
import { Refusal } from "../../../domain/requests/change.ts";
import { dismissed } from "../../../client/requests/restored.ts";
import type { Records } from "../../../client/facts/records.ts";
import { needsReview, restoreStatus } from "../../../domain/restore/review.ts";
import { isKubeError, undefinedIfGone } from "../../../kube/errors.ts";
import {
  withCluster,
  ledgers,
  lockedCronJobs,
  type Cluster,
  type Named,
} from "../../cluster/cluster.ts";
import type { Mistake, Call, CommandSpec, ExitCode, Io } from "../../framework/command.ts";
import { absenceText, isMissing, presenceFor, workingReplicas } from "../../cluster/presence.ts";
import { notATime, rangeProblems, TIME_DETAILS } from "../span-flags.ts";
import { declareRestore } from "./declare.ts";
import { entryOf, reportText } from "./report.ts";
import {
  ALL_NAMESPACES,
  CLUSTER,
  NAME,
  NO_OPERATOR_NAMESPACE,
  ofOperator,
} from "../../framework/flags.ts";
import { carryOut } from "../../cluster/write.ts";
import { objectKey } from "../../../kube/resources.ts";
import { ownLedger } from "../../../client/cluster/ask.ts";
import { recordsOf } from "../../cluster/records.ts";
import { YES } from "../../cluster/consent.ts";
import { runForSeveral } from "../../cluster/several.ts";
import { START } from "./start.ts";

export const restored: CommandSpec = {
  example: "lockedcron restored --all-namespaces",
  details: `After a restore from a backup, the runs without a record are in doubt. They do not start by themselves. This command lists them, and what the backup lacked.

--start is lockedcron retry --unfinished for the listed runs, and for no others. It requests no run that was started since the restore, so you can repeat it. One call requests consecutive runs, and exits with 1 if a chosen run remains. When each run is done or confirmed, the alert ends, unless the backup had a problem. With --all-namespaces, it shows its plan and asks once. Without a terminal, it then needs --yes.

--declare is for administrators. Use it when the API server is back, and before the operator starts.

${TIME_DETAILS}`,
  operand: { ...NAME, optional: true },
  flags: [
    ALL_NAMESPACES,
    { name: "output", short: "o", value: "json", help: "Print the list as JSON.", oneOf: ["json"] },
    {
      name: "start",
      help: "Start runs of one job, chosen by --run, --from and --to, or --all. With --all-namespaces, start all listed runs of all jobs.",
    },
    {
      name: "run",
      selects: true,
      value: "TIME",
      help: "One scheduled time, its day, or its time of day.",
    },
    { name: "from", value: "TIME", help: "Scheduled time of the first run to start." },
    { name: "to", value: "TIME", help: "Scheduled time of the last run to start." },
    {
      name: "all",
      help: "With --start: all open runs of the job. With --dismiss: all jobs of the namespace.",
    },
    {
      name: "policy",
      value: "POLICY",
      help: "Forbid starts one run at a time, and only while no other run is active. Allow starts all at once.",
      oneOf: ["Forbid", "Allow"],
      fallback: "Forbid",
    },
    YES,
    { name: "dismiss", help: "Start nothing, and end the condition Restored and its alert." },
    { name: "declare", help: "Tell the operator that the whole cluster was restored." },
    ofOperator("Needed for --declare."),
    ...CLUSTER,
  ],
  problems: problemsOf,
  run: withCluster((cluster, call, io) => {
    if (call.switches.has("declare")) return declareRestore(cluster, call, io);
    if (call.switches.has("start")) return start(cluster, call, io);
    return call.switches.has("dismiss") ? dismiss(cluster, call, io) : list(cluster, call, io);
  }),
};

const read = (named: Named): Promise<Records> =>
  recordsOf(named, "restored needs the history, to see which runs were started");

const dismissOne = (named: Named, io: Io) => carryOut(named, io, () => read(named), dismissed);

async function start(cluster: Cluster, call: Call, io: Io): Promise<ExitCode> {
  const [name] = call.operands;
  if (name !== undefined) return START.run({ ...cluster, name }, call, io, randomUUID());
  const { open, unseen } = await search(cluster, call);
  warnOfUnseen(unseen, io);
  // Another job has only a problem to review, and would refuse.
  const jobs = open.filter(({ hasRuns }) => hasRuns);
  if (jobs.length > 0) return runForSeveral(START, cluster, call, io, jobs);
  io.error("No run is in doubt after a restore.\n");
  return 0;
}

/** A failure of one does not stop the others. */
async function dismiss(cluster: Cluster, call: Call, io: Io): Promise<ExitCode> {
  const [name] = call.operands;
  if (name !== undefined) {
    await dismissOne({ ...cluster, name }, io);
    return 0;
  }
  const { open } = await search(cluster, call);
  if (open.length === 0) io.error(nothingIn(cluster, call));
  let code: ExitCode = 0;
  for (const { namespace, name: job } of open) {
    try {
      await dismissOne({ ...cluster, namespace, name: job }, io);
    } catch (error) {
      if (!isKubeError(error) && !(error instanceof Refusal)) throw error;
      io.error(`${keyOf(namespace, job)}: ${error.message}\n`);
      code = 1;
    }
  }
  return code;
}

/** By the ledgers, because a status may be old. */
async function search({ client, ...cluster }: Cluster, { switches }: Call) {
  const namespace = switches.has("all-namespaces") ? undefined : cluster.namespace;
  const [{ items: objects }, { items: stored }] = await Promise.all([
    client.list(lockedCronJobs, { namespace, map: withReference }),
    client.list(ledgers, { namespace }),
  ]);
  const records = new Map(stored.map((one) => [objectKey(one), one]));
  const open: { namespace: string; name: string; hasRuns: boolean }[] = [];
  const unseen: string[] = [];
  for (const object of objects) {
    const ledger = ownLedger(object, records.get(objectKey(object)));
    const status = ledger && restoreStatus(object, ledger);
    const { namespace: place, name } = object.metadata;
    if (ledger === undefined) unseen.push(objectKey(object));
    else if (needsReview(status))
      open.push({ namespace: place, name, hasRuns: status.mayHaveRun !== undefined });
  }
  return { objects, open, unseen };
}

function warnOfUnseen(unseen: readonly string[], io: Io): void {
  if (unseen.length === 0) return;
  const more = unseen.length === 1 ? "" : ` and ${unseen.length - 1} more`;
  io.error(
    `Warning: the operator has no record of ${unseen[0]}${more} yet. This list may be incomplete.\n`,
  );
}

/** So many LockedCronJobs are read at the same time. */
const AT_ONCE = 10;

async function recordsIn(cluster: Cluster, call: Call, io: Io) {
  const [name] = call.operands;
  if (name !== undefined) {
    const records = await read({ ...cluster, name });
    return { objects: [records.object], found: [records] };
  }
  const { objects, open, unseen } = await search(cluster, call);
  warnOfUnseen(unseen, io);
  const found: (Records | undefined)[] = [];
  for (let i = 0; i < open.length; i += AT_ONCE) {
    const some = open
      .slice(i, i + AT_ONCE)
      .map(({ namespace, name: job }) => read({ ...cluster, namespace, name: job }));
    found.push(...(await Promise.all(some.map(undefinedIfGone))));
  }
  return { objects, found: found.filter((records) => records !== undefined) };
}

async function list(cluster: Cluster, call: Call, io: Io): Promise<ExitCode> {
  const { objects, found } = await recordsIn(cluster, call, io);
  const entries = found.flatMap((records) => entryOf(records) ?? []);
  if (call.values.output === "json") await io.out(`${JSON.stringify(entries, null, 2)}\n`);
  else if (entries.length > 0) await io.out(reportText(entries, objects));
  else io.error(nothingIn(cluster, call));
  // Only the operator recognises a restore.
  const working = await workingReplicas(cluster);
  const missing = objects.map((one) => presenceFor(one, working, io.now())).find(isMissing);
  if (missing !== undefined) io.error(absenceText(missing, "This list may be incomplete."));
  return 0;
}

function nothingIn({ namespace }: Cluster, { operands: [name], switches }: Call): string {
  const nothing = "No restore has left anything to review";
  if (name !== undefined) return `${nothing} for ${keyOf(namespace, name)}.\n`;
  return switches.has("all-namespaces")
    ? `${nothing}.\n`
    : `${nothing} in namespace ${namespace}. To search all namespaces, add -A.\n`;
}

const MODES = ["start", "dismiss", "declare"] as const;
type Mode = (typeof MODES)[number] | "list";

const WORKS_WITH: Readonly<Record<string, readonly Mode[]>> = {
  run: ["start"],
  from: ["start"],
  to: ["start"],
  policy: ["start"],
  yes: ["start"],
  all: ["start", "dismiss"],
  "operator-namespace": ["declare"],
  namespace: ["list", "start", "dismiss"],
  "all-namespaces": ["list", "start", "dismiss"],
  output: ["list"],
};

/** Only the first mistake: the others mostly follow from it. */
function problemsOf({ operands, values, switches }: Call, now: number): Mistake[] {
  const has = (flag: string): boolean => switches.has(flag) || values[flag] !== undefined;
  const modes = MODES.filter(has);
  const [mode = "list"] = modes;
  const hasName = operands.length > 0;
  const ways = [has("run"), has("from") || has("to"), has("all")].filter(Boolean).length;
  const mistakes = [
    modes.length > 1 && `--${modes.join(" and --")} do not go together. Keep one of them.`,
    mode === "declare" && !has("operator-namespace") && NO_OPERATOR_NAMESPACE,
    mode === "declare" && hasName && "--declare is for all jobs of the cluster. Remove the name.",
    ...Object.entries(WORKS_WITH).map(([flag, fits]) => {
      const text =
        mode === "list"
          ? `--${flag} works only with --${fits.join(" or --")}.`
          : `--${flag} does not work with --${mode}. Remove it.`;
      return has(flag) && !fits.includes(mode) && text;
    }),
    hasName &&
      has("all-namespaces") &&
      "NAME and --all-namespaces do not go together. Use -n for its namespace.",
    mode === "start" &&
      !hasName &&
      !has("all-namespaces") &&
      "NAME is missing. Or add --all-namespaces.",
    mode === "start" &&
      !hasName &&
      (has("run") || has("from") || has("to")) &&
      "--all-namespaces starts all listed runs. To choose runs, name one job.",
    mode === "start" &&
      hasName &&
      ways !== 1 &&
      "Choose the runs in one way: --run TIME, or --from TIME --to TIME, or --all.",
    mode === "dismiss" && !hasName && !has("all") && "NAME is missing. Or add --all.",
    mode === "dismiss" &&
      hasName &&
      has("all") &&
      "NAME and --all do not go together. Keep one of them.",
    !isTimeOfDay(values.run ?? "") && notATime("run", values.run, now),
    ...rangeProblems(values, now),
  ];
  return mistakes.filter(Boolean).slice(0, 1);
}
