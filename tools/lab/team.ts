/** The chart's roles, policies and UI on a control plane. Processes stand for the pods, with their arguments and their account. */
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { parseAllDocuments } from "yaml";
import { openHelm, render } from "../chart/helm.ts";
import type { Cluster } from "../cluster/cluster.ts";
import type { Manifest } from "./fixture.ts";
import { startLoadBalancer, type Backend, type LoadBalancer } from "./load-balancer.ts";
import { CLIENT, startProvider, type OidcOptions } from "./oidc.ts";
import { commandLineProgram } from "./replica.ts";

/**
 * Creates the roles for people, their policies, and the UI's account. Suites share the cluster, so the policies hold in one namespace.
 * @param name of that namespace, which must exist, and of the chart's objects
 * @returns all that the chart renders
 */
export async function applyRoles(
  cluster: Cluster,
  name: string,
  values: object = {},
): Promise<Manifest[]> {
  const all = { fullnameOverride: name, crds: { install: false }, ...values };
  const text = await render(await openHelm(), all, [`--namespace=${name}`]);
  const objects = parseAllDocuments(text).flatMap((one) => (one.toJS() as Manifest | null) ?? []);
  const items = objects.filter(
    ({ kind = "", metadata }) =>
      /Role|Policy|Account/.test(kind) &&
      /-(operate|requester|read|edit|ui)$/.test(metadata.name ?? ""),
  );
  const namespaceSelector = { matchLabels: { "kubernetes.io/metadata.name": name } };
  for (const { kind, spec, metadata } of items) {
    if (kind === "ValidatingAdmissionPolicyBinding") spec.matchResources = { namespaceSelector };
    // Nor may the built-in roles change.
    Object.assign(metadata, { labels: {} });
  }
  const stdin = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  await cluster.kubectl(["create", "-f", "-"], { stdin });
  return objects;
}

export interface UiReplica extends Backend, AsyncDisposable {
  readonly pid: number;
  readonly lines: readonly string[];
  /** @returns its exit code */
  stop(signal: NodeJS.Signals): Promise<number | null>;
}

export interface Team extends AsyncDisposable {
  /** With a path, and without a slash at its end. */
  readonly url: string;
  /** Has `config/ui.json`, `secrets/` and `kubeconfig`. */
  readonly dir: string;
  readonly balancer: LoadBalancer;
  /** It gets connections when it is among the balancer's backends. */
  startReplica(): Promise<UiReplica>;
}

/** @param ui values of the chart beside those of the login */
export async function openTeam(
  cluster: Cluster,
  name: string,
  ui: object,
  accounts: OidcOptions["accounts"],
): Promise<Team> {
  const stack = new AsyncDisposableStack();
  const balancer = stack.use(await startLoadBalancer(cluster));
  const url = `${balancer.origin}/ops/cron`;
  const { issuer } = stack.use(await startProvider({ accounts, url }));
  const login = { enabled: true, url, existingSecret: "ui", oidc: { issuer, clientId: CLIENT.id } };
  const objects = await applyRoles(cluster, name, { ui: { ...login, ...ui } });
  const own = (kind: string): (Manifest & { data?: Record<string, string> }) | undefined =>
    objects.find((one) => one.kind === kind && one.metadata.name === `${name}-ui`);

  const token = (await cluster.kubectl(["create", "token", `${name}-ui`, "-n", name])).trim();
  const kubeconfig = JSON.parse(cluster.adminKubeconfig) as { users: { user: object }[] };
  for (const one of kubeconfig.users) one.user = { token };
  const dir = join(cluster.dir, `${name}-ui`);
  const files = {
    "config/ui.json": own("ConfigMap")?.data?.["ui.json"] ?? "",
    "secrets/client-secret": `${CLIENT.secret}\n`,
    "secrets/cookie-secret": randomBytes(32).toString("hex"),
    kubeconfig: JSON.stringify(kubeconfig),
  };
  for (const [file, text] of Object.entries(files)) {
    await mkdir(join(dir, file, ".."), { recursive: true });
    await writeFile(join(dir, file), text);
  }
  const inPod: string[] = own("Deployment")?.spec.template.spec.containers[0].args ?? [];
  const args = inPod.map((arg) =>
    arg.replace("/app/dist/cli.js", commandLineProgram()).replace("/etc/lockedcron", dir),
  );
  return {
    url,
    dir,
    balancer,
    startReplica: async () =>
      stack.use(await startUiReplica([...args, `--kubeconfig=${dir}/kubeconfig`])),
    [Symbol.asyncDispose]: () => stack.disposeAsync(),
  };
}

async function startUiReplica(args: readonly string[]): Promise<UiReplica> {
  const host = "127.0.0.1";
  const child = spawn(process.execPath, [...args, `--address=${host}`, "--port=0"], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const ended = once(child, "exit") as Promise<[code: number | null]>;
  const lines: string[] = [];
  const output = createInterface(child.stdout).on("line", (line) => lines.push(line));
  await Promise.race([once(output, "line"), ended]);
  if (lines[0] === undefined) throw new Error("lockedcron ui-server has not started");
  const { port } = JSON.parse(lines[0]) as { port: number };
  async function stop(signal: NodeJS.Signals): Promise<number | null> {
    child.kill(signal);
    return (await ended)[0];
  }
  return {
    host,
    port,
    pid: child.pid ?? 0,
    lines,
    stop,
    [Symbol.asyncDispose]: async () => void (await stop("SIGKILL")),
  };
}
