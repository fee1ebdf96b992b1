/** Plays a plan with the real commands, and notes the forecasts of quiet moments and the Jobs that follow. */
import { withJobs, type World } from "../requests/world.ts";
import { NAME_LABEL } from "../../../src/api/names.ts";
import type { Job, StoredRecord } from "../../../src/api/types.ts";
import { rfc3339 } from "../../../src/base/text.ts";
import { ownLedger } from "../../../src/client/cluster/ask.ts";
import { forecastOf, forecastText, type Forecast } from "../../../src/client/forecast/forecast.ts";
import type { Seen } from "../../../src/client/facts/records.ts";
import { viewOf } from "../../../src/domain/job/job.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { Plan } from "../../../src/ui/next/plan.ts";
import { diceOf } from "../plan.ts";
import { NAMESPACE } from "../world/replicas.ts";
import type { Tell } from "../world/stage.ts";
import { BEGIN } from "../world/time.ts";
import { MINUTES, type ForecastPlan, type ForecastStep } from "./plan.ts";
import { upcomingOf } from "./upcoming.ts";

const START = BEGIN + 52 * 60_000;

/** What a person sees: all records, the status of each job, or that of one job. */
const READERS = ["ledgers", "statuses", "own status"] as const;

export interface Taken {
  at: number;
  job: string;
  reader: (typeof READERS)[number];
  forecast: Forecast | undefined;
  text: string;
  /** Its row in Upcoming. The page has all jobs of a namespace, so one reader has none. */
  row: Plan | undefined;
}

export interface Observed {
  forecasts: Taken[];
  starts: { at: number; job: string; tick: number }[];
  /** A person has changed something, or a run has failed. */
  interventions: { at: number; job: string }[];
  end: number;
}

function commandOf({ do: verb, job, at, seconds }: ForecastStep): string {
  const time = (offset: number): string => rfc3339(START + 1000 * (at + offset));
  if (verb === "suspendUntil") return `suspend ${job} --until ${time(seconds)}`;
  if (verb === "planPause")
    return `suspend ${job} --note ${at} --from ${time(seconds)} --until ${time(seconds + 180)}`;
  if (verb === "backfill")
    return `backfill ${job} --from ${time(-Math.min(seconds, at - 5))} --to ${time(0)} --yes`;
  return verb === "skip" ? `skip ${job} --next` : `${verb} ${job}`;
}

export function createCalendar(w: World, day: string): void {
  w.api.create(resources.configMaps, {
    metadata: { namespace: NAMESPACE, name: "days", labels: { "lockedcron.io/calendar": "true" } },
    data: { days: `${day}\n2999-01-01` },
  } as never);
}

export const seenIn = (w: World, name: string): Seen => ({
  object: w.get(name),
  ledger: ownLedger(w.get(name), w.api.find("ledgers", w.keyOf(name)) as StoredRecord),
});

/** The status has caught up so long after the last change of a ledger. */
const QUIET_MS = 4_000;

export async function playForecasts(
  plan: ForecastPlan,
  tell?: Tell,
  foresee = forecastOf,
): Promise<Observed> {
  const seen: Observed = { forecasts: [], starts: [], interventions: [], end: 0 };
  const { between } = diceOf(plan.seed);
  const failing = new Set<string>();
  const nameOf = (job: Job): string => job.metadata.labels![NAME_LABEL]!;
  let time = { now: 0 };
  function intervene(at: number, job: string, line: string): void {
    seen.interventions.push({ at, job });
    tell?.(at, line);
  }
  function workOf(job: Job) {
    const fails = failing.delete(nameOf(job));
    if (fails) intervene(time.now, nameOf(job), `${job.metadata.name} fails`);
    return { lastsMs: 500, stopsMs: 100, fails };
  }
  async function play(w: World): Promise<void> {
    time = w.stage.time;
    const until = (seconds: number) => w.wait(Math.max(0, seconds - (time.now - START) / 1000));
    let changedAt = 0;
    w.api.on("ledgers", () => void (changedAt = time.now));
    w.api.on<Job>("jobs", ({ before, after }) => {
      if (before) return;
      seen.starts.push({ at: time.now, job: nameOf(after!), tick: viewOf(after!).tick! });
      tell?.(time.now, `${nameOf(after!)} starts ${rfc3339(viewOf(after!).tick!)}`);
    });
    createCalendar(w, plan.excluded);
    await w.withoutOperator(() => until(0));
    await until(4);
    for (const [name, spec] of Object.entries(plan.specs)) w.create(name, spec);
    for (let minute = 0; minute < MINUTES; minute++) {
      for (const step of plan.steps.filter(({ at }) => Math.floor(at / 60) === minute)) {
        await until(step.at);
        if (step.do === "fail") failing.add(step.job);
        else {
          const at = time.now;
          const { code, out } = await w.run(commandOf(step));
          if (code === 0) intervene(at, step.job, `$ ${commandOf(step)}\n${out.trim()}`);
        }
      }
      await until(60 * minute + between(25, 58) + 0.5);
      if (time.now - changedAt < QUIET_MS) continue;
      for (const job of Object.keys(plan.specs))
        for (const reader of READERS) {
          const read = (name: string): Seen =>
            reader === "ledgers" ? seenIn(w, name) : { object: w.get(name) };
          if (reader === "own status" && plan.specs[job]!.after === undefined) continue;
          const forecast = foresee(read(job), time.now, reader === "own status" ? undefined : read);
          seen.forecasts.push({
            at: time.now,
            job,
            reader,
            forecast,
            text: forecastText(forecast, time.now),
            row: reader === "own status" ? undefined : upcomingOf(job, time.now, read),
          });
        }
    }
    await until(2 * 60 * MINUTES);
    seen.end = time.now;
  }
  await withJobs({}, play, { workOf, seed: plan.seed, stepMs: 1_000 });
  return seen;
}
