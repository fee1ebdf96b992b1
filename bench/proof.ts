/**
 * How long the proof of a month takes for many daily jobs, beside `kubectl get` of their Ledgers and Histories.
 *
 *   node bench/proof.ts [--count 200] [--days 365]
 *
 * Each job has run for so many days. It measures whole processes in turns, and takes the median of nine. The command line is the
 * bundle that users install. Writes bench/out/proof.json. The exit code is 1 if the proof takes more than three
 * times as long as kubectl with JSON. The plain table of kubectl, which has no contents, is measured too.
 */
import path from "node:path";
import { parseArgs } from "node:util";
import { jobName, keyOf } from "../src/api/names.ts";
import type { LockedCronJob } from "../src/api/types.ts";
import { EMPTY_HISTORY } from "../src/domain/formats/history.ts";
import { newLedger } from "../src/domain/formats/ledger.ts";
import { lineOf } from "../src/domain/formats/past-run.ts";
import { addRuns } from "../src/domain/history/history.ts";
import { hashOfNewest } from "../src/domain/periods/uncounted.ts";
import { specText } from "../src/domain/schedule/spec.ts";
import { objectWith } from "../src/kube/history.ts";
import { resources } from "../src/kube/kinds.ts";
import { run } from "../tools/cluster/run.ts";
import { BUNDLE_VARIABLE } from "../tools/lab/replica.ts";
import { running } from "./lib/cron.ts";
import { inParallel } from "./lib/jobs.ts";
import { writeResult } from "./lib/out.ts";
import { setUp } from "./lib/setup.ts";
import { round } from "./lib/stats.ts";
import { mediansInTurns } from "./lib/timing.ts";

const { values: flags } = parseArgs({
  options: { count: { type: "string", default: "200" }, days: { type: "string", default: "365" } },
});
const [count, days] = [Number(flags.count), Number(flags.days)];
const MOST = 3;
const DAY_MS = 86_400_000;
const NAMESPACE = "customers";

await using s = await setUp({ replicas: 0 });
const { client, cluster } = s;
await cluster.kubectl(["create", "namespace", NAMESPACE]);

const today = Math.floor(Date.now() / DAY_MS) * DAY_MS;
const ticks = Array.from({ length: days }, (_, day) => today - (days - 1 - day) * DAY_MS);

/** With the records that the operator has after a success on each day. */
async function createJob(name: string): Promise<void> {
  const object = running("ours", name, NAMESPACE, "0 0 * * *", "1s");
  const { metadata, spec } = await client.create(resources.lockedCronJobs, object as LockedCronJob);
  const lines = ticks.map((tick, day) =>
    lineOf({
      tick,
      previous: tick - DAY_MS,
      outcome: "Succeeded",
      reason: "",
      startedAt: tick + 1_000,
      seconds: 240 + (day % 97),
      attempt: 1,
      token: day + 1,
      replica: "lockedcron-6d5f8b7c9-x7k2p",
      job: jobName(name, tick, false),
    }),
  );
  const past = { count: days, lines: lines.slice(-10) };
  const done = {
    counted: { line: hashOfNewest(past), token: days },
    succeeded: [{ from: today - days * DAY_MS, to: today, runs: days }],
  };
  const ledger = {
    ...newLedger({ owner: metadata.uid, schedule: specText(spec), anchor: today - days * DAY_MS }),
    lastTick: today,
    lastLaunched: today,
    token: days,
    cursor: { lastTick: today, at: today },
    openTimes: { done, since: today - days * DAY_MS },
    past,
  };
  const history = { ...addRuns(EMPTY_HISTORY, lines), logs: [] };
  await client.create(resources.ledgers, {
    metadata: { namespace: NAMESPACE, name },
    spec: { contents: JSON.stringify(ledger) },
  } as never);
  await client.create(
    resources.histories,
    await objectWith(history, keyOf(NAMESPACE, name), metadata.uid, undefined),
  );
}
await inParallel(count, 16, (i) => createJob(`bill-${i}`));

const month = new Date(today - 31 * DAY_MS).toISOString().slice(0, 7);
const cli = path.join(process.env[BUNDLE_VARIABLE] ?? "", "../lockedcron.js");
const place = [`--namespace=${NAMESPACE}`, `--kubeconfig=${cluster.kubeconfigPath}`];
const proof = ["history", "-A", "--periods", `--from=${month}`, `--to=${month}`, "--check"];
const records = ["get", "ledgers,histories.lockedcron.io", ...place];

const COMMANDS = {
  proof_s: () => run(process.execPath, [cli, ...proof, ...place]),
  kubectl_s: () => cluster.kubectl(records),
  kubectl_json_s: () => cluster.kubectl([...records, "--output=json"]),
};

const summary = (await COMMANDS.proof_s()).trimEnd().split("\n").at(-1);
if (summary !== `The proof passes for ${count} of ${count} jobs.`) throw new Error(summary);

const ms = await mediansInTurns(Object.values(COMMANDS));
const medians = Object.fromEntries(
  Object.keys(COMMANDS).map((name, i) => [name, round((ms[i] ?? NaN) / 1000, 2)]),
);
const ratio = round((medians["proof_s"] ?? NaN) / (medians["kubectl_json_s"] ?? NaN));
process.stdout.write(writeResult("proof.json", { count, days, ...medians, ratio, goal: MOST }));
if (ratio > MOST) process.exitCode = 1;
