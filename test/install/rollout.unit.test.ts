/** The wait of `make install`, on a clock that the test moves. */
import { expect, it } from "vitest";
import { messageOf } from "../../tools/cluster/errors.ts";
import { waitUntilReady } from "../../tools/install/rollout.ts";
import type { Target } from "../../tools/install/target.ts";
import type { Item } from "../../tools/install/troubles.ts";

const deployment = (status: Item["status"] = {}): Item => ({
  kind: "Deployment",
  metadata: { name: "lockedcron", generation: 2 },
  spec: { replicas: 3 },
  status: { observedGeneration: 2, replicas: 3, updatedReplicas: 3, readyReplicas: 3, ...status },
});
const UNREADY = deployment({ readyReplicas: 0 });

const pod = (status: NonNullable<Item["status"]>, uid = "new"): Item => ({
  kind: "Pod",
  metadata: { name: "a", uid },
  status,
});
const NO_PULL = {
  containerStatuses: [{ state: { waiting: { reason: "ImagePullBackOff", message: "denied" } } }],
};

/** @param at the objects in each second of the wait */
async function wait(at: (second: number) => Item[]) {
  let second = 0;
  const target: Target = {
    context: "prod",
    server: "",
    namespace: "cron",
    kubectl: async () => JSON.stringify({ items: at(second) }),
    helm: async () => "",
    command: (...words) => words.join(" "),
  };
  const clock = { now: () => second * 1_000, pause: async () => (second += 10) };
  const options = { timeoutSeconds: 600, oldPods: new Set(["old"]), say: () => {}, clock };
  const error = await waitUntilReady(target, options).catch(messageOf);
  return { error, second };
}

it.each<[string, Item[]]>([
  ["the controller has not seen the change", [deployment({ observedGeneration: 1 })]],
  ["the ready pods are the old ones", [deployment({ updatedReplicas: 0 })]],
  ["an old pod is left", [deployment({ replicas: 4 })]],
  ["Redis is not ready", [deployment(), { ...UNREADY, kind: "StatefulSet" }]],
  ["a pod from before cannot pull", [UNREADY, pod(NO_PULL, "old")]],
])("the wait goes on while %s", async (_, items) => {
  const ended = await wait((second) => (second < 100 ? items : [deployment()]));
  expect(ended).toEqual({ error: undefined, second: 100 });
});

it("a lost request and one failed pull do not end the wait", async () => {
  const ended = await wait((second) => {
    if (second === 0) throw new Error("connection reset");
    return second < 30 ? [UNREADY, pod(NO_PULL)] : [deployment()];
  });
  expect(ended.error).toBeUndefined();
});

const unschedulable = { type: "PodScheduled", status: "False", message: "no memory" };
const overQuota = { type: "ReplicaFailure", status: "True", message: "over quota" };

it.each<[string, Item, number, RegExp]>([
  ["a pull", pod(NO_PULL), 30, /pod\/a: ImagePullBackOff: denied\n.*imagePullSecrets/],
  ["a crash", pod({ containerStatuses: [{ restartCount: 3 }] }), 30, /logs --previous pod\/a/],
  ["no room", pod({ conditions: [unschedulable] }), 600, /no memory\n.*No node takes/s],
  ["a quota", deployment({ replicas: 0, conditions: [overQuota] }), 600, /over quota.*refuses/s],
  ["a slow start", pod({}), 600, /after 600 seconds:\n  pod\/a: Pending.*larger TIMEOUT=/s],
])("the error for %s says why, and what to do", async (_, item, second, wanted) => {
  expect(await wait(() => [UNREADY, item])).toEqual({
    error: expect.stringMatching(wanted),
    second,
  });
});
