/** Rollouts from the controller of a release to this one, on virtual time. The verdict comes from the Jobs. */
import { describe, expect, it } from "vitest";
import { NAME_LABEL } from "../../../src/api/names.ts";
import type { Job } from "../../../src/api/types.ts";
import { healthOf } from "../../../src/domain/objects/conditions.ts";
import { LEDGER_VERSION, type Ledger } from "../../../src/domain/formats/ledger.ts";
import { LAST_RELEASE, OLDER_FORMAT } from "../../lock/stored/source.ts";
import { faultsOf, startOf, type Start } from "../../upgrade/verdict.ts";
import { releaseOf, timeOf, untilMinute, withBilling, type Billing } from "../fleet/billing.ts";
import { THIS_RELEASE } from "../fleet/world.ts";
import type { Crash } from "../plan.ts";
import { withJobs, type World } from "../requests/world.ts";
import { personAt } from "../world/command-line.ts";

type Release = typeof THIS_RELEASE;

const released = await releaseOf(LAST_RELEASE);
const olderFormat = await releaseOf(OLDER_FORMAT);
const STEP_MS = 10_000;
/** A Job that is gone cannot keep a second one of its name out. */
const OFTEN = {
  schedule: "*/10 * * * * *",
  catchUp: { policy: "All" },
  successfulJobsHistoryLimit: 0,
};
const JOBS = {
  queue: OFTEN,
  allow: { ...OFTEN, concurrencyPolicy: "Allow" },
  mutex: { ...OFTEN, lock: { mutexes: ["db"] } },
  rival: { ...OFTEN, lock: { mutexes: ["db"] } },
};
const NAMES = Object.keys(JOBS);

function rolloutIn(w: World, count: number) {
  const starts: Start[] = [];
  const lockStates = new Set<string>();
  w.api.on<Job>("jobs", ({ before, after }) => {
    if (!before && after!.metadata.labels![NAME_LABEL] !== "long") starts.push(startOf(after!));
  });
  /** By replica. */
  const releases = new Map<string, Release>();
  let slots = 0;
  /** A crash that waits for a step of the protocol would hit the first replica that comes there. */
  let awaited: { slot: number; point: string } | undefined;
  /** @returns its slot */
  async function add(release: Release): Promise<number> {
    const slot = slots++;
    w.replicas.release.createController = ({ locks, onStep, ...o }) => {
      releases.set(o.replica, release);
      return release.createController({
        ...o,
        async onStep(point, ...rest) {
          if (point === awaited?.point) {
            if (slot !== awaited.slot) return;
            awaited = undefined;
          }
          await onStep?.(point, ...rest);
        },
        locks: {
          ...locks,
          async extendMany(entries) {
            const states = await locks.extendMany(entries);
            for (const [i, { key }] of entries.entries())
              if (key.endsWith("/long")) lockStates.add(states[i]!);
            return states;
          },
        },
      });
    };
    w.replicas.start(slot);
    await w.wait(4);
    return slot;
  }
  function end(slot: number, crash: Partial<Crash> = {}): void {
    expect(awaited, "a crash that has not happened").toBeUndefined();
    if (crash.point !== undefined) awaited = { slot, point: crash.point };
    w.replicas.crash({ do: "stop", at: 0, slot, podGoes: true, ...crash });
  }
  return {
    add,
    end,
    starts,
    lockStates,
    /** The releases whose replicas have started the last runs of the jobs. */
    starters: () =>
      new Set(
        NAMES.flatMap((name) => (JSON.parse(w.ledgerText(name)) as Ledger).decisions.slice(-2)).map(
          ({ replica }) => releases.get(replica),
        ),
      ),
    versions: () => new Set(NAMES.map((name) => JSON.parse(w.ledgerText(name)).version)),
    faults: () => faultsOf(starts, { names: NAMES, stepMs: STEP_MS, until: w.stage.time.now }),
    /** As the Deployment of the chart does: one more, and then one less. The last old one stays. */
    async upToTheLast(): Promise<void> {
      for (let slot = 0; slot < count; slot++) {
        await add(THIS_RELEASE);
        if (slot < count - 1) end(slot);
      }
    },
  };
}

type Rollout = ReturnType<typeof rolloutIn>;

/** So many old replicas have run the jobs for a minute, and the run of `long` is active. */
const withOld = (
  old: Release,
  count: number,
  seed: number,
  play: (w: World, r: Rollout) => Promise<unknown>,
) =>
  withJobs(
    {},
    async (w) => {
      w.replicas.crash({ do: "stop", at: 0, slot: 0, podGoes: true });
      await w.wait(1);
      const rollout = rolloutIn(w, count);
      for (let i = 0; i < count; i++) await rollout.add(old);
      w.pods("long", { seconds: 3_600 });
      w.create("long", { schedule: "1 12 * * *", lock: { leaseSeconds: 10 } });
      for (const [name, spec] of Object.entries(JOBS)) w.create(name, spec);
      await w.wait(60 + seed);
      await play(w, rollout);
    },
    { seed },
  );

const degraded = (w: World): string[] =>
  NAMES.map((name) => healthOf(w.get(name)))
    .filter((health) => health?.status !== "True")
    .map((health) => health!.reason);

const ENDS: Record<string, Partial<Crash>> = {
  stops: {},
  "is killed": { do: "kill" },
  "is killed after a claim": { do: "kill", point: "claimed" },
  "is frozen, and wakes": { do: "freeze", backMs: 45_000 },
  "is frozen after a claim, and wakes": { do: "freeze", point: "claimed", backMs: 45_000 },
};
const CASES = Object.keys(ENDS).flatMap((how) =>
  [1, 3].flatMap((count) => [1, 4, 8].map((seed) => ({ how, count, seed }))),
);

describe("from 0.5.0, which has the same ledger format", () => {
  // Beside three new replicas, the last old one may be first for no job, and so never claim.
  it.each(CASES.filter(({ how, count }) => count === 1 || !ENDS[how]!.point))(
    "the last of $count old replicas $how, seed $seed",
    ({ how, count, seed }) =>
      withOld(released, count, seed, async (w, r) => {
        await r.upToTheLast();
        await w.wait(30);
        expect(degraded(w)).toEqual([]);
        r.end(count - 1, ENDS[how]);
        await w.wait(120);
        r.end(count - 1);
        await w.wait(60);
        expect(r.starters()).toEqual(new Set([THIS_RELEASE]));
        expect(r.faults()).toEqual([]);
        expect(r.lockStates).toEqual(new Set(["renewed"]));
        expect(degraded(w)).toEqual([]);
      }),
  );

  it("a restart that 0.5.0 finds after a rollback becomes a failure that a person sees", () =>
    withJobs({ dump: { schedule: "*/2 * * * *", concurrencyPolicy: "Forbid" } }, async (w) => {
      await w.until("12:03:00");
      w.pods("dump", { isRefused: true });
      await w.until("12:04:03");
      w.replicas.release.createController = released.createController;
      await w.withoutOperator(() => {});
      await w.until("12:05:00");
      expect(await w.outcomes("dump")).toEqual(["Succeeded", "Failed", "Missed"]);
      expect(w.get("dump").status?.consecutiveFailures).toBe(1);
    }));

  it("both versions start runs while a rollout is stuck for ten minutes", () =>
    withOld(released, 1, 1, async (w, r) => {
      await r.upToTheLast();
      await w.wait(600);
      expect(r.starters()).toEqual(new Set([released, THIS_RELEASE]));
      expect(r.faults()).toEqual([]);
      expect(r.lockStates).toEqual(new Set(["renewed"]));
      expect(degraded(w)).toEqual([]);
    }));

  it.each(Object.keys(ENDS))(
    "a finished upgrade is rolled back and repeated, and each last replica %s",
    (how) =>
      withOld(released, 1, 1, async (w, r) => {
        for (const release of [THIS_RELEASE, released, THIS_RELEASE]) {
          const last = (await r.add(release)) - 1;
          r.end(last, ENDS[how]);
          await w.wait(120);
          r.end(last);
          await w.wait(60);
          expect(r.starters()).toEqual(new Set([release]));
          expect(r.faults()).toEqual([]);
          expect(degraded(w)).toEqual([]);
        }
        expect(r.lockStates).toEqual(new Set(["renewed"]));
      }),
  );
});

describe("from an older ledger format, for whose replicas the new ones wait", () => {
  it.each(CASES.filter(({ seed }) => seed === 1))(
    "the last of $count old replicas $how, seed $seed",
    ({ how, count, seed }) =>
      withOld(olderFormat, count, seed, async (w, r) => {
        await r.upToTheLast();
        await w.wait(30);
        expect(r.versions()).not.toContain(LEDGER_VERSION);
        expect(degraded(w)).toEqual([]);
        r.end(count - 1, ENDS[how]);
        await w.wait(120);
        r.end(count - 1);
        await w.wait(60);
        expect(r.versions()).toEqual(new Set([LEDGER_VERSION]));
        expect(r.faults()).toEqual([]);
        expect(r.lockStates).toEqual(new Set(["renewed"]));
        expect(degraded(w)).toEqual([]);
      }),
  );

  it("a rollout that is stuck for ten minutes is undone", () =>
    withOld(olderFormat, 3, 1, async (w, r) => {
      await r.upToTheLast();
      await w.wait(600);
      for (const slot of [3, 4, 5]) {
        await r.add(olderFormat);
        r.end(slot);
      }
      await w.wait(60);
      expect(r.versions()).not.toContain(LEDGER_VERSION);
      expect(r.faults()).toEqual([]);
      expect(degraded(w)).toEqual([]);
    }));

  it("after a rollback the old release starts nothing and says why, and the next upgrade loses nothing", () =>
    withOld(olderFormat, 1, 1, async (w, r) => {
      await r.upToTheLast();
      r.end(0);
      await w.wait(30);
      const old = await r.add(olderFormat);
      await w.wait(60);
      expect(r.faults()).toEqual([]);

      r.end(1);
      await w.wait(2);
      const count = r.starts.length;
      await w.wait(60);
      expect(r.starts).toHaveLength(count);
      expect(degraded(w)).toEqual(NAMES.map(() => "LedgerUnreadable"));
      expect(healthOf(w.get("queue"))!.message).toMatch(/newer release.*Upgrade this replica/);

      await r.add(THIS_RELEASE);
      await w.wait(10);
      expect(r.starts.length).toBeGreaterThan(count);
      r.end(old);
      await w.wait(180);
      expect(r.faults().filter((fault) => !fault.includes("late"))).toEqual([]);
      expect(degraded(w)).toEqual([]);
    }));
});

/** A new replica joins the old one, which ends ten seconds later. */
function upgrade({ site }: Billing["eu"], how: Crash["do"]): void {
  site.release = THIS_RELEASE;
  site.replicas.start(1);
  setTimeout(() => site.replicas.crash({ do: how, at: 0, slot: 0, podGoes: true }), 10_000);
}

/** With the command line of the cluster's release. */
async function ask({ site }: Billing["eu"], line: string): Promise<void> {
  const result = await personAt(site.stage, "team", site.release.runCli).command(
    ...line.split(" "),
  );
  expect(result.code === 0 ? "" : result.error).toBe("");
}

const FLEETS = (["eu", "us"] as const).flatMap((first) =>
  (["eu", "us"] as const).flatMap((skips) =>
    (["stop", "kill"] as const).map((how) => ({ first, skips, how })),
  ),
);

it.each(FLEETS)(
  "a fleet is upgraded with $first first ($how). A time that $skips skips gives its period to the other cluster",
  ({ first, skips, how }) =>
    withBilling(
      {},
      async (b) => {
        const other = skips === "eu" ? "us" : "eu";
        const starts: Start[] = [];
        for (const { api } of [b.eu, b.us])
          api.on<Job>("jobs", ({ before, after }) => before ?? starts.push(startOf(after!)));
        await untilMinute(1.8);
        upgrade(b[first], how);
        await untilMinute(3.3);
        b[other].order("drained");
        await untilMinute(4.3);
        await ask(b[skips], `skip bill --run ${timeOf(5)}`);
        await untilMinute(5.3);
        b[other].order(null);
        b[skips].order("drained");
        await untilMinute(6.3);
        b[skips].order(null);
        await untilMinute(6.8);
        upgrade(b[first === "eu" ? "us" : "eu"], how);
        await untilMinute(9.6);
        expect(b.periods).toContain(`${other} 4-6`);
        expect(b.periods.slice(1).map((period) => period.slice(3))).toEqual(
          "1-2 2-3 3-4 4-6 6-7 7-8 8-9".split(" "),
        );
        expect(starts.filter(({ time, created }) => created - time > 30_000)).toEqual([]);
        for (const site of [b.eu, b.us]) expect(await site.faults(2, 9)).toEqual([]);
      },
      released,
    ),
);

it("a time that 0.5.0 has skipped keeps its period open after the upgraded cluster has changed the list", () =>
  withBilling(
    { schedule: "*/5 * * * *" },
    async (b) => {
      await untilMinute(1);
      upgrade(b.us, "stop");
      await untilMinute(6);
      await ask(b.eu, `skip bill --run ${timeOf(10)}`);
      await untilMinute(11);
      await ask(b.us, `skip bill --run ${timeOf(60)}`);
      await untilMinute(16);
      expect(b.periods.slice(1)).toEqual(["eu 5-15"]);
    },
    released,
  ));

it("replicas of both versions in one cluster do not rewrite each other's part of the register", async () => {
  async function writesBeside(second: Release): Promise<number> {
    let writes = 0;
    const play = async ({ eu, us, periods }: Billing) => {
      await untilMinute(0.7);
      await eu.command("skip", "bill", "--run", timeOf(2));
      await untilMinute(2.3);
      for (const { site } of [eu, us]) {
        site.release = second;
        site.replicas.start(1);
      }
      await untilMinute(2.6);
      for (const { api } of [eu, us]) api.on("configmaps", () => writes++);
      await untilMinute(8.6);
      expect(periods.map((period) => period.slice(3))).toEqual(
        "0-1 1-3 3-4 4-5 5-6 6-7 7-8".split(" "),
      );
    };
    await withBilling({}, play, released);
    return writes;
  }
  expect(await writesBeside(THIS_RELEASE)).toBeLessThanOrEqual(await writesBeside(released));
});

it.each(["eu", "us"] as const)("a backfill goes on while a fleet is upgraded, %s first", (first) =>
  withBilling(
    {},
    async (b) => {
      await untilMinute(1.2);
      b.work.lastsMs = 15_000;
      await ask(b.eu, `backfill bill --from ${timeOf(-12)} --to ${timeOf(-1)} --yes`);
      await untilMinute(1.8);
      upgrade(b[first], "stop");
      await untilMinute(2.5);
      b.eu.order("drained");
      await untilMinute(3.2);
      b.eu.order(null);
      upgrade(b[first === "eu" ? "us" : "eu"], "stop");
      await untilMinute(12.6);
      const times = b.periods.map((period) => Number(/\d-(-?[\d.]+)$/.exec(period)![1]));
      const all = Array.from({ length: 25 }, (_, i) => i - 12).filter((minute) => minute !== 0);
      expect(times.toSorted((x, y) => x - y)).toEqual(all);
    },
    released,
  ),
);

const older = await releaseOf("f7d0af7b");

it("a cluster with 0.3.0 that was forgotten in a fleet repeats no time", () =>
  withBilling(
    {},
    async (b) => {
      await untilMinute(1.8);
      upgrade(b.eu, "stop");
      for (const [minute, order] of [
        [3.3, "drained"],
        [5.3, null],
      ] as const) {
        await untilMinute(minute);
        b.eu.order(order);
      }
      await untilMinute(7.6);
      expect(b.periods.slice(1)).toEqual("eu 1-2,eu 2-3,us 3-4,us 4-5,eu 5-6,eu 6-7".split(","));
    },
    older,
  ));
