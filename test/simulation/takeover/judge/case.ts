/** What the rules of the judge for takeovers share. */
import type { CronJob } from "../../../../src/api/cron-job.ts";
import type { LockedCronJob } from "../../../../src/api/types.ts";
import type { Span } from "../../judge/faults.ts";
import { clock, type Violation } from "../../judge/seen.ts";
import type { Act, TakeoverPlan } from "../plan.ts";
import type { Run, Scene, SiteSeen, TakeoverSeen } from "../seen.ts";

export const LEAD_MS = 20_000;
export const SETTLE_MS = 10_000;
/** For a change of hands, and the wait after a late hold. */
export const PATIENCE_MS = 35_000;

export interface Case extends TakeoverSeen {
  plan: TakeoverPlan;
  /** When the operator may be late. */
  excuses: Span[];
  /** When it may act on an old object. */
  blind: Span[];
  acts: Act[];
  uninstalledAt: number;
}

export type Found = Iterable<Violation>;

export const scenesIn = ({ scenes }: SiteSeen, from: number, to: number): Scene[] =>
  scenes.filter((scene, i) => scene.from <= to && (scenes[i + 1]?.from ?? Infinity) >= from);
export const cronJobIn = ({ cronJobs }: Scene, name: string): CronJob | undefined =>
  cronJobs.find(({ metadata }) => metadata.name === name);
export const usersIn = ({ owners }: Scene, name: string): LockedCronJob[] =>
  owners.filter(({ spec, metadata }) => (spec.cronJobRef?.name ?? metadata.name) === name);
export const isBack = ({ metadata }: LockedCronJob): boolean =>
  Object.values(metadata.annotations ?? {}).includes("back");
export const did = ({ acts }: Case, from: number, to: number, ...kinds: Act["do"][]): boolean =>
  acts.some(({ at, do: what }) => from <= at && at <= to && kinds.includes(what));
export const textOf = ({ of, time, by }: Run): string => `${of} ${clock(time)} by ${by}`;
