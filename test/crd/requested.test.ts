/** The history says who asked for a manual run, and what it changed. */
import { beforeAll, describe, expect, inject, test } from "vitest";
import { NAME_LABEL, TRIGGER_ANNOTATION } from "../../src/api/names.ts";
import { COLUMNS, type Requested } from "../../src/domain/formats/past-run.ts";
import { call } from "../../tools/lab/call.ts";
import { openCluster, type ControlPlaneCluster } from "../../tools/cluster/cluster.ts";
import { until } from "../../tools/until.ts";
import { lockedCronJobs, manifest, objectOf } from "../../tools/lab/fixture.ts";
import { operatorIn } from "./operated.ts";

const SPACE = "requested";
const DAY = "2026-01-01T00:00:00Z";
/** As a certificate or a login service may name a person. */
const ALICE = "oidc:Miller, Alice";

const site = operatorIn(SPACE);
let cluster: ControlPlaneCluster;
const kubeconfigs = new Map<string, string>();

const kubectl = (...argv: string[]) => cluster.kubectl([...argv, "-n", SPACE]);

/** Its clock stands still, so it waits for the operator for as long as it takes. */
function as(user: string, ...argv: string[]) {
  const now = Date.now();
  return call([...argv, "-n", SPACE, "--kubeconfig", kubeconfigs.get(user) ?? ""], "", () => now);
}

async function allow(user: string, role: string, verbs: string): Promise<void> {
  const resources = "--resource=lockedcronjobs,ledgers,histories,jobs";
  await kubectl("create", "role", role, `--verb=${verbs}`, resources);
  await kubectl("create", "rolebinding", role, `--role=${role}`, `--user=${user}`);
  kubeconfigs.set(user, (await cluster.userKubeconfig({ user })).path);
  await until("the role works", () =>
    kubectl("auth", "can-i", "patch", "lcj", `--as=${user}`).catch(() => false),
  );
}

beforeAll(async () => {
  cluster = await openCluster(inject("cluster").name);
  await Promise.all([allow(ALICE, "all", "get,list,patch"), allow("robot", "blind", "patch")]);
});

/** Without a pod, its Jobs succeed at once. */
async function create(name: string, completions = 0): Promise<void> {
  const object = manifest(({ metadata, spec }) => {
    metadata.name = name;
    const manualRuns = { env: ["MONTH", "KEY"], args: true };
    Object.assign(spec, { schedule: "0 0 * * *", suspend: true, manualRuns });
    Object.assign(spec.jobTemplate.spec, { completions, parallelism: 0 });
  });
  await site.admin.create(lockedCronJobs, objectOf(lockedCronJobs, object, SPACE));
}

async function requestsOf(name: string, count: number): Promise<(Requested | undefined)[]> {
  const read = async () => (await as(ALICE, "history", name, "-o", "json")).out;
  const runs = await until(
    `${count} runs are over`,
    async () => JSON.parse(await read()) as { requested?: Requested }[],
    ({ length }) => length === count,
  );
  return runs.map(({ requested }) => requested);
}

describe.concurrent("the history", () => {
  test("names the user and the changes of a trigger, and gives neither to the next one", async () => {
    await create("now");
    const changes = ["--env=MONTH=secret-1", "--env=KEY=secret-2", "--args=secret-3"];
    expect(await as(ALICE, "trigger", "now", ...changes, "--wait")).toMatchObject({ code: 0 });
    await kubectl("annotate", "lcj", "now", "--overwrite", `${TRIGGER_ANNOTATION}=by-hand`);
    const [first, second] = await requestsOf("now", 2);
    expect(first).toEqual({
      unverifiedUser: ALICE,
      tool: "lockedcron-cli",
      env: ["MONTH", "KEY"],
      args: true,
    });
    expect(second).toEqual({ tool: "kubectl-annotate" });
    const { out } = await as(ALICE, "history", "now");
    expect(out).toMatch(/Alice \(unverified\).* variables MONTH, KEY; arguments\n/);
    const csv = (await as(ALICE, "history", "now", "-o", "csv")).out.trim().split("\n");
    expect(csv.map((line) => line.split(",").length)).toEqual(Array(3).fill(COLUMNS.length));
    expect(await kubectl("get", "ledger", "now", "-o", "json")).not.toContain("secret-");
  });

  test("names a user who may only patch, and the one who retries the run", async () => {
    await create("again", 1);
    await as("robot", "backfill", "again", `--from=${DAY}`, `--to=${DAY}`, "--yes");
    await until("it has its Job", () => kubectl("get", "jobs", `-l=${NAME_LABEL}=again`, "-oname"));
    expect(await as(ALICE, "stop", "again")).toMatchObject({ code: 0 });
    await requestsOf("again", 1);
    await kubectl(
      "patch",
      "lcj",
      "again",
      "--type=merge",
      '-p={"spec":{"jobTemplate":{"spec":{"completions":0}}}}',
    );
    expect(await as(ALICE, "retry", "again")).toMatchObject({ code: 0 });
    expect(await requestsOf("again", 2)).toMatchObject([
      { unverifiedUser: "robot" },
      { unverifiedUser: ALICE },
    ]);
  });
});
