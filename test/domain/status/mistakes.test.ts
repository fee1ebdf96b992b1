/** What a deploy tool makes of each trouble, and that people still learn of it. */
import { describe, expect, it } from "vitest";
import { Reason } from "../../../src/api/reasons.ts";
import { problemOf } from "../../../src/client/view/problem.ts";
import { graphTrouble } from "../../../src/domain/after/graph.ts";
import { MAX_RUNS } from "../../../src/domain/ledger/ledger.ts";
import { parseSpec, type CalendarResult } from "../../../src/domain/schedule/index.ts";
import { conditionOf } from "../../../src/domain/objects/conditions.ts";
import { JOB_GAUGES } from "../../../src/domain/status/job-gauges.ts";
import { buildStatus, type ExtendedFacts } from "../../../src/domain/wiring/status.ts";
import {
  aJobView,
  aLedger,
  aLockedCronJob,
  aRun,
  aStartedRun,
  NOON,
} from "../../../tools/samples/objects.ts";

type Given = Partial<ExtendedFacts> & { spec?: Parameters<typeof aLockedCronJob>[0] };
const NOW = NOON + 40_000;

function seen({ spec, ...given }: Given) {
  const owner = given.owner ?? aLockedCronJob(spec);
  const facts: ExtendedFacts = {
    owner,
    now: NOW,
    lock: { quorum: true, message: "" },
    jobs: [],
    ledger: aLedger({ lastTick: NOON }),
    schedule: parseSpec(owner.spec, "team/report"),
    ...given,
  };
  const object = { ...owner, status: buildStatus(facts) };
  const gauge = JOB_GAUGES.find(({ name }) => name === "not_ready_timestamp_seconds");
  const kstatus = ["Stalled", "Reconciling"].filter((type) => conditionOf(object, type));
  return {
    object,
    deploy: [`Ready=${conditionOf(object, "Ready")?.status}`, ...kstatus].join(" "),
    problem: problemOf(object, facts.now),
    since: gauge?.of({ ...facts, owner: object }),
  };
}

const PASSES = "Ready=True";
const WAITS = "Ready=False Reconciling";
const FAILS = "Ready=False Stalled";

const template = (message: string): Given => ({ template: { accepted: false, message } });
const refused = (reason: string): Given => {
  const refusal = { reason, message: "no", retryAt: NOW, count: 1 };
  return { ledger: aLedger({ lastTick: NOON, runs: [aRun({ refusal })] }) };
};
const ledgerTrouble = (reason: Reason): Given => ({ ledgerTrouble: { reason, message: "no" } });

function calendar(found: CalendarResult): Given {
  const { spec } = aLockedCronJob({ excludes: [{ calendar: "holidays" }] });
  return { spec, schedule: parseSpec(spec, "team/report", () => found) };
}

/** @param steps the job that each one follows */
function pipeline(steps: Record<string, string>): Given {
  const specOf = (name: string) =>
    name in steps ? aLockedCronJob({ after: [{ name: steps[name]! }] }).spec : undefined;
  return { upstream: { ok: false, ...graphTrouble("report", specOf)! } };
}

const started = aStartedRun({ pending: "no node" });
const PENDING: Given = {
  ledger: aLedger({ lastTick: NOON, runs: [started] }),
  jobs: [aJobView({ uid: started.jobUID!, unready: true })],
};
const many = Array.from({ length: MAX_RUNS }, (_, i) => aStartedRun({ runId: `r${i}` }));

describe("a deploy", () => {
  it.each<[what: string, reason: string, deploy: string, given: Given]>([
    ["a wrong schedule", "UnparseableSchedule", FAILS, { spec: { schedule: "often" } }],
    ["a wrong time zone", "UnknownTimeZone", FAILS, { spec: { timeZone: "Mars" } }],
    ["a wrong template", "TemplateRejected", FAILS, template('Job.batch "x" is invalid')],
    ["a policy", "TemplateRejected", FAILS, template('admission webhook "p" denied the request')],
    [
      "a mutex of another namespace",
      "MutexNotAllowed",
      FAILS,
      { mutexes: { ok: false, reason: Reason.MutexNotAllowed, message: "no" } },
    ],
    [
      "a wrong schedule behind another trouble",
      "CreateRefused",
      FAILS,
      { ...refused("Forbidden"), spec: { schedule: "often" } },
    ],

    ["a missing calendar", "CalendarUnavailable", WAITS, calendar({ ok: false, message: "no" })],
    ["a missing job", "UpstreamNotFound", WAITS, pipeline({ report: "a" })],
    ["a cycle", "UpstreamCycle", WAITS, pipeline({ report: "a", a: "report" })],
    ["a missing fleet", "NoFleet", WAITS, { spec: { fleet: {} } }],

    ["a full quota", "TemplateRejected", PASSES, template("is forbidden: exceeded quota: jobs")],
    [
      "a missing right of the operator",
      "TemplateRejected",
      PASSES,
      template('User "operator" cannot create resource "jobs"'),
    ],
    [
      "a broken calendar",
      "CalendarUnavailable",
      PASSES,
      calendar({ ok: false, message: "no", isUnread: true }),
    ],
    ["a job missing further up", "UpstreamNotFound", PASSES, pipeline({ report: "a", a: "b" })],
    ["a cycle further up", "UpstreamCycle", PASSES, pipeline({ report: "a", a: "b", b: "a" })],
    ["a pending pod", "PodsPending", PASSES, PENDING],
    ["a refused Job", "CreateRefused", PASSES, refused("Forbidden")],
    ["a foreign Job", "ForeignJob", PASSES, refused("ForeignJob")],
    ["too many runs", "TooManyRuns", PASSES, { ledger: aLedger({ lastTick: NOON, runs: many }) }],
    [
      "an outage of Redis",
      "QuorumLost",
      PASSES,
      { spec: { lock: { onQuorumLoss: "Wait" } }, lock: { quorum: false, message: "no" } },
    ],
    [
      "an overdue run",
      "RunOverdue",
      PASSES,
      { ledger: aLedger({ lastTick: NOON, runs: [aRun()] }) },
    ],
    ["a failing step", "ReconcileFailed", PASSES, { setback: { message: "no", since: NOON } }],
    ["a corrupt ledger", "LedgerUnreadable", PASSES, ledgerTrouble(Reason.LedgerUnreadable)],
    ["a blocked ledger", "LedgerBlocked", PASSES, ledgerTrouble(Reason.LedgerBlocked)],
  ])("with %s (%s) sees %s, and people are told", (_, reason, deploy, given) => {
    const { object, ...told } = seen(given);
    expect(told).toEqual({ deploy, problem: reason, since: NOW / 1000 });
    expect(conditionOf(object, "Degraded")).toMatchObject({ status: "True", reason });
    expect(conditionOf(object, "Ready")?.reason).toBe(reason);
  });

  it("without a trouble passes, and the job is not Degraded", () => {
    const { object, ...told } = seen({});
    expect(told).toEqual({ deploy: PASSES, problem: undefined, since: undefined });
    expect(conditionOf(object, "Degraded")).toBeUndefined();
  });
});
