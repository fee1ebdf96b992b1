/** The real controller and repo server of Argo CD as processes, and one Application from a local git repository. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stringify } from "yaml";
import { createReflector, type KubeObject } from "../../src/kube/index.ts";
import { resourceType } from "../../src/kube/resources.ts";
import { freePort, spawnGuarded, startRedis } from "../../tools/redis/server.ts";
import { until } from "../../tools/until.ts";
import type { Site } from "./site.ts";

const API = "argoproj.io/v1alpha1";
const NAME = "shop";

interface Application extends KubeObject {
  status?: {
    health?: { status?: string };
    sync?: { status?: string; revision?: string };
    operationState?: { phase?: string; retryCount?: number };
  };
}

const applications = resourceType<Application>(API, "Application", "applications");

/** Argo CD needs no schema, and its package has no manifests. */
const definitionOf = (kind: string) => ({
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: `${kind.toLowerCase()}s.argoproj.io` },
  spec: {
    group: "argoproj.io",
    scope: "Namespaced",
    names: { kind, plural: `${kind.toLowerCase()}s` },
    versions: [
      {
        name: "v1alpha1",
        served: true,
        storage: true,
        schema: {
          openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
        },
      },
    ],
  },
});

async function configure(site: Site): Promise<void> {
  for (const kind of ["Application", "AppProject"])
    await site.kubectl("apply -f -", definitionOf(kind));
  await until("the API server knows both kinds", () =>
    site.kubectl("get applications,appprojects").then(
      () => true,
      () => false,
    ),
  );
  const named = (name: string) => ({ name, labels: { "app.kubernetes.io/part-of": "argocd" } });
  const anywhere = { sourceRepos: ["*"], destinations: [{ server: "*", namespace: "*" }] };
  await site.create(
    { apiVersion: "v1", kind: "ConfigMap", metadata: named("argocd-cm") },
    {
      apiVersion: "v1",
      kind: "Secret",
      metadata: named("argocd-secret"),
      stringData: { "server.secretkey": "test" },
    },
    { apiVersion: API, kind: "AppProject", metadata: { name: "default" }, spec: anywhere },
  );
}

async function startProcesses(
  site: Site,
  program: string,
  dir: string,
  stack: AsyncDisposableStack,
) {
  const [redis, port] = [await startRedis(), await freePort()];
  stack.defer(() => redis.stop());
  const settings = {
    HOME: dir,
    TMPDIR: dir,
    KUBECONFIG: site.kubeconfig,
    ARGOCD_FAKE_IN_CLUSTER: "true",
    ARGOCD_GPG_ENABLED: "false",
    ARGOCD_ASK_PASS_SOCK: join(dir, "ask"),
    ARGOCD_PLUGINSOCKFILEPATH: join(dir, "none"),
    ARGOCD_TLS_DATA_PATH: join(dir, "none"),
    ARGOCD_SSH_DATA_PATH: join(dir, "none"),
  };
  mkdirSync(join(dir, "none"));
  const parts = {
    "repo-server": [
      "--address=127.0.0.1",
      `--port=${port}`,
      "--metrics-address=127.0.0.1",
      "--disable-tls",
    ],
    "application-controller": [
      `--namespace=${site.namespace}`,
      `--repo-server=127.0.0.1:${port}`,
      "--repo-server-plaintext",
    ],
  };
  for (const [part, flags] of Object.entries(parts)) {
    const env = Object.entries({ ...settings, ARGOCD_BINARY_NAME: `argocd-${part}` });
    const common = [
      `--redis=127.0.0.1:${redis.port}`,
      `--metrics-port=${await freePort()}`,
      "--loglevel=error",
    ];
    const { guard } = await spawnGuarded([
      "env",
      ...env.map((pair) => pair.join("=")),
      program,
      ...common,
      ...flags,
    ]);
    stack.defer(() => void guard.stdin?.end());
  }
}

export async function openArgoCd(site: Site, program: string) {
  const { client, namespace } = site;
  await using stack = new AsyncDisposableStack();
  const dir = mkdtempSync(join(tmpdir(), "argo-"));
  stack.defer(() => rmSync(dir, { recursive: true, force: true }));
  await configure(site);
  await startProcesses(site, program, dir, stack);

  const repository = join(dir, "git");
  const env = {
    PATH: process.env["PATH"],
    EMAIL: "test@example.com",
    GIT_AUTHOR_NAME: "test",
    GIT_COMMITTER_NAME: "test",
  };
  const git = (...args: string[]) =>
    execFileSync("git", args, { cwd: repository, env, encoding: "utf8" });
  mkdirSync(repository);
  git("init", "--quiet", "--initial-branch=main");
  const commit = (objects: object[]): string => {
    writeFileSync(
      join(repository, "all.yaml"),
      objects.map((one) => `---\n${stringify(one)}`).join(""),
    );
    git("add", "all.yaml");
    git("commit", "--quiet", "--allow-empty", "--message=deploy");
    return git("rev-parse", "HEAD").trim();
  };
  commit([]);
  await site.create({
    apiVersion: API,
    kind: "Application",
    metadata: { name: NAME, finalizers: ["resources-finalizer.argocd.argoproj.io"] },
    spec: {
      project: "default",
      source: { repoURL: `file://${repository}`, path: ".", targetRevision: "main" },
      destination: { server: "https://kubernetes.default.svc", namespace },
      syncPolicy: { automated: { prune: true, selfHeal: true } },
    },
  });

  let synced = "";
  const healths = new Set<string | undefined>();
  const syncStates = new Set<string | undefined>();
  function changed({ status }: Application): void {
    healths.add(status?.health?.status);
    if (status?.sync?.revision === synced) syncStates.add(status?.sync?.status);
  }
  const watch = stack.use(createReflector({ client, type: applications, namespace, changed }));
  watch.start();
  const parts = stack.move();
  return {
    /** Each health that the Application has had. */
    healths,
    /** Each sync status that it has had with the commit of a deploy, after that deploy. */
    syncStates,
    /** Commits, and waits until Argo CD has synced all waves. @returns how often it had to try again */
    async deploy(...objects: object[]): Promise<number> {
      const revision = commit(objects);
      const { operationState } = await until("Argo CD has synced", async () => {
        const { status = {} } = await client.get(applications, { namespace, name: NAME });
        const isNew = status.sync?.revision === revision;
        // As a webhook of the git server does.
        if (!isNew)
          await site.kubectl(
            `annotate --overwrite application ${NAME} argocd.argoproj.io/refresh=normal`,
          );
        return (
          isNew &&
          status.sync?.status === "Synced" &&
          status.operationState?.phase === "Succeeded" &&
          status
        );
      });
      await until("the watch has seen that", () => {
        const { sync } = watch.store.get(`${namespace}/${NAME}`)?.status ?? {};
        return sync?.revision === revision && sync.status === "Synced";
      });
      synced = revision;
      return operationState?.retryCount ?? 0;
    },
    remove: () => site.kubectl(`delete application ${NAME}`),
    [Symbol.asyncDispose]: () => parts.disposeAsync(),
  };
}
