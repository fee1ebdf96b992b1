/** LockedCronJobs in the middle of their work, for an upgrade. It uses only what each release has. */
import { NAME_LABEL, TRIGGER_ANNOTATION } from "../../src/api/names.ts";
import type { KubeClient } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { openStream } from "../../tools/lab/stream.ts";
import { lockedCronJobs, type Manifest } from "../../tools/lab/fixture.ts";
import { workload } from "../e2e/site.ts";
import { until } from "../../tools/until.ts";
import { WAITING } from "../../tools/lab/minutes.ts";
import { MOST_LATE_MS } from "./verdict.ts";

const PERIODS = { each: 10, strict: 10, queue: 20, later: 20 };
/** A Job that is gone cannot keep a second one of its name out. */
const NO_HISTORY = { successfulJobsHistoryLimit: 0, failedJobsHistoryLimit: 0 };
const ALL_RUN = { concurrencyPolicy: "Allow", catchUp: { policy: "All" }, ...NO_HISTORY };
const every = (seconds: number) => `*/${seconds} * * * * *`;
const mutex = (name: string) => ({ lock: { mutexes: [name], waitSeconds: 3_600 } });

interface Seen {
  name: string;
  of: string;
  tick: number;
  created: number;
  token: number;
  isOver: boolean;
  /** The LockedCronJobs that had an active Job when this one was created. */
  beside: string[];
}

function manifestOf(name: string, schedule: string, spec: object, isEndless = false) {
  const manifest = JSON.parse(workload(name, schedule, spec)) as Manifest;
  const pod = manifest.spec.jobTemplate.spec.template.spec;
  pod.terminationGracePeriodSeconds = 1;
  if (isEndless) pod.containers[0].args = ["sleep", "86400"];
  return manifest;
}

export async function openScene(client: KubeClient, namespace: string) {
  const seen = new Map<string, Seen>();
  const jobs = (...names: string[]) => [...seen.values()].filter(({ of }) => names.includes(of));
  const stream = await openStream(client, resources.jobs, namespace, (change, job) => {
    const { uid, name, labels, annotations, creationTimestamp } = job.metadata;
    const known = seen.get(uid) ?? {
      name,
      of: labels?.[NAME_LABEL] ?? "",
      tick: Date.parse(annotations?.["lockedcron.io/tick"] ?? ""),
      created: Date.parse(creationTimestamp),
      token: Number(annotations?.["lockedcron.io/token"]),
      beside: [...seen.values()].filter(({ isOver }) => !isOver).map(({ of }) => of),
    };
    const isOver = change === "DELETED" || job.status?.completionTime !== undefined;
    seen.set(uid, { ...known, isOver });
  });
  const create = (...args: Parameters<typeof manifestOf>) =>
    client.create(lockedCronJobs, manifestOf(...args));
  const patch = (name: string, body: object) =>
    client.patch(lockedCronJobs, { namespace, name }, { type: "merge", body });
  const trigger = (name: string, id: string) =>
    patch(name, { metadata: { annotations: { [TRIGGER_ANNOTATION]: id } } });
  const ended = (name: string, count: number) =>
    until(`${count} runs of ${name}`, () => jobs(name).filter((j) => j.isOver).length >= count);
  const reaches = (name: string, time: number) =>
    until(`${name} goes on`, () => jobs(name).some(({ tick }) => tick > time));

  await create("each", every(PERIODS.each), ALL_RUN);
  await create("strict", every(PERIODS.strict), { ...ALL_RUN, lock: { onQuorumLoss: "Wait" } });
  await create("queue", every(PERIODS.queue), { concurrencyPolicy: "Queue" }, true);
  await create("holder", WAITING, mutex("db"), true);
  await create("waiter", WAITING, mutex("db"));
  await create("often", WAITING, { ...mutex("pay"), ...NO_HISTORY });
  await create("rare", WAITING, mutex("pay"));
  await trigger("holder", "a");
  await reaches("holder", 0);
  await trigger("waiter", "a");
  for (const count of [1, 2, 3]) {
    await trigger("often", `id-${count}`);
    await ended("often", count);
  }
  await reaches("queue", 0);
  await reaches("each", jobs("queue")[0]!.tick + PERIODS.queue * 1000);

  function lost(name: string, seconds: number, end: number) {
    const ticks = new Set(jobs(name).map(({ tick }) => tick));
    const missing = [];
    for (let tick = Math.min(...ticks); tick <= end; tick += seconds * 1000) {
      if (!ticks.has(tick)) missing.push(new Date(tick).toISOString());
    }
    return missing;
  }

  return {
    count: () => seen.size,
    /** The Jobs of a job that nothing holds up, and that came more than 30 seconds after their time. */
    late: () => jobs("each").filter(({ tick, created }) => created - tick > MOST_LATE_MS),
    goesOn: () => reaches("each", Date.now()),
    /** Repeats an old request, adds a LockedCronJob, and ends the two endless runs. */
    async finish() {
      await trigger("often", "id-1");
      await trigger("rare", "a");
      await create("later", every(PERIODS.later), ALL_RUN);
      await ended("rare", 1);
      await patch("queue", { spec: { jobTemplate: manifestOf("queue", "", {}).spec.jobTemplate } });
      await ended("later", 1);
      for (const { name } of jobs("holder", "queue")) {
        await client.delete(
          resources.jobs,
          { namespace, name },
          { propagationPolicy: "Background" },
        );
      }
      await ended("waiter", 1);
    },
    /** Waits until each scheduled time up to now has had its Job. */
    async faults() {
      const now = Date.now();
      for (const [name, seconds] of Object.entries(PERIODS)) {
        await reaches(name, now);
        await until(
          `no time of ${name} is lost`,
          () => lost(name, seconds, now),
          (times) => times.length === 0,
        );
      }
      const names = [...seen.values()].map(({ name }) => name);
      const exclusive = [["holder", "waiter"], ["often", "rare"], ["queue"]];
      const sequences = [
        ...exclusive.map((group) => jobs(...group)),
        ...["each", "strict", "later"].map((name) =>
          jobs(name).toSorted((a, b) => a.tick - b.tick),
        ),
      ];
      return [
        ...stream.gaps().map(() => "the watch has missed Jobs"),
        ...names.filter((name, i) => names.indexOf(name) < i).map((name) => `${name} ran twice`),
        ...exclusive
          .flatMap((group) =>
            jobs(...group).filter((j) => j.beside.some((of) => group.includes(of))),
          )
          .map(({ name }) => `${name} ran beside a run that excludes it`),
        ...sequences
          .flatMap((all) => all.filter(({ token }, i) => !(token > (all[i - 1]?.token ?? 0))))
          .map(({ name, token }) => `the token of ${name} fell to ${token}`),
      ];
    },
    [Symbol.asyncDispose]: () => stream.close(),
  };
}
