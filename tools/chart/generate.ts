/**
 * Writes the generated files of the chart: its version, its schema, its README and its copies of the CRDs, which deploy/install has too.
 * deploy/install/lockedcron.yaml needs Helm, so `make manifests` writes it.
 *
 *   node tools/chart/generate.ts            write
 *   node tools/chart/generate.ts --check    only compare: exit code 1 when one is stale
 */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import about from "../../package.json" with { type: "json" };
import { formatPage, generate } from "../generated.ts";
import { chartReadme } from "./readme.ts";
import { valuesSchema } from "./values-schema.ts";

const ROOT = path.resolve(import.meta.dirname, "../..");
const CHART = path.join(ROOT, "charts/lockedcron");
const STATIC = path.join(ROOT, "deploy/install");
const read = (...parts: string[]): string => readFileSync(path.join(...parts), "utf8");

async function files(): Promise<Record<string, string>> {
  const chart = read(CHART, "Chart.yaml").replaceAll(
    /(?<=^(?:version|appVersion): ).*/gm,
    about.version,
  );
  const readme = chartReadme(read(CHART, "values.yaml"), about);
  const crds = readdirSync(path.join(ROOT, "crds")).flatMap((file) => {
    const text = read(ROOT, "crds", file);
    // A chart and a kustomization can only read files in their own folder.
    return [
      [path.join(CHART, "files/crds", file), text],
      [path.join(STATIC, file), text],
    ];
  });
  return {
    [path.join(CHART, "Chart.yaml")]: chart,
    [path.join(CHART, "README.md")]: await formatPage(readme),
    [path.join(CHART, "values.schema.json")]: `${JSON.stringify(valuesSchema, null, 2)}\n`,
    ...(Object.fromEntries(crds) as Record<string, string>),
  };
}

process.exitCode = generate(await files(), process.argv.includes("--check"));
