/** The answers of docs/questions.md that need RBAC and admission. */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { KubeConfig } from "@kubernetes/client-node";
import { beforeAll, expect, inject, test } from "vitest";
import { parse } from "yaml";
import { openCluster, type ControlPlaneCluster } from "../../tools/cluster/cluster.ts";
import { run } from "../../tools/cluster/run.ts";
import { blockWith } from "../../tools/docs/blocks.ts";
import { lockedCronJobs, manifest, objectOf } from "../../tools/lab/fixture.ts";
import { applyRoles } from "../../tools/lab/team.ts";
import { until } from "../../tools/until.ts";
import { operatorIn } from "./operated.ts";

const [SHOP, RESTRICTED, WITH_RULE] = ["asks", "asks-restricted", "asks-rule"];
const site = operatorIn(SHOP, SHOP, [RESTRICTED, WITH_RULE]);
let cluster: ControlPlaneCluster;

beforeAll(async () => {
  cluster = await openCluster(inject("cluster").name);
});

const apply = (object: object) =>
  cluster.kubectl(["apply", "-f-"], { stdin: JSON.stringify(object) });

/** With 0 completions, its Jobs succeed at once. */
function createReport(namespace: string, completions: number): Promise<string> {
  const object = manifest(({ metadata, spec }) => {
    metadata.name = "report";
    Object.assign(spec, parse(blockWith("docs/questions.md", "manualRuns")).spec);
    Object.assign(spec.jobTemplate.spec, { completions, parallelism: completions });
  });
  return apply(objectOf(lockedCronJobs, object, namespace));
}

const statusWith = (namespace: string, words: RegExp): Promise<string> =>
  until(
    `the status has ${words}`,
    async () => {
      const { out } = await site.command("status", "report", "-n", namespace, "-o", "short");
      return out.replaceAll(/\s+/g, " ");
    },
    (out) => words.test(out),
  );

const condition = (namespace: string, type: string): Promise<string> =>
  cluster.kubectl([
    "-n",
    namespace,
    "get",
    "lcj",
    "report",
    `-ojsonpath={.status.conditions[?(@.type=="${type}")].status}`,
  ]);

test("a service account with the role operate triggers one run for each id", async () => {
  await applyRoles(cluster, SHOP);
  await createReport(SHOP, 0);
  await cluster.kubectl(["-n", SHOP, "create", "serviceaccount", "shop"]);
  const config = new KubeConfig();
  config.loadFromString(cluster.adminKubeconfig);
  const account = join(cluster.dir, SHOP);
  await mkdir(account);
  await writeFile(join(account, "ca.crt"), config.getCurrentCluster()!.caData!, "base64");
  await writeFile(
    join(account, "token"),
    await cluster.kubectl(["-n", SHOP, "create", "token", "shop"]),
  );
  const env = {
    API: cluster.server,
    ACCOUNT: account,
    KUBECONFIG: cluster.kubeconfigPath,
    no_proxy: "*",
  };
  const follow = (words: string, id = "order-17") => {
    const text = blockWith("docs/questions.md", words)
      .replaceAll(/billing|lockedcron(?=-operate)/g, SHOP)
      .replaceAll("order-17", id);
    return run("sh", ["-ec", text.replace(/^kubectl/, cluster.kubectlPath)], { env });
  };
  const results = async (count: number): Promise<unknown[]> =>
    until(
      `${count} runs have ended`,
      async () =>
        JSON.parse((await site.command("history", "report", "-n", SHOP, "-o", "json")).out),
      ({ length }) => length >= count,
    );

  await expect(follow("curl")).rejects.toThrow("403");
  await follow("rolebinding");
  await until("the binding counts", () => follow("curl").catch(() => undefined));
  await results(1);
  const customers = '-ojsonpath={..env[?(@.name=="CUSTOMER")].value}';
  expect(await cluster.kubectl(["-n", SHOP, "get", "jobs", customers])).toBe("42");
  await follow("curl");
  await follow("curl", "order-18");
  await until("no trigger waits", async () => {
    const annotations = await cluster.kubectl([
      "-n",
      SHOP,
      "get",
      "lcj",
      "report",
      "-ojsonpath={.metadata.annotations}",
    ]);
    return !annotations.includes("trigger.order");
  });
  await results(2);
  // Triggers start in order, so a repeated one would come before this one.
  await site.command("trigger", "report", "-n", SHOP, "--wait");
  expect(await results(3)).toHaveLength(3);
});

test("Pod Security's warning is in the status at once, and its refusal at the first run", async () => {
  await cluster.kubectl([
    "label",
    "namespace",
    RESTRICTED,
    "pod-security.kubernetes.io/enforce=restricted",
  ]);
  await createReport(RESTRICTED, 1);
  await statusWith(RESTRICTED, /would violate PodSecurity/);
  expect(await condition(RESTRICTED, "Ready")).toBe("True");
  await site.command("trigger", "report", "-n", RESTRICTED);
  await until("it is degraded", async () => (await condition(RESTRICTED, "Degraded")) === "True");
  expect(await statusWith(RESTRICTED, /violates PodSecurity/)).toContain("Pod cannot start");
});

test("a rule on Jobs lets the apply pass, and makes the job not Ready", async () => {
  const metadata = { name: WITH_RULE };
  const apiVersion = "admissionregistration.k8s.io/v1";
  const jobs = {
    apiGroups: ["batch"],
    apiVersions: ["v1"],
    operations: ["CREATE"],
    resources: ["jobs"],
  };
  const validations = [{ expression: "false", message: "each Job needs a cost center" }];
  const namespaceSelector = { matchLabels: { "kubernetes.io/metadata.name": WITH_RULE } };
  await apply({
    apiVersion,
    kind: "ValidatingAdmissionPolicy",
    metadata,
    spec: { matchConstraints: { resourceRules: [jobs], namespaceSelector }, validations },
  });
  await apply({
    apiVersion,
    kind: "ValidatingAdmissionPolicyBinding",
    metadata,
    spec: { policyName: WITH_RULE, validationActions: ["Deny"] },
  });
  const trial = ["-n", WITH_RULE, "create", "job", "trial", "--image=busybox", "--dry-run=server"];
  await until("the rule counts", () =>
    cluster.kubectl(trial).then(
      () => false,
      () => true,
    ),
  );

  expect(await createReport(WITH_RULE, 1)).toContain("created");
  await statusWith(WITH_RULE, /each Job needs a cost center/);
  expect(await condition(WITH_RULE, "Ready")).toBe("False");
});
