/** `lockedcron suspend` and `lockedcron resume`: their flags, for some LockedCronJobs or for the whole cluster. */
import { isNote, NOTE_FORM } from "../../../client/requests/suspend.ts";
import { readWindow } from "../../../client/time/window.ts";
import { refusalOf } from "../../../domain/requests/change.ts";
import { withCluster } from "../../cluster/cluster.ts";
import { NAMES } from "../../cluster/selection.ts";
import type { Mistake, Call, CommandSpec, Flag } from "../../framework/command.ts";
import {
  ALL_NAMESPACES,
  CLUSTER,
  NO_OPERATOR_NAMESPACE,
  ofOperator,
  SELECTOR,
} from "../../framework/flags.ts";
import { TIME_DETAILS } from "../span-flags.ts";
import { pauseCluster, resumeCluster } from "./cluster.ts";
import { resumeJobs, suspendJobs } from "./jobs.ts";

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

const DRY_RUN: Flag = { name: "dry-run", help: "Say what would change, and change nothing." };

export const suspend: CommandSpec = {
  example: "lockedcron suspend report nightly --namespace team --until 2h",
  details: `Starts no scheduled runs. Active runs continue, and triggers, retries and backfills still start. The command says what starts on resume.

A job can have up to 20 pauses, and runs when none holds. Each has a note and the name of its person. It is not in the spec, so it survives a deploy, a re-creation and a restore. A pause with the same note that already covers the time stays as it is. Without a note, a planned pause and one that holds now never replace each other.

With --cluster, no run of the whole cluster starts, whatever its LockedCronJob says. This also holds for runs that you request.

In a fleet, only this cluster stops. The command names the clusters that continue.

${TIME_DETAILS} A time of day, such as 01:00, is the next such time, unless its window has begun.`,
  operand: NAMES,
  flags: [
    {
      name: "from",
      selects: true,
      value: "TIME",
      help: "Begin at a time, or after 30m, 2h or 3d.",
      fallback: "at once",
    },
    {
      name: "until",
      value: "TIME",
      help: "Resume by itself at a time, at the end of a day or a month, or 30m, 2h or 3d after the beginning. With --cluster, a time needs an offset.",
    },
    {
      name: "note",
      value: "TEXT",
      help: "Say why. list and status show it, and resume chooses by it.",
    },
    {
      name: "wait",
      help: "Wait until the pause holds, and no run is active or about to start. The exit code is 1 if the pause ends before, or another cluster of a fleet can start the job.",
    },
    DRY_RUN,
    ...MANY,
    ...SWITCH,
    ...CLUSTER,
  ],
  problems: (call, now) => [...selectionProblems(call), ...pauseProblems(call, now)],
  run: withCluster((cluster, call, io) => {
    if (!call.switches.has("cluster")) return suspendJobs(cluster, call, io);
    const { until } = readWindow(call.values, { timeZone: undefined, now: io.now() });
    return pauseCluster(cluster, call, io, {
      until,
      ...(call.values.note && { note: call.values.note }),
    });
  }),
};

export const resume: CommandSpec = {
  example: "lockedcron resume report nightly --namespace team",
  details: `With a name, it ends the pause of that job: one that suspend has set or planned, the one in its spec, or the one after the failures of spec.pauseAfterFailures. If the job has several, it lists them and needs --note. A planned pause without a note ends only if no other without one holds now. Without --note, the exit code is 1 if a job stays suspended, because its CronJob is or because it was moved back.

With --all or --selector, it ends only what suspend has begun with one of these two flags, and with the same note or with none. It names the jobs that stay paused, and exits with 1 if it finds such jobs and no pause to end.

spec.onResume decides what happens to the runs in between.

With --cluster, the whole cluster continues. LockedCronJobs that are suspended stay so.`,
  operand: NAMES,
  flags: [
    {
      name: "note",
      value: "TEXT",
      help: "End only the pauses with this note. An empty one chooses those without a note.",
    },
    DRY_RUN,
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
  run: withCluster((cluster, call, io) =>
    (call.switches.has("cluster") ? resumeCluster : resumeJobs)(cluster, call, io),
  ),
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

function pauseProblems({ values, switches }: Call, now: number): Mistake[] {
  // What is wrong in the last and in the first zone of the world is wrong in the zone of each job.
  const [inLast, inFirst] = ["Etc/GMT+12", "Etc/GMT-14"].map((timeZone) =>
    refusalOf(() => readWindow(values, { timeZone, now })),
  );
  const ofJobs = values.from === undefined ? switches.has("wait") && "--wait" : "--from";
  return [
    inFirst !== undefined && (inLast ?? false),
    !isNote(values.note ?? "") && `--note: ${NOTE_FORM}.`,
    switches.has("cluster") &&
      ofJobs &&
      `${ofJobs} does not work with --cluster. Use --all --all-namespaces instead.`,
    switches.has("wait") &&
      switches.has("dry-run") &&
      "--wait does not go with --dry-run, which changes nothing. Remove one.",
  ];
}
