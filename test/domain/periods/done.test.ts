import { describe, expect, it } from "vitest";
import type { PastRun } from "../../../src/domain/formats/past-run.ts";
import { parseLedger, serializeLedger } from "../../../src/domain/formats/ledger-json.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { coverage } from "../../../src/domain/periods/coverage.ts";
import { MAX_DONE_SPANS } from "../../../src/domain/ledger/done-spans.ts";
import { SPAN_LISTS } from "../../../src/domain/formats/done-spans.ts";
import { aLedger, aLockedCronJob, aRun, at, HOUR, NOON } from "../../../tools/samples/objects.ts";
import { addPast, withNewResult } from "../../../src/domain/ledger/results.ts";
import { writeNeedsHistory, book } from "../../../src/domain/periods/books.ts";
import { present } from "../../../src/base/present.ts";

const hour = (count: number) => NOON + count * HOUR;
const owner = aLockedCronJob({ schedule: "0 * * * *", concurrencyPolicy: "Queue" });
owner.metadata.creationTimestamp = at(NOON);
const BACKFILL = { job: "report-babcdefghi" };
const FAILED = { outcome: "Failed" } as const;
const span = (from: number, to: number) => ({ from: hour(from), to: hour(to) });

/** An hourly job, whose ledger this release and 0.3.0 write in turns. */
function aJob() {
  const job = {
    ledger: aLedger({ anchor: NOON }),
    history: [] as PastRun[],
    reads: 0,
    isHistoryDown: false,
    /** As 0.3.0, which keeps fields that it does not know. */
    endByOld(to: number, more: Partial<PastRun> = {}) {
      const { ledger } = job;
      const [token, tick] = [ledger.token + 1, hour(to)];
      const line: PastRun = {
        tick,
        previous: hour(to - 1),
        outcome: "Succeeded",
        reason: "",
        replica: "a",
        job: `report-${to}`,
        token,
        ...more,
      };
      const lastTick = Math.max(tick, ledger.lastTick);
      const runs = ledger.runs.filter((run) => run.token !== line.token);
      job.history.push(line);
      job.ledger = {
        ...ledger,
        token,
        runs,
        lastTick,
        lastLaunched: lastTick,
        past: addPast(ledger.past, line),
      };
    },
    end(to: number, more: Partial<PastRun> = {}) {
      const facts = { owner, before: job.ledger, schedule: undefined, now: NOON };
      job.endByOld(to, more);
      const { past: _, ...rest } = job.ledger;
      const next = withNewResult(
        { ...rest, ...present({ past: facts.before.past }) },
        job.history.at(-1)!,
      );
      const reads = writeNeedsHistory(next, facts) && !job.isHistoryDown;
      job.reads += Number(reads);
      const past = reads ? job.history.slice(0, -1) : undefined;
      const text = serializeLedger(book(next, { ...facts, past }).ledger);
      job.ledger = (parseLedger(text) as { ledger: Ledger }).ledger;
    },
    spans: () => ({ ...job.ledger.openTimes?.done, counted: undefined }),
    /** Without any line. */
    stateOf: (to: number) =>
      coverage({ owner, ledger: job.ledger, past: [] }, span(to - 1, to))[0]!.is,
  };
  return job;
}

function each(first: number, last: number, act: (to: number) => void) {
  for (let to = first; to <= last; to++) act(to);
}

describe("the done spans", () => {
  it("of a year are one span, which has cost one read of the History", () => {
    const job = aJob();
    each(1, 8760, job.end);
    expect(job.spans()).toEqual({ succeeded: [{ ...span(0, 8760), runs: 8760 }] });
    expect(job.reads).toBe(1);
  });

  it("leave out a failed run, and join again after its repair", () => {
    const job = aJob();
    each(1, 30, (to) => job.end(to, to === 5 ? FAILED : {}));
    expect([4, 5, 6].map(job.stateOf)).toEqual(["doneOnce", "notDone", "doneOnce"]);
    job.end(5, BACKFILL);
    expect(job.spans()).toEqual({ succeeded: [{ ...span(0, 30), runs: 30 }] });
  });

  it("tell a backfill from a double that nobody has asked for, until a person confirms", () => {
    const job = aJob();
    each(1, 3, job.end);
    job.end(4, { previous: hour(2) });
    job.end(3, { ...BACKFILL, previous: hour(1) });
    expect(job.spans().again).toEqual([span(1, 2), { ...span(2, 3), isUnasked: true }]);
    job.end(3, { reason: "Confirmed" });
    expect([1, 2, 3].map(job.stateOf)).toEqual(["doneOnce", "doneAgain", "confirmed"]);
  });

  it("count a Job once whose end is recorded twice", () => {
    const job = aJob();
    each(1, 2, job.end);
    job.end(2, { token: job.ledger.token, replica: "b" });
    expect(job.spans()).toEqual({ succeeded: [{ ...span(0, 2), runs: 2 }] });
  });

  it("keep a doubt beside the success of another time", () => {
    const job = aJob();
    job.end(1, { ...FAILED, exitCode: 0 });
    each(3, 20, job.end);
    job.end(2, { ...BACKFILL, previous: hour(0) });
    expect([1, 2].map(job.stateOf)).toEqual(["inDoubt", "doneOnce"]);
  });

  it("beyond the bound are unknown, also after a backfill", () => {
    const job = aJob();
    each(1, MAX_DONE_SPANS + 10, (index) => job.end(2 * index));
    expect(SPAN_LISTS.flatMap((name) => job.spans()[name] ?? [])).toHaveLength(MAX_DONE_SPANS);
    job.end(4, BACKFILL);
    expect([2, 4, 100].map(job.stateOf)).toEqual(["unknown", "unknown", "doneOnce"]);
  });
});

describe("what 0.3.0 has written", () => {
  it.each([3, 30])("comes in once, before an upgrade and with %i runs in a rollback", (count) => {
    const job = aJob();
    each(1, 20, job.endByOld);
    job.end(21);
    each(22, 21 + count, job.endByOld);
    job.endByOld(2, BACKFILL);
    job.end(22 + count);
    expect(job.spans()).toEqual({
      succeeded: [{ ...span(0, 22 + count), runs: 23 + count }],
      again: [span(1, 2)],
    });
  });

  it("counts a backfill that was active at the rollback", () => {
    const job = aJob();
    job.end(1);
    const token = job.ledger.token + 1;
    job.ledger = { ...job.ledger, token, runs: [aRun({ token })] };
    job.end(2);
    job.endByOld(1, { ...BACKFILL, token });
    job.end(3);
    expect(job.stateOf(1)).toBe("doneAgain");
  });

  it("waits for a History that cannot be read", () => {
    const job = aJob();
    each(1, 20, job.endByOld);
    job.isHistoryDown = true;
    job.end(21);
    job.isHistoryDown = false;
    job.end(22);
    expect(job.spans()).toEqual({ succeeded: [{ ...span(0, 22), runs: 22 }] });
  });

  it("is unknown where lines are lost, and only a person closes that", () => {
    const job = aJob();
    each(1, 20, job.endByOld);
    job.history.splice(2, 2);
    const manual = { kind: "backfill", id: "b" } as const;
    const run = aRun({ tick: hour(3), previous: hour(2), token: job.ledger.token + 1, manual });
    job.ledger = { ...job.ledger, runs: [run] };
    job.end(3, BACKFILL);
    expect([2, 3, 4, 5].map(job.stateOf)).toEqual(["doneOnce", "unknown", "unknown", "doneOnce"]);
    job.end(3, { reason: "Confirmed" });
    expect(job.stateOf(3)).toBe("confirmed");
  });
});
