/**
 * How long `lockedcron migrate` takes for idle CronJobs, by reference and by copy, there and back. And how long the label
 * lockedcron.io/takeover on one namespace takes for as many.
 *
 *   node bench/migrate.ts [--count 200]
 *
 * It measures the whole process of the command, with three replicas and five Redis nodes. Writes bench/out/migrate.json.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { TAKEOVER_LABEL } from "../src/api/names.ts";
import { conditionOf } from "../src/domain/objects/conditions.ts";
import { resources } from "../src/kube/kinds.ts";
import { run } from "../tools/cluster/run.ts";
import { WAITING } from "../tools/lab/minutes.ts";
import { cronJobs, manifest, objectOf } from "../tools/lab/fixture.ts";
import { inParallel } from "./lib/jobs.ts";
import { say, writeResult } from "./lib/out.ts";
import { setUp } from "./lib/setup.ts";

const { values: flags } = parseArgs({ options: { count: { type: "string", default: "200" } } });
const count = Number(flags.count);
const GOAL_SECONDS = 120;
const LABEL_GOAL_SECONDS = 60;
const TEAMS = 30;
const CLI = new URL("../src/cli/main.ts", import.meta.url).pathname;

await using s = await setUp({ flags: ["--takeover-by-label=true"] });
// The chart adds these rights for takeoverByLabel.
for (const [verbs, resource] of [
  ["list,watch", "namespaces"],
  ["create,delete", "lockedcronjobs"],
]) {
  const [name, account] = [`label-${resource}`, "lockedcron-system:lockedcron"];
  await s.cluster.kubectl([
    "create",
    "clusterrole",
    name,
    `--verb=${verbs}`,
    `--resource=${resource}`,
  ]);
  await s.cluster.kubectl([
    "create",
    "clusterrolebinding",
    name,
    `--clusterrole=${name}`,
    `--serviceaccount=${account}`,
  ]);
}
await inParallel(TEAMS, 4, (i) => s.cluster.kubectl(["create", "namespace", `team-${i}`]));

/** Fails unless all are moved. */
async function secondsOf(...argv: string[]): Promise<number> {
  const began = performance.now();
  const out = await run(process.execPath, [
    CLI,
    "migrate",
    ...argv,
    "--kubeconfig",
    s.cluster.kubeconfigPath,
  ]);
  const seconds = Number(((performance.now() - began) / 1000).toFixed(1));
  if (!out.includes(`\n${count} moved,`)) throw new Error(`not all were moved:\n${out}`);
  say(`migrate ${argv.join(" ")}: ${seconds} s`);
  return seconds;
}

async function createCronJobs(way: string, namespaceOf: (i: number) => string): Promise<void> {
  await inParallel(count, 16, (i) => {
    const object = manifest((m) => {
      m.metadata = { name: `${way}-${i}`, labels: { way } };
      m.spec.schedule = WAITING;
    });
    return s.client.create(cronJobs, objectOf(cronJobs, object, namespaceOf(i)));
  });
}

async function measure(way: string): Promise<{ over_s: number; back_s: number }> {
  await createCronJobs(way, (i) => `team-${i % TEAMS}`);
  const labelSelector = `way=${way}`;
  const over = await secondsOf("-A", "-l", labelSelector, "--by", way);
  const { items } = await s.client.list(resources.lockedCronJobs, { labelSelector });
  const started = items.filter((one) =>
    way === "copy"
      ? one.spec.suspend === false
      : conditionOf(one, "CronJobTaken")?.status === "True",
  );
  if (started.length !== count) throw new Error(`only ${started.length} of ${count} start runs`);
  return { over_s: over, back_s: await secondsOf("-A", "-l", labelSelector, "--back") };
}

async function measureLabel(): Promise<{ over_s: number; back_s: number }> {
  const namespace = "labelled";
  await s.cluster.kubectl(["create", "namespace", namespace]);
  await createCronJobs("label", () => namespace);
  // The replicas have asked for namespaces before they had the right, and try again within five seconds.
  await sleep(6_000);
  const secondsUntil = async (label: string, wanted: number): Promise<number> => {
    const began = performance.now();
    await s.cluster.kubectl(["label", "namespace", namespace, label]);
    for (let isDone = false; !isDone; await sleep(500)) {
      const { items } = await s.client.list(resources.lockedCronJobs, { namespace });
      const taken = items.filter((one) => conditionOf(one, "CronJobTaken")?.status === "True");
      isDone = items.length === wanted && taken.length === wanted;
    }
    const seconds = Number(((performance.now() - began) / 1000).toFixed(1));
    say(`label ${label}: ${seconds} s`);
    return seconds;
  };
  return {
    over_s: await secondsUntil(`${TAKEOVER_LABEL}=true`, count),
    back_s: await secondsUntil(`${TAKEOVER_LABEL}-`, 0),
  };
}

const label = await measureLabel();
const ways = { reference: await measure("reference"), copy: await measure("copy") };
process.stdout.write(
  writeResult("migrate.json", {
    count,
    ...ways,
    goal_s: GOAL_SECONDS,
    label,
    label_goal_s: LABEL_GOAL_SECONDS,
  }),
);
if (Object.values(ways).some(({ over_s }) => over_s > GOAL_SECONDS)) process.exitCode = 1;
if (label.over_s > LABEL_GOAL_SECONDS) process.exitCode = 1;
