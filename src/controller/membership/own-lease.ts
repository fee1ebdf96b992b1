/**
 * The membership Lease of this process. It is the licence to send: before each POST the process makes sure that it held the
 * Lease a moment ago. So whichever replica takes the Lease away (fencing.ts) knows that this process sends nothing more soon
 * after, even if it is paused, cut off, or one of two with the same name.
 */
import type { Lease } from "../../api/types.ts";
import { type Stamp, type Timers } from "../../base/clock.ts";
import { healthText, processOf, type ReplicaHealth } from "../../domain/replicas/replica.ts";
import { messageOf } from "../../base/text.ts";
import { hasReason, resources, type KubeClient } from "../../kube/index.ts";
import { isNewer } from "../caches/latest.ts";
import { localAgeMs, localStamp, type LocalClock } from "../ports/clocks.ts";
import { leaseFor, memberLeaseName, replicaOf, type Holder } from "./lease.ts";

export interface OwnLeaseOptions {
  client: KubeClient;
  localClock: LocalClock;
  timers: Timers;
  namespace: string;
  /** Name of the replica: in a cluster the uid of its pod. */
  replica: string;
  /** Name of the replica's pod. */
  podName: string | undefined;
  /** The namespaces whose LockedCronJobs it runs; none: all. */
  watchNamespaces: readonly string[];
  /** `<replica>/<nonce>`. */
  process: string;
  leaseSeconds: number;
  /** How long after a renewal was sent the process trusts it without another look, ms. Default TRUST_MS; shorter only in tests. */
  trustMs?: number;
  /** It writes nothing until this resolves. */
  mayWrite?: Promise<void>;
  /** What the Lease tells people. */
  health(): ReplicaHealth;
  /** How the renewal works: undefined when well, else what is wrong. */
  onHealth(trouble: string | undefined): void;
  /** Something else failed. It is tried again, or the other replicas do without it. */
  onTrouble(what: string, error: unknown): void;
  /** The Lease names another process now. That is final: this one never takes it back, may send nothing more, and has to end. */
  onSuperseded(by: string): void;
  /** The API server has an older version than this process has written. The Lease changes so often that nearly each restore shows here. */
  onRewound?(): void;
}

export interface OwnLease extends AsyncDisposable {
  /** Starts to renew; resolves after the first try, even if that failed. */
  start(): Promise<void>;
  /** This process has held the Lease at least once. */
  held(): boolean;
  /** True when this process held the Lease within the last `trustMs`; renews it first when that is longer ago. */
  confirm(): Promise<boolean>;
  /** Renews it now; rejects if that fails. */
  renew(): Promise<void>;
  /** From the watch. */
  observe(lease: Lease): void;
  observeDeleted(lease: Lease): void;
  /** Deletes the Lease, so that the others need not wait until it expires. */
  resign(): Promise<void>;
}

/**
 * A Lease that is gone was deleted by hand, and its process creates it again at once. Otherwise its proof would be lost. The
 * exception is a process that was silent for so long that the others may have fenced it and collected the Lease since, ms.
 */
const GONE_FOR_GOOD_MS = 1_800_000;
/** How long a process may send after it last held its Lease, ms. REQUEST_BOUND_MS includes it. */
const TRUST_MS = 15_000;
const RESIGN = { timeoutMs: 5_000, priority: "high" } as const;

interface Owner {
  /** Those that the Lease names now. */
  namespaces(): readonly string[];
  onRenewed(lease: Lease): void;
}

export function createOwnLease(o: OwnLeaseOptions, { namespaces, onRenewed }: Owner): OwnLease {
  const key = { namespace: o.namespace, name: memberLeaseName(o.replica) };
  const pauseMs = (o.leaseSeconds * 1000) / 3;
  const licence = createLicence(o);
  let stopped = false;
  const stopping = Promise.withResolvers<void>();
  let current: Lease | undefined;
  let inFlight: Promise<void> | undefined;
  let cancel: (() => void) | undefined;

  async function renew(): Promise<void> {
    const call = { timeoutMs: pauseMs, priority: "high" as const };
    try {
      current ??= await o.client.get(resources.leases, key, call);
      licence.judgeLive(current);
    } catch (error) {
      if (!hasReason(error, "NotFound")) throw error;
      if (licence.isHeld() && licence.ageMs() > GONE_FOR_GOOD_MS)
        licence.lose("the collection of old Leases");
    }
    if (!licence.isHeld()) await Promise.race([o.mayWrite, stopping.promise]);
    if (licence.isLost() || stopped) return;
    // ORDER: before it is sent. A replica that takes the Lease away does so after this renewal, so after this instant.
    const at = localStamp(o.localClock);
    const body = leaseFor(holderOf(o, namespaces()), o.namespace, at.wall, current);
    const write = current === undefined ? o.client.create : o.client.update;
    // After an error the next renewal reads the Lease again.
    current = undefined;
    current = await write(resources.leases, body, call);
    licence.judgeLive(current);
    if (licence.isLost()) return;
    licence.renewed({ ...at, version: current.metadata.resourceVersion });
    onRenewed(current);
  }

  const renewOnce = (): Promise<void> =>
    (inFlight ??= renew().finally(() => (inFlight = undefined)));

  async function start(): Promise<void> {
    cancel?.();
    try {
      await renewOnce();
      if (!licence.isLost()) o.onHealth(undefined);
    } catch (error) {
      o.onHealth(messageOf(error));
    }
    if (!stopped && !licence.isLost()) cancel = o.timers.after(pauseMs, () => void start());
  }

  const stop = (): void => {
    stopped = true;
    stopping.resolve();
    cancel?.();
  };
  return {
    start,
    renew: renewOnce,
    held: licence.isHeld,
    observe: licence.observe,
    async confirm() {
      // Twice: the version that we knew may have been edited by hand, without another process in it.
      for (let tries = 0; tries < 2 && !licence.isFresh(); tries++) {
        await renewOnce().catch(() => undefined);
      }
      return licence.isFresh() && !stopped;
    },
    observeDeleted(lease) {
      if (current?.metadata.uid !== lease.metadata.uid || stopped || licence.isLost()) return;
      current = undefined;
      void start();
    },
    async resign() {
      stop();
      // ORDER: a renewal in flight would make the Lease newer than the version that is deleted.
      await inFlight?.catch(() => undefined);
      await remove(o, key, current);
    },
    [Symbol.asyncDispose]: async () => stop(),
  };
}

function holderOf(o: OwnLeaseOptions, watchNamespaces: readonly string[]): Holder {
  const { process, podName, leaseSeconds } = o;
  return { process, podName, leaseSeconds, watchNamespaces, healthText: textFor(o) };
}

/** The licence must not depend on what is only for people. */
function textFor(o: OwnLeaseOptions): string | undefined {
  try {
    return healthText(o.health());
  } catch (error) {
    o.onTrouble("the membership Lease does not say how this replica sees Redis", error);
    return undefined;
  }
}

/** Whether this process may send: since when it has the Lease, and whether it has lost it. */
function createLicence(o: OwnLeaseOptions) {
  const trustMs = Math.min(o.trustMs ?? TRUST_MS, o.leaseSeconds * 1000);
  let lost = false;
  let renewal: (Stamp & { version: string }) | undefined;

  const ageMs = (): number =>
    renewal === undefined ? Infinity : localAgeMs(renewal, o.localClock);

  function lose(by: string): void {
    if (lost) return;
    lost = true;
    o.onSuperseded(by);
  }

  /** @throws Error when the Lease belongs to another replica */
  function judge(lease: Lease): void {
    const process = processOf(lease);
    if (process === o.process) return;
    if (renewal !== undefined) {
      // ORDER: look before writing. To take the Lease back would declare the newer process dead. A Lease without a name was
      // edited by hand.
      if (process !== undefined) lose(process);
      return;
    }
    const holder = process === undefined ? lease.spec?.holderIdentity : replicaOf(process);
    if (holder === undefined || holder === null || holder === o.replica) return;
    throw new Error(
      `Lease ${o.namespace}/${lease.metadata.name} belongs to replica ${holder}, not to ${o.replica}. Delete the Lease, or set another --replica`,
    );
  }

  return {
    ageMs,
    lose,
    /** For the answer to a call that began after the last renewal. */
    judgeLive(lease: Lease) {
      if (!isNewer(renewal?.version ?? "", lease.metadata.resourceVersion)) return judge(lease);
      lost = true;
      o.onRewound?.();
    },
    isHeld: () => renewal !== undefined,
    isLost: () => lost,
    isFresh: () => !lost && ageMs() < trustMs,
    renewed: (next: NonNullable<typeof renewal>) => void (renewal = next),
    observe(lease: Lease) {
      // An older version than ours names the process before us: the watch is behind.
      if (renewal === undefined || isNewer(renewal.version, lease.metadata.resourceVersion)) return;
      judge(lease);
    },
  };
}

async function remove(
  o: OwnLeaseOptions,
  key: { namespace: string; name: string },
  known: Lease | undefined,
): Promise<void> {
  try {
    const lease = known ?? (await o.client.get(resources.leases, key, RESIGN));
    if (processOf(lease) !== o.process) return;
    // Only the version that we wrote: by now it may be the Lease of a newer process.
    const { uid, resourceVersion } = lease.metadata;
    const options = { ...RESIGN, preconditions: { uid, resourceVersion } };
    await o.client.delete(resources.leases, key, options);
  } catch (error) {
    if (hasReason(error, "NotFound", "Conflict")) return;
    o.onTrouble("this replica could not delete its membership Lease; it expires instead", error);
  }
}
