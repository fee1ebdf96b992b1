/** Runs the migration of `upgrade/`, and reports it in the log, in events and in the readiness of the replica. */
import { setTimeout as sleep } from "node:timers/promises";
import { ORIGINAL_ANNOTATION, splitKey } from "../api/names.ts";
import { EventReason } from "../api/reasons.ts";
import type { ControllerOptions } from "../controller/options.ts";
import { messageOf } from "../base/text.ts";
import type { EventRecorder } from "../kube/events/events.ts";
import { hasReason, resources } from "../kube/index.ts";
import type { Logger } from "../telemetry/index.ts";
import { migrate, type MigrationOptions } from "../upgrade/index.ts";
import { leaseKeyOf, leaseNameOf, type RecordName } from "../upgrade/leases.ts";
import { oldReplicasWork } from "../upgrade/survey.ts";
import { WAY_OUT, type Troubles } from "./troubles.ts";

type Reports = Pick<MigrationOptions, "onUnreadable" | "onNoTombstone" | "onFailed" | "onMoved">;

interface Options extends Omit<MigrationOptions, keyof Reports> {
  log: Logger;
  events: Pick<EventRecorder, "event">;
  troubles: Troubles;
  /** Whether this replica can get locks. */
  hasQuorum(): boolean;
  /** `whyBlocked` has another answer now. */
  onChange(): void;
}

export interface Migration extends Pick<ControllerOptions, "client" | "whyBlocked"> {
  hasFailures: boolean;
}

const RETRY_MS = 1_000;
const NO_CRD = "the cluster lacks the custom resource LockedCronJob, Ledger or Mutex. Apply crds/";

const NO_QUORUM =
  "it has no Redis majority, so it leaves the runs to the older replicas, which keep ledgers in Leases";

/** Waits until the controller may start. */
export async function runMigration(o: Options): Promise<Migration> {
  const { log, troubles, signal } = o;
  /** Messages by the key of the Lease. */
  const failures = new Map<string, string>();
  const failureOf = (component: RecordName["component"], key: string): string[] => {
    const message = failures.get(leaseKeyOf({ component, ...splitKey(key) }));
    return message === undefined ? [] : [message];
  };
  const whyBlocked = (key: string, mutexes: readonly string[]): string | undefined =>
    [...failureOf("ledger", key), ...mutexes.flatMap((mutex) => failureOf("mutex", mutex))][0];
  let logged = "";
  async function wait(check: string, reason: string, event: string, next: string): Promise<void> {
    troubles.set("migration", check, reason);
    if (check !== "api-server") troubles.checked("api-server");
    if (logged !== reason) log.warn("the replica cannot start yet", { event, reason, next });
    logged = reason;
    await sleep(RETRY_MS, undefined, { signal });
  }
  for (;;) {
    try {
      // ORDER: the first seal stops the replicas of release 75173a8 for good. They may have locks while this one has none.
      if (!o.hasQuorum() && (await oldReplicasWork(o))) {
        await wait("migration", NO_QUORUM, "RedisHealth", "it continues when Redis accepts it");
        continue;
      }
      const { client, ...counts } = await migrate(migrationOptions(o, failures));
      troubles.clear("migration");
      if (counts.moved > 0)
        log.info("ledgers and mutexes were moved out of Leases", { event: "Migrated", ...counts });
      return { client, whyBlocked, hasFailures: counts.failed > 0 };
    } catch (error) {
      signal.throwIfAborted();
      const check = checkFor(error);
      const reason = check === "crd" ? NO_CRD : messageOf(error);
      await wait(check, reason, "ApiServerTrouble", WAY_OUT[check]);
    }
  }
}

function checkFor(error: unknown): keyof typeof WAY_OUT {
  if (hasReason(error, "Forbidden")) return "rbac";
  return hasReason(error, "NotFound") ? "crd" : "api-server";
}

function migrationOptions(o: Options, failures: Map<string, string>): MigrationOptions {
  const { client, log, events, onChange } = o;

  function warn(of: RecordName, reason: string, text: string): void {
    const { namespace } = of;
    const name = leaseNameOf(of);
    const message = `Lease ${namespace}/${name} ${text}`;
    log.warn(message, { event: reason });
    const regarding =
      of.component === "ledger"
        ? client.get(resources.lockedCronJobs, of)
        : client.get(resources.leases, { namespace, name });
    // Without the object, the log has it.
    regarding.then(
      (object) => events.event(object, "Warning", reason, message),
      () => undefined,
    );
  }

  return {
    client,
    namespace: o.namespace,
    watchNamespaces: o.watchNamespaces,
    sharedMutexNamespaces: o.sharedMutexNamespaces,
    lockPrefix: o.lockPrefix,
    signal: o.signal,
    onUnreadable(of, fault) {
      const next =
        of.component === "ledger"
          ? "The ledger counts as lost, so check the next runs"
          : `The mutex stays held until you remove spec.holder from Mutex ${of.name}`;
      const text = `cannot be read: ${fault}. Only its token was copied. ${next}. The Lease keeps the text in its annotation ${ORIGINAL_ANNOTATION}`;
      warn(of, EventReason.LedgerUnreadable, text);
    },
    onFailed(of, error) {
      const text = `cannot be migrated, so runs that need this ${of.component} wait. Remove the cause, and the operator continues: ${messageOf(error)}`;
      const key = leaseKeyOf(of);
      const isNews = !failures.has(key);
      failures.set(key, `Lease ${key} ${text}`);
      warn(of, EventReason.MigrationFailed, text);
      if (isNews) onChange();
    },
    onMoved(of) {
      if (failures.delete(leaseKeyOf(of))) onChange();
    },
    onNoTombstone(of, error) {
      const message = `Lease ${leaseKeyOf(of)} was refused, so it cannot stop a rollback to the release with ledgers in Leases`;
      log.warn(message, { event: "NoRollbackGuard", error, next: "runs start as usual" });
    },
  };
}
