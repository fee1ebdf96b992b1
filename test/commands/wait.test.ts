/** `--wait` as a step of a CI system. The Jobs end without a pod. */
import { beforeAll, describe, expect, test } from "vitest";
import { NAME_LABEL } from "../../src/api/names.ts";
import { triggeredJob } from "../../src/domain/ledger/run-kind.ts";
import { resources } from "../../src/kube/kinds.ts";
import { IS_SIMULATED, variants } from "../../tools/ci/scope.ts";
import { call } from "../../tools/lab/call.ts";
import { lockedCronJobs, manifest, objectOf } from "../../tools/lab/fixture.ts";
import { until } from "../../tools/until.ts";
import { siteIn } from "./site.ts";
import { itInAll } from "../harness/long.ts";

const namespace = "wait";
const DAY = "2026-01-01T00:00:00Z";
const site = siteIn(namespace);
let kubeconfigOfCi: string;
/** The simulation has no RBAC. */
const USERS = IS_SIMULATED ? ["admin"] : ["ci", "admin"];

// The user ci may read neither the ledger nor the history.
beforeAll(async () => {
  if (IS_SIMULATED) return;
  const { cluster, kubectl } = site.real;
  await kubectl("create role ci --verb=get,list,patch --resource=lockedcronjobs,jobs");
  await kubectl("create rolebinding ci --role=ci --user=ci");
  kubeconfigOfCi = (await cluster.userKubeconfig({ user: "ci" })).path;
  await until("the role works", () => kubectl("auth can-i patch lcj --as=ci").catch(() => false));
});

function command(words: string, user = "admin") {
  if (user === "admin") return site.command(...words.split(" "));
  // Its clock stands still, so it waits for the operator for as long as it takes.
  const now = Date.now();
  const where = ["-n", namespace, "--kubeconfig", kubeconfigOfCi];
  return call([...words.split(" "), ...where], "", () => now);
}

const SUCCEEDS = { completions: 0 };
const FAILS = { activeDeadlineSeconds: 1 };

/** By default its Jobs never end. */
async function create(name: string, job = {}, more = {}) {
  const object = manifest(({ metadata, spec }) => {
    metadata.name = name;
    const retry = { limit: 1, delaySeconds: 1 };
    Object.assign(spec, { schedule: "0 0 * * *", suspend: true, retry, ...more });
    Object.assign(spec.jobTemplate.spec, { completions: 1, parallelism: 0, ...job });
  });
  await site.client.create(lockedCronJobs, objectOf(lockedCronJobs, object, namespace));
}

const jobsOf = async (name: string) =>
  (await site.client.list(resources.jobs, { namespace, labelSelector: `${NAME_LABEL}=${name}` }))
    .items;

/** Fails the one Job. The next one succeeds. */
async function failOnce(name: string) {
  const job = await until("a Job", async () => (await jobsOf(name))[0]);
  const body = { spec: { jobTemplate: { spec: SUCCEEDS } } };
  await site.client.patch(lockedCronJobs, { namespace, name }, { type: "merge", body });
  await site.client.patch(resources.jobs, job.metadata, { type: "merge", body: { spec: FAILS } });
}

const RUNNING = { suspend: false, notBefore: "2099-01-01T00:00:00Z" };
const BY_SECOND_TRY = {
  code: 0,
  out: expect.stringMatching(/Attempt 2 is Job (\S+)\.\nJob \1 has succeeded/),
};

describe.concurrent("--wait has the result of the run", () => {
  test.each(variants(USERS, (_, index) => index === 0))(
    "for %s, if the second try succeeds, and again for the same id",
    async (user) => {
      await create(user, {}, RUNNING);
      const step = () => command(`trigger ${user} --wait --id=build`, user);
      const [first] = await Promise.all([step(), failOnce(user)]);
      expect([first, await step()]).toMatchObject([BY_SECOND_TRY, BY_SECOND_TRY]);
      const { out } = await command(`history ${user} -o json`);
      expect(JSON.parse(out)).toHaveLength(2);
    },
  );

  test.each(variants(USERS, (user) => user === "admin"))(
    "for %s, if each try fails",
    async (user) => {
      await create(`bad-${user}`, FAILS, RUNNING);
      expect(await command(`trigger bad-${user} --wait`, user)).toMatchObject({
        code: 1,
        error: expect.stringMatching(/Job bad-\w+-r\w+ has failed/),
      });
    },
  );

  itInAll("of retry, if the second try succeeds", async () => {
    await create("again", {}, { suspend: false, notAfter: "2026-02-01T00:00:00Z" });
    await command(`backfill again --from=${DAY} --to=${DAY} --yes`);
    await until("a Job", async () => (await jobsOf("again"))[0]);
    await command("stop again --wait");
    await until("it is gone", async () => (await jobsOf("again")).length === 0);
    const [result] = await Promise.all([command("retry again --wait"), failOnce("again")]);
    expect(result).toMatchObject(BY_SECOND_TRY);
  });

  itInAll("after its Job is pruned, and the status has forgotten it", async () => {
    await create("old", SUCCEEDS, { successfulJobsHistoryLimit: 0 });
    const [step, job] = ["trigger old --wait --id=build", triggeredJob("old", "build")];
    await command(step);
    await command(`backfill old --from=${DAY} --to=2026-01-12T00:00:00Z --policy=Allow --yes`);
    await until("later runs have taken its place", async () => {
      const { status } = await site.client.get(lockedCronJobs, { namespace, name: "old" });
      const isOver = status?.backfill?.cursor === "2026-01-12T00:00:00Z" && !status.active?.length;
      return isOver && (await jobsOf("old")).length === 0;
    });
    expect(await command(step)).toMatchObject({
      code: 0,
      out: expect.stringContaining(`Job ${job} has succeeded`),
    });
  });
});
