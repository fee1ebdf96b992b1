/** What happens in a billing team. */
import { stamp } from "../world/time.ts";
import { adviceIn } from "./books/advice.ts";
import { OPEN, originOf, runsOf, succeededAt, type BookedJob } from "./books/books.ts";
import { REPAIR } from "./books/manual-runs.ts";
import { idOf } from "./books/requests.ts";
import { shownSpan } from "./books/times.ts";
import { editJob } from "./manifests.ts";
import {
  anyJob,
  ask,
  backfillLine,
  edit,
  editFrequency,
  followAdvice,
  hesitate,
  lacksWorkOfDate,
  maybeDownstream,
  recentTime,
  requestLine,
  timesToRepair,
  wholeDays,
  type Scene,
} from "./people.ts";
import { HOUR, timeAfter } from "./timetable.ts";

export type Incident = keyof typeof INCIDENTS;

function maybeOutage({ chance, operator }: Scene): void {
  if (chance(0.3)) operator.kill();
}

async function retryLoop(scene: Scene): Promise<void> {
  const job = anyJob(scene);
  const flags = maybeDownstream(scene);
  maybeOutage(scene);
  for (const time of timesToRepair(scene, job).slice(-5))
    await scene.type(`retry ${job.name} --run ${stamp(time)}${flags}`);
}

async function retryNewest(scene: Scene): Promise<void> {
  await ask(scene, `retry ${anyJob(scene).name}`);
}

async function twoPeople(scene: Scene): Promise<void> {
  const job = anyJob(scene);
  const first = requestLine(scene, job);
  const second = scene.pick(first, requestLine(scene, job), requestLine(scene, anyJob(scene)));
  maybeOutage(scene);
  await Promise.all([ask(scene, first), hesitate(scene).then(() => ask(scene, second))]);
}

async function editThenRequest(scene: Scene): Promise<void> {
  const job = anyJob(scene);
  maybeOutage(scene);
  edit(scene, job);
  await hesitate(scene);
  await ask(scene, requestLine(scene, job));
}

async function editWhileWaiting(scene: Scene): Promise<void> {
  const job = anyJob(scene);
  maybeOutage(scene);
  if (scene.chance(0.5)) await scene.type(backfillLine(scene, job));
  await scene.type(requestLine(scene, job));
  await hesitate(scene);
  edit(scene, scene.pick(job, anyJob(scene)));
}

async function retryDuringBackfill(scene: Scene): Promise<void> {
  const job = scene.jobs[0]!;
  const time = timesToRepair(scene, job).at(-1);
  if (time === undefined) return;
  const first = Math.min(time, recentTime(scene, job, 2));
  await scene.type(`backfill ${job.name} ${wholeDays(first, recentTime(scene, job, 0))}`);
  await hesitate(scene);
  await ask(scene, `retry ${job.name} --run ${stamp(time)} --downstream`);
}

async function repeatWhileTryWaits(scene: Scene): Promise<void> {
  const { jobs, broken, operator, type, books } = scene;
  const job = jobs.findLast(({ tries }) => tries > 0) ?? anyJob(scene);
  const day = wholeDays(recentTime(scene, job, 0));
  broken.add(job.name);
  await type(`backfill ${job.name} ${day}`);
  await operator.wait(2_000);
  broken.clear();
  while (runsOf(books, job.name).at(-1)?.outcome === "active") await operator.wait(1_000);
  await hesitate(scene);
  await ask(scene, `backfill ${jobs[0]!.name} ${day} --downstream`);
}

async function killedCommand(scene: Scene): Promise<void> {
  const { pick, between, chance, type, books } = scene;
  const request = requestLine(scene, anyJob(scene));
  const line = request.startsWith("backfill")
    ? `${request} --id ticket-${books.commands.length}`
    : request;
  await type(line, { killedAt: pick<number | "afterWrite">("afterWrite", between(1, 14)) });
  await hesitate(scene);
  if (chance(0.5)) await ask(scene, line);
}

async function usedId(scene: Scene): Promise<void> {
  const job = anyJob(scene);
  const line = () => `${backfillLine(scene, job)} --id fix-${job.name}`;
  maybeOutage(scene);
  await scene.type(line());
  await (scene.chance(0.5) ? scene.operator.rest() : hesitate(scene));
  await ask(scene, line());
}

async function crash(scene: Scene): Promise<void> {
  const { operator } = scene;
  await Promise.all([
    scene.type(requestLine(scene, anyJob(scene))),
    operator.wait(scene.between(20, scene.pick(200, 6_000))).then(operator.kill),
  ]);
  await hesitate(scene);
}

async function stop(scene: Scene): Promise<void> {
  const job = anyJob(scene);
  await scene.type(requestLine(scene, job));
  await hesitate(scene);
  const stopped = await scene.type(`stop ${job.name}`);
  if (scene.chance(0.6)) await followAdvice(scene, stopped);
}

async function cancel(scene: Scene): Promise<void> {
  const { pick, chance, type } = scene;
  const job = anyJob(scene);
  maybeOutage(scene);
  const id = idOf(await type(backfillLine(scene, job))) ?? "unknown";
  if (chance(0.4)) await type(requestLine(scene, job));
  await hesitate(scene);
  const { name } = pick(job, job, anyJob(scene));
  await ask(
    scene,
    pick(
      `cancel ${name}`,
      `cancel ${name} --id ${id}`,
      `cancel ${name} --all`,
      `cancel ${job.name} --all`,
    ),
  );
}

/** Some suspensions last until `status` recommends their end. */
async function suspend(scene: Scene): Promise<void> {
  const { name } = anyJob(scene);
  await scene.type(`suspend ${name}`);
  await ask(scene, requestLine(scene, anyJob(scene)));
  await hesitate(scene);
  if (scene.chance(0.4)) await scene.type(`resume ${name}`);
}

async function settleDoubts(scene: Scene): Promise<void> {
  const { books, jobs, pick, chance } = scene;
  const runs = jobs.flatMap(({ name }) => runsOf(books, name));
  const open = runs.filter(
    (run) => run.outcome === "inDoubt" && succeededAt(books, run) === Infinity,
  );
  for (const { name, job } of open.slice(-2)) {
    const choose = () =>
      ask(
        scene,
        pick(
          `confirm ${name} --run ${job}`,
          `retry ${name} --run ${job} --unfinished`,
          `retry ${name} --run ${job}`,
        ),
      );
    await choose();
    if (chance(0.3)) await choose();
  }
}

async function onCall(scene: Scene): Promise<void> {
  for (const { name } of scene.chance(0.5) ? scene.jobs : scene.jobs.toReversed()) {
    await scene.operator.rest();
    await followAdvice(scene, await scene.type(`status ${name}`));
  }
}

export async function retryAll(scene: Scene): Promise<void> {
  const line = `retry ${anyJob(scene).name} --all${maybeDownstream(scene)}`;
  await scene.operator.rest();
  maybeOutage(scene);
  await Promise.all([ask(scene, line), scene.chance(0.5) && scene.type(line)]);
}

async function closeByHand(scene: Scene): Promise<void> {
  const job = anyJob(scene);
  await scene.operator.rest();
  maybeOutage(scene);
  for (const time of timesToRepair(scene, job).slice(-2))
    await scene.type(`${scene.pick("confirm", "skip")} ${job.name} --run ${stamp(time)}`);
}

async function skipNext(scene: Scene): Promise<void> {
  const line = `skip ${anyJob(scene).name} --next`;
  await scene.operator.rest();
  maybeOutage(scene);
  await scene.type(line);
  if (scene.chance(0.25)) await scene.type(`${line} --undo`);
}

/** The team comes back some minutes or hours after the job's next scheduled time. */
export function afterNextTime(scene: Scene, job: BookedJob, act: () => Promise<void>): void {
  const table = originOf(scene.books, job).timetables.at(-1)!;
  scene.later(timeAfter(table, scene.stage.time.now) + scene.pick(0, 1, 9) * HOUR + HOUR / 12, act);
}

async function skipInFollower(scene: Scene): Promise<void> {
  const { jobs, pick, operator, type } = scene;
  const follower = pick(jobs.at(-1)!, ...jobs.slice(1));
  await operator.rest();
  await type(`skip ${follower.name} --next`);
  afterNextTime(scene, follower, async () => {
    await operator.rest();
    afterNextTime(scene, follower, () => retryAll(scene));
  });
}

async function changeFrequency(scene: Scene): Promise<void> {
  const job = anyJob(scene);
  editFrequency(scene, job);
  await hesitate(scene);
  if (scene.chance(0.6)) await ask(scene, requestLine(scene, job));
}

/** The holiday may be past or coming. */
async function removeHoliday(scene: Scene): Promise<void> {
  const job = scene.jobs.find(({ timetables }) => timetables.at(-1)?.holidays?.length);
  if (job === undefined) return;
  const holidays = job.timetables.at(-1)!.holidays!;
  const removed = scene.pick(...holidays);
  editJob(scene.stage, job, { holidays: holidays.filter((day) => day !== removed) });
  await hesitate(scene);
  if (scene.chance(0.6)) await ask(scene, backfillLine(scene, job));
}

async function editWhileSuspended(scene: Scene): Promise<void> {
  const { type, operator, pick, chance } = scene;
  const job = anyJob(scene);
  await type(`suspend ${job.name}`);
  afterNextTime(scene, job, async () => {
    await operator.rest();
    pick(edit, edit, editFrequency)(scene, job);
    await operator.rest();
    if (chance(0.6)) await followAdvice(scene, await type(`status ${job.name}`));
    await type(`resume ${job.name}`);
  });
}

/** The run of the job that `failing` draws then, if any, fails at the job's next time. The team reviews the night, and then acts. */
export function afterNight(
  scene: Scene,
  job: BookedJob,
  failing: () => BookedJob | undefined,
  act: () => Promise<void>,
): void {
  const { broken, operator, stage } = scene;
  afterNextTime(scene, job, async () => {
    const { name } = failing() ?? {};
    if (name !== undefined) broken.add(name);
    await operator.rest();
    broken.clear();
    scene.later(stage.time.now, act);
  });
}

export const lookAfterFailure = (scene: Scene): Promise<void> =>
  scene.pick(onCall, retryNewest, retryLoop, retryAll, twoPeople, editThenRequest)(scene);

/** The night fails, and someone starts the program by hand. A colleague who knows nothing of that may look after the failure too. */
async function repairByHand(scene: Scene): Promise<void> {
  const { books, operator, stage, type, pick, chance } = scene;
  const job = anyJob(scene);
  async function repair(): Promise<void> {
    const row = books.reviews.findLast(({ name }) => name === job.name)!.rows.at(-1);
    if (row === undefined || !OPEN.has(row.state)) return;
    if (!lacksWorkOfDate(scene, job, shownSpan(books, job, row, stage.time.now))) return;
    const id = `${REPAIR}${books.commands.length}`;
    maybeOutage(scene);
    await type(`${job.isReference && chance(0.7) ? "create" : "trigger"} ${job.name} --id ${id}`);
    await hesitate(scene);
    const hasStarted = books.runs.some((run) => run.id === id);
    if (!hasStarted || chance(0.5)) await operator.rest();
    if (chance(0.8)) await lookAfterFailure(scene);
  }
  afterNight(scene, job, () => pick(job, job, originOf(books, job)), repair);
}

/** The person cancels the automatic try only if `trigger` tells of it. */
async function repairWhileTryWaits(scene: Scene): Promise<void> {
  const { books, broken, jobs, operator, stage, type } = scene;
  const job = jobs.find(({ tries }) => tries > 0);
  if (job === undefined) return;
  afterNextTime(scene, job, async () => {
    const [since, time] = [stage.time.now, recentTime(scene, job, 0)];
    const failure = () =>
      runsOf(books, job.name, time).find(
        (run) => run.createdAt >= since && run.outcome === "failed",
      );
    broken.add(job.name);
    while (!failure() && stage.time.now < since + 60_000) await operator.wait(1_000);
    broken.clear();
    const failed = failure();
    await operator.wait(3_000);
    if (!failed || !lacksWorkOfDate(scene, job, { from: failed.previous, to: time })) return;
    const advisedBy = await type(`trigger ${job.name} --id ${REPAIR}${books.commands.length}`);
    for (const line of adviceIn(advisedBy))
      if (line.startsWith("stop ")) await type(line, { advisedBy });
  });
}

/** These move or close periods. Each plan has a day with only such incidents. */
export const OF_PERIODS = {
  retryAll,
  closeByHand,
  skipNext,
  skipInFollower,
  changeFrequency,
  removeHoliday,
  editWhileSuspended,
};

export const INCIDENTS = {
  ...OF_PERIODS,
  repairByHand,
  repairWhileTryWaits,
  retryLoop,
  retryNewest,
  twoPeople,
  editThenRequest,
  editWhileWaiting,
  retryDuringBackfill,
  repeatWhileTryWaits,
  killedCommand,
  usedId,
  crash,
  stop,
  cancel,
  suspend,
  settleDoubts,
  onCall,
};
