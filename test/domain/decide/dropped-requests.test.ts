/** Triggers and backfills that start no run: they were replaced, cancelled, stopped or taken before. */
import { describe, expect, it } from "vitest";
import { STOP_ANNOTATION, TRIGGER_ANNOTATION } from "../../../src/api/names.ts";
import { decide } from "../../../src/domain/wiring/decide.ts";
import { ledgerOf } from "../../../src/domain/decide/types.ts";
import { digestOf } from "../../../src/domain/requests/taken.ts";
import { manualJobName, triggeredJob } from "../../../src/domain/ledger/run-kind.ts";
import { withReplaced } from "../../../src/domain/requests/replaced.ts";
import { withRequestCancelled } from "../../../src/domain/runs/cancel.ts";
import { aLockedCronJob, NOON, aLedger, at } from "../../../tools/samples/objects.ts";
import { hour } from "../../builders/scene.ts";
import { backfill } from "../gates/world.ts";
import {
  checkWhole,
  CLUSTER_PAUSE,
  idle,
  NOW,
  ONE_PM,
  saying,
  type Given,
} from "./whole-decisions.ts";
import { accepted, begunUpTo } from "../../builders/queue.ts";
import { aSnapshot, present } from "../../builders/snapshot.ts";

type Annotations = Record<string, string>;

const [t1, b1] = [
  { kind: "trigger", id: "t1" },
  { kind: "backfill", id: "b1" },
] as const;
const trigger = (id: string): Annotations => ({ [TRIGGER_ANNOTATION]: id });
const morning = backfill(hour(-3), hour(-1));
const decided = { lastTick: NOON };

/** A replica has seen both versions of the annotations. */
const changed = (before: Annotations, after: Annotations, stored = {}): Given => ({
  owner: withReplaced(
    aLockedCronJob({}, { annotations: after }),
    aLockedCronJob({}, { annotations: before }),
  ),
  stored: { ...decided, ...stored },
});

describe("a trigger that another one has replaced", () => {
  const replaced = (stored = {}) =>
    changed(trigger("t1"), trigger("t2"), { triggers: ["t2"], ...stored });
  const message = saying("replaced trigger t1 in the annotation before its run started");
  checkWhole([
    [
      "is recorded as missed",
      replaced(),
      {
        do: "dropRequest",
        request: t1,
        jobName: triggeredJob("report", "t1"),
        tick: NOW,
        reason: "Superseded",
        message,
      },
    ],
    ["is recorded by the first replica", { ...replaced(), rank: 1 }, idle(NOW + 3_000)],
    [
      "is not recorded while the cluster is paused",
      { ...replaced(), ...CLUSTER_PAUSE },
      idle(ONE_PM),
    ],
    ["is not recorded if it was carried out long ago", replaced({ taken: [digestOf(t1)] }), idle()],
  ]);
});

describe("the times that a backfill had left", () => {
  const begun = begunUpTo("b1", hour(-2));
  it.each([
    [
      "are missed when another backfill replaces it",
      changed(morning, backfill(hour(-9), hour(-9), "b2")),
      -3,
      "Superseded",
    ],
    [
      "begin with the first time in its range",
      changed(backfill(hour(-3) + 1_000, hour(-1)), {}),
      -2,
      "BackfillCancelled",
    ],
    ["are those after its last run", changed(morning, {}, begun), -1, "BackfillCancelled"],
    [
      "are missed also if the job remembers it as taken",
      changed(morning, {}, { ...begun, taken: [digestOf(b1)] }),
      -1,
      "BackfillCancelled",
    ],
  ])("%s", (_, { owner, stored }, first, reason) => {
    const snapshot = accepted(aSnapshot({ owner, ledger: present(aLedger(stored)) }));
    const step = decide(snapshot);
    if (step.do !== "cancelRequest") throw new Error(`the step is ${step.do}`);
    const facts = { owner: owner!, ledger: ledgerOf(snapshot)!, past: [] };
    const ledger = withRequestCancelled(facts, step.request, {
      ...step,
      cause: "",
      at: NOW,
      replica: "a",
    });
    const [line] = ledger.unbooked ?? [];
    expect({ count: 1, ...line }).toMatchObject({
      tick: hour(-1),
      count: -first,
      reason,
      job: manualJobName("report", b1, hour(first)),
    });
    expect(ledger.decisions[0]?.message).toContain(
      first === -1 ? `run of ${at(hour(-1))}` : `from ${at(hour(first))} to ${at(hour(-1))}`,
    );
    expect(decide({ ...snapshot, ledger: present(ledger) })).not.toMatchObject({
      message: expect.stringContaining("b1"),
    });
  });
});

describe("a trigger that waits", () => {
  const jobName = triggeredJob("report", "t1");
  const stopping = (job: string): Given => ({
    annotations: { ...trigger("t1"), [STOP_ANNOTATION]: job },
    stored: decided,
  });
  checkWhole([
    [
      "is dropped when a person stops its Job",
      stopping(jobName),
      {
        do: "dropRequest",
        request: t1,
        jobName,
        tick: NOW,
        reason: "StopRequested",
        message: `a person stopped Job ${jobName}`,
      },
    ],
    [
      "starts when a person stops another Job",
      stopping("report-1"),
      { do: "launch", reason: "Triggered", tick: NOW, beside: false, manual: t1 },
    ],
  ]);
});

describe("a request whose annotation comes back", () => {
  const back = (annotations: Annotations, stored: object): Given => ({
    annotations,
    stored: { ...decided, ...stored },
  });
  const passed = {
    do: "passRequest",
    reason: "RequestDone",
    message: saying("was taken before"),
  } as const;
  checkWhole([
    [
      "starts no second run of a trigger",
      back(trigger("t1"), { taken: [digestOf(t1)] }),
      { ...passed, request: t1, tick: 0 },
    ],
    [
      "starts no time of a backfill again",
      back(morning, { taken: [digestOf(b1)] }),
      { ...passed, request: b1, tick: hour(-1) },
    ],
    [
      "is passed over once",
      back(trigger("t1"), { taken: [digestOf(t1)], triggers: ["t1"] }),
      idle(),
    ],
  ]);
});
