/** Plays the plan of a CronJob that is taken over, in one cluster or in a fleet. */
import { lendTime } from "../world/stand-ins.ts";
import { build, createWorld } from "../fleet/world.ts";
import { calmAt } from "../judge/faults.ts";
import type { JobPlan } from "../plan.ts";
import { createCluster } from "../world/cluster.ts";
import { scrapeAlerts } from "../world/scrapes.ts";
import { createStage, type Tell } from "../world/stage.ts";
import { noteErrors } from "../world/world.ts";
import { startCronController } from "./cron-controller.ts";
import { createPeople } from "./people.ts";
import type { Act, TakeoverPlan, TakeoverStep } from "./plan.ts";
import { watchSite, watchSubjects, type SiteSeen, type TakeoverSeen } from "./seen.ts";
import { startUninstallHook } from "./uninstall-hook.ts";

type Cluster = ReturnType<typeof createCluster>;

/** After the last step and the last fault. */
const RECOVERS_MS = 45_000;
export const RESTS_MS = 130_000;

function clustersOf(plan: TakeoverPlan, tell: Tell): Cluster[] {
  const { seed, replicas, work } = plan;
  const jobs = [{ name: "", work } as JobPlan];
  if (plan.isFleet !== true) {
    const stage = createStage(seed, tell);
    if (plan.begin !== undefined) stage.time.now = Date.parse(plan.begin);
    const cluster = createCluster(stage, jobs);
    for (let slot = 0; slot < replicas; slot++) cluster.replicas.start(slot);
    return [cluster];
  }
  const sites = ["eu", "us", "witness"].map((name, i) => ({
    name,
    replicas: i < 2 ? replicas : 0,
  }));
  const world = createWorld({ seed, sites, distanceMs: 15, jobs, steps: [], lastsMs: 0 }, tell);
  for (const i of sites.keys()) build(world, i);
  return world.sites.slice(0, 2);
}

export async function playTakeover(plan: TakeoverPlan, tell?: Tell): Promise<TakeoverSeen> {
  const clusters = clustersOf(plan, tell);
  const { time, random } = clusters[0]!.stage;
  const seen: TakeoverSeen = {
    begin: time.now,
    restsAt: 0,
    end: 0,
    runs: [],
    sites: [],
    errors: [],
  };
  const takers = clusters.map((cluster) => openSite(plan, cluster, seen));
  for (const step of plan.steps) time.after(step.at, () => takers[step.site ?? 0]!(step));

  const giveBack = lendTime(time, random);
  await noteErrors(seen.errors, async () => {
    await time.runUntil(seen.begin + plan.lastsMs + 1);
    for (const { replicas } of clusters) replicas.disarm();
    seen.restsAt = time.now;
    if (plan.expected !== undefined) return;
    // A replica that has crashed at the last moment may still come back.
    for (let more = RECOVERS_MS; more > 0;) {
      await time.runUntil(time.now + more);
      more = Math.max(...seen.sites.map(({ faults }) => calmAt(faults))) + RECOVERS_MS - time.now;
    }
    seen.restsAt = time.now;
    await time.runUntil(time.now + Math.max(RESTS_MS, plan.lingersMs ?? 0));
  });
  giveBack();
  seen.errors.push(...clusters.flatMap((cluster) => cluster.seen.errors));
  return { ...seen, end: time.now };
}

function openSite(plan: TakeoverPlan, cluster: Cluster, all: TakeoverSeen) {
  const { stage, replicas } = cluster;
  const { time, say, requests } = stage;
  const controller = startCronController(stage, plan);
  const { state } = controller;
  scrapeAlerts(cluster);
  const { faults, subjects, scrapes = [] } = cluster.seen;
  watchSubjects(stage, subjects);
  const seen: SiteSeen = {
    scenes: [],
    subjects,
    acts: [],
    faults,
    scrapes,
    refusals: state.refusals,
    collisions: state.collisions,
    writes: [],
    missed: 0,
    requests,
  };
  const restored = watchSite(stage, all.sites.push(seen) - 1, seen, all.runs);
  const carryOut = createPeople(stage, plan);
  let isInstalled = true;

  function act(step: Act): void {
    if (stage.fault("apiAway") !== undefined) return;
    say?.(`PERSON ${JSON.stringify({ ...step, at: undefined })}`);
    if (step.do === "uninstall") {
      isInstalled = state.hasPolicy = false;
      replicas.killAll(true);
      startUninstallHook(stage);
    } else if (!carryOut(step)) return;
    seen.acts.push({ ...step, at: time.now });
  }

  return (step: TakeoverStep): void => {
    if (step.do === "lag") {
      say?.(`FAULT the CronJob controller hears nothing for ${step.forMs} ms`);
      state.deafUntil = time.now + step.forMs;
      faults.push({ kind: "waits", from: time.now, to: state.deafUntil });
    } else if (step.do === "outage") {
      say?.(`FAULT no replica runs for ${step.forMs} ms`);
      replicas.killAll(true);
      time.after(step.forMs, () => isInstalled && replicas.startAll());
    } else if (step.do === "restore") {
      if (!isInstalled) return;
      cluster.take(step);
      time.after(step.ageMs + step.downMs + 1, () => {
        restored();
        if (state.deafUntil > time.now) time.after(state.deafUntil - time.now, controller.restart);
        else controller.restart();
        if (!isInstalled) replicas.killAll(true);
      });
    } else if ("forMs" in step || ["kill", "stop", "freeze"].includes(step.do)) {
      cluster.take(step as Parameters<Cluster["take"]>[0]);
    } else act(step as Act);
  };
}
