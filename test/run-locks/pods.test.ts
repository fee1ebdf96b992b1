/**
 * How a run's lock follows its pods, on real ones: docs/how-it-works.md has the rule. In each case the run may be over only
 * after every pod of it is terminal or gone, and its lock must then be released; a witness has seen every version of both.
 * No container ends by itself before the test lets it.
 */
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { until } from "../../tools/until.ts";
import { disruptions } from "./disruptions.ts";
import { failedLogs } from "./failed-logs.ts";
import { neverStarts } from "./never-starts.ts";
import { nodesLost } from "./nodes-lost.ts";
import { pipeline } from "./pipeline.ts";
import {
  held as heldIn,
  LAST,
  LAST_STUBBORNLY,
  NAMESPACE,
  openScene,
  violations,
  type Scene,
} from "./scene.ts";
import type { SeenPod, SeenRun } from "./seen.ts";
import { monthEnd } from "./month-end.ts";
import { recipes } from "./recipes.ts";
import { resultsIn } from "../../src/domain/formats/past-run.ts";

vi.setConfig({ maxConcurrency: 20 });

let scene: Scene;
beforeAll(async () => {
  scene = await openScene({ flags: ["--membership-lease-seconds=300", "--keep-failed-logs=3"] });
});
afterAll(() => scene?.[Symbol.asyncDispose]());

const kubectl = (...args: string[]) => scene.cluster.kubectl(["-n", NAMESPACE, ...args]);
const held = (run: SeenRun) => heldIn(scene, run);
const containerOf = ({ object }: SeenPod) =>
  object.status?.containerStatuses?.[0]?.containerID ?? "";

async function podFailuresOf(name: string): Promise<number | undefined> {
  const contents = await kubectl("get", "ledger", name, "-o", "jsonpath={.spec.contents}");
  return resultsIn(JSON.parse(contents).past).find(({ outcome }) => outcome === "Succeeded")
    ?.podFailures;
}

describe.concurrent("the lock of a run", () => {
  it("ends with its pod", async () => {
    const run = await scene.begin("plain");
    await scene.running("plain");
    await held(run);
    await scene.release("plain");
    expect(await violations(scene, "plain")).toEqual([]);
    expect(await podFailuresOf("plain")).toBe(0);
  });

  it("outlives a container that is killed and restarted", async () => {
    const run = await scene.begin("restarted", { pod: { restartPolicy: "OnFailure" } });
    const pod = await scene.running("restarted");
    const status = () => pod.object.status?.containerStatuses?.[0];
    await scene.nodeOf(pod).killContainer(containerOf(pod));
    await until("it runs again", () => status()?.restartCount === 1 && status()?.state?.running);
    await held(run);
    await scene.release("restarted");
    expect(await violations(scene, "restarted")).toEqual([]);
    expect(await podFailuresOf("restarted")).toBe(1);
  });

  it("outlives its Job while a container that does not listen to TERM is terminating, until it is killed", async () => {
    const run = await scene.begin("hung", {
      script: LAST_STUBBORNLY,
      pod: { terminationGracePeriodSeconds: 3_600 },
    });
    const pod = await scene.running("hung");
    await kubectl("delete", "job", run.run.jobName, "--wait=false");
    await until("its pod is terminating", () => pod.object.metadata.deletionTimestamp);
    await held(run);
    // As the kubelet does when the hour is over.
    await scene.nodeOf(pod).killContainer(containerOf(pod));
    expect(await violations(scene, "hung")).toEqual([]);
  });

  it("outlives the deletion of its Job with its pods orphaned", async () => {
    const run = await scene.begin("orphaned");
    await scene.running("orphaned");
    await kubectl("delete", "job", run.run.jobName, "--cascade=orphan");
    await held(run);
    await scene.release("orphaned");
    expect(await violations(scene, "orphaned")).toEqual([]);
  });

  it("goes on when its pod is force-deleted and the Job makes another, and ends with that", async () => {
    const run = await scene.begin("forced", { job: { backoffLimit: 3 } });
    const first = await scene.running("forced");
    await kubectl("delete", "pod", first.object.metadata.name, "--force", "--grace-period=0");
    await until("another pod", () => scene.pods("forced").length > 1);
    await held(run);
    await scene.release("forced");
    expect(await violations(scene, "forced")).toEqual([]);
    expect(await podFailuresOf("forced")).toBe(1);
  });

  it("goes on when its pod is evicted, and when the Job makes another only after it is gone", async () => {
    const run = await scene.begin("evicted", {
      job: { backoffLimit: 3, podReplacementPolicy: "Failed" },
    });
    const { name } = (await scene.running("evicted")).object.metadata;
    await scene.client.raw({
      method: "POST",
      path: `/api/v1/namespaces/${NAMESPACE}/pods/${name}/eviction`,
      body: { apiVersion: "policy/v1", kind: "Eviction", metadata: { name } },
    });
    await until("another pod", () => scene.pods("evicted").length > 1);
    await held(run);
    await scene.release("evicted");
    expect(await violations(scene, "evicted")).toEqual([]);
  });

  it("is kept while its Job is suspended without a pod, and ends when it is resumed and done", async () => {
    const run = await scene.begin("suspended");
    await scene.running("suspended");
    const suspend = (value: boolean) => {
      const patch = JSON.stringify({ spec: { suspend: value } });
      return kubectl("patch", "job", run.run.jobName, "--type=merge", "-p", patch);
    };
    await suspend(true);
    await until("its pod is gone", () =>
      scene.pods("suspended").every((pod) => pod.goneAt !== undefined),
    );
    await held(run);
    await suspend(false);
    await scene.running("suspended");
    await held(run);
    await scene.release("suspended");
    expect(await violations(scene, "suspended")).toEqual([]);
    expect(await podFailuresOf("suspended")).not.toBe(0);
  });

  it("lasts until every index is done, with those that failed", async () => {
    const run = await scene.begin("indexed", {
      script: `test $JOB_COMPLETION_INDEX = 1 && exit 1; ${LAST}`,
      job: {
        completionMode: "Indexed",
        completions: 3,
        parallelism: 2,
        backoffLimitPerIndex: 0,
        maxFailedIndexes: 3,
      },
    });
    await until("one has failed, the others run", () => {
      const [gone = [], there = []] = [true, false].map((isGone) =>
        scene.pods("indexed").filter(({ goneAt }) => (goneAt !== undefined) === isGone),
      );
      return gone.length > 0 && there.filter(({ ranAt }) => ranAt !== undefined).length > 1;
    });
    await held(run);
    await scene.release("indexed");
    expect(await violations(scene, "indexed")).toEqual([]);
  });

  it("lasts until its sidecar is gone", async () => {
    const run = await scene.begin("sidecar", {
      script: "true",
      pod: {
        terminationGracePeriodSeconds: 3_600,
        initContainers: [
          {
            name: "sidecar",
            image: "busybox:stable",
            imagePullPolicy: "Never",
            restartPolicy: "Always",
            command: ["sh", "-c", LAST_STUBBORNLY],
          },
        ],
      },
    });
    await until("all but the sidecar has ended", () => {
      const [status] = scene.pods("sidecar")[0]?.object.status?.containerStatuses ?? [];
      return status?.state?.terminated;
    });
    await held(run);
    await scene.release("sidecar");
    expect(await violations(scene, "sidecar")).toEqual([]);
  });

  it("atMostSeconds end the run, with a reason", async () => {
    await scene.begin("most", { lock: { atMostSeconds: 4 } });
    await scene.over("most");
    const decisions = await until("the reason", async () => {
      const text = await kubectl("get", "lcj", "most", "-o", "jsonpath={.status.decisions}");
      return text.includes("AtMostExceeded") && text;
    });
    expect(decisions).toContain("stopped after 4 s, as lock.atMostSeconds says");
    expect(await violations(scene, "most")).toEqual([]);
  });

  it("atLeastSeconds keep it when its pods are gone, and no longer", async () => {
    const [kept] = await Promise.all([
      scene.begin("hour", { script: "true", lock: { atLeastSeconds: 3_600 } }),
      scene.begin("moment", { script: "true", lock: { atLeastSeconds: 5 } }),
    ]);
    await until("its pods are gone, and the ledger knows", () => kept.run.ended);
    expect(kept.run.keptUntil).toBe((kept.run.lockedAt ?? 0) + 3_600_000);
    await held(kept);
    const { run, overSince = 0 } = await scene.over("moment");
    expect(overSince).toBeGreaterThanOrEqual((run.lockedAt ?? Infinity) + 5_000);
    expect(await violations(scene, "moment")).toEqual([]);
  });
});

failedLogs(() => scene);
neverStarts(() => scene);
pipeline(() => scene);
monthEnd(() => scene);
recipes(() => scene);
disruptions(() => scene);
nodesLost(() => scene);
