/** A restore loses records, and undoes what people did. So fewer rules hold across it. */
import { afterClear, excusesOf, NOTICE_MS, STEP_MS } from "./faults.ts";
import { has, modelOf } from "./model.ts";
import { sharesMutex } from "./mutexes.ts";
import { noStandstill, piecesOf } from "./progress.ts";
import { assignMisses } from "./records.ts";
import { clock, type Fault, type Run, type Seen, type Subject, type Violation } from "./seen.ts";

/** "Schedules go on within 60 s." */
export const GOES_ON_MS = 60_000;

/** Also after a restore, and after a LockedCronJob was created again. */
export function* risingTokens({ subjects }: Seen): Iterable<Violation> {
  const all = subjects.flatMap(({ name, rules, runs }) =>
    runs.map((run) => ({ name, rules, run })),
  );
  for (const a of all) {
    for (const b of all) {
      const isShared = sharesMutex(a, b);
      // Without a mutex, an earlier claim may get its Job later.
      const since = isShared ? b.run.sentAt : a.name === b.name ? b.run.time : 0;
      if (a === b || since <= a.run.createdAt || !(b.run.token! <= a.run.token!)) continue;
      const text = `${b.run.job} has ${b.run.token}, and ${a.run.job} had ${a.run.token}`;
      yield { kind: "a token falls", at: b.run.createdAt, text };
    }
  }
}

export function* afterRestore(seen: Seen, restore: Fault): Iterable<Violation> {
  const calm = restore.to + GOES_ON_MS;
  yield {
    kind: "fewer rules hold",
    at: restore.from,
    text: "after a restore",
    exemption: "restore",
  };
  for (const subject of seen.subjects.filter(({ deletedAt }) => deletedAt === Infinity)) {
    // Another fault may hide an edit for longer.
    const edits = subject.specs.slice(1).filter(({ from }) => from <= calm);
    const noticed = edits.map(({ from }) => afterClear(excusesOf(seen.faults), from, NOTICE_MS));
    const m = modelOf(seen, since(subject, Math.max(calm, ...noticed)));
    void [...assignMisses(m)];
    const own = [...noStandstill(m, piecesOf(m)), ...recorded(seen, subject, restore)];
    for (const one of own) yield { ...one, text: `${subject.name}: ${one.text}` };
  }
}

/** As if it was created at this moment. Earlier runs may still be in the way. */
function since(subject: Subject, from: number): Subject {
  const { specs, requests, entries } = subject;
  const first = { ...specs.findLast((spec) => spec.from <= from)!, from };
  return {
    ...subject,
    gaps: subject.gaps?.filter(({ to }) => to > from) ?? [],
    specs: [first, ...specs.filter((spec) => spec.from > from)],
    requests: requests.filter(({ at }) => at > from),
    entries: entries.filter(({ time }) => time > from),
  };
}

/** Each time since the backup has a Job, or a line in the history. */
function* recorded(seen: Seen, subject: Subject, { backupAt = 0 }: Fault): Iterable<Violation> {
  const { specs, runs, entries, gaps = [] } = subject;
  const { every, offsetMs = 0 } = specs[0]!;
  const isPlain =
    gaps.length === 0 &&
    specs.every(
      (spec) => spec.every === every && (spec.offsetMs ?? 0) === offsetMs && !spec.suspended,
    );
  if (!isPlain || specs[0]!.from > backupAt) return;
  const isScheduled = ({ request }: Run): boolean => request === undefined;
  const excuses = excusesOf(seen.faults);
  const last = runs.findLast(
    (run) => isScheduled(run) && afterClear(excuses, run.createdAt, 2 * STEP_MS) < seen.end,
  );
  const step = every * 1000;
  for (
    let time = Math.ceil((backupAt - offsetMs) / step) * step + offsetMs;
    time < (last?.time ?? 0);
    time += step
  ) {
    const hasJob = runs.some((run) => isScheduled(run) && run.time === time);
    // A line for several times may have others between them.
    const hasLine = entries.some((one) => one.time === time || (one.count > 1 && one.time > time));
    if (has(specs[0]!, time) && !hasJob && !hasLine)
      yield { kind: "unrecorded time", at: time, text: clock(time) };
  }
}
