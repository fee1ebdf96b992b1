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
import { undefinedIfGone } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { startCluster } from "../../tools/cluster/cluster.ts";
import { joinKubeconfigs } from "../../tools/cluster/kubeconfig.ts";
import { clientOf, lockedCronJobs } from "../../tools/lab/fixture.ts";
import { FAULTS_VARIABLE } from "../../tools/lab/faults.ts";
import { startRedis } from "../../tools/redis/server.ts";
import { startKubelet } from "../ui/kubelet.ts";
import { until } from "../../tools/until.ts";
import { IN_DOUBT, manifestOf, NAMESPACE, NODE, SCENES, type Stage } from "./scenes.ts";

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

await using cluster = await startCluster({ mode: "control-plane" });
await using client = clientOf(cluster.adminKubeconfig);
await using kubelet = await startKubelet(cluster, client, NODE);
const redis = await startRedis();
await using _redis = { [Symbol.asyncDispose]: () => redis.stop() };
const kubectl = (words: string): Promise<string> => cluster.kubectl(words.split(" "));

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

async function failPod(name: string): Promise<void> {
  const own = { namespace: NAMESPACE, labelSelector: `lockedcron.io/name=${name}` };
  const pod = await until("a pod", async () => (await client.list(resources.pods, own)).items[0]);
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
  return {
    create: async (...parts) =>
      void (await client.create(lockedCronJobs, manifestOf(name, ...parts))),
    async takeOver(schedule, more) {
      const { metadata, spec, ...type } = manifestOf(name);
      const own = { schedule, concurrencyPolicy: "Forbid", jobTemplate: spec.jobTemplate };
      await client.create(resources.cronJobs, { metadata, spec: own } as CronJob);
      await client.create(lockedCronJobs, {
        ...type,
        metadata,
        spec: { cronJobRef: { name, ...more } },
      });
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
        (seen) => seen.includes(text),
      );
    },
    failPod: () => failPod(name),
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
await sleep(REPORTS_MS);
await stageOf("often").ledgerHas(claimsAhead ? '"ahead"' : '"runs":[]');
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
  const keys = ((await redis.command("KEYS", "*:mark:*")) as string[]).toSorted();
  const marks = await Promise.all(keys.map(async (key) => [key, await redis.command("GET", key)]));
  await writeJson(
    path.join(path.dirname(file), "marks", path.basename(file)),
    Object.fromEntries(marks),
  );
}
console.log(`recorded ${objects.length} objects`);
