/** The steps for a request that start no Job. */
import { describe, expect, it } from "vitest";
import { decide } from "../../../src/domain/wiring/decide.ts";
import { lineOf } from "../../../src/domain/formats/past-run.ts";
import { withRequestCancelled } from "../../../src/domain/runs/cancel.ts";
import { specText } from "../../../src/domain/schedule/index.ts";
import { at, HOUR } from "../../../tools/samples/objects.ts";
import { aRequest, hour } from "../../builders/queue.ts";
import { aSnapshot, present } from "../../builders/snapshot.ts";
import { job, success } from "../gates/pipeline.ts";
import { backfill, factsOf, stepIn } from "../gates/world.ts";

const now = hour(3.5);
const decided = { anchor: hour(-9), lastTick: hour(3) };

it("a time that has succeeded since the request is passed, also during a suspension", () => {
  const past = { count: 1, lines: [lineOf({ ...success(hour(0)), token: 2, job: "other" })] };
  const ledger = {
    ...decided,
    past,
    suspended: true,
    requests: [aRequest({ id: "b1", token: 1 })],
  };
  expect(
    stepIn({ now, ledger, spec: { suspend: true }, annotations: backfill(hour(0), hour(0)) }),
  ).toMatchObject({ do: "passRequest", cursor: hour(0) });
});

it("a backfill that an older release has begun keeps the schedule from before an edit", () => {
  const old = job("report", { schedule: "30 * * * *" }, []);
  const { owner, schedule, ledger } = factsOf({
    annotations: backfill(hour(0), hour(3)),
    ledger: {
      ...decided,
      schedule: specText(old.owner.spec),
      backfill: { id: "b1", cursor: hour(0.5) },
    },
  });
  expect(
    decide(
      aSnapshot({ now, owner, schedule, ledger: present(ledger), scheduleOf: () => old.schedule }),
    ),
  ).toMatchObject({ do: "acceptRequest", scheduleText: ledger.schedule });
});

it("the step that cancels a request says why", () => {
  expect(stepIn({ now, ledger: { ...decided, requests: [aRequest()] } })).toMatchObject({
    do: "cancelRequest",
    reason: "BackfillCancelled",
    message: "a person or a deploy removed its annotation",
  });
});

describe("an annotation whose range has no time left", () => {
  const stepFor = (to: number, stored = {}) =>
    stepIn({
      now,
      askedForMs: () => HOUR,
      annotations: backfill(hour(3.1), hour(to)),
      ledger: { ...decided, ...stored },
    });

  it("ends with a warning, but not before its range has passed", () => {
    expect(stepFor(3.2)).toMatchObject({ do: "endBackfill", warns: true });
    expect(stepFor(3.9).do).toBe("nothing");
  });

  it("ends without one only if an older release has started its last run", () => {
    const begun = { id: "b1", cursor: hour(3) };
    expect(stepFor(3.2, { backfill: begun }).message).toContain("has started all its runs");
    expect(stepFor(3.2, { backfill: { ...begun, state: "Open" } })).toMatchObject({ warns: true });
  });
});

it.each([
  [aRequest({ kind: "Retry" }), `${at(hour(0))} was not run`],
  [
    aRequest({
      to: hour(1),
      periods: [[hour(0), HOUR, 2]],
      downstream: { origin: "report", jobs: [] },
    }),
    `2 times from ${at(hour(0))} to ${at(hour(1))} were not run. To run the rest: lockedcron backfill report -n team --from ${at(hour(0))} --to ${at(hour(1))}`,
  ],
  [
    aRequest({ to: hour(0.5), periods: [[hour(0.5), HOUR, 1]] }),
    `${at(hour(0.5))} was not run. A new backfill would have other times, so check it with --dry-run`,
  ],
])(
  "a cancellation names the rest, and a command only if it would run just that: %#",
  (request, rest) => {
    const { owner, ledger } = factsOf({ ledger: { ...decided, requests: [request] } });
    const why = { reason: "BackfillCancelled", cause: "of me", at: now, replica: "a" } as const;
    const [ended] = withRequestCancelled(
      { owner, ledger, past: [], schedule: job("report", owner.spec, []).schedule },
      request,
      why,
    ).requests!;
    expect(ended!.message!.split("of me. ")[1]).toBe(rest);
  },
);
