/** What people do with kubectl. */
import {
  BACKFILL_ANNOTATION,
  NAME_LABEL,
  RESUME_ANNOTATION,
  STOP_ANNOTATION,
  TRIGGER_ANNOTATION,
  TRIGGER_POLICY_ANNOTATION,
} from "../../../src/api/names.ts";
import type { Job, LockedCronJob, LockedCronJobSpec } from "../../../src/api/types.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { Seen, Subject } from "../judge/seen.ts";
import type { Act, JobPlan } from "../plan.ts";
import type { Stored } from "./api-server.ts";
import { MISSING_IMAGE } from "./nodes.ts";
import type { Stage } from "./stage.ts";
import { BEGIN, stamp } from "./time.ts";

const namespace = "team";

const cronOf = (seconds: number): string =>
  seconds < 60 ? `*/${seconds} * * * * *` : `*/${seconds / 60} * * * *`;

const podSpecWith = (image: string) => ({
  restartPolicy: "Never",
  containers: [{ name: "main", image }],
});

function specOf({ every, rules, isInterval, fleet }: JobPlan, suspend: boolean): LockedCronJobSpec {
  const { policy, catchUp, limit, deadlineSeconds, pendingSeconds, ttlSeconds, mutex } = rules;
  const spec = {
    schedule: isInterval === true ? `@every ${every}s` : cronOf(every),
    fleet,
    pauseAfterFailures: rules.pauseAfter,
    concurrencyPolicy: policy,
    ...(policy === "Queue" ? { queueLimit: limit } : { catchUp: { policy: catchUp, limit } }),
    onResume: rules.onResume,
    startingDeadlineSeconds: deadlineSeconds,
    pendingTimeoutSeconds: pendingSeconds,
    suspend,
    successfulJobsHistoryLimit: 3,
    failedJobsHistoryLimit: 1,
    lock: { leaseSeconds: 30, mutexes: mutex === undefined ? undefined : [mutex] },
    jobTemplate: {
      spec: {
        backoffLimit: 0,
        ttlSecondsAfterFinished: ttlSeconds,
        template: { spec: podSpecWith("report:1") },
      },
    },
  };
  return JSON.parse(JSON.stringify(spec));
}

export function createPeople(
  { time, api, say, fault }: Stage,
  seen: Seen,
  plans: readonly JobPlan[],
) {
  let requests = 0;
  /** For each LockedCronJob: its next Job that ends is deleted so long after. */
  const deleteAfterEnd = new Map<string, number>();
  /** And it is resumed so long after its status says that failures have paused it. */
  const resumeAfterPause = new Map<string, number>();

  function create(plan: JobPlan, { suspended = false, isOutside = false } = {}): void {
    const { name, every, rules } = plan;
    // A restore has brought it back.
    if (api.find("lockedcronjobs", { namespace, name }) !== undefined) return;
    const spec = specOf(plan, suspended);
    if (isOutside) delete spec.fleet;
    const object = { metadata: { name, namespace }, spec };
    const { uid } = api.create(resources.lockedCronJobs, object as Stored).metadata;
    say?.(`PERSON creates ${name}${suspended ? ", suspended" : ""}${isOutside ? ", outside" : ""}`);
    seen.subjects.push({
      name,
      uid,
      rules,
      deletedAt: Infinity,
      specs: [{ from: time.now, every, suspended, isOutside }],
      requests: [],
      stops: [],
      runs: [],
      entries: [],
      statuses: [],
      warnings: [],
    });
  }

  const jobsOf = (name: string): Job[] =>
    ([...api.table("jobs").objects.values()] as Job[]).filter(
      ({ metadata }) => metadata.labels?.[NAME_LABEL] === name,
    );

  function deleteJob({ metadata }: Job, foreground = false): void {
    if (api.find("jobs", metadata)?.metadata.uid !== metadata.uid) return;
    say?.(`PERSON deletes Job ${metadata.name}`);
    api.delete("jobs", metadata, { propagationPolicy: foreground ? "Foreground" : "Background" });
  }

  api.on<Job>("jobs", ({ before, after }) => {
    if (after?.status?.conditions === undefined || before?.status?.conditions !== undefined) return;
    const name = after.metadata.labels?.[NAME_LABEL] ?? "";
    const delayMs = deleteAfterEnd.get(name);
    if (deleteAfterEnd.delete(name)) time.after(delayMs!, () => deleteJob(after));
  });

  api.on<LockedCronJob>("lockedcronjobs", ({ after }) => {
    if (!after?.status?.conditions?.some(({ reason }) => reason === "PausedAfterFailures")) return;
    const { metadata } = after;
    const delayMs = resumeAfterPause.get(metadata.name);
    if (!resumeAfterPause.delete(metadata.name)) return;
    time.after(delayMs!, () => {
      const subject = seen.subjects.find(({ uid }) => uid === metadata.uid)!;
      if (subject.deletedAt <= time.now || fault("apiAway") !== undefined) return;
      say?.(`PERSON resumes ${metadata.name} after its failures`);
      (subject.resumes ??= []).push(time.now);
      const annotations = { [RESUME_ANNOTATION]: `${time.now}` };
      api.patch("lockedcronjobs", metadata, { metadata: { annotations } });
    });
  });

  /** The runs that the status shows, as `lockedcron stop` names them. */
  function stop(subject: Subject, { metadata, status }: LockedCronJob): object {
    for (const { name: job, uid } of status?.active ?? []) {
      const number = Number(job.slice(subject.name.length + 1));
      // The history does not say which request a missed manual run belongs to.
      if (Number.isNaN(number) && uid === undefined) continue;
      const scheduled = number * (number * 1000 < BEGIN / 2 ? 60_000 : 1000);
      subject.stops.push({ at: time.now, job, time: scheduled });
    }
    const names = [...new Set(subject.stops.map(({ job }) => job))].join();
    return names === "" ? { ...metadata.annotations } : { [STOP_ANNOTATION]: names };
  }

  function act(step: Act): void {
    const plan = plans[step.job]!;
    if (step.do === "create") return create(plan, step);
    const place = { namespace, name: plan.name };
    const subject = seen.subjects.findLast(({ name }) => name === plan.name);
    if (subject === undefined || subject.deletedAt <= time.now) return;
    const now = subject.specs.at(-1)!;
    const { at: _, job: __, do: what, ...details } = step;
    say?.(`PERSON ${what} ${plan.name} ${JSON.stringify(details)}`);
    const edit = (spec: object): void => void api.patch("lockedcronjobs", place, { spec });
    const annotate = (annotations: object): void =>
      void api.patch("lockedcronjobs", place, { metadata: { annotations } });
    requests++;
    const id = ("id" in step ? step.id : undefined) ?? `request-${requests}`;
    switch (step.do) {
      case "editSchedule":
        subject.specs.push({ ...now, from: time.now, every: step.every });
        return edit({ schedule: cronOf(step.every) });
      case "editNoTime":
        return edit({ notAfter: `${2099 + requests}-01-01T00:00:00Z` });
      case "suspend":
      case "resume":
        subject.specs.push({ ...now, from: time.now, suspended: step.do === "suspend" });
        return edit({ suspend: step.do === "suspend" });
      case "breakImage":
      case "fixImage": {
        const spec = podSpecWith(step.do === "fixImage" ? "report:2" : MISSING_IMAGE);
        return edit({ jobTemplate: { spec: { template: { spec } } } });
      }
      case "trigger":
        subject.requests.push({ at: time.now, kind: "trigger", id, runs: 1, beside: step.beside });
        return annotate({
          [TRIGGER_ANNOTATION]: id,
          [TRIGGER_POLICY_ANNOTATION]: step.beside ? "Override" : null,
        });
      case "backfill": {
        const { beside } = step;
        subject.requests.push({ at: time.now, kind: "backfill", id, runs: 2, beside });
        const range = { from: stamp(BEGIN - now.every * 1000), to: stamp(BEGIN) };
        const request = { id, ...range, policy: beside ? "Allow" : "Forbid" };
        return annotate({ [BACKFILL_ANNOTATION]: JSON.stringify(request) });
      }
      case "stopRuns":
        return annotate(stop(subject, api.get("lockedcronjobs", place) as LockedCronJob));
      case "deleteJob": {
        const newest = jobsOf(plan.name).at(-1);
        return newest && deleteJob(newest, step.foreground);
      }
      case "deleteJobAtEnd":
        return void deleteAfterEnd.set(plan.name, step.afterMs);
      case "delete":
      case "createAgain":
        subject.deletedAt = time.now;
        api.delete("lockedcronjobs", place);
        return void ("afterMs" in step && time.after(step.afterMs, () => create(plan)));
      case "joinFleet":
        subject.specs.push({ ...now, from: time.now, suspended: false, isOutside: false });
        return edit({ fleet: plan.fleet, suspend: false });
      case "leaveFleet":
        subject.specs.push({ ...now, from: time.now, isOutside: true });
        return edit({ fleet: null });
      case "resumeWhenPaused":
        return void resumeAfterPause.set(plan.name, step.afterMs);
    }
  }

  /** What people did since the backup is undone. */
  function restored(backupAt: number): void {
    for (const subject of seen.subjects) {
      const isThere =
        api.find("lockedcronjobs", { namespace, name: subject.name })?.metadata.uid === subject.uid;
      subject.deletedAt = isThere ? Infinity : Math.min(subject.deletedAt, time.now);
      const spec = subject.specs.findLast(({ from }) => from <= backupAt);
      if (isThere && spec !== subject.specs.at(-1))
        subject.specs.push({ ...spec!, from: time.now });
    }
    seen.subjects.sort((a, b) => Math.sign(a.deletedAt - b.deletedAt) || 0);
  }

  return { create, act, restored };
}
