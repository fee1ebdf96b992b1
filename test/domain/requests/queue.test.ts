/** What the ledger keeps of a request, from its acceptance until it is forgotten. */
import { describe, expect, it } from "vitest";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import {
  periodAfter,
  periodAt,
  periodsIn,
  toRanges,
} from "../../../src/domain/formats/period-ranges.ts";
import { whyFull, withAccepted, withLaterTimes } from "../../../src/domain/requests/accept.ts";
import { isOpenIn } from "../../../src/domain/after/adopt.ts";
import { withRequestEnded, withTimeSkipped } from "../../../src/domain/requests/end.ts";
import type { AskedBackfill } from "../../../src/domain/requests/open.ts";
import {
  requestOfStatus,
  requestsStatus,
  requestStatus,
} from "../../../src/domain/requests/status.ts";
import { aRun, aStartedRun, at, HOUR } from "../../../tools/samples/objects.ts";
import { aRequest, hour, hourly } from "../../builders/queue.ts";
import { HOURLY, job } from "../gates/pipeline.ts";
import { requestsIn } from "../../../src/domain/ledger/request-queue.ts";

const report = job("report", HOURLY, [], undefined, { lastTick: hour(9), token: 7 });
const [{ owner }, empty] = [report, report.ledger!];
const facts = {
  owner,
  schedule: report.schedule!,
  scheduleText: empty.schedule,
  past: [],
  followers: ["mail"],
  now: hour(9),
  requested: { unverifiedUser: "admin" },
};
const accept = (asked: Partial<AskedBackfill>, stored: Partial<Ledger> = {}) =>
  withAccepted(
    { ...facts, ledger: { ...empty, ...stored } },
    { id: "a", uid: owner.metadata.uid, from: hour(1), to: hour(3), policy: "Forbid", ...asked },
  );
const WHY = { reason: "RequestDone", message: "it has succeeded" };

it("ranges join equal periods without a gap, and give each back", () => {
  const periods = [{ tick: hour(-5) }, ...hourly(0, 1, 2, 4), { tick: hour(6), previous: hour(4) }];
  const ranges = toRanges(periods);
  expect(ranges).toEqual([
    [hour(-5), 0, 1],
    [hour(0), HOUR, 3],
    [hour(4), HOUR, 1],
    [hour(6), 2 * HOUR, 1],
  ]);
  expect(periodsIn(ranges)).toEqual(periods);
  expect(periods.map(({ tick }) => periodAt(ranges, tick))).toEqual(periods);
  expect([periodAt(ranges, hour(3)), periodAfter(ranges, hour(6))]).toEqual([undefined, undefined]);
});

describe("the acceptance", () => {
  it.each([
    [4, aRun({ tick: hour(1), token: 5 })],
    [4, aRun({ tick: hour(3), token: 5 })],
    [7, aRun({ tick: hour(0), token: 5 })],
    [7, aRun({ tick: hour(4), token: 5 })],
    [7, aStartedRun({ tick: hour(2), token: 5 })],
  ])(
    "with --downstream counts only a claim of its range without a Job as new: %#",
    (token, run) => {
      expect(accept({ downstream: true }, { runs: [run] }).requests).toMatchObject([{ token }]);
      expect(accept({}, { runs: [run] }).requests).toMatchObject([{ token: 7 }]);
    },
  );

  it("fixes a thousand times, and the others when they are next", () => {
    const range = { from: hour(-1_001), to: hour(0) };
    const ledger = withTimeSkipped(accept(range), "a", hour(-2), WHY);
    expect(requestsStatus(ledger)).toMatchObject([{ state: "Open", total: 1_002, remaining: 2 }]);
    const extended = withLaterTimes({ ...facts, ledger }, requestsIn(ledger)[0]!);
    expect(extended.requests).toMatchObject([{ total: 1_002, periods: toRanges(hourly(-1, 0)) }]);
    expect(withTimeSkipped(extended, "a", hour(0), WHY).requests).toMatchObject([
      { state: "Done", skipped: 2 },
    ]);
    expect(accept({ ...range, downstream: true }).requests).toMatchObject([{ state: "Refused" }]);
  });

  it("limits the number and the size of the other open requests", () => {
    const ledger = {
      ...empty,
      requests: [aRequest(), aRequest({ id: "b" }), aRequest({ id: "c", state: "Done" })],
    };
    expect(whyFull(ledger, aRequest(), 2)).toBeUndefined();
    expect(whyFull(ledger, aRequest({ id: "d" }), 2)).toContain("2 requests wait");
    expect(whyFull(ledger, aRequest({ message: "x".repeat(200_000) }), 2)).toContain("Ask again");
  });
});

it("the status has the progress, and gives a lost ledger its requests back", () => {
  const [shown] = requestsStatus(withTimeSkipped(accept({ downstream: true }), "a", hour(1), WHY));
  const kept = {
    id: "a",
    kind: "Backfill",
    state: "Open",
    acceptedTime: at(hour(9)),
    from: at(hour(1)),
    to: at(hour(3)),
    total: 3,
    remaining: 2,
    skipped: 1,
    ...WHY,
  };
  expect(shown).toEqual({ ...kept, next: at(hour(2)), user: "admin", downstream: true });
  expect(requestStatus(requestOfStatus(shown!))).toEqual(kept);
});

it("a job does not adopt a request again that its ledger has forgotten", () => {
  const offered = (n: number) =>
    aRequest({
      id: `r${n}`,
      source: "Upstream",
      at: hour(n),
      downstream: { origin: "load", jobs: ["report"] },
    });
  let ledger = empty;
  for (let n = 0; n < 300; n++)
    ledger = withRequestEnded(ledger, offered(n), { state: "Cancelled" });
  expect([ledger.requests!.length, requestsStatus(ledger).length]).toEqual([20, 10]);
  expect([1, 299, 300].map((n) => isOpenIn({ owner, ledger }, offered(n)))).toEqual([
    false,
    false,
    true,
  ]);
});
