/** The tools that deploy a LockedCronJob, and what must hold with each of them for the writes of people. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, inject, test } from "vitest";
import type { LockedCronJob } from "../../src/api/types.ts";
import { suspensionOf } from "../../src/domain/suspend/suspension.ts";
import { resources } from "../../src/kube/kinds.ts";
import { openHelm, type HelmName } from "../../tools/chart/helm.ts";
import { variants } from "../../tools/ci/scope.ts";
import { openCluster } from "../../tools/cluster/cluster.ts";
import { lockedCronJobs, manifest, objectOf, type Manifest } from "../../tools/lab/fixture.ts";
import { WAITING } from "../../tools/lab/minutes.ts";
import { until } from "../../tools/until.ts";
import { writeChart } from "../harness/chart.ts";
import type { Operated } from "./operated.ts";
import { containerOf } from "./suite.ts";

export type Deploy = (object: Manifest) => Promise<unknown>;

export const byHelm =
  (name: HelmName, ...flags: string[]): Deploy =>
  async (object) => {
    const chart = await mkdtemp(join(tmpdir(), "deploy-chart-"));
    try {
      await writeChart(chart, JSON.stringify(object, null, 1));
      const { name: release = "", namespace = "" } = object.metadata;
      const helm = await openHelm(name);
      const kubeconfig = inject("cluster").kubeconfigPath;
      await helm(["upgrade", "--install", release, chart, "-n", namespace, ...flags], {
        kubeconfig,
      });
    } finally {
      await rm(chart, { recursive: true });
    }
  };

export const kubectl = async (args: readonly string[], stdin = ""): Promise<string> =>
  (await openCluster(inject("cluster").name)).kubectl(args, { stdin });

export const byApply =
  (...flags: string[]): Deploy =>
  (object) =>
    kubectl(["apply", ...flags, "-f", "-"], JSON.stringify(object));

let version = 0;

/** The jobs of one namespace, as Git has them and as the cluster has them. */
export function jobsIn(site: Pick<Operated, "admin" | "command">, namespace: string) {
  const read = (name: string): Promise<LockedCronJob> =>
    site.admin.get(resources.lockedCronJobs, { namespace, name });
  return {
    read,
    /** Each call has another image, as a new commit has. */
    inGit(name: string, spec: object = {}, annotations: Record<string, string> = {}): Manifest {
      const written = manifest((m) => {
        m.metadata = { name, annotations };
        Object.assign(m.spec, { schedule: WAITING, ...spec });
        containerOf(m).image = `busybox:1.${version++}`;
      });
      return objectOf(lockedCronJobs, written, namespace);
    },
    isSuspended: async (name: string) => suspensionOf(await read(name), Date.now()) !== undefined,
    /** @returns its warnings about deploys */
    async command(...argv: string[]): Promise<string> {
      const { code, error } = await site.command(...argv, "-n", namespace);
      expect({ code, error }).toMatchObject({ code: 0 });
      return (error.match(/^Warning: .* next deploy .*$/gm) ?? []).join("\n");
    },
    warning: (name: string, reason: string): Promise<string> =>
      until(`${name} has a warning ${reason}`, () => {
        const selector = `--field-selector=involvedObject.name=${name},type=Warning,reason=${reason}`;
        const output = "--output=jsonpath={.items[*].message}";
        return kubectl(["get", "events", "-n", namespace, selector, output]).then(
          (text) => text || undefined,
        );
      }),
  };
}

export type Jobs = ReturnType<typeof jobsIn>;

/**
 * @param tool in the names of the jobs
 * @param restores whether the tool writes again what Git states
 */
export function testSuspensions(
  { inGit, command, isSuspended }: Jobs,
  tool: string,
  deploy: Deploy,
  restores: boolean,
): void {
  test.concurrent.for(variants([undefined, false], (suspend) => suspend === false))(
    `${tool}, Git says suspend: %s: no deploy ends a pause, and none fails`,
    async (suspend) => {
      const name = `${tool}-${suspend}`;
      await deploy(inGit(name, { suspend }));
      expect(await command("suspend", name)).toBe("");
      for (const next of [suspend, true, false, undefined]) {
        await deploy(inGit(name, { suspend: next }));
        expect(await isSuspended(name)).toBe(true);
      }
      await command("resume", name);
      expect(await isSuspended(name)).toBe(false);
    },
  );

  test.concurrent(`${tool}: resume ends the manifest's own pause, and no deploy fails`, async () => {
    const name = `${tool}-true`;
    await deploy(inGit(name, { suspend: true }));
    await command("resume", name);
    expect(await isSuspended(name)).toBe(false);
    await deploy(inGit(name, { suspend: true }));
    expect(await isSuspended(name)).toBe(restores);
  });
}
