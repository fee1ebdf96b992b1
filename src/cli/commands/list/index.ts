/** `lockedcron list`: every LockedCronJob with what it does now and next. */
import { awaitsBooks } from "../../../domain/restore/renamed.ts";
import { GROUP, keyOf, KIND } from "../../../api/names.ts";
import { ProblemReason } from "../../../api/problem-reasons.ts";
import { Reason } from "../../../api/reasons.ts";
import type { LockedCronJob } from "../../../api/types.ts";
import { conditionOf } from "../../../domain/objects/conditions.ts";
import { isPaused } from "../../../domain/suspend/pause.ts";
import { blocksOf } from "../../../domain/job/pods.ts";
import { scheduleSpecOf } from "../../../client/facts/schedule.ts";
import { namesOf } from "../../../client/advice/repairs.ts";
import type { Blocker } from "../../../client/facts/blockers.ts";
import { allBlockers } from "../../../client/view/held-up.ts";
import { problemOf, blockIn } from "../../../client/view/problem.ts";
import { suspensionOf } from "../../../domain/suspend/suspension.ts";
import { ago, span } from "../../../base/text.ts";
import { activeIn, goesOnElsewhere, standsBack, withoutUs } from "../../../client/advice/fleet.ts";
import { imagesOf, withReference } from "../../../domain/takeover/reference.ts";
import { readStarts } from "../../../client/cluster/ask.ts";
import { withCluster, scheduleText, table, type Cluster } from "../../cluster/cluster.ts";
import { type Call, type CommandSpec, type ExitCode, type Io } from "../../framework/command.ts";
import { listSelected } from "../../cluster/selection.ts";
import { clusterPauseOf, ownPauses } from "../../../client/facts/pauses.ts";
import { spanAndWhy } from "../../../client/view/pauses.ts";
import type { Left } from "../../cluster/deleted.ts";
import { deletedProblems, deletedText } from "./deleted.ts";
import { keptForRow } from "./kept.ts";
import { objectList, printedOf } from "./object-list.ts";
import { uncoveredText } from "./uncovered.ts";
import { findBlocks } from "../../cluster/pods.ts";
import { absenceText, isMissing, presenceFor, workingReplicas } from "../../cluster/presence.ts";
import { ALL_NAMESPACES, CLUSTER, SELECTOR } from "../../framework/flags.ts";
import { lastDueTime } from "../../../client/facts/moved.ts";
import { forecastOf, forecastText, type Forecast } from "../../../client/forecast/forecast.ts";
import { objectKey } from "../../../kube/resources.ts";

export const list: CommandSpec = {
  example: "lockedcron list --all-namespaces",
  details: `Shows what is active, when the next run starts, and whether something is wrong. PROBLEM names what is wrong. A note below the table names the CronJobs that are not taken over. With --problems, the table also has each job that was deleted with a deadline or with open runs, for a day.

With -o wide, it also shows the whole schedule, the concurrency policy, the last success and the images. With json, yaml or name, it prints what kubectl get prints.`,
  flags: [
    { ...ALL_NAMESPACES, help: "List those of all namespaces." },
    { ...SELECTOR, help: "List only those that have these labels, such as team=billing." },
    { name: "problems", help: "List only those that have a problem." },
    {
      name: "output",
      short: "o",
      value: "FORMAT",
      help: "Print more columns, the objects, or only their names.",
      oneOf: ["wide", "json", "yaml", "name"],
    },
    ...CLUSTER,
  ],
  run: withCluster(showList),
};

async function showList(cluster: Cluster, call: Call, io: Io): Promise<ExitCode> {
  const {
    switches,
    values: { selector, output },
  } = call;
  const { client, namespace } = cluster;
  const all = switches.has("all-namespaces");
  const within = all ? undefined : namespace;
  const [{ items, printed }, found, working] = await Promise.all([
    readJobs(cluster, call),
    findBlocks(client, within),
    workingReplicas(cluster),
  ]);
  const blocks = blocksOf(found);
  const current = await readStarts(client, items, io.now());
  const seen = new Map(
    items.map((one) => [objectKey(one), { object: withReference(current(one)) }]),
  );
  const listed = [...seen.values()].map(({ object: item }) => {
    const presence = presenceFor(item, working, io.now());
    const block = blockIn(item, blocks);
    const named = (name: string) => seen.get(keyOf(item.metadata.namespace, name));
    const next = forecastOf({ object: item }, io.now(), named);
    const blockers = allBlockers({ object: item, now: io.now(), named });
    return {
      item,
      next,
      blockers,
      presence,
      problem: problemOf(item, io.now(), block, presence),
    };
  });
  const shown = listed
    .filter(({ problem }) => !switches.has("problems") || problem !== undefined)
    .toSorted(soonestFirst);
  const deleted = switches.has("problems")
    ? await deletedProblems(cluster, call, items, io.now())
    : [];
  const rows = [...shown, ...deleted.map(rowOfDeleted)];
  if (output === "json" || output === "yaml") {
    const objects = shown.flatMap(({ item }) => printed.get(objectKey(item)) ?? []);
    for (const text of objectList(objects, output)) if (!(await io.out(text))) break;
  } else if (output === "name") await io.out(shown.map(nameOf).join(""));
  else if (rows.length > 0) await io.out(rowsOf(rows, call, io.now()));
  else io.error(whyNone(call, namespace, items.length));
  for (const one of deleted) io.error(deletedText(one, io.now()));
  const alone = listed.filter(({ presence }) => isMissing(presence));
  const [first] = alone;
  if (first !== undefined) {
    const where = all ? alone.map(({ item }) => item) : [];
    io.error(absenceText(first.presence, "This list may be old.", where));
  }
  const isOverview = (output ?? "wide") === "wide" && !switches.has("problems");
  const uncovered =
    isOverview && (await uncoveredText(client, { namespace: within, labelSelector: selector }));
  if (uncovered) io.error(uncovered);
  return 0;
}

/** A page is in memory as bytes, as text and as objects at once. A smaller one saves little, and each costs a round trip. */
const PAGE_SIZE = 100;

interface Jobs {
  items: LockedCronJob[];
  /** By `objectKey`, as the API server has them. Empty unless the call asks for JSON or YAML. */
  printed: Map<string, string>;
}

async function readJobs(cluster: Cluster, call: Call): Promise<Jobs> {
  const isPrinted = call.values.output === "json" || call.values.output === "yaml";
  const printed = new Map<string, string>();
  const map = (object: LockedCronJob): LockedCronJob => {
    if (isPrinted) printed.set(objectKey(object), printedOf(object));
    return keptForRow(object);
  };
  return { items: await listSelected(cluster, call, { map, pageSize: PAGE_SIZE }), printed };
}

interface Listed {
  /** What the table shows. */
  item: LockedCronJob;
  next: Forecast | undefined;
  blockers: readonly Blocker[];
  problem: string | undefined;
}

const rowOfDeleted = ({ object }: Left): Listed => ({
  item: object,
  next: undefined,
  blockers: [],
  problem: ProblemReason.Deleted,
});

function whyNone(
  { switches, values: { selector } }: Call,
  namespace: string,
  count: number,
): string {
  const which = selector === undefined ? "" : ` with ${selector}`;
  if (count > 0) return `No LockedCronJob${which} has a problem.\n`;
  const place = switches.has("all-namespaces")
    ? "."
    : ` in namespace ${namespace}. To search all namespaces, add -A.`;
  return `No LockedCronJobs${which} found${place}\n`;
}

const nameOf = ({ item }: Listed): string =>
  `${KIND.toLowerCase()}.${GROUP}/${item.metadata.name}\n`;

const soonestFirst = (a: Listed, b: Listed): number =>
  (a.next?.at ?? Infinity) - (b.next?.at ?? Infinity) ||
  a.item.metadata.name.localeCompare(b.item.metadata.name);

/** A column that says the same in each row is left out, so that the rows fit on a screen. */
function rowsOf(listed: readonly Listed[], { switches, values }: Call, now: number): string {
  const isWide = values.output === "wide";
  const hasZones = listed.some(({ item }) => zoneOf(item) !== "UTC");
  const hasNotes = listed.some((one) => noteOf(one, now) !== "");
  const columns: [head: string, isShown: boolean, cellOf: (one: Listed) => string][] = [
    ["NAMESPACE", switches.has("all-namespaces"), ({ item }) => item.metadata.namespace],
    ["NAME", true, ({ item }) => item.metadata.name],
    [
      "SCHEDULE",
      true,
      ({ item }) => (isWide ? scheduleText(item) : short(scheduleText(item))) || "-",
    ],
    ["TIMEZONE", isWide || hasZones, ({ item }) => zoneOf(item)],
    ["ACTIVE", true, ({ item }) => String(item.status?.activeCount ?? 0)],
    ["LAST", true, ({ item }) => ago(lastDueTime(item), now)],
    ["NEXT", true, (one) => nextOf(one, now)],
    ["PROBLEM", true, ({ problem = "-" }) => problem],
    ["POLICY", isWide, ({ item }) => item.spec.concurrencyPolicy ?? "Forbid"],
    ["SUCCEEDED", isWide, ({ item }) => ago(item.status?.lastSuccessfulTime, now)],
    ["IMAGES", isWide, ({ item }) => imagesOf(item) || "-"],
    ["NOTE", hasNotes, (one) => noteOf(one, now)],
  ];
  const shown = columns.filter(([, isShown]) => isShown);
  const rows = listed.map((one) => shown.map(([, , cellOf]) => cellOf(one)));
  return table([shown.map(([head]) => head), ...rows]);
}

/** One long schedule would make all rows too wide. `lockedcron status` shows all of it. */
const short = (schedule: string): string =>
  schedule.length > 40 ? `${schedule.slice(0, 39)}…` : schedule;

function noteOf({ item, next, blockers }: Listed, now: number): string {
  const suspension = suspensionOf(item, now);
  const other = activeIn(item);
  const { kind, name } = next?.waitsFor ?? {};
  const isExplained = suspension
    ? next?.at !== undefined && !goesOnElsewhere(item)
    : kind === "Retry" || kind === "ClusterResume" || (kind === "Resume" && name !== undefined);
  const isNamed = isExplained && kind === "Retry" && namesOf(blockers) === name;
  return [
    ...pauseNotes(item, now),
    suspension && goesOnElsewhere(item) && withoutUs(item),
    awaitsBooks(item) && conditionOf(item, "Ready")?.message,
    other && `active in cluster ${other}`,
    ...(item.status?.waiting ?? []).map(({ reason, on, until }) => {
      if (reason === Reason.RetryDelay) return `automatic retry ${ago(until, now)}`;
      return on.kind === "Semaphore" || reason === Reason.UpstreamPending
        ? `waits for ${on.name}`
        : undefined;
    }),
    isExplained && `next run ${forecastText(next, now)}`,
    blockers.length > 0 && !isNamed && `repair ${namesOf(blockers)} first`,
  ]
    .filter(Boolean)
    .join("; ");
}

/** NEXT says "suspended" already, so the only pause of a job needs no word of its own. */
function pauseNotes(object: LockedCronJob, now: number): string[] {
  const [pauses, cluster] = [ownPauses({ object }, now), clusterPauseOf(object, now)];
  const notes = pauses.map((pause) => {
    const lead = pauses.length === 1 && pause.from <= now ? "" : "suspended";
    return (lead + spanAndWhy(object, pause, now)).trim();
  });
  return cluster ? [...notes, `cluster paused${spanAndWhy(object, cluster, now)}`] : notes;
}

function nextOf({ item, next }: Listed, now: number): string {
  if (suspensionOf(item, now) !== undefined) return "suspended";
  if (isPaused(item.spec, item.status)) return "paused";
  if (awaitsBooks(item)) return "waiting";
  const [ready, schedule] = ["Ready", "ScheduleValid"].map(
    (type) => conditionOf(item, type)?.reason,
  );
  if (ready === Reason.NeverFires || ready === Reason.UpstreamRetired) return "never";
  if (ready === Reason.OnRequest || schedule === Reason.OnRequest) return "on request";
  if (standsBack(item) !== undefined) return "not here";
  if (next === undefined) return "-";
  if (next.at === undefined) return "blocked";
  if (next.at > now) return `in ${span(next.at - now)}`;
  return next.waitsFor === undefined ? `${span(now - next.at)} ago` : "waiting";
}

const zoneOf = (item: LockedCronJob): string => scheduleSpecOf(item).timeZone ?? "UTC";
