/** The replicas of the operator: the real controller with the defaults of production, and what ends or freezes it. */
import type { Clock } from "../../../src/base/clock.ts";
import { OPTIONS } from "../../../src/config/options.ts";
import { createClocks } from "../../../src/controller/ports/clocks.ts";
import { createController } from "../../../src/controller/wiring/controller.ts";
import type { Observer } from "../../../src/controller/ports/interfaces.ts";
import type { Controller, ControllerOptions } from "../../../src/controller/context/options.ts";
import { messageOf } from "../../../src/base/text.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { ignoring } from "../../builders/ignored.ts";
import { NOTICE_MS } from "../judge/faults.ts";
import type { Fault, Seen } from "../judge/seen.ts";
import type { Crash } from "../plan.ts";
import type { Stored } from "./api-server.ts";
import { createClient } from "./client.ts";
import { createHost, type Host } from "./host.ts";
import { createRedis } from "./redis.ts";
import type { Stage } from "./stage.ts";

export const NAMESPACE = "lockedcron-system";
const DEFAULTS = {
  namespace: NAMESPACE,
  watchNamespaces: [],
  sharedMutexNamespaces: [],
  lockPrefix: OPTIONS.lockPrefix.fallback,
  workers: OPTIONS.workers.fallback,
  rankDelayMs: OPTIONS.rankDelayMs.fallback,
  electionLeaseMs: OPTIONS.electionLeaseMs.fallback,
  takeOverAfterMs: OPTIONS.takeOverAfterMs.fallback,
  membershipLeaseSeconds: OPTIONS.membershipLeaseSeconds.fallback,
  keepFailedLogs: OPTIONS.keepFailedLogs.fallback,
};
/** After a longer freeze the real client ends its watches. */
const STALL_MS = 5_000;
/** The kubelet starts a container again that has ended by itself. */
const RESTART_MS = 2_000;
const AWAIT_REDIS_MS = 20_000;
const ignore = (): void => undefined;

interface Replica {
  host: Host;
  pod: Stored;
  controller: Controller;
  isReady: boolean;
  breakWatches(): void;
  member: ReturnType<Connect> | undefined;
}

export type Replicas = ReturnType<typeof createReplicas>;

/** The part of one process in a fleet. */
export type Connect = (o: {
  host: Host;
  process: string;
  specs: Controller["fleetSpecs"];
  /** It has come to this step of the protocol. */
  reach(point: string): void;
}) => Required<Pick<ControllerOptions, "fleet">> & {
  clock: Clock;
  breakWatches(): void;
  /** Of its release. */
  createController: typeof createController;
};

export function createReplicas(stage: Stage, seen: Seen, connect?: Connect) {
  const { time, api, say } = stage;
  const isRedisAway = (): boolean => stage.fault("redisAway") !== undefined;
  const redis = createRedis(stage, isRedisAway);
  const slots: Replica[] = [];
  /** Of the next process. */
  const release = { createController };
  /** Crashes that wait for their step of the protocol. */
  const armed = new Set<Crash>();
  /** The slots whose fault never ends. */
  const broken = new Set<number>();
  let lastWriter = 0;
  let processes = 0;
  /** No process can start. */
  let isDown = false;
  let hasWorked = false;
  let outage: Fault | undefined;

  function noteOutage(): void {
    const works = slots.some(
      ({ host, isReady }) => isReady && host.state === "awake" && !broken.has(host.slot),
    );
    if (works && outage !== undefined) {
      outage.to = time.now;
      // To start for the first time is no fault.
      if (!hasWorked && outage.to - outage.from < NOTICE_MS)
        seen.faults.splice(seen.faults.indexOf(outage), 1);
      hasWorked = true;
      outage = undefined;
    } else if (!works && outage === undefined) {
      outage = { kind: "outage", from: time.now, to: Infinity };
      seen.faults.push(outage);
    }
  }

  function newPod(): Stored {
    const metadata = { name: `operator-${processes}`, namespace: NAMESPACE };
    return api.create(resources.pods, { metadata, status: { phase: "Running" } } as Stored);
  }

  /** A pod of the operator has no Job, and the kubelet of the simulation does not know it. */
  function deletePod({ metadata }: Stored): void {
    if (api.find("pods", metadata) === undefined) return;
    api.patch("pods", metadata, { status: { phase: "Failed" } });
    api.delete("pods", metadata);
  }

  function start(slot: number, pod = newPod()): void {
    const host = createHost(time, `${"ABC"[slot]}${++processes}`, slot);
    const reach = (point: string): void => {
      for (const crash of armed) {
        if (crash.point !== point || host.state !== "awake") continue;
        armed.delete(crash);
        hit(replica, crash);
      }
    };
    const { client, breakWatches } = createClient(stage, host, (plural) => {
      if (plural === "ledgers") lastWriter = slot;
      if (plural !== "leases") reach(`write ${plural}`);
    });
    const process = `${pod.metadata.uid}/${host.name}`;
    const specs = () =>
      slots[slot]?.host === host ? slots[slot].controller.fleetSpecs() : undefined;
    const member = connect?.({ host, process, reach, specs });
    const controller = (member?.createController ?? release.createController)({
      ...DEFAULTS,
      ...reportsOf(host),
      client,
      metrics: ignoring(),
      locks: redis.locksOf(host),
      markStore: redis.marksOf(host),
      lockBackend: () => ({ quorum: !isRedisAway(), message: "as the plan says" }),
      ...createClocks(member?.clock ?? { now: () => time.now, monotonic: () => time.now }),
      fleet: member?.fleet,
      timers: host,
      startPulse: (beat) => startPulse(host, beat),
      random: stage.random,
      replica: pod.metadata.uid,
      process,
      podName: pod.metadata.name,
      onStep(point) {
        reach(point);
        return new Promise((resolve) => host.whenAwake(resolve));
      },
    });
    const replica = { host, pod, controller, breakWatches, member, isReady: false };
    slots[slot] = replica;
    noteOutage();
    void controller.start(new AbortController().signal).then(() => {
      say?.(`${host.name} is ready`);
      replica.isReady = true;
      noteOutage();
      const { until } = stage.fault("redisAway") ?? {};
      const to = Math.min(until ?? 0, time.now + AWAIT_REDIS_MS);
      if (to > 0) seen.faults.push({ kind: "awaitsRedis", from: time.now, to });
    });
  }

  function startPulse(host: Host, beat: () => void): () => Promise<void> {
    const wait = (): (() => void) => host.after(1_001 - (time.now % 1_000), ring);
    let cancel = wait();
    function ring(): void {
      cancel = wait();
      beat();
    }
    return async () => cancel();
  }

  function reportsOf(host: Host): Pick<ControllerOptions, "events" | "observe" | "hooks"> {
    const failed = (_: string, error: unknown): void => {
      const isBug = error instanceof TypeError || error instanceof RangeError;
      if (isBug) seen.errors.push(messageOf(error));
    };
    const step: Observer["step"] = ({ key, action, reason, outcome, error }) => {
      failed(key, error);
      const why = error === undefined ? "" : `: ${messageOf(error).slice(0, 70)}`;
      say?.(`    ${host.name} ${key} ${action} (${reason}): ${outcome}${why}`);
    };
    return {
      events: {
        event({ metadata }, type, reason, message) {
          if (type !== "Warning") return;
          say?.(`    ${host.name} warns ${reason}: ${message.slice(0, 110)}`);
          seen.warnings?.push(`${metadata.name} ${reason}: ${message}`);
          const subject = seen.subjects.find(({ uid }) => uid === metadata.uid);
          subject?.warnings.push({ at: time.now, reason });
        },
      },
      observe: ignoring<Observer>({ step }),
      hooks: {
        watchHealth: ignore,
        prioritiesFailed: (error) => failed("", error),
        membershipHealth: ignore,
        membershipTrouble: failed,
        superseded: () =>
          host.after(0, () => hit(slots[host.slot]!, { do: "stop", at: 0, backMs: RESTART_MS })),
        rewound: () => say?.(`    ${host.name} reads everything again`),
        queue: {},
        onLostFailed: failed,
        statusFailed: failed,
        historyFailed: failed,
        logFailed: failed,
        takeoverFailed: failed,
      },
    };
  }

  function hit(replica: Replica, crash: Crash): void {
    const { host, pod } = replica;
    if (host.state !== "awake" || !replica.isReady) return;
    const { backMs, point } = crash;
    say?.(`FAULT ${crash.do} ${host.name}${point === undefined ? "" : ` at "${point}"`}`);
    const end = (): void => {
      host.state = "dead";
      if (crash.podGoes === true) deletePod(pod);
      if (backMs === undefined) return;
      time.after(backMs, () => {
        if (slots[host.slot] !== replica || isDown) return;
        start(host.slot, crash.podGoes === true ? newPod() : pod);
      });
    };
    if (crash.do === "freeze") {
      host.state = "frozen";
      seen.faults.push({ kind: "freeze", from: time.now, to: time.now + (backMs ?? Infinity) });
      if (backMs !== undefined) time.after(backMs, () => thaw(replica, backMs));
    } else {
      replica.isReady = false;
      seen.faults.push({ kind: "crash", from: time.now, to: time.now });
      if (crash.do === "kill") end();
      else void replica.controller.stop(OPTIONS.shutdownGraceSeconds.fallback * 1000).then(end);
    }
    noteOutage();
  }

  function thaw({ host, breakWatches, member }: Replica, frozenMs: number): void {
    if (host.state === "dead") return;
    say?.(`${host.name} continues`);
    if (frozenMs > STALL_MS) {
      breakWatches();
      member?.breakWatches();
    }
    host.thaw();
    noteOutage();
  }

  function redisChanged(isEmpty: boolean): void {
    if (!isRedisAway()) redis.comeBack(isEmpty);
    for (const { host, controller } of slots) host.whenAwake(controller.lockBackendChanged);
  }

  return {
    start,
    release,
    /** What a scrape of this replica computes its gauges from. */
    factsOf: (slot: number) => slots[slot]!.controller.facts(),
    deletedJobsOf: (slot: number) => slots[slot]!.controller.deletedJobs(),
    /** The same of each replica that answers a scrape. */
    scraped: () =>
      slots
        .filter(({ host, isReady }) => isReady && host.state === "awake")
        .map(({ controller }) => controller.facts()),
    crash(crash: Crash): void {
      if (crash.point === undefined) return hit(slots[crash.slot ?? lastWriter]!, crash);
      armed.add(crash);
    },
    /** Crashes whose step has not come do not happen any more. */
    disarm: (): void => armed.clear(),
    /** One replica has to work again. The others stay as they are, so that no lucky restart hides a standstill. */
    heal(): void {
      if (outage === undefined) return;
      const { host, pod } = slots.find((one) => !broken.has(one.host.slot))!;
      say?.(`HEALING: a new process takes the place of ${host.name}`);
      host.state = "dead";
      start(host.slot, api.find("pods", pod.metadata) ?? newPod());
    },
    breakForGood(slot: number): void {
      broken.add(slot);
      noteOutage();
    },
    cutOff(slot: number | undefined): void {
      for (const one of slots) if ((slot ?? one.host.slot) === one.host.slot) one.breakWatches();
    },
    redisChanged,
    markAnswers: redis.answers,
    wipeRedis(): void {
      redis.comeBack(true);
      redisChanged(false);
    },
    /** @param staysDown until `startAll` */
    killAll(staysDown = false): void {
      isDown = staysDown;
      for (const one of slots) {
        one.host.state = "dead";
        one.isReady = false;
      }
      noteOutage();
    },
    /** One after the other, as a Deployment does. */
    restartAll(): void {
      for (const slot of slots.keys()) {
        const stop = { do: "stop", at: 0, backMs: RESTART_MS, podGoes: true } as const;
        time.after(slot * 2 * RESTART_MS, () => hit(slots[slot]!, stop));
      }
    },
    startAll(): void {
      const wasDown = isDown;
      isDown = false;
      for (const { host, pod } of slots.slice()) {
        const isGone = wasDown && api.find("pods", pod.metadata) === undefined;
        if (host.state === "dead") start(host.slot, isGone ? newPod() : pod);
      }
    },
  };
}
