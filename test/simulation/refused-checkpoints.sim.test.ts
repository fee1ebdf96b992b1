/** Redis answers, and refuses checkpoints. test/lock/marks.test.ts has the real refusals. */
import { expect, it } from "vitest";
import type { LockedCronJob } from "../../src/api/types.ts";
import { conditionOf, healthOf } from "../../src/domain/objects/conditions.ts";
import { JOB_GAUGES } from "../../src/domain/status/job-gauges.ts";
import { withJobs, type World } from "./requests/world.ts";

const FULL = "Redis refuses it with OOM";
const BILL = { bill: { schedule: "1,31 * * * *" } };
const SLOTS = [0, 1, 2];

const degradedOf = (w: World) => conditionOf(w.get("bill"), "Degraded");

function refuse(w: World, slots: readonly number[]): void {
  w.replicas.markAnswers.refusalFor = (slot) => (slots.includes(slot) ? FULL : undefined);
}

/** Each change of the reason of Degraded from now on. */
function changesOf(w: World): string[] {
  const reasons: string[] = [];
  w.api.on<LockedCronJob>("lockedcronjobs", ({ before, after }) => {
    const [old, now] = [before, after].map((one) => one && conditionOf(one, "Degraded")?.reason);
    if (old !== now) reasons.push(now ?? "none");
  });
  return reasons;
}

it("a job whose checkpoint is refused runs, is Degraded, and recovers without a further run", () =>
  withJobs(BILL, async (w) => {
    refuse(w, SLOTS);
    await w.until("12:05:00");
    expect(w.times("bill")).toEqual(["12:01"]);
    expect(degradedOf(w)).toMatchObject({ reason: "CheckpointRefused", message: FULL });
    expect(conditionOf(w.get("bill"), "Ready")).toMatchObject({
      status: "True",
      reason: "Scheduled",
    });
    // A fleet and the forecast ask this, and go on.
    expect(healthOf(w.get("bill"))?.status).toBe("True");
    const gauge = JOB_GAUGES.find(({ name }) => name === "not_ready_timestamp_seconds");
    expect(gauge?.of({ owner: w.get("bill"), now: w.stage.time.now } as never)).toBeDefined();
    expect(await w.ask("status bill")).toContain(FULL);
    expect(await w.ask("list")).toContain("CheckpointRefused");
    refuse(w, []);
    await w.wait(70);
    expect(degradedOf(w)).toBeUndefined();
  }));

it("the refusal stays in the status while replicas come and go", () =>
  withJobs(BILL, async (w) => {
    const changes = changesOf(w);
    refuse(w, SLOTS);
    await w.until("12:02:00");
    for (const slot of [1, 2]) w.replicas.start(slot);
    await w.until("12:06:00");
    w.replicas.restartAll();
    await w.until("12:10:00");
    refuse(w, []);
    await w.wait(70);
    expect(changes).toEqual(["CheckpointRefused", "none"]);
  }));

it("a refusal that has ended during an outage leaves the status", () =>
  withJobs(BILL, async (w) => {
    refuse(w, SLOTS);
    await w.until("12:02:00");
    await w.withoutOperator(() => refuse(w, []));
    await w.wait(70);
    expect(degradedOf(w)).toBeUndefined();
  }));

it.each(SLOTS)("replicas do not fight if Redis refuses only the one in slot %i", (refused) =>
  withJobs(BILL, async (w) => {
    refuse(w, [refused]);
    for (const slot of [1, 2]) w.replicas.start(slot);
    await w.until("12:02:00");
    const changes = changesOf(w);
    await w.until("12:35:00");
    expect(changes).toEqual([]);
  }),
);

it("a job at rest writes no checkpoint once the refusal has ended", () =>
  withJobs(BILL, async (w) => {
    refuse(w, SLOTS);
    await w.until("12:02:00");
    refuse(w, []);
    await w.wait(70);
    let writes = 0;
    w.replicas.markAnswers.refusalFor = () => void writes++;
    await w.until("12:20:00");
    expect(writes).toBe(0);
  }));
