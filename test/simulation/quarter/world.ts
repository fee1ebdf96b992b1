/** Plays a quarter. The operator runs on the days on which something happens, and catches up then. */
import { withSimulated, type Simulated } from "../world/command-line.ts";
import type { Job } from "../../../src/api/types.ts";
import { messageOf } from "../../../src/base/text.ts";
import { diceOf, type Work } from "../plan.ts";
import type { Tell } from "../world/stage.ts";
import { stamp } from "../world/time.ts";
import {
  emptyBooks,
  jobOf,
  OPEN,
  originOf,
  runsOf,
  timesWith,
  writesOf,
  type BookedJob,
  type Books,
} from "./books/books.ts";
import { isCovered } from "./books/times.ts";
import { INCIDENTS, OF_OPEN_TIMES } from "./incidents.ts";
import { createJob, placeOf, TEAM } from "./manifests.ts";
import { operatorOf } from "./operator.ts";
import type { Pipeline, QuarterPlan, QuarterStep } from "./plan.ts";
import { createTerminal } from "./terminal.ts";
import { DAY, HOUR, timesIn } from "./timetable.ts";
import { readHistory, readOpenTimes, readPeriods, watchJobs, watchStatus } from "./witness.ts";

/** A follower waits a day for a repair. */
const LAST_WAIT_MS = DAY + HOUR;

/** It depends only on the run, so that a smaller plan has the same failures. */
function workOf(plan: QuarterPlan, books: Books, { metadata }: Job, broken: Set<string>): Work {
  const { name, time, createdAt } = books.runs.findLast(({ job }) => job === metadata.name)!;
  const { tries, closedAt } = jobOf(books, name);
  const key = time / 60_000 + 7_919 * runsOf(books, name, time).length + Number.parseInt(name, 36);
  const { chance, pick } = diceOf(key + 104_729 * plan.seed);
  const fails = (chance(plan.failures) && createdAt < closedAt) || broken.has(name);
  const exitCode = chance(0.25) && tries > 0 ? 255 : 1;
  return { lastsMs: pick(200, 1_000, 4_000, 15_000), stopsMs: 100, fails, exitCode };
}

/** After an edit or a person has left a time out, the jobs with other times wait for the next run. undefined if that has come. */
function runAfterDropped(books: Books, jobs: BookedJob[], now: number) {
  const { name, timetables } = jobs[0]!;
  const dropped = jobs
    .filter((job) => originOf(books, job).name === name)
    .flatMap(({ history }) => history)
    .toSorted((a, b) => a.time - b.time)
    .findLast(({ reason = "" }) =>
      ["ScheduleChanged", "SkipRequested", "GivenUp"].includes(reason),
    );
  const hasCome = runsOf(books, name).some(
    ({ cause, time }) => cause === "schedule" && time > (dropped?.time ?? 0),
  );
  return dropped && !hasCome ? timesIn(timetables.at(-1)!, now, now + 70 * DAY)[0] : undefined;
}

async function playDays(plan: QuarterPlan, cluster: Simulated, books: Books, broken: Set<string>) {
  const { stage } = cluster;
  const operator = operatorOf(cluster, books);
  const type = createTerminal(cluster, books);
  const booked = ({ jobs }: Pipeline) => jobs.map(({ name }) => jobOf(books, name));

  async function review(pipeline: Pipeline, isLast = false): Promise<void> {
    await operator.rest();
    for (const job of booked(pipeline)) {
      await readHistory(cluster, job);
      books.reviews.push({ ...(await readOpenTimes(cluster, job.name)), isLast });
    }
  }

  /** No run fails any more. The team looks up each time in doubt in its books. */
  async function repairAll(pipeline: Pipeline): Promise<void> {
    for (const { name } of pipeline.jobs) {
      for (const time of timesWith(await readPeriods(cluster, name), new Set(["InDoubt"])))
        if (runsOf(books, name, time).at(-1)?.isDoneAfterStop)
          await type(`confirm ${name} --run ${stamp(time)}`);
      const periods = await readPeriods(cluster, name);
      if (timesWith(periods, OPEN).length === 0) continue;
      const checked = timesWith(periods, new Set(["InDoubt"])).filter(
        (time) => !isCovered(books, jobOf(books, name), time, stage.time.now),
      );
      if (checked.length > 0)
        await type(`retry ${name} --all --unfinished --run ${checked.map(stamp).join(" --run ")}`);
      await type(`retry ${name} --all`);
      await type(`retry ${name} --all`);
      await operator.rest();
    }
    await review(pipeline, true);
  }

  async function open({ jobs }: Pipeline): Promise<void> {
    for (const job of jobs) createJob(stage, books, job);
    await operator.rest();
  }

  async function happen(pipeline: Pipeline, { incident, seed }: QuarterStep): Promise<void> {
    const dice = diceOf(seed);
    await (dice.chance(0.75) ? review(pipeline) : operator.wait(dice.between(1, 5_000)));
    stage.say?.(`INCIDENT ${incident}`);
    await { ...INCIDENTS, ...OF_OPEN_TIMES }[incident]({
      ...dice,
      stage,
      books,
      jobs: booked(pipeline),
      operator,
      type,
      broken,
    });
    if (dice.chance(0.85)) await review(pipeline);
  }

  async function close(pipeline: Pipeline): Promise<void> {
    for (const job of booked(pipeline)) {
      job.closedAt = stage.time.now;
      if (writesOf(books, "suspend", job.name).length > 0) await type(`resume ${job.name}`);
    }
    await operator.rest();
  }

  async function remove(pipeline: Pipeline): Promise<void> {
    await review(pipeline);
    const next =
      pipeline.jobs.length > 1 && runAfterDropped(books, booked(pipeline), stage.time.now);
    if (next)
      return void agenda.push(
        { at: next + HOUR / 12, act: () => review(pipeline) },
        { at: next + LAST_WAIT_MS, act: () => remove(pipeline) },
      );
    await repairAll(pipeline);
    for (const { name } of pipeline.jobs) stage.api.delete("lockedcronjobs", placeOf(name));
    await operator.wait(1_000);
  }

  const agenda = plan.pipelines.flatMap((pipeline) => [
    { at: pipeline.from, act: () => open(pipeline) },
    ...plan.steps
      .filter((step) => step.pipeline === pipeline.jobs[0]!.name)
      .map((step) => ({ at: step.at, act: () => happen(pipeline, step) })),
    { at: pipeline.to, act: () => close(pipeline) },
    {
      at: pipeline.to + (pipeline.jobs.length > 1 ? LAST_WAIT_MS : 0),
      act: () => remove(pipeline),
    },
  ]);
  try {
    while (agenda.length > 0) {
      const { at, act } = agenda.sort((a, b) => a.at - b.at).shift()!;
      await operator.skipTo(at);
      await act();
    }
  } finally {
    books.end = stage.time.now;
    operator.kill();
  }
}

export async function playQuarter(plan: QuarterPlan, tell?: Tell): Promise<Books> {
  const books = emptyBooks();
  const broken = new Set<string>();
  const doubtful = new Set<string>();
  const options = {
    namespace: TEAM,
    seed: plan.seed,
    stepMs: DAY,
    tell,
    workOf(job: Job): Work {
      const work = workOf(plan, books, job, broken);
      if (work.exitCode === 255) doubtful.add(job.metadata.name);
      return work;
    },
  };
  try {
    await withSimulated(options, (cluster) => {
      watchJobs(cluster, books, doubtful);
      watchStatus(cluster, books);
      return playDays(plan, cluster, books, broken);
    });
  } catch (error) {
    books.error = messageOf(error);
  }
  return books;
}
