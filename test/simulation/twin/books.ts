/** The programs of one side, and the books of what they have done for each scheduled time. */
import type { Job, JobTemplate } from "../../../src/api/types.ts";
import type { Work } from "../plan.ts";
import { SCHEDULED } from "../takeover/cron-controller.ts";
import type { Stage } from "../world/stage.ts";
import { POD_WAIT_MS, type Plan, type Run } from "./plan.ts";

export const FAILING_IMAGE = "work:broken";
const GRACE_MS = 30_000;
const HELPER = { lastsMs: 1_000, stopsMs: 100, fails: false };

export interface Entry extends Run {
  /** When each of its pods came to a node. */
  pods: number[];
  /** When a program has done the whole work. */
  finished: number[];
  /** When each of its Jobs has failed, by the Job's name. */
  failures: Map<string, number>;
}

/** A program has done the whole work, and its pod was not disrupted meanwhile. So anybody can know that. */
export interface Success {
  job: string;
  /** The scheduled time, which may lie after the counted days. */
  time: number;
  startedAt: number;
}

export interface Books {
  entries: Entry[];
  /** In the order of their ends. */
  successes: Success[];
  /** When a person has rolled a job back, or deleted a stuck Job of it. */
  repairs: { job: string; at: number }[];
}

export const imageOf = ({ spec }: Job): string | undefined =>
  (spec as JobTemplate["spec"]).template.spec.containers[0]!.image;

export const jobOf = ({ metadata }: Job): string => metadata.ownerReferences![0]!.name;

export const hasFailed = ({ status }: Job): boolean =>
  status?.conditions?.some(({ type }) => type === "Failed") === true;

export function disruptedAt({ incident, pods: [first] }: Entry): number | undefined {
  const { disruption } = incident?.first ?? {};
  return disruption && first !== undefined ? first + disruption.afterMs : undefined;
}

export function createBooks({ fleet, runs }: Plan) {
  const entries = runs.map((run): Entry => ({
    ...run,
    pods: [],
    finished: [],
    failures: new Map(),
  }));
  const books: Books = { entries, successes: [], repairs: [] };
  const memberOf = (job: string) => fleet.find(({ name }) => name === job)!;
  const byTime = new Map(entries.map((entry) => [`${entry.job} ${entry.time}`, entry]));
  /** By the name of a Job. Those before and after the counted days have no entry. */
  const byJob = new Map<string, { job: string; time: number; entry: Entry | undefined }>();

  function finish(name: string, now: number): void {
    const { job, time, entry } = byJob.get(name)!;
    entry?.finished.push(now);
    const startedAt = now - memberOf(job).lastsMs;
    const isInDoubt = startedAt <= ((entry && disruptedAt(entry)) ?? -Infinity);
    if (!isInDoubt) books.successes.push({ job, time, startedAt });
  }

  return {
    books,
    open(stage: Stage): void {
      stage.api.on<Job>("jobs", ({ after: job }) => {
        if (job === undefined) return;
        const { name, annotations } = job.metadata;
        const time = Date.parse(annotations![SCHEDULED]!);
        if (Number.isNaN(time)) throw new Error(`Job ${name} names no time`);
        const entry = byTime.get(`${jobOf(job)} ${time}`);
        byJob.set(name, { job: jobOf(job), time, entry });
        if (hasFailed(job) && entry?.failures.has(name) === false)
          entry.failures.set(name, stage.time.now);
      });
      stage.onProgramFinished = (name) => finish(name, stage.time.now);
    },
    /** What the next pod of this Job does. */
    workOf(job: Job): Work {
      const member = memberOf(jobOf(job));
      const { lastsMs, onTerm } = member;
      const { entry } = byJob.get(job.metadata.name)!;
      const isFirst = entry?.pods.push(Date.now()) === 1;
      return {
        waitsMs: POD_WAIT_MS,
        lastsMs,
        fails: false,
        stopsMs: onTerm === "ignores" ? GRACE_MS : 100,
        ...(onTerm !== "dies" && { onTerm }),
        ...(member.hasInitContainer && { init: HELPER }),
        ...(member.hasSecondContainer && { proxy: HELPER }),
        ...entry?.incident?.each,
        ...(isFirst && entry.incident?.first),
        ...(imageOf(job) === FAILING_IMAGE && { failsUntil: Infinity }),
      };
    },
  };
}
