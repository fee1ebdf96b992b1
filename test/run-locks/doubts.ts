/** A pod exits with 0 during a drain. The person on call pastes a command from the status, twice, and the pipeline goes on. */
import { describe, expect, it } from "vitest";
import { problemOf } from "../../src/client/view/problem.ts";
import { resources } from "../../src/kube/kinds.ts";
import { call } from "../../tools/lab/call.ts";
import { until } from "../../tools/until.ts";
import { manifest, type Scene } from "./scene.ts";

/** Only the first pod waits. */
const SCRIPT = "trap '' TERM; echo >> /gate/began; until test -e /gate/open; do sleep 0.3; done";

/** Other tests cut off the other nodes. */
const ON_NODE_1 = { nodeSelector: { "kubernetes.io/hostname": "node-1" } };

export function doubts(scene: () => Scene): void {
  const read = (name: string) =>
    scene().client.get(resources.lockedCronJobs, { namespace: scene().namespace, name });
  const lockedcron = (command: string) => call(command.split(" "), [], Date.now);

  async function drainFirstRun(name: string, isManual: boolean): Promise<void> {
    const { client, cluster, namespace } = scene();
    const follower = manifest(`after-${name}`, { script: "true", pod: ON_NODE_1 });
    Object.assign(follower.spec, { schedule: undefined, after: [{ name }] });
    await client.create(resources.lockedCronJobs, follower);
    const first = manifest(name, {
      script: SCRIPT,
      job: { backoffLimit: 0 },
      pod: { ...ON_NODE_1, terminationGracePeriodSeconds: 3_600 },
    });
    const schedule = isManual
      ? "@manual"
      : `@at ${new Date(Date.now() + 10_000).toISOString().slice(0, 19)}Z`;
    Object.assign(first.spec, { schedule, suspend: false, retry: { limit: 1 } });
    if (!isManual) first.metadata.annotations = {};
    const { jobName } = (await scene().beginOnce(first)).run;
    await until("the program waits", async () => (await scene().written(name, "began")) !== "");
    await cluster.kubectl([
      "-n",
      namespace,
      "delete",
      "pod",
      "-l",
      `job-name=${jobName}`,
      "--wait=false",
    ]);
    await until(
      "the Job controller has seen the deletion",
      () => client.get(resources.jobs, { namespace, name: jobName }),
      ({ status }) => status?.terminating === 1,
    );
    await scene().release(name);
  }

  describe.concurrent("a person decides about a run that may have finished", () => {
    it.each([
      { name: "stopped-done", last: "true", state: "InDoubt" },
      { name: "stopped-undone", last: "false", state: "Stopped" },
      { name: "deleted-done", last: "true", state: "InDoubt" },
    ])(
      "$name: a pod that ends in its grace period leaves its time $state",
      async ({ name, last, state }) => {
        const { cluster, namespace } = scene();
        const object = manifest(name, {
          script: `${SCRIPT}; ${last}`,
          job: { backoffLimit: 0 },
          pod: { ...ON_NODE_1, terminationGracePeriodSeconds: 3_600 },
        });
        const schedule = `@at ${new Date(Date.now() + 10_000).toISOString().slice(0, 19)}Z`;
        Object.assign(object.spec, { schedule, suspend: false, concurrencyPolicy: "Queue" });
        object.metadata.annotations = {};
        const { jobName } = (await scene().beginOnce(object)).run;
        await until("the program waits", async () => (await scene().written(name, "began")) !== "");
        const pods = ["pod", "-n", namespace, "-l", `job-name=${jobName}`];
        if (name.startsWith("stopped"))
          await lockedcron(`stop ${name} -n ${namespace} --kubeconfig ${cluster.kubeconfigPath}`);
        else await cluster.kubectl(["delete", ...pods, "--wait=false"]);
        await until(
          "the pod is told to stop",
          () => cluster.kubectl(["get", ...pods, "-oyaml"]),
          (text) => text.includes("deletionTimestamp"),
        );
        await scene().release(name);
        const ranges = await until(
          "the time is open",
          async () => (await read(name)).status?.openTimes?.ranges,
        );
        expect(ranges).toMatchObject([{ state }]);
      },
    );

    it.each([
      { name: "done", isManual: false, verb: "confirm", pods: 1 },
      { name: "not-done", isManual: false, verb: "retry", pods: 2 },
      { name: "manual-done", isManual: true, verb: "confirm", pods: 1 },
      { name: "manual-not-done", isManual: true, verb: "trigger", pods: 2 },
    ])("$name: $verb", async ({ name, isManual, verb, pods }) => {
      await drainFirstRun(name, isManual);
      const pattern = new RegExp(
        `lockedcron (${verb} \\S+ -n \\S+ --kubeconfig \\S+ --\\S+ \\S+( --unfinished)?)`,
      );
      const commandIn = (job: string) =>
        until(
          `the status of ${job} names the command`,
          async () =>
            pattern.exec(
              (
                await lockedcron(
                  `status ${job} -n ${scene().namespace} --kubeconfig ${scene().cluster.kubeconfigPath}`,
                )
              ).out,
            )?.[1],
        );
      const command = await commandIn(name);
      expect(await commandIn(`after-${name}`)).toBe(command);
      expect(await lockedcron(command)).toMatchObject({ code: 0 });
      await until(
        "the follower has run",
        async () => (await read(`after-${name}`)).status?.lastSuccessfulTime,
      );
      const before = await read(name);
      await lockedcron(command);
      await until(
        "nothing is left to do",
        () => read(name),
        (object) =>
          problemOf(object, Date.now()) === undefined &&
          object.status?.lastSuccessfulTime !== undefined,
      );
      const idsIn = ({ status }: typeof before) => status?.requests?.map(({ id }) => id);
      expect(idsIn(await read(name))).toEqual(idsIn(before));
      expect([scene().pods(name).length, scene().pods(`after-${name}`).length]).toEqual([pods, 1]);
    });
  });
}
