/** Prometheus' own tests of rules and queries. */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { stringify } from "yaml";
import { ensureProgram } from "../../tools/cluster/packages.ts";
import { run } from "../../tools/cluster/run.ts";

/** The values of each series, one per minute, in the notation of Prometheus. `_` is none: the target does not exist yet. */
export type Series = Record<string, string>;

export interface Case {
  readonly name?: string;
  readonly series: Series;
  /** A list shares one evaluation of the rules. */
  readonly asked: object;
  readonly kind?: string;
}

/** @param rules the text of each file of rules @returns what promtool says if it finds other values */
export async function complaintOf(
  rules: readonly string[],
  cases: readonly Case[],
  evaluationInterval = "30s",
): Promise<string | undefined> {
  const promtool = await ensureProgram("promtool", console.error);
  const dir = await mkdtemp(path.join(tmpdir(), "lockedcron-alerts-"));
  const tests = cases.map(({ name = "", series, asked, kind = "promql_expr_test" }) => ({
    name,
    interval: "1m",
    input_series: Object.entries(series).map(([one, values]) => ({ series: one, values })),
    [kind]: [asked].flat(),
  }));
  try {
    const files = rules.map((_, index) => path.join(dir, `${index}.yaml`));
    await Promise.all(files.map((file, index) => writeFile(file, rules[index] ?? "")));
    const file = path.join(dir, "test.yaml");
    const suite = { rule_files: files, evaluation_interval: evaluationInterval, tests };
    await writeFile(file, stringify(suite, { aliasDuplicateObjects: false }));
    return await run(promtool, ["test", "rules", file]).then(() => undefined, String);
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}
