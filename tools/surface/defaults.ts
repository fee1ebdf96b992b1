/** Defaults that are in no table or schema. */
import { entry, foundIn } from "./entry.ts";

/** Also a calculation, such as `2 ** 31 - 1`. */
const NUMBER = String.raw`[\d_]+(?: [-+*/]+ [\w.]+)*`;

/** For each default, the code in front of its number. */
const DEFAULTS: readonly { of: string; files: string; code: Record<string, string> }[] = [
  {
    of: "lockedcron-lock",
    files: "src/lock/**/*.ts",
    code: {
      "leaseMs and maxLeaseMs": "DEFAULT_LEASE_MS =",
      "the longest lease": "MAX_LEASE_MS =",
      waitMs: "DEFAULT_WAIT_MS =",
      retryIntervalMs: "DEFAULT_RETRY_MS =",
      "timeoutMs of ready": "DEFAULT_READY_MS =",
      "leaseMs of release": "DEFAULT_RELEASE_BOUND_MS =",
      nodeTimeoutMs: "nodeTimeoutMs ??",
      reconnectMaxMs: "reconnectMaxMs ??",
      heartbeatMs: "heartbeatMs ??",
      factsMs: "factsMs ??",
      "how late once may be called": "MOST_LATE_MS =",
    },
  },
  {
    of: "spec",
    files: "src/{domain,client}/**/*.ts",
    code: {
      "catchUp.limit and queueLimit": "DEFAULT_LIMIT =",
      "lock.leaseSeconds": "DEFAULT_LEASE_SECONDS =",
      "lock.retryIntervalSeconds": "DEFAULT_RETRY_SECONDS =",
      "lock.waitSeconds": "DEFAULT_WAIT_SECONDS =",
    },
  },
];

export function defaultEntries(): string[] {
  return DEFAULTS.flatMap(({ of, files, code }) =>
    Object.entries(code).flatMap(([name, before]) =>
      foundIn(files, new RegExp(`\\b${before.replaceAll("?", "\\?")} (${NUMBER})`, "g")).map(
        (value) => entry(`${of} default of ${name}`, value.replaceAll("_", "")),
      ),
    ),
  );
}
