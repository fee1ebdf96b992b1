import { expect, it } from "vitest";
import { RECEIVER_LABEL, SEVERITY_LABEL } from "../../src/api/names.ts";
import { Reason } from "../../src/api/reasons.ts";
import type { Condition, LockedCronJobStatus } from "../../src/api/types.ts";
import type { Verdict } from "../../src/domain/status/verdict.ts";
import { readCalendar } from "../../src/calendars/read.ts";
import type { JobFacts } from "../../src/domain/status/job-gauges.ts";
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import { lineOf } from "../../src/domain/formats/past-run.ts";
import { parseSpec } from "../../src/domain/schedule/index.ts";
import { jobMetricsText } from "../../src/telemetry/job-metrics.ts";
import { aStanding } from "../builders/fleet.ts";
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
} from "../../tools/samples/objects.ts";

/** Five minutes after a scheduled time. */
function facts(ledger: Partial<Ledger> = {}, status: LockedCronJobStatus = {}): JobFacts {
  const owner = { ...aLockedCronJob(), status };
  return {
    owner,
    schedule: parseSpec(owner.spec, "team/report"),
    ledger: aLedger({ lastTick: NOON, lastLaunched: NOON, lastSuccess: NOON, ...ledger }),
    jobs: [aJobView()],
    now: NOON + 5 * MINUTE,
  };
}

/** The gauges of the only job, in ms if they are times. Those of the alerts need a whole status, as in test/simulation/alerts/. */
async function gauges(job: JobFacts): Promise<Record<string, number>> {
  const text = await jobMetricsText([job], 1);
  const found = text.matchAll(
    /^lockedcron_job_(?!alert_)(\w+?)(_timestamp_seconds)?\{.*\} (\S+)$/gm,
  );
  return Object.fromEntries(
    [...found].map(([, name = "", isTime, value]) => [name, Number(value) * (isTime ? 1000 : 1)]),
  );
}

const USUAL = { next_run: NOON + HOUR, last_success: NOON, consecutive_failures: 0 };
const CREATED = NOON - 30 * MINUTE;
const line = (outcome: "Succeeded" | "Failed", seconds: number): string =>
  lineOf({ tick: NOON, outcome, reason: "", replica: "a", seconds });
const condition = (type: string, status: "True" | "False", since = NOON): LockedCronJobStatus => ({
  conditions: [{ type, status, lastTransitionTime: at(since) } as Condition],
});
const missed = (reason: string): LockedCronJobStatus => ({
  ...condition("Suspended", "False", CREATED),
  decisions: [
    {
      time: at(NOON + MINUTE),
      scheduledTime: at(NOON),
      decision: "Missed",
      reason,
      message: "",
      replica: "me",
    },
  ],
});
/** Another cluster of the fleet has the newest run. */
function inFleet(job: JobFacts, elsewhere?: Verdict): JobFacts {
  job.owner.spec.fleet = {};
  return { ...job, sharing: aStanding("us-1", elsewhere) };
}
const HELD = { ok: true, reason: Reason.OtherCluster, message: "cluster eu-1 owns the job" };
const SILENT = { ok: false, reason: Reason.ClusterSilent, message: "cluster eu-1 is silent" };
const paused = facts({ consecutiveFailures: 1 }, condition("Ready", "False"));
paused.owner.spec.pauseAfterFailures = 1;

it.each<[string, JobFacts, Record<string, number | undefined>]>([
  ["all is well", facts(), {}],
  ["its last runs failed", facts({ consecutiveFailures: 2 }), { consecutive_failures: 2 }],
  [
    "nothing was done about a scheduled time",
    facts({ lastTick: 0, lastLaunched: 0 }),
    { next_run: NOON },
  ],
  [
    "the whole cluster is paused",
    { ...facts({ lastTick: 0 }), clusterPause: { until: Infinity } },
    { next_run: undefined },
  ],
  [
    "its first run waits for a mutex",
    facts({ runs: [aRun({ waiting: { by: "me", since: NOON, until: NOON + HOUR, retryMs: 1 } })] }),
    { active: NOON, usual_seconds: 1800 },
  ],
  [
    "Kubernetes has refused its Jobs since noon",
    facts({ runs: [aRun({ tick: NOON + HOUR })], lastTick: NOON + HOUR, lastLaunched: CREATED }),
    { next_run: NOON },
  ],
  [
    "Kubernetes has refused its Jobs, and the next run is not claimed yet",
    facts({ anchor: 0, lastTick: NOON - HOUR, lastLaunched: NOON - 3 * HOUR }),
    { next_run: NOON - 2 * HOUR },
  ],
  [
    "a run is active, and the next one waits for it",
    facts({
      runs: [aStartedRun()],
      lastTick: NOON - HOUR,
      past: { count: 3, lines: [line("Succeeded", 9), line("Succeeded", 7), line("Failed", 99)] },
    }),
    { next_run: undefined, active: NOON, usual_seconds: 9, last_duration_seconds: 99 },
  ],
  [
    "a run was missed after the last one that had a Job",
    facts({
      past: {
        count: 2,
        lines: [
          line("Succeeded", 0),
          lineOf({ tick: NOON, outcome: "Missed", reason: "JobAlreadyActive", replica: "a" }),
        ],
      },
    }),
    { last_duration_seconds: 0 },
  ],
  [
    "the Job of an active run is deleted, and its pod is left",
    { ...facts({ runs: [aStartedRun()] }), jobs: [], hasPods: true },
    { active: NOON, usual_seconds: 1800, last_run_stopped: 1 },
  ],
  [
    "replaced runs have pushed all successes out of the ledger",
    facts(
      { runs: [aStartedRun()] },
      { usualRunSeconds: 9, lastResult: "Stopped", lastSuccessfulTime: at(NOON) },
    ),
    { active: NOON, usual_seconds: 9, last_run_stopped: 1 },
  ],
  [
    "all Jobs of failed runs are deleted",
    { ...facts({ consecutiveFailures: 2 }), jobs: [] },
    { consecutive_failures: 2 },
  ],
  ["a run was missed", facts({}, missed("TooLate")), { missed: NOON + MINUTE }],
  ["the policy caused the missed run", facts({}, missed("JobAlreadyActive")), {}],
  [
    "a later run has started",
    facts({}, { ...missed("Superseded"), lastScheduleTime: at(NOON + HOUR) }),
    {},
  ],
  [
    "a manual run has succeeded since",
    facts({}, { ...missed("TooLate"), lastSuccessfulTime: at(NOON + HOUR) }),
    { last_success: NOON + HOUR },
  ],
  [
    "it was resumed after the missed run",
    facts({}, { ...missed("NotCaughtUp"), ...condition("Suspended", "False", NOON + HOUR) }),
    {},
  ],
  [
    "no run has succeeded since the first one",
    facts({ lastSuccess: 0 }, condition("Suspended", "False", CREATED)),
    { last_success: 0, never_succeeded: NOON },
  ],
  [
    "it is paused after a failure",
    paused,
    { consecutive_failures: 1, paused_after_failures: 1, next_run: undefined },
  ],
  [
    "another cluster owns the job",
    inFleet(facts({ lastTick: 0, lastLaunched: 0 }), HELD),
    { next_run: undefined },
  ],
  [
    "a cluster that owns the job is silent",
    inFleet(facts({ lastTick: 0, lastLaunched: 0 }), SILENT),
    { next_run: NOON },
  ],
  [
    "another cluster has told that its run failed",
    inFleet(
      facts(
        { consecutiveFailures: 3 },
        { lastScheduleTime: at(NOON), lastFailureTime: at(NOON + MINUTE) },
      ),
    ),
    { consecutive_failures: 3 },
  ],
  [
    "the fleet has one count of failures, also while another cluster runs the next time",
    inFleet(
      facts(
        { consecutiveFailures: 3 },
        { lastScheduleTime: at(NOON), fleet: { cluster: "us-1", turn: "eu-1" } },
      ),
    ),
    { consecutive_failures: 3 },
  ],
  [
    "its clusters differ",
    facts({}, condition("FleetInSync", "False")),
    { fleet_out_of_sync: NOON },
  ],
  ["its clusters agree", facts({}, condition("FleetInSync", "True")), {}],
  ["it is not ready", facts({}, condition("Ready", "False")), { not_ready: NOON }],
  ["it is suspended", facts({}, condition("Suspended", "True")), { suspended: NOON }],
])("%s", async (_, job, different) => {
  expect(await gauges(job)).toEqual({ ...USUAL, ...different });
});

it("labels of a LockedCronJob become labels of its metrics, and the rest is counted", async () => {
  const job = facts();
  job.owner.metadata.labels = { [SEVERITY_LABEL]: "page", [RECEIVER_LABEL]: "billing" };
  const text = await jobMetricsText([job, facts(), facts()], 1);
  expect(text).toContain(
    '{job_namespace="team",lockedcronjob="report",severity="page",receiver="billing"} 0\n',
  );
  expect(text).toContain("\nlockedcron_jobs_left_out 2\n");
  expect(text.match(/^lockedcron_job_consecutive_failures/gm)).toHaveLength(1);
});

it("tells when the first of its calendars ends, unless the job is suspended", async () => {
  const excludes = [{ calendar: "2031-05-01" }, { calendar: "2030-12-25" }];
  const endOf = async (suspend: boolean): Promise<number | undefined> => {
    const owner = aLockedCronJob({ excludes, suspend });
    const schedule = parseSpec(owner.spec, "team/report", (days) => readCalendar({ days }, NOON));
    return (await gauges({ ...facts(), owner, schedule })).calendar_end;
  };
  expect([await endOf(false), await endOf(true)]).toEqual([Date.parse("2030-12-26"), undefined]);
});
