/** Writes into the books what anyone can see: Jobs, the status and the history. */
import type { Job, LockedCronJob } from "../../../src/api/types.ts";
import type { Stored } from "../world/api-server.ts";
import type { Simulated } from "../world/command-line.ts";
import { stamp } from "../world/time.ts";
import {
  flagsOfRange,
  jobOf,
  type BookedJob,
  type Books,
  type HistoryLine,
  type Proof,
  type Range,
  type Run,
  type ShownRequest,
} from "./books/books.ts";
import { spanText } from "./books/entries.ts";
import { placeOfJob } from "./manifests.ts";
import { inTeamNames } from "./names.ts";
import { deedOfManualRun, variableOf, type Container } from "./programs.ts";

const CAUSES: Record<string, Run["cause"]> = {
  backfill: "request",
  retry: "try",
  trigger: "trigger",
};

function runOf(books: Books, { metadata, spec }: Job, createdAt: number): Run {
  const { template } = spec as unknown as { template: { spec: { containers: Container[] } } };
  const container = template.spec.containers[0]!;
  const env = (name: string) => variableOf(container, name);
  const label = metadata.labels?.["lockedcron.io/name"];
  const own = label && inTeamNames(label);
  const [kind = "", id] = own
    ? (metadata.annotations?.["lockedcron.io/manual"]?.split("/") ?? [])
    : ["trigger", metadata.name];
  const run: Run = {
    name: own ?? metadata.ownerReferences![0]!.name,
    job: metadata.name,
    time: Date.parse(own ? env("SCHEDULED_TIME")! : metadata.creationTimestamp),
    previous: Date.parse(env("PREVIOUS_TIME") ?? ""),
    cause: CAUSES[kind] ?? "schedule",
    isOwn: own !== undefined,
    id: kind === "retry" ? undefined : id,
    try: Number(env("TRY") ?? 1),
    createdAt,
    endedAt: Infinity,
    outcome: "active",
  };
  const triesManualRun = (one: Run): boolean =>
    run.cause === "try" && one.cause === "trigger" && one.name === own && one.time === run.time;
  if (run.cause === "trigger" || books.runs.some(triesManualRun))
    return { ...run, ...deedOfManualRun(books, run, container) };
  if (jobOf(books, run.name).dates) return { ...run, date: env("SCHEDULED_DATE") };
  return Number.isNaN(run.previous) ? run : { ...run, work: { from: run.previous, to: run.time } };
}

/** @param doubtful the Jobs whose pod reports no reliable exit code */
export function watchJobs({ stage }: Simulated, books: Books, doubtful: ReadonlySet<string>): void {
  stage.api.on<Job>("jobs", ({ before, after, at }) => {
    const { metadata, status } = (after ?? before)!;
    if (metadata.annotations?.["lockedcron.io/placeholder"] !== undefined) return;
    if (before === undefined) {
      const run = runOf(books, after!, at);
      books.runs.push(run);
      const previous = Number.isNaN(run.previous) ? "" : stamp(run.previous);
      const deed = [run.manual, run.manual && run.work && spanText(run.work), run.date];
      return stage.say?.(
        `JOB ${run.job} (${previous}, ${stamp(run.time)}] by ${[run.cause, run.id, ...deed].filter(Boolean).join(" ")}`,
      );
    }
    const run = books.runs.findLast(({ job }) => job === metadata.name)!;
    const has = (type: string) => status?.conditions?.some((one) => one.type === type) === true;
    // A Job that is being deleted may still complete.
    if (run.outcome !== "active" && !(run.outcome === "stopped" && has("Complete"))) return;
    if (has("Complete")) run.outcome = "succeeded";
    else if (has("Failed")) run.outcome = doubtful.has(run.job) ? "inDoubt" : "failed";
    else if (after === undefined || metadata.deletionTimestamp !== undefined)
      run.outcome = "stopped";
    else return;
    run.endedAt = at;
    stage.say?.(`END ${run.job} ${run.outcome}`);
  });
}

/** A program that finishes books its work, whatever Kubernetes and the operator learn of it. */
export function watchPrograms({ stage }: Simulated, books: Books): void {
  stage.onProgramFinished = (job) => {
    const run = books.runs.findLast((one) => one.job === job)!;
    const { name, work } = run;
    run.finishedAt = stage.time.now;
    if (work) books.entries.push({ name, kind: "run", at: run.finishedAt, ...work, job });
  };
}

const textOf = ({ id, state, skipped = 0, reason = "", message = "" }: ShownRequest): string =>
  `${id} ${state}, ${skipped} skipped ${reason} ${message}`;

export function watchStatus({ stage }: Simulated, books: Books): void {
  stage.api.on<Stored>("lockedcronjobs", ({ after, at }) => {
    if (after?.status === undefined) return;
    const { name, shown } = jobOf(books, inTeamNames(after.metadata.name));
    for (const request of (after.status as { requests?: ShownRequest[] }).requests ?? []) {
      const old = shown.get(request.id);
      const endedAt = request.state === "Open" ? Infinity : Math.min(at, old?.endedAt ?? at);
      shown.set(request.id, { ...request, endedAt });
      if (old === undefined || textOf(old) !== textOf(request))
        stage.say?.(`STATUS ${name}: ${textOf(request)}`);
    }
  });
}

export async function readHistory({ command, stage }: Simulated, job: BookedJob): Promise<void> {
  const { code, out, error } = await command("history", job.name, "-o", "json");
  if (code !== 0) throw new Error(error);
  const lines = JSON.parse(out) as (HistoryLine & { scheduled: string })[];
  for (const { scheduled, outcome, reason, count = 1 } of lines.slice(job.history.length)) {
    if (outcome === "Missed" || outcome === "Skipped")
      stage.say?.(`HISTORY ${job.name}: ${count} up to ${scheduled} ${outcome} ${reason}`);
  }
  const isSame = (one: HistoryLine, other: (typeof lines)[number] | undefined): boolean =>
    other !== undefined &&
    one.time === Date.parse(other.scheduled) &&
    one.job === other.job &&
    one.reason === other.reason;
  // A restore takes the newest lines back.
  const kept = job.history.filter((line, index) => isSame(line, lines[index]));
  job.formerLines.push(...job.history.filter((line) => !kept.includes(line)));
  job.history = lines.map((line, index) => ({
    ...line,
    time: Date.parse(line.scheduled),
    seenAt: kept.includes(job.history[index]!) ? job.history[index]!.seenAt : stage.time.now,
  }));
}

/** Each look at the periods is a check, which the judge compares with the books. */
export async function readProof(
  { command, stage }: Simulated,
  books: Books,
  name: string,
  range: Range = {},
): Promise<Proof> {
  const flags = flagsOfRange(range);
  const at = stage.time.now;
  const { code, out, error } = await command(
    "history",
    name,
    "--periods",
    "--check",
    "-o",
    "json",
    ...flags,
  );
  if (out === "") throw new Error(error);
  const printed = JSON.parse(out) as {
    scheduled: string;
    periodStart?: string;
    state: string;
    span?: string;
  }[];
  const rows = printed.map(({ scheduled, periodStart, state, span }) => ({
    time: Date.parse(scheduled),
    periodStart: periodStart === undefined ? undefined : Date.parse(periodStart),
    state,
    isSpan: span !== undefined,
  }));
  const notDone = printed
    .filter(({ state }) => state !== "Done")
    .map(({ scheduled, periodStart = "?", state }) => `(${periodStart}, ${scheduled}] ${state}`);
  const summary = [`${rows.length - notDone.length} Done`, ...notDone].join(", ");
  stage.say?.(`CHECK ${[name, ...flags].join(" ")} exit ${code}: ${summary}`);
  const proof = { name, at, ...range, rows, passes: code === 0, summary: error };
  books.proofs.push(proof);
  return proof;
}

export async function readReview(cluster: Simulated, books: Books, name: string): Promise<void> {
  const { api, time } = cluster.stage;
  const { rows } = await readProof(cluster, books, name);
  const { status } = api.get("lockedcronjobs", placeOfJob(jobOf(books, name))) as LockedCronJob;
  books.reviews.push({ name, at: time.now, rows, count: status?.openTimes?.count });
}
