/** `lockedcron next -f`: the next runs of the LockedCronJobs in manifests. */
import type { Call, ExitCode, Io } from "../../framework/command.ts";
import { readInputs } from "../../manifests/folders.ts";
import type { Input } from "../../manifests/input.ts";
import { readConfigMap, type GivenCalendar } from "../lint/calendars.ts";
import { findingText, type PlacedFinding } from "../lint/finding.ts";
import { resultOf } from "../lint/given-calendars.ts";
import { judgeFiles } from "../lint/judge.ts";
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
    after: values.after,
    count: Number(values.count ?? DEFAULT_COUNT),
    now,
  };
  refuseManyRuns(options);
  async function* previews(): AsyncGenerator<Preview> {
    for (const job of verdict.jobs) {
      const say = (severity: PlacedFinding["severity"], text: string): undefined =>
        void findings.push({ place: job.place, severity, message: `${nameOf(job)} ${text}` });
      const last = options.jobs.get(job.key) ?? job;
      if (last !== job) {
        say("warning", `is also in ${last.place}, and only that one is shown`);
        continue;
      }
      const preview = await previewOf(job, options, say);
      if (preview !== undefined && preview.runs.length > 0) yield preview;
    }
  }
  await printPreviews(io, previews(), values.output === "json");
  for (const finding of findings) io.error(findingText(finding));
  if (findings.some(({ severity }) => severity === "error")) return 1;
  if (verdict.jobs.length > 0) return 0;
  io.error(
    "lockedcron next: these files have no LockedCronJob. For a CronJob: lockedcron convert FILE | lockedcron next -f -\n",
  );
  return 1;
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
