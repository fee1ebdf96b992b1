import { expect, it } from "vitest";
import { triggerAnnotations, type Annotations } from "../../../src/client/requests/manual-runs.ts";
import { queueRequested, type WantedRuns } from "../../../src/client/requests/queue.ts";
import { requesterText } from "../../../src/client/text/requested.ts";
import { boundUser } from "../../../src/domain/requests/bound-request.ts";
import { requestedOf, userAnnotations } from "../../../src/domain/requests/requested.ts";
import { aLockedCronJob, NOON } from "../../../tools/samples/objects.ts";

const UID = "0b1e6c52-7d0e-4a53-9d55-2f6f1c0e8a11";
const RANGE = { id: "a", from: NOON, to: NOON, policy: "Forbid" } as const;
const backfillOf = (range: WantedRuns, now = NOON): Annotations =>
  queueRequested({ object: aLockedCronJob() }, range, now).body.annotations;
const PATCHES = {
  trigger: triggerAnnotations({ id: "a", override: false, changes: {} }, NOON),
  backfill: backfillOf(RANGE),
};

const set = (patch: Annotations) =>
  Object.fromEntries(
    Object.entries(patch).filter((one): one is [string, string] => one[1] !== null),
  );

/** The name that a request states, and the one that the policy checks. */
function namesOf(kind: keyof typeof PATCHES, { user = "alice", uid = UID, later = {} } = {}) {
  const named = userAnnotations({ metadata: { annotations: set(PATCHES[kind]) } }, user, UID);
  const object = aLockedCronJob();
  const owner = {
    ...object,
    metadata: {
      ...object.metadata,
      uid,
      annotations: set({ ...PATCHES[kind], ...named, ...later }),
    },
  };
  return [
    requestedOf(owner, { kind, id: "a" })?.unverifiedUser,
    boundUser(owner, { kind, id: "a" }),
  ];
}

it.each(["trigger", "backfill"] as const)(
  "a %s is bound to one object, if the policy can compare its name",
  (kind) => {
    expect(namesOf(kind)).toEqual(["alice", "alice"]);
    expect(namesOf(kind, { uid: `1${UID.slice(1)}` })).toEqual(["alice", undefined]);
    expect(namesOf(kind, { user: "a\vb" })).toEqual(["a\vb", undefined]);
    expect(namesOf(kind, { user: "a".repeat(129) })).toEqual([`${"a".repeat(127)}…`, undefined]);
  },
);

it("a name does not vouch for what another person has added under the same id", () => {
  const override = { "lockedcron.io/trigger.z": '{"id":"a","policy":"Override"}' };
  expect(namesOf("trigger", { later: override })).toEqual(["alice", undefined]);
  const wider = backfillOf({ ...RANGE, from: 0 }, NOON - 1);
  expect(namesOf("backfill", { later: wider })).toEqual([undefined, undefined]);
});

it("the name of a tool cannot pass for a verified user", () => {
  expect(requesterText({ tool: "alice (verified)" })).toBe("alice__verified_");
});
