/** What the team's programs do in a manual run. They go by the Job that they get, whatever the person has meant. */
import { jobOf, type BookedJob, type Books, type Run } from "./books/books.ts";
import { isRepair, workOfDate } from "./books/manual-runs.ts";

export interface Container {
  command?: string[];
  args?: string[];
  env?: { name: string; value: string }[];
}

export const PROBES = ["--version", "--dry-run"];

export const variableOf = ({ env }: Container, name: string): string | undefined =>
  env?.findLast((one) => one.name === `LOCKEDCRON_${name}`)?.value;

/** The arguments of the template. Without any, the program reads its period from the variables, or else from the clock. */
export function argumentsOf({ dates, namesPeriod }: Pick<BookedJob, "dates" | "namesPeriod">) {
  if (dates) return ["$(LOCKEDCRON_SCHEDULED_DATE)"];
  return namesPeriod ? ["$(LOCKEDCRON_PREVIOUS_TIME)", "$(LOCKEDCRON_SCHEDULED_TIME)"] : undefined;
}

type Deed = Pick<Run, "manual" | "work" | "date">;

function deedOf(job: BookedJob, manual: Run["manual"], [first, second]: (string | undefined)[]) {
  if (first === undefined) return undefined;
  if (job.dates) return { manual, date: first };
  return { manual, work: { from: Date.parse(first), to: Date.parse(second!) } };
}

export function deedOfManualRun(books: Books, run: Run, container: Container): Deed {
  const job = jobOf(books, run.name);
  const { command = [], args = [] } = container;
  if ([...command, ...args].some((word) => PROBES.includes(word))) return { manual: "probe" };
  const written = args.filter((word) => !word.startsWith("$("));
  const names = job.dates ? ["SCHEDULED_DATE"] : ["PREVIOUS_TIME", "SCHEDULED_TIME"];
  const told = names.map((name) => variableOf(container, name));
  const deed = deedOf(job, "arguments", written) ?? deedOf(job, "variables", told);
  if (deed !== undefined) return deed;
  if (job.dates) return { manual: "noDate" };
  if (job.namesPeriod) return { manual: "noPeriod" };
  return { manual: "clock", ...(isRepair(run) && { work: workOfDate(books, job, run.createdAt) }) };
}
