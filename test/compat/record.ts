/**
 * Runs the operator of a release on a real control plane, and keeps all that it has stored as stored/NAME.json. Its marks in Redis
 * go to stored/marks/NAME.json.
 *
 *   node test/compat/record.ts NAME FOLDER     FOLDER is a checkout of the release, with its packages installed
 */
import { spawn, type ChildProcess } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { format } from "oxfmt";
import style from "../../.oxfmtrc.json" with { type: "json" };
import type { CronJob } from "../../src/api/cron-job.ts";
import type { Pod } from "../../src/api/types.ts";
import { undefinedIfGone } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { startCluster } from "../../tools/cluster/cluster.ts";
import { joinKubeconfigs } from "../../tools/cluster/kubeconfig.ts";
import { run } from "../../tools/cluster/run.ts";
import { clientOf, lockedCronJobs } from "../../tools/lab/fixture.ts";
import { FAULTS_VARIABLE } from "../../tools/lab/faults.ts";
import { startRedis } from "../../tools/redis/server.ts";
import { startKubelet } from "../ui/kubelet.ts";
import { until } from "../../tools/until.ts";
import {
  bringToRest,
  IN_DOUBT,
  manifestOf,
  NAMESPACE,
  NODE,
  SCENES,
  type Stage,
} from "./scenes.ts";

const [release, folder = ""] = process.argv.slice(2);
const file = path.join(import.meta.dirname, "stored", `${release}.json`);
if (folder === "" || existsSync(file)) {
  console.error("Usage: node test/compat/record.ts NAME FOLDER. NAME must have no recording yet.");
  process.exit(2);
}

const crd = readFileSync(path.join(folder, "crds/lockedcronjobs.yaml"), "utf8");
const hasField = (field = "schedule"): boolean => crd.includes(` ${field}:`);
/** The first release had no Ledgers, histories, fleets, or claims ahead of their time. */
const usesLeases = !existsSync(path.join(folder, "crds/records.yaml"));
/** The releases 75173a8 and d0ec88d have it under test/. */
const FAULTY_MAIN = existsSync(path.join(folder, "tools/lab"))
  ? "tools/lab/faulty-main.ts"
  : "test/harness/faulty-main.ts";
/** Release 3fed74e7 added takeovers and marks, and ended the claims ahead of time. */
const hasTakeovers = hasField("cronJobRef");
const hasMarks = hasField("restore");
const claimsAhead = !usesLeases && !hasMarks;
const KINDS = [
  "lockedcronjobs,jobs",
  usesLeases ? "leases" : "ledgers,mutexes,histories",
  ...(hasTakeovers ? ["cronjobs,takeovers"] : []),
].join();
/** The status and the history follow the ledger within a few seconds, ms. */
const REPORTS_MS = 10_000;
const MINUTE_MS = 60_000;

await using cluster = await startCluster({ mode: "control-plane" });
await using client = clientOf(cluster.adminKubeconfig);
await using kubelet = await startKubelet(cluster, client, NODE);
const redis = await startRedis();
await using _redis = { [Symbol.asyncDispose]: () => redis.stop() };
const kubectl = (words: string): Promise<string> => cluster.kubectl(words.split(" "));
const markKeys = async (): Promise<string[]> =>
  ((await redis.command("KEYS", "*:mark:*")) as string[]).toSorted();

/** A hold has `byPolicy` only while the admission policies are in force. */
async function applyPolicies(): Promise<void> {
  const stdin = readFileSync(path.join(folder, "deploy/install/lockedcron.yaml"), "utf8")
    .split(/^---\n/m)
    .filter((document) => /^kind: ValidatingAdmissionPolicy/m.test(document))
    .join("---\n");
  await cluster.kubectl(["apply", "--filename=-"], { stdin });
}

async function startOperator(): Promise<ChildProcess> {
  const votes = path.join(cluster.dir, "votes.kubeconfig");
  writeFileSync(votes, joinKubeconfigs([{ name: "east", kubeconfig: cluster.adminKubeconfig }]));
  await kubectl("-n lockedcron-fleet create configmap members --from-literal=votes=east");
  const words = [
    path.join(folder, FAULTY_MAIN),
    `--kubeconfig=${cluster.kubeconfigPath}`,
    hasMarks ? `--redis=${redis.url}` : "--lock-backend=kubernetes",
    "--namespace=lockedcron-system",
    "--replica=replica-a",
    "--bind-address=127.0.0.1:0",
    "--log-level=warn",
    ...(hasField("fallback") ? ["--takeover-by-label=true"] : []),
    ...(usesLeases
      ? []
      : ["--keep-failed-logs=3", "--fleet-cluster=east", `--fleet-votes=${votes}`]),
  ];
  const calls = IN_DOUBT.map((name) => ({ call: "create jobs", name, do: "loseRequest" }));
  const env = { [FAULTS_VARIABLE]: JSON.stringify({ calls, requestBoundMs: 3_600_000 }) };
  return spawn(process.execPath, words, { env, stdio: "inherit" });
}

async function ledgerOf(name: string): Promise<string> {
  const namespace = NAMESPACE;
  const text = usesLeases
    ? client
        .get(resources.leases, { namespace, name: `lockedcron-${name}` })
        .then(({ metadata }) => metadata.annotations?.["lockedcron.io/ledger"])
    : client.get(resources.ledgers, { namespace, name }).then(({ spec }) => spec.contents);
  return (await undefinedIfGone(text)) ?? "";
}

function podOf(name: string): Promise<Pod> {
  const own = {
    namespace: NAMESPACE,
    labelSelector: `lockedcron.io/name=${name}`,
    fieldSelector: "status.phase!=Failed",
  };
  return until("a pod", async () => (await client.list(resources.pods, own)).items[0]);
}

async function failPod(name: string): Promise<void> {
  const pod = await podOf(name);
  const state = { terminated: { exitCode: 137, reason: "OOMKilled" } };
  const body = { status: { phase: "Failed", containerStatuses: [{ name: "main", state }] } };
  await client.patch(
    resources.pods,
    pod.metadata,
    { type: "merge", body },
    { subresource: "status" },
  );
}

function stageOf(name: string): Stage {
  const key = { namespace: NAMESPACE, name };
  const patch = async (body: object): Promise<void> =>
    void (await client.patch(lockedCronJobs, key, { type: "merge", body }));
  async function createCronJob(schedule: string, labels: Record<string, string>): Promise<void> {
    // Shortly before a minute, the CronJob controller would start the first run. Its pod never ends here, so no other would follow.
    const leftMs = MINUTE_MS - (Date.now() % MINUTE_MS);
    if (leftMs < MINUTE_MS / 2) await sleep(leftMs + 1_000);
    const { jobTemplate } = manifestOf(name).spec;
    const spec = { schedule, concurrencyPolicy: "Forbid", jobTemplate };
    await client.create(resources.cronJobs, { metadata: { ...key, labels }, spec } as CronJob);
  }
  return {
    create: async (...parts) =>
      void (await client.create(lockedCronJobs, manifestOf(name, ...parts))),
    async takeOver(schedule, more) {
      await createCronJob(schedule, {});
      await client.create(lockedCronJobs, {
        ...manifestOf(name),
        spec: { cronJobRef: { name, ...more } },
      });
    },
    takeOverByLabel: (schedule) => createCronJob(schedule, { "lockedcron.io/takeover": "true" }),
    async command(verb, ...flags) {
      const cli = path.join(folder, "src/cli/main.ts");
      const where = [`--kubeconfig=${cluster.kubeconfigPath}`, `--namespace=${NAMESPACE}`];
      await run(process.execPath, [cli, verb, name, ...flags, ...where]);
    },
    async holdInRedis(mutex) {
      const mark = await until("a mark shows the prefix", async () => (await markKeys())[0]);
      const lockKey = mark.replace(/:mark:.*/, `:mutex:${NAMESPACE}/${mutex}`);
      await redis.command("SET", lockKey, "application", "EX", 3_600);
    },
    async backUp() {
      const { spec } = await client.get(resources.ledgers, key);
      return async () =>
        void (await client.patch(resources.ledgers, key, { type: "merge", body: { spec } }));
    },
    remove: () => client.delete(lockedCronJobs, key),
    edit: (spec) => patch({ spec }),
    ask(what, value) {
      const text = typeof value === "string" ? value : JSON.stringify(value);
      return patch({ metadata: { annotations: { [`lockedcron.io/${what}`]: text } } });
    },
    async ledgerHas(text, scene = name) {
      await until(
        `${scene} has ${text}`,
        () => ledgerOf(scene),
        (seen) => (typeof text === "string" ? seen.includes(text) : text.test(seen)),
      );
    },
    kubectl: (words) => kubectl(`-n ${NAMESPACE} ${words}`),
    failPod: () => failPod(name),
    async losePod() {
      await kubectl(`-n ${NAMESPACE} delete pod --force ${(await podOf(name)).metadata.name}`);
    },
  };
}

async function itemsOf(words: string): Promise<object[]> {
  return (JSON.parse(await kubectl(`get ${words} -o json`)) as { items: object[] }).items;
}

async function writeJson(to: string, value: object): Promise<void> {
  const { code } = await format(to, JSON.stringify(value), { printWidth: style.printWidth });
  mkdirSync(path.dirname(to), { recursive: true });
  writeFileSync(to, code);
}

await cluster.kubectl(["apply", "--server-side", "--filename", path.join(folder, "crds")]);
for (const name of [NAMESPACE, "lockedcron-system", "lockedcron-fleet"]) {
  await kubectl(`create namespace ${name}`);
}
await until("the CRDs are served", () => itemsOf(KINDS).catch(() => false));
if (hasField("fallback")) await applyPolicies();
using _logs = setInterval(() => {
  for (const log of kubelet.logs) if (!log.writableEnded) log.end("loading\nout of memory\n");
}, 100);
using operator = await startOperator();
const scenes = Object.entries(SCENES).filter(([, { needs }]) => hasField(needs));
await Promise.all(
  scenes.map(async ([name, scene]) => {
    await scene.play(stageOf(name));
    console.log(`played ${name}`);
  }),
);
// The recording must not end in the middle of a run. A claim ahead of its time needs a schedule that goes on.
if (!claimsAhead) await bringToRest(stageOf("often"));
await sleep(REPORTS_MS);
if (claimsAhead) await stageOf("often").ledgerHas('"ahead"');
// An operator that ends in order would give its claims and its Lease back.
operator.kill("SIGKILL");
const objects = [
  ...(await itemsOf(`-n ${NAMESPACE} ${KINDS}`)),
  ...(await itemsOf("-n lockedcron-system leases")),
  ...(usesLeases
    ? []
    : await itemsOf(
        "-n lockedcron-fleet configmaps --field-selector=metadata.name!=kube-root-ca.crt",
      )),
];
await writeJson(file, objects);
if (hasMarks) {
  const keys = await markKeys();
  const marks = await Promise.all(keys.map(async (key) => [key, await redis.command("GET", key)]));
  await writeJson(
    path.join(path.dirname(file), "marks", path.basename(file)),
    Object.fromEntries(marks),
  );
}
console.log(`recorded ${objects.length} objects`);
