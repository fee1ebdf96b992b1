/** What programs import, and what npm installs. */
import about from "../../package.json" with { type: "json" };
import { entry, foundIn } from "./entry.ts";
import type { Types } from "./types.ts";

const MODULES: Readonly<Record<string, string>> = {
  "lockedcron-lock": "src/lock/index.ts",
  "lockedcron/lock": "src/lock/compat/index.ts",
};

/** For each default, the code in front of its number. */
const DEFAULTS: readonly { module: string; files: string; code: Record<string, string> }[] = [
  {
    module: "lockedcron-lock",
    files: "src/lock/{*,!(compat)/**/*}.ts",
    code: {
      "leaseMs and maxLeaseMs": "DEFAULT_LEASE_MS =",
      waitMs: "DEFAULT_WAIT_MS =",
      retryIntervalMs: "DEFAULT_RETRY_MS =",
      "timeoutMs of ready": "DEFAULT_READY_MS =",
      "leaseMs of release": "DEFAULT_RELEASE_BOUND_MS =",
      nodeTimeoutMs: "nodeTimeoutMs ??",
      reconnectMaxMs: "reconnectMaxMs ??",
      heartbeatMs: "heartbeatMs ??",
      factsMs: "factsMs ??",
    },
  },
];

export function libraryEntries(types: Types): string[] {
  const { bin, engines, exports = {} } = about as typeof about & { exports?: object };
  return [
    entry("package.json node", engines.node),
    ...Object.keys(bin).map((name) => `package.json bin ${name}`),
    ...Object.keys(exports).map((name) => `package.json exports ${name}`),
    ...Object.entries(MODULES).flatMap(([module, file]) => types.ofModule(module, file)),
    ...DEFAULTS.flatMap(({ module, files, code }) =>
      Object.entries(code).flatMap(([name, before]) =>
        foundIn(files, new RegExp(`\\b${before.replaceAll("?", "\\?")} ([\\d_]+)`, "g")).map(
          (value) => entry(`${module} default of ${name}`, value.replaceAll("_", "")),
        ),
      ),
    ),
  ];
}
