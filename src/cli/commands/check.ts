/** `lockedcron check`: could an operator with these settings work from here? `helm test` runs it. */
import { randomUUID } from "node:crypto";
import { API_VERSION } from "../../api/names.ts";
import type { Config } from "../../config.ts";
import { isLive, namespacesOf, REPLICAS } from "../../domain/replicas/replica.ts";
import { resources } from "../../kube/kinds.ts";
import { jobs } from "../../kube/resources.ts";
import type { KubeClient } from "../../kube/index.ts";
import {
  leases,
  ledgers,
  listIn,
  lockedCronJobs,
  mutexes,
  withCluster,
  type Cluster,
} from "../cluster/cluster.ts";
import { ALERTS, METRICS, probeSelection } from "../cluster/prometheus.ts";
import { readCall } from "../framework/call.ts";
import { CLUSTER } from "../framework/flags.ts";
import {
  explain,
  type Call,
  type Flag,
  type CommandSpec,
  type ExitCode,
  type Io,
  applyCrds,
} from "../framework/command.ts";
import { withSettings, type View } from "../framework/settings-command.ts";
import { readSettings } from "../../kube/auth/files.ts";
import { kubectlIn } from "../../client/text/reader.ts";

export const check: CommandSpec = {
  example: "lockedcron check --redis redis://a:6379,redis://b:6379,redis://c:6379",
  details:
    "Takes and releases a lock in Redis, looks for all custom resources, and asks the API server to accept a Job without creating it. Then it looks for a running replica, which fails before the installation. Give it the settings that the operator has, as flags or as variables.\n\nWith --prometheus NAME, it checks instead that a Prometheus selects the chart's ServiceMonitor or PodMonitor and its PrometheusRule, which have that name. If none does, it names the missing labels. This form takes only --namespace, --context and --kubeconfig, and needs permission to list the Prometheus objects of all namespaces.",
  flags: "settings",
  run: (call, io) =>
    call.argv.some((word) => /^--prometheus(?:=|$)/.test(word))
      ? checkPrometheus(call, io)
      : withSettings("check", probeAll)(call, io),
};

const PROMETHEUS: Flag = { name: "prometheus", value: "NAME", help: "" };

/** It needs permissions that the operator lacks, and none of its settings. So `helm test` has a second pod for it. */
async function checkPrometheus({ argv }: Call, io: Io): Promise<ExitCode> {
  const { call, problems } = readCall({ flags: [PROMETHEUS, ...CLUSTER] }, argv);
  if (problems.length === 0) return await withCluster(probePrometheus)(call, io);
  io.error(`lockedcron check: ${problems.join(" ")}\n`);
  return 2;
}

async function probePrometheus(cluster: Cluster, { values }: Call, io: Io): Promise<ExitCode> {
  const named = { ...cluster, name: values.prometheus ?? "" };
  const results = [
    await report(io, "metrics", () => probeSelection(named, METRICS)),
    await report(io, "alerts", () => probeSelection(named, ALERTS)),
  ];
  return results.includes(false) ? 1 : 0;
}

async function probeAll({ config, client, backend }: View, io: Io): Promise<ExitCode> {
  const { namespace, watchNamespaces: watched } = config;
  const results = [
    await report(io, "lock", () => sayingSo(io, backend.test())),
    await report(io, "crd", () => probeCrd(client, watched[0])),
  ];
  for (const each of watched.length === 0 ? [namespace] : watched) {
    results.push(await report(io, "job", () => probeJob(client, each)));
  }
  const { fleetVotes } = config;
  if (fleetVotes !== undefined) {
    results.push(await report(io, "fleet", () => probeFleet(fleetVotes, io.now())));
  }
  results.push(await report(io, "replicas", () => probeReplicas(client, config, io.now())));
  return results.includes(false) ? 1 : 0;
}

/** Prints one line. @returns whether the probe succeeded */
async function report(io: Io, name: string, probe: () => Promise<string>): Promise<boolean> {
  try {
    await io.out(`ok    ${name}: ${await probe()}\n`);
    return true;
  } catch (error) {
    io.error(`FAIL  ${name}: ${explain(error)}\n`);
    return false;
  }
}

/** Redis nodes that have just started get 30 seconds. */
async function sayingSo(io: Io, test: Promise<string>): Promise<string> {
  const patient = setTimeout(() => io.error("…     lock: not yet, trying for 30 s\n"), 3_000);
  try {
    return await test;
  } finally {
    clearTimeout(patient);
  }
}

async function probeCrd(client: KubeClient, namespace: string | undefined): Promise<string> {
  const place = namespace === undefined ? "" : `/namespaces/${namespace}`;
  // Discovery needs no right, and the operator may work without rights for Histories and Takeovers.
  const served = (await client.raw({ method: "GET", path: `/apis/${API_VERSION}` })) as {
    resources?: { name: string }[];
  };
  const all = Object.values(resources).filter(({ apiVersion }) => apiVersion === API_VERSION);
  const missing = all.filter(
    ({ plural }) => !served.resources?.some(({ name }) => name === plural),
  );
  if (missing.length > 0) {
    const names = missing.map(({ plural }) => plural).join(", ");
    throw new Error(
      `the cluster lacks the custom resources ${names}. Upgrade the chart, or run: ${applyCrds()}`,
    );
  }
  const plurals = [lockedCronJobs, ledgers, mutexes].map(({ plural }) => plural);
  for (const plural of plurals) {
    const path = `/apis/${API_VERSION}${place}/${plural}`;
    await client.raw({ method: "GET", path, query: { limit: "1" } });
  }
  return `all ${all.length} are installed; ${plurals.join(", ")} can be listed`;
}

async function probeFleet(file: string, now: number): Promise<string> {
  const { reportOn } = await import("./fleet/ask.ts");
  const { ANSWER_MS, openVotes } = await import("./fleet/votes.ts");
  await using stack = new AsyncDisposableStack();
  // Like the operator, without the proxy of the environment.
  const open = openVotes(readSettings(file).toString(), ANSWER_MS, {}).map((vote) =>
    stack.use(vote),
  );
  const { votes, clusters } = await reportOn(open, now);
  // That another cluster is lost is no fault of this one.
  const live = clusters.filter(({ state }) => state === "live");
  const problems = [...votes, ...live].filter(({ problem }) => problem !== undefined);
  if (problems.length === 0) return `${votes.length} voters count`;
  throw new Error(problems.map(({ name, problem }) => `${name}: ${problem}`).join("; "));
}

/** All else may be right, and still no run starts. */
async function probeReplicas(
  client: KubeClient,
  { namespace, watchNamespaces }: Config,
  now: number,
): Promise<string> {
  const members = await listIn(client, leases, [namespace], REPLICAS);
  // Another installation may have its replicas in the same namespace.
  const own = watchNamespaces.join();
  const live = members.filter((lease) => isLive(lease, now) && namespacesOf(lease).join() === own);
  if (live.length > 0) return `${live.length} active`;
  throw new Error(`none is active, so no run starts. See: ${kubectlIn(namespace, "get", "pods")}`);
}

async function probeJob(client: KubeClient, namespace: string): Promise<string> {
  const name = `lockedcron-check-${randomUUID().slice(0, 8)}`;
  const container = {
    name: "check",
    image: "lockedcron-check",
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
  };
  const pod = {
    restartPolicy: "Never",
    securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } },
    containers: [container],
  };
  const job = {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name, namespace },
    spec: { template: { spec: pod } },
  };
  await client.create(jobs, job, { dryRun: true, fieldValidation: "Strict" });
  return `a Job can be created in ${namespace}`;
}
