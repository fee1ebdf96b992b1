/** How the end of a backfill reaches checkpoints and fleets. test/simulation/backfill-ends.ts has the edits. */
import { expect, it } from "vitest";
import { mergeRequests, withRequests } from "../../../src/domain/fleet/requests.ts";
import { NEW } from "../../../src/domain/fleet/state.ts";
import { withEnd, withRequestTaken } from "../../../src/domain/requests/taken.ts";
import { markOf } from "../../../src/domain/restore/mark.ts";
import { aLedger, aRun, HOUR, NOON } from "../../../tools/samples/objects.ts";

const REQUEST = { kind: "backfill", id: "b" } as const;
const to = NOON + HOUR;
const OPEN = withRequestTaken(aLedger(), REQUEST, NOON);
const ENDED = withEnd(OPEN, { id: "b", to });

it("an end moves the cursor past the whole range, and stays", () => {
  expect(ENDED.backfill).toEqual({ id: "b", cursor: to, last: NOON, state: "Done" });
  expect(withRequestTaken(ENDED, REQUEST, to + HOUR)).toEqual(ENDED);
});

it("a checkpoint has the end, once the last run may have its Job", () => {
  const waiting = aRun({ tick: NOON, manual: REQUEST, attempts: [] });
  expect(markOf({ ...ENDED, runs: [waiting] }, 1).backfill?.cursor).toBe(NOON - 1);
  expect(markOf(ENDED, 1).backfill?.cursor).toBe(to);
});

it("a register gets only the cursor, and reopens nothing", () => {
  const sharedBy = (ledger = OPEN) => ({ ...NEW.shared, ...mergeRequests(NEW.shared, ledger) });
  expect(sharedBy(ENDED).backfills).toEqual([{ id: "b", cursor: to }]);
  expect(withRequests(ENDED, sharedBy(OPEN)).backfill).toEqual(ENDED.backfill);
  expect(withRequests(OPEN, sharedBy(ENDED)).backfill?.cursor).toBe(to);
  expect(withRequests(aLedger(), sharedBy(OPEN)).backfill).toEqual(OPEN.backfill);
});
