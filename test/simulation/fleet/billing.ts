/** One job that needs each minute, in two clusters with a witness. Times are minutes after 12:00 on 14 January 2027. */
import { lendTime } from "../world/stand-ins.ts";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import type { Job, JobTemplate, StoredRecord } from "../../../src/api/types.ts";
import { rfc3339 } from "../../../src/base/text.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import type { Order } from "../../../src/fleet/names.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { MINUTE } from "../../../tools/samples/objects.ts";
import { sourceOf } from "../../lock/stored/source.ts";
import { jobTemplate } from "../requests/world.ts";
import { loadAll, personAt, runUntilSettled } from "../world/command-line.ts";
import { BEGIN } from "../world/time.ts";
import type { FleetPlan, Loss } from "./plan.ts";
import { build, createWorld, take, THIS_RELEASE } from "./world.ts";

type Release = typeof THIS_RELEASE;

const KEY = { namespace: "team", name: "bill" };
const minuteOf = (time = ""): number => (Date.parse(time) - BEGIN) / MINUTE;
export const timeOf = (minute: number): string => rfc3339(BEGIN + minute * MINUTE);
export const untilMinute = (minute: number) => sleep(BEGIN + minute * MINUTE - Date.now());

export async function releaseOf(commit: string): Promise<Release> {
  using source = sourceOf(commit);
  const src = join(source.dir, "src");
  // It has to recognise the errors of the simulated API server by their class.
  const errors = new URL("../../../src/kube/errors.ts", import.meta.url);
  writeFileSync(join(src, "kube/errors.ts"), `export * from "${errors.href}";`);
  // Files have moved between the releases.
  const load = (...paths: string[]) =>
    import(paths.map((path) => join(src, path)).find((file) => existsSync(file))!);
  const { createController } = await load(
    "controller/wiring/controller.ts",
    "controller/controller.ts",
  );
  const { createFleet } = await load("fleet/member.ts");
  const { COMMANDS } = await load("cli/dispatch/table.ts", "cli/commands/index.ts");
  await loadAll(COMMANDS);
  const cli = await load("cli/dispatch/run.ts", "cli/framework/run.ts");
  const { jobMetricsText } = await load("telemetry/job-metrics.ts");
  return { createController, createFleet, runCli: cli.runCli, jobMetricsText };
}

function siteOf(world: ReturnType<typeof createWorld>, index: number, periods: string[]) {
  const site = world.sites[index]!;
  const { api } = site.stage;
  const { command } = personAt(site.stage, KEY.namespace);
  api.on<Job>("jobs", ({ before, after }) => {
    if (before) return;
    const { env = [] } = (after!.spec as JobTemplate["spec"]).template.spec.containers[0]!;
    const of = (name: string) =>
      minuteOf(env.find((one) => one.name === `LOCKEDCRON_${name}_TIME`)?.value);
    periods.push(`${site.name} ${of("PREVIOUS")}-${of("SCHEDULED")}`);
  });
  const ask = (verb: string, from: number, to: number, ...flags: string[]) =>
    command(verb, KEY.name, "--from", timeOf(from), "--to", timeOf(to), ...flags);
  return {
    api,
    site,
    ask,
    command,
    edit: (spec: object) => api.patch("lockedcronjobs", KEY, { spec }),
    remove: () => api.delete("lockedcronjobs", KEY),
    ledger: () => JSON.parse((api.find("ledgers", KEY) as StoredRecord).spec.contents!) as Ledger,
    order: (order: Order | null) => expect(world.votes.order(site.name, order)).toBe(true),
    lose: (part: Loss["part"], minutes: number) =>
      take(world, { do: "lose", site: index, at: 0, part, forMs: minutes * MINUTE }),
    install(release: Release): void {
      site.release = release;
      site.replicas.restartAll();
    },
    /** The rows that fail the proof. */
    async faults(from: number, to: number): Promise<string[]> {
      const { code, out } = await ask("history", from, to, "--periods", "--check", "-o", "json");
      const faults = (JSON.parse(out) as Record<string, string>[])
        .filter(({ state = "" }) => !["Done", "Confirmed", "Skipped", "PassedOn"].includes(state))
        .map((row) => `${row.state} ${minuteOf(row.periodStart)}-${minuteOf(row.scheduled)}`);
      expect(code).toBe(Math.min(1, faults.length));
      return faults;
    },
  };
}

export interface Billing extends Record<"eu" | "us", ReturnType<typeof siteOf>> {
  /** Of each Job, such as `eu 1-2`. */
  periods: string[];
  /** What the next pods do. */
  work: { lastsMs: number; fails: boolean };
}

export async function withBilling(
  spec: object,
  play: (billing: Billing) => Promise<unknown>,
  release = THIS_RELEASE,
): Promise<void> {
  const work = { lastsMs: 5_000, stopsMs: 100, fails: false };
  const plan: FleetPlan = {
    seed: 1,
    sites: ["eu", "us", "witness"].map((name, i) => ({ name, replicas: i < 2 ? 1 : 0 })),
    distanceMs: 20,
    jobs: [{ name: KEY.name, every: 60, rules: {} as never, work: [work] }],
    steps: [],
    lastsMs: 0,
  };
  const world = createWorld(plan, undefined);
  const { time, sites } = world;
  using stack = new DisposableStack();
  stack.defer(lendTime(time, sites[0]!.stage.random));
  const periods: string[] = [];
  const usual = { schedule: "* * * * *", concurrencyPolicy: "Queue", fleet: { prefer: ["eu"] } };
  const [eu, us] = [0, 1].map((index) => {
    const site = siteOf(world, index, periods);
    sites[index]!.release = release;
    build(world, index);
    const job = { metadata: KEY, spec: { ...usual, jobTemplate, ...spec } };
    time.after(2_000, () => site.api.create(resources.lockedCronJobs, job as never));
    return site;
  });
  await runUntilSettled(time, play({ eu: eu!, us: us!, periods, work }));
  expect(sites.flatMap(({ seen }) => seen.errors)).toEqual([]);
}
