/** The LockedCronJobs that record.ts gives to a release. Each one leaves other fields in the stored objects. */
import { setTimeout as sleep } from "node:timers/promises";
import { rfc3339 } from "../../src/base/text.ts";
import { triggeredJob } from "../../src/domain/ledger/run-kind.ts";
import { manifest, type Manifest } from "../../tools/lab/fixture.ts";

export const NAMESPACE = "stored";
/** No pod starts or ends there by itself. */
export const NODE = "node-1";

/** What a scene can do to its LockedCronJob. */
export interface Stage {
  /** By default it is not due for years, and its Jobs never end. */
  create(spec?: object, job?: object, container?: object): Promise<void>;
  /** Creates a CronJob with its name, and itself with a reference to that. */
  takeOver(schedule: string, more?: object): Promise<void>;
  /** Creates a CronJob with its name, and the label that asks for a takeover. */
  takeOverByLabel(schedule: string): Promise<void>;
  /** Runs a command of the release on this LockedCronJob. */
  command(verb: string, ...flags: string[]): Promise<void>;
  /** Holds a mutex in Redis, as an application does. */
  holdInRedis(mutex: string): Promise<void>;
  /** Copies its Ledger. The result puts the copy back. */
  backUp(): Promise<() => Promise<void>>;
  edit(spec: object): Promise<void>;
  remove(): Promise<void>;
  /** Sets the annotation `lockedcron.io/NAME`. */
  ask(name: string, value: string | object): Promise<void>;
  /** Waits until the JSON of its ledger, or that of another scene, has this text. */
  ledgerHas(text: string | RegExp, scene?: string): Promise<void>;
  kubectl(words: string): Promise<string>;
  failPod(): Promise<void>;
  /** Deletes its pod by force, so that no node reports the end. */
  losePod(): Promise<void>;
}

export interface Scene {
  /** A field of the CRD. A release without it leaves the scene out. */
  needs?: string;
  play(s: Stage): Promise<void>;
}

export function manifestOf(name: string, spec = {}, job = {}, container = {}): Manifest {
  return manifest((m) => {
    m.metadata = { name, namespace: NAMESPACE };
    m.spec = { ...m.spec, schedule: "0 3 29 2 *", timeZone: "Europe/Berlin", ...spec };
    const { template } = Object.assign(m.spec.jobTemplate.spec, job);
    template.spec.nodeName = NODE;
    Object.assign(template.spec.containers[0], container);
  });
}

/** Such a Job succeeds at once, without a pod. */
const SHORT = { completions: 0, parallelism: 0 };
const OFTEN = "*/5 * * * * *";
const TWO_TIMES_MS = 11_000;
/** Enough for a command beside all other scenes. */
const SKIP_AHEAD_MS = 50_000;
const EACH_YEAR = { schedule: "@yearly", timeZone: "UTC", concurrencyPolicy: "Queue" };
const DAY = 86_400;
const DB = { mutexes: ["db"], waitSeconds: 3_600 };
const POOL = { semaphores: [{ name: "pool", slots: 2 }] };
const STARTED = '"jobUID"';

/** The first POST of a Job of these scenes is lost, so its attempt stays open. */
export const IN_DOUBT: readonly string[] = ["in-doubt", "namesake"];

async function trigger(s: Stage, id: string, until: string): Promise<void> {
  await s.ask("trigger", id);
  await s.ledgerHas(until);
}

async function backfilled(s: Stage, last: string): Promise<void> {
  // Since 0.3.0, the cursor of a finished backfill is at the end of its range.
  await s.ledgerHas(new RegExp(`"(cursor|last|reached)":${Date.parse(last)}`));
  await s.ledgerHas('"runs":[]');
}

/** An edit that leaves the schedule its past times, and no further ones. */
async function endSchedule(s: Stage): Promise<void> {
  await s.edit({ notAfter: rfc3339(Date.now()) });
  await s.ledgerHas("notAfter");
}

/** Suspends a job whose runs end by themselves, and waits for the end of the last one. */
export async function bringToRest(s: Stage): Promise<void> {
  await s.edit({ suspend: true });
  await s.ledgerHas('"suspended":true');
  await s.ledgerHas('"runs":[]');
}

export const SCENES: Readonly<Record<string, Scene>> = {
  active: {
    async play(s) {
      await s.create({ schedule: OFTEN, concurrencyPolicy: "Queue" });
      await s.ledgerHas(STARTED);
    },
  },
  passed: {
    async play(s) {
      await s.create({ schedule: OFTEN, concurrencyPolicy: "Queue" }, { backoffLimit: 0 });
      await s.ledgerHas(STARTED);
      await s.ask("trigger", "a");
      await sleep(TWO_TIMES_MS);
      await s.failPod();
      await s.ledgerHas('"lastFailure"');
      await s.ledgerHas(STARTED);
    },
  },
  skipped: {
    async play(s) {
      await s.create({ schedule: OFTEN, concurrencyPolicy: "Skip" });
      await s.ledgerHas('"JobAlreadyActive"');
      await s.edit({ suspend: true, onResume: "FromNow" });
      await s.ledgerHas('"suspended":true');
    },
  },
  holder: {
    async play(s) {
      await s.create({ lock: { ...DB, leaseSeconds: 60, atMostSeconds: DAY, onLost: "Delete" } });
      await trigger(s, "a", STARTED);
    },
  },
  waiting: {
    async play(s) {
      await s.ledgerHas(STARTED, "holder");
      await s.create({ lock: DB });
      await trigger(s, "a", '"on":');
    },
  },
  kept: {
    async play(s) {
      await s.create({ lock: { atLeastSeconds: DAY } }, SHORT);
      await trigger(s, "a", '"keptUntil"');
    },
  },
  backfill: {
    async play(s) {
      await s.create({ lock: { mutexes: ["free"] }, successfulJobsHistoryLimit: 1 }, SHORT);
      await s.ask("backfill", {
        id: "a",
        from: "2000-01-01T00:00:00Z",
        to: "2005-01-01T00:00:00Z",
      });
      await backfilled(s, "2004-02-29T02:00:00Z");
      await s.ask("backfill", {
        id: "b",
        from: "2005-01-01T00:00:00Z",
        to: "2025-01-01T00:00:00Z",
      });
      await backfilled(s, "2024-02-29T02:00:00Z");
    },
  },
  failed: {
    async play(s) {
      await s.create({}, { backoffLimit: 0 });
      await trigger(s, "a", STARTED);
      await s.failPod();
      await s.ledgerHas('"lastFailure"');
    },
  },
  refused: {
    async play(s) {
      await s.create({}, {}, { volumeMounts: [{ name: "missing", mountPath: "/data" }] });
      await trigger(s, "a", '"refusal"');
    },
  },
  replaced: {
    async play(s) {
      await s.create({ schedule: OFTEN, concurrencyPolicy: "Replace" });
      await s.ledgerHas('"stop"');
    },
  },
  "in-doubt": {
    async play(s) {
      await s.create();
      await trigger(s, "a", STARTED);
    },
  },
  namesake: {
    async play(s) {
      await s.create({}, SHORT);
      await trigger(s, "a", '"ended"');
      await s.remove();
      await s.create();
      await s.ledgerHas(/"(of|formerOwner)"/);
    },
  },
  schedules: {
    async play(s) {
      await s.create({
        schedule: undefined,
        schedules: [
          { name: "east", schedule: "H H 29 2 *", timeZone: "Asia/Tokyo" },
          { name: "west", schedule: "30 2 1 7 *" },
        ],
        dstPolicy: "RunOnce",
        jitterSeconds: 600,
        notBefore: "2026-01-01T00:00:00Z",
        notAfter: "2099-01-01T00:00:00Z",
        catchUp: { policy: "All", limit: 5 },
      });
      await s.ledgerHas('"anchor"');
    },
  },
  // A release that claims runs ahead of their time does it here.
  often: {
    async play(s) {
      await s.create({ schedule: "*/15 * * * * *", successfulJobsHistoryLimit: 0 }, SHORT);
      await s.ledgerHas('"lastSuccess"');
    },
  },
  changes: {
    needs: "manualRuns",
    async play(s) {
      await s.ledgerHas(STARTED, "holder");
      await s.create({ lock: DB, manualRuns: { env: ["DAY"], args: true } });
      await s.ask("trigger", { id: "a", env: { DAY: "monday" }, args: ["--all"] });
      await s.ledgerHas('"on":');
    },
  },
  resumed: {
    needs: "pauseAfterFailures",
    async play(s) {
      await s.create({ pauseAfterFailures: 1 }, { backoffLimit: 0 });
      await trigger(s, "a", STARTED);
      await s.failPod();
      await s.ledgerHas('"lastFailure"');
      await s.ask("resume", "r");
      await s.ledgerHas('"resumes"');
      await s.edit({ suspendUntil: "2099-01-01T00:00:00Z" });
      await s.ledgerHas('"suspendedUntil"');
    },
  },
  pauses: {
    needs: "pauses",
    async play(s) {
      await s.create();
      await s.command("suspend", "--note=unpaid");
      await s.command("suspend", "--from=2099-01-01", "--until=2099-01-02", "--note=upgrade");
      await s.ledgerHas("unpaid");
      await s.ledgerHas("upgrade");
    },
  },
  coordinated: {
    needs: "maxActiveRuns",
    async play(s) {
      const retry = { limit: 1, delaySeconds: DAY };
      await s.create({ lock: POOL, retry, maxActiveRuns: 2 }, { backoffLimit: 0 });
      await trigger(s, "a", STARTED);
      await s.failPod();
      await s.ledgerHas('"retries"');
      await trigger(s, "b", '"semaphores"');
    },
  },
  // The second try takes the last slot of the semaphore.
  retried: {
    needs: "semaphores",
    async play(s) {
      await s.ledgerHas('"id":"b"', "coordinated");
      await s.create({ lock: POOL, retry: { limit: 2, delaySeconds: 1 } }, { backoffLimit: 0 });
      await trigger(s, "a", STARTED);
      await s.failPod();
      await s.ledgerHas('"kind":"retry"');
    },
  },
  "no-slot": {
    needs: "semaphores",
    async play(s) {
      await s.ledgerHas('"kind":"retry"', "retried");
      await s.create({ lock: POOL });
      await trigger(s, "a", '"on":');
    },
  },
  application: {
    needs: "semaphores",
    async play(s) {
      await s.holdInRedis("books");
      await s.create({ lock: { mutexes: ["books"] } });
      await trigger(s, "a", '"isExternal"');
    },
  },
  follower: {
    needs: "after",
    async play(s) {
      await s.ledgerHas(STARTED, "active");
      const after = [{ name: "active", waitSeconds: DAY }];
      await s.create({ schedule: OFTEN, concurrencyPolicy: "Queue", after });
      await s.ledgerHas('"owner"');
    },
  },
  // The trigger queue came with the same release as status.waiting.
  queued: {
    needs: "waiting",
    async play(s) {
      await s.create({ schedule: "@manual", manualRuns: { env: ["DAY"] } });
      await trigger(s, "a", STARTED);
      await s.command("trigger", "--id=c", "--env=DAY=monday");
      await s.command("trigger", "--id=b");
    },
  },
  // The schedule starts a time of the backfill, and the run misses its deadline.
  overdue: {
    needs: "successDeadlineSeconds",
    async play(s) {
      const time = new Date(Date.now() + 2 * TWO_TIMES_MS).toISOString().replace(/\.\d+/, "");
      await s.create({ schedule: `@at ${time}`, successDeadlineSeconds: 1 });
      await s.ask("backfill", { id: "a", from: time, to: time });
      await s.ledgerHas(STARTED);
    },
  },
  labelled: {
    needs: "fallback",
    async play(s) {
      await s.takeOverByLabel("@every 30s");
      await s.ledgerHas(STARTED);
    },
  },
  "taken-over": {
    needs: "cronJobRef",
    async play(s) {
      await s.takeOver("@every 30s");
      await s.ledgerHas(STARTED);
    },
  },
  // Its Takeover has a lease, and the CronJob owns its Job.
  "falls-back": {
    needs: "fallback",
    async play(s) {
      await s.takeOver("* * * * *", { fallback: true });
      await s.ledgerHas(STARTED);
    },
  },
  // The field `carried` of the ledger came with the same release as status.restore.
  carried: {
    needs: "restore",
    async play(s) {
      await s.create({ schedule: OFTEN, concurrencyPolicy: "Queue" });
      await s.ledgerHas(STARTED);
      await sleep(TWO_TIMES_MS);
      // Further times would fill the queue, and push the carried ones out.
      await endSchedule(s);
      await s.ledgerHas('"carried"');
    },
  },
  moved: {
    needs: "businessDays",
    async play(s) {
      await s.create(
        {
          schedule: OFTEN,
          businessDays: { offset: -1, weekdays: "MON-SUN" },
          successfulJobsHistoryLimit: 0,
        },
        SHORT,
      );
      await s.ledgerHas('"succeeded"');
      await s.edit({ jobTemplate: { spec: { completions: 1, parallelism: 1 } } });
      await s.ledgerHas('"previous"');
    },
  },
  // Pod ends, confirmations and --downstream came with the same release as businessDays.
  confirmed: {
    needs: "businessDays",
    async play(s) {
      // No node controller runs here, so a Job that waits for the end of its pod would wait for ever.
      await s.create(
        { retry: { limit: 1 } },
        { backoffLimit: 0, podReplacementPolicy: "TerminatingOrFailed" },
      );
      await trigger(s, "a", STARTED);
      await s.losePod();
      await s.ledgerHas("MayHaveFinished");
      await s.command("confirm", `--run=${triggeredJob("confirmed", "a")}`);
    },
  },
  // Its pod is deleted before it has a node. A release that restarts no run records a failure.
  restarted: {
    needs: "semaphores",
    async play(s) {
      const template = {
        spec: { restartPolicy: "Never", containers: [{ name: "main", image: "none" }] },
      };
      await s.create({ jobTemplate: { spec: { template } } });
      await trigger(s, "a", STARTED);
      await s.losePod();
      await s.ledgerHas(",Failed,");
    },
  },
  upstream: {
    needs: "businessDays",
    async play(s) {
      await s.create({}, SHORT);
      await s.ledgerHas('"owner"', "downstream");
      await sleep(TWO_TIMES_MS);
      const range = ["--from=2020-01-01T00:00:00Z", "--to=2025-01-01T00:00:00Z"];
      await s.command("backfill", ...range, "--downstream", "--id=a", "--yes");
      await backfilled(s, "2024-02-29T02:00:00Z");
    },
  },
  // The first of its two runs stays active.
  downstream: {
    needs: "businessDays",
    async play(s) {
      await s.ledgerHas('"anchor"', "upstream");
      await s.create({ after: [{ name: "upstream", waitSeconds: DAY }] });
      await s.ledgerHas(STARTED);
    },
  },
  // One request is open, and one is cancelled.
  requests: {
    needs: "acceptedTime",
    async play(s) {
      await s.create({ schedule: "@daily", notAfter: "2025-01-01T00:00:00Z" });
      await s.ledgerHas('"anchor"');
      const range = ["--from=2024-01-01T00:00:00Z", "--to=2024-01-03T00:00:00Z"];
      for (const id of ["a", "b"]) await s.command("backfill", ...range, `--id=${id}`, "--yes");
      await s.command("cancel", "--id=b");
      await s.ledgerHas('"Cancelled"');
    },
  },
  // One time is open, one is confirmed, and a skip waits.
  "open-times": {
    needs: "openTimes",
    async play(s) {
      await s.create(EACH_YEAR, { backoffLimit: 0 });
      await s.ledgerHas('"anchor"');
      await s.command(
        "backfill",
        "--from=2024-01-01T00:00:00Z",
        "--to=2025-01-01T00:00:00Z",
        "--yes",
      );
      await s.failPod();
      await s.failPod();
      await s.ledgerHas('"consecutiveFailures":2');
      await s.command("confirm", "--run=2024-01-01T00:00:00Z", "--note=by hand");
      await s.command("skip", "--next");
      await s.ledgerHas('"skips"');
    },
  },
  // One Job from its CronJob is active, and another one may have done the work of a stopped time.
  "by-hand": {
    needs: "manualJob",
    async play(s) {
      const editJob = (spec: object) =>
        s.kubectl(
          `patch cronjob by-hand -p ${JSON.stringify({ spec: { jobTemplate: { spec } } })}`,
        );
      const newYear = `${new Date().getUTCFullYear()}-01-01T00:00:00Z`;
      await s.takeOver("@yearly");
      // No node ends a pod here, so the Job to stop gets none.
      await editJob({ parallelism: 0 });
      await s.edit({ concurrencyPolicy: "Queue" });
      await s.ledgerHas('"anchor"');
      await s.command("backfill", `--from=${newYear}`, `--to=${newYear}`, "--yes");
      await s.ledgerHas(STARTED);
      await s.command("stop");
      await s.ledgerHas('"runs":[]');
      await s.kubectl("create job by-hand-active --from=cronjob/by-hand");
      await editJob(SHORT);
      await s.kubectl("create job by-hand-done --from=cronjob/by-hand");
      await s.ledgerHas('"manualJob"');
    },
  },
  // A year that was done twice is confirmed as a span. Done spans came with the same release as manualJob.
  "confirmed-span": {
    needs: "manualJob",
    async play(s) {
      const year = ["--from=2024-01-01T00:00:00Z", "--to=2024-01-01T00:00:00Z"];
      await s.create(EACH_YEAR, SHORT);
      await s.ledgerHas('"anchor"');
      await s.command("backfill", ...year, "--yes");
      await s.ledgerHas('"lastSuccess"');
      await s.command("backfill", ...year, "--yes");
      await s.ledgerHas('"again"');
      await s.command("confirm", ...year);
      await s.ledgerHas('"confirmed":[');
    },
  },
  // A time waits for a mutex while later ones run without it, so the cursor keeps its period.
  "waiting-period": {
    needs: "manualJob",
    async play(s) {
      await s.holdInRedis("stock");
      const lock = { mutexes: ["stock"], waitSeconds: 3_600 };
      await s.create({ schedule: OFTEN, concurrencyPolicy: "Allow", lock }, SHORT);
      await s.ledgerHas('"isExternal"');
      await s.edit({ lock: null });
      await s.ledgerHas('"waiting":[{"tick"');
      // The recording must not end in the middle of a later run. A suspension would end the wait.
      await endSchedule(s);
    },
  },
  // The line of several missed times has their interval, which came with the same release as openTimes.
  interval: {
    needs: "openTimes",
    async play(s) {
      await s.create({ schedule: "@every 3s", suspend: true });
      await s.ledgerHas('"anchor"');
      await sleep(TWO_TIMES_MS);
      await s.edit({ suspend: false });
      await s.ledgerHas(STARTED);
      await s.edit({ suspend: true });
      await s.ledgerHas(',3"');
    },
  },
  // Of three failed years, one is given up, one runs again, and one waits for its retry.
  "retry-all": {
    needs: "openTimes",
    async play(s) {
      await s.create(EACH_YEAR, { backoffLimit: 0 });
      await s.ledgerHas('"anchor"');
      await s.command(
        "backfill",
        "--from=2023-01-01T00:00:00Z",
        "--to=2025-01-01T00:00:00Z",
        "--yes",
      );
      for (let year = 2023; year <= 2025; year++) await s.failPod();
      await s.ledgerHas('"consecutiveFailures":3');
      await s.command("skip", "--run=2023-01-01T00:00:00Z", "--note=written off");
      await s.command("retry", "--all");
      await s.ledgerHas(STARTED);
    },
  },
  // The request has more times than are fixed at once.
  "long-request": {
    needs: "acceptedTime",
    async play(s) {
      await s.create({ schedule: "@hourly", notAfter: "2025-01-01T00:00:00Z" });
      await s.ledgerHas('"anchor"');
      await s.command(
        "backfill",
        "--from=2024-01-01T00:00:00Z",
        "--to=2024-02-29T23:00:00Z",
        "--yes",
      );
      await s.ledgerHas(STARTED);
    },
  },
  // The schedule has reached a skipped time, and no run has got its period yet.
  "passed-on": {
    needs: "openTimes",
    async play(s) {
      const soon = new Date(Date.now() + SKIP_AHEAD_MS);
      const schedule = `${soon.getUTCSeconds()} ${soon.getUTCMinutes()} ${soon.getUTCHours()} * * *`;
      await s.create({ schedule, timeZone: "UTC", concurrencyPolicy: "Queue" });
      await s.ledgerHas('"anchor"');
      await s.command("skip", "--next", "--note=stocktaking");
      await s.ledgerHas('"skipped"');
    },
  },
  // The edit moves today's run from the evening to a time that is over.
  "date-dropped": {
    needs: "openTimes",
    async play(s) {
      await s.create({ schedule: "59 23 * * *", concurrencyPolicy: "Queue" });
      await s.ledgerHas('"anchor"');
      await s.edit({ schedule: "0 0 * * *" });
      await s.ledgerHas('"editWarning"');
    },
  },
  // These zones never have the same date, so the ledger keeps that of the last run.
  "former-date": {
    needs: "openTimes",
    async play(s) {
      const spec = { schedule: OFTEN, timeZone: "Pacific/Pago_Pago", concurrencyPolicy: "Queue" };
      await s.create(spec, SHORT);
      await s.ledgerHas('"lastLaunched"');
      await s.edit({ schedule: "0 3 29 2 *", timeZone: "Pacific/Kiritimati" });
      await s.ledgerHas("Kiritimati");
    },
  },
  // The line of the run names who stopped it.
  stopped: {
    needs: "openTimes",
    async play(s) {
      await s.create({}, { parallelism: 0 });
      await trigger(s, "a", STARTED);
      await s.command("stop");
      await s.ledgerHas('"runs":[]');
    },
  },
  // Two pods fail inside one Job. Releases after 0.3.0 count them in the line of the run.
  "pod-failures": {
    async play(s) {
      await s.create({}, { backoffLimit: 1 });
      await trigger(s, "a", STARTED);
      await s.failPod();
      await s.failPod();
      await s.ledgerHas('"lastFailure"');
    },
  },
  restored: {
    needs: "restore",
    async play(s) {
      await s.create({ schedule: OFTEN, successfulJobsHistoryLimit: 0 }, SHORT);
      await s.ledgerHas('"lastSuccess"');
      const restore = await s.backUp();
      await sleep(TWO_TIMES_MS);
      // If the restore came between the end of a Job and its record, only the status would know of that success.
      await bringToRest(s);
      await restore();
      await s.ledgerHas("before the restore");
      await bringToRest(s);
    },
  },
  deleted: {
    needs: "restore",
    async play(s) {
      await s.create({}, SHORT);
      await trigger(s, "a", '"lastSuccess"');
      await s.remove();
    },
  },
  "fleet-held": {
    needs: "fleet",
    async play(s) {
      const fleet = { prefer: ["east"], takeOverAfterSeconds: 600 };
      await s.create({ schedule: OFTEN, concurrencyPolicy: "Forbid", fleet });
      await s.ledgerHas(STARTED);
    },
  },
  "fleet-free": {
    needs: "fleet",
    async play(s) {
      await s.create({ schedule: OFTEN, fleet: {}, successfulJobsHistoryLimit: 0 }, SHORT);
      await s.ledgerHas('"lastCluster"');
      await s.edit({ suspend: true });
      await trigger(s, "a", '"triggers"');
      await s.ask("backfill", {
        id: "b",
        from: "2026-01-01T00:00:00Z",
        to: "2026-01-01T00:00:00Z",
      });
      await s.ledgerHas('"cursor"');
      await s.ledgerHas('"is":"over"');
    },
  },
  // The register of the fleet has an open time.
  "fleet-open": {
    needs: "openTimes",
    async play(s) {
      await s.create({ ...EACH_YEAR, fleet: {} }, { backoffLimit: 0 });
      await s.ledgerHas('"anchor"');
      await s.command(
        "backfill",
        "--from=2025-01-01T00:00:00Z",
        "--to=2025-01-01T00:00:00Z",
        "--yes",
      );
      await s.failPod();
      await s.ledgerHas('"ranges"');
      await s.ledgerHas('"is":"over"');
    },
  },
  // The last trigger still waits when the first run releases the job.
  "fleet-unserved": {
    needs: "openTimes",
    async play(s) {
      await s.create({ fleet: {}, suspend: true }, { backoffLimit: 0 });
      await trigger(s, "a", STARTED);
      await s.ask("trigger.b", "b");
      await s.ask("trigger.c", "c");
      await s.failPod();
      await s.ledgerHas('"id":"b"');
      await s.ledgerHas(STARTED);
      await s.ledgerHas('"unserved"');
    },
  },
};
