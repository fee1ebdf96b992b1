/**
 * Writes docs/reference/spec.md and docs/reference/status.md from the schema of the CRD, and what `lockedcron ui` says of the fields
 * of spec.
 *
 *   node tools/reference/generate.ts            write them
 *   node tools/reference/generate.ts --check    only compare: exit code 1 when one is stale
 */
import path from "node:path";
import { GROUPS } from "../../src/api/spec/field.ts";
import { SPEC_FIELDS } from "../../src/api/spec/index.ts";
import { rootSchema } from "../crd/crd.ts";
import { readExtract } from "../crd/source.ts";
import { formatPage, generate } from "../generated.ts";
import { fieldFacts, fieldPage, type Page } from "./page.ts";

const FOLDER = path.resolve(import.meta.dirname, "../../docs/reference");
const FACTS = path.resolve(import.meta.dirname, "../../src/ui/job/fields.json");
const KUBERNETES = "https://kubernetes.io/docs/reference/kubernetes-api";

const namesIn = (heading: string): string =>
  SPEC_FIELDS.flatMap(({ name, group }) => (group === heading ? name : [])).join(" ");

const PAGES: Readonly<Record<"spec" | "status", Page>> = {
  spec: {
    title: "Fields of `spec`",
    intro: [
      "You write these fields into a LockedCronJob. Only `jobTemplate` and a schedule are required, or else `cronJobRef`. `kubectl explain lcj.spec` shows the same texts.",
    ],
    groups: Object.fromEntries(GROUPS.map((heading) => [heading, namesIn(heading)])),
    elsewhere: { jobTemplate: `${KUBERNETES}/workload-resources/job-v1/#JobSpec` },
  },
  status: {
    title: "Fields of `status`",
    intro: [
      "The operator writes these fields. `lockedcron status NAME` shows them in a form for people, and `kubectl get lcj NAME -o yaml` as they are.",
    ],
    groups: {
      "Is it working?": "conditions observedGeneration restore",
      "Active and past runs":
        "active activeCount waiting decisions lastScheduleTime lastSuccessfulTime lastFailureTime consecutiveFailures lastResult usualRunSeconds successDeadline",
      "Next runs": "nextScheduleTime nextScheduleTimes resolvedSchedules cronJob tzdata",
      "Requested runs": "lastTrigger backfill",
      Locks: "lock token",
      "Several clusters": "lastCluster fleet",
    },
    elsewhere: { active: `${KUBERNETES}/common-definitions/object-reference/` },
  },
};

const schemas = rootSchema(readExtract()).properties ?? {};
const files: Record<string, string> = {};
for (const [name, page] of Object.entries(PAGES)) {
  const text = fieldPage(page, schemas[name] ?? {});
  const file = path.join(FOLDER, `${name}.md`);
  files[file] = await formatPage(text);
}
files[FACTS] = `${JSON.stringify(fieldFacts(PAGES.spec, schemas.spec ?? {}))}\n`;
process.exitCode = generate(files, process.argv.includes("--check"));
