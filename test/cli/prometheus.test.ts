/** Which selectors of the Prometheus operator take the chart's objects. test/chart/prometheus.test.ts has a real API server. */
import { expect, it } from "vitest";
import { errorOfStatus } from "../../src/kube/errors.ts";
import type { ResourceType } from "../../src/kube/index.ts";
import { call } from "../../tools/lab/call.ts";

const OURS = { ServiceMonitor: { app: "cron" }, PrometheusRule: { app: "cron" } };
const HOME = { "kubernetes.io/metadata.name": "cron", tier: "system" };

type Instance = [kind: string, namespace: string, spec: object];

async function check(instances: Instance[], ours: Record<string, object> = OURS) {
  const notFound = () => Promise.reject(errorOfStatus({ code: 404, reason: "NotFound" }));
  const client = {
    get({ kind }: ResourceType) {
      const labels = kind === "Namespace" ? HOME : ours[kind];
      return labels ? Promise.resolve({ metadata: { name: "cron", labels } }) : notFound();
    },
    list({ kind }: ResourceType) {
      const items = instances
        .filter(([one]) => one === kind)
        .map(([, namespace, spec]) => ({ metadata: { namespace, name: "main" }, spec }));
      return items.length > 0 ? Promise.resolve({ items }) : notFound();
    },
  };
  const connect = () =>
    ({ client, namespace: "cron", [Symbol.asyncDispose]: async () => {} }) as never;
  const { code, out, error } = await call(
    ["check", "--prometheus", "cron"],
    "",
    undefined,
    connect,
  );
  return { code, said: out + error };
}

const SCRAPES = { serviceMonitorSelector: {}, serviceMonitorNamespaceSelector: {} };
const EVALUATES = { ruleSelector: {}, ruleNamespaceSelector: {} };
const needs = (key: string, operator: string, ...values: string[]) => ({
  matchExpressions: [{ key, operator, values }],
});
const withRules = (spec: object, namespace = "monitoring"): Instance[] => [
  ["Prometheus", namespace, { ...SCRAPES, ...EVALUATES, ...spec }],
];

it.each<[string, Instance[]]>([
  ["there is no Prometheus", []],
  ["the selectors are empty", withRules({})],
  [
    "no namespace selector is given, in our namespace",
    withRules({ ruleNamespaceSelector: undefined }, "cron"),
  ],
  [
    "the labels match",
    withRules({
      ruleSelector: { matchLabels: { app: "cron" } },
      ruleNamespaceSelector: needs("tier", "Exists"),
    }),
  ],
  [
    "an excluded label is absent",
    withRules({
      ruleSelector: needs("scope", "NotIn", "leaf"),
      ruleNamespaceSelector: needs("off", "DoesNotExist"),
    }),
  ],
  ["only the second Prometheus selects them", [["Prometheus", "other", {}], ...withRules({})]],
  [
    "an agent scrapes and a ThanosRuler evaluates",
    [
      ["Prometheus", "other", {}],
      ["PrometheusAgent", "a", SCRAPES],
      ["ThanosRuler", "b", EVALUATES],
    ],
  ],
])("the check passes if %s", async (_, instances) => {
  expect(await check(instances)).toEqual({
    code: 0,
    said: expect.stringMatching(/^ok {4}metrics: .*\nok {4}alerts: .*\n$/),
  });
});

const IN_CHART = "in the chart's value monitoring.prometheusRule.labels,";
const MATCH_NAMESPACE = "let its ruleNamespaceSelector match the namespace cron";

it.each<[object, string]>([
  [
    { ruleSelector: { matchLabels: { app: "cron", release: "kps" } } },
    `${IN_CHART} add the label release=kps`,
  ],
  [{ ruleSelector: needs("app", "In", "a", "b") }, `${IN_CHART} add the label app=a or app=b`],
  [{ ruleSelector: needs("app", "NotIn", "cron") }, `${IN_CHART} remove the label app=cron`],
  [{ ruleSelector: needs("team", "Exists") }, `${IN_CHART} add the label team`],
  [{ ruleSelector: needs("app", "DoesNotExist") }, `${IN_CHART} remove the label app`],
  [{ ruleSelector: undefined }, "set its ruleSelector, without which it selects nothing"],
  [{ ruleNamespaceSelector: undefined }, MATCH_NAMESPACE],
  [{ ruleNamespaceSelector: needs("kubernetes.io/metadata.name", "In", "shop") }, MATCH_NAMESPACE],
  [
    { ruleNamespaceSelector: { matchLabels: { alerts: "on" } } },
    "on the namespace cron, add the label alerts=on",
  ],
])("the check fails for %j, and says: %s", async (spec, advice) => {
  expect(await check(withRules(spec))).toEqual({
    code: 1,
    said: expect.stringContaining(
      `FAIL  alerts: no Prometheus selects PrometheusRule cron/cron, so no alert fires.\n      For Prometheus monitoring/main: ${advice}.\n`,
    ),
  });
});

const RESERVED = "openshift.io/cluster-monitoring";
const OF_PLATFORM = { matchLabels: { [RESERVED]: "true" } };
const PLATFORM = withRules(
  { ruleNamespaceSelector: OF_PLATFORM, serviceMonitorNamespaceSelector: OF_PLATFORM },
  "openshift-monitoring",
);

it("on OpenShift, the check advises user workload monitoring, and never the label of the platform", async () => {
  const { code, said } = await check(PLATFORM);
  expect(code).toBe(1);
  expect(said).toContain("enableUserWorkload: true");
  expect(said).not.toContain(RESERVED);
  const forUsers = (spec: object): Instance[] => [
    ...PLATFORM,
    ...withRules(spec, "openshift-user-workload-monitoring"),
  ];
  expect(await check(forUsers({ enforcedNamespaceLabel: "namespace" }))).toEqual({
    code: 0,
    said: expect.stringMatching(/^ok {4}alerts: .*route the alerts of jobs by job_namespace$/m),
  });
  const excluded = await check(forUsers({ ruleNamespaceSelector: needs("tier", "DoesNotExist") }));
  expect(excluded.said).toContain("remove the label tier");
  expect(excluded.said).not.toMatch(/enableUserWorkload|cluster-monitoring/);
});

it("one selected monitor is enough, and an object that the chart has left out needs no selector", async () => {
  const pods: Instance[] = [["Prometheus", "cron", { podMonitorSelector: {} }]];
  expect((await check(pods, { ServiceMonitor: {}, PodMonitor: {} })).code).toBe(0);
  expect((await check(pods, { ServiceMonitor: {} })).said).toContain(
    "FAIL  metrics: no Prometheus selects ServiceMonitor cron/cron",
  );
});

it("--prometheus needs a name, and takes no settings of the operator", async () => {
  expect((await call(["check", "--prometheus"])).code).toBe(2);
  expect((await call(["check", "--prometheus=cron", "--redis=a:6379"])).code).toBe(2);
});
