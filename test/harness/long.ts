/** Tests and suites that only `make test-all` runs (docs/design/development.md#two-scopes). */
import { describe, it, type TestFunction } from "vitest";
import { IS_QUICK } from "../../tools/ci/scope.ts";

/** A further variant of a rule that a test beside it, or the simulation, proves in `make test`. */
export function itInAll(name: string, body: TestFunction): void {
  if (!IS_QUICK) it(name, body);
}

/** A concurrent suite of such tests. */
export function describeInAll(name: string, body: () => void): void {
  if (!IS_QUICK) describe.concurrent(name, body);
}
