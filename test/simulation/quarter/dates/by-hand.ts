/** Manual runs of a job that books its date. */
import { startProbe, startRepair, startWithArguments } from "../by-hand.ts";
import { afterNight } from "../incidents.ts";
import type { Scene } from "../people.ts";
import { dateOf, timeAfter } from "../timetable.ts";
import { bookedRuns, dateOfTime } from "./books.ts";
import { repairOpenDates } from "./incidents.ts";

/** A date of any age whose run has failed for good, and that the books lack. */
function lackingDate({ books, jobs: [job], pick }: Scene): string | undefined {
  const booked = new Set(bookedRuns(books, job!).map(({ date }) => date));
  const { rows } = books.reviews.findLast(({ name }) => name === job!.name)!;
  const dates = rows
    .filter(({ state }) => state === "Failed")
    .map(({ time }) => dateOfTime(books, job!, time))
    .filter((date) => !booked.has(date));
  return dates.length === 0 ? undefined : pick(...dates);
}

/** With two runs a day, no date says which of them a person means. A colleague then repairs what the status shows. */
function afterDatedNight(scene: Scene, fails: boolean, act: () => Promise<unknown>): void {
  const job = scene.jobs[0]!;
  afterNight(
    scene,
    job,
    () => (fails ? job : undefined),
    async () => {
      if (job.timetables.some(({ cadence }) => cadence === "twiceDaily")) return;
      await act();
      if (scene.chance(0.7)) await repairOpenDates(scene);
    },
  );
}

/** A Job from the CronJob lacks the date, so its program books nothing either. */
async function probeOfDates(scene: Scene): Promise<void> {
  const { books, jobs, operator, type, chance } = scene;
  const job = jobs[0]!;
  afterDatedNight(scene, chance(0.8), async () => {
    if (!job.isReference || chance(0.5)) return startProbe(scene, job);
    await type(`create ${job.name} --id build-${books.commands.length}`);
    await operator.rest();
  });
}

async function dateInArguments(scene: Scene): Promise<void> {
  afterDatedNight(scene, true, async () => {
    const date = lackingDate(scene);
    if (date !== undefined) await startWithArguments(scene, scene.jobs[0]!, [date]);
  });
}

/** Today's date is open or done. Later, the next date may have begun, whose run is still to come. */
async function triggerOfToday(scene: Scene): Promise<void> {
  const { stage, jobs, chance, between, later } = scene;
  const job = jobs[0]!;
  const trigger = () => startRepair(scene, `trigger ${job.name}`);
  afterDatedNight(scene, chance(0.5), async () => {
    const next = timeAfter(job.timetables.at(-1)!, stage.time.now);
    if (chance(0.3)) return later(next - between(10, 200) * 60_000, trigger);
    await trigger();
    if (chance(0.3)) await trigger();
  });
}

/** The date is open, done, or still to come. */
async function dateInVariable(scene: Scene): Promise<void> {
  const { books, stage, jobs, pick, chance } = scene;
  const job = jobs[0]!;
  if (!job.isReference) return triggerOfToday(scene);
  const isOpen = chance(0.5);
  afterDatedNight(scene, isOpen, async () => {
    const table = job.timetables.at(-1)!;
    const coming = dateOf(table.zone, timeAfter(table, stage.time.now));
    const date = isOpen ? lackingDate(scene) : pick(coming, bookedRuns(books, job).at(-1)?.date);
    if (date !== undefined)
      await startRepair(scene, `create ${job.name} --env=LOCKEDCRON_SCHEDULED_DATE=${date}`);
  });
}

export const DATES_BY_HAND = { probeOfDates, dateInArguments, triggerOfToday, dateInVariable };
