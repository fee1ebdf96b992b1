/** Runs the migration of `upgrade/`, and reports it in the log, in events and in the readiness of the replica. */
import { setTimeout as sleep } from "node:timers/promises";
import { ORIGINAL_ANNOTATION } from "../api/names.ts";
import { EventReason } from "../api/reasons.ts";
import { messageOf } from "../base/text.ts";
import type { EventRecorder } from "../kube/events/events.ts";
import { hasReason, resources, type KubeClient } from "../kube/index.ts";
import type { Logger } from "../telemetry/index.ts";
import { migrate, type MigrationOptions } from "../upgrade/index.ts";
import { leaseKeyOf, leaseNameOf, type RecordName } from "../upgrade/leases.ts";
import { WAY_OUT, type Troubles } from "./troubles.ts";

type Reports = Pick<MigrationOptions, "onUnreadable" | "onNoTombstone" | "onFailed">;

interface Options extends Omit<MigrationOptions, keyof Reports> {
  log: Logger;
  events: Pick<EventRecorder, "event">;
  troubles: Troubles;
}

const RETRY_MS = 1_000;
const NO_CRD = "the cluster lacks the custom resource LockedCronJob, Ledger or Mutex. Apply crds/";

/** Waits until the controller may start. @returns its client */
export async function runMigration(o: Options): Promise<KubeClient> {
  const { log, troubles, signal } = o;
  let logged = "";
  for (;;) {
    try {
      const { client, ...counts } = await migrate(migrationOptions(o));
      troubles.clear("migration");
      if (counts.moved > 0)
        log.info("ledgers and mutexes were moved out of Leases", { event: "Migrated", ...counts });
      return client;
    } catch (error) {
      signal.throwIfAborted();
      const check = checkFor(error);
      const reason = check === "crd" ? NO_CRD : messageOf(error);
      troubles.set("migration", check, reason);
      if (check !== "api-server") troubles.checked("api-server");
      const fields = { event: "ApiServerTrouble", reason, next: WAY_OUT[check] };
      if (logged !== reason) log.warn("the replica cannot start yet", fields);
      logged = reason;
      await sleep(RETRY_MS, undefined, { signal });
    }
  }
}

function checkFor(error: unknown): keyof typeof WAY_OUT {
  if (hasReason(error, "Forbidden")) return "rbac";
  return hasReason(error, "NotFound") ? "crd" : "api-server";
}

function migrationOptions(o: Options): MigrationOptions {
  const { client, log, events } = o;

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
      warn(of, EventReason.MigrationFailed, text);
    },
    onNoTombstone(of, error) {
      const message = `Lease ${leaseKeyOf(of)} was refused, so it cannot stop a replica that keeps its ledgers in Leases`;
      log.warn(message, { event: "NoRollbackGuard", error, next: "runs start as usual" });
    },
  };
}
