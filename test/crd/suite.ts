/** What suites share that ask the project's own cluster about manifests. */
import { afterAll, beforeAll, inject } from "vitest";
import type { KubeClient } from "../../src/kube/index.ts";
import { openCluster } from "../../tools/cluster/cluster.ts";
import { clientOf, type Manifest } from "../../tools/lab/fixture.ts";

/** An administrator's client for the tests of this file. The cluster has the CRD. */
export function useCrd(): () => KubeClient {
  let client: KubeClient;
  beforeAll(async () => {
    const cluster = await openCluster(inject("cluster").name);
    client = clientOf(cluster.adminKubeconfig);
  });
  afterAll(() => client[Symbol.asyncDispose]());
  return () => client;
}

export const podOf = (m: Manifest) => m.spec.jobTemplate.spec.template.spec;
export const jobOf = (m: Manifest) => m.spec.jobTemplate.spec;
export const containerOf = (m: Manifest) => podOf(m).containers[0];

/**
 * For a broken CEL rule, Kubernetes 1.34 names the type of the field where newer versions name its value, or nothing for an object
 * or a list. @returns the refusals in the newer wording, as far as they differ only by this from those that are expected
 */
export function inNewerWording(refusals: readonly string[], expected: readonly string[]): string[] {
  return refusals.map((refusal, index) => {
    const wanted = expected[index] ?? "";
    const older = [
      wanted.replace(/Invalid value: "[^"]*": /, 'Invalid value: "string": '),
      ...["object", "array"].map((type) => wanted.replace("Invalid value: ", `$&"${type}": `)),
    ];
    return older.includes(refusal) ? wanted : refusal;
  });
}
