/** The role lockedcron-operate, and the names that the API server checks. */
import { writeFile } from "node:fs/promises";
import { KubeConfig } from "@kubernetes/client-node";
import { beforeAll, describe, expect, inject, test } from "vitest";
import { BACKFILL_ANNOTATION, BACKFILL_BY_ANNOTATION, NAME_LABEL } from "../../src/api/names.ts";
import type { Requested } from "../../src/domain/formats/past-run.ts";
import { boundSuffix } from "../../src/domain/requests/bound-request.ts";
import { openCluster, type ControlPlaneCluster } from "../../tools/cluster/cluster.ts";
import { call } from "../../tools/lab/call.ts";
import { lockedCronJobs, manifest, objectOf, type Manifest } from "../../tools/lab/fixture.ts";
import { applyRoles } from "../../tools/lab/team.ts";
import { until, PATIENCE_MS } from "../../tools/until.ts";
import { operatorIn } from "./operated.ts";
import { createKubeTransport } from "../../src/kube/index.ts";
import { PAST_YEARS } from "../../tools/lab/minutes.ts";

const SPACE = "support";
const DAY = "2026-01-01T00:00:00Z";
/** JSON and CEL must escape it in the same way. */
const ALICE = 'CORP\\Jürgen "<J>"';
const BACKFILL = JSON.stringify({ id: "b", from: DAY, to: DAY });

operatorIn(SPACE);
let cluster: ControlPlaneCluster;
let kubeconfig: string;
let fixed: Manifest;

const kubectl = (...argv: string[]) => cluster.kubectl([...argv, "-n", SPACE]);
const kubeconfigOf = (user: string): string => {
  const config = JSON.parse(cluster.adminKubeconfig);
  config.users[0].user.as = user;
  return JSON.stringify(config);
};

/** Its clock stands still, so it waits for the operator for as long as it takes. */
async function alice(...argv: string[]): Promise<string> {
  const now = Date.now();
  const result = await call([...argv, "-n", SPACE, "--kubeconfig", kubeconfig], "", () => now);
  expect(result).toMatchObject({ code: 0 });
  return result.out;
}

/** What the API server says to a dry run; empty if it accepts. */
async function refusal(body: object, user = ALICE, type: "merge" | "json" | "apply" = "merge") {
  const config = new KubeConfig();
  config.loadFromString(kubeconfigOf(user));
  await using transport = createKubeTransport({ config: () => config, timeoutMs: PATIENCE_MS });
  const path = `/apis/lockedcron.io/v1alpha1/namespaces/${SPACE}/lockedcronjobs/fixed?dryRun=All&fieldManager=by-hand`;
  const contentType = `application/${type}-patch+${type === "apply" ? "yaml" : "json"}`;
  return await transport.call({ method: "PATCH", path, contentType, body }).then(() => "", String);
}
const annotate = (annotations: object) => ({ metadata: { annotations } });
const boundTrigger = (uid = "", text = '{"id":"t","user":"bob"}') => ({
  [`lockedcron.io/trigger.1${boundSuffix(uid)}`]: text,
});

/** As Helm 4 and Flux deploy it. Without a pod, its Jobs succeed at once. */
async function deploy(name: string, completions = 0, annotations = {}): Promise<Manifest> {
  const object = manifest(({ metadata, spec }) => {
    Object.assign(metadata, {
      name,
      labels: { team: "a" },
      annotations: { note: "a", ...annotations },
    });
    Object.assign(spec, {
      ...PAST_YEARS,
      suspend: true,
      onResume: "FromNow",
      timeZone: "Etc/UTC",
    });
    Object.assign(spec.jobTemplate.spec, { completions, parallelism: 0 });
  });
  const stdin = JSON.stringify(objectOf(lockedCronJobs, object, SPACE));
  const apply = ["apply", "--server-side", "--field-manager=helm", "-f-", "-ojson"];
  return JSON.parse(await cluster.kubectl(apply, { stdin }));
}

async function requestsOf(name: string, count: number) {
  const runs = await until(
    `${count} runs are over`,
    async () =>
      JSON.parse(await alice("history", name, "-o", "json")) as { requested?: Requested }[],
    ({ length }) => length === count,
  );
  return runs.map(({ requested }) => [requested?.unverifiedUser, requested?.verifiedUser]);
}

beforeAll(async () => {
  cluster = await openCluster(inject("cluster").name);
  await applyRoles(cluster, SPACE);
  kubeconfig = `${cluster.dir}/${SPACE}.kubeconfig`;
  await writeFile(kubeconfig, kubeconfigOf(ALICE));
  await kubectl("create", "role", "patcher", "--verb=patch", "--resource=lockedcronjobs");
  await kubectl("create", "role", "deleter", "--verb=delete", "--resource=lockedcronjobs");
  await kubectl("create", "rolebinding", "deleter", "--role=deleter", "--user=deleter");
  await kubectl("create", "rolebinding", "patcher", "--role=patcher", "--user=patcher");
  await kubectl("create", "rolebinding", "edit", `--clusterrole=${SPACE}-edit`, "--user=editor");
  await kubectl(
    "create",
    "rolebinding",
    "on-call",
    `--clusterrole=${SPACE}-operate`,
    `--user=${ALICE}`,
    "--user=deleter",
    "--user=editor",
  );
  fixed = await deploy("fixed");
  await until(
    "the role is limited",
    () => refusal({ spec: { schedule: "@daily" } }),
    (said) => said.includes("your role"),
  );
  await until(
    "names are checked",
    () => refusal(annotate(boundTrigger(fixed.metadata.uid))),
    (said) => said.includes("another user"),
  );
});

describe.concurrent("the role", () => {
  const owner = { apiVersion: "v1", kind: "ConfigMap", name: "gone", uid: "1" };
  const containers = [{ name: "main", image: "other" }];
  test.each<[string, object]>([
    [
      "spec.jobTemplate",
      { spec: { jobTemplate: { spec: { template: { spec: { containers } } } } } },
    ],
    ["spec.manualRuns", { spec: { suspend: false, manualRuns: { args: true } } }],
    ["spec.timeZone", { spec: { timeZone: null } }],
    ["metadata.labels", { metadata: { labels: { team: "b" } } }],
    ["metadata.labels", { metadata: { labels: null } }],
    ["metadata.finalizers", { metadata: { finalizers: ["example.com/keep"] } }],
    ["the annotation note", annotate({ note: "b" })],
    ["the annotation note", { metadata: { annotations: null } }],
    ...["taken", "done-until", "restore-reviewed", "stop-x"].map((name): [string, object] => [
      `the annotation lockedcron.io/${name}`,
      annotate({ [`lockedcron.io/${name}`]: "x" }),
    ]),
    ["which tool owns a field", { metadata: { managedFields: [{}] } }],
  ])("cannot change %s, and older roles can", async (what, patch) => {
    expect(await refusal(patch)).toContain(`not change ${what}`);
    expect([await refusal(patch, "patcher"), await refusal(patch, "editor")]).toEqual(["", ""]);
  });

  test("cannot change the owners", async () => {
    // The test cluster's own admission plugin would answer first for a user who may not delete.
    expect(await refusal({ metadata: { ownerReferences: [owner] } }, "deleter")).toContain(
      "not change metadata.ownerReferences",
    );
  });

  test("is limited with each type of patch, and cannot create, delete or write records", async () => {
    const head = { apiVersion: fixed.apiVersion, kind: fixed.kind };
    expect(await refusal([{ op: "remove", path: "/spec/timeZone" }], ALICE, "json")).toContain(
      "not change spec.timeZone",
    );
    expect(await refusal({ ...head, spec: { jitterSeconds: 5 } }, ALICE, "apply")).toContain(
      "not change spec.jitterSeconds",
    );
    expect(await refusal({ ...head, spec: { timeZone: "Etc/UTC" } }, ALICE, "apply")).toContain(
      "which tool owns",
    );
    expect(
      await refusal({ ...head, ...annotate({ "lockedcron.io/trigger": "1" }) }, ALICE, "apply"),
    ).toBe("");
    const rights = await kubectl("auth", "can-i", "--list", `--as=${ALICE}`);
    const writes = rights
      .split("\n")
      .filter(
        (line) =>
          /create|update|patch|delete|secrets|configmaps/.test(line) && !line.startsWith("self"),
      );
    expect(writes).toEqual([
      expect.stringMatching(/^lockedcronjobs\.lockedcron\.io .*\[get list watch patch operate\]/),
    ]);
  });

  test("triggers, resumes and suspends, by command and by kubectl, and the next deploy works", async () => {
    await deploy("now");
    await alice("trigger", "now", "--wait");
    await kubectl(
      "--kubeconfig",
      kubeconfig,
      "annotate",
      "lcj",
      "now",
      "--overwrite",
      "lockedcron.io/trigger=2",
    );
    expect(await requestsOf("now", 2)).toEqual([
      [ALICE, ALICE],
      [undefined, undefined],
    ]);
    expect(await alice("history", "now")).toContain(`${ALICE} (verified) with lockedcron-cli`);
    expect(await alice("resume", "now")).toContain("resumed");
    expect(
      await alice("suspend", "now", "--until=2099-01-01T00:00:00Z", "--note=database"),
    ).toContain("suspended");
    await alice("suspend", "now", "--note=deploy", "--wait");
    expect(await alice("status", "now")).toContain(`${ALICE} (verified)   database`);
    expect(await alice("resume", "now", "--note=deploy")).toContain("still suspended");
    expect((await deploy("now")).spec.suspend).toBe(true);
  });

  test("stops, confirms, skips and repeats all open times, each under its own name", async () => {
    await deploy("open", 1);
    await kubectl(
      "patch",
      "lcj",
      "open",
      "--type=merge",
      '-p={"spec":{"concurrencyPolicy":"Queue"}}',
    );
    const [first, second] = ["2024-01-01T00:00:00Z", "2025-01-01T00:00:00Z"];
    await kubectl(
      "annotate",
      "lcj",
      "open",
      `lockedcron.io/backfill=${JSON.stringify({ id: "b", from: first, to: DAY, policy: "Allow" })}`,
    );
    await until(
      "it has its Jobs",
      async () =>
        (await kubectl("get", "jobs", `-l=${NAME_LABEL}=open`, "-oname")).match(/^job/gm)
          ?.length === 3,
    );
    await alice("stop", "open", "--all", "--wait");
    const periods = async () =>
      JSON.parse(await alice("history", "open", "--periods", "-o", "json"));
    const byAlice = (state: string) => ({ state, person: ALICE, verified: true });
    expect(await periods()).toMatchObject(["Stopped", "Stopped", "Stopped"].map(byAlice));

    await kubectl(
      "patch",
      "lcj",
      "open",
      "--type=merge",
      '-p={"spec":{"jobTemplate":{"spec":{"completions":0}}}}',
    );
    await alice("confirm", "open", "--run", first, "--note", "by hand");
    await alice("skip", "open", "--run", second);
    await alice("retry", "open", "--all", "--wait");
    expect(await periods()).toMatchObject(["Confirmed", "Skipped", "Done"].map(byAlice));
    expect(await refusal(annotate({ "lockedcron.io/confirmed": "a-job" }))).toBe("");
  });

  test("backfills, cancels, stops and retries", async () => {
    await deploy("again", 1);
    await alice("backfill", "again", `--from=${DAY}`, `--to=${DAY}`, "--yes");
    await until("it has its Job", () => kubectl("get", "jobs", `-l=${NAME_LABEL}=again`, "-oname"));
    await alice("backfill", "again", `--from=${DAY}`, `--to=${DAY}`, "--yes");
    expect(await alice("cancel", "again")).toContain(`because ${ALICE} asked for that`);
    await alice("stop", "again");
    await requestsOf("again", 2);
    await deploy("again");
    await alice("retry", "again");
    expect(await requestsOf("again", 3)).toEqual([
      [undefined, undefined],
      [ALICE, ALICE],
      [ALICE, ALICE],
    ]);
  });
});

describe.concurrent("another user's name", () => {
  test("is refused in a bound request, also for an editor", async () => {
    const { uid = "" } = fixed.metadata;
    const forged = [
      boundTrigger(uid),
      boundTrigger(uid, '{"id":"t","user":"editor","\\u0075ser":"bob"}'),
      { [`lockedcron.io/request.1${boundSuffix(uid)}`]: '{"id":"b","user":"bob"}' },
    ];
    for (const one of forged)
      expect(await refusal(annotate(one), "editor")).toContain("another user than editor");
    expect(await refusal(annotate(boundTrigger(uid, '{"id":"t","user":"editor"}')), "editor")).toBe(
      "",
    );
  });

  test("is accepted in a copy and in a request that is not bound, and stays unverified", async () => {
    const { uid = "" } = fixed.metadata;
    await deploy("copy", 0, boundTrigger(uid));
    await requestsOf("copy", 1);
    await deploy("copy", 0, {
      "lockedcron.io/trigger.2": '{"id":"old","user":"bob"}',
      [BACKFILL_ANNOTATION]: BACKFILL,
      [BACKFILL_BY_ANNOTATION]: JSON.stringify({ uid, id: "b", request: BACKFILL, user: "bob" }),
    });
    expect(await requestsOf("copy", 3)).toEqual(
      Array.from({ length: 3 }, () => ["bob", undefined]),
    );
  });
});
