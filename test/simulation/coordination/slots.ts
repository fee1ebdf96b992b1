/** Semaphores: never more runs than slots, and each waiter in its turn. */
import { covers, meets, NOTICE_MS, STEP_MS } from "../judge/faults.ts";
import type { Model } from "../judge/model.ts";
import { activeSpan, clock, type Claim, type Violation } from "../judge/seen.ts";
import type { Case } from "./case.ts";

export const SLOT_EXEMPTIONS = {};

/** The numbers that the jobs give the semaphore at the start. */
const numbersOf = (users: Model[], name: string): number[] =>
  users.flatMap(({ rules }) => rules.semaphores!.find((one) => one.name === name)!.slots);

export const usersOf = ({ jobs }: Case, name: string): Model[] =>
  jobs.filter(({ rules }) => rules.semaphores?.some((one) => one.name === name));

/** The least and the most slots that a replica may count at this moment. */
export function slotsAt(c: Case, name: string, at: number): { least: number; most: number } {
  const users = usersOf(c, name);
  const numbers = numbersOf(users, name);
  const edits = users.flatMap(({ slotEdits = [] }) => slotEdits).filter((edit) => edit.at <= at);
  // The job with the smallest number may be away, or not be known yet.
  const isSmallestAway =
    users.some(({ gaps = [] }) => gaps.length > 0) || c.excuses.some(({ from }) => from <= at);
  const first = isSmallestAway ? numbers : [Math.min(...numbers)];
  const all = [...first, ...edits.map(({ slots }) => slots)];
  const [edit] = edits;
  const isSettled = edit !== undefined && edit.at + NOTICE_MS < at && !isSmallestAway;
  return isSettled
    ? { least: edit.slots, most: edit.slots }
    : { least: Math.min(...all), most: Math.max(...all) };
}

export const semaphoresIn = ({ jobs }: Case): string[] => [
  ...new Set(jobs.flatMap(({ rules }) => rules.semaphores?.map(({ name }) => name) ?? [])),
];

export function* neverMoreThanSlots(c: Case): Iterable<Violation> {
  for (const name of semaphoresIn(c)) {
    const users = usersOf(c, name);
    const runs = users.flatMap((job) => job.runs);
    for (const run of runs.filter(({ podAt }) => podAt < Infinity)) {
      const live = runs.filter(
        ({ podAt, podOverAt }) => podAt <= run.podAt && run.podAt < podOverAt,
      );
      // A run that got its slot before an edit keeps it. After a crash, its Job comes some seconds later.
      const claimedAt =
        users.flatMap(({ claims }) => claims).findLast(({ job }) => job === run.job)?.from ?? 0;
      const hasCrash = c.seen.faults.some(({ from }) => from <= run.sentAt);
      const most = Math.max(
        ...[run.sentAt, run.podAt, ...(hasCrash ? [claimedAt] : [])].map(
          (at) => slotsAt(c, name, at).most,
        ),
      );
      const text = `${live.map(({ job }) => job).join(", ")} hold ${name}, which has ${most} slots`;
      if (live.length > most) yield { kind: "more runs than slots", at: run.podAt, text };
    }
  }
}

const namesOf = ({ rules }: Model): string[] => [
  ...(rules.mutexes ?? []).map((name) => `mutex ${name}`),
  ...(rules.semaphores ?? []).map(({ name }) => name),
];

/** To record the end of a run is one step, and to start the next run is another. `at` itself, if no run has ended then. */
function recordedAt({ jobs }: Case, at: number): number {
  const records = jobs.flatMap(({ runs, entries }) =>
    runs
      .filter((run) => activeSpan(run).to === at)
      .map((run) => entries.find((entry) => entry.job === run.job)?.at ?? Infinity),
  );
  return Math.max(at, ...records);
}

/** The oldest claim of its queues takes its slots as soon as each has room. No younger one passes it where there is room for one. */
export function* slotsInTurn(c: Case, job: Model): Iterable<Violation> {
  const names = namesOf(job);
  const usersOf = (name: string): Model[] =>
    c.jobs.filter((other) => namesOf(other).includes(name));
  const roomAt = (name: string, at: number): { least: number; most: number } => {
    const { least, most } = name.startsWith("mutex ")
      ? { least: 1, most: 1 }
      : slotsAt(c, name, at);
    const held = usersOf(name)
      .flatMap(({ runs }) => runs.map(activeSpan))
      .filter((span) => covers([span], at)).length;
    return { least: least - held, most: most - held };
  };
  const olderAt = (name: string, own: Claim, at: number, slackMs: number): Claim[] =>
    usersOf(name)
      .flatMap(({ claims }) => claims)
      .filter((claim) => claim !== own && claim.from < own.from + slackMs && covers([claim], at));
  const ends = c.jobs.flatMap(({ runs, claims }) =>
    [...runs.map(activeSpan), ...claims].map(({ to }) => to),
  );
  const blocked = [...c.excuses, ...job.holds];
  for (const claim of names.length === 0
    ? []
    : job.claims.filter(({ from }) => from > c.restoredAt)) {
    const mayGo = (at: number): boolean =>
      names.every((name) => roomAt(name, at).least > olderAt(name, claim, at, NOTICE_MS).length);
    for (const from of [claim.from, ...ends].filter((at) => covers([claim], at) && mayGo(at))) {
      const to = Math.min(recordedAt(c, from), from + STEP_MS) + STEP_MS;
      const isLasting = [1, 2, 3, 4, 5].every((n) => mayGo(from + (n * (to - from)) / 5));
      if (to < claim.to && isLasting && !meets(blocked, from, to))
        yield {
          kind: "a slot stays free",
          at: to,
          text: `${claim.job} could start from ${clock(from)}`,
        };
    }
    const run = job.runs.find((one) => one.createdAt === claim.to);
    if (run === undefined || meets(blocked, claim.from, claim.to)) continue;
    // "Runs that are claimed at the same moment may count in either order."
    const startedWith = (name: string, at: number): number =>
      usersOf(name)
        .flatMap(({ claims }) => claims)
        .filter(
          ({ from, to }) =>
            Math.abs(from - claim.from) < NOTICE_MS && at - NOTICE_MS < to && to <= at,
        ).length;
    // An older one may have had its slot already, and get its Job a moment later.
    const at = run.createdAt - 1;
    for (const name of names) {
      const passed = olderAt(name, claim, at, -NOTICE_MS).filter(
        ({ from, to }) => from > c.restoredAt && to > at + STEP_MS,
      );
      if (passed.length > 0 && passed.length >= roomAt(name, at).most + startedWith(name, at))
        yield {
          kind: "passes an older waiter",
          at,
          text: `${claim.job} starts before ${passed[0]!.job}`,
        };
    }
  }
}
