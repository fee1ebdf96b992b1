import { expect, it } from "vitest";
import { EventReason, Reason } from "../../src/api/reasons.ts";
import { KubeError } from "../../src/kube/errors.ts";
import {
  createLastingTrouble,
  createReportTrouble,
} from "../../src/operator/controller-reports.ts";
import { createObserver, eventsAtLevel } from "../../src/operator/run-reports.ts";
import { LOG_LEVELS, type Logger, type Metrics } from "../../src/telemetry/index.ts";
import { aLockedCronJob } from "../../tools/samples/objects.ts";

it.each(LOG_LEVELS)(
  "at log level %s: LockAcquired is for debug, the others are recorded",
  (level) => {
    const told: string[] = [];
    const events = eventsAtLevel({ event: (_owner, _type, reason) => told.push(reason) }, level);
    for (const reason of [EventReason.LockAcquired, EventReason.LockLost]) {
      events.event(aLockedCronJob(), "Normal", reason, "text");
    }
    expect(told).toEqual(level === "debug" ? ["LockAcquired", "LockLost"] : ["LockLost"]);
  },
);

it("a missing right is a trouble; a quota and the end of a namespace are none", () => {
  const set: string[] = [];
  const nothing = () => undefined;
  const log = { warn: nothing, info: nothing } as unknown as Logger;
  const troubles = {
    set: (_: string, check: string) => set.push(check),
    clear: nothing,
    checked: nothing,
  };
  const observer = createObserver(log, {} as Metrics, troubles, {
    started: nothing,
    past: nothing,
  });
  const refused = (why: string) =>
    new KubeError({
      status: 403,
      reason: "Forbidden",
      message: `jobs.batch "report-1" is forbidden: ${why}`,
      outcome: "rejected",
    });
  const step = {
    key: "team/report",
    action: "send",
    reason: Reason.Due,
    message: "",
    outcome: "",
    ms: 0,
  };
  observer.step({ ...step, error: refused("because namespace team is being terminated") });
  observer.step({ ...step, error: refused("exceeded quota: small") });
  expect(set).toEqual([]);
  const missing = 'User "operator" cannot create resource "jobs" in API group "batch"';
  observer.step({ ...step, error: refused(missing) });
  expect(set).toEqual(["rbac"]);
});

it("statuses that are not written are told once in ten seconds, with how many were left out", () => {
  const lines: unknown[] = [];
  let now = 0;
  const log = { warn: (_: string, fields: object) => lines.push(fields) } as unknown as Logger;
  const report = createReportTrouble("status not written", log, { monotonic: () => now });
  for (const at of [0, 1, 9_999, 10_000]) {
    now = at;
    report(`team/${at}`, "away");
  }
  expect(lines).toEqual([
    { event: "ReportTrouble", key: "team/0", error: "away", next: "retrying" },
    { event: "ReportTrouble", key: "team/10000", error: "away", others: 2, next: "retrying" },
  ]);
});

it("a lasting failure is logged once, and again when its reason changes or it returns", () => {
  const logged: number[] = [];
  let minute = 0;
  const log = { warn: () => logged.push(minute) } as unknown as Logger;
  const report = createLastingTrouble("PriorityTrouble", log, { monotonic: () => minute * 60_000 });
  for (minute of [0, 1, 2, 3, 4, 5, 6, 10, 11]) report("not read", minute < 5 ? "away" : "refused");
  expect(logged).toEqual([0, 5, 10]);
});
