/** Plays a quarter. The operator runs on the days on which something happens, and catches up then. */
import { withSimulated, type Simulated } from "../world/command-line.ts";
import type { Job } from "../../../src/api/types.ts";
import { messageOf } from "../../../src/base/text.ts";
import { diceOf, type Dice, type Work } from "../plan.ts";
import type { Tell } from "../world/stage.ts";
import {
  emptyBooks,
  hasOpenRequest,
  jobOf,
  originOf,
  runsOf,
  writesOf,
  type BookedJob,
  type Books,
  type Proof,
  type Range,
} from "./books/books.ts";
import { isRepair } from "./books/manual-runs.ts";
import { isSettled } from "./books/times.ts";
import { closeBooks } from "./closing.ts";
import { createJob, placeOfJob, refuseCronJobController, TEAM } from "./manifests.ts";
import { withTeamNames } from "./names.ts";
import { operatorOf } from "./operator.ts";
import type { Scene } from "./people.ts";
import { ALL_INCIDENTS, type Pipeline, type QuarterPlan, type QuarterStep } from "./plan.ts";
import { withAnswers } from "./questions.ts";
import { createTerminal } from "./terminal.ts";
import { DAY, HOUR, timeAfter } from "./timetable.ts";
import {
  readHistory,
  readProof,
  readReview,
  watchJobs,
  watchPrograms,
  watchStatus,
} from "./witness.ts";
import { confirmRest, hasOpenDates, repairOpenDates } from "./dates/incidents.ts";

/** A follower waits a day for a repair. */
const LAST_WAIT_MS = DAY + HOUR;
/** How many further scheduled times the team waits for, before it takes a failing check as final. */
const MOST_WAITS = 4;
/** A round of repairs decides one time of each range in doubt. */
const MOST_REPAIRS = 10;

/** It depends only on the run, so that a smaller plan has the same failures. */
function workOf(plan: QuarterPlan, books: Books, { metadata }: Job, broken: Set<string>): Work {
  const run = books.runs.findLast(({ job }) => job === metadata.name)!;
  const { name, time, createdAt } = run;
  const { tries, closedAt } = jobOf(books, name);
  const key = time / 60_000 + 7_919 * runsOf(books, name, time).length + Number.parseInt(name, 36);
  const { chance, pick } = diceOf(key + 104_729 * plan.seed);
  // The try of a repair would bill a day that a colleague has retried meanwhile.
  const mayFail = createdAt < closedAt && !(isRepair(run) && tries > 0);
  const fails = (chance(plan.failures) && mayFail) || broken.has(name);
  const exitCode = chance(0.25) && tries > 0 ? 255 : 1;
  return { lastsMs: pick(200, 1_000, 4_000, 15_000), stopsMs: 100, fails, exitCode };
}

/** Any part of the job's life so far. Some reach into the future. */
function randomRange({ between, pick }: Dice, { createdAt }: BookedJob, now: number): Range {
  const born = createdAt - (createdAt % HOUR);
  const hours = Math.floor((now - born) / HOUR);
  const first = born + between(0, hours) * HOUR;
  return { first, last: first + between(hours / 8, hours / pick(1, 3)) * HOUR };
}

async function playDays(plan: QuarterPlan, cluster: Simulated, books: Books, broken: Set<string>) {
  const { stage } = cluster;
  const operator = operatorOf(cluster, books);
  const type = withAnswers(cluster, books, createTerminal(cluster, books));
  const booked = ({ jobs }: Pipeline) => jobs.map(({ name }) => jobOf(books, name));

  function sceneOf(pipeline: Pipeline, seed: number): Scene {
    const scene = {
      ...diceOf(seed),
      stage,
      cluster,
      books,
      jobs: booked(pipeline),
      operator,
      type,
      broken,
      later,
    };
    function later(at: number, act: () => Promise<void>): void {
      if (at < pipeline.to) agenda.push({ at, act: () => act().then(() => review(pipeline)) });
    }
    return scene;
  }

  /** The parts depend only on the hour, so that a smaller plan checks the same ones. */
  async function checkParts(pipeline: Pipeline, count: number): Promise<void> {
    const dice = diceOf(plan.seed + count + Math.floor(stage.time.now / HOUR));
    for (const job of booked(pipeline))
      for (let i = 0; i < count; i++)
        await readProof(cluster, books, job.name, randomRange(dice, job, stage.time.now));
  }

  async function review(pipeline: Pipeline): Promise<void> {
    await operator.rest();
    for (const job of booked(pipeline)) {
      await readHistory(cluster, job);
      await readReview(cluster, books, job.name);
    }
    await checkParts(pipeline, 3);
  }

  async function open({ jobs }: Pipeline): Promise<void> {
    for (const job of jobs) createJob(stage, books, job);
    await operator.rest();
  }

  async function happen(pipeline: Pipeline, { incident, seed }: QuarterStep): Promise<void> {
    const scene = sceneOf(pipeline, seed);
    await (scene.chance(0.75) ? review(pipeline) : operator.wait(scene.between(1, 5_000)));
    stage.say?.(`INCIDENT ${incident}`);
    await ALL_INCIDENTS[incident](scene);
    if (!scene.chance(0.85)) return;
    // Runs and requests of the incident are still under way.
    await checkParts(pipeline, 1);
    await review(pipeline);
  }

  async function close(pipeline: Pipeline): Promise<void> {
    for (const job of booked(pipeline)) {
      job.closedAt = stage.time.now;
      if (writesOf(books, "suspend", job.name).length > 0) await type(`resume ${job.name}`);
    }
    await operator.rest();
  }

  /** No run fails any more. If the last time was skipped, only the next scheduled run can make the check pass, so the team waits for it. */
  async function remove(pipeline: Pipeline, waits = 0): Promise<void> {
    const scene = sceneOf(pipeline, plan.seed);
    const check = ({ name }: BookedJob) => readProof(cluster, books, name, { last: pipeline.to });
    await review(pipeline);
    stage.say?.("CLOSING the books");
    const commandsBefore = books.commands.length;
    // The run that has got a skipped period lies after the span, and may need a repair too.
    const repaired = waits === 0 ? { last: pipeline.to } : {};
    for (const job of scene.jobs)
      await closeBooks(scene, job, () => readProof(cluster, books, job.name, repaired));
    if (books.commands.length > commandsBefore) await review(pipeline);
    const proofs: Proof[] = [];
    for (const job of scene.jobs) proofs.push(await check(job));
    const unsettled = scene.jobs.find(
      (job, i) => !isSettled(books, proofs[i]!) || hasOpenRequest(job),
    );
    const isWaiting =
      scene.jobs.some(hasOpenRequest) ||
      proofs.some(({ rows }) => rows.some(({ state }) => state === "Waiting"));
    if (unsettled !== undefined && waits < (isWaiting ? MOST_WAITS : 1)) {
      const next = timeAfter(originOf(books, unsettled).timetables.at(-1)!, stage.time.now);
      agenda.push({ at: next + HOUR / 12, act: () => remove(pipeline, waits + 1) });
      return;
    }
    for (const proof of proofs) proof.isFinal = true;
    for (const job of scene.jobs) stage.api.delete("lockedcronjobs", placeOfJob(job));
    await operator.wait(1_000);
  }

  /** The team repairs what the status shows, and nothing else, before the last check. */
  async function removeDated(pipeline: Pipeline): Promise<void> {
    const scene = sceneOf(pipeline, plan.seed);
    stage.say?.("CLOSING the dates");
    for (let round = 0; round < MOST_REPAIRS && hasOpenDates(scene); round++)
      await repairOpenDates(scene);
    await review(pipeline);
    await confirmRest(scene);
    for (const job of scene.jobs) stage.api.delete("lockedcronjobs", placeOfJob(job));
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
      act: () => (pipeline.jobs[0]!.dates ? removeDated : remove)(pipeline),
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
      cluster.stage.answersAccessReviews = true;
      cluster.stage.admit = refuseCronJobController;
      watchJobs(cluster, books, doubtful);
      watchPrograms(cluster, books);
      watchStatus(cluster, books);
      return playDays(plan, withTeamNames(cluster, books), books, broken);
    });
  } catch (error) {
    books.error = messageOf(error);
  }
  return books;
}
