/** crds/ and examples/ with kubectl as people use it, in namespaces that no operator watches. */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
import { parseAllDocuments, stringify } from "yaml";
import { resourceType, type KubeClient, type KubeObject } from "../../src/kube/index.ts";
import type { LockedCronJobStatus } from "../../src/api/types.ts";
import { openHelm } from "../../tools/chart/helm.ts";
import { openCluster, type ControlPlaneCluster } from "../../tools/cluster/cluster.ts";
import { blockWith } from "../../tools/docs/blocks.ts";
import { until } from "../../tools/until.ts";
import type { RunError } from "../../tools/cluster/run.ts";
import {
  clientOf,
  CRDS,
  EXAMPLES,
  lockedCronJobs,
  manifest,
  refusals,
  type Manifest,
} from "../../tools/lab/fixture.ts";

const NAMESPACE = "kubectl";
let cluster: ControlPlaneCluster;
let admin: KubeClient;
let kubectl: ControlPlaneCluster["kubectl"];

beforeAll(async () => {
  cluster = await openCluster(inject("cluster").name);
  admin = clientOf(cluster.adminKubeconfig);
  kubectl = cluster.kubectl;
});
afterAll(async () => {
  await admin?.[Symbol.asyncDispose]();
});

const failureOf = async (args: readonly string[], stdin?: string): Promise<string> => {
  try {
    return `no failure, but: ${await kubectl(args, stdin === undefined ? {} : { stdin })}`;
  } catch (error) {
    return (error as RunError).stderr;
  }
};

const yamlOf = (m: Manifest): string =>
  stringify({ apiVersion: lockedCronJobs.apiVersion, kind: lockedCronJobs.kind, ...m });

describe("kubectl", () => {
  test("applies the CRDs again without a change, and the annotation has room to spare", async () => {
    expect(await kubectl(["apply", "--filename", CRDS])).toBe(
      ["lockedcronjobs", "ledgers", "histories", "mutexes", "takeovers"]
        .map((n) => `customresourcedefinition.apiextensions.k8s.io/${n}.lockedcron.io unchanged\n`)
        .join(""),
    );
    const crd = JSON.parse(
      await kubectl(["get", "crd", "lockedcronjobs.lockedcron.io", "--output=json"]),
    ) as KubeObject;
    const applied = crd.metadata.annotations?.["kubectl.kubernetes.io/last-applied-configuration"];
    expect(applied?.length).toBeGreaterThan(100_000);
    expect(applied?.length).toBeLessThan(250_000);
  });

  test("refuses a typo deep in the pod template", async () => {
    const typo = yamlOf(
      manifest((m) => {
        const [container] = m.spec.jobTemplate.spec.template.spec.containers;
        container.securityContext = { runAsNonRot: true };
      }),
    );
    expect(await failureOf(["apply", "--filename=-"], typo)).toContain(
      'unknown field "spec.jobTemplate.spec.template.spec.containers[0].securityContext.runAsNonRot"',
    );
  });

  test("takes a stock CronJob with apiVersion and kind changed", async () => {
    const cronJob = await kubectl([
      "create",
      "cronjob",
      "stock",
      "--image=busybox:1.36",
      "--schedule=0 3 * * *",
      "--dry-run=client",
      "--output=yaml",
      "--",
      "date",
    ]);
    const changed = cronJob
      .replace("apiVersion: batch/v1", `apiVersion: ${lockedCronJobs.apiVersion}`)
      .replace("kind: CronJob", `kind: ${lockedCronJobs.kind}`);
    expect(await kubectl(["apply", "--dry-run=server", "--filename=-"], { stdin: changed })).toBe(
      "lockedcronjob.lockedcron.io/stock created (server dry run)\n",
    );
  });

  test("makes no Job from a LockedCronJob, and says so", async () => {
    await kubectl(["apply", "--filename=-"], {
      stdin: yamlOf(manifest((m) => (m.metadata.name = "source"))),
    });
    const refused = await failureOf(["create", "job", "now", "--from=lockedcronjob/source"]);
    expect(refused).toMatch(/^error: no kind "LockedCronJob" is registered/);
  });

  test.each([
    ["lcj", "A CronJob for work that must run once per scheduled time.", "spec", "status"],
    ["lcj.spec", "concurrencyPolicy\t<string>", "Default: Forbid.", "lock\t<Object>"],
    ["lcj.spec.lock", "leaseSeconds\t<integer>", "onQuorumLoss\t<string>"],
    ["lcj.status.decisions", "reason\t<string> -required-", "replica\t<string>"],
    [
      "lcj.spec.jobTemplate.spec.template.spec.containers.securityContext",
      "runAsNonRoot\t<boolean>",
      "seccompProfile\t<Object>",
    ],
    [
      "lcj.spec.jobTemplate.spec.template.spec.initContainers",
      "Its fields are explained at containers.",
      "image\t<string> -required-",
    ],
  ])("explains %s", async (field, ...texts) => {
    // A line break of its own where it wraps.
    const explained = (await kubectl(["explain", field])).replace(/\n +(?=\S)/g, " ");
    for (const text of texts) expect(explained).toContain(text);
  });
});

describe("the same command for a CronJob and for a LockedCronJob", () => {
  const IN = "--namespace=both-kinds";
  const KINDS = [
    { apiVersion: "batch/v1", kind: "CronJob" },
    { apiVersion: lockedCronJobs.apiVersion, kind: lockedCronJobs.kind },
  ];
  const withContainers = (...containers: object[]) => ({
    jobTemplate: { spec: { template: { spec: { restartPolicy: "Never", containers } } } },
  });
  const MAIN = { name: "main", image: "busybox:1.36", args: ["date"] };

  /** Applies a suspended object of each kind. */
  async function apply(name: string, containers: object[], ...flags: string[]): Promise<void> {
    const spec = { schedule: "@yearly", suspend: true, ...withContainers(...containers) };
    const items = KINDS.map((kind) => ({ ...kind, metadata: { name }, spec }));
    const stdin = JSON.stringify({ apiVersion: "v1", kind: "List", items });
    await kubectl(["apply", IN, "--filename=-", ...flags], { stdin });
  }

  async function containersOf(object: string): Promise<unknown> {
    const output = "--output=jsonpath={.spec.jobTemplate.spec.template.spec.containers}";
    return JSON.parse(await kubectl(["get", IN, object, output]));
  }

  beforeAll(() => kubectl(["create", "namespace", "both-kinds"]));

  test("get cronjobs lists only the CronJob", async () => {
    await apply("listed", [MAIN]);
    const get = ["get", IN, "--field-selector=metadata.name=listed", "--output=name"];
    expect(await kubectl([...get, "cronjobs"])).toBe("cronjob.batch/listed\n");
    expect(await kubectl([...get, "cronjobs,lcj"])).toBe(
      "cronjob.batch/listed\nlockedcronjob.lockedcron.io/listed\n",
    );
  });

  test.each([
    ["image", "main=busybox:1.37"],
    ["env", "MONTH=2026-01"],
    ["resources", "--limits=memory=64Mi"],
    ["serviceaccount", "other"],
  ])("set %s changes only the CronJob", async (what, value) => {
    await apply(what, [MAIN]);
    await kubectl(["set", what, IN, `cronjob/${what}`, value]);
    expect(await failureOf(["set", what, IN, `lcj/${what}`, value])).toContain(
      'no kind "LockedCronJob" is registered',
    );
  });

  test("patch needs a type for the LockedCronJob, and merge replaces a whole list", async () => {
    await apply("patched", [MAIN]);
    const spec = withContainers({ name: "main", image: "busybox:1.37" });
    const patch = ["patch", IN, `--patch=${JSON.stringify({ spec })}`];
    await kubectl([...patch, "cronjob/patched"]);
    expect(await containersOf("cronjob/patched")).toMatchObject([{ args: MAIN.args }]);

    expect(await failureOf([...patch, "lcj/patched"])).toContain(
      "strategic-merge-patch+json is not supported",
    );
    await kubectl([...patch, "lcj/patched", "--type=merge"]);
    expect(await containersOf("lcj/patched")).toEqual([{ name: "main", image: "busybox:1.37" }]);
  });

  test("the patch of docs/daily-use.md changes the image, and keeps the rest", async () => {
    await apply("report", [MAIN]);
    const command = blockWith("docs/kubectl.md", "containers/0/image").replaceAll("\\\n", "");
    const words = (command.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replaceAll("'", ""));
    await kubectl([...words.slice(1), IN]);
    expect(await containersOf("lcj/report")).toEqual([{ ...MAIN, image: "busybox:1.37" }]);
  });

  test.each([
    { name: "client", flags: [], isKept: false },
    { name: "server", flags: ["--server-side"], isKept: true },
  ])("apply on the $name keeps an added variable: $isKept", async ({ name, flags, isKept }) => {
    await apply(name, [MAIN], ...flags);
    const env = [{ name: "ADDED", value: "1" }];
    const at = "/spec/jobTemplate/spec/template/spec/containers/0/env";
    const patch = JSON.stringify([{ op: "add", path: at, value: env }]);
    await kubectl(["patch", IN, `cronjob/${name}`, `lcj/${name}`, "--type=json", "-p", patch]);
    await apply(name, [MAIN], ...flags);
    expect(await containersOf(`cronjob/${name}`)).toMatchObject([{ env }]);
    expect(await containersOf(`lcj/${name}`)).toEqual([isKept ? { ...MAIN, env } : MAIN]);
  });
});

describe("an object with a status", () => {
  /**
   * Every field that the operator's types have (but for one that only the ledger keeps so far): one that the CRD lacks
   * shows as unknown.
   */
  const status = {
    observedGeneration: 1,
    conditions: [
      {
        type: "Ready",
        status: "True",
        reason: "ScheduleParsed",
        message: "",
        lastTransitionTime: "2026-11-30T00:00:00Z",
        observedGeneration: 1,
      },
      {
        type: "Suspended",
        status: "False",
        reason: "NotSuspended",
        message: "",
        lastTransitionTime: "2026-11-30T00:00:00Z",
        observedGeneration: 1,
      },
    ],
    active: [
      {
        apiVersion: "batch/v1",
        kind: "Job",
        namespace: NAMESPACE,
        name: "report-29500000",
        uid: "5f1c",
      },
    ],
    activeCount: 1,
    lastScheduleTime: "2026-11-30T00:00:00Z",
    lastTrigger: "t1",
    requests: [
      {
        id: "b1",
        kind: "Backfill",
        state: "Open",
        acceptedTime: "2026-01-02T12:00:00Z",
        from: "2026-01-01T12:00:00Z",
        to: "2026-01-01T13:00:00Z",
        total: 2,
        remaining: 1,
        skipped: 1,
        next: "2026-01-01T13:00:00Z",
        reason: "UpstreamFailed",
        message: "load has failed",
        user: "alice",
        origin: "load",
        downstream: true,
      },
    ],
    backfill: { id: "b1", cursor: "2026-01-01T12:00:00Z" },
    lastSuccessfulTime: "2026-11-29T00:00:05.123Z",
    lastFailureTime: "2026-11-28T00:00:05.123Z",
    consecutiveFailures: 2,
    lastCluster: "eu-1",
    fleet: {
      cluster: "eu-1",
      drained: true,
      turn: "us-1",
      active: ["us-1"],
      inactive: ["as-1"],
      passedOn: { trigger: "x", cluster: "us-1" },
    },
    nextScheduleTime: "2099-01-01T00:00:00Z",
    nextScheduleTimes: ["2099-01-01T00:00:00Z", "2099-01-02T00:00:00Z"],
    token: Number.MAX_SAFE_INTEGER,
    tzdata: "2026f",
    lastEarlyTime: "2026-01-30T17:00:00Z",
    movedTimes: [{ scheduledTime: "2027-01-31T17:00:00Z", time: "2027-01-29T17:00:00Z" }],
    resolvedSchedules: [{ schedule: "7 3 * * *", timeZone: "Europe/Berlin", name: "night" }],
    lock: { key: "lockedcron:c:team/report", holder: "run-1" },
    decisions: [
      {
        time: "2026-11-30T00:00:00.012Z",
        scheduledTime: "2026-11-30T00:00:00Z",
        decision: "Launched",
        reason: "Due",
        message: "on time",
        replica: "replica-1",
      },
    ],
    lastResult: "Failed",
    usualRunSeconds: 90,
    successDeadline: { scheduledTime: "2026-11-30T00:00:00Z", time: "2026-11-30T04:00:00Z" },
    restore: {
      time: "2026-01-01T00:00:00.123Z",
      problem: "it had no Ledger",
      mayHaveRun: [{ first: "2025-12-30T00:00:00Z", last: "2025-12-31T00:00:00Z", count: 2 }],
    },
    waiting: [
      {
        source: "Backfill",
        scheduledTime: "2026-01-01T02:00:00Z",
        request: "b1",
        job: "report-b123456789",
        reason: "MutexBusy",
        message: "mutex team/db is held",
        on: { kind: "Mutex", name: "team/db" },
        holders: [{ lockedCronJob: "team/load", job: "load-29453880" }],
        lacks: {
          time: "2026-01-01T01:00:00Z",
          count: 2,
          ranges: [{ first: "2026-01-01T01:00:00Z", last: "2026-01-01T02:00:00Z" }],
        },
        until: "2026-01-02T02:00:00Z",
        endsWhen: "MutexIsFree",
      },
    ],
    cronJob: {
      name: "report",
      generation: 2,
      schedule: "0 2 * * *",
      timeZone: "Etc/UTC",
      concurrencyPolicy: "Allow",
      startingDeadlineSeconds: 60,
      suspend: false,
    },
    openTimes: {
      since: "2026-01-01T00:00:00Z",
      count: 5,
      oldest: "2026-01-02T00:00:00Z",
      ranges: [
        {
          first: "2026-01-08T00:00:00Z",
          last: "2026-01-09T00:00:00Z",
          count: 2,
          periodStart: "2026-01-07T00:00:00Z",
          state: "Failed",
        },
      ],
      unknown: { first: "2026-01-02T00:00:00Z", last: "2026-01-06T00:00:00Z", count: 3 },
    },
    skips: [{ scheduledTime: "2026-02-01T00:00:00Z", user: "alice", note: "stocktaking" }],
    pauses: [
      {
        id: "a",
        scope: "Job",
        from: "2026-02-01T00:00:00Z",
        until: "2026-02-02T00:00:00Z",
        note: "upgrade",
        user: "alice",
        verified: true,
      },
    ],
  } satisfies Required<LockedCronJobStatus>;

  const patchStatus = (body: object) =>
    admin.patch(
      lockedCronJobs,
      { namespace: NAMESPACE, name: "report" },
      { type: "merge", body: { status: body } },
      { subresource: "status", fieldValidation: "Strict" },
    );

  beforeAll(async () => {
    await kubectl(["create", "namespace", NAMESPACE]);
    const object = manifest((m) => {
      m.metadata.namespace = NAMESPACE;
      m.spec.timeZone = "Europe/Berlin";
    });
    await kubectl(["apply", "--filename=-"], { stdin: yamlOf(object) });
    await patchStatus(status);
  });

  test("keeps all of it", async () => {
    const stored = await admin.get(lockedCronJobs, { namespace: NAMESPACE, name: "report" });
    expect(stored.status).toEqual(status);
  });

  test("shows CronJob's columns, the next tick, Ready, the last result and the open times", async () => {
    const [header, row] = (await kubectl(["get", "lcj", `--namespace=${NAMESPACE}`]))
      .trim()
      .split("\n");
    expect(columns(header)).toEqual(
      "NAME SCHEDULE TIMEZONE SUSPEND ACTIVE LAST_SCHEDULE AGE NEXT READY LAST_RESULT DEGRADED OPEN".split(
        " ",
      ),
    );
    const [name, schedule, timeZone, suspend, active, last, age, ...rest] = columns(row);
    expect([name, schedule, timeZone, suspend, active]).toEqual(
      "report */5_*_*_*_* Europe/Berlin False 1".split(" "),
    );
    expect([last, age]).toEqual([
      expect.stringMatching(/^\d+[smhdy]/),
      expect.stringMatching(/^\d+[sm]/),
    ]);
    expect(rest).toEqual(["2099-01-01T00:00:00Z", "True", "Failed", "5"]);
  });

  test("shows the schedule and the time zone of its CronJob if a job has none of its own", async () => {
    const key = { namespace: "reference-columns", name: "report" };
    await kubectl(["create", "namespace", key.namespace]);
    const reference = { ...manifest(), metadata: key, spec: { cronJobRef: { name: key.name } } };
    await kubectl(["apply", "--filename=-"], { stdin: yamlOf(reference) });
    const cronJob = { name: key.name, schedule: "@weekly", timeZone: "Asia/Tokyo" };
    const patch = { type: "merge", body: { status: { cronJob } } } as const;
    await admin.patch(lockedCronJobs, key, patch, { subresource: "status" });
    const row = await kubectl(["get", "lcj", `--namespace=${key.namespace}`, "--no-headers"]);
    expect(columns(row).slice(0, 3)).toEqual(["report", "@weekly", "Asia/Tokyo"]);
  });

  test("shows the age of a run that started before its scheduled time, and of any other", async () => {
    const daysAgo = (days: number) =>
      new Date(Date.now() - days * 86_400_000 - 60_000).toISOString();
    const ages = [];
    for (const [lastEarlyTime, days] of [
      [daysAgo(10), -2],
      [null, 20],
    ] as const) {
      await patchStatus({ lastEarlyTime, lastScheduleTime: daysAgo(days) });
      ages.push(
        columns(await kubectl(["get", "lcj", `--namespace=${NAMESPACE}`, "--no-headers"]))[5],
      );
    }
    expect(ages).toEqual(["10d", "20d"]);
  });

  test("shows the holder of the lock and the token on demand", async () => {
    const wide = await kubectl(["get", "lcj", `--namespace=${NAMESPACE}`, "--output=wide"]);
    const [header, row] = wide.trim().split("\n");
    expect(columns(header).slice(-4)).toEqual(["HOLDER", "TOKEN", "CLUSTER", "OPEN"]);
    expect(columns(row).slice(-4, -1)).toEqual(["run-1", String(Number.MAX_SAFE_INTEGER), "eu-1"]);
  });

  test("is among all, as CronJobs are", async () => {
    expect(await kubectl(["get", "all", `--namespace=${NAMESPACE}`, "--output=name"])).toContain(
      "lockedcronjob.lockedcron.io/report",
    );
  });

  test.each([
    ["an unknown field", { streak: 1 }, 'unknown field "status.streak"'],
    [
      "more than ten decisions",
      { decisions: Array.from({ length: 11 }, () => status.decisions[0]) },
      "status.decisions: Too many: 11: must have at most 10 items",
    ],
    [
      "a condition that is none",
      { conditions: [{ ...status.conditions[0], status: "Maybe" }] },
      'status.conditions[0].status: Unsupported value: "Maybe"',
    ],
  ])("refuses %s", async (_, body, message) => {
    expect(await refusals(patchStatus(body))).toEqual([expect.stringContaining(message)]);
  });
});

/** Cells are two blanks or more apart; a single blank is part of one. */
function columns(line: string | undefined): string[] {
  return (line ?? "")
    .trim()
    .split(/ {2,}/)
    .map((cell) => cell.replaceAll(" ", "_"));
}

describe("the examples", () => {
  const files = readdirSync(EXAMPLES, { recursive: true, encoding: "utf8" }).filter(
    // That of Kustomize has no object in it, and a calendar has no pods.
    (file) => file.endsWith(".yaml") && !/^(kustomize|customers)|holidays\.yaml$/.test(file),
  );

  test.each([...files, "customers"])(
    "%s is accepted, and its pods where Pod Security is restricted",
    async (file) => {
      const filename = path.join(EXAMPLES, file);
      const stdin = file.endsWith(".yaml")
        ? readFileSync(filename, "utf8")
        : await (
            await openHelm()
          )(["template", filename]);
      const applied = await kubectl(["apply", "--dry-run=server", "--filename=-"], { stdin });
      expect(applied).toMatch(
        /^((lockedcronjob\.lockedcron\.io|persistentvolumeclaim)\/\S+ created \(server dry run\)\n)+$/,
      );

      for (const document of parseAllDocuments(stdin)) {
        const { kind, spec } = document.toJS() as Manifest;
        if (kind !== "LockedCronJob") continue;
        const pod = { ...spec.jobTemplate.spec.template, apiVersion: "v1", kind: "Pod" };
        const inRestricted = async (spec: object) =>
          admin.create(
            resourceType<Manifest>("v1", "Pod", "pods"),
            { ...pod, spec, metadata: { name: "p", namespace: "restricted" } },
            { dryRun: true },
          );
        await expect(inRestricted(pod.spec)).resolves.toBeDefined();
        await expect(inRestricted({ ...pod.spec, hostNetwork: true })).rejects.toThrow(
          'violates PodSecurity "restricted',
        );
      }
    },
  );

  beforeAll(async () => {
    await kubectl(["create", "namespace", "restricted"]);
    await kubectl([
      "label",
      "namespace",
      "restricted",
      "pod-security.kubernetes.io/enforce=restricted",
    ]);
    // A pod needs its service account, which a controller makes.
    await until("the service account is there", () =>
      kubectl(["get", "serviceaccount", "default", "--namespace=restricted"]).then(
        () => true,
        () => false,
      ),
    );
  });
});
