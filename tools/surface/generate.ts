/** Adds new entries of the public surface to list/. When an entry is gone or has changed, it fails and writes nothing. */
import { existsSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { generate } from "../generated.ts";
import { commandEntries, redisFileEntries, settingEntries } from "./commands.ts";
import { objectionTo, type Correction } from "./compare.ts";
import { defaultEntries } from "./defaults.ts";
import { nameOf, textsOf } from "./entry.ts";
import { jsonEntries } from "./json.ts";
import { libraryEntries } from "./library.ts";
import { monitoringEntries, nameEntries, routeEntries } from "./operator.ts";
import { chartEntries, crdEntries } from "./schemas.ts";
import { openTypes } from "./types.ts";

const HEAD =
  "# `make generate` adds to this list. To change or remove a line, see ../corrections.yaml.";
const fileOf = (name: string): string => path.join(import.meta.dirname, "list", `${name}.txt`);

async function surface(): Promise<Record<string, string[]>> {
  using types = openTypes();
  const { crds = [], template = [] } = Object.groupBy(crdEntries(), (line) =>
    nameOf(line).includes(".jobTemplate.") ? "template" : "crds",
  );
  return {
    chart: chartEntries(),
    commands: [...(await commandEntries()), ...settingEntries(), ...redisFileEntries()],
    crds,
    "crds-job-template": template,
    defaults: defaultEntries(),
    json: await jsonEntries(types),
    library: libraryEntries(types),
    monitoring: await monitoringEntries(),
    names: [...nameEntries(), ...(await routeEntries())],
  };
}

const parts = await surface();
const listed = textsOf("tools/surface/list/*.txt").flatMap(
  (text) => text.match(/^[^#\n].*/gm) ?? [],
);
const corrections = textsOf("tools/surface/corrections.yaml").flatMap(
  (text) => (parse(text) as Correction[] | null) ?? [],
);
const missing = Object.keys(parts).find((name) => !existsSync(fileOf(name)));
const objection =
  missing === undefined
    ? objectionTo(listed, Object.values(parts).flat(), corrections, textsOf("CHANGELOG.md").join())
    : `tools/surface/list/${missing}.txt is missing. It has what the manual has promised. Restore it.`;

if (objection === undefined) {
  const files = Object.entries(parts).map(
    ([name, lines]) => [fileOf(name), [HEAD, ...new Set(lines.toSorted()), ""].join("\n")] as const,
  );
  process.exitCode = generate(Object.fromEntries(files), process.argv.includes("--check"));
} else {
  console.error(objection);
  process.exitCode = 1;
}
