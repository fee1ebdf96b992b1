/** The cluster to install in. kubectl and helm reach it only through here, so each call names its context. */
import { ClusterError, codeOf, UsageError } from "../cluster/errors.ts";
import { run } from "../cluster/run.ts";
import { PLATFORMS, type Settings } from "./settings.ts";
import { commandOf, failWith, redact } from "./texts.ts";

export interface Target {
  readonly context: string;
  readonly server: string;
  readonly namespace: string;
  kubectl(...args: string[]): Promise<string>;
  helm(...args: string[]): Promise<string>;
  /** The same call as text, for the person to run. */
  command(program: "kubectl" | "helm", ...args: string[]): string;
}

/** With these variables, Helm would talk to another server than that of the context, or print the values. */
const HELM_ENV = {
  HELM_KUBEAPISERVER: "",
  HELM_KUBECAFILE: "",
  HELM_KUBETOKEN: "",
  HELM_DEBUG: "false",
};

function versionOf(program: string, args: string[], where: string): Promise<string> {
  return run(program, args).catch((error: unknown) => {
    if (codeOf(error) !== "ENOENT") {
      return failWith(`${program} does not work:`, `Install it again: ${where}`)(error);
    }
    throw new ClusterError(`${program} is not in your PATH. Install it: ${where}`);
  });
}

/** Neither call asks a cluster. */
export async function checkClients(): Promise<void> {
  await versionOf("kubectl", ["version", "--client"], "https://kubernetes.io/docs/tasks/tools/");
  const where = "https://helm.sh/docs/intro/install/";
  const version = (await versionOf("helm", ["version", "--short"], where)).trim();
  const [, major = 0, minor = 0] = /(\d+)\.(\d+)/.exec(version)?.map(Number) ?? [];
  // --reset-then-reuse-values came with 3.14.
  if (major < 3 || (major === 3 && minor < 14)) {
    throw new ClusterError(`helm is ${version}. Install 3.14 or newer: ${where}`);
  }
}

interface Kubeconfig {
  readonly "current-context"?: string;
  readonly contexts?: readonly { name: string; context: { cluster: string } }[] | null;
  readonly clusters?: readonly { name: string; cluster: { server?: string } }[] | null;
}

/** Reads the kubeconfig, and does not ask the cluster yet. */
export async function targetOf({ context: named, namespace }: Settings): Promise<Target> {
  const text = await run("kubectl", ["config", "view", "--output=json"]).catch(
    failWith("kubectl cannot read your kubeconfig:", "Correct it, or set KUBECONFIG to another."),
  );
  const config = JSON.parse(text) as Kubeconfig;
  const contexts = config.contexts ?? [];
  const context = named ?? config["current-context"] ?? "";
  const found = contexts.find(({ name }) => name === context);
  if (found === undefined) {
    const what =
      named === undefined
        ? "kubectl has no current context."
        : `CONTEXT=${named}: kubectl has no such context.`;
    const advice =
      contexts.length === 0
        ? "Set KUBECONFIG to the kubeconfig of your cluster."
        : `Write CONTEXT= and one of these: ${contexts.map(({ name }) => name).join(", ")}`;
    throw new UsageError(`${what} ${advice}`);
  }
  const cluster = config.clusters?.find(({ name }) => name === found.context.cluster)?.cluster;
  if (!cluster?.server) {
    throw new UsageError(
      `The context ${context} has no server. Correct your kubeconfig, or name another with CONTEXT=.`,
    );
  }
  const pins = {
    kubectl: [`--context=${context}`, `--namespace=${namespace}`],
    helm: [`--kube-context=${context}`, `--namespace=${namespace}`],
  };
  return {
    context,
    server: redact(cluster.server),
    namespace,
    kubectl: (...args) => run("kubectl", [...pins.kubectl, "--request-timeout=30s", ...args]),
    helm: (...args) => run("helm", [...args, ...pins.helm], { env: HELM_ENV }),
    command: (program, ...args) => commandOf(program, ...pins[program], ...args),
  };
}

export async function checkReachable(target: Target): Promise<void> {
  await target
    .kubectl("get", "--raw=/version")
    .catch(
      failWith(
        `kubectl cannot reach the cluster of the context ${target.context}, at ${target.server}:`,
        `Check your network and your login with: ${target.command("kubectl", "version")}\nOr name another cluster with CONTEXT=.`,
      ),
    );
}

/** Of the nodes that run Linux. */
export async function platformsOf(target: Target): Promise<string[]> {
  const byHand = "Name the processors yourself, such as PLATFORMS=linux/amd64";
  const info = ".status.nodeInfo";
  const line = `{.metadata.name} {${info}.operatingSystem}/{${info}.architecture}{"\\n"}`;
  const text = await target
    .kubectl("get", "nodes", `--output=jsonpath={range .items[*]}${line}{end}`)
    .catch(failWith(`kubectl cannot list the nodes of the context ${target.context}:`, byHand));
  const nodes = [...text.matchAll(/^(\S+) (linux\/\S+)$/gm)].map(([, name, platform = ""]) => ({
    name,
    platform,
  }));
  if (nodes.length === 0) {
    throw new ClusterError(`The context ${target.context} has no node with Linux. ${byHand}`);
  }
  const platforms = [...new Set(nodes.map(({ platform }) => platform))].toSorted();
  const odd = nodes.find(({ platform }) => !PLATFORMS.includes(platform));
  if (odd === undefined) return platforms;
  const usable = platforms.find((platform) => PLATFORMS.includes(platform));
  const advice =
    usable === undefined
      ? "Add a node with one of these processors."
      : `To use other nodes, write PLATFORMS=${usable}. In your VALUES file, set nodeSelector and redis.nodeSelector to { kubernetes.io/arch: ${usable.replace("linux/", "")} }.`;
  throw new ClusterError(
    `The node ${odd.name} is ${odd.platform}. The base image exists only for ${PLATFORMS.join(", ")}.\n${advice}`,
  );
}
