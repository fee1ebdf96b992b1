/** etcd goes back to a snapshot, by the real `etcdutl snapshot restore`. One restore serves several namespaces. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { EventReason, Reason } from "../../src/api/reasons.ts";
import type { PastRun } from "../../src/domain/formats/past-run.ts";
import { findRecord, isOver } from "../../src/domain/ledger/request-queue.ts";
import { openWorld, type World } from "../../tools/lab/lab.ts";
import type { CreatedJob } from "../../tools/lab/ticks.ts";
import { startCluster, type ControlPlaneCluster } from "../../tools/cluster/cluster.ts";
import { restoreSnapshot, takeSnapshot } from "../../tools/cluster/snapshot.ts";
import { installCrd } from "../../tools/lab/fixture.ts";
import { startRedisNodes, type RedisServer } from "../../tools/redis/server.ts";
import { until } from "../../tools/until.ts";
import { BACKFILL, EVERY_MS, openSite, type Name, type Site } from "./etcd-site.ts";

let cluster: ControlPlaneCluster;
let world: World;
/** It does not survive. */
let doomed: RedisServer[];

beforeAll(async () => {
  const flags = { controllerManager: { "kube-api-qps": 500, "kube-api-burst": 1_000 } };
  cluster = await startCluster({ mode: "control-plane", flags });
  await installCrd(cluster);
  // Else its garbage collector learns of ledgers only after half a minute.
  await cluster.controllerManager.restart({ how: "SIGKILL" });
  world = await openWorld(cluster);
  doomed = await startRedisNodes(1, { within: cluster.dir });
});
afterAll(async () => {
  await Promise.all([world[Symbol.asyncDispose](), ...doomed.map((server) => server.stop())]);
  await cluster.stop();
});

/** What survives the restore. */
interface Case {
  readonly title: string;
  /** Something knows what has run. */
  readonly remembers: boolean;
  open(): Promise<Site>;
  whileDown?(site: Site): Promise<unknown>;
  whenBack?(site: Site): Promise<void>;
}

const urlsOf = (servers: readonly RedisServer[]): string[] => servers.map(({ url }) => url);

const REPLICAS: Case = {
  title: "the replicas live on, without Redis",
  remembers: true,
  open: () => openSite(world, { replicas: ["a", "b"], redis: [] }),
};

const REDIS: Case = {
  title: "Redis lives on, and the replica is new",
  remembers: true,
  open: () => openSite(world, { replicas: ["a"], redis: urlsOf(world.redis) }),
  whileDown: (site) => site.kill(),
  whenBack: (site) => site.start(),
};

const NOTHING: Case = {
  title: "nothing lives on, and the administrator declares the restore",
  remembers: false,
  open: () => openSite(world, { replicas: ["a"], redis: urlsOf(doomed) }),
  async whileDown(site) {
    await site.kill();
    await Promise.all(doomed.map((server) => server.wipe()));
  },
  async whenBack(site) {
    await site.command("restored", "--declare", `--operator-namespace=${site.lab.system}`);
    await site.start();
  },
};

const highest = (jobs: readonly CreatedJob[]): number => Math.max(...jobs.map((job) => job.token));

/** What a Job was created for. The time of a trigger is the moment of its claim. */
const purposeOf = ({ manual = "scheduled", tick }: CreatedJob): string =>
  manual.startsWith("trigger/") ? manual : `${manual} ${new Date(tick).toISOString()}`;

/** The scheduled times that a line of the history stands for. */
const timesOf = ({ tick, count = 1 }: Pick<PastRun, "tick" | "count">): number[] =>
  Array.from({ length: count }, (_, i) => tick - (count - 1 - i) * EVERY_MS);

describe.each([
  { how: "as it is", bump: false, cases: [REPLICAS, REDIS, NOTHING] },
  { how: "with --bump-revision --mark-compacted", bump: true, cases: [REPLICAS] },
])("a snapshot of etcd is restored $how", ({ bump, cases }) => {
  const sites = new Map<Case, Site>();
  /** Nothing after it is in the snapshot. */
  let savedAt: number;
  let backAt: number;

  const each = (step: (site: Site, of: Case) => Promise<unknown> | undefined) =>
    Promise.all([...sites].map(async ([of, site]) => step(site, of)));

  beforeAll(async () => {
    for (const one of cases) sites.set(one, await one.open());
    await each((site) => site.beforeSnapshot());
    const snapshot = await takeSnapshot(cluster);
    savedAt = Date.now();
    await each((site) => site.afterSnapshot());
    ({ backAt } = await restoreSnapshot(cluster, snapshot, {
      bump,
      whileDown: () =>
        each(async (site, of) => {
          await site.lab.seen[Symbol.asyncDispose]();
          await of.whileDown?.(site);
        }),
    }));
    await each(async (site, of) => {
      await of.whenBack?.(site);
      await site.afterRestore();
    });
  });
  afterAll(() => each(async (site) => site[Symbol.asyncDispose]()));

  describe.each(cases.map((one) => [one.title, one] as const))("%s", (_, one) => {
    const siteOf = (): Site => sites.get(one)!;

    /** Until a time has run that was due after the restore. Earlier times come first. */
    async function goesOn(name: Name): Promise<void> {
      const { seen, after } = siteOf();
      await seen.until(`${name} goes on`, () => after(name).some(({ tick }) => tick > backAt));
    }

    it("schedules go on, also of a job that was deleted since and of a new one; no time runs twice, and no token falls", async () => {
      const { before, after } = siteOf();
      for (const name of ["often", "deleted", "fresh"] as const) {
        await goesOn(name);
        const ran = [...before(name), ...after(name)].map(purposeOf);
        expect(ran).toEqual([...new Set(ran)]);
        expect(after(name).filter(({ token }) => token <= highest(before(name)))).toEqual([]);
      }
    });

    it("the token of a mutex does not fall, though its next holder has lost nothing", async () => {
      const site = siteOf();
      const { token } = await site.run("sharer", "second");
      expect(token).toBeGreaterThan(highest(site.before("asked")));
    });

    it("no trigger and no backfill runs twice, and a new trigger runs", async () => {
      const site = siteOf();
      // As GitOps applies it again. Without any memory it is a new request.
      if (one.remembers) await site.trigger("asked", "after-snapshot");
      await site.seen.until("the backfill is over", () =>
        isOver(findRecord(site.seen.ledger("asked"), BACKFILL.id)),
      );
      const { token } = await site.run("asked", "new");
      expect(site.after("asked").map(purposeOf)).toEqual(["trigger/new"]);
      expect(token).toBeGreaterThan(highest(site.before("asked")));
    });

    it("the history has each time once, and says which ones the restore took", async () => {
      const site = siteOf();
      await goesOn("often");
      const last = site.after("often").find(({ tick }) => tick > backAt)!.tick;
      const first = site.before("often")[0]!.tick;
      const due = timesOf({ tick: last, count: (last - first) / EVERY_MS + 1 });
      const history = await until(
        "the history has each time",
        () => site.history("often"),
        (runs) => due.every((time) => runs.flatMap(timesOf).includes(time)),
      );
      const times = history.flatMap(timesOf);
      expect(times).toEqual([...new Set(times)]);

      const lost = site.before("often").filter(({ tick }) => tick > savedAt);
      const told = lost.map(({ tick }) => {
        const run = history.find((line) => timesOf(line).includes(tick));
        return `${run?.outcome} ${run?.reason}`;
      });
      const [known, unknown] = [`Skipped ${Reason.Restored}`, `Missed ${Reason.MayHaveRun}`];
      expect(told[0]).toBe(one.remembers ? known : unknown);
      // The last one may have been on its way when etcd went down.
      expect(told.filter((text) => text !== told[0] && text !== unknown)).toEqual([]);
    });

    it("each job that has lost something gets one warning", async () => {
      const { seen } = siteOf();
      for (const name of ["often", "deleted", "asked"]) {
        await seen.until(`${name} is told`, () => seen.events(EventReason.Restored, name)[0]);
        expect(
          seen.events(EventReason.Restored, name).map(({ type, count = 1 }) => [type, count]),
        ).toEqual([["Warning", 1]]);
      }
      expect(seen.events(EventReason.Restored, "fresh")).toEqual([]);
    });
  });
});
