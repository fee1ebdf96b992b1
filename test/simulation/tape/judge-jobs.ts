/** Compares the last tapes of a shadow with what the programs have finished. It needs no books, so it fits the other families of plans. */
import { keyOf, NAME_LABEL } from "../../../src/api/names.ts";
import type { Job, LockedCronJob } from "../../../src/api/types.ts";
import { ALL_TIME, overlaps, spanOf, type TimeSpan } from "../../../src/domain/formats/span.ts";
import { objectKey } from "../../../src/kube/resources.ts";
import type { Violation } from "../judge/seen.ts";
import { spanText } from "../quarter/books/entries.ts";
import type { Stored } from "../world/api-server.ts";
import type { Tell } from "../world/stage.ts";
import { atWork } from "./cluster.ts";
import { count, observerOf, type Counts } from "./decisions.ts";
import { stateOf, whyNoRetry, type Cell } from "./rules/cell.ts";
import { periodsIn } from "./rules/periods.ts";
import { createShadow } from "./shadow.ts";
import { storingsOf, variableOfJob, type Trace } from "./trace.ts";

interface Booking extends TimeSpan {
  key: string;
  job: string;
  /** Otherwise its program has exited with 0 when it was told to stop. */
  hasFinished: boolean;
}

/** undefined for a manual run. A Job of the CronJob controller has its time only in its name. */
function spanOfJob(job: Stored): TimeSpan | undefined {
  const { labels, annotations, name } = job.metadata;
  if (labels?.[NAME_LABEL] === undefined)
    return /-\d{8}$/.test(name) ? spanOf({ tick: 60_000 * Number(name.slice(-8)) }) : undefined;
  if (/^(trigger\/|retry\/m)/.test(annotations?.["lockedcron.io/manual"] ?? "")) return undefined;
  const [previous, tick] = ["PREVIOUS_TIME", "SCHEDULED_TIME"].map((one) =>
    Date.parse(variableOfJob(job, one) ?? ""),
  );
  return spanOf({ tick: tick!, previous: previous || undefined });
}

interface Stamped {
  at: number;
  object: Stored;
}

/** The versions of each LockedCronJob, oldest first, with those that a restore has brought back. */
function versionsOfJobs({ sightings }: Trace): Stamped[][] {
  const versions = sightings.flatMap((one): Stamped[] => {
    if (one.is === "stored") return one.plural === "lockedcronjobs" ? [one] : [];
    if (one.is !== "restored") return [];
    return one.objects.flatMap(([plural, object]) =>
      plural === "lockedcronjobs" ? { at: one.at, object } : [],
    );
  });
  return [...Map.groupBy(versions, ({ object }) => objectKey(object)).values()];
}

/** The LockedCronJob that has created the Job, or that named its CronJob then. */
function keyOfJob(jobs: Stamped[][], { metadata }: Stored, at: number): string {
  const own = metadata.labels?.[NAME_LABEL];
  if (own !== undefined) return keyOf(metadata.namespace, own);
  const cronJob = metadata.ownerReferences?.[0]?.name;
  const reference = jobs
    .map((all) => (all.findLast((one) => one.at <= at) ?? all[0]!).object as LockedCronJob)
    .find(({ spec }) => spec.cronJobRef?.name === cronJob);
  return reference ? objectKey(reference) : keyOf(metadata.namespace, cronJob ?? "");
}

function bookingsIn(trace: Trace): Booking[] {
  const [changes, jobs] = [storingsOf(trace, "jobs"), versionsOfJobs(trace)];
  return [...Map.groupBy(changes, ({ object }) => object.metadata.uid).values()].flatMap((all) => {
    const { object, at } = all[0]!;
    const { name } = object.metadata;
    const namesake = changes.find(
      (one) => one.isNew && one.at > at && one.object.metadata.name === name,
    );
    const hasFinished = trace.programs.some(
      (one) =>
        one.job === name &&
        one.what === "finished" &&
        at <= one.at &&
        one.at < (namesake?.at ?? Infinity),
    );
    const isComplete = (all.at(-1)!.object as Job).status?.conditions?.some(
      ({ type }) => type === "Complete",
    );
    const span = spanOfJob(object);
    return span && (hasFinished || isComplete)
      ? { key: keyOfJob(jobs, object, at), job: name, hasFinished, ...span }
      : [];
  });
}

/** A run that a policy has replaced is left to the next one, and an outdated period is meant to run again. */
function faultOf(cell: Cell, bookings: Booking[]): string | undefined {
  if (stateOf(cell) === "Done" && bookings.length !== 1)
    return `the check passes over a ${bookings.length > 1 ? "double" : "gap"}`;
  const why = whyNoRetry(cell);
  const wouldRun =
    (why ?? "Due") === "Due" && cell.lacks !== "Outdated" && cell.lacks !== "LeftOut";
  return wouldRun && bookings.some(({ hasFinished }) => hasFinished)
    ? `the tape would ${why ? "start" : "retry"} booked work`
    : undefined;
}

export function judgeShadowByJobs(trace: Trace, tell?: Tell) {
  const violations: Violation[] = [];
  if (trace.sightings.some(({ site }) => site > 0))
    return { violations, counts: { "fleets, which get no shadow": 1 } };
  const counts: Counts = {};
  const { cluster, goTo } = createShadow(trace, observerOf(counts, tell));
  const at = trace.sightings.at(-1)?.at ?? 0;
  goTo(at);
  const bookings = bookingsIn(trace);
  for (const [key, { ledger, tape }] of cluster.versions) {
    for (const period of cluster.hasLedger(key) ? periodsIn(tape, ALL_TIME) : []) {
      const isAtWork = atWork(ledger).some((span) => overlaps(span, period));
      if (period.from === -Infinity || isAtWork || period.rhythm.includes("@manual")) continue;
      count(counts, "periods that are compared with the programs");
      const own = bookings.filter(
        (one) => one.key === key && one.from < period.to && period.to <= one.to,
      );
      const text = `${key} ${spanText(period)} is ${stateOf(period.cell)} after ${own.map(({ job }) => job).join(", ") || "no Job"}`;
      const kind = faultOf(period.cell, own);
      if (kind !== undefined) violations.push({ kind, at, text });
    }
  }
  return { violations, counts };
}
