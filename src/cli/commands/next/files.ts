/** `lockedcron next -f`: the next runs of the LockedCronJobs in manifests. */
import type { Call, ExitCode, Io } from "../../framework/command.ts";
import { readInputs } from "../../manifests/folders.ts";
import type { Input } from "../../manifests/input.ts";
import { readConfigMap, type GivenCalendar } from "../lint/calendars.ts";
import { findingText, type PlacedFinding } from "../lint/finding.ts";
import { resultOf } from "../lint/given-calendars.ts";
import { splitKey } from "../../../api/names.ts";
import { envText } from "./env.ts";
import { judgeFiles, type GivenJob } from "../lint/judge.ts";
import { MAX_JOBS, MAX_RUNS } from "./limits.ts";
import { nameOf, printPreviews } from "./output.ts";
import { previewOf, type Preview, type PreviewOptions } from "./preview.ts";
import { DEFAULT_COUNT } from "./question.ts";

export async function previewFiles({ operands, values }: Call, io: Io): Promise<ExitCode> {
  const now = io.now();
  const inputs = await readInputs(io.stdin, operands);
  refuseManyJobs(inputs);
  const verdict = await judgeFiles(inputs, now, values.namespace);
  const findings = verdict.findings.filter(
    ({ severity, affectsTimes }) => severity === "error" || severity === "warning" || affectsTimes,
  );
  const options: PreviewOptions = {
    jobs: new Map(verdict.jobs.map((job) => [job.key, job])),
    calendarsAt: calendarReader(verdict.calendars, now),
    after: values.run ?? values.after,
    count: values.run === undefined ? Number(values.count ?? DEFAULT_COUNT) : 1,
    now,
  };
  refuseManyRuns(options);
  const jobs = values.run === undefined ? verdict.jobs : chosenJob(verdict.jobs, values.name);
  async function* previews(): AsyncGenerator<Preview, undefined> {
    for (const job of jobs) {
      const say = (severity: PlacedFinding["severity"], text: string): undefined =>
        void findings.push({ place: job.place, severity, message: `${nameOf(job)} ${text}` });
      const last = options.jobs.get(job.key) ?? job;
      if (last !== job) {
        say("warning", `is also in ${last.place}, and only that one is shown`);
        continue;
      }
      const preview = await previewOf(job, options, say);
      if (preview !== undefined && (values.run ?? preview.runs[0]) !== undefined) yield preview;
    }
  }
  if (values.run === undefined) await printPreviews(io, previews(), values.output === "json");
  else {
    const { value: preview } = await previews().next();
    if (preview !== undefined) await io.out(envText(preview, values.run, now));
    else if (jobs.length > 0)
      findings.push({ place: "--run", severity: "error", message: "the job has no scheduled run" });
  }
  for (const finding of findings) io.error(findingText(finding));
  if (findings.some(({ severity }) => severity === "error")) return 1;
  if (verdict.jobs.length > 0) return 0;
  io.error(
    "lockedcron next: these files have no LockedCronJob. For a CronJob: lockedcron convert FILE | lockedcron next -f -\n",
  );
  return 1;
}

/** The one job for --run, or none if the files have none. */
function chosenJob(jobs: readonly GivenJob[], name: string | undefined): GivenJob[] {
  const meant = jobs.filter(
    ({ key }) => name === undefined || name === key || name === splitKey(key).name,
  );
  const keys = new Set(meant.map(({ key }) => key));
  if (keys.size === 1 || jobs.length === 0) return meant.slice(-1);
  const some = jobs.slice(0, 3).map(nameOf).join(", ");
  throw new Error(
    keys.size === 0
      ? `--name: these files have no job ${name}. They have, for example, ${some}`
      : `these files have ${keys.size} jobs. Choose one with --name, such as ${some}`,
  );
}

/** Counts in the text, because parsing so many manifests is what takes minutes. */
function refuseManyJobs(inputs: readonly Input[]): void {
  const { length } = inputs.flatMap(
    ({ text }) => text.match(/\bkind"?: *["']?LockedCronJob\b/g) ?? [],
  );
  if (length > MAX_JOBS)
    throw new Error(
      `-f: these files name the kind LockedCronJob ${length} times, and the limit is ${MAX_JOBS}. Give fewer at once, such as those of one namespace`,
    );
}

function refuseManyRuns({ jobs: { size }, count }: PreviewOptions): void {
  if (size * count > MAX_RUNS)
    throw new Error(
      `--count: ${count} runs for each of ${size} jobs exceed the limit of ${MAX_RUNS}. Write --count ${Math.floor(MAX_RUNS / size)}, or give fewer jobs`,
    );
}

/** @param given as they were read for `now` */
function calendarReader(
  given: readonly GivenCalendar[],
  now: number,
): PreviewOptions["calendarsAt"] {
  const byInstant = new Map([[now, given]]);
  return async (ms) => {
    if (!byInstant.has(ms)) {
      const calendars: GivenCalendar[] = [];
      for (const { manifest } of given) calendars.push(await readConfigMap(manifest, ms));
      byInstant.set(ms, calendars);
    }
    return (name) => {
      const result = resultOf(byInstant.get(ms) ?? [], name);
      return result.ok
        ? result
        : { ok: false, message: `${result.message}. Give its labelled ConfigMap with -f` };
    };
  };
}
