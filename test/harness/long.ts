/** Tests and suites that only `make test-all` runs (CONTRIBUTING.md#two-scopes). */
import { describe, it, type TestFunction } from "vitest";
import { HAS_FEW_VARIANTS } from "../../tools/ci/scope.ts";

export const leaveOut = (): void => {};

/** A further variant of a rule that a test beside it, or the simulation, proves in `make test`. */
export const itInAll: (name: string, body: TestFunction, timeoutMs?: number) => void =
  HAS_FEW_VARIANTS ? leaveOut : it;

/** A concurrent suite of such tests. */
export const describeInAll: (name: string, body: () => void) => void = HAS_FEW_VARIANTS
  ? leaveOut
  : describe.concurrent;
