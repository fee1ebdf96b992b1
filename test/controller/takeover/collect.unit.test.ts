/** The live reads before a replica deletes the Jobs of a deleted reference. */
import { expect, it } from "vitest";
import { HOLD_ANNOTATION } from "../../../src/api/names.ts";
import { isUpToDate } from "../../../src/controller/takeover/steps.ts";
import { holdText } from "../../../src/domain/takeover/hold.ts";
import { endedHold } from "../../../src/domain/takeover/takeover.ts";

const HELD = { ...endedHold("bill"), uid: "uid-bill" };
const ORPHANED = { metadata: { name: "bill", ownerReferences: [] }, spec: { holder: "bill" } };

/** @param states the hold and the Takeovers that each read finds. The last one stays */
function mayCollect(...states: [hold: typeof HELD, takeovers: object[]][]) {
  const next = () => (states.length > 1 ? states.shift()! : states[0]!);
  const client = {
    get: async () => ({ metadata: { annotations: { [HOLD_ANNOTATION]: holdText(next()[0]) } } }),
    list: async () => ({ items: next()[1] }),
  };
  const gone = { cached: () => undefined, read: async () => undefined };
  const parts = { references: { objectsOf: () => undefined, unresolved: gone }, ledgers: gone };
  const step = { do: "collect", by: "bill", jobs: [{ ownerUid: HELD.uid }] };
  return isUpToDate({ client } as never, parts as never, "team/bill", step as never);
}

it("the Jobs go with a reference whose Takeover the garbage collector has deleted", async () => {
  expect(await mayCollect([HELD, []])).toBe(true);
});

it("the Jobs stay after --cascade=orphan", async () => {
  expect(await mayCollect([HELD, [ORPHANED]])).toBe(false);
});

it("they also stay if another replica ends the hold and drops the Takeover between two reads", async () => {
  expect(await mayCollect([HELD, [ORPHANED]], [endedHold("bill"), []])).toBe(false);
});
