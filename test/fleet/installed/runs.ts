/** What really ran in a namespace of several clusters: each pod is one run. The test plays the kubelet, and so decides when it ends. */
import { setTimeout as sleep } from "node:timers/promises";
import { NAME_LABEL, TICK_ANNOTATION, TOKEN_ANNOTATION } from "../../../src/api/names.ts";
import type { Job, LockedCronJob, Pod } from "../../../src/api/types.ts";
import { undefinedIfGone } from "../../../src/kube/index.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { manifest, type SpecChange } from "../../../tools/lab/lab.ts";
import { openStream } from "../../../tools/lab/stream.ts";
import { until } from "../../../tools/until.ts";
import type { Site } from "./sites.ts";
import { PERIOD_MS, timesBroken, type Run } from "./verdict.ts";

/** How long a pod runs that is not held, ms. */
const RUN_MS = 200;

export interface SeenJob {
  readonly cluster: string;
  readonly name: string;
  readonly tick: number;
  readonly object: Job;
  readonly isGone: boolean;
}

export interface Runs extends AsyncDisposable {
  /** A LockedCronJob of the fleet that catches up on each time. */
  manifest(name: string, spec?: SpecChange): LockedCronJob;
  /** Oldest first. */
  of(name: string): readonly Run[];
  /** Also those that got no pod, and those that are gone. Oldest first. */
  jobs(name: string): readonly SeenJob[];
  /** Waits for a run in this cluster of a time after `after`, ms. */
  next(name: string, cluster: string, after?: number): Promise<Run>;
  /** With concurrencyPolicy Allow, pods come in any order. So this waits until the Jobs so far have theirs. */
  brokenWithAllow(name: string): Promise<string[]>;
  /** From now on its pods do not end. */
  hold(name: string): void;
  /** Waits until it has a pod that is held. */
  held(name: string): Promise<Run>;
  release(name: string): void;
}

export async function watchRuns(sites: readonly Site[], namespace: string): Promise<Runs> {
  const runs: Run[] = [];
  const jobs = new Map<string, SeenJob>();
  const holds = new Set<string>();
  const playing: Promise<void>[] = [];

  async function play({ name: cluster, client }: Site, { metadata }: Pod): Promise<void> {
    const begin = performance.now();
    const uid = metadata.ownerReferences?.[0]?.uid ?? "";
    const { name, tick, object } = await until("the Job of a pod", () => jobs.get(uid));
    const token = Number(object.metadata.annotations?.[TOKEN_ANNOTATION]);
    const run = { cluster, name, tick, token, begin, end: Infinity };
    runs.push(run);
    const say = (phase: string) => {
      const patch = { type: "merge", body: { status: { phase } } } as const;
      const saying = client.patch(resources.pods, metadata, patch, { subresource: "status" });
      return undefinedIfGone(saying);
    };
    await say("Running");
    await sleep(RUN_MS);
    await until(`${name} is released`, () => !holds.has(name));
    // ORDER: before anyone can know of it.
    run.end = performance.now();
    await say("Succeeded");
  }

  async function watch(site: Site) {
    await site.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
    return Promise.all([
      openStream(site.client, resources.jobs, namespace, (change, object) => {
        const { uid, labels, annotations } = object.metadata;
        const tick = Date.parse(annotations?.[TICK_ANNOTATION] ?? "");
        const name = labels?.[NAME_LABEL] ?? "";
        jobs.set(uid, { cluster: site.name, name, tick, object, isGone: change === "DELETED" });
      }),
      openStream(site.client, resources.pods, namespace, (change, pod) => {
        if (change === "ADDED") playing.push(play(site, pod));
      }),
    ]);
  }

  const streams = await Promise.all(sites.map(watch));
  const of = (name: string): Run[] => runs.filter((run) => run.name === name);
  const jobsOf = (name: string): SeenJob[] => [...jobs.values()].filter((job) => job.name === name);
  return {
    manifest: (name, spec) =>
      manifest(namespace, name, {
        schedule: `*/${PERIOD_MS / 1000} * * * * *`,
        catchUp: { policy: "All", limit: 1000 },
        fleet: { prefer: ["eu-1"] },
        job: {},
        ...spec,
      }),
    of,
    jobs: jobsOf,
    next: (name, cluster, after = Date.now()) =>
      until(`a run of ${name} in ${cluster}`, () =>
        of(name).find((run) => run.cluster === cluster && run.tick > after),
      ),
    async brokenWithAllow(name) {
      const last = Math.max(...of(name).map(({ tick }) => tick));
      // A Job of another cluster may be seen late. One that is still missing after a later run is lost.
      await until(`a later run of ${name}`, () => of(name).some(({ tick }) => tick > last));
      const upToLast = <T extends { tick: number }>(all: readonly T[]) =>
        all.filter(({ tick }) => tick <= last);
      await until(
        `the pods of ${name}`,
        () => upToLast(of(name)).length >= upToLast(jobsOf(name)).length,
      );
      return timesBroken(upToLast(of(name)));
    },
    hold: (name) => void holds.add(name),
    held: (name) =>
      until(`an active run of ${name}`, () => of(name).find(({ end }) => end === Infinity)),
    release: (name) => void holds.delete(name),
    async [Symbol.asyncDispose]() {
      holds.clear();
      await Promise.all(streams.map(([, ofPods]) => ofPods.close()));
      try {
        await Promise.all(playing);
      } finally {
        // ORDER: last. A pod may be seen before its Job, and waits for it.
        await Promise.all(streams.map(([ofJobs]) => ofJobs.close()));
      }
    },
  };
}
