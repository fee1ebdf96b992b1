import { expect, it } from "vitest";
import { fairly } from "../../../src/controller/queue/priority-queue.ts";
import { again, done } from "../../../src/controller/queue/workqueue.ts";
import { settle } from "../manual-time.ts";
import { held, immediately, keysOf, setUp } from "./harness.ts";

const podPriorityOf = (key: string) => (key.includes("urgent") ? 1_000 : 0);

it("urgent keys go before those of thirty namespaces, also several of one", () => {
  const others = keysOf("team", 30).flatMap((team) => keysOf(`${team}/report`, 10));
  const urgent = ["team-3/urgent", ...keysOf("team-29/urgent", 4)];
  const order = [...fairly([...others, ...urgent], podPriorityOf)];
  expect(order.slice(0, 5)).toEqual(urgent);
  expect(order.slice(5).toSorted()).toEqual(others.toSorted());
});

it("a namespace whose keys are all urgent is never more than four turns ahead", () => {
  let lead = 0;
  const keys = [...keysOf("a/urgent", 100), ...keysOf("b/report", 100)];
  const leads = [...fairly(keys, podPriorityOf)].map((key) => (lead += key < "b" ? 1 : -1));
  expect([Math.min(...leads), Math.max(...leads)]).toEqual([0, 4]);
});

it("a due run goes before the bookkeeping of an urgent job", async () => {
  const { queue, started } = setUp(immediately, { podPriorityOf });
  queue.add("a/urgent", 10);
  queue.add("a/report", 100);
  await settle();
  expect(started).toEqual(["a/report", "a/urgent"]);
});

it("urgent keys that keep coming hold back another one for a minute", async () => {
  const { runs, reconcile } = held();
  const { queue, started, time } = setUp(reconcile, { podPriorityOf });
  for (const key of ["a/report", ...keysOf("a/urgent", 3)]) queue.add(key);
  for (let i = 0; i < 12; i++) {
    await time.pass(10_000);
    runs[i]!.end(runs[i]!.key === "a/report" ? done() : again(0));
    await settle();
  }
  expect(started.indexOf("a/report")).toBe(9);
});
