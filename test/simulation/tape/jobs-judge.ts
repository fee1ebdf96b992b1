/** Compares a shadow with what the programs of any family of plans have finished. */
import { NAME_LABEL, PREVIOUS_TIME_ENV, SCHEDULED_TIME_ENV } from "../../../src/api/names.ts";
import type { Job } from "../../../src/api/types.ts";
import { ALL_TIME, overlaps, spanOf, type TimeSpan } from "../../../src/domain/formats/span.ts";
import type { Violation } from "../judge/seen.ts";
import { spanText } from "../quarter/books/entries.ts";
import { atWork, besideKey } from "./cluster.ts";
import { createComparison } from "./decisions.ts";
import type { ShadowVerdict } from "./judge.ts";
import { stateOf, whyNoRetry } from "./rules/cell.ts";
import { periodsIn } from "./rules/periods.ts";
import { createShadow } from "./shadow.ts";
import type { Sighting, Trace } from "./trace.ts";
import { variableOf } from "./writes.ts";

interface Booking extends TimeSpan {
  key: string;
  job: string;
  hasFinished: boolean;
}

type Stored = Extract<Sighting, { is: "stored" }>;

/** The Jobs of the CronJob controller have only their time. */
function spanOfJob(job: Job): TimeSpan | undefined {
  const { labels, annotations = {}, name } = job.metadata;
  const [previous, tick] = [PREVIOUS_TIME_ENV, SCHEDULED_TIME_ENV].map((variable) =>
    Date.parse(variableOf(job, variable) ?? ""),
  );
  if (labels?.[NAME_LABEL] === undefined)
    return /-\d{8}$/.test(name) ? spanOf({ tick: 60_000 * Number(name.slice(-8)) }) : undefined;
  const isTriggered = annotations["lockedcron.io/manual"]?.match(/^(trigger\/|retry\/m)/);
  return isTriggered ? undefined : spanOf({ tick: tick!, previous: previous || undefined });
}

/** One for each Job of a scheduled time whose program has finished, or has exited with 0 when it was told to stop. */
function bookingsIn({ sightings, programs }: Trace): Booking[] {
  const changes = sightings.filter(
    (one): one is Stored => one.is === "stored" && one.plural === "jobs",
  );
  return [...Map.groupBy(changes, ({ object }) => object.metadata.uid).values()].flatMap((all) => {
    const [{ object, at }, last] = [all[0]!, all.at(-1)!];
    const { name, namespace, labels, ownerReferences } = object.metadata;
    const next = changes.find(
      (one) => one.isNew && one.at > at && one.object.metadata.name === name,
    );
    const hasFinished = programs.some(
      (one) =>
        one.job === name &&
        one.what === "finished" &&
        at <= one.at &&
        one.at < (next?.at ?? Infinity),
    );
    const isComplete = (last.object as Job).status?.conditions?.some(
      ({ type }) => type === "Complete",
    );
    const span = spanOfJob(object as Job);
    const key = `${namespace}/${labels?.[NAME_LABEL] ?? ownerReferences?.[0]?.name}`;
    return span && (hasFinished || isComplete) ? { key, job: name, hasFinished, ...span } : [];
  });
}

export function judgeByJobs(trace: Trace): ShadowVerdict {
  if (trace.sightings.some(({ site }) => site > 0))
    return {
      violations: [],
      counts: { "fleets, which have no shadow": 1 },
      notes: [],
    } as ShadowVerdict;
  const comparison = createComparison();
  const shadow = createShadow(
    trace,
    comparison.observerOf(() => shadow.cluster),
  );
  const at = trace.sightings.at(-1)?.at ?? 0;
  shadow.goTo(at);
  const bookings = bookingsIn(trace);
  const violations: Violation[] = [];
  for (const [key, { ledger, tape }] of shadow.cluster.versions) {
    const cronJob = besideKey(key, shadow.cluster.ownerOf(key)?.spec.cronJobRef?.name ?? "");
    for (const period of shadow.cluster.hasLedger(key) ? periodsIn(tape, ALL_TIME) : []) {
      const { cell } = period;
      if (period.from === -Infinity || atWork(ledger).some((span) => overlaps(span, period)))
        continue;
      const jobs = bookings.filter(
        (one) => [key, cronJob].includes(one.key) && one.from < period.to && period.to <= one.to,
      );
      const text = `${key} ${spanText(period)} ${stateOf(cell)} ${jobs.map(({ job }) => job).join()}`;
      const why = whyNoRetry(cell);
      comparison.count("periods compared with the programs", at, key);
      if (period.rhythm.includes("@manual")) continue;
      if (stateOf(cell) === "Done" && jobs.length !== 1)
        violations.push({
          kind: `the check passes over a ${jobs.length > 1 ? "double" : "gap"}`,
          at,
          text,
        });
      else if (
        jobs.some(({ hasFinished }) => hasFinished) &&
        !["Outdated", "LeftOut"].includes(cell.lacks ?? "") &&
        (why === undefined || why === "Due")
      )
        violations.push({
          kind: `the tape would ${why ? "start" : "retry"} booked work`,
          at,
          text,
        });
    }
  }
  return { violations, counts: comparison.counts, notes: comparison.notes } as ShadowVerdict;
}
