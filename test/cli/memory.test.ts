/** Commands with much input in a small heap. Node ends a process that needs more. */
import { execFile } from "node:child_process";
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect } from "vitest";
import { stringify } from "yaml";
import { itInAll } from "../harness/long.ts";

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

itInAll(`convert takes a YAML List of 1,000 CronJobs in ${HEAP_MB} MB`, async () => {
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
