/** Triggers and backfills that start no run: they were replaced, cancelled, stopped or taken before. */
import { describe } from "vitest";
import { STOP_ANNOTATION, TRIGGER_ANNOTATION } from "../../../src/api/names.ts";
import { digestOf } from "../../../src/domain/ledger/requests-done.ts";
import { manualJobName, triggeredJob } from "../../../src/domain/manual/manual.ts";
import { withReplaced } from "../../../src/domain/manual/replaced.ts";
import { aLockedCronJob, NOON } from "../../../tools/samples/objects.ts";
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
  type Want,
} from "./whole-decisions.ts";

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
        count: 1,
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
    ["is not recorded if it was carried out long ago", replaced({ done: [digestOf(t1)] }), idle()],
  ]);
});

describe("the times that a backfill had left", () => {
  const dropped = (first: number, count: number, reason: string, text: string): Want => ({
    do: "dropRequest",
    request: b1,
    jobName: manualJobName("report", b1, hour(first)),
    tick: hour(-1),
    count,
    reason,
    message: saying(text),
  });
  const begun = { backfill: { id: "b1", cursor: hour(-2) } };
  checkWhole([
    [
      "are missed when another backfill replaces it",
      changed(morning, backfill(hour(-9), hour(-9), "b2")),
      dropped(-3, 3, "Superseded", "before 3 of its runs started"),
    ],
    [
      "begin with the first time in its range",
      changed(backfill(hour(-3) + 1_000, hour(-1)), {}),
      dropped(-2, 2, "BackfillCancelled", "2 times were not run"),
    ],
    [
      "are those after its last run",
      changed(morning, {}, begun),
      dropped(-1, 1, "BackfillCancelled", "1 time was not run"),
    ],
    [
      "are missed also if the job remembers it as taken",
      changed(morning, {}, { ...begun, done: [digestOf(b1)] }),
      dropped(-1, 1, "BackfillCancelled", "1 time was not run"),
    ],
  ]);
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
        count: 1,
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
      back(trigger("t1"), { done: [digestOf(t1)] }),
      { ...passed, request: t1, cursor: 0 },
    ],
    [
      "starts no time of a backfill again",
      back(morning, { done: [digestOf(b1)] }),
      { ...passed, request: b1, cursor: hour(-1) },
    ],
    [
      "is passed over once",
      back(trigger("t1"), { done: [digestOf(t1)], triggers: ["t1"] }),
      idle(),
    ],
  ]);
});
