/** The steps for a request that start no Job. */
import { describe, expect, it } from "vitest";
import { decide } from "../../../src/domain/wiring/decide.ts";
import { lineOf } from "../../../src/domain/formats/past-run.ts";
import { withRequestCancelled } from "../../../src/domain/runs/cancel.ts";
import { specText } from "../../../src/domain/schedule/index.ts";
import { at, HOUR } from "../../../tools/samples/objects.ts";
import { aRequest, hour, begunUpTo, accepted } from "../../builders/queue.ts";
import { aSnapshot, present } from "../../builders/snapshot.ts";
import { job, success } from "../gates/pipeline.ts";
import { backfill, factsOf, stepIn } from "../gates/world.ts";
import { type RunRequest } from "../../../src/domain/formats/request.ts";
import { findRequest } from "../../../src/domain/ledger/request-queue.ts";
import { ledgerOf } from "../../../src/domain/decide/types.ts";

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
  ).toMatchObject({ do: "passRequest", tick: hour(0) });
});

it("a backfill of which only the progress is known keeps the schedule from before an edit", () => {
  const old = job("report", { schedule: "30 * * * *" }, []);
  const { owner, schedule, ledger } = factsOf({
    annotations: backfill(hour(0), hour(3)),
    ledger: {
      ...decided,
      schedule: specText(old.owner.spec),
      ...begunUpTo("b1", hour(0.5), "Unknown"),
    },
  });
  expect(
    decide(
      aSnapshot({ now, owner, schedule, ledger: present(ledger), scheduleOf: () => old.schedule }),
    ),
  ).toMatchObject({ do: "acceptRequest", scheduleText: ledger.schedule });
});

it("the removal of the annotation cancels its own request, and no other", () => {
  const stepFor = (request: RunRequest) =>
    stepIn({ now, ledger: { ...decided, requests: [request] } });
  expect(stepFor(aRequest({ isNamed: true }))).toMatchObject({
    do: "cancelRequest",
    reason: "BackfillCancelled",
    message: "a person or a deploy removed its annotation",
  });
  expect(stepFor(aRequest()).do).toBe("launch");
});

describe("an annotation whose range has no time left", () => {
  function endOf(to: number, stored = {}, askedMs = HOUR) {
    const { owner, schedule, ledger } = factsOf({
      annotations: backfill(hour(2.9), hour(to)),
      spec: { schedule: "0 */2 * * *" },
      ledger: { ...decided, schedule: specText({ schedule: "0 */2 * * *" }), ...stored },
    });
    const snapshot = { now, owner, schedule, ledger: present(ledger), askedForMs: () => askedMs };
    return findRequest(ledgerOf(accepted(aSnapshot(snapshot))), "b1");
  }

  it("is refused after a minute, but not before its range has passed", () => {
    expect(endOf(3.2)).toMatchObject({ state: "Refused", reason: "RequestRefused" });
    expect([endOf(3.9), endOf(3.2, {}, 59_000)]).toEqual([undefined, undefined]);
  });

  it("is done at once if it may have started its last run", () => {
    expect(endOf(3.2, begunUpTo("b1", hour(3), "Unknown"), 0)?.state).toBe("Done");
    expect(endOf(3.2, begunUpTo("b1", hour(3.2)), 0)?.state).toBe("Done");
  });

  it("is cancelled after a minute if it was known to have times left", () => {
    expect(endOf(3.2, begunUpTo("b1", hour(3)))?.state).toBe("Cancelled");
    expect(endOf(3.2, begunUpTo("b1", hour(3)), 0)).toBeUndefined();
  });
});

it.each([
  [aRequest({ kind: "Retry" }), `The run of ${at(hour(0))} did not start`],
  [
    aRequest({
      to: hour(1),
      periods: [[hour(0), HOUR, 2]],
      downstream: { origin: "report", jobs: [] },
    }),
    `2 runs from ${at(hour(0))} to ${at(hour(1))} did not start`,
  ],
  [
    aRequest({ to: hour(0.5), periods: [[hour(0.5), HOUR, 1]] }),
    `The run of ${at(hour(0.5))} did not start. A new backfill would have other runs, so check it with --dry-run`,
  ],
])(
  "a cancellation names the rest, and says if a backfill would have other runs: %#",
  (request, rest) => {
    const { owner, ledger } = factsOf({ ledger: { ...decided, requests: [request] } });
    const why = { reason: "BackfillCancelled", cause: "of me", at: now, replica: "a" } as const;
    const [ended] = withRequestCancelled(
      { owner, ledger, past: [], schedule: job("report", owner.spec, []).schedule },
      request,
      why,
    ).requests!;
    expect((ended as RunRequest).message!.split("of me. ")[1]).toBe(rest);
  },
);
