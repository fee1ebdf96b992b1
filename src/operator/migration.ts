/** Runs the migration of `upgrade/`, and reports it in the log, in events and in the readiness of the replica. */
import { setTimeout as sleep } from "node:timers/promises";
import { ORIGINAL_ANNOTATION } from "../api/names.ts";
import { EventReason } from "../api/reasons.ts";
import { messageOf } from "../domain/text.ts";
import type { EventRecorder } from "../kube/events.ts";
import { hasReason, type KubeClient } from "../kube/index.ts";
import { resources } from "../kube/kinds.ts";
import type { Logger } from "../telemetry/index.ts";
import { migrate, type MigrationOptions } from "../upgrade/index.ts";
import { leaseNameOf, type RecordName } from "../upgrade/leases.ts";
import { WAY_OUT, type Troubles } from "./troubles.ts";

type Reports = Pick<MigrationOptions, "onUnreadable" | "onFailed">;

interface Options extends Omit<MigrationOptions, keyof Reports> {
  log: Logger;
  events: Pick<EventRecorder, "event">;
  troubles: Troubles;
}

const RETRY_MS = 1_000;

/** Waits until the controller may start. @returns its client */
export async function runMigration(o: Options): Promise<KubeClient> {
  const { log, troubles, signal } = o;
  let logged = "";
  for (;;) {
    try {
      const { client, moved } = await migrate({ ...o, ...createReports(o) });
      troubles.clear("migration");
      if (moved > 0)
        log.info("ledgers and mutexes were moved out of Leases", { event: "Migrated", moved });
      return client;
    } catch (error) {
      signal.throwIfAborted();
      const [check, reason] = [checkFor(error), messageOf(error)];
      troubles.set("migration", check, reason);
      if (check !== "api-server") troubles.checked("api-server");
      if (logged !== reason) {
        const fields = { event: "ApiServerTrouble", reason, next: WAY_OUT[check] };
        log.warn("the replica cannot start yet", fields);
      }
      logged = reason;
      await sleep(RETRY_MS, undefined, { signal });
    }
  }
}

function checkFor(error: unknown): keyof typeof WAY_OUT {
  if (hasReason(error, "Forbidden")) return "rbac";
  return hasReason(error, "NotFound") ? "crd" : "api-server";
}

function createReports({ client, log, events }: Options): Reports {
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
    onUnreadable(of, fault) {
      const next =
        of.component === "ledger"
          ? "The ledger counts as lost, so check the next runs"
          : `The mutex stays held until you remove spec.holder from Mutex ${of.name}`;
      const text = `cannot be read: ${fault}. Only its token was copied. ${next}. The Lease keeps the text in its annotation ${ORIGINAL_ANNOTATION}`;
      warn(of, EventReason.LedgerUnreadable, text);
    },
    onFailed(of, error) {
      const text = `cannot be migrated, so runs that need this ${of.component} wait. Remove the cause, and the operator goes on: ${messageOf(error)}`;
      warn(of, EventReason.MigrationFailed, text);
    },
  };
}
