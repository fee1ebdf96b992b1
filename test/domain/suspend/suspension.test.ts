import { describe, expect, it } from "vitest";
import {
  SUSPEND_NOTE_ANNOTATION,
  SUSPEND_UNTIL_ANNOTATION,
  TRIGGER_ANNOTATION,
} from "../../../src/api/names.ts";
import type { Lease } from "../../../src/api/types.ts";
import type { Run } from "../../../src/domain/formats/run.ts";
import {
  pauseOf,
  suspensionOf,
  untilAndWhy,
  type Suspension,
} from "../../../src/domain/suspend/suspension.ts";
import { check } from "../../builders/decisions.ts";
import {
  aLedger,
  aLockedCronJob,
  anAttempt,
  aRun,
  at,
  HOUR,
  NOON,
} from "../../../tools/samples/objects.ts";
import { present } from "../../builders/snapshot.ts";

const marked = present(aLedger({ suspended: true }));
const end = NOON + 2 * HOUR;
const markedUntil = present(aLedger({ suspended: true, suspendedUntil: end }));
const pause: Suspension = { until: Infinity };

describe("a LockedCronJob with suspendUntil", () => {
  const owner = aLockedCronJob({ suspendUntil: at(end) });
  check([
    ["is marked as suspended", { owner }, { do: "noteSuspend", until: end, at: end }],
    [
      "starts no run until then, and is looked at then",
      { owner, ledger: markedUntil },
      { do: "nothing", reason: "Suspended", at: end },
    ],
    [
      "is marked also just before the end",
      { owner, now: end - 29_000 },
      { do: "noteSuspend", until: end },
    ],
    [
      "is not marked again just before the end, when a replica with a fast clock has resumed it",
      { owner, now: end - 29_000, ledger: present(aLedger({ suspendedUntil: end })) },
      { do: "nothing", reason: "Suspended", at: end },
    ],
    ["resumes when the time has come", { owner, ledger: markedUntil, now: end }, { do: "resume" }],
    [
      "is marked without end when a person suspends it, too",
      { owner: aLockedCronJob({ suspendUntil: at(end), suspend: true }), ledger: markedUntil },
      { do: "noteSuspend", until: Infinity },
    ],
    [
      "is marked without end when it is paused after failures, too",
      {
        owner: aLockedCronJob({ suspendUntil: at(end), pauseAfterFailures: 1 }),
        ledger: present(aLedger({ suspended: true, suspendedUntil: end, consecutiveFailures: 1 })),
      },
      { do: "noteSuspend", until: Infinity, reason: "PausedAfterFailures" },
    ],
    [
      "of the past is suspended all the same when suspend says so",
      { owner: aLockedCronJob({ suspendUntil: at(NOON), suspend: true }), ledger: marked },
      { do: "nothing", reason: "Suspended" },
    ],
    [
      "that cannot be read is suspended without end",
      { owner: aLockedCronJob({ suspendUntil: "9999-12-31T23:59:59-05:00" }), ledger: marked },
      { do: "nothing", reason: "Suspended" },
    ],
  ]);
});

describe("while the cluster is paused,", () => {
  const claimed = (run: Partial<Run>) =>
    present(aLedger({ lastTick: NOON, runs: [aRun({ attempts: [], ...run })] }));
  check([
    [
      "a due run waits, and the next one is noticed",
      { clusterPause: pause },
      { do: "nothing", reason: "ClusterPaused", at: NOON + HOUR },
    ],
    [
      "a requested run waits",
      {
        clusterPause: pause,
        owner: aLockedCronJob({}, { annotations: { [TRIGGER_ANNOTATION]: "one" } }),
      },
      { do: "nothing" },
    ],
    [
      "a refused run is not tried again",
      {
        clusterPause: pause,
        fate: "past",
        ledger: claimed({
          attempts: [anAttempt()],
          refusal: { reason: "Forbidden", message: "quota", retryAt: NOON, count: 1 },
        }),
      },
      { do: "nothing" },
    ],
    [
      "a run that waits for a mutex does not take it",
      {
        clusterPause: pause,
        ledger: claimed({
          waiting: { by: "me/1", since: NOON, until: NOON + HOUR, retryMs: 1_000 },
        }),
      },
      { do: "nothing" },
    ],
    [
      "a suspension is still recorded",
      { clusterPause: pause, owner: aLockedCronJob({ suspend: true }) },
      { do: "noteSuspend" },
    ],
  ]);
});

describe("the pause of the cluster", () => {
  const lease = (annotations: Record<string, string>) =>
    ({ metadata: { name: "lockedcron-pause", annotations } }) as unknown as Lease;

  it("ends at its time, and does not end when that time cannot be read", () => {
    const timed = lease({ [SUSPEND_UNTIL_ANNOTATION]: at(NOON) });
    expect(pauseOf(timed, NOON - 1)).toEqual({ until: NOON });
    expect(pauseOf(timed, NOON)).toBeUndefined();
    expect(pauseOf(lease({ [SUSPEND_UNTIL_ANNOTATION]: "noon" }), NOON)).toEqual(pause);
  });
});

describe("a note", () => {
  const noted = (spec: object, note: string) =>
    suspensionOf(
      aLockedCronJob(spec, { annotations: { [SUSPEND_NOTE_ANNOTATION]: note } }),
      NOON,
    ) ?? pause;

  it("is one short line, whatever was written", () => {
    const { note } = noted({ suspend: true }, `a\u001b[2J\nb${"c".repeat(999)}`);
    expect(note).toMatch(/^a \[2J bc+$/);
    expect(note?.length).toBeLessThanOrEqual(200);
  });

  it("stands behind the time", () => {
    const suspendUntil = at(NOON + HOUR);
    const text = untilAndWhy(noted({ suspendUntil }, "db"));
    expect(text).toBe(` until ${suspendUntil} (note: "db")`);
  });

  it("of a suspension that ended by itself is not that of the next one", () => {
    expect(noted({ suspend: true, suspendUntil: at(NOON - HOUR) }, "db")).toEqual(pause);
  });
});
