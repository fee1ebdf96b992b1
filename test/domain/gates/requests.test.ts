import { describe, expect, it } from "vitest";
import {
  BACKFILL_ANNOTATION,
  QUEUED_TRIGGER_PREFIX,
  STOP_ANNOTATION,
  TRIGGER_ANNOTATION,
} from "../../../src/api/names.ts";
import type { LockedCronJob } from "../../../src/api/types.ts";
import { backfillRequested } from "../../../src/client/requests/backfill.ts";
import { runRequested } from "../../../src/client/requests/manual-runs.ts";
import { stopRequested } from "../../../src/client/requests/stop.ts";
import { suspended } from "../../../src/client/requests/suspend.ts";
import { keptOfLockedCronJob } from "../../../src/controller/caches/kept.ts";
import { afterTaken, withDropped, withTriggerTaken } from "../../../src/domain/requests/taken.ts";
import { replacedIn } from "../../../src/domain/requests/replaced.ts";
import { MAX_QUEUED } from "../../../src/domain/requests/annotations.ts";
import { triggeredJob } from "../../../src/domain/ledger/run-kind.ts";
import { aLedger, aLockedCronJob, HOUR, NOON } from "../../../tools/samples/objects.ts";
import { backfill, behind, stepIn } from "./world.ts";
import { begunUpTo } from "../../builders/queue.ts";

const idle = aLedger({ lastTick: NOON });
const annotated = (annotations: Record<string, string>) => aLockedCronJob({}, { annotations });
const trigger = (id: string) => ({ kind: "trigger", id }) as const;

/** As the API server applies the patch of the command, which has read `seen`. */
function asked(
  object: LockedCronJob,
  id: string,
  { override = false, now = NOON, seen = object } = {},
): LockedCronJob {
  const { annotations } = runRequested(seen, { id, override, changes: {} }, now).body;
  const merged = Object.entries({ ...object.metadata.annotations, ...annotations });
  return annotated(
    Object.fromEntries(merged.filter((entry): entry is [string, string] => entry[1] !== null)),
  );
}

describe("triggers of the command", () => {
  it("each start one run, in their order, also if all were sent at once", () => {
    const ids = Array.from({ length: 30 }, (_, i) => `t${i}`);
    const seen = aLockedCronJob();
    const owner = ids.reduce((object, id, i) => asked(object, id, { now: NOON + i, seen }), seen);
    const started: string[] = [];
    let ledger = idle;
    for (
      let step = stepIn({ owner, ledger });
      step.do === "launch";
      step = stepIn({ owner, ledger })
    ) {
      started.push(step.manual!.id);
      ledger = withTriggerTaken(ledger, step.manual!.id);
    }
    expect(started).toEqual(ids);
    expect(Object.values(afterTaken(owner, ledger)).filter((value) => value === null)).toHaveLength(
      30,
    );
  });

  it("replace no request of kubectl", () => {
    const owner = asked(annotated({ [TRIGGER_ANNOTATION]: "by-hand" }), "t1");
    expect(stepIn({ owner, ledger: idle })).toMatchObject({ manual: { id: "by-hand" } });
  });

  it("are refused when too many wait", () => {
    const full = Array.from({ length: MAX_QUEUED }, (_, i) => [
      `${QUEUED_TRIGGER_PREFIX}${i}`,
      `t${i}`,
    ]);
    expect(() => asked(annotated(Object.fromEntries(full)), "one more")).toThrow(
      "100 triggers wait already",
    );
  });

  it("go on behind one that is not valid, which gets a warning", () => {
    const owner = asked(annotated({ [`${QUEUED_TRIGGER_PREFIX}0`]: "{" }), "t1");
    expect(stepIn({ owner, ledger: idle })).toMatchObject({ manual: { id: "t1" } });
    expect(stepIn({ owner, ledger: withTriggerTaken(idle, "t1") }).event?.message).toContain(
      "trigger.0",
    );
  });

  it("can be stopped while they wait", () => {
    const waiting = asked(aLockedCronJob(), "t1");
    const jobName = triggeredJob("report", "t1");
    const { body } = stopRequested({ object: waiting, ledger: idle }, { run: jobName }, NOON);
    expect(body?.annotations).toMatchObject({ [STOP_ANNOTATION]: jobName });
    const owner = annotated({ ...waiting.metadata.annotations, [STOP_ANNOTATION]: jobName });
    expect(stepIn({ owner, ledger: idle })).toMatchObject({
      do: "dropRequest",
      reason: "StopRequested",
      jobName,
    });
    expect(stepIn({ owner, ledger: withDropped(idle, trigger("t1")) }).do).toBe("nothing");
  });
});

describe("the option Override", () => {
  const { jobs, ledger } = behind();

  it("passes the triggers that wait, and is not left for the next one", () => {
    const owner = asked(asked(aLockedCronJob(), "t1"), "t2", { override: true, now: NOON + 1 });
    expect(stepIn({ owner, jobs, ledger })).toMatchObject({ manual: { id: "t2" }, beside: true });
    const next = annotated({ ...owner.metadata.annotations, [TRIGGER_ANNOTATION]: "t3" });
    expect(stepIn({ owner: next, jobs, ledger: { ...ledger, triggers: ["t2"] } }).do).toBe(
      "nothing",
    );
  });
});

describe("a request that is replaced in its annotation", () => {
  /** The copy of a replica that has seen these versions. */
  const seen = (...versions: Record<string, string>[]) =>
    versions
      .map(annotated)
      .reduce<LockedCronJob | undefined>(
        (known, next) => keptOfLockedCronJob(next, known),
        undefined,
      )!;
  const ids = (...all: string[]) => seen(...all.map((id) => ({ [TRIGGER_ANNOTATION]: id })));

  it("is recorded once, and then the newest one starts", () => {
    const owner = ids("t1", "t2", "t3");
    const dropped = (id: string) => ({
      do: "dropRequest",
      reason: "Superseded",
      request: trigger(id),
    });
    expect(stepIn({ owner, ledger: idle })).toMatchObject(dropped("t1"));
    const ledger = withDropped(idle, trigger("t1"));
    expect(stepIn({ owner, ledger })).toMatchObject(dropped("t2"));
    expect(stepIn({ owner, ledger: withDropped(ledger, trigger("t2")) })).toMatchObject({
      do: "launch",
      manual: { id: "t3" },
    });
  });

  it("is not recorded if it has run, has come back, or was removed", () => {
    expect(stepIn({ owner: ids("t1", "t2"), ledger: { ...idle, triggers: ["t1"] } }).do).toBe(
      "launch",
    );
    expect(stepIn({ owner: ids("t1", "t2", "t1"), ledger: idle })).toMatchObject({
      request: { id: "t2" },
    });
    expect(stepIn({ owner: seen({ [TRIGGER_ANNOTATION]: "t1" }, {}), ledger: idle }).do).toBe(
      "nothing",
    );
  });

  it("is recorded with the times that a backfill had left", () => {
    const owner = seen(
      backfill(NOON - 5 * HOUR, NOON - HOUR),
      backfill(NOON - HOUR, NOON - HOUR, "b2"),
    );
    const upTo = (cursor: number) =>
      stepIn({ owner, ledger: { ...idle, ...begunUpTo("b1", cursor) } });
    expect(upTo(NOON - 4 * HOUR)).toMatchObject({ do: "cancelRequest", request: { total: 3 } });
    expect(upTo(NOON - HOUR)).toMatchObject({ do: "launch", manual: { id: "b2" } });
  });

  describe("or a backfill that is removed", () => {
    const asked = backfill(NOON - 5 * HOUR, NOON - HOUR);
    const upTo = (cursor: number) => ({ ...idle, ...begunUpTo("b1", cursor) });

    it("is not recorded if it had finished, even if the schedule now has more times", () => {
      expect(stepIn({ owner: seen(asked, {}), ledger: upTo(NOON - HOUR) }).do).toBe("nothing");
      const edited = annotated({});
      edited.metadata.generation = 2;
      edited.spec = { ...edited.spec, schedule: "*/30 * * * *" };
      expect(replacedIn(keptOfLockedCronJob(edited, seen(asked)))).toEqual([]);
    });
  });
});

describe("people are told", () => {
  it("of a wrong backfill beside a wrong trigger", () => {
    const annotations = { [TRIGGER_ANNOTATION]: "{", [BACKFILL_ANNOTATION]: "{" };
    const { event } = stepIn({ annotations, ledger: { lastTick: NOON } });
    expect(event?.message).toMatch(/lockedcron\.io\/trigger .*lockedcron\.io\/backfill /);
  });

  it("that an id was used before", () => {
    const object = { ...aLockedCronJob(), status: { lastTrigger: "a" } };
    const textFor = (id: string) =>
      runRequested(object, { id, override: false, changes: {} }, NOON).text;
    expect(textFor("a")).toContain("no further run starts");
    expect(textFor("b")).not.toContain("no further run starts");
  });

  it("the size of a large backfill", () => {
    const textFor = (hours: number) => {
      const wanted = { id: "a", from: NOON - hours * HOUR, to: NOON, policy: "Forbid" } as const;
      return backfillRequested({ object: aLockedCronJob() }, wanted, NOON).text;
    };
    expect(textFor(500)).toContain("That is 501 runs");
    expect(textFor(5)).not.toContain("That is");
  });

  it("that a failed period may be done, if only the History of the job is left", () => {
    const past = [
      {
        tick: NOON,
        previous: NOON - HOUR,
        outcome: "Failed",
        reason: "NeverStarted",
        replica: "a",
      },
    ] as const;
    const wanted = { id: "a", from: NOON, to: NOON, policy: "Forbid" } as const;
    const { text } = backfillRequested({ object: aLockedCronJob(), past }, wanted, NOON);
    expect(text).toContain("is not known, so check your own data");
  });

  it("of no run that continues, if a suspension stops it before its Job", () => {
    const waiting = [{ source: "Schedule", job: "report-1", reason: "MutexBusy" }];
    const object = { ...aLockedCronJob(), status: { activeCount: 1, waiting } } as LockedCronJob;
    expect(suspended(object, { until: Infinity, id: "a" }, NOON).text).toBe("suspended");
  });
});
