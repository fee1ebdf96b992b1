/**
 * Stands in for the CronJob controller of Kubernetes 1.36 or 1.37, and for the admission policy of the chart. As the real one, it reads
 * from a cache, creates the Job before it writes the status, and repeats what has failed later and later.
 */
import type { CronJob, Takeover } from "../../../src/api/cron-job.ts";
import type { Job } from "../../../src/api/types.ts";
import { parseSpec, type Schedule } from "../../../src/domain/schedule/index.ts";
import { errorOfStatus } from "../../../src/kube/errors.ts";
import { hasReason } from "../../../src/kube/index.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { Span } from "../judge/faults.ts";
import type { Stored } from "../world/api-server.ts";
import type { Stage } from "../world/stage.ts";
import { stamp } from "../world/time.ts";
import type { TakeoverPlan } from "./plan.ts";

export const SCHEDULED = "batch.kubernetes.io/cronjob-scheduled-timestamp";
export const NAMESPACE = "team";

type Status = NonNullable<CronJob["status"]> & { active?: { name: string; uid: string }[] };

const REQUEST_MS = 8;
const AFTER_TIME_MS = 100;
const BACK_OFF = { firstMs: 5, lastMs: 1_000_000 };
/** The policy reads Takeovers from a cache, too. */
const POLICY_LAG_MS = 50;

const schedules = new Map<string, Schedule>();

/** test/vectors shows that this policy reads a schedule as Kubernetes does. */
export function scheduleOf({ schedule, timeZone = "UTC" }: Partial<CronJob["spec"]>): Schedule {
  const key = `${schedule} ${timeZone}`;
  if (!schedules.has(key)) {
    const parsed = parseSpec({ schedule: schedule!, timeZone, dstPolicy: "Kubernetes" }, "");
    if (!parsed.ok) throw new Error(parsed.message);
    schedules.set(key, parsed.schedule);
  }
  return schedules.get(key)!;
}

export function jobOf({ metadata, spec }: CronJob, name: string, annotations: object): Stored {
  const { uid, namespace } = metadata;
  const owner = {
    apiVersion: "batch/v1",
    kind: "CronJob",
    name: metadata.name,
    uid,
    controller: true,
  };
  const job = { metadata: { name, namespace, annotations, ownerReferences: [owner] } };
  return { ...job, spec: spec.jobTemplate!.spec } as unknown as Stored;
}

const ownerOf = ({ metadata }: Job): string | undefined =>
  metadata.ownerReferences?.find(({ controller }) => controller)?.name;
const isFinished = ({ status }: Job): boolean =>
  status?.conditions?.some(({ type }) => type === "Complete" || type === "Failed") === true;

const hasSucceeded = ({ status }: Job): boolean =>
  status?.conditions?.some(({ type }) => type === "Complete") === true;

const countsFrom = ({ metadata, status }: CronJob): number =>
  Date.parse(status?.lastScheduleTime ?? metadata.creationTimestamp);

export function startCronController(
  stage: Stage,
  plan: Pick<TakeoverPlan, "lagMs" | "hasPolicy" | "findsJobs">,
) {
  const { lagMs, hasPolicy, findsJobs = false } = plan;
  const { time, api, say, fault } = stage;
  const cronJobs = new Map<string, CronJob>();
  const jobs = new Map<string, Job>();
  const queues = new Map<
    string,
    { isBusy?: boolean; isDirty?: boolean; failures: number; at: number }
  >();
  const takeovers = new Map<string, Takeover["spec"]>();
  const state = { hasPolicy, deafUntil: 0, refusals: [] as number[], collisions: [] as Span[] };
  let heardAt = 0;
  /** A controller that has started again hears nothing of the cluster before the restore. */
  let restarts = 0;
  let isDown = false;

  function hear(update: () => void): void {
    heardAt = Math.max(heardAt, time.now + lagMs, state.deafUntil);
    const before = restarts;
    time.after(heardAt - time.now, () => restarts === before && update());
  }

  async function request<T>(serve: () => T): Promise<T> {
    await new Promise<void>((resolve) => time.after(REQUEST_MS, resolve));
    if (fault("apiAway") !== undefined) throw new Error("connection refused");
    return serve();
  }

  function untilNext(cronJob: CronJob): number {
    const schedule = scheduleOf(cronJob.spec);
    const from = countsFrom(cronJob);
    return schedule.next(schedule.lastFire(from, time.now) ?? from)! + AFTER_TIME_MS - time.now;
  }

  /** The API server gives an object its time of creation in whole seconds. */
  const isPast = (text = ""): boolean => Date.parse(stamp(time.now)) >= Date.parse(text);

  function check(job: Stored): void {
    const { annotations = {}, labels = {} } = job.metadata;
    const takeover = takeovers.get(ownerOf(job as Job) ?? "");
    const isOfOperator = labels["lockedcron.io/name"] !== undefined;
    const isLet = isPast(takeover?.until) && annotations["lockedcron.io/probe"] === undefined;
    const isRefused = isOfOperator
      ? isPast(annotations["lockedcron.io/create-before"])
      : takeover !== undefined && !isLet;
    if (!state.hasPolicy || !isRefused) return;
    const why = isOfOperator ? "it is too late" : "LockedCronJob starts the runs of this CronJob";
    throw errorOfStatus({ code: 403, reason: "Forbidden", message: why });
  }
  stage.admit = check;

  function admit(job: Stored): Stored {
    try {
      check(job);
    } catch (error) {
      say?.(`    the policy refuses Job ${job.metadata.name}`);
      state.refusals.push(time.now);
      throw error;
    }
    return api.create(resources.jobs, job);
  }

  function replace(cronJob: string, place: { namespace: string; name: string }): void {
    const job = api.get("jobs", place) as Job;
    const takeover = takeovers.get(cronJob);
    const isOfOperator = job.metadata.labels?.["lockedcron.io/name"] !== undefined;
    const isGuarded = takeover !== undefined && takeover.until === undefined;
    if (state.hasPolicy && isGuarded && isOfOperator && !isFinished(job)) {
      state.refusals.push(time.now);
      throw new Error("denied");
    }
    api.delete("jobs", place);
  }

  /** By the name of their controlling owner, whatever its kind. */
  async function prune({ metadata, spec }: CronJob): Promise<void> {
    const ended = [...jobs.values()].filter(
      (job) => ownerOf(job) === metadata.name && isFinished(job),
    );
    const beyond = (all: Job[], limit: number): Job[] =>
      all.slice(0, Math.max(0, all.length - limit));
    for (const job of [
      ...beyond(ended.filter(hasSucceeded), spec.successfulJobsHistoryLimit ?? 3),
      ...beyond(
        ended.filter((one) => !hasSucceeded(one)),
        spec.failedJobsHistoryLimit ?? 1,
      ),
    ]) {
      await request(() => api.find("jobs", job.metadata) && api.delete("jobs", job.metadata));
    }
  }

  /** Changes `status`. @returns whether to look again at the next time */
  async function start(cronJob: CronJob, status: Status): Promise<boolean> {
    const { metadata, spec } = cronJob;
    if (spec.suspend === true) return false;
    const oldest = time.now - (spec.startingDeadlineSeconds ?? Infinity) * 1000;
    const due = scheduleOf(spec).lastFire(Math.max(countsFrom(cronJob), oldest), time.now);
    if (due === null) return true;
    const place = { namespace: NAMESPACE, name: `${metadata.name}-${Math.floor(due / 60_000)}` };
    const { active = [] } = status;
    if (active.some(({ name }) => name === place.name)) return true;
    if (spec.concurrencyPolicy === "Forbid" && active.length > 0) return true;
    for (const { name } of spec.concurrencyPolicy === "Replace" ? active : []) {
      await request(() => replace(metadata.name, { ...place, name }));
      status.active = status.active!.filter((one) => one.name !== name);
    }
    const job = await request(() =>
      admit(jobOf(cronJob, place.name, { [SCHEDULED]: stamp(due) })),
    ).catch((error: unknown) => {
      if (!hasReason(error, "AlreadyExists") || !findsJobs) throw error;
      return request(() => api.get("jobs", place));
    });
    if (job.metadata.ownerReferences?.[0]?.uid !== metadata.uid) return false;
    status.active = [...(status.active ?? []), { name: place.name, uid: job.metadata.uid }];
    status.lastScheduleTime = stamp(due);
    return true;
  }

  /** @returns when to look again, ms from now */
  async function sync(name: string): Promise<number | undefined> {
    const cronJob = cronJobs.get(name);
    if (cronJob === undefined || isDown) return undefined;
    const status: Status = { ...cronJob.status };
    await prune(cronJob);
    for (const one of status.active ?? []) {
      const known = jobs.get(one.uid);
      const job = known && ownerOf(known) === name ? known : undefined;
      const place = { namespace: NAMESPACE, name: one.name };
      const isOver = job ? isFinished(job) : !(await request(() => api.find("jobs", place)));
      if (isOver) status.active = status.active!.filter((other) => other !== one);
    }
    try {
      return (await start(cronJob, status)) ? untilNext({ ...cronJob, status }) : undefined;
    } finally {
      if (JSON.stringify(status) !== JSON.stringify(cronJob.status ?? {})) {
        await request(() => api.update("cronjobs", { ...cronJob, status }));
      }
    }
  }

  function queueOf(name: string) {
    if (!queues.has(name)) queues.set(name, { failures: 0, at: Infinity });
    return queues.get(name)!;
  }

  /** Of two moments, the work queue keeps the earlier one. */
  function addAfter(name: string, ms: number): void {
    const queue = queueOf(name);
    const at = time.now + ms;
    if (at >= queue.at) return;
    queue.at = at;
    time.after(ms, () => {
      if (queue.at !== at) return;
      queue.at = Infinity;
      void add(name);
    });
  }

  async function add(name: string): Promise<void> {
    const queue = queueOf(name);
    queue.isDirty = true;
    while (queue.isDirty && queue.isBusy !== true) {
      Object.assign(queue, { isBusy: true, isDirty: false });
      try {
        const ms = await sync(name);
        if (ms !== undefined) queue.failures = 0;
        if (ms !== undefined) addAfter(name, ms);
      } catch (error) {
        const ms = Math.min(BACK_OFF.firstMs * 2 ** queue.failures++, BACK_OFF.lastMs);
        if (hasReason(error, "AlreadyExists"))
          state.collisions.push({ from: time.now, to: time.now + ms });
        addAfter(name, ms);
      }
      queue.isBusy = false;
    }
  }

  api.on<CronJob>("cronjobs", ({ before, after }) =>
    hear(() => {
      const { name } = (after ?? before)!.metadata;
      if (after === undefined) return void cronJobs.delete(name);
      cronJobs.set(name, after);
      const isEdited = before !== undefined && before.spec.schedule !== after.spec.schedule;
      return isEdited ? addAfter(name, untilNext(after)) : void add(name);
    }),
  );
  api.on<Job>("jobs", ({ before, after }) => {
    const job = (after ?? before)!;
    const name = ownerOf(job);
    const owner = job.metadata.ownerReferences?.find(({ controller }) => controller);
    hear(() => {
      if (after === undefined) jobs.delete(job.metadata.uid);
      else jobs.set(job.metadata.uid, job);
      if (name !== undefined && cronJobs.get(name)?.metadata.uid === owner?.uid) void add(name);
    });
  });
  api.on<Takeover>("takeovers", ({ before, after }) => {
    const { name } = (after ?? before)!.metadata;
    time.after(
      POLICY_LAG_MS,
      () => void (after ? takeovers.set(name, after.spec) : takeovers.delete(name)),
    );
  });

  return {
    state,
    /** It does nothing until `restart`. */
    stop: (): void => void (isDown = true),
    /** The control plane starts again, as after a restore. */
    restart(): void {
      isDown = false;
      restarts++;
      const all = <T>(plural: string) => [...api.table(plural).objects.values()] as T[];
      for (const cache of [cronJobs, jobs, takeovers]) cache.clear();
      for (const { metadata, spec } of all<Takeover>("takeovers"))
        takeovers.set(metadata.name, spec);
      for (const job of all<Job>("jobs")) jobs.set(job.metadata.uid, job);
      for (const one of all<CronJob>("cronjobs")) cronJobs.set(one.metadata.name, one);
      for (const name of cronJobs.keys()) void add(name);
    },
  };
}
