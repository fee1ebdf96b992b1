/** Jobs with `Queue` for the tests of requests. Time begins on Thursday, 14 January 2027, at 12:00 UTC. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import { NAME_LABEL } from "../../../src/api/names.ts";
import type { Job, JobTemplate, LockedCronJob, StoredRecord } from "../../../src/api/types.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { Work } from "../plan.ts";
import { withSimulated, type Simulated, type SimulatedOptions } from "../world/command-line.ts";

const keyOf = (name: string) => ({ namespace: "team", name });
const containers = [{ name: "main", image: "work" }];
export const jobTemplate = {
  spec: { backoffLimit: 0, template: { spec: { restartPolicy: "Never", containers } } },
};

/** `12-01T02:00`, or `12:05` on the first day. */
const short = (time = "") => time.slice(5, 16).replace("01-14T", "");

export type Pods = Partial<Work> & { seconds?: number };

function worldOf(cluster: Simulated, work: Record<string, Pods>) {
  const { api, time } = cluster.stage;
  const starts: { name: string; time: string; period: string; moved: string }[] = [];
  api.on<Job>("jobs", ({ before, after }) => {
    if (before || after!.metadata.labels?.[NAME_LABEL] === undefined) return;
    const { env } = (after!.spec as JobTemplate["spec"]).template.spec.containers[0]!;
    const of = (name: string) =>
      short(env!.find((one) => one.name === `LOCKEDCRON_${name}_TIME`)?.value);
    const name = after!.metadata.labels[NAME_LABEL];
    starts.push({
      name,
      time: of("SCHEDULED"),
      period: `${of("PREVIOUS")} ${of("SCHEDULED")}`,
      moved: `${of("PREVIOUS_MOVED")} ${of("MOVED")}`,
    });
  });
  const get = (name: string) => api.find("lockedcronjobs", keyOf(name)) as LockedCronJob;
  const run = (line: string) => cluster.command(...line.split(" "));
  return {
    ...cluster,
    api,
    keyOf,
    get,
    run,
    pods: (name: string, how: Pods) => void (work[name] = how),
    create: (name: string, spec: object, annotations = {}) =>
      api.create(resources.lockedCronJobs, {
        metadata: { ...keyOf(name), annotations },
        spec: { concurrencyPolicy: "Queue", jobTemplate, ...spec },
      } as never),
    edit: (name: string, spec: object) => api.patch("lockedcronjobs", keyOf(name), { spec }),
    annotate: (name: string, annotations: object) =>
      api.patch("lockedcronjobs", keyOf(name), { metadata: { annotations } }),
    ledgerText: (name: string) => (api.find("ledgers", keyOf(name)) as StoredRecord).spec.contents!,
    wait: (seconds = 30) => sleep(seconds * 1000),
    /** @param clock such as `12:05:10` */
    until: (clock: string) => sleep(Date.parse(`2027-01-14T${clock}Z`) - time.now),
    /** A command that must succeed. */
    async ask(line: string) {
      const { code, out, error } = await run(line);
      expect(code === 0 ? "" : error).toBe("");
      return out;
    },
    async withoutOperator(act: () => unknown) {
      cluster.replicas.killAll(true);
      await sleep(20_000);
      await act();
      cluster.replicas.start(0);
    },
    /** Of its Jobs, in the order of their creation. */
    times: (name: string) => starts.filter((one) => one.name === name).map((one) => one.time),
    periods: (name: string) => starts.filter((one) => one.name === name).map((one) => one.period),
    movedPeriods: (name: string) =>
      starts.filter((one) => one.name === name).map((one) => one.moved),
    warnings: () => cluster.seen.warnings!,
    requests: (name: string) => get(name).status!.requests!,
    outcomes: async (name: string): Promise<string[]> =>
      JSON.parse((await run(`history ${name} -o json`)).out).map(
        ({ outcome }: { outcome: string }) => outcome,
      ),
  };
}

export type World = ReturnType<typeof worldOf>;

export function withJobs(
  specs: Record<string, object>,
  play: (world: World) => Promise<unknown>,
  options: Pick<SimulatedOptions, "stepMs" | "seed" | "workOf" | "mostTimers"> = {},
) {
  const work: Parameters<typeof worldOf>[1] = {};
  function workOf({ metadata }: Job) {
    const name = metadata.labels?.[NAME_LABEL] ?? metadata.ownerReferences![0]!.name;
    const { seconds = 1, ...more } = work[name] ?? {};
    return { lastsMs: seconds * 1000, stopsMs: 100, fails: false, ...more };
  }
  return withSimulated({ namespace: "team", workOf, ...options }, async (cluster) => {
    const world = worldOf(cluster, work);
    for (const [name, spec] of Object.entries(specs)) world.create(name, spec);
    await world.wait(3);
    await play(world);
  });
}
