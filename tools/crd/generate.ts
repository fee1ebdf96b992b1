/**
 * Writes the CRDs, the JSON Schema for editors, and src/cli/crd-schema.json for `lockedcron lint`.
 *
 *   node tools/crd/generate.ts             write it
 *   node tools/crd/generate.ts --check     only compare: exit code 1 when it is stale
 *   … --crd FILE                           another file than crds/lockedcronjobs.yaml
 *
 * The schema of the job template comes from tools/crd/openapi-batch-v1.json, which `make kubernetes-schema` renews.
 */
import path from "node:path";
import { parseArgs } from "node:util";
import { staleness, write } from "../generated.ts";
import { render, renderLintSchema } from "./crd.ts";
import { JSON_SCHEMA, renderJsonSchema } from "./json-schema.ts";
import { renderRecords } from "./records.ts";
import { readExtract } from "./source.ts";

const CRD = path.resolve(import.meta.dirname, "../../crds/lockedcronjobs.yaml");
const RECORDS = path.resolve(import.meta.dirname, "../../crds/records.yaml");
const LINT_SCHEMA = path.resolve(import.meta.dirname, "../../src/cli/crd-schema.json");

function main(): number {
  const { values } = parseArgs({
    options: { check: { type: "boolean", default: false }, crd: { type: "string", default: CRD } },
  });
  if (!values.check) {
    write(values.crd, render(readExtract()));
    write(RECORDS, renderRecords());
    write(LINT_SCHEMA, renderLintSchema(readExtract()));
    write(JSON_SCHEMA, renderJsonSchema(readExtract()));
    return 0;
  }
  const faults = [
    staleness(values.crd, render(readExtract())),
    staleness(RECORDS, renderRecords()),
    staleness(LINT_SCHEMA, renderLintSchema(readExtract())),
    staleness(JSON_SCHEMA, renderJsonSchema(readExtract())),
  ].filter((fault) => fault !== undefined);
  for (const fault of faults) console.error(fault);
  if (faults.length > 0) console.error("run: make generate");
  return faults.length > 0 ? 1 : 0;
}

if (import.meta.main) {
  try {
    process.exitCode = main();
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    process.exitCode = 2;
  }
}
