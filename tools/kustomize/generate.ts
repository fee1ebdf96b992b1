/**
 * Writes the configuration and the schema of examples/kustomize.
 *
 *   node tools/kustomize/generate.ts [--check]
 *
 * The kinds of Kubernetes come from the Go module k8s.io/kubernetes. Where Go does not have it in its cache, they stay as they are.
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { rootSchema } from "../crd/crd.ts";
import { findModule, readExtract } from "../crd/source.ts";
import { generate } from "../generated.ts";
import { REFERENCE_CONFIGURATION, renderConfiguration } from "./configuration.ts";
import { onlyMerges, renderSchema, type Definitions } from "./schema.ts";

const FOLDER = path.resolve(import.meta.dirname, "../../examples/kustomize");
const SCHEMA = path.join(FOLDER, "openapi.json");

const definitionsIn = (file: string): Definitions =>
  (JSON.parse(readFileSync(file, "utf8")) as { definitions: Definitions }).definitions;

const module = findModule();
const kubernetes =
  "dir" in module
    ? onlyMerges(definitionsIn(path.join(module.dir, "api/openapi-spec/swagger.json")))
    : definitionsIn(SCHEMA);
const crd = rootSchema(readExtract());
const files = {
  [path.join(FOLDER, "lockedcronjob.yaml")]: renderConfiguration(crd),
  [path.join(FOLDER, "cronjobref.yaml")]: REFERENCE_CONFIGURATION,
  [SCHEMA]: renderSchema(kubernetes, crd),
};
process.exitCode = generate(files, process.argv.includes("--check"));
