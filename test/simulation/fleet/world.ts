/** Plays the plan of a fleet, and returns what was seen in each cluster. */
import { lendTime } from "../world/stand-ins.ts";
import { runCli } from "../../../src/cli/dispatch/run.ts";
import { createController } from "../../../src/controller/wiring/controller.ts";
import { clusterNamed } from "../../../src/fleet/names.ts";
import { createFleet } from "../../../src/fleet/member.ts";
import { jobMetricsText } from "../../../src/telemetry/job-metrics.ts";
import type { FleetSeen, SiteSeen } from "../judge/fleet/seen.ts";
import type { Fault } from "../judge/seen.ts";
import { createCluster } from "../world/cluster.ts";
import type { Connect } from "../world/replicas.ts";
import { scrapeAlerts } from "../world/scrapes.ts";
import { createStage, type Ongoing, type Tell } from "../world/stage.ts";
import { BEGIN, createTime, runningClock, type Time } from "../world/time.ts";
import { endOfHistory, noteErrors } from "../world/world.ts";
import type { FleetPlan, FleetStep, Loss } from "./plan.ts";
import { createVotes, type Server } from "./votes.ts";

/** A person repeats a command that has failed after so long. */
const AGAIN_MS = 3_000;
const ignore = (): void => undefined;

export const THIS_RELEASE = { createController, createFleet, runCli, jobMetricsText };

interface Site extends Server, ReturnType<typeof createCluster> {
  orders: SiteSeen["orders"];
  builtAt: number;
  /** Of its next process. */
  release: typeof THIS_RELEASE;
  /** What had been seen when it was lost for good. */
  last?: SiteSeen;
  /** With the votes, now. */
  trouble?: Fault | undefined;
}

interface World {
  plan: FleetPlan;
  time: Time;
  sites: Site[];
  votes: ReturnType<typeof createVotes>;
  /** Something has changed between the clusters and the votes. */
  changed(): void;
}

export async function playFleet(plan: FleetPlan, tell?: Tell): Promise<FleetSeen> {
  const world = createWorld(plan, tell);
  const { time, sites } = world;
  const errors: string[] = [];
  let beforeRestore: FleetSeen | undefined;
  const seen = (): FleetSeen => ({
    end: time.now,
    jobs: plan.jobs,
    sites: sites.map((site) => site.last ?? seenOf(site, time.now)),
    errors,
  });

  for (const site of sites) scrapeAlerts(site);
  for (const [i, { isLater }] of plan.sites.entries()) if (isLater !== true) build(world, i);
  for (const step of plan.steps) {
    time.after(step.at, () => take(world, step));
    if (step.do !== "restore") continue;
    time.after(step.at + step.ageMs, () => {
      beforeRestore = structuredClone(seen());
      sites[step.site]!.hasForgotten = true;
    });
  }

  const giveBack = lendTime(time, sites[0]!.stage.random);
  await noteErrors(errors, async () => {
    await time.runUntil(BEGIN + plan.lastsMs);
    for (const { replicas } of sites) replicas.disarm();
    const ends = sites.map((site) => endOfHistory(time.now, site.seen.faults, plan.jobs[0]!));
    await time.runUntil(Math.max(...ends, time.now + (plan.lingersMs ?? 0)));
  });
  giveBack();
  return { ...seen(), ...(beforeRestore && { beforeRestore }) };
}

function seenOf({ name, seen, orders, builtAt }: Site, end: number): SiteSeen {
  return { ...seen, name, orders, builtAt, goneAt: Infinity, end };
}

export function createWorld(plan: FleetPlan, tell: Tell): World {
  const time = createTime();
  const sites = plan.sites.map(({ name }, i): Site => {
    const label = `${name}${plan.sites.findIndex((one) => one.name === name) < i ? "'" : ""}`;
    const say = tell && ((at: number, line: string) => tell(at, `${label.padEnd(7)} ${line}`));
    const stage = createStage(plan.seed, say, time, i);
    stage.onChange(changed);
    const cluster = createCluster(stage, plan.jobs, (process) => connect(world, i, process));
    return { ...cluster, name, orders: [], builtAt: Infinity, release: THIS_RELEASE };
  });
  const first = sites.filter((_, i) => plan.sites[i]!.isLater !== true);
  const votes = createVotes(time, first, plan.distanceMs);

  function changed(): void {
    votes.breakCutWatches();
    for (const site of sites) {
      const kind = votes.troubleOf(site);
      if (kind === site.trouble?.kind) continue;
      if (site.trouble !== undefined) site.trouble.to = time.now;
      site.trouble = kind && { kind, from: time.now, to: Infinity };
      if (site.trouble !== undefined) site.seen.faults.push(site.trouble);
    }
  }

  const world = { plan, time, sites, votes, changed };
  return world;
}

function connect({ time, sites, votes: all }: World, i: number, o: Parameters<Connect>[0]) {
  const site = sites[i]!;
  const { votes, breakWatches } = all.connect(site, o.host, () => o.reach("write register"));
  const clock = runningClock(time);
  const fleet = site.release.createFleet({
    cluster: clusterNamed(site.name, `id-${i}`),
    process: o.process,
    votes,
    watchNamespaces: [],
    clock,
    timers: o.host,
    random: site.stage.random,
    specs: o.specs,
    onVote: ignore,
    onSilence: ignore,
    onReportFailed: ignore,
  });
  return { fleet, clock, breakWatches, createController: site.release.createController };
}

export function build({ plan, time, sites }: World, i: number): void {
  const { replicas } = plan.sites[i]!;
  if (replicas > 0) sites[i]!.builtAt = time.now;
  for (let slot = 0; slot < replicas; slot++) sites[i]!.replicas.start(slot);
}

export function take(world: World, step: FleetStep): void {
  const { time, sites, votes } = world;
  const site = sites[step.site]!;
  const { say, fault } = site.stage;
  const again = (): void => void time.after(AGAIN_MS, () => take(world, step));
  if ("order" in step) {
    // A later order of the same person waits for this one.
    const earlier = world.plan.steps.filter((one) => "order" in one && one.at < step.at);
    const isNext = sites.flatMap(({ orders }) => orders).length >= earlier.length;
    if (!isNext || !votes.order(site.name, step.order)) return again();
    say?.(`PERSON ${step.order === null ? "undrains it" : `drains it: ${step.order}`}`);
    return void site.orders.push({ at: time.now, order: step.order });
  }
  if (step.do === "join") return join(world, step.votes, (text) => say?.(`PERSON join: ${text}`));
  if (site.last !== undefined) return;
  if (step.do === "lose") return lose(world, site, step);
  if (step.do === "build") return build(world, step.site);
  // No one can edit a cluster whose API server is away.
  if ("job" in step && fault("apiAway") !== undefined) return;
  if (site.builtAt < Infinity || "forMs" in step) site.take(step);
}

function join(world: World, indexes: readonly number[], say: (text: string) => void): void {
  const { sites, votes, changed } = world;
  say("begins");
  const servers = indexes.map((i) => sites[i]!);
  const joined = votes.join(servers, say);
  changed();
  void joined.then(() => {
    say("has ended, and the operators restart");
    changed();
    for (const { replicas } of sites) replicas.restartAll();
  });
}

function lose({ time, changed }: World, site: Site, { part, forMs, hangs = false }: Loss): void {
  const { stage, seen, replicas } = site;
  const until = time.now + (forMs ?? Infinity);
  const away: Ongoing = { do: "apiAway", at: 0, forMs: forMs ?? Infinity, until, hangs };
  const ends: (() => void)[] = [];
  stage.say?.(`FAULT loss of ${part}`);
  if (part === "all" || part === "operator") {
    replicas.killAll(true);
    ends.push(replicas.startAll);
  }
  if (part === "all" || part === "api") {
    seen.faults.push({ kind: "apiAway", from: time.now, to: until });
    ends.unshift(stage.disturb(away));
    replicas.cutOff(undefined);
  }
  if (part === "link" || part === "vote") {
    const field = part === "link" ? "linkDown" : "voteDown";
    site[field] ??= away;
    ends.push(() => void (site[field] === away && (site[field] = undefined)));
  }
  changed();
  if (forMs !== undefined) {
    time.after(forMs, () => {
      stage.say?.(`${part} is back`);
      for (const end of ends) end();
      changed();
    });
  } else if (part === "all") {
    const last = structuredClone(seenOf(site, time.now));
    site.last = { ...last, orders: site.orders, goneAt: time.now };
  }
}
