/** What has been seen of a namespace: every version of its pods, Jobs, ledgers and fences, from now on. */
import { NAME_LABEL } from "../../src/api/names.ts";
import type { Job, KubeObject } from "../../src/api/types.ts";
import { resources } from "../../src/kube/kinds.ts";
import { parseLedger } from "../../src/domain/formats/ledger-json.ts";
import { isOver } from "../../src/domain/ledger/ledger.ts";
import type { Run } from "../../src/domain/formats/run.ts";
import type { KubeClient, ResourceType } from "../../src/kube/index.ts";
import { openStream, type Gap } from "../../tools/lab/stream.ts";

export interface Pod extends KubeObject {
  spec: { nodeName?: string };
  status?: {
    phase?: string;
    conditions?: { type: string; reason?: string }[];
    containerStatuses?: {
      containerID?: string;
      restartCount: number;
      state?: { running?: object; terminated?: object };
      lastState?: { terminated?: { exitCode: number } };
    }[];
  };
}

export interface SeenPod {
  name: string;
  job: string;
  /** As last seen. */
  object: Pod;
  /** Oldest first. */
  versions: Pod[];
  /** resourceVersion at which it was first seen to run; at which it was terminal or gone. */
  ranAt?: number;
  goneAt?: number;
  /** When this was seen, wall clock ms. */
  goneSince?: number;
}

export interface SeenRun {
  name: string;
  run: Run;
  /** resourceVersion of the ledger that first had it; that first had it over or not at all. */
  begunAt: number;
  overAt?: number;
  /** When that was seen, wall clock ms. */
  overSince?: number;
}

export interface Seen extends AsyncDisposable {
  pods(name: string): SeenPod[];
  runs(name: string): SeenRun[];
  /** When a Job was seen to be terminal or gone, wall clock ms. */
  jobOver(job: string): number | undefined;
  /** The last version of a Job that is gone, with the resourceVersion of its deletion. */
  deletedJob(job: string): Job | undefined;
  /** Whom the fence of each mutex names now. */
  fences: ReadonlyMap<string, string | undefined>;
  /** resourceVersions before which a version may have been missed: the API server had forgotten it. */
  gaps(): Gap[];
}

const podType = resources.pods as unknown as ResourceType<Pod>;

export async function openSeen(client: KubeClient, namespace: string): Promise<Seen> {
  const pods = new Map<string, SeenPod>();
  const runs = new Map<string, SeenRun>();
  const jobsOver = new Map<string, number>();
  const deletedJobs = new Map<string, Job>();
  const fences = new Map<string, string | undefined>();
  const streams = [
    await openStream(client, podType, namespace, (change, pod) => {
      const { uid, labels = {}, resourceVersion } = pod.metadata;
      if (labels[NAME_LABEL] === undefined) return;
      const job = labels["batch.kubernetes.io/job-name"] ?? "";
      const seen = pods.get(uid) ?? { name: labels[NAME_LABEL], job, object: pod, versions: [] };
      seen.object = pod;
      seen.versions.push(pod);
      const { phase } = pod.status ?? {};
      if (phase === "Running") seen.ranAt ??= Number(resourceVersion);
      const terminal = phase === "Succeeded" || phase === "Failed";
      if (change === "DELETED" || terminal) {
        seen.goneAt ??= Number(resourceVersion);
        seen.goneSince ??= Date.now();
      }
      pods.set(uid, seen);
    }),
    await openStream(client, resources.jobs, namespace, (change, job) => {
      const { metadata, status } = job;
      if (change === "DELETED") deletedJobs.set(metadata.name, job);
      const terminal = status?.conditions?.some(
        (c) => c.status === "True" && (c.type === "Complete" || c.type === "Failed"),
      );
      const over = change === "DELETED" || terminal === true;
      if (over && !jobsOver.has(metadata.name)) jobsOver.set(metadata.name, Date.now());
    }),
    await openStream(client, resources.mutexes, namespace, (_, { metadata, spec }) => {
      fences.set(metadata.name, spec.holder);
    }),
    await openStream(client, resources.ledgers, namespace, (_, { metadata, spec }) => {
      const parsed = parseLedger(spec.contents);
      if (!parsed.ok) return;
      const version = Number(metadata.resourceVersion);
      const { name } = metadata;
      const over = (seen: SeenRun): void => {
        seen.overAt ??= version;
        seen.overSince ??= Date.now();
      };
      for (const run of parsed.ledger.runs) {
        const seen = runs.get(run.lockValue) ?? { name, run, begunAt: version };
        seen.run = run;
        if (isOver(run)) over(seen);
        runs.set(run.lockValue, seen);
      }
      for (const seen of runs.values()) {
        const there = parsed.ledger.runs.some((run) => run.lockValue === seen.run.lockValue);
        if (seen.name === name && !there) over(seen);
      }
    }),
  ];
  return {
    pods: (name) => [...pods.values()].filter((pod) => pod.name === name),
    runs: (name) => [...runs.values()].filter((run) => run.name === name),
    jobOver: (job) => jobsOver.get(job),
    deletedJob: (job) => deletedJobs.get(job),
    fences,
    gaps: () => streams.flatMap((stream) => stream.gaps()),
    async [Symbol.asyncDispose]() {
      await Promise.all(streams.map((stream) => stream.close()));
    },
  };
}
