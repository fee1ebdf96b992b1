/** What people and their tools do with a CronJob and its references. */
import type { CronJob } from "../../../src/api/cron-job.ts";
import { DONE_UNTIL_ANNOTATION } from "../../../src/api/names.ts";
import type { Job, LockedCronJob } from "../../../src/api/types.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { Stored } from "../world/api-server.ts";
import type { Stage } from "../world/stage.ts";
import { stamp } from "../world/time.ts";
import { jobOf, NAMESPACE as namespace, SCHEDULED } from "./cron-controller.ts";
import type { Act, TakeoverPlan } from "./plan.ts";

/** As kubectl, an older k9s and an older Dashboard name the CronJob. */
const OWNER_FORMS = [
  {},
  { controller: false },
  { controller: false, apiVersion: "v1", kind: "cronjob" },
];

/** Between two steps of a move. */
const STEP_MS = 4_000;

/** @returns what carries out an act, and says whether it was possible */
export function createPeople({ time, api }: Stage, plan: TakeoverPlan): (act: Act) => boolean {
  let versions = 0;
  const own = {
    ...(plan.isFleet === true && { fleet: {} }),
    ...plan.own,
  };

  const refTo = (name: string) => ({ name, ...(plan.fallsBack === true && { fallback: true }) });

  /** The image tells whose template it is, and which version. */
  function templateOf(name: string): object {
    const containers = [{ name: "main", image: `${name}:${++versions}` }];
    const ttl = plan.jobsVanish && { ttlSecondsAfterFinished: 0 };
    return {
      spec: { backoffLimit: 0, ...ttl, template: { spec: { restartPolicy: "Never", containers } } },
    };
  }

  const create = (name: string, spec: object, annotations = {}): Stored =>
    api.create(resources.lockedCronJobs, {
      metadata: { name, namespace, annotations },
      spec,
      status: { observedGeneration: 0 },
    } as Stored);

  api.on<LockedCronJob>("lockedcronjobs", ({ after }) => {
    if (!after?.status?.conditions?.some(({ reason }) => reason === "CronJobGivenBack")) return;
    time.after(500, () => {
      const now = api.find("lockedcronjobs", after.metadata);
      if (now?.metadata.uid === after.metadata.uid) api.delete("lockedcronjobs", after.metadata);
    });
  });

  const exports: ({ at: number } & Stored["metadata"])[] = [];
  api.on<Stored>(
    "cronjobs",
    ({ after }) => after && exports.push({ at: time.now, ...after.metadata }),
  );

  function copy({ metadata, spec }: CronJob): void {
    const mark = (value: string) => ({ [DONE_UNTIL_ANNOTATION]: value });
    api.patch("cronjobs", metadata, { spec: { suspend: true } });
    create(metadata.name, { ...spec, ...plan.own, suspend: true }, mark("over"));
    function finish(): void {
      const isActive = ([...api.table("jobs").objects.values()] as Job[]).some(
        (job) => job.metadata.ownerReferences?.[0]?.uid === metadata.uid && !job.status?.conditions,
      );
      // "The command waits for the condition Suspended", so it needs a replica to have seen the copy.
      const owner = api.find("lockedcronjobs", metadata) as LockedCronJob | undefined;
      const isSeen = owner?.status?.conditions?.some(
        ({ type, status }) => type === "Suspended" && status === "True",
      );
      if (isActive || isSeen !== true) return void time.after(STEP_MS, finish);
      const jobs = api
        .table("jobs")
        .changes.map(({ after }) => after?.metadata.annotations?.[SCHEDULED]);
      const annotations = mark(
        [metadata.creationTimestamp, ...jobs.filter((one) => one !== undefined)].sort().at(-1)!,
      );
      api.patch("lockedcronjobs", metadata, {
        metadata: { annotations },
        spec: { suspend: false },
      });
    }
    time.after(STEP_MS, finish);
  }

  function onCronJob(act: Act, cronJob: CronJob): unknown {
    const { metadata, spec } = cronJob;
    const edit = (change: object): Stored => api.patch("cronjobs", metadata, { spec: change });
    if (act.do === "editImage") return edit({ jobTemplate: templateOf(metadata.name) });
    if (act.do === "editSchedule") return edit({ schedule: act.schedule });
    if (act.do === "deleteCronJob") return api.delete("cronjobs", metadata);
    if (act.do === "copy") return copy(cronJob);
    if (act.do === "byHand") {
      const job = jobOf(cronJob, `by-hand-${++versions}`, {});
      const form = OWNER_FORMS[Math.floor(act.at) % OWNER_FORMS.length];
      const ownerReferences = job.metadata.ownerReferences!.map((one) => ({ ...one, ...form }));
      return api.create(resources.jobs, { ...job, metadata: { ...job.metadata, ownerReferences } });
    }
    if (act.do === "applyExport") {
      const { annotations } =
        exports.findLast(({ at, name }) => name === metadata.name && at < time.now - 60_000) ?? {};
      return api.patch("cronjobs", metadata, { metadata: { annotations } });
    }
    if (act.do !== "replace") return edit({ suspend: act.do === "suspendCronJob" });
    const next = { ...spec, jobTemplate: templateOf(metadata.name) };
    return api.update("cronjobs", { metadata: { ...metadata, annotations: {} }, spec: next });
  }

  function onReference(act: Act, { metadata }: Stored, to: string): unknown {
    const patch = (body: object): Stored => api.patch("lockedcronjobs", metadata, body);
    if (act.do === "delete") return api.delete("lockedcronjobs", metadata);
    if (act.do === "refer") {
      const gone = {
        schedule: null,
        jobTemplate: null,
        startingDeadlineSeconds: null,
        concurrencyPolicy: null,
      };
      return patch({ spec: { ...gone, ...own, cronJobRef: refTo(to) } });
    }
    const annotations = act.do === "giveBack" ? { [DONE_UNTIL_ANNOTATION]: "back" } : {};
    return patch({ metadata: { annotations }, spec: { suspend: act.do !== "resume" } });
  }

  return (act) => {
    const { name = "payout", to = "payout" } = act;
    const cronJob = api.find("cronjobs", { namespace, name: to }) as CronJob | undefined;
    const owner = api.find("lockedcronjobs", { namespace, name });
    if (owner?.metadata.annotations?.[DONE_UNTIL_ANNOTATION] === "over") return false;
    if (act.do === "deploy") {
      if (cronJob !== undefined) return false;
      const spec = { ...plan.cronJob, suspend: act.suspend ?? false, jobTemplate: templateOf(to) };
      const status =
        act.ranAt === undefined ? {} : { lastScheduleTime: stamp(time.now - act.at + act.ranAt) };
      const { metadata } = api.create(resources.cronJobs, {
        metadata: { name: to, namespace },
        spec,
        status,
      } as Stored);
      if (status.lastScheduleTime !== undefined)
        metadata.creationTimestamp = status.lastScheduleTime;
    } else if (act.do === "namesake") {
      create(name, { ...own, ...plan.cronJob, jobTemplate: templateOf(name) });
    } else if (act.do === "refer" && owner === undefined) {
      create(name, { ...own, cronJobRef: refTo(to) });
    } else if (["refer", "suspend", "resume", "delete", "giveBack"].includes(act.do)) {
      const isLeaving = owner?.metadata.annotations?.[DONE_UNTIL_ANNOTATION] === "back";
      if (owner === undefined || (isLeaving && act.do !== "delete")) return false;
      onReference(act, owner, to);
    } else {
      if (cronJob === undefined) return false;
      onCronJob(act, cronJob);
    }
    return true;
  };
}
