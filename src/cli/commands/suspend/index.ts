/** `lockedcron suspend` and `lockedcron resume`: for some LockedCronJobs by their spec, for the whole cluster by a switch. */
import { randomUUID } from "node:crypto";
import type { LockedCronJob } from "../../../api/types.ts";
import { timeZoneOf } from "../../../client/time/local.ts";
import { Refusal, refusalOf, type PartialChange } from "../../../domain/requests/change.ts";
import {
  isNote,
  NOTE_FORM,
  resumed,
  suspended,
  suspensionEnd,
} from "../../../client/requests/suspend.ts";
import { stillRunning } from "../../../client/advice/fleet.ts";
import { isTemplate } from "../../../domain/ledger/scheduled-runs.ts";
import { isStopped } from "../../../domain/suspend/pause.ts";
import type { Suspension } from "../../../domain/suspend/suspension.ts";
import { isKubeError } from "../../../kube/errors.ts";
import { readCurrent, refuseBesideCronJob } from "../../../client/cluster/ask.ts";
import { withCluster, lockedCronJobs, type Cluster } from "../../cluster/cluster.ts";
import {
  quote,
  type Mistake,
  type Call,
  type CommandSpec,
  type ExitCode,
  type Flag,
  type Io,
} from "../../framework/command.ts";
import { TIME_DETAILS } from "../span-flags.ts";
import { pauseCluster, resumeCluster } from "./pause.ts";
import { warnIfUnheard } from "../../cluster/presence.ts";
import { readSurroundings } from "../../cluster/surroundings.ts";
import { writeAsked } from "../../cluster/write.ts";
import {
  ALL_NAMESPACES,
  CLUSTER,
  NAME,
  NO_OPERATOR_NAMESPACE,
  ofOperator,
  SELECTOR,
} from "../../framework/flags.ts";
import { objectKey } from "../../../kube/resources.ts";

/** Which LockedCronJobs to suspend or to resume, when they have no names. */
const MANY: readonly Flag[] = [
  { name: "all", help: "All LockedCronJobs of the namespace." },
  SELECTOR,
  { ...ALL_NAMESPACES, help: "With --all or --selector: look in all namespaces." },
];

/** The switch for the whole cluster. */
const SWITCH: readonly Flag[] = [
  {
    name: "cluster",
    help: "Act on the whole cluster. Only its administrators may do so.",
  },
  ofOperator("Needed for --cluster."),
];

export const suspend: CommandSpec = {
  example: "lockedcron suspend report nightly --namespace team --until 2h",
  details: `Starts no new runs. Active runs continue. The command says what starts on resume. A job that is already suspended for longer stays as it is.

The suspension survives a deploy, unless the manifest says suspend: false. Then the command warns, and --until still works.

With --cluster, no run of the whole cluster starts, whatever its LockedCronJob says. This also holds for runs that you request.

In a fleet, only this cluster stops. The command names the clusters that continue.

${TIME_DETAILS}`,
  operand: { ...NAME, many: true, optional: true },
  flags: [
    {
      name: "until",
      value: "TIME",
      help: "Resume by itself at a time, at the end of a day or a month, or after 30m, 2h or 3d. With --cluster, a time needs an offset.",
    },
    { name: "note", value: "TEXT", help: "Say why. list and status show it." },
    ...MANY,
    ...SWITCH,
    ...CLUSTER,
  ],
  problems: (call, now) => [...selectionProblems(call), ...whyProblems(call, now)],
  run: withCluster((cluster, call, io) => {
    const [{ note, until }, now] = [call.values, io.now()];
    const wantedIn = (timeZone?: string): Suspension => ({
      until: until === undefined ? Infinity : suspensionEnd("--until", until, { timeZone, now }),
      ...(note && { note }),
    });
    if (call.switches.has("cluster")) return pauseCluster(cluster, call, io, wantedIn());
    return changeEach(cluster, call, io, "suspend", async (object) =>
      suspended(
        await readCurrent(cluster.client, object, io.now()),
        wantedIn(timeZoneOf(object)),
        io.now(),
        await readSurroundings(cluster.client, object),
      ),
    );
  }),
};

export const resume: CommandSpec = {
  example: "lockedcron resume report nightly --namespace team",
  details: `Starts runs again after a suspension, or after the failures of spec.pauseAfterFailures. spec.onResume decides what happens to the runs in between. Without --note, the exit code is 1 if a job stays suspended, because its CronJob is or because it was moved back.

With --cluster, the whole cluster continues. LockedCronJobs that are suspended stay so.`,
  operand: { ...NAME, many: true, optional: true },
  flags: [
    {
      name: "note",
      selects: true,
      value: "TEXT",
      help: "Resume only what was suspended with this note.",
    },
    ...MANY,
    ...SWITCH,
    ...CLUSTER,
  ],
  problems: (call) => [
    ...selectionProblems(call),
    call.switches.has("cluster") &&
      call.values.note !== undefined &&
      "--note does not work with --cluster. Remove it.",
  ],
  run: withCluster((cluster, call, io) => {
    if (call.switches.has("cluster")) return resumeCluster(cluster, call, io);
    const { note } = call.values;
    return changeEach(cluster, call, io, "resume", async (object) => {
      const isHeld = isStopped(object, object.status, io.now());
      const around = isHeld ? await readSurroundings(cluster.client, object) : {};
      const change = resumed(object, { note, id: randomUUID() }, io.now(), around);
      if (change.body !== undefined) await refuseBesideCronJob(cluster.client, object);
      return change;
    });
  }),
};

function selectionProblems({ operands, values, switches }: Call): Mistake[] {
  const [all, cluster] = [switches.has("all"), switches.has("cluster")];
  const bySelector = values.selector !== undefined;
  const ways = [
    operands.length > 0 && "NAME",
    all && "--all",
    bySelector && "--selector",
    cluster && "--cluster",
  ].filter(Boolean);
  const inNamespace = values["operator-namespace"] !== undefined;
  return [
    ways.length === 0 && "NAME is missing. Or add --all, --selector or --cluster.",
    ways.length > 1 && `${ways.join(" and ")} do not go together. Keep one of them.`,
    switches.has("all-namespaces") &&
      !all &&
      !bySelector &&
      "--all-namespaces works only with --all or --selector.",
    cluster && !inNamespace && NO_OPERATOR_NAMESPACE,
    !cluster && inNamespace && "--operator-namespace works only with --cluster.",
  ];
}

function whyProblems({ values: { until, note = "" } }: Call, now: number): Mistake[] {
  // What has passed in the last zone of the world has passed in the zone of each job.
  const clock = { timeZone: "Etc/GMT+12", now };
  return [
    until !== undefined && (refusalOf(() => suspensionEnd("--until", until, clock)) ?? false),
    !isNote(note) && `--note: ${NOTE_FORM}.`,
  ];
}

const EVERYWHERE =
  "To stop all runs, repeat the command with --context for each cluster, or set suspend: true in git.";

/** A failure of one does not stop the others. */
async function changeEach(
  cluster: Cluster,
  { operands, switches, values: { selector, note } }: Call,
  io: Io,
  command: "suspend" | "resume",
  changeOf: (object: LockedCronJob) => PartialChange | Promise<PartialChange>,
): Promise<ExitCode> {
  const { client, namespace } = cluster;
  const isNamed = operands.length > 0;
  const within = switches.has("all-namespaces") ? undefined : namespace;
  const selection = { namespace: within, labelSelector: selector };
  const found = isNamed
    ? [...new Set(operands)].map((name) => () => client.get(lockedCronJobs, { namespace, name }))
    : (await client.list(lockedCronJobs, selection)).items.map((item) => () => item);
  const written: LockedCronJob[] = [];
  const done: LockedCronJob[] = [];
  let failed = 0;
  for (const read of found) {
    try {
      const object = await read();
      const change = await changeOf(object);
      const { text, body } = change;
      // A CronJob that only serves as a template is meant to stay suspended.
      const fallsShort = change.fallsShort === true && (isNamed || !isTemplate(object));
      if (isNamed || body !== undefined) await writeAsked(client, object, body, io);
      if (fallsShort) failed++;
      else if (body !== undefined) written.push(object);
      done.push(object);
      if (isNamed || body !== undefined || fallsShort)
        await io.out(`${objectKey(object)}: ${text}\n`);
    } catch (error) {
      const isAnswer = isKubeError(error) && error.status >= 400;
      if (!(error instanceof Refusal) && !isAnswer) throw error;
      io.error(`lockedcron ${command}: ${error.message}\n`);
      failed++;
    }
  }
  const changed = written.length;
  // Without an operator, what is suspended does not start either.
  if (command === "resume") await warnIfUnheard(cluster, written, io);
  if (found.length === 0) {
    const which = selector === undefined ? "" : ` with ${selector}`;
    const place = within === undefined ? "" : ` in namespace ${namespace}`;
    io.error(`No LockedCronJobs found${which}${place}.\n`);
    return 1;
  }
  if (!isNamed && command === "resume" && note !== undefined && changed + failed === 0) {
    io.error(`No suspended LockedCronJob has the note ${quote(note)}.\n`);
    return 1;
  }
  if (!isNamed) {
    const rest = failed === 0 ? "" : `; ${failed} failed`;
    const [what, before] =
      command === "suspend"
        ? ["Suspended", "Each is suspended already."]
        : ["Resumed", "There is nothing to resume."];
    const why = changed + failed === 0 ? `. ${before}` : "";
    await io.out(`${what}: ${changed} of ${found.length}${rest}${why}\n`);
  }
  const elsewhere = command === "suspend" ? stillRunning(done) : undefined;
  if (elsewhere !== undefined) io.error(`${elsewhere} ${EVERYWHERE}\n`);
  return failed > 0 ? 1 : 0;
}
