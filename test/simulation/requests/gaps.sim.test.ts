/** No replica and no checkpoint survives, and nobody declares a restore: which outages put runs in doubt, and which ask nobody. */
import { describe, expect, it } from "vitest";
import { GAP_LEASE } from "../../../src/api/names.ts";
import type { Lease } from "../../../src/api/types.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { watch } from "../alerts/watch.ts";
import { NAMESPACE } from "../world/replicas.ts";
import { skipTo } from "./open-times.ts";
import { withJobs, type World } from "./world.ts";

const HOUR = 3_600;
const BILL = { schedule: "0 2 * * *" };
const BACKUP = { ...BILL, concurrencyPolicy: "Forbid" };

const days = (...all: number[]): string[] => all.map((day) => `01-${day}T02:00`);
const at = (day: number): string => `2027-01-${day}T02:00:00Z`;
const LOST = [{ first: at(16), last: at(18), count: 3 }];

const heldOf = (w: World, name: string) => w.get(name).status?.restore?.mayHaveRun;
const gapOf = (w: World) =>
  w.api.find("leases", { namespace: NAMESPACE, name: GAP_LEASE }) as Lease | undefined;

async function nights(w: World, ...all: number[]): Promise<void> {
  for (const day of all) await skipTo(w, at(day));
}

/** The snapshot has the night of the 15th. An hour after that of the 18th it comes back. No replica runs yet. */
async function loseThreeNights(w: World, { bump = true, keepsRedis = false } = {}): Promise<void> {
  await nights(w, 15);
  const snapshot = w.api.backUp();
  await nights(w, 16, 17, 18);
  w.replicas.killAll(true);
  w.stage.restores++;
  await w.wait(HOUR);
  w.api.restore(snapshot, bump);
  w.nodes.restored();
  if (!keepsRedis) w.replicas.wipeRedis();
}

async function comeBack(w: World, ...slots: number[]): Promise<void> {
  for (const slot of [0, ...slots]) w.replicas.start(slot);
  await w.wait(120);
}

/** All pods die after the night of the 15th, and Redis is empty when they are back. */
async function outage(w: World, meanwhile: () => Promise<unknown>): Promise<void> {
  await nights(w, 15);
  w.replicas.killAll(true);
  await meanwhile();
  w.replicas.wipeRedis();
  await comeBack(w);
}

async function switchedOff(w: World, seconds: number): Promise<void> {
  const switchOn = w.api.switchOff();
  await w.wait(seconds);
  switchOn();
}

const play = (specs: Record<string, object>, story: (w: World) => Promise<unknown>) =>
  withJobs(specs, story, { stepMs: 120_000 });

describe("after a restore that nobody has declared", () => {
  it("the lost nights raise one alert", () =>
    play({ bill: BILL }, async (w) => {
      await loseThreeNights(w);
      await comeBack(w);
      const watched = watch(w);
      await w.wait(HOUR / 2);
      expect(watched.alerts()).toEqual([expect.stringMatching(/^needs_review [\d:]+\.\.$/)]);
    }));

  it.each([true, false])("only a job that needs every run holds its runs back (bump: %s)", (bump) =>
    play({ bill: BILL, backup: BACKUP, monthly: { schedule: "0 2 1 * *" } }, async (w) => {
      await loseThreeNights(w, { bump });
      await comeBack(w);
      expect(heldOf(w, "bill")).toEqual(LOST);
      expect(w.times("backup")).toEqual(days(15, 16, 17, 18, 18));
      expect(w.warnings().filter((text) => text.includes(" Restored:"))).toEqual([
        expect.stringMatching(/^bill Restored: .* or switched off.* 3 runs up to .* in doubt$/),
      ]);

      // The gap is over for a job that needs every run only later.
      w.edit("backup", { concurrencyPolicy: "Queue" });
      await w.wait();
      await nights(w, 19);
      expect(w.times("bill")).toEqual(days(15, 16, 17, 18, 19));
      expect(w.get("backup").status?.restore).toBeUndefined();
    }),
  );

  it("an installation without such a job does not wait", () =>
    play({ backup: BACKUP }, async (w) => {
      await loseThreeNights(w);
      w.replicas.start(0);
      await w.wait(5);
      expect(w.times("backup")).toEqual(days(15, 16, 17, 18, 18));
    }));

  it("a CronJob that is taken over needs every run if its own template names the date", () =>
    play({}, async (w) => {
      const containers = [{ name: "main", image: "bill", args: ["$(LOCKEDCRON_SCHEDULED_DATE)"] }];
      const template = { spec: { restartPolicy: "Never", containers } };
      w.api.create(resources.cronJobs, {
        metadata: w.keyOf("bill"),
        spec: { ...BILL, jobTemplate: { spec: { template } } },
      } as never);
      w.api.create(resources.lockedCronJobs, {
        metadata: w.keyOf("bill"),
        spec: { cronJobRef: { name: "bill" } },
      } as never);
      await w.wait();
      await loseThreeNights(w);
      await comeBack(w);
      expect(heldOf(w, "bill")).toEqual(LOST);
      expect(w.times("bill")).toEqual(days(15, 16, 17, 18));
    }));

  it("a checkpoint that has survived answers instead of a person", () =>
    play({ bill: BILL }, async (w) => {
      await loseThreeNights(w, { keepsRedis: true });
      await comeBack(w);
      expect([gapOf(w), heldOf(w, "bill")]).toEqual([undefined, undefined]);
      expect(w.times("bill")).toEqual(days(15, 16, 17, 18));
    }));

  it.each<[string, (w: World) => Promise<unknown>]>([
    ["three replicas start together", (w) => comeBack(w, 1, 2)],
    [
      "a second replica starts late, and its watch of Leases lags",
      async (w) => {
        w.replicas.start(0);
        await w.wait(10);
        w.replicas.start(1);
        await w.wait(5);
        const lag = { do: "oldWatches", at: 0, forMs: 60_000, slot: 1, only: "leases" } as const;
        const end = w.stage.disturb({ ...lag, until: w.stage.time.now + lag.forMs });
        // The first replica records the gap, writes checkpoints, and can move no ledger forward.
        const full = { do: "ledgerFull", at: 0, forMs: 15_000 } as const;
        const free = w.stage.disturb({ ...full, until: w.stage.time.now + full.forMs });
        await w.wait(15);
        w.replicas.crash({ do: "kill", at: 0, slot: 0 });
        free();
        await w.wait(45);
        end();
        await w.wait(120);
      },
    ],
    ...[5, 19].map((seconds): [string, (w: World) => Promise<unknown>] => [
      `the first process dies ${seconds} s after it has seen the sign, and its pod starts again`,
      async (w) => {
        w.replicas.startAll();
        await w.wait(seconds);
        w.replicas.killAll();
        w.replicas.startAll();
        await w.wait(120);
      },
    ]),
    [
      "the first process dies right after its record of the gap",
      async (w) => {
        const recorded = Promise.withResolvers<void>();
        w.api.on<Lease>(
          "leases",
          ({ after }) => after?.metadata.name === GAP_LEASE && recorded.resolve(),
        );
        w.replicas.start(0);
        await recorded.promise;
        w.replicas.killAll(true);
        await w.wait(2 * HOUR);
        await comeBack(w);
      },
    ],
    [
      "the operator starts ten hours after the API server",
      (w) => w.wait(10 * HOUR).then(() => comeBack(w)),
    ],
  ])("no night runs again if %s", (_, start) =>
    play({ bill: BILL }, async (w) => {
      await loseThreeNights(w, { bump: false });
      await start(w);
      expect(heldOf(w, "bill")).toEqual(LOST);
      expect(w.times("bill")).toEqual(days(15, 16, 17, 18));
    }),
  );

  it("a second restore is found, too", () =>
    play({ bill: BILL }, async (w) => {
      await loseThreeNights(w);
      await comeBack(w);
      await w.ask("restored bill --dismiss");
      const snapshot = w.api.backUp();
      await nights(w, 19);
      w.replicas.killAll(true);
      w.api.restore(snapshot, true);
      w.replicas.wipeRedis();
      await comeBack(w);
      expect(heldOf(w, "bill")).toEqual([{ first: at(19), last: at(19), count: 1 }]);
      expect(w.times("bill")).toEqual(days(15, 16, 17, 18, 19));
    }));

  it("a backfill that was under way in the snapshot does not go on by itself", () =>
    play({ bill: { schedule: "0 2 1 * *" } }, async (w) => {
      w.pods("bill", { seconds: 60 });
      await w.ask("backfill bill --from 2026-10-01 --to 2026-12-01 --yes");
      const snapshot = w.api.backUp();
      await w.wait(300);
      w.replicas.killAll(true);
      w.api.restore(snapshot, true);
      w.nodes.restored();
      w.replicas.wipeRedis();
      await comeBack(w);
      await w.wait(300);
      expect(w.times("bill")).toEqual(["10-01T02:00", "11-01T02:00", "12-01T02:00"]);
      expect(heldOf(w, "bill")).toMatchObject([{ count: 2 }]);
    }));
});

describe("nobody is asked", () => {
  it.each<[string, (w: World) => Promise<unknown>, number[]]>([
    ["the only pod is away for a night", (w) => w.wait(24 * HOUR), [15, 16]],
    ["the nodes sleep for a weekend", (w) => w.wait(72 * HOUR), [15, 16, 17, 18]],
    [
      "a cluster with 3,000 writes a second has no operator for three days",
      (w) => w.wait(72 * HOUR).then(() => w.api.othersWrite(3_000 * 72 * HOUR)),
      [15, 16, 17, 18],
    ],
    [
      "the store takes its revisions from a clock",
      (w) => w.wait(24 * HOUR).then(() => w.api.othersWrite(w.stage.time.now * 1000)),
      [15, 16],
    ],
  ])("if %s", (_, meanwhile, ran) =>
    play({ bill: BILL }, async (w) => {
      await outage(w, () => meanwhile(w));
      expect(w.times("bill")).toEqual(days(...ran));
      expect(gapOf(w)).toBeUndefined();
    }),
  );

  it("if the only machine reboots when a run is due", () =>
    play({ bill: { schedule: "10 12 * * *" } }, async (w) => {
      w.replicas.killAll(true);
      await switchedOff(w, HOUR / 2);
      w.replicas.wipeRedis();
      await comeBack(w);
      expect(w.times("bill")).toEqual(["12:10"]);
    }));

  it("if the API server was away for hours, and a new replica is back before one that has survived", () =>
    play({ bill: { schedule: "0 13 * * *" } }, async (w) => {
      w.replicas.crash({ do: "freeze", at: 0, slot: 0, backMs: (2 * HOUR + 10) * 1000 });
      await switchedOff(w, 2 * HOUR);
      w.replicas.wipeRedis();
      w.replicas.start(1);
      await w.wait(120);
      expect(w.times("bill")).toEqual(["13:00"]);
      expect(gapOf(w)).toBeUndefined();
    }));

  it("if the cluster was switched off after the operator had shut down", () =>
    play({ bill: BILL }, async (w) => {
      w.replicas.crash({ do: "stop", at: 0, slot: 0 });
      await w.wait();
      await switchedOff(w, 48 * HOUR);
      w.replicas.wipeRedis();
      await comeBack(w);
      expect(w.times("bill")).toEqual(days(15, 16));
    }));

  it("if the pod of a cluster that had a gap long ago is replaced", () =>
    play({ bill: BILL }, async (w) => {
      await loseThreeNights(w);
      await comeBack(w);
      const recorded = gapOf(w);
      w.api.othersWrite(2e9);
      await w.wait();
      w.replicas.crash({ do: "stop", at: 0, slot: 0 });
      await w.wait(24 * HOUR);
      w.replicas.wipeRedis();
      await comeBack(w);
      expect(w.times("bill")).toEqual(days(15, 16, 17, 18, 19));
      expect(gapOf(w)).toBe(recorded);
    }));
});

it("after a cluster has lost its power, one command starts the runs of all jobs, each once", () =>
  play({ bill: BILL, sum: { after: [{ name: "bill" }] }, tax: BILL, backup: BACKUP }, async (w) => {
    await outage(w, () => switchedOff(w, 72 * HOUR));
    expect(w.times("backup")).toEqual(days(15, 18));
    const command = /lockedcron (restored --all-namespaces --start)/.exec(
      await w.ask("restored -A"),
    );

    const unasked = await w.run(command![1]!);
    expect(unasked).toMatchObject({ code: 1, error: expect.stringContaining("3 of 3 jobs") });
    expect(w.times("bill")).toEqual(days(15));

    for (const _ of ["once", "again"]) await w.ask(`${command![1]} --yes`);
    await w.wait(120);
    for (const name of ["bill", "sum", "tax"]) {
      expect(w.times(name)).toEqual(days(15, 16, 17, 18));
      expect(heldOf(w, name)).toBeUndefined();
    }
    expect(await w.run(command![1]!)).toMatchObject({ code: 0, out: "" });
  }));
