/** Opens a job of a recording with the readers of today. */
import { keyOf, NAME_LABEL } from "../../src/api/names.ts";
import type { LockedCronJob } from "../../src/api/types.ts";
import {
  createJobIndex,
  keptOfForeignJob,
  type JobsOfCronJob,
} from "../../src/controller/takeover/job-index.ts";
import { buildJob, occasionOf } from "../../src/domain/job/build.ts";
import { viewOf, type JobView } from "../../src/domain/job/job.ts";
import { parseLedger } from "../../src/domain/formats/ledger-json.ts";
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import type { Run } from "../../src/domain/formats/run.ts";
import { parseSpec, type ParseScheduleResult } from "../../src/domain/schedule/index.ts";
import { resolved } from "../../src/domain/takeover/provider.ts";
import { specWith, type Resolved } from "../../src/domain/takeover/reference.ts";
import { NAMESPACE } from "./scenes.ts";
import type { Recording } from "./stored.ts";

export interface Opened {
  owner: LockedCronJob;
  schedule: ParseScheduleResult;
  text: string;
  ledger: Ledger;
  jobs: JobView[];
  /** Of the last decision that it has stored, ms. */
  now: number;
}

export const usesLeases = ({ all }: Recording): boolean => all("Ledger").length === 0;

/** What the watch of the Jobs without our label knows of a CronJob. */
function foreignJobsOf(stored: Recording, cronJob: string): JobsOfCronJob {
  const index = createJobIndex(() => {});
  for (const job of stored.all("Job")) {
    if (job.metadata.labels?.[NAME_LABEL] === undefined) index.put(keptOfForeignJob(job));
  }
  return index.of(keyOf(NAMESPACE, cronJob));
}

/** As the controller sees it: with the fields and the Jobs of its CronJob. */
function ownerOf(stored: Recording, name: string): Resolved {
  const owner = stored.one("LockedCronJob", name);
  if (owner.spec.cronJobRef === undefined) return owner;
  const cronJob = { ...stored.one("CronJob", name), images: owner.status!.cronJob!.images! };
  const spec = { ...specWith(owner.spec, cronJob.spec), jobTemplate: cronJob.spec.jobTemplate! };
  const { holder } = stored.one("Takeover", name).spec;
  return resolved({ ...owner, spec }, { name, cronJob, holder, ...foreignJobsOf(stored, name) });
}

export function open(stored: Recording, name: string): Opened {
  const owner = ownerOf(stored, name);
  const text = usesLeases(stored)
    ? stored.one("Lease", `lockedcron-${name}`).metadata.annotations!["lockedcron.io/ledger"]!
    : stored.one("Ledger", name).spec.contents!;
  const parsed = parseLedger(text);
  if (!parsed.ok) throw new Error(`${name}: ${parsed.message}`);
  const { ledger } = parsed;
  const jobs = stored
    .all("Job")
    .map(viewOf)
    .filter(({ ownerUid }) => ownerUid === owner.metadata.uid);
  // The anchor of moved times may be in the future.
  const now = Math.max(ledger.moved ? 0 : ledger.anchor, ...ledger.decisions.map(({ at }) => at));
  return {
    owner,
    schedule: parseSpec(owner.spec, keyOf(NAMESPACE, name)),
    text,
    ledger,
    jobs,
    now,
  };
}

export function jobFor({ owner, schedule }: Opened, run: Run): ReturnType<typeof buildJob> {
  if (!schedule.ok) throw new Error(schedule.message);
  return buildJob(owner, run, run.attempts.at(-1)?.n ?? 1, occasionOf(run, schedule.schedule));
}

export const namesIn = ({ all }: Recording): string[] =>
  all("LockedCronJob").map(({ metadata }) => metadata.name);
