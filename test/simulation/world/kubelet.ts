/** The kubelet, the programs in its containers, and what disrupts them. test/run-locks/pod-ends.ts holds it to a real kubelet. */
import type { DetailedPod as Pod } from "../../../src/api/pod.ts";
import type { Job } from "../../../src/api/types.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { Disruption, Program, Work } from "../plan.ts";
import type { Stage } from "./stage.ts";
import { stamp } from "./time.ts";

export const MISSING_IMAGE = "report:missing";

const START_MS = 900;
const IDLE_STOP_MS = 40;
/** From the loss of a node until the control plane or a person removes its pod. */
const REMOVAL_MS = { nodeDeleted: 60_000, forceDeleted: 5_000 };
const NOT_FOUND = { terminated: { exitCode: 137, reason: "ContainerStatusUnknown" } };
/** Until a node returns. */
const RETURN_MS = 30_000;
/** What its kubelet then reports of a pod that was running. */
const ON_RETURN = {
  reboot: {
    containerStatuses: [
      {
        name: "main",
        containerID: "lost",
        state: { terminated: { exitCode: 255, reason: "Unknown" } },
      },
    ],
  },
  emptied: { containerStatuses: [{ name: "main", state: NOT_FOUND, lastState: NOT_FOUND }] },
  rejected: { reason: "NodeAffinity", containerStatuses: [], initContainerStatuses: [] },
};
/** The control plane writes off the pods of a silent node after the first time, and evicts them after the second. */
const SILENT_NODE_MS = { notReady: 50_000, eviction: 350_000 };
const DISRUPTION_REASONS: Partial<Record<Disruption, string>> = {
  drain: "EvictionByEvictionAPI",
  preemption: "PreemptionByScheduler",
  nodeDeleted: "DeletionByPodGC",
  nodeLost: "DeletionByTaintManager",
};
/** With OnFailure, the first restart comes at once. The wait for each further one doubles. */
const RESTART_MS = { atOnce: 1_000, second: 10_000, most: 300_000 };
const FAILING_START_MS = 1_000;
const ON_TERM = { finishes: 0, quits: 0, hangs: 137, ignores: 137 };

type Name = "init" | "sidecar" | "main" | "proxy";

interface Sandbox {
  pod: Pod;
  work: Work;
  /** The container that the pod waits for; undefined when it has ended. */
  active: "init" | "main" | undefined;
  states: Partial<Record<Name, object>>;
  /** No container has been created. */
  isWaiting?: boolean;
  isCutOff?: boolean;
  isOff?: boolean;
  restarts?: number;
  /** How the main container has ended before its last restart. */
  lastState?: object;
}

function restartMsAfter(restarts: number): number {
  const { atOnce, second, most } = RESTART_MS;
  return restarts === 0 ? atOnce : Math.min(second * 2 ** (restarts - 1), most);
}

export const isTerminal = ({ status }: Pod): boolean =>
  status?.phase === "Succeeded" || status?.phase === "Failed";

/** A Job with podReplacementPolicy Failed keeps such a pod by its finalizer, until that Job is deleted or fails. */
export function forceDelete({ api, time }: Stage, { metadata }: Pod): void {
  const patch = (change: object): void => {
    if (api.find("pods", metadata)?.metadata.uid === metadata.uid)
      api.patch("pods", metadata, { metadata: change });
  };
  const { name, uid } = metadata.ownerReferences![0]!;
  function release(): void {
    const job = api.find("jobs", { ...metadata, name }) as Job | undefined;
    const goesOn =
      job?.metadata.uid === uid &&
      (job.metadata.deletionTimestamp ?? job.status?.conditions) === undefined;
    if (goesOn && job.spec?.["podReplacementPolicy"] === "Failed") time.after(1_000, release);
    else patch({ finalizers: [] });
  }
  const pod = api.find("pods", metadata);
  if (pod === undefined) return;
  // The real finalizer is there from the beginning. The simulated API server adds none to a pod in deletion.
  pod.metadata.finalizers = ["batch.kubernetes.io/job-tracking"];
  patch({ deletionGracePeriodSeconds: 0 });
  api.delete("pods", metadata);
  release();
}

export function startKubelet(stage: Stage) {
  const { time, api, say } = stage;
  /** By the uid of the pod. */
  const sandboxes = new Map<string, Sandbox>();

  function current({ metadata }: Pod): Pod | undefined {
    const found = api.find("pods", metadata) as Pod | undefined;
    return found?.metadata.uid === metadata.uid ? found : undefined;
  }

  function isWanted(pod: Pod): boolean {
    const now = current(pod);
    return now !== undefined && now.metadata.deletionTimestamp === undefined && !isTerminal(now);
  }

  function write(pod: Pod, status: object, manager = "kubelet"): void {
    const now = current(pod);
    if (now === undefined) return;
    const fieldsV1 = { "f:status": { "f:phase": {} } };
    const managedFields = [{ manager, time: stamp(time.now), fieldsV1 }];
    const metadata = { ...now.metadata, managedFields };
    api.update("pods", {
      ...now,
      metadata,
      status: { startTime: stamp(time.now), ...now.status, ...status },
    });
  }

  function report(sandbox: Sandbox, phase: string): void {
    const { pod, states, isCutOff, lastState, restarts: restartCount = 0 } = sandbox;
    const statusOf = (name: Name, state: object) => ({
      name: name === "proxy" ? (pod.spec?.containers?.[1]?.name ?? name) : name,
      state,
      restartCount,
      ...(!("waiting" in state) && { containerID: `${sandbox.work.runtime ?? "cri-o"}://${name}` }),
      ...(name === "main" && lastState && { lastState }),
    });
    const of = (...names: Name[]) =>
      names.flatMap((name) => (states[name] ? [statusOf(name, states[name])] : []));
    if (!isCutOff)
      write(pod, {
        phase,
        initContainerStatuses: of("init", "sidecar"),
        containerStatuses: of("main", "proxy"),
      });
  }

  const exited = (exitCode: number, reason = exitCode === 0 ? "Completed" : "Error") => ({
    terminated: { exitCode, reason, finishedAt: stamp(time.now) },
  });
  const codeOnTerm = ({ onTerm }: Program): number => (onTerm ? ON_TERM[onTerm] : 143);

  function note({ pod }: Sandbox, what: Stage["programs"][number]["what"]): void {
    const job = pod.metadata.ownerReferences![0]!.name;
    if (what !== "finished") say?.(`the program of ${job}: ${what}`);
    stage.programs.push({ job, what, at: time.now });
    if (what === "finished") stage.onProgramFinished?.(job);
  }

  function end(sandbox: Sandbox, name: "init" | "main", code: number, reason?: string): void {
    const { states, work } = sandbox;
    sandbox.active = undefined;
    const message = name === "main" && work.terminationMessage;
    states[name] = {
      terminated: { ...exited(code, reason).terminated, ...(message && { message }) },
    };
    if (states.sidecar) states.sidecar = exited(codeOnTerm(work.sidecar!));
    const isStopped = states.proxy && !isWanted(sandbox.pod);
    const proxyCode = isStopped ? codeOnTerm(work.proxy!) : Number(work.proxy?.fails === true);
    if (states.proxy) states.proxy = exited(proxyCode);
    report(sandbox, name === "main" && code === 0 && proxyCode === 0 ? "Succeeded" : "Failed");
  }

  const programOf = ({ work }: Sandbox, name: Name): Program =>
    name === "init" ? work.init! : work;

  function run(sandbox: Sandbox, name: "init" | "main"): void {
    const { pod, states, work } = sandbox;
    const program = programOf(sandbox, name);
    const { exceedsMemory, exitCode = 1, failsUntil = 0 } = program;
    const { lastsMs, fails } =
      time.now < failsUntil ? { lastsMs: FAILING_START_MS, fails: true } : program;
    sandbox.active = name;
    states[name] = { running: {} };
    if (name === "main" && work.sidecar) states.sidecar = { running: {} };
    if (name === "main" && work.proxy) states.proxy = { running: {} };
    report(sandbox, name === "main" ? "Running" : "Pending");
    time.after(lastsMs, () => {
      const isInCrashLoop = fails && sandbox.restarts !== undefined;
      const goesOn = (program.onTerm === "ignores" || isInCrashLoop) && sandbox.active === name;
      if (sandbox.isOff || !(sandbox.isCutOff || goesOn || isWanted(pod))) return;
      if ((fails || exceedsMemory) && pod.spec?.restartPolicy === "OnFailure") {
        sandbox.active = undefined;
        states[name] = exceedsMemory ? exited(137, "OOMKilled") : exited(1);
        time.after(restartMsAfter(sandbox.restarts ?? 0), () => restart(sandbox, name));
        return report(sandbox, "Running");
      }
      if (exceedsMemory) return end(sandbox, name, 137, "OOMKilled");
      if (fails) return end(sandbox, name, exitCode);
      states[name] = exited(0);
      if (name === "init") return run(sandbox, "main");
      note(sandbox, "finished");
      end(sandbox, name, 0);
    });
  }

  /** The count rises only now. So at its backoffLimit, the Job controller stops a program that has just started again. */
  function restart(sandbox: Sandbox, name: "init" | "main"): void {
    if (!isWanted(sandbox.pod)) return;
    sandbox.restarts = (sandbox.restarts ?? 0) + 1;
    if (name === "main") sandbox.lastState = sandbox.states.main!;
    run(sandbox, name);
  }

  function terminate(pod: Pod): void {
    const sandbox = sandboxes.get(pod.metadata.uid);
    if (sandbox?.isCutOff === true) return;
    time.after(sandbox?.isWaiting === false ? sandbox.work.stopsMs : IDLE_STOP_MS, () => {
      if (sandbox === undefined || sandbox.isWaiting === true) {
        const names = sandbox?.work.proxy ? ["main", "proxy"] : ["main"];
        const containerStatuses = names.map((name) => ({ name, state: NOT_FOUND }));
        return write(pod, { phase: "Failed", containerStatuses });
      }
      const { active } = sandbox;
      if (isTerminal(current(pod) ?? pod)) return;
      if (active === undefined) return report(sandbox, "Failed");
      const program = programOf(sandbox, active);
      if (active === "main" && codeOnTerm(program) === 0)
        note(sandbox, program.onTerm === "finishes" ? "finished" : "quit");
      end(sandbox, active, codeOnTerm(program));
    });
  }

  function restartAfterReboot({ pod, restarts = 0, work }: Sandbox): void {
    const { state: lastState } = ON_RETURN.reboot.containerStatuses[0]!;
    const sandbox: Sandbox = { pod, work, active: undefined, states: {}, isWaiting: false };
    sandboxes.set(pod.metadata.uid, Object.assign(sandbox, { lastState, restarts: restarts + 1 }));
    run(sandbox, "main");
  }

  function disrupt(sandbox: Sandbox, disruption: NonNullable<Work["disruption"]>): void {
    const { pod } = sandbox;
    const { how, isOff = false, deletedAfterMs } = disruption;
    if (!isWanted(pod)) return;
    say?.(`DISRUPTION of pod ${pod.metadata.name}: ${how}`);
    const conditions = [
      {
        type: "DisruptionTarget",
        status: "True",
        reason: DISRUPTION_REASONS[how],
        lastTransitionTime: stamp(time.now),
      },
    ];
    if (how === "drain" || how === "preemption") {
      write(pod, { conditions });
      return api.delete("pods", pod.metadata);
    }
    if (how === "diskLimit") {
      const { name, namespace, uid } = pod.metadata;
      const event = {
        type: "Warning",
        reason: "Evicted",
        involvedObject: { kind: "Pod", name, uid },
      };
      api.create(resources.events, { metadata: { name, namespace }, ...event } as never);
      return terminate(pod);
    }
    Object.assign(sandbox, { isCutOff: true, isOff });
    note(sandbox, "lost");
    if (how === "reboot" && pod.spec?.restartPolicy === "OnFailure")
      return void time.after(RETURN_MS, () => isWanted(pod) && restartAfterReboot(sandbox));
    if (how === "reboot" || how === "emptied" || how === "rejected")
      return void time.after(RETURN_MS, () => write(pod, { phase: "Failed", ...ON_RETURN[how] }));
    function collect(): void {
      const collected = [{ ...conditions[0], reason: DISRUPTION_REASONS.nodeDeleted }];
      write(pod, { phase: "Failed", conditions: collected }, "kube-controller-manager");
      if (current(pod)) api.delete("pods", pod.metadata);
    }
    if (how === "nodeDeleted") return void time.after(REMOVAL_MS[how], collect);
    if (deletedAfterMs !== undefined) time.after(deletedAfterMs, collect);
    const unready = [
      { type: "Ready", status: "False" },
      { type: "ContainersReady", status: "True" },
    ];
    time.after(SILENT_NODE_MS.notReady, () => write(pod, { conditions: unready }));
    if (how === "forceDeleted")
      return void time.after(REMOVAL_MS[how], () => forceDelete(stage, pod));
    time.after(SILENT_NODE_MS.eviction, () => {
      write(pod, { conditions: [...unready, ...conditions] });
      if (current(pod)) api.delete("pods", pod.metadata);
    });
  }

  api.on<Pod>("pods", ({ before, after }) => {
    if (after?.metadata.deletionTimestamp === undefined || isTerminal(after)) return;
    if (before?.metadata.deletionTimestamp === undefined) terminate(after);
  });

  return {
    start(pod: Pod, image: string | undefined, workOf: () => Work): void {
      time.after(START_MS, () => {
        if (!isWanted(pod)) return;
        if (image === MISSING_IMAGE) {
          const state = {
            waiting: { reason: "ImagePullBackOff", message: `Back-off pulling image "${image}"` },
          };
          return write(pod, { containerStatuses: [{ name: "main", state }] });
        }
        const work = workOf();
        const { disruption, waitsMs, isRefused } = work;
        if (isRefused) return write(pod, { phase: "Failed", reason: "OutOfcpu" });
        const states = { main: { waiting: { reason: "PodInitializing" } } };
        const sandbox: Sandbox = { pod, work, active: undefined, states, isWaiting: true };
        sandboxes.set(pod.metadata.uid, sandbox);
        function begin(): void {
          sandbox.isWaiting = false;
          run(sandbox, work.init ? "init" : "main");
        }
        if (waitsMs === undefined) begin();
        else {
          report(sandbox, "Pending");
          time.after(waitsMs, () => (sandbox.isCutOff ?? isWanted(pod)) && begin());
        }
        if (disruption) time.after(disruption.afterMs, () => disrupt(sandbox, disruption));
      });
    },
    /** It does not have the container of a restored pod. */
    lose: (pod: Pod): void =>
      write(pod, {
        phase: "Failed",
        containerStatuses: [{ name: "main", containerID: "lost", state: NOT_FOUND }],
      }),
  };
}
