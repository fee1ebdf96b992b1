/** Runs that people ask for. */
import { describe, expect, it } from "vitest";
import { BACKFILL_ANNOTATION, TRIGGER_ANNOTATION } from "../../../src/api/names.ts";
import type { LockedCronJob, LockedCronJobSpec } from "../../../src/api/types.ts";
import type { Decision } from "../../../src/domain/decide/steps.ts";
import { waitingTriggers } from "../../../src/client/view/waiting.ts";
import { manualJobName } from "../../../src/domain/ledger/run-kind.ts";
import {
  aJobView,
  aLedger,
  aLockedCronJob,
  aRun,
  aStartedRun,
  at,
  HOUR,
  MINUTE,
  NOON,
} from "../../../tools/samples/objects.ts";
import { check } from "../../builders/decisions.ts";
import { aSnapshot, present } from "../../builders/snapshot.ts";
import { decideAccepted, begunUpTo } from "../../builders/queue.ts";

type Snapshot = Parameters<typeof aSnapshot>[0];
const asked = (
  annotations: Record<string, string>,
  spec: Partial<LockedCronJobSpec> = {},
): LockedCronJob => aLockedCronJob(spec, { annotations });
/** Nothing is due. */
const idle: Snapshot = { now: NOON + MINUTE, ledger: present(aLedger({ lastTick: NOON })) };
/** Nothing is due, and the run of noon is active. */
const active: Snapshot = {
  ...idle,
  ledger: present(aLedger({ lastTick: NOON, runs: [aStartedRun()] })),
  jobs: [aJobView({ hasLaunchFinalizer: false })],
};

const ALL = { env: ["MONTH", "DRY_RUN"], args: true };

const waitingTrigger = (object: LockedCronJob) => waitingTriggers({ object })[0]?.id;

describe("a trigger with changes", () => {
  const changes = { env: { MONTH: "secret" }, args: ["-v"] };
  const by = (manualRuns?: LockedCronJobSpec["manualRuns"]): LockedCronJob =>
    asked(
      { [TRIGGER_ANNOTATION]: JSON.stringify({ id: "t1", ...changes }) },
      manualRuns && { manualRuns },
    );
  const refused = (says: string): NonNullable<Decision["event"]> => ({
    type: "Warning",
    reason: "InvalidAnnotation",
    message: `annotation lockedcron.io/trigger: ${says}`,
    once: expect.any(String) as string,
  });
  check([
    [
      "gives them to its run",
      { ...idle, owner: by(ALL) },
      { do: "launch", manual: { id: "t1", kind: "trigger", changes } },
    ],
    [
      "starts nothing without spec.manualRuns",
      { ...idle, owner: by() },
      {
        do: "nothing",
        event: refused("variable MONTH is not allowed. Add it to spec.manualRuns.env"),
      },
    ],
    [
      "starts nothing with arguments that are not allowed",
      { ...idle, owner: by({ env: ["MONTH"] }) },
      {
        do: "nothing",
        event: refused("arguments are not allowed. Set spec.manualRuns.args to true"),
      },
    ],
  ]);

  it("has a run that waits only when it is allowed", () => {
    expect([by(ALL), by()].map(waitingTrigger)).toEqual(["t1", undefined]);
  });

  it("is not judged again after its run", () => {
    const ledger = present(aLedger({ lastTick: NOON, triggers: ["t1"] }));
    expect(decideAccepted(aSnapshot({ ...idle, owner: by(), ledger })).event).toBeUndefined();
  });
});

describe("a trigger", () => {
  const owner = asked({ [TRIGGER_ANNOTATION]: "t1" });
  const launched = {
    do: "launch" as const,
    tick: NOON + MINUTE,
    reason: "Triggered" as const,
    manual: { id: "t1", kind: "trigger" as const },
  };
  check([
    ["starts a run now", { ...idle, owner }, { ...launched, beside: false }],
    [
      "waits until the spec names only mutexes that it may use",
      { ...idle, owner, mutexes: { ok: false, reason: "MutexNotAllowed", message: "pool/z" } },
      { do: "nothing", reason: "NotDue" },
    ],
    [
      "that was carried out does nothing",
      {
        ...idle,
        owner,
        ledger: present(aLedger({ lastTick: NOON, triggers: ["t0", "t1", "t2"] })),
      },
      { do: "nothing", reason: "NotDue" },
    ],
    [
      "is left to the first in line for a while",
      { ...idle, owner, rank: 2, askedForMs: () => 3_000 },
      { do: "nothing", at: NOON + MINUTE + 400 },
    ],
    [
      "is not left to one that cannot act",
      { ...idle, owner, rank: 2, askedForMs: () => 3_400 },
      launched,
    ],
    [
      "works while it is suspended",
      {
        ...idle,
        owner: asked({ [TRIGGER_ANNOTATION]: "t1" }, { suspend: true }),
        ledger: present(aLedger({ lastTick: NOON, suspended: true })),
      },
      launched,
    ],
    ["waits while a run is active", { ...active, owner }, { do: "nothing", reason: "NotDue" }],
    [
      "does not, where runs may overlap",
      { ...active, owner: asked({ [TRIGGER_ANNOTATION]: "t1" }, { concurrencyPolicy: "Allow" }) },
      { ...launched, beside: true },
    ],
    [
      "does not, when it overrides the policy",
      {
        ...active,
        owner: asked({ [TRIGGER_ANNOTATION]: JSON.stringify({ id: "t1", policy: "Override" }) }),
      },
      { ...launched, beside: true },
    ],
    [
      "ends the run that is active, where the policy is Replace",
      { ...active, owner: asked({ [TRIGGER_ANNOTATION]: "t1" }, { concurrencyPolicy: "Replace" }) },
      { do: "stop", reason: "Replaced" },
    ],
    ["goes after a tick that is due", { owner }, { do: "launch", reason: "Due" }],
    [
      "with a policy that there is not is named, and keeps no tick from running",
      {
        owner: asked({ [TRIGGER_ANNOTATION]: JSON.stringify({ id: "t1", policy: "Now" }) }),
      },
      { do: "launch", tick: NOON, reason: "Due" },
    ],
    [
      "with a policy that there is not is named",
      {
        ...idle,
        owner: asked({ [TRIGGER_ANNOTATION]: JSON.stringify({ id: "t1", policy: "Now" }) }),
      },
      {
        do: "nothing",
        event: expect.objectContaining({
          type: "Warning",
          reason: "InvalidAnnotation",
          message: expect.stringContaining('"policy": "Override"'),
        }) as never,
      },
    ],
  ]);

  it.each([
    ["an unknown field", { id: "t2", environment: {} }],
    ["a number as a value", { id: "t2", env: { MONTH: 7 } }],
    ["no id", { env: { MONTH: "secret" } }],
    ["too much text", { id: "t2", env: { MONTH: "secret".repeat(400) } }],
  ])("with %s is refused, and no message has its values", (_, request) => {
    const text = JSON.stringify(request);
    const { event } = decideAccepted(
      aSnapshot({ ...idle, owner: asked({ [TRIGGER_ANNOTATION]: text }, { manualRuns: ALL }) }),
    );
    expect(event).toMatchObject({ type: "Warning", reason: "InvalidAnnotation" });
    expect(event?.message).toMatch(
      /^annotation lockedcron\.io\/trigger "{…}": write an id, or {"id"/,
    );
    expect(event?.message).not.toContain("secret");
  });

  it("is read as JSON, also with a line break before it", () => {
    expect(waitingTrigger(asked({ [TRIGGER_ANNOTATION]: '\n {"id": "t2"}' }))).toBe("t2");
  });

  it("that was refused is tried again for as long as it takes", () => {
    const manual = { id: "t1", kind: "trigger" as const };
    const refusal = { reason: "Forbidden", message: "quota", retryAt: NOON, count: 3 };
    const run = aRun({ manual, refusal, attempts: [] });
    const decision = decideAccepted(
      aSnapshot({
        now: NOON + 5 * HOUR,
        owner: aLockedCronJob({ startingDeadlineSeconds: 10 }),
        ledger: present(aLedger({ lastTick: NOON + 5 * HOUR, runs: [run] })),
      }),
    );
    expect(decision).toMatchObject({ do: "takeOver", reason: "RetryAfterRefusal" });
  });
});

describe("a backfill", () => {
  const range = (fields: object = {}): Record<string, string> => ({
    [BACKFILL_ANNOTATION]: JSON.stringify({
      id: "b1",
      from: at(NOON - 5 * HOUR),
      to: at(NOON - 3 * HOUR),
      ...fields,
    }),
  });
  const manual = { id: "b1", kind: "backfill" as const };
  const done = (cursor: number, id = "b1"): Snapshot => ({
    ledger: present(aLedger({ lastTick: NOON, ...begunUpTo(id, cursor) })),
  });
  check([
    [
      "launches the first tick of its range, both ends included",
      { ...idle, owner: asked(range()) },
      { do: "launch", tick: NOON - 5 * HOUR, manual, beside: false, reason: "Backfill" },
    ],
    [
      "starts before the next scheduled run is claimed",
      { now: NOON - 4_000, ledger: present(aLedger()), owner: asked(range()) },
      { do: "launch", tick: NOON - 5 * HOUR },
    ],
    [
      "goes on where it was",
      { ...idle, owner: asked(range()), ...done(NOON - 4 * HOUR) },
      { do: "launch", tick: NOON - 3 * HOUR, manual },
    ],
    [
      "ends with its range",
      { ...idle, owner: asked(range()), ...done(NOON - 3 * HOUR) },
      { do: "nothing", reason: "NotDue" },
    ],
    [
      "with another id begins anew",
      { ...idle, owner: asked(range()), ...done(NOON - 3 * HOUR, "b0") },
      { do: "launch", tick: NOON - 5 * HOUR },
    ],
    [
      "goes on where it was, also after another one",
      {
        ...idle,
        owner: asked(range()),
        ledger: present(
          aLedger({
            lastTick: NOON,
            requests: [
              { id: "b1", state: "Open", reached: NOON - 4 * HOUR },
              { id: "b2", state: "Open", reached: NOON },
            ],
            lastBackfill: "b2",
          }),
        ),
      },
      { do: "launch", tick: NOON - 3 * HOUR, manual },
    ],
    [
      "leaves alone the ticks that are still to be decided",
      {
        ...idle,
        owner: asked(range({ from: at(NOON + HOUR), to: at(NOON + 9 * HOUR) })),
      },
      { do: "nothing", reason: "NotDue" },
    ],
    ["lets ticks that are due go first", { owner: asked(range()) }, { do: "launch", tick: NOON }],
    ["waits while a run is active", { ...active, owner: asked(range()) }, { do: "nothing" }],
    [
      "does not with policy Allow",
      { ...active, owner: asked(range({ policy: "Allow" })) },
      { do: "launch", tick: NOON - 5 * HOUR, beside: true },
    ],
    [
      "works while it is suspended",
      {
        ...idle,
        owner: asked(range(), { suspend: true }),
        ledger: present(aLedger({ lastTick: NOON, suspended: true })),
      },
      { do: "launch", tick: NOON - 5 * HOUR },
    ],
    [
      "is left to the first in line for a while",
      { ...idle, owner: asked(range()), rank: 1, askedForMs: () => 2_999 },
      { do: "nothing", at: NOON + MINUTE + 1 },
    ],
    [
      "is not left to one that cannot act",
      { ...idle, owner: asked(range()), rank: 1, askedForMs: () => 3_000 },
      { do: "launch", tick: NOON - 5 * HOUR },
    ],
  ]);

  it.each([
    ["no JSON", "{"],
    ["no object", "[]"],
    ["no id", JSON.stringify({ from: at(NOON), to: at(NOON) })],
    ["no instant", JSON.stringify({ id: "b", from: "noon", to: at(NOON) })],
    [
      "a range that ends before it begins",
      range({ to: at(NOON - 9 * HOUR) })[BACKFILL_ANNOTATION]!,
    ],
    ["an unknown policy", range({ policy: "Queue" })[BACKFILL_ANNOTATION]!],
    ["an unknown field", range({ form: 1 })[BACKFILL_ANNOTATION]!],
  ])("that is %s is named, and the way out", (_, text) => {
    const owner = asked({ [BACKFILL_ANNOTATION]: text });
    const { event } = decideAccepted(aSnapshot({ ...idle, owner }));
    expect(event).toMatchObject({ type: "Warning", reason: "InvalidAnnotation" });
    expect(event?.message).toContain(`annotation lockedcron.io/backfill "${text}": write {"id"`);
  });
});

describe("a Job that runs and that the ledger does not know", () => {
  const stranger = aJobView({
    name: "report-x",
    uid: "x",
    runId: undefined,
    hasLaunchFinalizer: false,
  });
  const eventOf = (fields: Snapshot) => decideAccepted(aSnapshot({ ...idle, ...fields })).event;

  it("is told of, as native CronJob does", () => {
    expect(eventOf({ jobs: [stranger] })).toEqual({
      reason: "UnexpectedJob",
      type: "Warning",
      message: "Saw a job that the controller did not create or forgot: report-x",
      once: "unexpected x",
    });
  });

  it.each<[string, Snapshot]>([
    ["by others than the first in line", { jobs: [stranger], rank: 1 }],
    ["when it is over", { jobs: [{ ...stranger, outcome: "Complete" }] }],
    ["when it is being deleted", { jobs: [{ ...stranger, deleting: true }] }],
    ["when it is somebody else's", { jobs: [{ ...stranger, ownerUid: "other" }] }],
    [
      "when it is so new that the ledger may not have come yet",
      { jobs: [{ ...stranger, createdAt: NOON + MINUTE - 1_999 }] },
    ],
    ["when a run knows it", { ...active }],
  ])("but not %s", (_, fields) => {
    expect(eventOf(fields)).toBeUndefined();
  });
});

describe("the Job of a manual run", () => {
  const name = "n".repeat(52);
  const trigger = (id: string) => manualJobName(name, { id, kind: "trigger" }, NOON);
  const backfill = (id: string, tick: number) =>
    manualJobName(name, { id, kind: "backfill" }, tick);

  it("has a name that fits, and is the same on every replica and at every instant", () => {
    expect(trigger("t1")).toMatch(/^n{52}-m[0-9a-z]{9}$/);
    expect(trigger("t1")).toBe(manualJobName(name, { id: "t1", kind: "trigger" }, NOON + 1));
    expect(backfill("b1", NOON)).toMatch(/^n{52}-b[0-9a-z]{9}$/);
  });

  it("has a name of its own for each id and each tick", () => {
    const names = Array.from({ length: 2_000 }, (_, i) => [
      trigger(`t${i}`),
      backfill("b1", NOON + i * MINUTE),
    ]).flat();
    expect(new Set(names).size).toBe(4_000);
  });
});

it("a GUID in braces is the id of a trigger, and no JSON", () => {
  const id = "{3f2504e0-4f89-11d3-9a0c-0305e82c3301}";
  expect(waitingTrigger(asked({ [TRIGGER_ANNOTATION]: id }))).toBe(id);
});
