/**
 * Writes the configuration and the schema of examples/kustomize.
 *
 *   node tools/kustomize/generate.ts [--check]
 *
 * The kinds of Kubernetes in the schema stay as they are. `make kubernetes-schema` renews them.
 */
import path from "node:path";
import { rootSchema } from "../crd/crd.ts";
import { readExtract } from "../crd/source.ts";
import { generate } from "../generated.ts";
import { REFERENCE_CONFIGURATION, renderConfiguration } from "./configuration.ts";
import { readDefinitions, renderSchema, SCHEMA } from "./schema.ts";

const FOLDER = path.dirname(SCHEMA);

const crd = rootSchema(readExtract());
const files = {
  [path.join(FOLDER, "lockedcronjob.yaml")]: renderConfiguration(crd),
  [path.join(FOLDER, "cronjobref.yaml")]: REFERENCE_CONFIGURATION,
  [SCHEMA]: renderSchema(readDefinitions(), crd),
};
process.exitCode = generate(files, process.argv.includes("--check"));
