/** Commands with much input in a small heap. Node ends a process that needs more. */
import { execFile } from "node:child_process";
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { stringify } from "yaml";
import { LAST_APPLIED } from "../../src/domain/requests/managers.ts";
import { aLockedCronJob } from "../../tools/samples/objects.ts";
import { startFakeApi } from "../kube/fake-api.ts";

const MAIN = join(import.meta.dirname, "../../src/cli/main.ts");
const HEAP_MB = 64;

/** @param argv gets the name of a file that has `text` as its last word */
async function inSmallHeap(argv: string[], text: string): Promise<string> {
  await using folder = await mkdtempDisposable(join(tmpdir(), "memory-"));
  const file = join(folder.path, "file");
  await writeFile(file, text);
  const flags = [`--max-old-space-size=${HEAP_MB}`, "--max-semi-space-size=4"];
  const words = [...flags, MAIN, ...argv, file];
  return (await promisify(execFile)(process.execPath, words, { maxBuffer: Infinity })).stdout;
}

const settings = (length: number): { name: string; value: string }[] =>
  Array.from({ length }, (_, i) => ({ name: `SETTING_${i}`, value: `the value of setting ${i}` }));

it(`convert takes a YAML List of 1,000 CronJobs in ${HEAP_MB} MB`, async () => {
  const containers = [{ name: "main", image: "busybox", env: settings(20) }];
  const items = Array.from({ length: 1_000 }, (_, i) => ({
    apiVersion: "batch/v1",
    kind: "CronJob",
    metadata: { name: `job-${i}` },
    spec: { schedule: "@daily", jobTemplate: { spec: { template: { spec: { containers } } } } },
  }));
  const list = stringify({ kind: "List", items }, { aliasDuplicateObjects: false });
  const out = await inSmallHeap(["convert"], list);
  expect(out.match(/kind: LockedCronJob/g)).toHaveLength(items.length);
});

it(`list shows 4,000 jobs of 60 KB in ${HEAP_MB} MB`, async () => {
  // Each of the three places alone is larger than the heap.
  const large = "x".repeat(20_000);
  const containers = [{ name: "main", image: "busybox", args: [large] }];
  const spec = { jobTemplate: { spec: { template: { spec: { containers } } } } };
  const managedFields = [{ fieldsV1: { large } }];
  const metadata = { annotations: { [LAST_APPLIED]: large }, managedFields };
  const count = 4_000;
  await using api = await startFakeApi(({ url = "" }, response) => {
    const { pathname, searchParams } = new URL(url, "http://api");
    const from = Number(searchParams.get("continue"));
    const left = pathname.endsWith("/lockedcronjobs") ? count - from : 0;
    const length = Math.min(left, Number(searchParams.get("limit")));
    const items = Array.from({ length }, (_, i) =>
      aLockedCronJob(spec, { ...metadata, name: `job-${from + i}` }),
    );
    const next = length < left ? String(from + length) : "";
    response.end(JSON.stringify({ metadata: { resourceVersion: "1", continue: next }, items }));
  });
  const out = await inSmallHeap(["list", "-owide", "--kubeconfig"], api.config().exportConfig());
  expect(out.match(/^job-.* busybox$/gm)).toHaveLength(count);
});
