/** What people do with kubectl. requests.ts has how they ask for manual runs. */
import {
  COMPONENT_LABEL,
  NAME_LABEL,
  PAUSE_COMPONENT,
  PAUSE_LEASE,
  RESUME_ANNOTATION,
  STOP_ANNOTATION,
  SUSPEND_UNTIL_ANNOTATION,
} from "../../../src/api/names.ts";
import type { Job, LockedCronJob } from "../../../src/api/types.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { nothingSeen, type Seen, type Subject } from "../judge/seen.ts";
import type { Act, JobPlan } from "../plan.ts";
import type { Stored } from "./api-server.ts";
import { MISSING_IMAGE } from "./kubelet.ts";
import { NAMESPACE } from "./replicas.ts";
import { createRequests } from "./requests.ts";
import { exceptOf, podSpecWith, scheduleOf, specOf } from "./spec.ts";
import type { Stage } from "./stage.ts";
import { BEGIN, stamp } from "./time.ts";

const namespace = "team";
const PAUSE = { namespace: NAMESPACE, name: PAUSE_LEASE };

/** Kubernetes has whole seconds. */
const wholeSecond = (ms: number): number => ms - (ms % 1000);

export function createPeople(stage: Stage, seen: Seen, plans: readonly JobPlan[]) {
  const { time, api, say, fault } = stage;
  const ask = createRequests(stage);
  let acts = 0;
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
    // `@every` counts from the second of the creation, and a successor continues its predecessor.
    const last = seen.subjects.findLast((one) => one.name === name)?.specs.at(-1);
    const before = last?.isEdited === true ? undefined : last;
    const offsetMs =
      plan.isInterval === true ? (before?.offsetMs ?? wholeSecond(time.now) % (every * 1000)) : 0;
    const specs = [
      { from: time.now, every, offsetMs, except: exceptOf(plan), suspended, isOutside },
    ];
    seen.subjects.push({ ...nothingSeen(), name, uid, rules, specs });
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
    const tries = status?.waiting?.flatMap(({ source, job }) =>
      source === "Retry" && job ? { name: job } : [],
    );
    for (const { name: job } of [...(status?.active ?? []), ...(tries ?? [])]) {
      const number = Number(job.slice(subject.name.length + 1));
      const scheduled = number * (number * 1000 < BEGIN / 2 ? 60_000 : 1000);
      subject.stops.push({ at: time.now, job, time: scheduled });
    }
    const names = [...new Set(subject.stops.map(({ job }) => job))].join();
    return names === "" ? { ...metadata.annotations } : { [STOP_ANNOTATION]: names };
  }

  function pauseCluster(forMs = Infinity): void {
    resumeCluster();
    const to = forMs === Infinity ? forMs : wholeSecond(time.now + forMs);
    const annotations = forMs === Infinity ? {} : { [SUSPEND_UNTIL_ANNOTATION]: stamp(to) };
    const metadata = { ...PAUSE, labels: { [COMPONENT_LABEL]: PAUSE_COMPONENT }, annotations };
    api.create(resources.leases, { metadata } as unknown as Stored);
    (seen.clusterPauses ??= []).push({ from: time.now, to });
  }

  function resumeCluster(): void {
    if (api.find("leases", PAUSE) !== undefined) api.delete("leases", PAUSE);
    for (const pause of seen.clusterPauses ?? []) pause.to = Math.min(pause.to, time.now);
  }

  /** Whatever has brought this suspendUntil into the spec, also a restore. */
  function noteEndOfSuspension(name: string): void {
    const object = api.find("lockedcronjobs", { namespace, name }) as LockedCronJob | undefined;
    const { specs } = seen.subjects.find(({ uid }) => uid === object?.metadata.uid) ?? {};
    const { suspend, suspendUntil = "" } = object?.spec ?? {};
    if (suspend === true || !(Date.parse(suspendUntil) <= time.now) || !specs?.at(-1)!.suspended)
      return;
    specs.push({ ...specs.at(-1)!, from: time.now, suspended: false });
  }

  function act(step: Act): void {
    if (step.do === "pauseCluster" || step.do === "resumeCluster") {
      say?.(`PERSON ${step.do}`);
      return step.do === "pauseCluster" ? pauseCluster(step.forMs) : resumeCluster();
    }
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
    acts++;
    switch (step.do) {
      case "editSchedule":
        subject.specs.push({
          ...now,
          from: time.now,
          every: step.every,
          offsetMs: 0,
          isEdited: true,
        });
        return edit(scheduleOf({ ...plan, every: step.every, isInterval: false }));
      case "editSlots": {
        const { slots } = step;
        (subject.slotEdits ??= []).push({ at: time.now, slots });
        return edit({
          lock: { semaphores: plan.rules.semaphores?.map(({ name }) => ({ name, slots })) },
        });
      }
      case "editNoTime":
        return edit(
          plan.notAfterMs === undefined
            ? { notAfter: `${2099 + acts}-01-01T00:00:00Z` }
            : { hashSeed: `${acts}` },
        );
      case "suspend":
      case "resume": {
        subject.specs.push({ ...now, from: time.now, suspended: step.do === "suspend" });
        if (step.forMs === undefined)
          return edit({ suspend: step.do === "suspend", suspendUntil: null });
        const until = wholeSecond(time.now + step.forMs);
        time.after(until - time.now, () => noteEndOfSuspension(plan.name));
        return edit({ suspend: false, suspendUntil: stamp(until) });
      }
      case "suspendJobs":
      case "resumeJobs":
        return edit({ jobTemplate: { spec: { suspend: step.do === "suspendJobs" } } });
      case "deleteLedger":
        (subject.ledgerDeletions ??= []).push(time.now);
        return api.find("ledgers", place) && api.delete("ledgers", place);
      case "breakImage":
      case "fixImage": {
        const spec = podSpecWith(step.do === "fixImage" ? "report:2" : MISSING_IMAGE);
        return edit({ jobTemplate: { spec: { template: { spec } } } });
      }
      case "trigger":
      case "backfill":
      case "retry":
        return ask(
          subject,
          api.get("lockedcronjobs", place) as LockedCronJob,
          step,
          `request-${acts}`,
        );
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
      noteEndOfSuspension(subject.name);
    }
    // The snapshot may have brought a pause of the cluster back.
    resumeCluster();
    seen.subjects.sort((a, b) => Math.sign(a.deletedAt - b.deletedAt) || 0);
  }

  return { create, act, restored };
}
