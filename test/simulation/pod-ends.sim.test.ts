/** Plays the table of test/run-locks/pod-ends.ts on simulated nodes. */
import { expect, it } from "vitest";
import { lendTime } from "./world/stand-ins.ts";
import type { Job, LockedCronJob, Pod } from "../../src/api/types.ts";
import { problemOf } from "../../src/client/view/problem.ts";
import { mulberry32 } from "../builders/random.ts";
import {
  ENDINGS,
  jobSpecOf,
  reportOf,
  RETRY,
  type Ending,
  type Shown,
} from "../run-locks/pod-ends.ts";
import type { JobPlan, Program, Step, Work } from "./plan.ts";
import { createCluster } from "./world/cluster.ts";
import { MISSING_IMAGE } from "./world/kubelet.ts";
import { podSpecWith } from "./world/spec.ts";
import { createStage } from "./world/stage.ts";
import { BEGIN } from "./world/time.ts";
import { CREATED_MS } from "./world/world.ts";

const QUICK = { lastsMs: 100, stopsMs: 2_000, fails: false };
const SLOW = { ...QUICK, lastsMs: 30_000 };
const PROGRAMS: Record<Ending["pods"][number], Program> = {
  finishes: QUICK,
  fails: { ...QUICK, fails: true },
  exceedsMemory: { ...QUICK, exceedsMemory: true },
  finishesLate: { ...SLOW, onTerm: "finishes" },
  diesOnTerm: SLOW,
  quits: { ...SLOW, onTerm: "quits", stopsMs: 1 },
  quitsLate: { ...SLOW, onTerm: "quits" },
  exits0: QUICK,
  exits255: { ...QUICK, fails: true, exitCode: 255, runtime: "containerd" },
  hangs: { ...SLOW, onTerm: "hangs" },
};

/** The run starts after 10 seconds, and is disrupted 10 seconds later. */
function jobOf(ending: Ending): JobPlan {
  const { pods, init, sidecar, proxy, pending, disruption: how, restartPolicy = "Never" } = ending;
  const waits = pending === "image" && (how === "drain" || how === "preemption");
  const first = pods.map((program): Work => ({
    ...PROGRAMS[program],
    ...(waits && { waitsMs: 60_000 }),
    ...(init && { init: PROGRAMS[init] }),
    ...(sidecar && { sidecar: PROGRAMS[sidecar] }),
    ...(proxy && { proxy: PROGRAMS[proxy] }),
    ...(how &&
      how !== "timeLimit" &&
      how !== "pendingTimeout" && {
        disruption: { how: how === "quickDrain" ? "drain" : how, afterMs: 10_000 },
      }),
  }));
  const next = { ...QUICK, ...(proxy && { proxy: PROGRAMS[proxy] }) };
  const spec = {
    ...podSpecWith(pending === "image" && !waits ? MISSING_IMAGE : "report:1"),
    restartPolicy,
    ...(proxy && { containers: ["main", "proxy"].map((name) => ({ name, image: "report:1" })) }),
    ...(how === "diskLimit" && { volumes: [{ name: "scratch", emptyDir: { sizeLimit: "1Mi" } }] }),
    ...(pending === "node" && { nodeSelector: { pool: "missing" } }),
  };
  return {
    name: "report",
    every: 10,
    rules: {
      policy: "Forbid",
      catchUp: "Latest",
      onResume: "CatchUp",
      times: "at",
      ...(!ending.hasDefaults && { retry: RETRY }),
      ...(how === "timeLimit" && { atMostSeconds: 10 }),
      ...(how === "pendingTimeout" && { pendingSeconds: 30 }),
    },
    work: [...(pending && !waits ? [] : first), next, next],
    job: { ...jobSpecOf(ending), template: { spec } },
  };
}

const KILL: Step = { do: "kill", at: 18_000, slot: 0, backMs: 20_000 };
const OUTAGES: Record<string, Step[]> = {
  replicas: [KILL],
  apiServer: [KILL, { do: "apiAway", at: 30_000, forMs: 2_000 }],
};

async function play(ending: Ending): Promise<Shown> {
  const stage = createStage(1, undefined);
  const { time, api } = stage;
  const job = jobOf(ending);
  const { seen, replicas, people, take } = createCluster(stage, [job]);
  const only = (plural: string) => [...api.table(plural).objects.values()][0]!;
  const pods = new Map<string, Pod>();
  api.on<Pod>("pods", ({ after }) => after && pods.set(after.metadata.uid, after));
  function report(): string {
    const name = seen.subjects[0]!.runs[0]!.job;
    const own = [...pods.values()].filter(
      (pod) => pod.metadata.ownerReferences?.[0]?.name === name,
    );
    const key = { ...only("lockedcronjobs").metadata, name };
    return reportOf(api.find("jobs", key) as Job | undefined, own);
  }
  // The success of a retry deletes the failed Job.
  let beforePruning: string | undefined;
  api.on<Job>("jobs", ({ after }) => {
    const isRetry = after?.metadata.name !== seen.subjects[0]?.runs[0]?.job;
    if (isRetry && after?.status?.succeeded) beforePruning ??= report();
  });

  for (const slot of ending.outage ? [0] : [0, 1]) replicas.start(slot);
  time.after(CREATED_MS, () => people.create(job));
  time.after(15_000, () => {
    const template = { spec: { ...podSpecWith("report:1"), nodeSelector: null } };
    api.patch("lockedcronjobs", only("lockedcronjobs").metadata, {
      spec: { jobTemplate: { spec: { template } } },
    });
  });
  for (const step of OUTAGES[ending.outage ?? ""] ?? []) time.after(step.at, () => take(step));
  const giveBack = lendTime(time, mulberry32(1));
  await time.runUntil(BEGIN + 120_000);
  giveBack();

  const { runs } = seen.subjects[0]!;
  const object = only("lockedcronjobs") as LockedCronJob;
  return {
    kubernetes: beforePruning ?? report(),
    finished: stage.programs.filter(({ what }) => what === "finished").length,
    jobs: runs.length,
    isInDoubt: problemOf(object, time.now) === "MayHaveFinished",
  };
}

it.each(Object.entries(ENDINGS))(
  "simulated nodes show what real ones show: %s",
  async (_, ending) => {
    expect(await play(ending)).toEqual(ending.shows);
  },
);
