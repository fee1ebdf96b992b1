/**
 * The wait of a new replica for those of an older ledger format (docs/design/packaging.md#a-rollout-to-a-newer-format). It
 * only keeps jobs readable. Safety does not depend on it, because no replica acts on a ledger of a newer format.
 */
import type { Lease } from "../../api/types.ts";
import { repeat } from "../../base/repeat.ts";
import { LEDGER_VERSION } from "../../domain/formats/ledger.ts";
import { holdsBack } from "../../domain/replicas/format.ts";
import { podOf, processOf, REPLICAS } from "../../domain/replicas/replica.ts";
import { resources } from "../../kube/index.ts";
import type { RecordStore } from "../caches/records.ts";
import type { LedgerRecord } from "../ports/interfaces.ts";
import type { SharedOptions } from "../context/options.ts";
import type { Membership } from "./membership.ts";

type RolloutOptions = Pick<
  SharedOptions,
  "client" | "localClock" | "timers" | "namespace" | "watchNamespaces" | "hooks"
>;

interface RolloutParts {
  members: Pick<Membership, "knowsOlderFormat" | "setWaiting" | "renew">;
  ledgers: Pick<RecordStore<LedgerRecord>, "all">;
}

export interface Rollout {
  /** Ask it when the caches are complete. */
  mustWait(): boolean;
  /** Calls `begin` once, when this replica may write. */
  wait(begin: () => void): void;
  stop(): void;
}

const LOOK_MS = 1_000;
/** After a longer gap between two looks, the API server may have been away for the older replicas, too, ms. */
const GAP_MS = 6_000;
/** The answer only shortens the wait, so it must not cause such a gap. */
const POD_CALL = { timeoutMs: 2_000, metadataOnly: true } as const;

export function createRollout(o: RolloutOptions, { members, ledgers }: RolloutParts): Rollout {
  const findOlder = createSearch(o, members);
  let isOver = false;
  let stopLooks = (): void => undefined;

  /** Then the older replicas can no longer run all jobs, as after an attempt to roll back. */
  function isFormatInUse(): boolean {
    for (const [, { contents }] of ledgers.all()) {
      if (contents.state === "present" && contents.ledger.version === LEDGER_VERSION) return true;
    }
    return false;
  }

  function stop(): void {
    isOver = true;
    stopLooks();
  }

  async function look(begin: () => void): Promise<void> {
    let older: string[];
    try {
      older = isFormatInUse() ? [] : await findOlder();
    } catch (error) {
      o.hooks.membershipTrouble("cannot find out whether older replicas are live", error);
      return;
    }
    if (isOver) return;
    o.hooks.waitsFor?.(older);
    if (older.length > 0) return;
    stop();
    members.setWaiting(false);
    begin();
    // The next renewal tells the others, too.
    await members.renew().catch(() => undefined);
  }

  return {
    stop,
    mustWait: () => members.knowsOlderFormat() && !isFormatInUse(),
    wait(begin) {
      members.setWaiting(true);
      stopLooks = repeat(o.timers, LOOK_MS, () => look(begin));
      if (isOver) stopLooks();
    },
  };
}

/** The last renewal of a process that was seen, and when one last counted as a sign of life; monotonic, ms. */
interface Sign {
  renewTime: string | null | undefined;
  at: number;
}

/**
 * The names of the live replicas that hold this one back. It does not use the roster, to which all replicas look dead when its
 * watch hangs or the API server is away. A silence counts only while this replica can write its own Lease and read the others.
 */
function createSearch(o: RolloutOptions, members: RolloutParts["members"]) {
  const { client, localClock, namespace } = o;
  /** By process. */
  const signs = new Map<string | undefined, Sign>();
  let lookedAt = -Infinity;

  /** After SIGTERM a replica starts no further run, but may renew its Lease for its whole grace period. */
  async function isEnding(lease: Lease): Promise<boolean> {
    const name = podOf(lease);
    if (name === undefined) return false;
    return client.get(resources.pods, { namespace, name }, POD_CALL).then(
      ({ metadata }) => metadata.deletionTimestamp !== undefined,
      () => false,
    );
  }

  async function isLive(lease: Lease, now: number): Promise<boolean> {
    const { renewTime, leaseDurationSeconds } = lease.spec ?? {};
    const last = signs.get(processOf(lease));
    const isSign = last === undefined || (last.renewTime !== renewTime && !(await isEnding(lease)));
    const at = isSign ? now : last.at;
    signs.set(processOf(lease), { renewTime, at });
    return now - at < (leaseDurationSeconds ?? 0) * 1000;
  }

  return async (): Promise<string[]> => {
    await members.renew();
    const { items } = await client.list(resources.leases, { ...REPLICAS, namespace });
    const now = localClock.monotonic();
    if (now - lookedAt > GAP_MS) signs.clear();
    lookedAt = now;
    const older = items.filter((lease) => holdsBack(lease, o.watchNamespaces));
    const live = await Promise.all(older.map((lease) => isLive(lease, now)));
    return older.filter((_, i) => live[i]).map((lease) => podOf(lease) ?? processOf(lease) ?? "");
  };
}
