/** A pod never starts. The status names the cause, and pendingTimeoutSeconds frees the run's locks for a corrected template. */
import { describe, expect, it } from "vitest";
import { TRIGGER_ANNOTATION } from "../../src/api/names.ts";
import { EventReason, Reason } from "../../src/api/reasons.ts";
import { healthOf } from "../../src/domain/objects/conditions.ts";
import { resources } from "../../src/kube/kinds.ts";
import { FINISHES_AT_ONCE, NEVER } from "../../tools/lab/lab.ts";
import type { RecordedEvent } from "../../tools/lab/ticks.ts";
import { PACE, paceBy } from "../harness/pace.ts";
import { held, manifest, violations, type Scene, type Workload } from "./scene.ts";

const ONCE = { [TRIGGER_ANNOTATION]: "once" };

const CASES: readonly { name: string; cause: RegExp; workload: Workload }[] = [
  {
    name: "wrong-image",
    cause: /ErrImagePull|ImagePullBackOff/,
    // The loopback of the node's own network namespace, where nothing listens.
    workload: { container: { image: "127.0.0.1:5000/billing:typo", imagePullPolicy: "Always" } },
  },
  {
    name: "secret-in-env",
    cause: /secret "missing" not found/,
    workload: { container: { envFrom: [{ secretRef: { name: "missing" } }] } },
  },
  {
    name: "secret-as-volume",
    // Only an event of the kubelet tells this.
    cause: /secret "missing" not found/,
    workload: {
      container: { volumeMounts: [{ name: "keys", mountPath: "/keys" }] },
      pod: { volumes: [{ name: "keys", secret: { secretName: "missing" } }] },
    },
  },
  {
    name: "no-node",
    cause: /didn't match Pod's node affinity\/selector/,
    workload: { pod: { nodeSelector: { pool: "gone" } } },
  },
];

export function neverStarts(scene: () => Scene): void {
  const keyOf = (name: string) => ({ namespace: scene().namespace, name });
  const patch = (name: string, spec: object) =>
    scene().client.patch(resources.lockedCronJobs, keyOf(name), { type: "merge", body: { spec } });

  async function create(
    name: string,
    workload: Workload,
    spec: object,
    annotations = {},
  ): Promise<void> {
    const object = manifest(name, { script: "true", ...workload });
    object.metadata.annotations = annotations;
    Object.assign(object.spec, spec);
    await scene().client.create(resources.lockedCronJobs, object);
  }

  async function ready(name: string) {
    const object = await scene().client.get(resources.lockedCronJobs, keyOf(name));
    return healthOf(object);
  }

  async function warning(name: string, reason: string): Promise<RecordedEvent | undefined> {
    const fieldSelector = `involvedObject.name=${name},reason=${reason},type=Warning`;
    const { namespace, client } = scene();
    const { items } = await client.list(resources.events, { namespace, fieldSelector });
    return items[0] as RecordedEvent | undefined;
  }

  const soon = paceBy(() => scene().runs("pace").length);
  let pace: Promise<void> | undefined;
  let running = CASES.length;

  describe.concurrent("a run whose pod never starts says why, and a limit frees its locks", () => {
    it.each(CASES)("$name", async ({ name, cause, workload }) => {
      await (pace ??= create("pace", { job: FINISHES_AT_ONCE }, { schedule: PACE }));
      await using _ = {
        async [Symbol.asyncDispose]() {
          if (--running === 0) await patch("pace", { suspend: true });
        },
      };
      const lock = { mutexes: [name] };
      await create(name, { ...workload, lock }, { schedule: "@every 5s" });
      const run = await soon("a run", () =>
        scene()
          .runs(name)
          .find((one) => one.run.jobUID),
      );
      const rival = `rival-of-${name}`;
      await create(rival, { job: FINISHES_AT_ONCE, lock }, { schedule: NEVER }, ONCE);

      await soon("the status has the cause", async () => {
        const { status, reason, message = "" } = (await ready(name)) ?? {};
        return status === "False" && reason === Reason.PodsPending && cause.test(message);
      });
      const told = await soon("a warning", () => warning(name, EventReason.PodsPending));
      expect(told.message).toContain(run.run.jobName);
      await held(scene(), run);
      expect(
        scene()
          .runs(rival)
          .filter((one) => one.run.jobUID !== undefined),
      ).toEqual([]);

      // The limit applies to the run that waits. Its Job keeps the old template.
      const corrected = manifest(name, { script: "true" }).spec.jobTemplate!;
      Object.assign(corrected.spec.template.spec, { nodeSelector: null, volumes: null });
      await patch(name, { jobTemplate: corrected, pendingTimeoutSeconds: 30 });
      const failed = await soon("it fails", () => warning(name, EventReason.NeverStarted));
      await patch(name, { pendingTimeoutSeconds: null });
      expect(failed.message).toMatch(cause);
      await soon("it is over", () => run.overAt);
      const own = scene()
        .pods(name)
        .filter(({ job }) => job === run.run.jobName);
      await soon("its pod is seen gone", () => own.every(({ goneAt }) => goneAt !== undefined));
      expect(own.map(({ ranAt, goneAt }) => [ranAt, goneAt! < run.overAt!])).toEqual([
        [undefined, true],
      ]);

      const { spec } = await scene().client.get(resources.ledgers, keyOf(name));
      expect(spec.contents).toContain(`,Failed,${Reason.NeverStarted},`);

      await soon("the mutex is free", () =>
        scene()
          .runs(rival)
          .find((one) => one.run.jobUID),
      );
      await soon("a later run succeeds", () =>
        scene()
          .pods(name)
          .some(({ object }) => object.status?.phase === "Succeeded"),
      );
      await soon("it is ready", async () => (await ready(name))?.status === "True");
      await patch(name, { suspend: true });
      expect(await violations(scene(), rival)).toEqual([]);
    });
  });
}
