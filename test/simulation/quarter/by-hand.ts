/** Manual runs that are not the job's usual work: probes, smoke tests, and runs that are told what to bill. */
import { stamp } from "../world/time.ts";
import { hasOpenRequest, originOf, runsOf, type BookedJob, type Row } from "./books/books.ts";
import { entriesOf, isBooked, piecesOf, type Span } from "./books/entries.ts";
import { REPAIR } from "./books/manual-runs.ts";
import { shownSpan } from "./books/times.ts";
import { afterNight, lookAfterFailure } from "./incidents.ts";
import { anyJob, ask, backfillLine, hesitate, type Scene } from "./people.ts";
import { PROBES } from "./programs.ts";
import { timeAfter, timeBefore } from "./timetable.ts";

const verbFor = ({ chance }: Scene, job: BookedJob): string =>
  job.isReference && chance(0.6) ? "create" : "trigger";

/** Only a taken-over job has a CronJob from which a person can create a Job with our variables. */
const takenOver = (scene: Scene): BookedJob | undefined =>
  scene.jobs.find(({ isReference }) => isReference);

/** A colleague comes while the run is active, or after its end. */
export async function startRepair(scene: Scene, line: string): Promise<void> {
  const { books, operator, type, chance } = scene;
  const id = `${REPAIR}${books.commands.length}`;
  await type(`${line} --id ${id}`);
  await hesitate(scene);
  if (chance(0.7) || !books.runs.some((run) => run.id === id)) await operator.rest();
}

export const startWithArguments = (scene: Scene, job: BookedJob, words: string[]): Promise<void> =>
  startRepair(
    scene,
    `${verbFor(scene, job)} ${job.name} ${words.map((word) => `--args=${word}`).join(" ")}`,
  );

/** The person reads the job's gauges before and after it. */
export async function startProbe(scene: Scene, job: BookedJob): Promise<void> {
  const { books, operator, stage, type, pick } = scene;
  const [verb, id] = [verbFor(scene, job), `probe-${books.commands.length}`];
  const flag = verb === "create" ? pick("--command", "--args") : "--args";
  await operator.rest();
  const [from, before] = [stage.time.now, operator.gaugesOf(job.name)];
  await type(`${verb} ${job.name} ${flag}=${pick(...PROBES)} --id ${id}`);
  await operator.rest();
  const after = operator.gaugesOf(job.name);
  books.probes.push({ name: job.name, from, to: stage.time.now, before, after });
}

/** The periods that the last review has shown in this state. */
function spansWith({ books, stage }: Scene, job: BookedJob, state: Row["state"]): Span[] {
  const { rows } = books.reviews.findLast(({ name }) => name === job.name)!;
  return rows
    .filter((row) => row.state === state && !row.isSpan && runsOf(books, job.name, row.time)[0])
    .map((row) => shownSpan(books, job, row, stage.time.now));
}

/** A failed period of any age that the books lack, and that nobody else has asked for. */
function lackingSpan(scene: Scene, job: BookedJob): Span | undefined {
  const entries = entriesOf(scene.books.entries, job.name);
  const spans = spansWith(scene, job, "Failed").filter(
    (span) => !piecesOf(entries, span).some(isBooked),
  );
  return spans.length === 0 || scene.jobs.some(hasOpenRequest) ? undefined : scene.pick(...spans);
}

function comingSpan({ books, stage }: Scene, job: BookedJob): Span {
  const table = originOf(books, job).timetables.at(-1)!;
  const to = timeAfter(table, stage.time.now);
  return { from: timeBefore(table, to), to };
}

/** They know nothing of the manual run. */
const colleague = (scene: Scene, job: BookedJob): Promise<unknown> =>
  scene.pick<() => Promise<unknown>>(
    () => lookAfterFailure(scene),
    () => ask(scene, `retry ${job.name} --all`),
    () => ask(scene, `retry ${job.name}`),
    () => ask(scene, backfillLine(scene, job)),
  )();

async function probe(scene: Scene): Promise<void> {
  const job = anyJob(scene);
  afterNight(
    scene,
    job,
    () => (scene.chance(0.8) ? job : undefined),
    async () => {
      await startProbe(scene, job);
      await colleague(scene, job);
    },
  );
}

async function repairWithArguments(scene: Scene): Promise<void> {
  const job = anyJob(scene);
  afterNight(
    scene,
    job,
    () => job,
    async () => {
      const span = lackingSpan(scene, job);
      if (span === undefined) return;
      await startWithArguments(scene, job, [stamp(span.from), stamp(span.to)]);
      await colleague(scene, job);
    },
  );
}

/** The period is open, done, or still to come. */
async function runWithPeriod(scene: Scene): Promise<void> {
  const job = takenOver(scene);
  if (job === undefined) return repairWithArguments(scene);
  const isOpen = scene.chance(0.5);
  afterNight(
    scene,
    job,
    () => (isOpen ? job : undefined),
    async () => {
      const span = isOpen
        ? lackingSpan(scene, job)
        : scene.pick(comingSpan(scene, job), spansWith(scene, job, "Done").at(-1));
      if (span === undefined) return;
      const [from, to] = [stamp(span.from), stamp(span.to)];
      await startRepair(
        scene,
        `create ${job.name} --env=LOCKEDCRON_PREVIOUS_TIME=${from} --env=LOCKEDCRON_SCHEDULED_TIME=${to}`,
      );
      await colleague(scene, job);
    },
  );
}

/** CI deploys the fix, starts it once, and repairs the night. */
async function smokeTest(scene: Scene): Promise<void> {
  const { books, jobs, operator, type, pick } = scene;
  const named = jobs.filter(({ namesPeriod }) => namesPeriod);
  if (named.length === 0) return probe(scene);
  const job = pick(...named);
  afterNight(
    scene,
    job,
    () => job,
    async () => {
      await type(`${verbFor(scene, job)} ${job.name} --id build-${books.commands.length}`);
      await pick(operator.rest, () => hesitate(scene))();
      await colleague(scene, job);
    },
  );
}

/** A script repairs a job, which may wait for one that has failed before it. */
async function retryAndWait(scene: Scene): Promise<void> {
  const { books, jobs, type, pick } = scene;
  const job = jobs.at(-1)!;
  afterNight(
    scene,
    job,
    () => pick(job, jobs[0]!, originOf(books, job)),
    async () => {
      await type(`retry ${job.name} --all --wait`);
    },
  );
}

export const BY_HAND = { probe, repairWithArguments, runWithPeriod, smokeTest, retryAndWait };
