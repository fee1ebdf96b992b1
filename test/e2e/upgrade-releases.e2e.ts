/**
 * From each release to this version, on a real node. Meanwhile runs are active, a mutex is held, and a
 * backlog waits. The verdict comes from the Jobs alone, because the releases keep their ledgers in different places.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { expect, test } from "vitest";
import { namespaces, undefinedIfGone } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { LOCAL_IMAGE } from "../../tools/package/addresses.ts";
import { CHART } from "../../tools/chart/helm.ts";
import { PLACEHOLDER_IMAGE } from "../../tools/chart/static.ts";
import { redisImageOf, standIn } from "../../tools/release/stand-ins.ts";
import { until } from "../../tools/until.ts";
import { LAST_RELEASE, OLDER_FORMAT } from "../lock/stored/source.ts";
import { openScene } from "../upgrade/scene.ts";
import { otherRelease, type Release } from "./releases.ts";
import { allReady, isReady, openSite, SYSTEM, WORK, type Site } from "./site.ts";

type Version = Pick<Release, "chart" | "tag">;
const TODAY: Version = { chart: CHART, tag: "e2e" };
const log = (line: string) => console.error(`[e2e] ${new Date().toISOString()} ${line}`);

function byHelm({ helm, cluster }: Site) {
  const run = (...args: string[]) =>
    helm([...args, "--namespace", SYSTEM], { kubeconfig: cluster.kubeconfigPath });
  return {
    install({ chart, tag }: Version) {
      const image = `--set=image.registry=localhost,image.tag=${tag}`;
      return run("upgrade", "--install", "lockedcron", chart, "--reset-then-reuse-values", image);
    },
    rollBack: (_to: Version) => run("rollback", "lockedcron"),
  };
}

function byKubectl({ cluster }: Site) {
  async function install({ chart, tag }: Version) {
    const dir = join(cluster.dir, "my-install");
    const kustomization = {
      resources: [relative(dir, join(chart, "../../deploy/install"))],
      images: [{ name: PLACEHOLDER_IMAGE.replace(":", "."), newName: LOCAL_IMAGE, newTag: tag }],
    };
    mkdirSync(dir, { recursive: true });
    writeFileSync(join(dir, "kustomization.yaml"), JSON.stringify(kustomization));
    // docs/install.md#install-without-helm: its template is immutable.
    const credentials = "--selector=app.kubernetes.io/component=credentials";
    await cluster.kubectl(["delete", "jobs", credentials, "--namespace", SYSTEM]);
    return cluster.kubectl(["apply", "-k", dir]);
  }
  return { install, rollBack: install };
}

/** The release is installed. Runs are active, a mutex is held, and a backlog waits. */
async function openUpgrade(release: string, by: typeof byHelm) {
  await using stack = new AsyncDisposableStack();
  const old = stack.use(await otherRelease(log, release));
  const oldRedis = await standIn("valkey", redisImageOf(old.chart));
  const site = stack.use(await openSite({ images: [old.image, oldRedis] }));
  const { install, rollBack } = by(site);
  const kubectl = (line: string) => site.cluster.kubectl([...line.split(" "), "-n", SYSTEM]);
  const rolledOut = async (what: string) => {
    await site.operatorReady();
    await allReady(site, "operator", 3);
    log(what);
  };
  await install(old);
  await rolledOut(`${release} is installed`);
  const scene = stack.use(await openScene(site.client, WORK));
  const held = stack.move();

  return {
    site,
    scene,
    kubectl,
    rolledOut,
    beginUpgrade: () => install(TODAY),
    beginRollback: () => rollBack(old),
    async upgrade() {
      await install(TODAY);
      await rolledOut("upgraded");
    },
    /** The old release starts nothing, and the next upgrade loses nothing. */
    async rollBackInVain() {
      await rollBack(old);
      await rolledOut("rolled back");
      await until("each LockedCronJob says why it stands, also the one that is new", async () => {
        const { items } = await site.client.list(resources.lockedCronJobs, { namespace: WORK });
        return items.every(({ status }) =>
          status?.conditions?.some((c) => c.type === "Ready" && c.reason === "LedgerUnreadable"),
        );
      });
      await install(TODAY);
      await rolledOut("upgraded again");
    },
    async removeNamespace() {
      log(`${scene.count()} Jobs`);
      await site.client.delete(namespaces, { name: WORK });
      await until("the namespace is gone", async () => {
        return (await undefinedIfGone(site.client.get(namespaces, { name: WORK }))) === undefined;
      });
    },
    [Symbol.asyncDispose]: () => held.disposeAsync(),
  };
}

test.each([
  { tool: "helm", by: byHelm },
  { tool: "kubectl", by: byKubectl },
])(
  "from 0.5.0 by $tool, a stuck and a finished rollout are undone, and each run is on time",
  async ({ by }) => {
    await using u = await openUpgrade(LAST_RELEASE, by);
    const { site, scene } = u;
    await u.beginUpgrade();
    const newPod = async () =>
      (await site.pods("operator")).find(({ spec }) => spec.containers[0]!.image.endsWith(":e2e"));
    const { name } = (await until("the first new replica", newPod)).metadata;
    await u.kubectl("rollout pause deployment/lockedcron");
    await until("it is ready beside the old ones", async () =>
      (await site.pods("operator")).some((pod) => pod.metadata.name === name && isReady(pod)),
    );
    await scene.goesOn();
    await u.beginRollback();
    await u.kubectl("rollout resume deployment/lockedcron");
    await u.rolledOut("the stuck rollout is undone");
    expect(await newPod()).toBeUndefined();
    await scene.goesOn();

    await u.upgrade();
    await scene.finish();
    expect(await scene.faults()).toEqual([]);
    expect(scene.late()).toEqual([]);

    await u.beginRollback();
    await u.rolledOut("rolled back");
    expect(await newPod()).toBeUndefined();
    expect(await scene.faults()).toEqual([]);

    await u.upgrade();
    expect(await scene.faults()).toEqual([]);
    expect(scene.late()).toEqual([]);
    await u.removeNamespace();
  },
);

test.each([
  { release: "75173a8", tool: "helm", by: byHelm, isStopped: true },
  { release: "75173a8", tool: "kubectl", by: byKubectl, isStopped: false },
  { release: "d0ec88d", tool: "helm", by: byHelm, isStopped: false },
  { release: "3fed74e7", tool: "kubectl", by: byKubectl, isStopped: true },
  { release: "bd616cb6", tool: "helm", by: byHelm, isStopped: false },
  { release: "e8655f6c", tool: "kubectl", by: byKubectl, isStopped: false },
  { release: "f7d0af7b", tool: "helm", by: byHelm, isStopped: true },
  { release: OLDER_FORMAT, tool: "helm", by: byHelm, isStopped: false },
])(
  "from $release by $tool, no run is repeated or lost; stopped first: $isStopped",
  async ({ release, by, isStopped }) => {
    await using u = await openUpgrade(release, by);
    const { site, scene } = u;
    if (isStopped) await u.kubectl("delete deployment lockedcron --cascade=foreground");
    const hasLeases = release === "75173a8";
    // Helm finds that release by itself.
    if (hasLeases && by === byKubectl) {
      await site.cluster.kubectl(["apply", "-f", join(CHART, "../../deploy/lease-migration.yaml")]);
    }
    await u.upgrade();
    await scene.finish();
    expect(await scene.faults()).toEqual([]);
    // It does not see the Ledgers, so only the retired Leases stop it.
    if (hasLeases) await u.rollBackInVain();
    expect(await scene.faults()).toEqual([]);
    await u.removeNamespace();
  },
);
