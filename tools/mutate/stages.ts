/** The tests that `make mutate` runs against a mutant. */
import { globSync } from "node:fs";

interface Files {
  readonly include: readonly string[];
  readonly exclude?: readonly string[];
}

const MODEL = "test/controller/model/**/*.unit.test.ts";
const REQUESTS = "test/simulation/requests/*.test.ts";
const SLOW = [
  "test/controller/kept.unit.test.ts",
  "test/controller/leaks/*.unit.test.ts",
  "test/controller/fleet/fleet.unit.test.ts",
  "test/controller/outages/**/*.unit.test.ts",
];

/** The cheapest stage comes first. A stage only gets the survivors of those before it. */
export const STAGES: Readonly<Record<string, Files>> = {
  domain: { include: ["test/domain/**/*.test.ts"], exclude: ["**/schedule/**"] },
  controller: { include: ["test/controller/**/*.unit.test.ts"], exclude: [MODEL, ...SLOW] },
  requests: { include: [REQUESTS] },
  commands: { include: ["test/commands/*.test.ts"] },
  slow: { include: SLOW },
  simulation: { include: ["test/simulation/**/*.test.ts"], exclude: [REQUESTS] },
  model: { include: [MODEL] },
};

/** The files of a stage, by name: vitest's `--exclude` does not reach a project that has an `exclude` of its own. */
export function filesOf(stage: string, root: string): string[] {
  const { include = [], exclude = [] } = STAGES[stage] ?? {};
  return globSync(include, { cwd: root, exclude });
}
