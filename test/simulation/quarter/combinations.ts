/** Two changes meet while a run is open or waits: a pause, an edit, a rename, a restore or a backfill. Each takes several nights. */
import { hasOpenRequest, originOf, runsOf, type BookedJob } from "./books/books.ts";
import { repairOpenDates } from "./dates/incidents.ts";
import { afterNextTime, afterNight } from "./incidents.ts";
import { bookEdit, editJob } from "./manifests.ts";
import {
  anyJob,
  ask,
  editFrequency,
  maybeDownstream,
  otherHour,
  wholeDays,
  type Scene,
} from "./people.ts";
import { rename } from "./renames.ts";
import { backUp, loseCluster } from "./restores.ts";
import { DAY, HOUR, timeAfter, ZONES, type Timetable } from "./timetable.ts";

const tableOf = ({ books }: Scene, job: BookedJob): Timetable =>
  originOf(books, job).timetables.at(-1)!;

/** Mostly its hour, and otherwise its zone or its frequency. */
function move(scene: Scene, job: BookedJob): void {
  const { stage, books, pick, chance } = scene;
  if (chance(0.7)) editJob(stage, originOf(books, job), { hour: otherHour(scene, job) });
  else if (chance(0.5)) editJob(stage, originOf(books, job), { zone: pick(...ZONES) });
  else editFrequency(scene, job);
}

/** What an edit of the manifest can change. The calendar is an object of its own. */
const timesOf = ({ cadence, hour, zone }: Timetable): Partial<Timetable> => ({
  cadence,
  hour,
  zone,
});

function afterNights(scene: Scene, job: BookedJob, count: number, act: () => Promise<void>): void {
  afterNextTime(scene, job, async () => {
    await scene.operator.rest();
    if (count > 1) afterNights(scene, job, count - 1, act);
    else await act();
  });
}

async function typeForEach({ type }: Scene, jobs: BookedJob[], line: (name: string) => string) {
  for (const { name } of jobs) await type(line(name));
}

async function repairAll(scene: Scene): Promise<void> {
  await scene.operator.rest();
  if (scene.jobs[0]!.dates) await repairOpenDates(scene);
  else await typeForEach(scene, scene.jobs, (name) => `retry ${name} --all`);
}

/** The night fails, so the jobs after the first one wait. The deploy renames all of them, or one. */
async function renameAfterFailure(scene: Scene): Promise<void> {
  const { jobs, pick, chance } = scene;
  afterNight(
    scene,
    jobs[0]!,
    () => jobs[0],
    async () => {
      if (jobs.some(hasOpenRequest)) return;
      await typeForEach(scene, jobs, (name) => `suspend ${name} --wait`);
      await rename(scene, chance(0.6) ? jobs : [pick(...jobs)]);
      await typeForEach(scene, jobs, (name) => `resume ${name}`);
      await repairAll(scene);
    },
  );
}

/** The deploy may also move the hour, and may be rolled back. */
async function renameInPause(scene: Scene): Promise<void> {
  const { jobs, type, between, chance } = scene;
  const job = jobs[0]!;
  await type(`suspend ${job.name} --wait`);
  afterNights(scene, job, between(1, 3), async () => {
    if (jobs.some(hasOpenRequest)) return;
    const [before, moves] = [tableOf(scene, job).hour, chance(0.7)];
    await rename(scene, [job], moves ? otherHour(scene, job) : undefined);
    if (chance(0.7)) await rename(scene, [job], moves ? before : undefined);
    await type(`resume ${job.name}`);
    await repairAll(scene);
  });
}

/** The edit may be taken back, and the pause may last another night. */
async function editInLongPause(scene: Scene): Promise<void> {
  const { stage, books, operator, type, between, chance } = scene;
  const job = anyJob(scene);
  async function resume(): Promise<void> {
    await type(`resume ${job.name}`);
    await repairAll(scene);
  }
  await type(`suspend ${job.name}`);
  afterNights(scene, job, between(2, 4), async () => {
    const before = timesOf(tableOf(scene, job));
    move(scene, job);
    await operator.rest();
    if (chance(0.4)) editJob(stage, originOf(books, job), before);
    await operator.rest();
    if (chance(0.4)) afterNights(scene, job, 1, resume);
    else await resume();
  });
}

/**
 * The restore takes the edit back, and the next deploy may make it again. Other incidents wait meanwhile, because the restore would take
 * them back too. So only the nights of the next days pass. Redis survives, because nothing else could tell of the edit and its runs.
 */
async function restoreOverEdit(scene: Scene): Promise<void> {
  const { stage, books, operator, between, chance } = scene;
  const job = originOf(books, anyJob(scene));
  await operator.rest();
  if (books.jobs.some(hasOpenRequest)) return;
  const backup = backUp(scene);
  const before = timesOf(tableOf(scene, job));
  move(scene, job);
  const edited = timesOf(tableOf(scene, job));
  await operator.rest();
  for (let nights = between(1, 2); nights > 0; nights--) {
    const next = timeAfter(tableOf(scene, job), stage.time.now);
    if (next > backup.since + 3 * DAY) break;
    await operator.skipTo(next + HOUR / 12);
    await operator.rest();
  }
  await operator.skipTo(stage.time.now + between(0, 9) * HOUR);
  await operator.rest();
  await loseCluster(scene, "etcd", backup, () => bookEdit(stage, job, before));
  if (chance(0.4)) editJob(stage, job, edited);
  await repairAll(scene);
}

/** The night fails, the job moves to another hour, and a person backfills the day of the failure. */
async function backfillAfterEdit(scene: Scene): Promise<void> {
  const { stage, books, operator, chance } = scene;
  const job = anyJob(scene);
  afterNight(
    scene,
    job,
    () => job,
    async () => {
      const failed = runsOf(books, job.name).at(-1);
      if (failed?.outcome !== "failed") return;
      const line = `backfill ${job.name} ${wholeDays(failed.time)}${maybeDownstream(scene)}`;
      editJob(stage, originOf(books, job), { hour: otherHour(scene, job) });
      await operator.rest();
      if (chance(0.7)) afterNights(scene, job, 1, async () => void (await ask(scene, line)));
      else await ask(scene, line);
    },
  );
}

/** A team that books dates never backfills. */
export const COMBINATIONS_OF_DATES = {
  renameAfterFailure,
  renameInPause,
  editInLongPause,
  restoreOverEdit,
};

export const COMBINATIONS = { ...COMBINATIONS_OF_DATES, backfillAfterEdit };
