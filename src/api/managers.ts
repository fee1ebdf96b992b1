/** The field managers of what people write. Flux removes the fields of each manager whose name begins with `kubectl`. */
export const PERSON_MANAGERS = {
  commandLine: "lockedcron-cli",
  page: "lockedcron-ui",
  kubectl: "lockedcron-kubectl",
} as const;

/** The field manager of what the operator writes. */
export const OPERATOR_MANAGER = "lockedcron";
