/** Two installations under one Prometheus: neither hides an alert of the other, or raises one for it. */
import { describe, expect, test } from "vitest";
import { parse, parseAllDocuments, stringify } from "yaml";
import { CHART, openHelm } from "../../tools/chart/helm.ts";
import { alertsIn, PLAIN_RULES } from "../telemetry/queries.ts";
import { complaintOf, type Case, type Series } from "./promtool.ts";

interface Installation {
  readonly namespace: string;
  readonly operator: string;
}

const FIRST: Installation = { namespace: "a", operator: "lockedcron" };

/** Series without `lockedcron_` and without the labels of the pod. Each trouble begins at minute 10. */
const HEALTHY: Series = {
  "replicas_live{}": "1x30",
  "paused{}": "0x30",
  'redis_node_up{node="a"}': "1x30",
  'lock_renewals_total{outcome="lost"}': "0x30",
  "clock_skew_seconds{}": "0x30",
  "api_server_clock_spread_seconds{}": "0x30",
  'fleet_vote_up{vote="a"}': "1x30",
  'fleet_vote_up{vote="b"}': "1x30",
  'fleet_vote_up{vote="c"}': "1x30",
  'fleet_cluster_silent_seconds{fleet_cluster="eu"}': "0x30",
  "jobs_left_out{}": "0x30",
};
const GONE: Series = Object.fromEntries(
  Object.entries(HEALTHY).map(([name, values]) => [name, values.replace("x30", "x9 stale")]),
);
const DOWN = "1x9 0x20";

const TROUBLES: readonly [alert: string, series: Series][] = [
  ["LockedCronNoReplica", GONE],
  ["LockedCronNoReplica", { "replicas_live{}": DOWN }],
  ["LockedCronRedisMajorityLost", { 'redis_node_up{node="a"}': DOWN }],
  ["LockedCronLocksLost", { 'lock_renewals_total{outcome="lost"}': "0x19 1x10" }],
  ["LockedCronClockSkew", { "clock_skew_seconds{}": "0x9 6x20" }],
  ["LockedCronRestored", { "restore_timestamp_seconds{}": "_x10 600x20" }],
  ["LockedCronFleetStopped", { 'fleet_vote_up{vote="a"}': DOWN, 'fleet_vote_up{vote="b"}': DOWN }],
  ["LockedCronFleetVoteLost", { 'fleet_vote_up{vote="a"}': DOWN }],
  [
    "LockedCronFleetClusterSilent",
    { 'fleet_cluster_silent_seconds{fleet_cluster="eu"}': "0x9 400x20" },
  ],
  ["LockedCronJobsLeftOut", { "jobs_left_out{}": "0x9 5x20" }],
];
/** The pause and the API servers are the same for all installations of a namespace. */
const OF_NAMESPACE = ["LockedCronPaused", "LockedCronApiServerClocks"];

const seriesOf = ({ namespace, operator }: Installation, trouble: Series = {}): Series =>
  Object.fromEntries(
    Object.entries({ ...HEALTHY, ...trouble }).map(([name, values]) => [
      `lockedcron_${name.replace("{", `{namespace="${namespace}",pod="${operator}-7d9f8-aaaaa",`)}`,
      values,
    ]),
  );

/** Asks for all firing alerts. One of a replica names its installation by its pod. */
function firing(alerts: readonly [string, Installation][], minute = 28): object {
  const all =
    'label_replace(ALERTS{alertstate="firing"}, "operator", "$1", "pod", "(.+)-7d9f8-.+")';
  return {
    expr: `count by (alertname, namespace, operator) (${all})`,
    eval_time: `${minute}m`,
    exp_samples: alerts.map(([name, { namespace, operator }]) => ({
      labels: `{alertname="${name}",namespace="${namespace}",operator="${operator}"}`,
      value: 1,
    })),
  };
}

async function rulesOfChart(
  { namespace, operator }: Installation,
  monitors: object = { serviceMonitor: { enabled: true } },
): Promise<string> {
  const helm = await openHelm();
  const only = "--show-only=templates/monitoring.yaml";
  const stdin = JSON.stringify({ monitoring: { ...monitors, prometheusRule: { enabled: true } } });
  const args = ["template", operator, CHART, `--namespace=${namespace}`, "--values=-", only];
  const all = parseAllDocuments(await helm(args, { stdin })).map((document) => document.toJS());
  return stringify(all.find(({ kind }) => kind === "PrometheusRule").spec);
}

test("each alert is in the table, belongs to a namespace, or names its job", () => {
  const known = new Set([...TROUBLES.map(([alert]) => alert), ...OF_NAMESPACE]);
  // Two installations watch different namespaces, so `job_namespace` keeps their jobs apart.
  const isOfJob = (expr: string): boolean =>
    expr.includes("lockedcron_job:") &&
    (expr.match(/\b(by|on) \([^)]+\)/g) ?? []).every((labels) => labels.includes("job_namespace"));
  const others = alertsIn(PLAIN_RULES).filter(
    ({ name, expr }) => !known.has(name) && !isOfJob(expr),
  );
  expect(others).toEqual([]);
});

const PLACES: readonly [string, Installation][] = [
  ["in two namespaces", { namespace: "b", operator: "lockedcron" }],
  ["in one namespace", { namespace: "a", operator: "lockedcron-b" }],
];

describe.each(PLACES)("%s", (_, second) => {
  const both = [FIRST, second];
  const caseOf = (name: string, troubles: Series[], alerts: [string, Installation][]): Case => ({
    name,
    series: { ...seriesOf(FIRST, troubles[0]), ...seriesOf(second, troubles[1]) },
    asked: firing(alerts),
  });
  const troubleOf = (alert: string): Series => TROUBLES.find(([name]) => name === alert)?.[1] ?? {};
  const cases = [
    caseOf("healthy", [], []),
    ...TROUBLES.flatMap(([alert, trouble]) => [
      caseOf(`${alert} of the first`, [trouble], [[alert, FIRST]]),
      caseOf(
        `${alert} of both`,
        [trouble, trouble],
        both.map((one) => [alert, one]),
      ),
    ]),
    caseOf(
      "one has lost most voters, and the other one voter",
      [troubleOf("LockedCronFleetStopped"), troubleOf("LockedCronFleetVoteLost")],
      [
        ["LockedCronFleetStopped", FIRST],
        ["LockedCronFleetVoteLost", second],
      ],
    ),
    caseOf("the second is gone", [{}, GONE], [["LockedCronNoReplica", second]]),
  ];

  test("the plain file raises each alert for the installation that has the trouble", async () => {
    expect(await complaintOf([PLAIN_RULES], cases, "2m")).toBeUndefined();
  });

  test("so do the rules of two releases, also for one that never ran, but not for one that was uninstalled", async () => {
    const rules = [
      await rulesOfChart(FIRST),
      await rulesOfChart(second, { podMonitor: { enabled: true } }),
    ];
    const neverRan = {
      series: seriesOf(FIRST),
      asked: firing([["LockedCronNoReplica", second]]),
    };
    expect(await complaintOf(rules, [...cases, neverRan], "2m")).toBeUndefined();
    expect(
      await complaintOf(rules.slice(0, 1), [caseOf("", [{}, GONE], [])], "2m"),
    ).toBeUndefined();
  });
});

test("the plain file forgets an installation after a day, unless no other is left", async () => {
  const second = { namespace: "b", operator: "lockedcron" };
  const minute = 25 * 60;
  const running = seriesOf(FIRST, { ...GONE, "replicas_live{}": `1x${minute}` });
  const asked = {
    expr: 'count(ALERTS{alertname="LockedCronNoReplica",alertstate="firing"})',
    eval_time: `${minute}m`,
    exp_samples: [{ labels: "{}", value: 1 }],
  };
  const cases = [
    { series: { ...running, ...seriesOf(second, GONE) }, asked: firing([], minute) },
    { series: seriesOf(second, GONE), asked },
  ];
  expect(await complaintOf([PLAIN_RULES], cases, "20m")).toBeUndefined();
});

test("without a monitor of its own, the chart has the rules of the plain file", async () => {
  expect(parse(await rulesOfChart(FIRST, {}))).toEqual(parse(PLAIN_RULES));
});
