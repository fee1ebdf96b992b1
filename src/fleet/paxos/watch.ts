/** Watches the registers at one vote. */
import type { Key } from "../../api/names.ts";
import type { ConfigMap } from "../../api/types.ts";
import type { Clock, Timers } from "../../base/clock.ts";
import type { FleetState } from "../../domain/fleet/state.ts";
import { createReflector, resources, type KubeClient } from "../../kube/index.ts";
import { parseAcceptorState } from "./acceptor-json.ts";
import type { Stored } from "./copies.ts";
import { FLEET_NAMESPACE, keyOfRegister, MEMBERS } from "../names.ts";

export interface RegisterHandlers {
  stored(key: Key, stored: Stored<FleetState>): void;
  /** It is gone, or cannot be read. */
  removed(key: Key): void;
  /** All registers have been reported. */
  synced(): void;
}

export function watchRegisters(
  o: { client: KubeClient; clock: Clock; timers: Timers; random: () => number },
  on: RegisterHandlers,
): AsyncDisposable {
  function report({ metadata, data }: ConfigMap, isGone = false): void {
    const key = keyOfRegister(metadata.name);
    if (key === undefined) return;
    const parsed = isGone ? undefined : parseAcceptorState(data?.["cell"] ?? "");
    if (parsed === undefined || "problem" in parsed) on.removed(key);
    else on.stored(key, { cell: parsed.cell, version: metadata.resourceVersion });
  }

  const reflector = createReflector<ConfigMap>({
    ...o,
    type: resources.configMaps,
    namespace: FLEET_NAMESPACE,
    fieldSelector: `metadata.name!=${MEMBERS.name}`,
    changed: (object) => report(object),
    deleted: (object) => report(object, true),
    kept: (object) => ({ ...object, data: {} }),
    // With it, all is read again after the vote was away.
    rewound: () => undefined,
    onAll: () => on.synced(),
  });
  reflector.start();
  return reflector;
}
