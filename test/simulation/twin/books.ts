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
  hasFailedJob: boolean;
  /** What `history --periods --check` says of it. Only a doubled run is asked. */
  passesProof?: boolean;
}

export const imageOf = ({ spec }: Job): string | undefined =>
  (spec as JobTemplate["spec"]).template.spec.containers[0]!.image;

export const jobOf = ({ metadata }: Job): string => metadata.ownerReferences![0]!.name;

export function createBooks({ fleet, runs }: Plan) {
  const entries = runs.map((run): Entry => ({
    ...run,
    pods: [],
    finished: [],
    hasFailedJob: false,
  }));
  const byTime = new Map(entries.map((entry) => [`${entry.job} ${entry.time}`, entry]));
  /** By the name of a Job. Those before and after the counted days have none. */
  const byJob = new Map<string, Entry | undefined>();

  return {
    entries,
    open(stage: Stage): void {
      stage.api.on<Job>("jobs", ({ after: job }) => {
        if (job === undefined) return;
        const time = Date.parse(job.metadata.annotations![SCHEDULED]!);
        if (Number.isNaN(time)) throw new Error(`Job ${job.metadata.name} names no time`);
        const entry = byTime.get(`${jobOf(job)} ${time}`);
        byJob.set(job.metadata.name, entry);
        if (entry && job.status?.conditions?.some(({ type }) => type === "Failed"))
          entry.hasFailedJob = true;
      });
      stage.onProgramFinished = (job) => byJob.get(job)?.finished.push(stage.time.now);
    },
    /** What the next pod of this Job does. */
    workOf(job: Job): Work {
      const member = fleet.find(({ name }) => name === jobOf(job))!;
      const { lastsMs, onTerm } = member;
      const entry = byJob.get(job.metadata.name);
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
