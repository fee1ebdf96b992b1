/** What anyone with kubectl could see of a CronJob that is taken over. */
import type { CronJob, Takeover } from "../../../src/api/cron-job.ts";
import { PLACEHOLDER_ANNOTATION, TICK_ANNOTATION } from "../../../src/api/names.ts";
import type { Job, LockedCronJob, Pod, StoredRecord } from "../../../src/api/types.ts";
import { healthOf } from "../../../src/domain/objects/conditions.ts";
import type { Span } from "../judge/faults.ts";
import { nothingSeen, type Fault, type Seen, type Subject } from "../judge/seen.ts";
import type { Stage } from "../world/stage.ts";
import { SCHEDULED } from "./cron-controller.ts";
import type { Act } from "./plan.ts";

export interface Run {
  site: number;
  uid: string;
  /** The CronJob whose template it has. */
  of: string;
  by: "cronjob" | "operator" | "hand";
  time: number;
  image: string;
  sentAt: number;
  createdAt: number;
  /** It has finished, or is deleted. */
  overAt: number;
  hadPod: boolean;
  /** It was deleted before its end. */
  isCut?: boolean;
}

/** The objects of one cluster, from a change until the next one. */
export interface Scene {
  from: number;
  cronJobs: CronJob[];
  owners: LockedCronJob[];
}

export interface SiteSeen extends Pick<Seen, "scrapes"> {
  scenes: Scene[];
  /** Its LockedCronJobs, with their history, events and alerts. */
  subjects: Subject[];
  acts: Act[];
  faults: Fault[];
  /** When the policy has refused a Job. */
  refusals: number[];
  /** When the controller backs off, because it has met a Job of its name. */
  collisions: Span[];
  /** When an object was written that is no Job, pod or Lease. */
  writes: number[];
  /** So many times are recorded as missed. */
  missed: number;
  requests: ReadonlyMap<string, number>;
}

export interface TakeoverSeen {
  begin: number;
  /** From here on, nothing is done and nothing is left to recover from. */
  restsAt: number;
  end: number;
  runs: Run[];
  sites: SiteSeen[];
  errors: string[];
}

export function imageOf(spec: unknown): string {
  return (spec as { template: { spec: { containers: { image: string }[] } } }).template.spec
    .containers[0]!.image;
}

/** @returns what to call after a restore */
export function watchSite(stage: Stage, site: number, seen: SiteSeen, all: Run[]): () => void {
  const { time, api, say } = stage;
  const runs = new Map<string, Run>();
  const objects = <T>(plural: string): T[] => [...api.table(plural).objects.values()] as T[];
  function look(): void {
    seen.scenes.push({
      from: time.now,
      cronJobs: objects("cronjobs"),
      owners: objects("lockedcronjobs"),
    });
  }
  look();
  for (const plural of ["cronjobs", "lockedcronjobs"]) api.on(plural, look);
  for (const plural of ["cronjobs", "lockedcronjobs", "takeovers", "ledgers"]) {
    api.on(plural, () => void seen.writes.push(time.now));
  }

  api.on<Job>("jobs", ({ before, after }) => {
    const { metadata, spec, status } = (after ?? before)!;
    const { annotations = {}, uid } = metadata;
    if (before === undefined && annotations[PLACEHOLDER_ANNOTATION] === undefined) {
      const [ours, theirs] = [annotations[TICK_ANNOTATION], annotations[SCHEDULED]];
      const by = ours ? "operator" : theirs ? "cronjob" : "hand";
      const image = imageOf(spec);
      say?.(`  by ${by}, with ${image}:`);
      const times = {
        time: Date.parse(ours ?? theirs ?? ""),
        sentAt: stage.sentAt ?? time.now,
        createdAt: time.now,
        overAt: Infinity,
      };
      runs.set(uid, { site, uid, of: image.split(":")[0]!, by, image, ...times, hadPod: false });
      all.push(runs.get(uid)!);
    }
    const run = runs.get(uid);
    const isOver = !after || (metadata.deletionTimestamp ?? status?.conditions) !== undefined;
    if (run?.overAt !== Infinity || !isOver) return;
    run.overAt = time.now;
    run.isCut = status?.conditions === undefined;
  });
  api.on<StoredRecord>("ledgers", ({ after }) => {
    seen.missed = JSON.parse(after?.spec.contents ?? "{}").missed ?? seen.missed;
  });
  api.on<Pod>("pods", ({ after }) => {
    const run = runs.get(after?.metadata.ownerReferences?.[0]?.uid ?? "");
    if (run !== undefined) run.hadPod = true;
  });

  if (say !== undefined) tell(stage, say);
  return () => {
    look();
    for (const run of runs.values()) run.overAt = Math.min(run.overAt, time.now);
  };
}

/** Lets the witness of the cluster follow each LockedCronJob. The judge takes its rules and specs from the scenes. */
export function watchSubjects({ api, time }: Stage, subjects: Subject[]): void {
  api.on<LockedCronJob>("lockedcronjobs", ({ before, after }) => {
    const { name, uid } = (after ?? before)!.metadata;
    const subject = subjects.find((one) => one.uid === uid);
    if (subject === undefined) {
      const rules = { policy: "Forbid", catchUp: "Latest", onResume: "CatchUp" } as const;
      const specs = [{ from: time.now, every: 60, suspended: false }];
      subjects.push({ ...nothingSeen(), name, uid, rules, specs });
    } else if (after === undefined || after.metadata.deletionTimestamp !== undefined) {
      subject.deletedAt = Math.min(subject.deletedAt, time.now);
    }
  });
}

export const readyOf = (owner: LockedCronJob | undefined) => healthOf(owner);

function tell({ api }: Stage, say: (line: string) => void): void {
  const changes = (plural: string, textOf: (one: never) => unknown): void =>
    api.on<Job>(plural, ({ before, after }) => {
      const [old, text] = [before, after].map((one) =>
        one ? JSON.stringify(textOf(one as never)) : "gone",
      );
      if (old === text) return;
      say(
        `${plural} ${(after ?? before)!.metadata.name}: ${text?.replaceAll(/\d{4}-\d\d-\d\dT|"|\\/g, "")}`,
      );
    });
  changes("cronjobs", ({ metadata, status }: CronJob) => [
    status?.lastScheduleTime,
    status?.active?.map(({ name }) => name),
    ...Object.values(metadata.annotations ?? {}),
  ]);
  changes("takeovers", ({ spec }: Takeover) => spec);
  changes("lockedcronjobs", (owner: LockedCronJob) => readyOf(owner)?.reason);
}
