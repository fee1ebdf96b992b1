/** The life of an installation on a real node, in order: installed, running, killed, upgraded, removed, back again. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { followAdvice } from "../cli/advice.ts";
import { itInAll } from "../harness/long.ts";
import { call } from "../../tools/lab/call.ts";
import { answerToController, cronJob, reference } from "../takeover/site.ts";
import { until } from "../../tools/until.ts";
import { allows, openAudit, unused, type Audit, type Rule } from "./audit.ts";
import {
  allReady,
  isReady,
  ON_KIND,
  openSite,
  SYSTEM,
  WORK,
  workload,
  type Pod,
  type Site,
} from "./site.ts";
import { startTicking, type Ticking } from "./ticking.ts";
import { WAITING } from "../../tools/lab/minutes.ts";

let site: Site;
let ticking: Ticking;
let audit: Audit;
/** Helm waits for the quarantine of the Redis nodes, and the first tests run meanwhile. Resolves with its error, if any. */
let installed: Promise<unknown>;

beforeAll(async () => {
  audit = await openAudit();
  site = await openSite({ flags: { apiServer: audit.flags } });
});
afterAll(async () => {
  await ticking?.[Symbol.asyncDispose]();
  await site?.[Symbol.asyncDispose]();
  await audit?.[Symbol.asyncDispose]();
});

test("after helm install the first LockedCronJobs run", async () => {
  installed = site.deploy({ keepFailedLogs: 3 }).catch((error: unknown) => error);
  ticking = await startTicking(site);
  const { witness } = ticking;
  for (const name of ["often", "apart"]) {
    await witness.until(
      `a run of ${name} has ended well`,
      () => witness.owner(name)?.status?.lastSuccessfulTime !== undefined,
    );
  }
  await site.operatorReady();
  expect(await ticking.faults()).toEqual([]);
});

test("the writes of the status keep the field managers of the spec", async () => {
  const get = ["get", "lcj/often", "--namespace", WORK, "--show-managed-fields", "--output=json"];
  const { metadata } = JSON.parse(await site.cluster.kubectl(get));
  expect(metadata.managedFields).toMatchObject([
    { manager: expect.stringMatching(/^kubectl/), fieldsV1: { "f:spec": { "f:schedule": {} } } },
    { subresource: "status" },
  ]);
});

test("lockedcron logs follows a failed run, and the end of its log outlives its pods", async () => {
  const kubectl = (...args: string[]) => site.cluster.kubectl(["--namespace", WORK, ...args]);
  const script = '"sh","-c","echo started; sleep 5; echo no disk; exit 3"';
  const broken = workload("broken", WAITING)
    .replace(/"echo","[^"]+"/, script)
    // The operator uses its right to list PriorityClasses only when a job names one.
    .replace('"restartPolicy"', '"priorityClassName":"system-cluster-critical","restartPolicy"')
    .replace('"template"', '"backoffLimit":0,"template"');
  await site.cluster.kubectl(["apply", "--filename=-"], { stdin: broken });
  const lockedcron = (...argv: string[]) =>
    call([...argv, "broken", `--kubeconfig=${site.cluster.kubeconfigPath}`, `--namespace=${WORK}`]);
  await lockedcron("trigger");
  const followed = await lockedcron("logs", "--follow");
  expect(followed.error).toMatch(/Job broken-\w+: Failed\n$/);
  expect(followed.out).toBe("started\nno disk\n");

  const kept = () => kubectl("get", "history", "broken", "--output=jsonpath={.spec.logs}");
  await until("the operator has kept the end of the log", () => kept().catch(() => ""));
  const lastResult = () =>
    kubectl("get", "lcj", "broken", "--output=jsonpath={.status.lastResult}");
  await until("the status has the failure", lastResult, (result) => result === "Failed");
  const place = [`--kubeconfig=${site.cluster.kubeconfigPath}`, `--namespace=${WORK}`];
  expect((await followAdvice("read its log", "broken", ...place)).out).toBe("started\nno disk\n");
  await kubectl("delete", "jobs", "--selector=lockedcron.io/name=broken");
  const { code, out, error } = await lockedcron("logs");
  expect([code, out]).toEqual([0, "started\nno disk\n"]);
  expect(error).toContain("are gone, and their logs with them");
});

test("a LockedCronJob that is created again takes over its ledger and its history, and runs", async () => {
  const kubectl = (...args: string[]) => site.cluster.kubectl(["--namespace", WORK, ...args]);
  const stdin = workload("broken", "@every 5s", { concurrencyPolicy: "Skip" })
    .replace('"echo"', '"false"')
    .replace('"template"', '"backoffLimit":0,"template"');
  // As --cascade=orphan does, without waiting until the garbage collector knows these kinds.
  const orphan = ["--type=merge", '--patch={"metadata":{"ownerReferences":null}}'];
  await kubectl("patch", "ledger/broken", "history/broken", ...orphan);
  await site.cluster.kubectl(["replace", "--force", "--filename=-"], { stdin });
  const uid = await kubectl("get", "lockedcronjob/broken", "--output=jsonpath={.metadata.uid}");
  const owners = '--output=jsonpath={..ownerReferences[?(@.kind=="LockedCronJob")].uid}';
  await until(
    "both have the new owner",
    () => kubectl("get", "ledger/broken", "history/broken", owners),
    (found) => found === `${uid} ${uid}`,
  );
  const jobs = () => kubectl("get", "jobs", "--selector=lockedcron.io/name=broken", owners);
  await until("it has a Job", jobs, (found) => found.includes(uid));
  const history = [
    "history",
    "broken",
    `--kubeconfig=${site.cluster.kubeconfigPath}`,
    `--namespace=${WORK}`,
  ];
  expect((await call(history)).out).toMatch(/Failed .* broken-m\w+/);
  await kubectl("delete", "lockedcronjob", "broken");
});

test("a CronJob is taken over, and the policy of the chart keeps its controller out", async () => {
  const kubectl = (line: string, object?: object) =>
    site.cluster.kubectl([...line.split(" "), `--namespace=${WORK}`], {
      ...(object && { stdin: JSON.stringify(object) }),
    });
  const { jobTemplate } = JSON.parse(workload("taken", "")).spec;
  await kubectl("create -f -", cronJob("taken", { jobTemplate, concurrencyPolicy: "Forbid" }));
  await kubectl("create -f -", reference("taken"));
  const success = () => kubectl("get lcj taken -o jsonpath={.status.lastSuccessfulTime}");
  await until("a run has succeeded", success);
  const refusal = await until("it is in force", () => answerToController({ kubectl }, "taken"));
  expect(refusal).toContain("LockedCronJob taken starts the runs");
  await kubectl("delete cronjob/taken lcj/taken");
});

test("helm install --wait succeeds", async () => {
  expect(await installed).toBeUndefined();
});

test("helm test acquires and releases a lock on the chart's own Redis", async () => {
  const said = await site.helmTest();
  expect(said).toMatch(/ok {4}lock: acquired and released .*\nok {4}crd: .*\nok {4}job: /);
});

test("a replica says what Redis knows of the locks", async () => {
  const locks = ["exec", "deployment/lockedcron", "--", "node", "lockedcron", "locks"];
  const said = await until("a run is active", async () => {
    const text = await site.cluster.kubectl(["--namespace", SYSTEM, ...locks]);
    return text.startsWith("LOCK") && text;
  });
  expect(said).not.toContain("not asked");
});

itInAll(
  "Redis refuses plain text, and a run keeps its lock while the certificate is renewed",
  async () => {
    const kubectl = (...args: string[]) => site.cluster.kubectl(["--namespace", SYSTEM, ...args]);
    const plain = kubectl("exec", "lockedcron-redis-0", "--", "valkey-cli", "PING");
    await expect(plain).rejects.toThrow(/reset|closed/);

    const asleep = workload("asleep", "@every 5s").replace(/"echo","[^"]+"/, '"sleep","1d"');
    await site.cluster.kubectl(["apply", "--filename=-"], { stdin: asleep });
    const holder = () =>
      until("Redis has the lock of the run", async () => {
        const said = await kubectl(
          "exec",
          "deployment/lockedcron",
          "--",
          "node",
          "lockedcron",
          "locks",
        );
        return /\/asleep +(\S+) +held /.exec(said)?.[1];
      });
    const run = await holder();

    const argv = [
      `--kubeconfig=${site.cluster.kubeconfigPath}`,
      `--namespace=${SYSTEM}`,
      "--secret=lockedcron-redis-tls",
      "--host=*.lockedcron-redis.lockedcron-system.svc",
    ];
    const inTenWeeks = () => Date.now() + 70 * 86_400_000;
    const { out } = await call(["redis-certificate", ...argv], [], inTenWeeks);
    expect(out).toMatch(/^new certificate/);
    for (const node of ["lockedcron-redis-0", "lockedcron-redis-1", "lockedcron-redis-2"]) {
      await until(`${node} uses the new certificate`, async () =>
        (await kubectl("logs", node)).includes("certificate: read again"),
      );
    }
    await until("new connections are accepted by all nodes", async () =>
      (await site.helmTest()).includes("3 of 3 Redis nodes up"),
    );
    expect(await holder()).toBe(run);
    expect(ticking.witness.events("LockLost")).toEqual([]);
    await site.cluster.kubectl(["--namespace", WORK, "delete", "lockedcronjob", "asleep"]);
  },
);

itInAll("a replica that is killed is not missed, and comes back", async () => {
  const [victim] = await site.pods("operator");
  if (victim === undefined) throw new Error("no replica");
  await site.kill(victim);
  await ticking.goesOn();
  await until("its container was started again", async () => {
    const pod = (await site.pods("operator")).find(
      ({ metadata }) => metadata.uid === victim.metadata.uid,
    );
    return (pod?.status?.containerStatuses?.[0]?.restartCount ?? 0) > 0;
  });
  await allReady(site, "operator", 3);
  expect(await ticking.faults()).toEqual([]);
});

test("an upgrade replaces every replica, and no tick is lost", async () => {
  const before = new Set((await site.pods("operator")).map(({ metadata }) => metadata.uid));
  await site.deploy({ podAnnotations: { changed: "yes" } });
  await until("three new replicas are ready, and no other is left", async () => {
    const found = await site.pods("operator");
    const isNew = (pod: Pod): boolean => isReady(pod) && !before.has(pod.metadata.uid);
    return found.length === 3 && found.every(isNew);
  });
  await ticking.goesOn();
  expect(await ticking.faults()).toEqual([]);
});

/** Needed, though nothing in this file brings the operator to it for sure; each with the test that does. */
const USED_ELSEWHERE = [
  // An event that happens again is counted up: test/kube/client.test.ts.
  "patch /events",
  // Why a pod does not start, where only an event says it: test/run-locks/never-starts.ts.
  "list /events",
  // Live looks, when an answer was lost, a replica died in mid-launch or a cache is behind: test/chaos.
  "get batch/jobs",
  "get lockedcron.io/lockedcronjobs",
  "get lockedcron.io/ledgers",
  "get lockedcron.io/mutexes",
  "get /pods",
  // A list follows a watch that did not send all objects: test/kube/reflector-faults.test.ts.
  "list /configmaps",
  "list batch/cronjobs",
  "list coordination.k8s.io/leases",
  "list lockedcron.io/ledgers",
  "list lockedcron.io/lockedcronjobs",
  "list lockedcron.io/mutexes",
  "list lockedcron.io/takeovers",
  // When a CronJob is given back: test/takeover.
  "delete lockedcron.io/takeovers",
  // For cronJobRef.fallback: test/takeover.
  "patch lockedcron.io/takeovers",
  // No LockedCronJob here has mutexes: test/chaos/mutexes.test.ts.
  "create lockedcron.io/mutexes",
  "update lockedcron.io/mutexes",
  // Asked of the authorizer, not by a request: test/crd/rbac.test.ts.
  "update lockedcron.io/lockedcronjobs/finalizers",
  // The same, when they get another owner: a test of this file.
  "delete lockedcron.io/ledgers",
  "delete lockedcron.io/histories",
  // After minutes, and after a trigger: test/restore.
  "list lockedcron.io/histories",
  "patch lockedcron.io/lockedcronjobs",
];

test.skipIf(ON_KIND)(
  "the operator has used each of its rights, and asked for none that it does not have",
  async () => {
    const rulesOf = async (...role: string[]): Promise<Rule[]> => {
      const text = await site.cluster.kubectl(["get", ...role, "--output=json"]);
      return (JSON.parse(text) as { rules: Rule[] }).rules;
    };
    const everywhere = await rulesOf("clusterrole", "lockedcron-operator");
    const own = await rulesOf("role", "lockedcron", "--namespace", SYSTEM);
    const uses = () => audit.uses(`system:serviceaccount:${SYSTEM}:lockedcron`);
    await until(
      "each right is used",
      async () =>
        [...unused(everywhere, await uses()), ...unused(own, await uses(), SYSTEM)].filter(
          (right) => !USED_ELSEWHERE.includes(right),
        ),
      (needless) => needless.length === 0,
    );
    // Not those that it has: at the start the API server may not know of the Role yet.
    const refused = (await uses()).filter(
      (use) =>
        use.refused && !allows(everywhere, use) && !(use.namespace === SYSTEM && allows(own, use)),
    );
    expect(refused).toEqual([]);
  },
);

itInAll(
  "helm uninstall leaves the CRD and what is people's, and a new installation goes on",
  async () => {
    // A replica that is stopped in the middle of a launch leaves it to the hook.
    await ticking.witness.whileOthersWrite(() => site.uninstall());
    await until("all pods are gone", async () => {
      const found = await Promise.all([site.pods("operator"), site.pods("redis")]);
      return found.flat().length === 0;
    });
    const left = async (kinds: string, namespace: string) =>
      (await site.cluster.kubectl(["get", kinds, "--namespace", namespace, "--output=name"]))
        .split("\n")
        .filter(
          (name) => name !== "" && !/configmap\/kube-root-ca|serviceaccount\/default/.test(name),
        );
    const kinds =
      "deployments,statefulsets,jobs,services,configmaps,secrets,serviceaccounts,roles,rolebindings,leases,poddisruptionbudgets";
    await until(
      "nothing of it is left",
      () => left(kinds, SYSTEM),
      (names) => names.length === 0,
    );
    const cluster = await site.cluster.kubectl([
      "get",
      "clusterroles,clusterrolebindings,customresourcedefinitions,validatingadmissionpolicies,validatingadmissionpolicybindings",
      "--output=name",
    ]);
    expect(cluster.split("\n").filter((name) => name.includes("lockedcron"))).toEqual([
      "customresourcedefinition.apiextensions.k8s.io/histories.lockedcron.io",
      "customresourcedefinition.apiextensions.k8s.io/ledgers.lockedcron.io",
      "customresourcedefinition.apiextensions.k8s.io/lockedcronjobs.lockedcron.io",
      "customresourcedefinition.apiextensions.k8s.io/mutexes.lockedcron.io",
      "customresourcedefinition.apiextensions.k8s.io/takeovers.lockedcron.io",
    ]);
    expect(await left("lockedcronjobs", WORK)).toHaveLength(2);
    const held = await site.cluster.kubectl([
      "get",
      "jobs,ledgers,mutexes",
      "--namespace",
      WORK,
      "--output=jsonpath={.items[*].metadata.finalizers}",
    ]);
    expect(held).toBe("");

    await site.install();
    await ticking.goesOn();
    expect(await ticking.faults()).toEqual([]);
  },
);
