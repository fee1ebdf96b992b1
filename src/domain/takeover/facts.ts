/** What a decision about one CronJob knows, and the steps that it can choose. */
import type { CronJob, Takeover } from "../../api/cron-job.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { Sight } from "../fleet/sight.ts";
import type { JobView } from "../job/job.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { CalendarOf } from "../schedule/index.ts";
import type { Hold } from "./hold.ts";
import { isMadeFor, type ControllerLease } from "./reference.ts";
import type { StatusNews } from "./true-status.ts";

export interface TakeoverFacts {
  name: string;
  cronJob: CronJob | undefined;
  takeover: Takeover | undefined;
  /** The newest scheduled time for which the CronJob controller has created a Job, ms. */
  lastStarted?: number | undefined;
  /** Its Jobs that the operator has not created. */
  jobs: readonly JobView[];
  /** The LockedCronJobs that name it or have its name, and are not being deleted. Their references are not resolved. */
  users: readonly LockedCronJob[];
  /** Whether this LockedCronJob lives, whatever it names. */
  lives(name: string, uid: string): boolean;
  ledgerOf(owner: LockedCronJob): Ledger | undefined;
  /** undefined: this cluster is in no fleet. */
  sightOf(owner: LockedCronJob): Sight | undefined;
  /** The Jobs of the LockedCronJob with this name, also of a deleted one. */
  jobsOf(name: string): readonly JobView[];
  /** Whether the admission policy is in force for this scheduled time; undefined until a dry run has told. */
  isPolicyInForce(time: number): boolean | undefined;
  isClusterPaused: boolean;
  calendarOf: CalendarOf;
  now: number;
}

/** `by` is the LockedCronJob that the step is for. */
export type TakeoverStep =
  | { do: "nothing"; at: number }
  /** Creates the Takeover. `needsTrial`: only if the API server accepts a dry run of the operator's Job. */
  | {
      do: "take";
      by: string;
      owner: LockedCronJob;
      lease: ControllerLease | undefined;
      needsTrial: boolean;
    }
  /** Asks whether the admission policy is in force for this time. */
  | { do: "probe"; by: string; time: number }
  /** Writes the status, and the hold with it. `isNew`: it renews none. */
  | { do: "status"; by: string; news: StatusNews; hold: Hold | undefined; isNew: boolean }
  /** undefined: the policy refuses the controller without an end. */
  | { do: "lease"; by: string; lease: ControllerLease | undefined }
  /** Makes the CronJob the owner of a Job that only the LockedCronJob owns, such as one from before the reference. */
  | { do: "adopt"; by: string; owner: LockedCronJob; job: JobView }
  /** Deletes the Jobs of a deleted reference. The garbage collector does not, because the CronJob owns them. */
  | { do: "collect"; by: string; jobs: JobView[] }
  /** Ends the hold. The CronJob controller continues after `until`, ms. With `isLeftByDeleted`, it has started nothing since the hold. */
  | { do: "release"; by: string; until: number; isLeftByDeleted?: true }
  /** Deletes the Takeover. */
  | { do: "drop"; by: string }
  /** Removes the ended hold. This write wakes a controller that backs off after refusals. */
  | { do: "wake"; by: string }
  /** Does the last write of `lockedcron migrate`, which was cut short or not used. null removes an annotation. */
  | {
      do: "endMove" | "markAsCopy";
      by: string;
      owner: LockedCronJob;
      annotations: Record<string, string | null>;
      resumes?: true;
    };

export const refers = ({ name, cronJob }: TakeoverFacts, owner: LockedCronJob): boolean =>
  owner.spec.cronJobRef?.name === name && (cronJob === undefined || isMadeFor(owner, cronJob));
