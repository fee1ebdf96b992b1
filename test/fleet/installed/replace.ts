/** The steps of "Replace a cluster" in docs/fleet.md, while two LockedCronJobs run all the time. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "vitest";
import type { LockedCronJob } from "../../../src/api/types.ts";
import { MEMBERS, signPrefix } from "../../../src/fleet/names.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { crdServed } from "../../../tools/lab/fixture.ts";
import { blocksOf } from "../../../tools/docs/blocks.ts";
import { until } from "../../../tools/until.ts";
import { watchRuns } from "./runs.ts";
import { SYSTEM, type Site, type Sites } from "./sites.ts";
import { brokenIn } from "./verdict.ts";

const NAMES = ["report", "beside"];

/**
 * @param o.leaps the clock of `fleet join` leaps over the rest of its wait, once the operator knows
 * @returns the rules that the runs broke
 */
export async function replaceCluster(sites: Sites, o: { leaps: boolean }): Promise<string[]> {
  const { shell, site } = sites;
  const [blue, us, green] = [site("eu-1"), site("us-1"), site("eu-2")];
  const commands = blocksOf("docs/fleet.md")
    .filter(({ section, language }) => section === "Replace a cluster" && language === "sh")
    .flatMap(({ text }) => text.trim().split("\n"));
  /** The next line of the page. */
  function next(words: string): string {
    expect(commands[0]).toContain(words);
    return commands.shift()!;
  }
  async function type(command: string): Promise<void> {
    await shell(command);
    await Promise.all([blue, us, green].map((one) => one.rollOut()));
  }

  await using runs = await watchRuns([blue, us, green], "team");
  const jobsFor = (first: string): LockedCronJob[] => [
    runs.manifest("report", { fleet: { prefer: [first] } }),
    runs.manifest("beside", { fleet: { prefer: [first] }, concurrencyPolicy: "Allow" }),
  ];
  const runIn = ({ name: cluster }: Site, after = Date.now()) =>
    Promise.all(NAMES.map((name) => runs.next(name, cluster, after)));
  const list = JSON.stringify({ apiVersion: "v1", kind: "List", items: jobsFor("eu-1") });
  await shell(`mkdir my-jobs; echo '${list}' >my-jobs/all.json`);
  await blue.apply(...jobsFor("eu-1"));

  await type(next("helm install"));
  await crdServed(green.cluster);
  await type(next("kubectl apply"));
  expect(green.operator).toBeUndefined();
  await runIn(blue, 0);
  // ORDER: only now. A cluster that once got a run keeps them all while it is behind the schedule.
  await us.apply(...jobsFor("eu-1"));

  await type(next("fleet drain"));
  await hasHeard(blue, [blue, us, site("witness")]);
  await runIn(us);
  const [ask, look] = [next("fleet status"), next("kubectl get lcj")];
  await until("eu-1 has no turn", async () =>
    /^eu-1 +live, drained  /m.test(await shell(`${ask} || true`)),
  );
  await until("eu-1 has no active run", async () => activeIn(await shell(look)) === 0);

  await Promise.all([type(next("helm uninstall")), endHook(blue)]);
  expect(blue.operator).toBeUndefined();

  const joining = next("fleet join");
  const leap = join(green.cluster.dir, "leap");
  const leaping = `TEST_LEAP=${leap} NODE_OPTIONS=--import=${import.meta.dirname}/leap.ts`;
  const known = us.operator!.lines.length;
  await Promise.all([
    type(o.leaps ? `${leaping} ${joining}` : joining),
    // Not eu-1: join goes on without a vote that leaves, if that one is slow to answer.
    until("us-1 knows that the votes that stay have stopped", () => {
      const lines = us.operator!.lines.slice(known);
      const stopped = lines.filter(({ reason }) => reason?.includes("has not joined the fleet"));
      return ["us-1", "witness"].every((vote) => stopped.some((line) => line["vote"] === vote));
    }).then(() => writeFile(leap, "")),
  ]);
  await type(next("rollout restart"));

  await Promise.all([us, green].map((one) => one.apply(...jobsFor("eu-2"))));
  const status = next("fleet status");
  const printed = await until("the fleet has no problem", () => shell(status).catch(() => ""));
  expect(printed).toMatch(/^eu-2 +live .*^us-1 +live /ms);
  expect(commands).toEqual([]);

  await blue.cluster.apiServer.kill();
  await runIn(green);
  return [...brokenIn(runs.of("report")), ...(await runs.brokenWithAllow("beside"))];
}

/** The page waits one minute for this. The answer to a sign of life has the orders. */
async function hasHeard({ name }: Site, votes: readonly Site[]): Promise<void> {
  const since = Date.now();
  const isNew = ([field, value]: [string, string]): boolean =>
    field.startsWith(signPrefix(name)) && Number(value) > since;
  for (const { client } of votes) {
    await until(`a sign of ${name}`, async () => {
      const { data = {} } = await client.get(resources.configMaps, MEMBERS);
      return Object.entries(data).some(isNew);
    });
  }
}

/** Helm waits for the pod of the chart's hook, which has no node here. */
async function endHook({ client }: Site): Promise<void> {
  const hook = { namespace: SYSTEM, labelSelector: "job-name=lockedcron-uninstall" };
  const pod = await until(
    "the hook",
    async () => (await client.list(resources.pods, hook)).items[0],
  );
  const patch = { type: "merge", body: { status: { phase: "Succeeded" } } } as const;
  await client.patch(resources.pods, pod.metadata, patch, { subresource: "status" });
}

/** The sum of the column ACTIVE. */
function activeIn(table: string): number {
  const [head = "", ...rows] = table.trim().split("\n");
  const at = head.indexOf("ACTIVE");
  expect(at).toBeGreaterThan(0);
  return rows.reduce((sum, row) => sum + Number(row.slice(at, at + "ACTIVE".length)), 0);
}
