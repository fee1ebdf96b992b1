/** Without Helm: deploy/operator with an image of one's own, on a real node; removed as docs/install.md says, and applied again. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { until } from "../../tools/until.ts";
import { blockWith } from "../../tools/docs/blocks.ts";
import { openNewcomerShell } from "../docs/newcomer.ts";
import type { Shell } from "../docs/shell.ts";
import { allReady, openSite, SYSTEM, WORK, type Site } from "./site.ts";
import { startTicking, type Ticking } from "./ticking.ts";

let site: Site;
let ticking: Ticking;
let shell: Shell;

/** Runs the first block of docs/install.md that has these words. */
const asWritten = (words: string) => shell(blockWith("docs/install.md", words));

beforeAll(async () => {
  site = await openSite({ namespaces: [WORK] });
  shell = await openNewcomerShell(site.cluster);
  await asWritten("docker build");
  await asWritten("make package");
  await asWritten("kubectl kustomize");
});
afterAll(async () => {
  await ticking?.[Symbol.asyncDispose]();
  await site?.[Symbol.asyncDispose]();
});

const kubectl = (...args: string[]) => site.cluster.kubectl(args);

test("kubectl apply -k is all that the first Job needs", async () => {
  const begun = performance.now();
  await asWritten("kubectl apply -k");
  ticking = await startTicking(site);
  await ticking.witness.created("often", 1);
  const seconds = Math.round((performance.now() - begun) / 1000);
  console.error(`[e2e] kubectl apply to the first Job: ${seconds} s`);
  await site.operatorReady();
  await allReady(site, "redis", 3);
  await ticking.witness.until("a majority of its Redis nodes elects", () =>
    ticking.witness
      .owner("often")
      ?.status?.conditions?.some(
        ({ type, status }) => type === "LockBackendAvailable" && status === "True",
      ),
  );
  expect(await ticking.faults()).toEqual([]);
});

test("another image of the same version is applied without an error", async () => {
  await until("the finished Job has deleted itself", async () => {
    const jobs = await kubectl("get", "jobs", "--namespace", SYSTEM, "--output=name");
    return !jobs.includes("credentials");
  });
  const changed = "kubectl kustomize my-install | sed 's|/lockedcron:0|/another:0|'";
  expect(await shell(`${changed} | grep -c /another:`)).not.toBe("0\n");
  expect(await shell(`${changed} | kubectl apply --dry-run=server -f -`)).toMatch(
    /job\.batch\/lockedcron-credentials-\w+ created/,
  );
});

test("kubectl delete -k leaves what is people's, and applied again it goes on", async () => {
  await kubectl("create", "configmap", "holidays", "--namespace", SYSTEM);
  expect(await asWritten("kubectl delete -k")).toMatch(
    /^Released: \d+ Jobs, \d+ Ledgers and Mutexes$/m,
  );
  expect(await kubectl("get", "configmaps", "--namespace", SYSTEM)).toContain("holidays");
  const left = await kubectl("get", "lockedcronjobs", "--namespace", WORK, "--output=name");
  expect(left.trim().split("\n")).toHaveLength(2);
  const cluster = await kubectl("get", "clusterroles,clusterrolebindings", "--output=name");
  expect(cluster.split("\n").filter((name) => name.includes("lockedcron"))).toEqual([]);

  await asWritten("kubectl apply -k");
  await ticking.goesOn();
  expect(await ticking.faults()).toEqual([]);
});
