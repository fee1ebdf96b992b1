/** Compares a shadow with what the programs of any family of plans have finished. */
import { PREVIOUS_TIME_ENV, SCHEDULED_TIME_ENV } from "../../../src/api/names.ts";
import type { Job } from "../../../src/api/types.ts";
import { ALL_TIME, overlaps, spanOf, type TimeSpan } from "../../../src/domain/formats/span.ts";
import type { Violation } from "../judge/seen.ts";
import { spanText } from "../quarter/books/entries.ts";
import { atWork } from "./cluster.ts";
import { createComparison } from "./decisions.ts";
import type { ShadowVerdict } from "./judge.ts";
import { stateOf, whyNoRetry } from "./rules/cell.ts";
import { periodsIn } from "./rules/periods.ts";
import { createShadow } from "./shadow.ts";
import type { Trace } from "./trace.ts";
import { variableOf } from "./writes.ts";

interface Booking extends TimeSpan {
  key: string;
  job: string;
  at: number;
}

/** One for each Job of a scheduled time in which a program has finished. */
function bookingsIn({ sightings, programs }: Trace): Booking[] {
  const created = sightings.flatMap((one) => (one.is === "stored" && one.plural === "jobs" && one.isNew ? one : []));
  return created.flatMap(({ object, at }, index) => {
    const { name, namespace, labels, annotations = {}, ownerReferences } = object.metadata;
    const until = created.slice(index + 1).find((one) => one.object.metadata.name === name)?.at ?? Infinity;
    const finished = programs.find((one) => one.job === name && one.what === "finished" && at <= one.at && one.at < until);
    if (!finished) return [];
    const [previous, tick] = [PREVIOUS_TIME_ENV, SCHEDULED_TIME_ENV].map((variable) => Date.parse(variableOf(object as Job, variable) ?? ""));
    const native = Date.parse(annotations["batch.kubernetes.io/cronjob-scheduled-timestamp"] ?? "");
    const isOwn = labels?.["lockedcron.io/name"] !== undefined;
    if (isOwn ? Number.isNaN(previous) : Number.isNaN(native)) return [];
    const key = `${namespace}/${labels?.["lockedcron.io/name"] ?? ownerReferences?.[0]?.name}`;
    return { key, job: name, at: finished.at, ...(isOwn ? spanOf({ tick: tick!, previous }) : spanOf({ tick: native })) };
  });
}

export function judgeByJobs(trace: Trace): ShadowVerdict {
  const comparison = createComparison();
  const shadow = createShadow(trace, comparison.observerOf(() => shadow.cluster));
  const at = trace.sightings.at(-1)?.at ?? 0;
  shadow.goTo(at);
  const bookings = bookingsIn(trace);
  const violations: Violation[] = [];
  for (const [key, { ledger }] of shadow.cluster.versions) {
    const tape = shadow.cluster.tapeAt(key, at);
    for (const period of tape ? periodsIn(tape, ALL_TIME) : []) {
      const { cell } = period;
      if (period.from === -Infinity || atWork(ledger).some((span) => overlaps(span, period))) continue;
      const jobs = bookings.filter((one) => one.key === key && one.from < period.to && period.to <= one.to);
      const text = `${key} ${spanText(period)} ${stateOf(cell)} ${jobs.map(({ job }) => job).join()}`;
      const why = whyNoRetry(cell);
      comparison.count("periods compared with the programs", at, key);
      const isManual = period.from === period.to - 1 || ledger.schedule.includes("@manual");
      if (isManual) continue;
      if (stateOf(cell) === "Done" && jobs.length !== 1)
        violations.push({ kind: `the check passes over a ${jobs.length > 1 ? "double" : "gap"}`, at, text });
      else if (jobs.length > 0 && cell.lacks !== "Outdated" && (why === undefined || why === "Due"))
        violations.push({ kind: `the tape would ${why ? "start" : "retry"} booked work`, at, text });
    }
  }
  return { violations, counts: comparison.counts, notes: comparison.notes } as ShadowVerdict;
}
