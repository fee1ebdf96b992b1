/** An administrator takes a snapshot of etcd, and restores it later. */
import { COMPONENT_LABEL, RESTORE_COMPONENT, RESTORE_LEASE } from "../../../src/api/names.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { Seen } from "../judge/seen.ts";
import type { Restore } from "../plan.ts";
import type { Stored } from "./api-server.ts";
import { NAMESPACE, type Replicas } from "./replicas.ts";
import type { Stage } from "./stage.ts";

interface Parts {
  stage: Stage;
  seen: Seen;
  replicas: Replicas;
  /** They find the cluster changed. */
  told: { restored(backupAt: number): void }[];
}

export function backUpAndRestore({ stage, seen, replicas, told }: Parts, step: Restore): void {
  const { time, api, say } = stage;
  const backupAt = time.now;
  const snapshot = api.backUp();
  say?.("BACKUP of etcd");

  function goDown(): void {
    say?.(`FAULT restore ${JSON.stringify(step)}`);
    seen.beforeRestore = structuredClone({ ...seen, end: time.now });
    const away = {
      do: "apiAway",
      at: 0,
      forMs: step.downMs,
      until: time.now + step.downMs,
    } as const;
    seen.faults.push({ kind: "restore", from: time.now, to: away.until, backupAt });
    const comeBack = stage.disturb(away);
    stage.restores++;
    replicas.cutOff(undefined);
    if (step.restarts) replicas.killAll();
    time.after(step.downMs, () => {
      api.restore(snapshot, step.bump);
      say?.("etcd is restored");
      for (const part of told) part.restored(backupAt);
      if (step.wipesRedis) replicas.wipeRedis();
      if (step.declared) declare();
      comeBack();
      if (step.restarts) replicas.startAll();
    });
  }

  function declare(): void {
    const labels = { [COMPONENT_LABEL]: RESTORE_COMPONENT };
    const metadata = { namespace: NAMESPACE, name: RESTORE_LEASE, labels };
    api.create(resources.leases, { metadata } as unknown as Stored);
  }

  time.after(step.ageMs, goDown);
}
