/** What checkpoints and fleets learn of a request, and what the ledger takes from them. test/simulation/backfill-ends.ts has the edits. */
import { describe, expect, it } from "vitest";
import { mergeRequests, requestsToTell, withRequests } from "../../../src/domain/fleet/requests.ts";
import { NEW, type Shared } from "../../../src/domain/fleet/state.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { findRequest, withReached } from "../../../src/domain/ledger/request-queue.ts";
import { MAX_PROGRESS, withRequestEnded } from "../../../src/domain/requests/end.ts";
import { markOf } from "../../../src/domain/restore/mark.ts";
import { aLedger, aRun, HOUR, NOON } from "../../../tools/samples/objects.ts";
import { aRequest, begunUpTo } from "../../builders/queue.ts";

const to = NOON + 2 * HOUR;
const request = aRequest({ id: "b", to, periods: [[NOON, HOUR, 3]], total: 3 });
const WAITING = aLedger({ requests: [request] });
const OPEN = withReached(WAITING, "b", NOON);
const cancelled = (ledger: Ledger): Ledger =>
  withRequestEnded(ledger, findRequest(ledger, "b")!, { state: "Cancelled" });
const ENDED = cancelled(OPEN);

const told = (ledger: Ledger, shared: Shared = NEW.shared): Shared => ({
  ...shared,
  ...mergeRequests(shared, requestsToTell(ledger, shared)),
});

/** So many further requests have run and ended. */
const withOthers = (before: Ledger, count: number): Ledger =>
  Array.from({ length: count }, (_, n) => `other-${n}`).reduce(
    (ledger, id) =>
      withRequestEnded(withReached(ledger, id, NOON), aRequest({ id }), { state: "Done" }),
    before,
  );

it("an end keeps the last time, and is final", () => {
  expect(ENDED.requests).toMatchObject([{ reached: NOON, state: "Cancelled", remaining: 2 }]);
  expect(withReached(ENDED, "b", to)).toEqual(ENDED);
});

it("an open request keeps its progress, however many others end", () => {
  const ledger = withOthers(OPEN, 100);
  expect(findRequest(ledger, "b")).toEqual(findRequest(OPEN, "b"));
  expect(ledger.requests!.length).toBeLessThan(50);
});

it("a checkpoint has the end, once the last run may have its Job", () => {
  const waiting = aRun({ tick: NOON, manual: { kind: "backfill", id: "b" }, attempts: [] });
  expect(markOf({ ...ENDED, runs: [waiting] }, 1).backfill?.reached).toBe(NOON - 1);
  expect([OPEN, ENDED].map((ledger) => markOf(ledger, 1).backfill?.reached)).toEqual([NOON, to]);
});

describe("the register of a fleet", () => {
  it("gets only a cursor, which an end puts at the end of the range", () => {
    expect(told(WAITING).backfills).toEqual([]);
    expect(told(OPEN).backfills).toEqual([{ id: "b", cursor: NOON }]);
    expect(told(ENDED).backfills).toEqual([{ id: "b", cursor: to }]);
  });

  it("moves a request on, and reopens none", () => {
    expect(withRequests(aLedger(), told(OPEN))).toMatchObject(begunUpTo("b", NOON));
    expect(withRequests(WAITING, told(OPEN)).requests).toEqual(OPEN.requests);
    expect(withRequests(ENDED, told(OPEN)).requests).toEqual(ENDED.requests);
    expect(findRequest(withRequests(OPEN, told(ENDED)), "b")?.reached).toBe(to);
  });

  it("keeps a request going that another cluster has cancelled before its own first run", () => {
    const shared = told(OPEN);
    const after = told(withRequests(cancelled(WAITING), shared), shared);
    expect(after.backfills).toEqual(shared.backfills);
  });

  it("keeps its order while a cluster has no news", () => {
    const busy = withOthers(aLedger(), 3);
    const shared = told(busy, told(OPEN));
    expect(shared.backfills.map(({ id }) => id)).toEqual(["b", "other-0", "other-1", "other-2"]);
    expect(told(withRequests(busy, shared), shared).backfills).toEqual(shared.backfills);
  });

  it("does not end a request that it has still to hear of, when it is full", () => {
    const full = told(withOthers(aLedger(), MAX_PROGRESS));
    expect(findRequest(withRequests(OPEN, full), "b")).toEqual(findRequest(OPEN, "b"));
  });

  it("ends a request of which it has kept only the digest", () => {
    const shared = told(withOthers(aLedger(), MAX_PROGRESS), told(OPEN));
    expect(findRequest(withRequests(OPEN, shared), "b")).toMatchObject({ reason: "RequestDone" });
  });
});
