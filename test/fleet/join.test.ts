/**
 * `lockedcron fleet` with three real API servers. Two have an operator, and the third one only votes.
 * It also runs the commands of docs/fleet.md, and those for a fleet in docs/on-call.md.
 */
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { join as joinSpec } from "../../src/cli/commands/fleet/index.ts";
import { joinFleet } from "../../src/cli/commands/fleet/join.ts";
import { readCall } from "../../src/cli/framework/call.ts";
import type { Io } from "../../src/cli/framework/command.ts";
import { turnTaken } from "../../src/domain/fleet/turns.ts";
import { SILENT_MS } from "../../src/fleet/membership/roster.ts";
import { clusterNamed, signPrefix } from "../../src/fleet/names.ts";
import { connectFleet, type FleetConnection } from "../../src/operator/fleet.ts";
import { createMetrics } from "../../src/telemetry/index.ts";
import { call } from "../../tools/lab/call.ts";
import { startCluster, type ControlPlaneCluster } from "../../tools/cluster/cluster.ts";
import { joinKubeconfigs } from "../../tools/cluster/kubeconfig.ts";
import { crdServed } from "../../tools/lab/fixture.ts";
import { blocksOf, manifestOf } from "../../tools/docs/blocks.ts";
import { openShell, type Shell } from "../docs/shell.ts";
import { startReplica, type Replica } from "../../tools/lab/replica.ts";
import { until } from "../../tools/until.ts";
import { deletedInHolder, podQuota, sharedMutex } from "./installed/ordinary.ts";
import { replaceCluster } from "./installed/replace.ts";
import { openSites, type Sites } from "./installed/sites.ts";

const NAMES = ["eu-1", "us-1", "small"] as const;
const VOTES = ["eu-1", "us-1", "witness=small"];
const SYSTEM = "lockedcron-system";
const REGISTER = "job.team.report";
const FLEET = "docs/fleet.md";
const ON_CALL = "docs/on-call.md";

let clusters: ControlPlaneCluster[] = [];
/** With all three as contexts. */
let kubeconfig: string;
const members: FleetConnection[] = [];
const replicas: Replica[] = [];
/** Of a reader whose current context is eu-1. */
let shell: Shell;
let hasFailed = false;

beforeAll(async () => {
  clusters = await Promise.all(NAMES.map(() => startCluster({ mode: "control-plane" })));
  const all = NAMES.map((name, i) => ({ name, kubeconfig: clusters[i]!.adminKubeconfig }));
  kubeconfig = await fileWith("all", joinKubeconfigs(all));
  const asInPages = [...all.slice(0, 2), { ...all[2]!, name: "witness" }];
  const contexts = await fileWith("reader", joinKubeconfigs(asInPages));
  const plain = await openShell(clusters[0]!);
  shell = (commands) => plain(`export KUBECONFIG=${contexts}\n${commands}`);
  const install = commandsIn("docs/install.md", "helm upgrade --install");
  await Promise.all(
    NAMES.slice(0, 2).map((name) => shell(`export HELM_KUBECONTEXT=${name}\n${install}`)),
  );
});
// Each test goes on from the one before. After a failure the next ones would wait in vain, and look like a hang.
beforeEach(({ skip, onTestFailed }) => {
  skip(hasFailed, "an earlier test has failed");
  onTestFailed(() => void (hasFailed = true));
});
afterAll(async () => {
  await Promise.all(replicas.map((replica) => replica.kill()));
  for (const member of members) await member[Symbol.asyncDispose]();
  await Promise.all(clusters.map((cluster) => cluster.stop()));
});

async function fileWith(name: string, text: string): Promise<string> {
  const file = path.join(clusters[0]!.dir, `${name}.kubeconfig`);
  await writeFile(file, text, { mode: 0o600 });
  return file;
}

/** The first block of the page that has these words. */
function commandsIn(page: string, words: string): string {
  const block = blocksOf(page).find(({ text }) => text.includes(words));
  if (block === undefined) throw new Error(`${page} has no block with: ${words}`);
  return block.text;
}

const linesIn = (page: string, words: string): string[] =>
  commandsIn(page, words).trim().split("\n");

const fleet = (...argv: string[]) =>
  call(["fleet", ...argv, "--kubeconfig", kubeconfig], "", Date.now);

interface Stored {
  data: Record<string, string>;
}

const read = async (cluster: number, what: string): Promise<Stored> =>
  JSON.parse(await clusters[cluster]!.kubectl(["get", "-o", "json", ...what.split(" ")]));

const votesOf = (cluster: number) => read(cluster, "-n lockedcron-fleet configmap members");

/** As a pod of the operator finds it. */
async function votesFile(cluster: number): Promise<string> {
  const { data } = await read(cluster, `-n ${SYSTEM} secret lockedcron-fleet`);
  const votes = Buffer.from(data["kubeconfig"] ?? "", "base64").toString();
  return fileWith(`votes-${cluster}`, votes);
}

async function checkOf(cluster: number) {
  const settings = [
    "--lock-backend=kubernetes",
    `--kubeconfig=${clusters[cluster]!.kubeconfigPath}`,
    `--fleet-cluster=${NAMES[cluster]!}`,
    `--fleet-votes=${await votesFile(cluster)}`,
  ];
  return call(["check", ...settings], "", Date.now);
}

/** What an operator with the Secret of its cluster does. */
async function startMember(
  cluster: number,
  name: string = NAMES[cluster]!,
): Promise<FleetConnection> {
  const nothing = (): void => undefined;
  const config = { fleetCluster: name, fleetVotes: await votesFile(cluster), watchNamespaces: [] };
  const member = connectFleet(config, {
    clusterId: `${cluster}`,
    process: `${cluster}/0`,
    specs: () => undefined,
    log: { error: nothing, warn: nothing, info: nothing, debug: nothing },
    metrics: createMetrics({ processMetrics: false }),
  })!;
  members.push(member);
  member.attach({
    canAct: async () => true,
    isHere: async () => true,
    changed: nothing,
    allChanged: nothing,
  });
  return member;
}

/** As if the cluster had been silent for long enough. ORDER: while no member runs, which would take this for a restore. */
async function ageSigns(cluster: string): Promise<void> {
  const aging = clusters.map(async ({ kubectl }, i) => {
    const signs = Object.entries((await votesOf(i)).data)
      .filter(([field]) => field.startsWith(signPrefix(cluster)))
      .map(([field, sign]) => [field, `${Number(sign) - SILENT_MS}`]);
    const patch = JSON.stringify({ data: Object.fromEntries(signs) });
    await kubectl(["patch", "-n", "lockedcron-fleet", "configmap/members", "--patch", patch]);
  });
  await Promise.all(aging);
}

/** These clusters have no nodes. So a process stands for the pod, with the name that its Deployment gives to the cluster. */
async function startOperator(index: number): Promise<void> {
  const { kubectl, kubeconfigPath } = clusters[index]!;
  const deployment = await kubectl(["get", "deployment/lockedcron", "-n", SYSTEM, "-o", "yaml"]);
  const name = /--fleet-cluster=\S+/.exec(deployment)?.[0] ?? "";
  expect(name).toBe(`--fleet-cluster=${NAMES[index]!}`);
  const flags = [name, `--fleet-votes=${await votesFile(index)}`, `--cluster-id=${index}`];
  const replica = await startReplica({
    name: `join-${index}`,
    kubeconfig: kubeconfigPath,
    redis: [],
    flags,
  });
  replicas[index] = replica;
  await replica.ready();
}

/** `lockedcron fleet join` without the wait for replicas. */
async function joinAtOnce(): Promise<string> {
  const { call } = readCall(joinSpec, [...VOTES, "--kubeconfig", kubeconfig]);
  let out = "";
  const io = {
    now: Date.now,
    error: () => undefined,
    out(text: string) {
      out += text;
      return Promise.resolve(true);
    },
  };
  expect(await joinFleet(call, io as unknown as Io, 0)).toBe(0);
  return out;
}

it("join makes a fleet, and prints the Helm commands that the page has", async () => {
  const printed = await shell(commandsIn(FLEET, "fleet join"));
  const upgrades = linesIn(FLEET, "helm upgrade");
  expect(printed.match(/helm upgrade .*/g)).toEqual(upgrades);
  await Promise.all(upgrades.map(shell));
});

it("a second join changes nothing, also when a context has another name than its vote", async () => {
  const first = await fleet("join", ...VOTES);
  expect(first).toMatchObject({ code: 0, error: expect.stringContaining("cannot reach") });
  expect(first.out).toContain(
    `--kube-context us-1 --namespace ${SYSTEM} --reset-then-reuse-values --set fleet.cluster=us-1\n`,
  );
  expect(first.out).toContain(`(witness has no namespace ${SYSTEM}, so it only votes)`);
  const before = await Promise.all([0, 1, 2].map(votesOf));
  for (const { data } of before) expect(data["votes"]).toBe("eu-1,us-1,witness");
  expect(await fleet("join", ...VOTES)).toEqual(first);
  const after = await Promise.all([0, 1, 2].map(votesOf));
  expect(after.map(({ data }) => data)).toEqual(before.map(({ data }) => data));
});

it("one cluster cannot have two votes", async () => {
  const { code, error } = await fleet("join", "eu-1", "us-1", "other=eu-1");
  expect(code).toBe(1);
  expect(error).toContain("eu-1 and other are the same cluster");
});

it("status shows the clusters that live, and a drained one", async () => {
  const eu = await startMember(0);
  const { cluster } = eu.sightOf("team/report").clusters;
  await startMember(1);
  await until("eu-1 has the turn", async () => {
    const state = await eu
      .change("team/report", (old) => turnTaken(old, 1, cluster, () => false))
      .catch(() => undefined);
    return state?.holder === cluster;
  });
  const live = await until(
    "both live",
    () => fleet("status"),
    ({ out }) => /^eu-1 +live .*^us-1 +live /ms.test(out),
  );
  expect(live.code).toBe(0);
  expect((await checkOf(0)).out).toContain("ok    fleet: 3 voters count\n");
  expect((await fleet("drain", "us-2")).error).toContain("It has eu-1, us-1");
  expect(await fleet("drain", "us-1")).toMatchObject({ code: 0, error: "" });
  expect((await fleet("status")).out).toMatch(/^us-1 +live, drained /m);
  expect((await fleet("drain", "us-1")).out).toBe("us-1 is drained already.\n");
  expect(await fleet("undrain", "us-1")).toMatchObject({
    code: 0,
    out: "us-1 gets new runs again.\n",
  });
  expect(await fleet("undrain", "us-1")).toMatchObject({ code: 0, out: "us-1 is not drained.\n" });
  expect((await fleet("status")).out).toMatch(/^us-1 +live /m);
});

it("without the right to watch, status asks for a join, which gives it and stops nothing", async () => {
  const verbs = ["get", "list", "create", "update", "patch", "delete"];
  const patch = JSON.stringify([{ op: "replace", path: "/rules/0/verbs", value: verbs }]);
  const role = ["role/lockedcron-fleet", "-n", "lockedcron-fleet"];
  await clusters[2]!.kubectl(["patch", ...role, "--type=json", "--patch", patch]);
  const old = await until(
    "the warning",
    () => fleet("status"),
    ({ error }) => error.includes("Warning: voter witness: the operators may not watch it"),
  );
  expect(old.code).toBe(0);
  expect((await checkOf(0)).out).toContain("ok    fleet: 3 voters count\n");
  const { number } = (await votesOf(2)).data;
  expect((await fleet("join", ...VOTES)).out).not.toMatch(/starts no runs|Restart/);
  expect((await votesOf(2)).data["number"]).toBe(number);
  await until("no warning", async () => (await fleet("status")).error === "");
});

it("check and status name two clusters with the same name", async () => {
  await startMember(1, "eu-1");
  const twin = "another cluster has the same name. Change fleet.cluster in one of them";
  const { out } = await until(
    "the second one",
    () => fleet("status"),
    (said) => said.out.includes(twin),
  );
  expect(out).toMatch(/^eu-1 +live .*\n^eu-1 +live /m);
  expect((await checkOf(0)).error).toContain(`FAIL  fleet: eu-1: ${twin}`);
  await members.pop()?.[Symbol.asyncDispose]();
});

it("a vote that has lost everything gets the registers again", async () => {
  const before = await read(0, `-n lockedcron-fleet configmap ${REGISTER}`);
  await clusters[2]!.kubectl(["delete", "namespace", "lockedcron-fleet"]);
  const lost = await fleet("status");
  expect(lost.code).toBe(1);
  expect(lost.out).toMatch(/^witness .* lockedcron fleet join$/m);
  expect(await joinAtOnce()).toContain("Copied registers: 1.");
  const after = await read(2, `-n lockedcron-fleet configmap ${REGISTER}`);
  expect(JSON.parse(after.data["cell"]!).value).toEqual(JSON.parse(before.data["cell"]!).value);
  expect((await votesOf(2)).data["votes"]).toBe("eu-1,us-1,witness");
  // The credentials for the vote are new.
  for (const member of members.splice(0)) await member[Symbol.asyncDispose]();
  await ageSigns(clusterNamed("eu-1", "1"));
  await Promise.all([0, 1].map(startOperator));
  await until("all is well", async () => (await fleet("status")).code === 0);
});

it("the commands of the page show where a job ran", async () => {
  const often = commandsIn(FLEET, "fleet: {}").replace("0 2 * * *", "*/5 * * * * *");
  const stdin = JSON.stringify(manifestOf(parse(often)));
  for (const cluster of clusters.slice(0, 2)) {
    await crdServed(cluster);
    await cluster.kubectl(["apply", "--filename", "-"], { stdin });
  }
  const [get = "", status = ""] = linesIn(FLEET, "kubectl get lcj");
  // Either may get the run. It never ends here, and until its end only its own cluster knows where it is.
  await until("a cluster names itself", async () => {
    for (const name of NAMES.slice(0, 2)) {
      const table = await shell(`${get} --context ${name}`);
      if (new RegExp(`^report .* ${name} *$`, "m").test(table)) return true;
    }
    return false;
  });
  const printed = await until("all is well", () => shell(status).catch(() => ""));
  expect(printed).toMatch(/^eu-1 +live .*^us-1 +live /ms);
});

it("the commands of the pages drain a cluster, and join again", async () => {
  expect(await shell(commandsIn(FLEET, "fleet undrain"))).toMatch(/no new runs.*new runs again/s);
  const join = commandsIn(ON_CALL, "fleet join").replace("as-1", "witness");
  expect(await shell(join)).toContain("eu-1, us-1, witness");
  expect(await shell(commandsIn(ON_CALL, "--lost"))).toContain("take over its runs");
  expect((await fleet("undrain", "us-1")).code).toBe(0);
});

it("the order for a lost cluster works without it, and says which vote has not got it", async () => {
  await Promise.all([replicas[0]!.kill(), clusters[0]!.apiServer.kill()]);
  await expect(shell(commandsIn(FLEET, "--lost"))).rejects.toMatchObject({
    code: 1,
    stdout: expect.stringContaining("eu-1 gets no new runs."),
    stderr: expect.stringMatching(
      /^No answer from eu-1 .* Repeat the command when all voters answer\.$/m,
    ),
  });
});

it("the commands for people on call name the silent vote", async () => {
  await shell("kubectl config use-context us-1");
  const [status = "", logs = ""] = linesIn(ON_CALL, "VoteSilent");
  await expect(shell(status)).rejects.toMatchObject({
    stdout: expect.stringMatching(/^eu-1 .*answer/m),
  });
  // Its pods have no node, and so no log. The line of the process takes its place.
  const line = await replicas[1]!.line(
    "eu-1 is silent",
    (one) => one.level === "warn" && one["vote"] === "eu-1",
  );
  const log = await fileWith("log", JSON.stringify(line));
  expect(await shell(`kubectl() { command kubectl "$@" && cat ${log}; }\n${logs}`)).toContain(
    "eu-1",
  );
});

// They are here because control planes cost much time.
describe("after eu-1 has returned", () => {
  let sites: Sites;

  beforeAll(async () => {
    if (hasFailed) return;
    const [eu, us, witness] = clusters as [ControlPlaneCluster, ...ControlPlaneCluster[]];
    await Promise.all([
      startCluster({ mode: "control-plane" }).then((green) => clusters.push(green)),
      eu.apiServer.start(),
      replicas[1]!.stop(),
    ]);
    sites = await openSites({ "eu-1": eu, "us-1": us!, witness: witness!, "eu-2": clusters[3]! });
    await sites.shell("lockedcron fleet undrain eu-1");
    for (const site of sites.all.slice(0, 2)) await site.kubectl("delete lcj report");
    await Promise.all(sites.all.map((site) => site.rollOut()));
  });
  afterAll(() => sites?.[Symbol.asyncDispose]());

  it.concurrent("a job that is deleted during its run goes on elsewhere when its pod has ended", async () => {
    expect(await deletedInHolder(sites)).toEqual([]);
  });

  it.concurrent("a mutex excludes the runs of another cluster", async () => {
    expect(await sharedMutex(sites)).toEqual([]);
  });

  it.concurrent("a run that gets no pod because of a quota moves to the next cluster", async () => {
    expect(await podQuota(sites)).toEqual([]);
  });

  it("the commands of the page replace a cluster", async () => {
    expect(await replaceCluster(sites, { leaps: true })).toEqual([]);
  });
});
