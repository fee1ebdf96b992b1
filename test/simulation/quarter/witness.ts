/** Writes into the books what anyone can see: Jobs, the status and the history. */
import type { Job, LockedCronJob } from "../../../src/api/types.ts";
import type { Stored } from "../world/api-server.ts";
import type { Simulated } from "../world/command-line.ts";
import { stamp } from "../world/time.ts";
import {
  jobOf,
  type BookedJob,
  type Books,
  type HistoryLine,
  type Periods,
  type Review,
  type Run,
  type ShownRequest,
} from "./books/books.ts";
import { placeOf } from "./manifests.ts";

const CAUSES: Record<string, Run["cause"]> = {
  backfill: "request",
  retry: "try",
  trigger: "trigger",
};

function runOf({ metadata, spec }: Job, createdAt: number): Run {
  const { template } = spec as unknown as {
    template: { spec: { containers: { env: { name: string; value: string }[] }[] } };
  };
  const env = (name: string) =>
    template.spec.containers[0]!.env.find((one) => one.name === `LOCKEDCRON_${name}`)?.value;
  const [kind = "", id] = metadata.annotations?.["lockedcron.io/manual"]?.split("/") ?? [];
  return {
    name: metadata.labels!["lockedcron.io/name"]!,
    job: metadata.name,
    time: Date.parse(env("SCHEDULED_TIME")!),
    previous: Date.parse(env("PREVIOUS_TIME") ?? ""),
    cause: CAUSES[kind] ?? "schedule",
    id: kind === "retry" ? undefined : id,
    try: Number(env("TRY") ?? 1),
    createdAt,
    endedAt: Infinity,
    outcome: "active",
  };
}

/** @param doubtful the Jobs whose pod reports no reliable exit code */
export function watchJobs({ stage }: Simulated, books: Books, doubtful: ReadonlySet<string>): void {
  stage.api.on<Job>("jobs", ({ before, after, at }) => {
    const { metadata, status } = (after ?? before)!;
    if (metadata.annotations?.["lockedcron.io/placeholder"] !== undefined) return;
    if (before === undefined) {
      const run = runOf(after!, at);
      books.runs.push(run);
      const previous = Number.isNaN(run.previous) ? "" : stamp(run.previous);
      return stage.say?.(
        `JOB ${run.job} (${previous}, ${stamp(run.time)}] by ${run.cause} ${run.id ?? ""}`,
      );
    }
    const run = books.runs.findLast(({ job }) => job === metadata.name)!;
    const has = (type: string) => status?.conditions?.some((one) => one.type === type) === true;
    // A Job that is being deleted may still complete.
    if (run.outcome !== "active" && !(run.outcome === "stopped" && has("Complete"))) return;
    run.isDoneAfterStop = run.outcome === "stopped";
    if (has("Complete")) run.outcome = "succeeded";
    else if (has("Failed")) run.outcome = doubtful.has(run.job) ? "inDoubt" : "failed";
    else if (after === undefined || metadata.deletionTimestamp !== undefined)
      run.outcome = "stopped";
    else return;
    run.endedAt = at;
    stage.say?.(`END ${run.job} ${run.outcome}`);
  });
}

const textOf = ({ id, state, skipped = 0, reason = "", message = "" }: ShownRequest): string =>
  `${id} ${state}, ${skipped} skipped ${reason} ${message}`;

export function watchStatus({ stage }: Simulated, books: Books): void {
  stage.api.on<Stored>("lockedcronjobs", ({ after, at }) => {
    if (after?.status === undefined) return;
    const { name, shown } = jobOf(books, after.metadata.name);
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
  job.history = lines.map((line, index) => ({
    ...line,
    time: Date.parse(line.scheduled),
    seenAt: job.history[index]?.seenAt ?? stage.time.now,
  }));
}

export async function readPeriods({ command }: Simulated, name: string): Promise<Periods> {
  const { code, out, error } = await command("history", name, "--periods", "-o", "json");
  if (code !== 0) throw new Error(error);
  const rows = JSON.parse(out) as { scheduled: string; state: string }[];
  return new Map(rows.map(({ scheduled, state }) => [Date.parse(scheduled), state]));
}

export async function readOpenTimes(cluster: Simulated, name: string): Promise<Review> {
  const { api, time, say } = cluster.stage;
  const periods = await readPeriods(cluster, name);
  const { status } = api.get("lockedcronjobs", placeOf(name)) as LockedCronJob;
  const others = [...periods].filter(([, state]) => state !== "Done");
  if (others.length > 0)
    say?.(`PERIODS ${name}: ${others.map(([at, state]) => `${stamp(at)} ${state}`).join(", ")}`);
  return { name, at: time.now, periods, count: status?.openTimes?.count };
}
