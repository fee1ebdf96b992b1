/** What happens to a job that books its date. Its team never backfills, so only a manual run may book a date twice. */
import type { LockedCronJob } from "../../../../src/api/types.ts";
import { adviceIn } from "../books/advice.ts";
import { IN_DOUBT, type BookedJob } from "../books/books.ts";
import { LOSSES } from "../losses.ts";
import { editJob, placeOfJob } from "../manifests.ts";
import { editFrequency, otherHour, type Scene } from "../people.ts";
import { DAY, HOUR, ZONES } from "../timetable.ts";
import { bookedRuns, dateOfTime } from "./books.ts";

const openTimesOf = ({ stage }: Scene, job: BookedJob) =>
  (stage.api.get("lockedcronjobs", placeOfJob(job)) as LockedCronJob).status?.openTimes;

export const hasOpenDates = (scene: Scene): boolean =>
  scene.jobs.some((job) => openTimesOf(scene, job)?.count);

function editHour(scene: Scene, job: BookedJob): void {
  editJob(scene.stage, job, { hour: otherHour(scene, job) });
}

/** The times of the outage before this day may still wait. */
async function moveRun(scene: Scene): Promise<void> {
  scene.pick(editHour, editHour, editFrequency)(scene, scene.jobs[0]!);
  await scene.operator.rest();
}

async function moveZone({ stage, jobs, operator, pick }: Scene): Promise<void> {
  editJob(stage, jobs[0]!, { zone: pick(...ZONES) });
  await operator.rest();
}

async function skipNext({ jobs, operator, type }: Scene): Promise<void> {
  await operator.rest();
  await type(`skip ${jobs[0]!.name} --next`);
}

async function moveWhileSuspended(scene: Scene): Promise<void> {
  const { stage, jobs, type, later, between } = scene;
  await type(`suspend ${jobs[0]!.name}`);
  later(stage.time.now + between(1, (3 * DAY) / HOUR) * HOUR, async () => {
    await moveRun(scene);
    if (scene.chance(0.3)) await moveRun(scene);
    await type(`resume ${jobs[0]!.name}`);
  });
}

/** The team knows only what the status shows. It looks into its books for a time in doubt. */
async function repairDatesOf(scene: Scene, job: BookedJob): Promise<void> {
  const { books, operator, type } = scene;
  for (const { first, state } of openTimesOf(scene, job)?.ranges ?? []) {
    if (!IN_DOUBT.has(state)) continue;
    const date = dateOfTime(books, job, Date.parse(first));
    const isBooked = bookedRuns(books, job).some((run) => run.date === date);
    const target = `${job.name} --run ${first}`;
    await type(isBooked ? `confirm ${target}` : `retry ${target} --unfinished`);
    await operator.rest();
  }
  if (openTimesOf(scene, job)?.count) await type(`retry ${job.name} --all`);
  await operator.rest();
}

export async function repairOpenDates(scene: Scene): Promise<void> {
  for (const job of scene.jobs) await repairDatesOf(scene, job);
}

/** The team pastes the first confirmation that each proof still recommends. That books no date, so no check may follow it. */
export async function confirmRest({ jobs, type }: Scene): Promise<void> {
  for (const { name } of jobs.toReversed()) {
    const advisedBy = await type(`history ${name} --periods --check`);
    const line = adviceIn(advisedBy).find((one) => one.startsWith("confirm "));
    if (line !== undefined) await type(line, { advisedBy });
  }
}

export const OF_DATES = {
  moveRun,
  moveZone,
  moveWhileSuspended,
  repairOpenDates,
  skipNext,
  ...LOSSES,
};
