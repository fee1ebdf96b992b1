/** When the alerts fire, by Prometheus' own tests of rules. */
import { expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { JOB_GAUGES } from "../../src/domain/status/job-gauges.ts";
import { JOB_ALERTS } from "../../src/domain/status/problems/problem.ts";
import { PLAIN_RULES } from "../telemetry/queries.ts";
import { complaintOf, type Case, type Series } from "./promtool.ts";
import { variants } from "../../tools/ci/scope.ts";

const POD = 'namespace="lockedcron-system",pod="lockedcron-7d9f8-aaaaa"';
const LOST = `lockedcron_lock_renewals_total{${POD},outcome="lost"}`;
const REDIS = (node: string): string => `lockedcron_redis_node_up{${POD},node="${node}"}`;
const VOTE = (vote: string, pod = "lockedcron-7d9f8-aaaaa"): string =>
  `lockedcron_fleet_vote_up{namespace="lockedcron-system",pod="${pod}",vote="${vote}"}`;
const SILENT = (cluster: string): string =>
  `lockedcron_fleet_cluster_silent_seconds{${POD},fleet_cluster="${cluster}"}`;
const JOB = (gauge: string, labels = ""): string =>
  `lockedcron_job_${gauge}{${POD},job_namespace="team",lockedcronjob="report"${labels}}`;
const RESTORE = (pod: string): string =>
  `lockedcron_restore_timestamp_seconds{namespace="lockedcron-system",pod="${pod}"}`;

type Row = [what: string, series: Series, minute: number, firing: readonly string[]];

const RUNNING = { [`lockedcron_replicas_live{${POD}}`]: "3x70" };
const ALERT = (name: string, labels = ""): string =>
  JOB(
    JOB_GAUGES.find(({ help }) => help.includes(`\`LockedCronJob${name}\` exists`))!.name,
    labels,
  );
const FACTS = Object.fromEntries(
  JOB_GAUGES.filter(({ name }) => !name.startsWith("alert_")).map(({ name }) => [
    JOB(name),
    "3x70",
  ]),
);

const ALL_ROWS: Row[] = [
  ["nothing is wrong", { ...RUNNING, [LOST]: "1x60" }, 30, []],
  ["the first lock was lost", { ...RUNNING, [LOST]: "_x9 1x50" }, 10, ["LockedCronLocksLost"]],
  [
    "a replica comes back, and loses a lock at once",
    {
      ...RUNNING,
      [LOST]: "5x9 _x19 1x30",
      [`process_start_time_seconds{${POD}}`]: "0x9 _x19 1800x30",
    },
    31,
    ["LockedCronLocksLost"],
  ],
  [
    "a replica loses a lock, and restarts",
    { ...RUNNING, [LOST]: "0x25 1 1 0x30", [`process_start_time_seconds{${POD}}`]: "0x27 1680x30" },
    31,
    ["LockedCronLocksLost"],
  ],
  ["a scrape failed", { ...RUNNING, [LOST]: "18x14 stale 18x40" }, 30, []],
  [
    "the last replica has been gone for two minutes",
    { [`lockedcron_replicas_live{${POD}}`]: "1x9 stale" },
    12,
    ["LockedCronNoReplica"],
  ],
  [
    "no replica can renew its Lease",
    { [`lockedcron_replicas_live{${POD}}`]: "1x9 0x9" },
    12,
    ["LockedCronNoReplica"],
  ],
  [
    "the clock of the last replica is wrong",
    { ...RUNNING, [`lockedcron_clock_skew_seconds{${POD}}`]: "0x9 45x50" },
    12,
    ["LockedCronNoReplica"],
  ],
  [
    "most Redis nodes are down",
    { ...RUNNING, [REDIS("a")]: "1x60", [REDIS("b")]: "1x9 0x50", [REDIS("c")]: "1x9 0x50" },
    13,
    ["LockedCronRedisMajorityLost"],
  ],
  [
    "a clock is six seconds off",
    { ...RUNNING, [`lockedcron_clock_skew_seconds{${POD}}`]: "-6x60" },
    6,
    ["LockedCronClockSkew"],
  ],
  [
    "one API server has another time than the others",
    { ...RUNNING, [`lockedcron_api_server_clock_spread_seconds{${POD}}`]: "19x60" },
    6,
    ["LockedCronApiServerClocks"],
  ],
  [
    "replicas that have just started tell of a restore, which is one alert",
    {
      ...RUNNING,
      [RESTORE("lockedcron-7d9f8-aaaaa")]: "_x9 590x60",
      [RESTORE("lockedcron-7d9f8-bbbbb")]: "_x9 595x60",
    },
    10,
    ["LockedCronRestored"],
  ],
  [
    "most voters of the fleet are lost, which is one alert",
    { ...RUNNING, [VOTE("a")]: "1x60", [VOTE("b")]: "1x9 0x50", [VOTE("c")]: "1x9 0x50" },
    20,
    ["LockedCronFleetStopped"],
  ],
  [
    "only one replica does not reach the voters",
    { ...RUNNING, [VOTE("a")]: "0x60", [VOTE("a", "lockedcron-7d9f8-bbbbb")]: "1x60" },
    20,
    [],
  ],
  [
    "one voter of the fleet is lost",
    { ...RUNNING, [VOTE("a")]: "1x60", [VOTE("b")]: "1x60", [VOTE("c")]: "1x9 0x50" },
    16,
    ["LockedCronFleetVoteLost"],
  ],
  [
    "a cluster of the fleet is silent for more than five minutes",
    { ...RUNNING, [SILENT("eu-1")]: "0x60", [SILENT("us-1")]: "0+60x60" },
    6,
    ["LockedCronFleetClusterSilent"],
  ],
  [
    "a restore was more than an hour ago",
    { ...RUNNING, [RESTORE("lockedcron-7d9f8-aaaaa")]: "1x70" },
    65,
    [],
  ],
  [
    "another replica reports on a failed job, after a gap",
    { ...RUNNING, [ALERT("Failed")]: "1x9 stale" },
    10,
    ["LockedCronJobFailed"],
  ],
  ...[30, 41].map((minute): Row => [
    `no operator runs from minute 10 to 40, and the alert of a failed job lasts in minute ${minute}`,
    {
      [`lockedcron_replicas_live{${POD}}`]: "1x9 stale _x29 1x9",
      [ALERT("Failed")]: "0x9 stale _x30 0x9",
      [ALERT("Slow")]: "0x4 stale",
    },
    minute,
    ["LockedCronJobFailed", ...(minute === 30 ? ["LockedCronNoReplica"] : [])],
  ]),
  ["a failed job has succeeded", { ...RUNNING, [ALERT("Failed")]: "1x9 stale" }, 13, []],
  [
    "the label of a failed job is removed, and its severity stays the same",
    {
      ...RUNNING,
      [ALERT("Failing", ',severity="critical"')]: "0x4 stale",
      [JOB("consecutive_failures", ',severity="critical"')]: "3x4 stale",
      [ALERT("Failing")]: "_x5 0x9",
      [JOB("consecutive_failures")]: "_x5 3x9",
    },
    6,
    ["LockedCronJobFailing"],
  ],
  [
    "an operator that has just started has not seen yet that a run is over",
    { ...RUNNING, [ALERT("Slow")]: "_x9 0 stale" },
    11,
    [],
  ],
  ["the other gauges of a job raise no alert", { ...RUNNING, ...FACTS }, 30, []],
];

const ROWS = [
  ...variants(ALL_ROWS, (_, index) => index % 6 === 0),
  ...JOB_ALERTS.map((name): Row => [
    `the gauge of ${name} fires that alert`,
    { ...RUNNING, ...FACTS, [ALERT(name)]: "0x9" },
    1,
    [`LockedCronJob${name}`],
  ]),
];

function caseOf([, series, minute, firing]: Row): Case {
  const exp_samples = firing.map((name) => ({ labels: `{alertname="${name}"}`, value: 1 }));
  const expr = 'count by (alertname) (ALERTS{alertstate="firing"})';
  return { series, asked: { expr, eval_time: `${minute}m`, exp_samples } };
}

/** One start of promtool judges all rows. Only after a complaint does each row get a start of its own. */
let ofAllRows: Promise<string | undefined> | undefined;

test.each(ROWS)("%s", async (...row) => {
  ofAllRows ??= complaintOf([PLAIN_RULES], ROWS.map(caseOf));
  const { series, asked } = caseOf(row);
  expect((await ofAllRows) && (await evaluated(series, asked))).toBeUndefined();
});

/** As the Prometheus operator's enforcedNamespaceLabel: each selector and each result gets the namespace of the rule. */
function enforced(text: string): string {
  const own = 'namespace="lockedcron-system"';
  const { groups } = parse(text);
  for (const rule of groups.flatMap((group: { rules: object[] }) => group.rules)) {
    rule.labels = { ...rule.labels, namespace: "lockedcron-system" };
    rule.expr = rule.expr
      .replaceAll(/(?<![\w"])(?:lockedcron_|process_)[\w:]+(?![\w:{])/g, "$&{}")
      .replaceAll(/\{(?!\d)/g, `{${own},`);
  }
  return stringify({ groups });
}

test("where OpenShift enforces the namespace of the rules, the same alerts fire, and name the namespace of their job", async () => {
  const deleted: Row = [
    "the only replica has a wrong clock, and still reports a deleted job",
    {
      ...RUNNING,
      [`lockedcron_clock_skew_seconds{${POD}}`]: "45x9",
      [JOB("alert_deleted_timestamp_seconds")]: "0x9",
    },
    4,
    ["LockedCronJobDeleted", "LockedCronNoReplica"],
  ];
  const routed: Case = {
    series: { ...RUNNING, [ALERT("Failed")]: "0x9" },
    asked: {
      expr: "count by (namespace, job_namespace) (ALERTS)",
      eval_time: "1m",
      exp_samples: [{ labels: '{namespace="lockedcron-system",job_namespace="team"}', value: 1 }],
    },
  };
  const rows = variants(ROWS, (_, index) => index === ROWS.length - 1).concat([deleted]);
  expect(await complaintOf([enforced(PLAIN_RULES)], [...rows.map(caseOf), routed])).toBeUndefined();
});

test("labels of the LockedCronJob decide the severity and the receiver", async () => {
  const labels = ',severity="info",receiver="billing"';
  const of = { alertname: "LockedCronJobFailing", namespace: "team", job_namespace: "team" };
  const wanted = { ...of, lockedcronjob: "report", severity: "info", receiver: "billing" };
  const list = Object.entries(wanted).map(([name, value]) => `${name}="${value}"`);
  const series = {
    ...RUNNING,
    [JOB("consecutive_failures", labels)]: "3x9",
    [ALERT("Failing", labels)]: "0x9",
  };
  const alert = { labels: `ALERTS{alertstate="firing",${list.join()}}`, value: 1 };
  const asked = { expr: "ALERTS", eval_time: "2m", exp_samples: [alert] };
  expect(await evaluated(series, asked)).toBeUndefined();
});

test.each([
  [
    {
      [JOB("last_failure_info", ',run="report-1",cause="exit code 3"')]: "1x9",
    },
    "Cause: exit code 3. See `lockedcron status report -n team`.",
  ],
  [{}, "See `lockedcron status report -n team`."],
])(
  "the alert about a failed run names its cause, if that is known: %#",
  async (known, description) => {
    const alert = {
      exp_labels: {
        job_namespace: "team",
        lockedcronjob: "report",
        namespace: "team",
        severity: "warning",
      },
      exp_annotations: {
        summary: "The last run of team/report failed.",
        description,
        runbook: "docs/on-call.md#lockedcronjobfailed",
      },
    };
    const series = { ...RUNNING, [ALERT("Failed")]: "0x9", ...known };
    const asked = { alertname: "LockedCronJobFailed", eval_time: "2m", exp_alerts: [alert] };
    expect(await evaluated(series, asked, "alert_rule_test")).toBeUndefined();
  },
);

test("the alert about a run that may have finished leads to the status", async () => {
  const description =
    "`lockedcron status report -n team` says why, and names the commands that confirm or retry the run.";
  const alert = {
    exp_labels: {
      job_namespace: "team",
      lockedcronjob: "report",
      namespace: "team",
      severity: "warning",
    },
    exp_annotations: {
      summary: "A run of team/report is in doubt: it may have done its work. Check its results.",
      description,
      runbook: "docs/on-call.md#lockedcronjobmayhavefinished",
    },
  };
  const series = {
    ...RUNNING,
    [ALERT("MayHaveFinished")]: "0x9",
  };
  const asked = { alertname: "LockedCronJobMayHaveFinished", eval_time: "2m", exp_alerts: [alert] };
  expect(await evaluated(series, asked, "alert_rule_test")).toBeUndefined();
});

/** @returns what promtool says if it finds other values */
function evaluated(
  series: Series,
  asked: object,
  kind = "promql_expr_test",
): Promise<string | undefined> {
  return complaintOf([PLAIN_RULES], [{ series, asked, kind }]);
}
