/** The Jobs of a reference belong to its CronJob, and nothing is taken over whose Jobs the API server refuses. */
import { expect } from "vitest";
import { CREATE_BEFORE_ANNOTATION, NAME_LABEL } from "../../src/api/names.ts";
import { MINUTE, scheduleOf } from "../../tools/lab/minutes.ts";
import { until } from "../../tools/until.ts";
import {
  answerToController,
  cronJob,
  LASTING,
  NEVER,
  reference,
  SUCCEEDING,
  type Site,
} from "./site.ts";

/** @returns the name of its Job, once the status of the CronJob has it */
export async function triggered(site: Site, name: string): Promise<string> {
  await site.says(name, "CronJobTaken", "CronJobHeld");
  await site.kubectl(`annotate lcj ${name} lockedcron.io/trigger=now`);
  const isActive = async () => (await site.cronJob(name)).status?.active?.[0];
  return (await until(`CronJob ${name} has an active Job`, isActive)).name;
}

async function withRun(site: Site, name: string): Promise<string> {
  await site.create(cronJob(name, { ...LASTING, schedule: NEVER }), reference(name));
  return triggered(site, name);
}

export const exists = async (site: Site, kind: string, name: string): Promise<boolean> =>
  (await site.kubectl(`get ${kind} ${name} --ignore-not-found -o name`)).trim() !== "";

export const isGone = (site: Site, kind: string, name: string) =>
  until(`${kind} ${name} is gone`, async () => !(await exists(site, kind, name)));

export const isGivenBack = (site: Site, name: string) =>
  until(`CronJob ${name} is given back`, async () => {
    const { annotations = {} } = (await site.cronJob(name)).metadata;
    return !("lockedcron.io/hold" in annotations) && !(await exists(site, "takeover", name));
  });

/**
 * Waits until the garbage collector knows the Takeovers that exist now. It learns of new CRDs every 30 s, and orphans only the
 * dependents that it knows. It deletes the others, and the operator then deletes the Jobs.
 */
async function collectorKnowsTakeovers({ cluster, namespace }: Site): Promise<void> {
  // No operator of a site watches this namespace.
  const metadata = { namespace: "default", name: namespace };
  const probe = {
    apiVersion: "lockedcron.io/v1alpha1",
    kind: "Takeover",
    metadata,
    spec: { holder: "nobody" },
  };
  const stdin = JSON.stringify(probe);
  await cluster.kubectl(["create", "-f", "-"], { stdin });
  // kubectl waits until the collector has removed its finalizer. Its watch has brought all earlier Takeovers by then.
  await cluster.kubectl(["delete", "--cascade=orphan", "-f", "-"], { stdin });
}

/** A policy of the cluster that refuses the Jobs of one LockedCronJob. */
async function refuseJobsOf({ cluster, namespace, kubectl }: Site, name: string) {
  const [apiVersion, metadata] = ["admissionregistration.k8s.io/v1", { name: `no-${name}` }];
  const matchConstraints = {
    namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
    objectSelector: { matchLabels: { [NAME_LABEL]: name } },
    resourceRules: [
      { apiGroups: ["batch"], apiVersions: ["v1"], operations: ["CREATE"], resources: ["jobs"] },
    ],
  };
  const validations = [{ expression: "false", message: "not from this operator" }];
  const items = [
    {
      apiVersion,
      kind: "ValidatingAdmissionPolicy",
      metadata,
      spec: { matchConstraints, validations },
    },
    {
      apiVersion,
      kind: "ValidatingAdmissionPolicyBinding",
      metadata,
      spec: { policyName: metadata.name, validationActions: ["Deny"] },
    },
  ];
  const stdin = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  await cluster.kubectl(["create", "-f", "-"], { stdin });
  await until("the policy is in force", () => answerToJob({ kubectl }, name), Boolean);
  return () => cluster.kubectl(["delete", "-f", "-"], { stdin });
}

function answerToJob({ kubectl }: Pick<Site, "kubectl">, name: string, annotations = {}) {
  const metadata = { name: "probe", labels: { [NAME_LABEL]: name }, annotations };
  const job = { apiVersion: "batch/v1", kind: "Job", metadata, ...LASTING.jobTemplate };
  return kubectl("create --dry-run=server -f -", job).then(() => "", String);
}

export const OWNERSHIP: Record<string, (site: Site) => Promise<void>> = {
  async "a run belongs to the CronJob, and ends with it"(site) {
    const job = await withRun(site, "owned");
    await until("the watch of the test has the Job", () => site.jobsOf("owned").length > 0);
    expect(site.jobsOf("owned")).toMatchObject([{ by: "LockedCronJob", ownedBy: ["CronJob"] }]);
    expect(await site.kubectl("get lcj owned")).toContain(NEVER);
    await site.kubectl("delete cronjob owned");
    await isGone(site, "job", job);
  },

  async "deleting a reference deletes its Jobs"(site) {
    const job = await withRun(site, "collected");
    await site.kubectl("delete lcj collected");
    await isGone(site, "job", job);
    await isGivenBack(site, "collected");
  },

  async "a reference that is created again starts the time that has waited"(site) {
    const due = MINUTE * (Math.ceil(Date.now() / MINUTE) + 1);
    const spec = { concurrencyPolicy: "Queue" };
    await site.create(
      cronJob("replaced", { ...SUCCEEDING, schedule: scheduleOf(due), timeZone: "UTC" }),
      reference("replaced", { ...spec, suspend: true }),
    );
    await until("the time waits", async () => (await site.get("replaced")).status?.waiting);
    await site.kubectl("delete lcj replaced");
    await isGivenBack(site, "replaced");
    await site.create(reference("replaced", spec));
    await until(
      "its run has succeeded",
      async () => (await site.get("replaced")).status?.lastSuccessfulTime,
    );
    await site.next("replaced", 0);
    expect(site.jobsOf("replaced")).toMatchObject([{ by: "LockedCronJob", time: due }]);
  },

  async "with --cascade=orphan, the CronJob keeps the active run"(site) {
    const job = await withRun(site, "orphan");
    await collectorKnowsTakeovers(site);
    await site.kubectl("delete lcj orphan --cascade=orphan");
    await isGivenBack(site, "orphan");
    expect((await site.cronJob("orphan")).status?.active).toMatchObject([{ name: job }]);
    expect(await site.kubectl(`get job ${job} -o json`)).not.toContain("deletionTimestamp");
  },

  async "a CronJob whose Job the operator may not create goes on, and migrate says why"(site) {
    const allow = await refuseJobsOf(site, "refused");
    await site.create(cronJob("refused", { schedule: NEVER }));
    for (const flags of [["--by=reference"], ["--by=copy"]].flatMap((by) => [
      by,
      [...by, "--dry-run"],
    ])) {
      const { code, error } = await site.command("migrate", "refused", ...flags);
      expect([flags, code, error]).toEqual([
        flags,
        1,
        expect.stringContaining("not from this operator"),
      ]);
      await isGone(site, "lcj", "refused");
    }
    await site.create(reference("refused"));
    expect(await site.says("refused", "CronJobTaken", "TemplateRejected")).toContain(
      "not from this",
    );
    expect(await answerToController(site, "refused")).toBe("");
    expect(await site.cronJob("refused")).toMatchObject({ metadata: { generation: 1 } });
    await allow();
    await site.says("refused", "CronJobTaken", "CronJobHeld");
  },

  async "the policy lets the controller in after the lease, and no late Job of the operator"(site) {
    const late = (time: string) => answerToJob(site, "any", { [CREATE_BEFORE_ANNOTATION]: time });
    expect(await until("it refuses", () => late("2020-01-01T00:00:00Z"), Boolean)).toContain(
      "create-before",
    );
    expect(await late("2999-01-01T00:00:00Z")).toBe("");
    await site.create(
      cronJob("leased", { ...LASTING, schedule: NEVER }),
      reference("leased", { cronJobRef: { name: "leased", fallback: true } }),
    );
    await site.says("leased", "CronJobTaken", "CronJobHeld");
    const lease = (time: string) =>
      site.kubectl(`patch takeover leased --type=merge -p {"spec":{"until":"${time}"}}`);
    await lease("2999-01-01T00:00:00Z");
    await until("it refuses", () => answerToController(site, "leased"), Boolean);
    await lease("2020-01-01T00:00:00Z");
    await until("it lets it in", async () => (await answerToController(site, "leased")) === "");
    // A rule that the controller would break ends the fallback.
    await site.kubectl('patch lcj leased --type=merge -p {"spec":{"lock":{"mutexes":["db"]}}}');
    await until("it refuses again", () => answerToController(site, "leased"), Boolean);
    await until("the condition says why", async () =>
      JSON.stringify((await site.get("leased")).status).includes("would ignore spec.lock.mutexes"),
    );
  },
};
