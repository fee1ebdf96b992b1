/** The order of runs that are due together. Time begins at 12:00 UTC, and all jobs are due at 12:01. */
import { expect, it } from "vitest";
import { NAME_LABEL } from "../../src/api/names.ts";
import type { Job } from "../../src/api/types.ts";
import { PRIORITY_CLASSES } from "../../src/controller/caches/priorities.ts";
import { resources } from "../../src/kube/kinds.ts";
import { jobTemplate, withJobs, type World } from "./requests/world.ts";

const schedule = "1 * * * *";
const CROWD = 60;
/** A namespace has twelve workers, whose answers come in any order. */
const AT_ONCE = 20;

function specWith(priorityClassName: string, annotations = {}) {
  const spec = { ...jobTemplate.spec.template.spec, priorityClassName };
  return { schedule, jobTemplate: { spec: { template: { metadata: { annotations }, spec } } } };
}

const addClass = ({ api }: World, name: string, value: number, globalDefault = false) =>
  api.create(PRIORITY_CLASSES, { metadata: { name }, value, globalDefault } as never);

/** @returns the jobs in the order of their Jobs */
async function crowd(world: World, spec: object = { schedule }) {
  const order: string[] = [];
  world.api.on<Job>("jobs", ({ before, after }) => {
    if (!before) order.push(after!.metadata.labels![NAME_LABEL]!);
  });
  for (let i = 0; i < CROWD; i++) world.create(`report-${i}`, spec);
  await world.wait(3);
  return order;
}

const OUTAGES: Record<string, (world: World) => Promise<unknown>> = {
  "on time": async () => {},
  "after all replicas were down": (world) => world.withoutOperator(() => world.until("12:03:00")),
  "after three replicas have died, whose Leases still look alive": async (world) => {
    for (const slot of [1, 2]) world.replicas.start(slot);
    await world.wait(3);
    await world.withoutOperator(() => world.until("12:03:00"));
  },
  "after the API server was away": async ({ stage, wait }) => {
    const forMs = 150_000;
    const end = stage.disturb({ do: "apiAway", at: 0, forMs, until: stage.time.now + forMs });
    await wait(forMs / 1_000);
    end();
  },
  "after the API server was away for seconds": async ({ stage, wait, until }) => {
    await until("12:00:59");
    const forMs = 9_000;
    const end = stage.disturb({ do: "apiAway", at: 0, forMs, until: stage.time.now + forMs });
    await wait(forMs / 1_000);
    end();
  },
  "after a pause of the cluster": async ({ ask, until }) => {
    await ask("suspend --cluster --operator-namespace lockedcron-system");
    await until("12:03:00");
    await ask("resume --cluster --operator-namespace lockedcron-system");
  },
};

it.each(Object.entries(OUTAGES))("runs start by their PriorityClass %s", (when, outage) =>
  withJobs({}, async (world) => {
    addClass(world, "high", 1_000);
    addClass(world, "low", -10);
    world.create("cleanup", specWith("low"));
    const order = await crowd(world);
    world.create("billing", specWith("high"));
    world.create("long-template", specWith("high", { text: "x".repeat(20_000) }));
    await world.wait(15);
    await outage(world);
    await world.until("12:03:30");
    expect(order).toHaveLength(CROWD + 3);
    expect(order.slice(0, AT_ONCE)).toEqual(expect.arrayContaining(["billing", "long-template"]));
    // A back-off is random, and a low class does not make it longer.
    if (!when.endsWith("seconds")) expect(order.slice(-AT_ONCE)).toContain("cleanup");
  }),
);

it("a CronJob that is taken over starts by the class in its own template", () =>
  withJobs({}, async (world) => {
    addClass(world, "high", 1_000);
    const order = await crowd(world);
    const metadata = world.keyOf("billing");
    world.api.create(resources.cronJobs, { metadata, spec: specWith("high") } as never);
    const spec = { cronJobRef: { name: "billing" } };
    world.api.create(resources.lockedCronJobs, { metadata, spec } as never);
    await world.until("12:01:05");
    expect(order.slice(0, AT_ONCE)).toContain("billing");
  }));

it("a job without a known class has the default's value, also when the classes come after it", () =>
  withJobs({}, async (world) => {
    const later = { schedule: "2 * * * *" };
    const order = await crowd(world, { ...specWith("batch"), ...later });
    world.create("plain", later);
    world.create("mistyped", { ...specWith("hihg"), ...later });
    await world.wait(3);
    addClass(world, "batch", 10);
    addClass(world, "usual", 100, true);
    await world.until("12:02:05");
    expect(order.slice(0, AT_ONCE)).toEqual(expect.arrayContaining(["plain", "mistyped"]));
  }));

it("the classes are not read until a job names one", () =>
  withJobs({ report: { schedule } }, async ({ stage, edit, wait }) => {
    await wait(90);
    expect(stage.requests.get("get priorityclasses")).toBeUndefined();
    edit("report", specWith("missing"));
    await wait(90);
    expect(stage.requests.get("get priorityclasses")).toBe(2);
  }));
