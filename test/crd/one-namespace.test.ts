/** The daily commands, for people who have a built-in role in one namespace and a context for it. */
import { writeFile } from "node:fs/promises";
import { beforeAll, describe, expect, inject, test } from "vitest";
import { resources } from "../../src/kube/kinds.ts";
import { openCluster } from "../../tools/cluster/cluster.ts";
import { call } from "../../tools/lab/call.ts";
import { lockedCronJobs, manifest, objectOf } from "../../tools/lab/fixture.ts";
import { until } from "../../tools/until.ts";
import { operatorIn } from "./operated.ts";
import { PAST_YEARS } from "../../tools/lab/minutes.ts";

const TEAM = "one-namespace";
const site = operatorIn(TEAM, "one-namespace-system");
const kubeconfigs: Record<string, string> = {};

const as = (role: string, words: string) =>
  call([...words.split(" "), "--kubeconfig", kubeconfigs[role] ?? ""], "", Date.now);

beforeAll(async () => {
  const cluster = await openCluster(inject("cluster").name);
  for (const role of ["view", "edit"]) {
    const user = `${role}-of-${TEAM}`;
    const { path, text } = await cluster.userKubeconfig({ user });
    const config = JSON.parse(text);
    const [own] = config.contexts;
    config.contexts.push({ name: "own one", context: { ...own.context, namespace: TEAM } });
    await writeFile(path, JSON.stringify({ ...config, "current-context": "own one" }));
    kubeconfigs[role] = path;
    await cluster.kubectl([
      "create",
      "rolebinding",
      role,
      `--clusterrole=${role}`,
      `--user=${user}`,
      "-n",
      TEAM,
    ]);
    await until(`${user} has the role`, async () => (await as(role, "list")).code === 0);
  }
  for (const name of ["holder", "idle"]) {
    const object = manifest((m) => {
      m.metadata = { name, annotations: name === "holder" ? { "lockedcron.io/trigger": "a" } : {} };
      Object.assign(m.spec, {
        ...PAST_YEARS,
        lock: { mutexes: ["database"], semaphores: [{ name: "pool", slots: 2 }] },
      });
      m.spec.jobTemplate.spec.suspend = true;
    });
    await site.admin.create(lockedCronJobs, objectOf(lockedCronJobs, object, TEAM));
  }
  await until("both have a status, and one has a run", async () => {
    const { items } = await site.admin.list(resources.lockedCronJobs, { namespace: TEAM });
    return (
      items.every(({ status }) => status?.conditions) &&
      items.some(({ status }) => status?.active?.length)
    );
  });
});

describe.each(["view", "edit"])("the role %s", (role) => {
  test.each(["list", "status holder", "history holder", "restored", "locks"])(
    "%s",
    async (words) => {
      const [plain, before] = [await as(role, words), await as(role, `-n ${TEAM} ${words}`)];
      expect([plain, before]).toMatchObject([{ code: 0 }, { code: 0 }]);
      expect(plain.out + plain.error + before.error).not.toMatch(/forbidden/i);
    },
  );

  test.each(["locks", `locks -n ${TEAM}`, `locks -n${TEAM}`, `locks --namespace ${TEAM}`])(
    "%s names the holder of a mutex",
    async (words) => {
      expect((await as(role, words)).out).toMatch(/database +holder-\S+ .* held, token \d+/);
    },
  );

  test("locks -A says that it may not", async () => {
    expect(await as(role, "locks -A")).toMatchObject({
      code: 1,
      error: expect.stringContaining("forbidden"),
    });
  });
});

test("the command that asks Redis through a replica is for the chosen cluster", async () => {
  expect((await site.command("locks")).error).toMatch(/kubectl .*--kubeconfig \S+ exec /);
});

test("an administrator sees only the namespace of -n", async () => {
  expect((await site.command("locks", "-n", TEAM)).out).toContain("database");
  expect((await site.command("locks", "-n", "one-namespace-system")).out).toBe(
    "No run is active.\n",
  );
});

test("a suggested command has the namespace and the cluster of the call, and JSON stays as it is", async () => {
  const kubeconfig = kubeconfigs["view"] ?? "";
  const { error } = await call([
    "logs",
    "idle",
    "--context",
    "own one",
    "--kubeconfig",
    kubeconfig,
  ]);
  expect(error).toContain(
    `lockedcron trigger idle -n ${TEAM} --context 'own one' --kubeconfig ${kubeconfig}`,
  );
  expect((await as("view", "status holder -o json")).out).not.toContain("--kubeconfig");
});

test("the role edit changes its jobs", async () => {
  const calls = [
    "suspend idle",
    "resume idle",
    "backfill idle --from 2026-01-01T00:00:00Z --to 2026-01-01T00:00:00Z --yes",
    "trigger idle",
    "stop holder",
  ];
  for (const words of calls)
    expect({ words, ...(await as("edit", words)) }).toMatchObject({ words, code: 0 });
});
