/** Judges by the books of the team: each minute of each customer is billed once, and the pauses are those that people have meant. */
import { clock, type Violation } from "../judge/seen.ts";
import { BEGIN } from "../world/time.ts";
import type { CustomerPlan } from "./plan.ts";
import type { CustomerBooks } from "./world.ts";

const MINUTE = 60_000;
/** A run that was claimed just before a pause still gets its pod. */
const CLAIM_MS = 2_000;
/** For the backlog of a pause, or for new replicas. */
const CATCH_UP_MS = 45_000;

export function judgeCustomers(plan: CustomerPlan, books: CustomerBooks): Violation[] {
  const found = books.complaints.map((text) => ({ kind: "a command fails", at: books.end, text }));
  for (const customer of plan.customers) {
    const report = (kind: string, at: number, time: number) =>
      found.push({ kind, at, text: `${customer}, ${clock(time)}` });
    const runs = books.runs.filter((one) => one.customer === customer);
    const pauses = books.pauses.filter((one) => one.customer === customer && one.from < one.until);
    for (const { at, to } of runs) {
      if (pauses.some(({ from, until }) => from + CLAIM_MS < at && at < until))
        report("a run starts during a pause", at, to);
    }
    for (let time = BEGIN + MINUTE; time <= books.calmAt; time += MINUTE) {
      const covering = runs.filter(({ from, to }) => from < time && time <= to);
      const [first, second] = covering.filter(({ isDone }) => isDone);
      if (second !== undefined) report("a minute is billed twice", second.at, time);
      if (first === undefined) report("a minute is not billed", books.end, time);
      const hasExcuse = [...pauses, ...books.disturbed].some(
        ({ from, until }) => from < time + CATCH_UP_MS && time < until + CATCH_UP_MS,
      );
      if (!hasExcuse && (covering[0]?.at ?? Infinity) > time + CATCH_UP_MS)
        report("a job stands still without a pause", time + CATCH_UP_MS, time);
    }
  }
  return found;
}
