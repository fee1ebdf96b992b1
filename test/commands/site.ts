/**
 * The tests of this folder run in two vitest projects. `simulated` runs all of their variants on virtual time. `cluster` runs them on
 * a real API server with the rights of the chart, where `make test` takes one case of each command. No pod ends by itself in either.
 */
import { afterAll, aroundEach, beforeAll, describe, it, type TestFunction } from "vitest";
import type { Job } from "../../src/api/types.ts";
import { resources } from "../../src/kube/kinds.ts";
import { IS_SIMULATED } from "../../tools/ci/scope.ts";
import { call } from "../../tools/lab/call.ts";
import { openLog } from "../../tools/lab/logs.ts";
import { openSite, readersOf, seenOf, type SeenJob, type Site } from "../takeover/site.ts";
import { leaveOut } from "../harness/long.ts";

export interface CommandSite extends Pick<
  Site,
  "namespace" | "client" | "command" | "get" | "says" | "jobsOf"
> {
  /** The namespace of the operator. */
  system: string;
  /** Creates LockedCronJobs. */
  create(...objects: { metadata: { name: string } }[]): Promise<unknown>;
  /** Only for the tests of `itOnCluster` and `describeOnCluster`. */
  real: Site;
}

/** What a site of this file has in common with one that a test opens by itself. */
export type AnySite = Omit<CommandSite, "system" | "real">;

/** A test that needs what the simulation lacks: admission, RBAC, kubectl, or the process of another release. */
export const itOnCluster: (name: string, body: TestFunction) => void = IS_SIMULATED ? leaveOut : it;

/** A concurrent suite of such tests. */
export const describeOnCluster: (name: string, body: () => void) => void = IS_SIMULATED
  ? leaveOut
  : describe.concurrent;

/** Call it at the top of a test file. The parts of the site are there when a test begins. */
export function siteIn(namespace: string): CommandSite {
  const site = { namespace } as CommandSite;
  site.create = async (...objects) => {
    for (const object of objects) {
      const placed = { ...object, metadata: { ...object.metadata, namespace } };
      const how = { fieldValidation: "Strict" } as const;
      await site.client.create(resources.lockedCronJobs, placed as never, how);
    }
  };
  (IS_SIMULATED ? useSimulation : useCluster)(site);
  return site;
}

function useCluster(site: CommandSite): void {
  const { namespace } = site;
  beforeAll(async () => {
    const real = await openSite(namespace);
    const { client, get, says, jobsOf, kubeconfig } = real;
    Object.assign(site, { real, client, get, says, jobsOf, system: namespace });
    site.command = (...argv) => {
      // The clock of the command stands still, so it waits for the operator for as long as it takes.
      const now = Date.now();
      return call([...argv, "-n", namespace, "--kubeconfig", kubeconfig], "", () => now);
    };
    await real.replica("a");
  });
  afterAll(() => site.real?.close());
}

/** Each test has a cluster of its own, and a failed one leaves its timeline. */
function useSimulation(site: CommandSite): void {
  const { namespace } = site;
  aroundEach(async (runTest) => {
    // These files replace parts of Node, so the project `cluster` must not load them.
    const { withSimulated } = await import("../simulation/world/command-line.ts");
    const { NAMESPACE: system } = await import("../simulation/world/replicas.ts");
    const lines: string[] = [];
    const tell = (at: number, line: string) => lines.push(`${new Date(at).toISOString()} ${line}`);
    await withSimulated({ namespace, tell }, ({ client, command, stage }) => {
      const jobs: SeenJob[] = [];
      stage.api.on<Job>("jobs", ({ before, after }) => before ?? jobs.push(seenOf(after!)));
      Object.assign(site, { client, command, system }, readersOf(client, namespace));
      site.jobsOf = (name) => jobs.filter(({ owner }) => owner === name);
      return runTest();
    }).finally(() => void openLog("timeline")?.end(lines.join("\n")));
  });
}
