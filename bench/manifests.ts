/**
 * Do `lint` and `convert` grow with their input, and no faster? Ten times the input may take twelve times the CPU time and memory.
 *
 *   node bench/manifests.ts [--jobs 1000]
 *
 * Each call is a new process. The CPU time of a call with one job is taken off, so that the start hides nothing. Memory is the
 * peak of the whole process. The exit code is 1 if a ratio is too high.
 */
import { mkdtempDisposableSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { stringify } from "yaml";
import { API_VERSION, KIND } from "../src/api/names.ts";
import { say, writeResult } from "./lib/out.ts";
import { usageOf } from "./lib/usage.ts";

const CLI = path.resolve(import.meta.dirname, "../src/cli/main.ts");
const MOST = 12;

const TYPES = {
  lint: { apiVersion: API_VERSION, kind: KIND },
  convert: { apiVersion: "batch/v1", kind: "CronJob" },
};

const listOf = (items: object[]): object => ({ apiVersion: "v1", kind: "List", items });
const FORMS: Record<string, (objects: object[]) => string> = {
  documents: (objects) => objects.map((object) => stringify(object)).join("---\n"),
  "one List": (objects) => stringify(listOf(objects)),
  "one line of JSON": (objects) => JSON.stringify(listOf(objects)),
};

/** About 1 KB of YAML, with fields that `convert` adds, changes and removes. */
function job(i: number): object {
  const env = Array.from({ length: 8 }, (_, n) => ({ name: `SETTING_${n}`, value: `value ${n}` }));
  const containers = [{ name: "main", image: "busybox:1.36", args: ["report", `--id=${i}`], env }];
  return {
    metadata: { name: `job-${i}`, namespace: "team", uid: `uid-${i}`, labels: { app: "report" } },
    spec: {
      schedule: `${i % 60} 4 * * *`,
      jobTemplate: { spec: { template: { spec: { restartPolicy: "Never", containers } } } },
    },
  };
}

interface Cost {
  inputMb: number;
  cpuSeconds: number;
  memoryMb: number;
}

function costOf(command: string, file: string): Cost {
  const used = usageOf([CLI, command, file]);
  return {
    inputMb: rounded(statSync(file).size / 2 ** 20),
    cpuSeconds: rounded((used.userCPUTime + used.systemCPUTime) / 1e6),
    memoryMb: Math.round(used.maxRSS / 1_024),
  };
}

const rounded = (value: number): number => Math.round(value * 100) / 100;

const { values } = parseArgs({ options: { jobs: { type: "string", default: "1000" } } });
const jobs = Number(values.jobs);
using folder = mkdtempDisposableSync(path.join(tmpdir(), "bench-manifests-"));
const file = path.join(folder.path, "input");
const results = Object.entries(TYPES).flatMap(([command, type]) =>
  Object.entries(FORMS).map(([form, write]) => {
    const measure = (length: number): Cost => {
      writeFileSync(file, write(Array.from({ length }, (_, i) => ({ ...type, ...job(i) }))));
      return costOf(command, file);
    };
    const [start, small, large] = [measure(1), measure(jobs), measure(10 * jobs)];
    const cpu = rounded(
      (large.cpuSeconds - start.cpuSeconds) / (small.cpuSeconds - start.cpuSeconds),
    );
    const memory = rounded(large.memoryMb / small.memoryMb);
    say(`${command}, ${form}: CPU × ${cpu}, memory × ${memory}; ${JSON.stringify(large)}`);
    return { command, form, cpu, memory, start, small, large };
  }),
);
writeResult("manifests.json", { jobs, results });
if (results.some(({ cpu, memory }) => Math.max(cpu, memory) > MOST)) process.exitCode = 1;
