/** What the cluster itself does to pods, and what becomes of locks when every replica is away. */
import { describe, expect, it } from "vitest";
import { EventReason } from "../../src/api/reasons.ts";
import type { Run } from "../../src/domain/formats/run.ts";
import { until } from "../../tools/until.ts";
import { held, LAST, openScene, violations, type Scene } from "./scene.ts";

export function disruptions(scene: () => Scene): void {
  const kubectl = (args: string[], stdin?: string) =>
    scene().cluster.kubectl(
      ["--namespace", scene().namespace, ...args],
      stdin === undefined ? {} : { stdin },
    );
  const apply = (object: object) => kubectl(["apply", "--filename=-"], JSON.stringify(object));

  describe.concurrent("the lock of a run whose pod the cluster disturbs", () => {
    it("is kept while a container is killed for its memory and restarted", async () => {
      const run = await scene().begin("hungry", {
        // Fills its 64 MB of shared memory, which count as its own.
        script: `test -e /gate/again && { ${LAST}; exit; }; touch /gate/again
          exec dd if=/dev/zero of=/dev/shm/x bs=1M`,
        container: { resources: { limits: { memory: "32Mi" } } },
        pod: { restartPolicy: "OnFailure" },
      });
      const status = await until("it runs again", () => {
        const [container] = scene().pods("hungry")[0]?.object.status?.containerStatuses ?? [];
        return container?.restartCount === 1 && container.state?.running && container;
      });
      // SIGKILL. The reason `OOMKilled` is missing when the kernel's word about it comes after the container's end.
      expect(status.lastState?.terminated?.exitCode).toBe(137);
      await held(scene(), run);
      await scene().release("hungry");
      expect(await violations(scene(), "hungry")).toEqual([]);
    });

    it("is kept when its pod is preempted by one of higher priority, and the Job makes another", async () => {
      const path = "--output=jsonpath={.status.allocatable.cpu}";
      const cpu = await kubectl(["get", "node", "node-1", path]);
      const millis = cpu.endsWith("m") ? Number(cpu.slice(0, -1)) : Number(cpu) * 1000;
      // Two do not fit on a node.
      const container = { resources: { requests: { cpu: `${Math.floor(millis * 0.6)}m` } } };
      const run = await scene().begin("preempted", { container, job: { backoffLimit: 3 } });
      const first = await scene().running("preempted");
      await apply({
        apiVersion: "scheduling.k8s.io/v1",
        kind: "PriorityClass",
        metadata: { name: "urgent" },
        value: 1_000,
      });
      await apply({
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name: "preemptor" },
        spec: {
          priorityClassName: "urgent",
          nodeSelector: { "kubernetes.io/hostname": first.object.spec.nodeName },
          containers: [
            {
              ...container,
              name: "main",
              image: "busybox:stable",
              imagePullPolicy: "Never",
              command: ["sleep", "infinity"],
            },
          ],
        },
      });
      await until("it has to go", () => first.goneAt !== undefined);
      expect(first.object.status?.conditions).toContainEqual(
        expect.objectContaining({ type: "DisruptionTarget", reason: "PreemptionByScheduler" }),
      );
      await scene().running("preempted");
      await held(scene(), run);
      await scene().release("preempted");
      expect(await violations(scene(), "preempted")).toEqual([]);
    });
  });

  describe.concurrent("while all replicas are away", () => {
    it("a lock that runs out is taken anew, or told as lost when somebody has it; one that does not run out is renewed", async () => {
      await using away = await openScene({ within: scene(), namespace: "away", replicas: 1 });
      const begin = async (name: string, leaseSeconds: number) => {
        const { run } = await away.begin(name, { lock: { leaseSeconds } });
        return { run, pod: await away.running(name) };
      };
      // A lease of fifteen seconds is tried again each five; the hours do not run out while the machine is busy.
      const runs = await Promise.all([
        begin("free", 3_600),
        begin("taken", 15),
        begin("long", 3_600),
      ]);
      const [free, taken, long] = runs.map(({ run }) => run) as [Run, Run, Run];
      const value = ({ lockKey }: Run) => away.inRedis(lockKey);
      const everywhere = (...words: [string, ...(string | number)[]]) =>
        Promise.all(away.redis.map((server) => server.command(...words)));

      await Promise.all(away.replicas.splice(0).map((replica) => replica.kill()));
      // What Redis does when a lease is over, or half over.
      await everywhere("DEL", free.lockKey);
      await everywhere("SET", taken.lockKey, "somebody", "PX", 3_600_000);
      await everywhere("PEXPIRE", long.lockKey, 1_800_000);
      const replica = await away.start("replica-0");
      away.replicas.push(replica);

      await until("the free one is back", async () => (await value(free)) === free.lockValue);
      await until(
        "the long one is renewed",
        async () => Math.max(...((await everywhere("PTTL", long.lockKey)) as number[])) > 1_800_000,
      );
      const told = await until("the event", () => {
        const selector = `--field-selector=reason=${EventReason.LockLost}`;
        const path = "--output=jsonpath={.items[*].involvedObject.name}";
        return scene().cluster.kubectl(["--namespace=away", "get", "events", selector, path]);
      });
      expect(told).toBe("taken");
      expect(await value(long)).toBe(long.lockValue);
      expect(await value(taken)).toBe("somebody");
      await until("the metrics", async () =>
        /lock_renewals_total\{outcome="regained"\} 1\n/.test(await replica.metrics()),
      );
      // Nothing has become of the pods meanwhile, and the lock comes back as soon as it is free.
      for (const { pod } of runs) expect(pod.goneAt).toBeUndefined();
      await everywhere("DEL", taken.lockKey);
      await until("it is taken anew", async () => (await value(taken)) === taken.lockValue);

      for (const name of ["free", "taken", "long"]) {
        await away.release(name);
        expect(await violations(away, name)).toEqual([]);
      }
    });
  });
}
