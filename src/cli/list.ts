/** `lockedcron list`: every LockedCronJob with what it does now and next. */
import { keyOf } from "../api/names.ts";
import { Reason } from "../api/reasons.ts";
import type { LockedCronJob } from "../api/types.ts";
import { conditionOf } from "../domain/condition-of.ts";
import { isPaused } from "../domain/pause.ts";
import { blocksOf } from "../domain/view/pods.ts";
import { problemOf } from "../domain/view/problem.ts";
import { suspensionOf, untilAndWhy } from "../domain/suspension.ts";
import { ago } from "../domain/text.ts";
import { activeIn, goesOnElsewhere, standsBack, withoutUs } from "../domain/view/fleet.ts";
import { clusterCommand, lockedCronJobs, scheduleText, table } from "./cluster.ts";
import { findBlocks } from "./pods.ts";
import { absenceText, isMissing, presenceFor, workingReplicas } from "./presence.ts";

export const list = clusterCommand(async (cluster, { switches }, io) => {
  const { client, namespace } = cluster;
  const all = switches.has("all-namespaces");
  const within = all ? undefined : namespace;
  const [{ items }, found, working] = await Promise.all([
    client.list(lockedCronJobs, { namespace: within }),
    findBlocks(client, within),
    workingReplicas(cluster),
  ]);
  const blocks = blocksOf(found);
  const listed = items.map((item) => {
    const presence = presenceFor(item, working, io.now());
    const block = item.status?.active
      ?.map(({ name }) => blocks.get(keyOf(item.metadata.namespace, name)))
      .find((reason) => reason !== undefined);
    return { item, presence, problem: problemOf(item, io.now(), block, presence) };
  });
  const shown = listed
    .filter(({ problem }) => !switches.has("problems") || problem !== undefined)
    .filter(
      ({ item }) => !switches.has("not-ready") || conditionOf(item, "Ready")?.status !== "True",
    )
    .toSorted((a, b) => soonestFirst(a.item, b.item));
  if (shown.length > 0) {
    await io.out(rowsOf(shown, all, io.now()));
  } else if (items.length > 0) {
    io.error(
      switches.has("not-ready")
        ? "All LockedCronJobs are ready.\n"
        : "No LockedCronJob has a problem.\n",
    );
  } else {
    const place = all ? "." : ` in namespace ${namespace}. To search all namespaces, add -A.`;
    io.error(`No LockedCronJobs found${place}\n`);
  }
  const alone = listed.filter(({ presence }) => isMissing(presence));
  const [first] = alone;
  if (first !== undefined) {
    const where = all ? alone.map(({ item }) => item) : [];
    io.error(absenceText(first.presence, "This list may be old.", where));
  }
  return 0;
});

interface Listed {
  item: LockedCronJob;
  problem: string | undefined;
}

function soonestFirst(a: LockedCronJob, b: LockedCronJob): number {
  // Times of one form sort as text. Those without one come last.
  const [x, y] = [a, b].map(({ status }) => status?.nextScheduleTime ?? "never") as [
    string,
    string,
  ];
  return x.localeCompare(y) || a.metadata.name.localeCompare(b.metadata.name);
}

/** A column that says the same in each row is left out, so that the rows fit on a screen. */
function rowsOf(items: readonly Listed[], withNamespace: boolean, now: number): string {
  const zones = items.some(({ item }) => zoneOf(item.spec) !== "UTC");
  const head = ["NAME", "SCHEDULE", "TIMEZONE", "ACTIVE", "LAST", "NEXT", "PROBLEM", "NOTE"];
  const rows = items.map(({ item, problem = "-" }) => [
    item.metadata.name,
    short(scheduleText(item)),
    zoneOf(item.spec),
    String(item.status?.activeCount ?? 0),
    ago(item.status?.lastScheduleTime, now),
    nextOf(item, now),
    problem,
    noteOf(item, now),
  ]);
  const notes = rows.some((row) => row.at(-1) !== "");
  const shown = [head, ...rows]
    .map((row) => (notes ? row : row.slice(0, -1)))
    .map((row) => (zones ? row : row.toSpliced(2, 1)));
  if (!withNamespace) return table(shown);
  const namespaces = ["NAMESPACE", ...items.map(({ item }) => item.metadata.namespace)];
  return table(shown.map((row, i) => [namespaces[i] ?? "", ...row]));
}

/** One long schedule would make all rows too wide. `lockedcron status` shows all of it. */
const short = (schedule: string): string =>
  schedule.length > 40 ? `${schedule.slice(0, 39)}…` : schedule;

function noteOf(item: LockedCronJob, now: number): string {
  const suspension = suspensionOf(item, now);
  const other = activeIn(item);
  return [
    suspension && untilAndWhy(suspension).trim(),
    suspension && goesOnElsewhere(item) && withoutUs(item),
    other && `active in cluster ${other}`,
  ]
    .filter(Boolean)
    .join("; ");
}

function nextOf(item: LockedCronJob, now: number): string {
  if (suspensionOf(item, now) !== undefined) return "suspended";
  if (isPaused(item.spec, item.status)) return "paused";
  if (conditionOf(item, "Ready")?.reason === Reason.NeverFires) return "never";
  if (standsBack(item) !== undefined) return "not here";
  const next = item.status?.nextScheduleTime;
  const isPast = Date.parse(next ?? "") <= now;
  return `${ago(next, now)}${isPast ? " ago" : ""}`;
}

const zoneOf = ({ timeZone = "UTC" }: LockedCronJob["spec"]): string => timeZone;
