/** A fleet that release 0.5.0 has made is upgraded one cluster at a time. Its LockedCronJobs run all the time. */
import { mkdtemp, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { JobTemplate } from "../../src/api/types.ts";
import { rfc3339 } from "../../src/base/text.ts";
import { PAST_YEARS } from "../../tools/lab/minutes.ts";
import { MOST_LATE_MS, startOf } from "../upgrade/verdict.ts";
import { ROOT } from "../../tools/ci/command.ts";
import { startCluster } from "../../tools/cluster/cluster.ts";
import { crdServed } from "../../tools/lab/fixture.ts";
import { checkOut } from "../e2e/releases.ts";
import { LAST_RELEASE } from "../lock/stored/source.ts";
import { until } from "../../tools/until.ts";
import { replaceCluster } from "./installed/replace.ts";
import { watchRuns, type Runs } from "./installed/runs.ts";
import { openSites, SYSTEM, type Site, type Sites } from "./installed/sites.ts";
import { brokenIn } from "./installed/verdict.ts";

const JOIN = "fleet join eu-1 us-1 witness";
/** Each cluster goes first for one. */
const EXCLUSIVE = ["in-eu", "in-us"];
const NAMES = [...EXCLUSIVE, "beside"];
const MINUTE = 60_000;
/** Times of the job `past`. */
const PAST = [2020, 2021, 2022, 2023].map((year) => Date.UTC(year, 0, 1));

const stack = new AsyncDisposableStack();
let sites: Sites;
let runs: Runs;
let eu: Site;
let us: Site;
/** The command line of the release. */
let released: string;

const helm = ({ name }: Site, words: string): Promise<string> =>
  sites.shell(`helm ${words} --kube-context ${name} --namespace ${SYSTEM}`);
const UPGRADE =
  "upgrade lockedcron charts/lockedcron --reset-then-reuse-values --set image.tag=new";

beforeAll(async () => {
  const old = await mkdtemp(join(tmpdir(), "lockedcron-release-"));
  stack.defer(() => rm(old, { recursive: true, force: true }));
  await checkOut(LAST_RELEASE, old);
  await symlink(join(ROOT, "node_modules"), join(old, "node_modules"));
  const clusters = ["eu-1", "us-1", "witness", "eu-2"].map(
    async (name) => [name, stack.use(await startCluster({ mode: "control-plane" }))] as const,
  );
  const programs = { [LAST_RELEASE]: join(old, "src/main.ts") };
  sites = stack.use(await openSites(Object.fromEntries(await Promise.all(clusters)), programs));
  [eu, us] = [sites.site("eu-1"), sites.site("us-1")];
  for (const site of [eu, us]) {
    const values = `--set image.tag=${LAST_RELEASE},fleet.cluster=${site.name}`;
    await helm(site, `install lockedcron ${old}/charts/lockedcron --create-namespace ${values}`);
    await crdServed(site.cluster);
  }
  released = `${process.execPath} ${old}/src/cli/main.ts`;
  await sites.shell(`${released} ${JOIN}`);
  runs = stack.use(await watchRuns([eu, us], "upgrade"));
  for (const site of [eu, us]) {
    await site.rollOut();
    await site.apply(
      runs.manifest("in-eu"),
      runs.manifest("in-us", { fleet: { prefer: ["us-1"] } }),
      runs.manifest("beside", { concurrencyPolicy: "Allow" }),
      runs.manifest("bill", { schedule: "* * * * *", concurrencyPolicy: "Queue" }),
      runs.manifest("past", PAST_YEARS),
    );
  }
});
afterAll(() => stack.disposeAsync());

/** Each LockedCronJob goes from each cluster to the other. @returns the rules that were broken so far */
async function runsEverywhere(): Promise<string[]> {
  for (const [drained, other] of [
    ["eu-1", "us-1"],
    ["us-1", "eu-1"],
  ] as const) {
    await sites.shell(`lockedcron fleet drain ${drained}`);
    await Promise.all(NAMES.map((name) => runs.next(name, other)));
    await sites.shell(`lockedcron fleet undrain ${drained}`);
  }
  await runs.next("in-us", "us-1");
  const broken = EXCLUSIVE.flatMap((name) => brokenIn(runs.of(name)));
  console.error(`[upgrade] ${NAMES.flatMap(runs.of).length} runs so far`);
  const late = runs
    .jobs("beside")
    .map(({ object }) => startOf(object))
    .filter(({ time, created }) => created - time > MOST_LATE_MS)
    .map(({ time }) => `${rfc3339(time)} was late`);
  return [...broken, ...late, ...(await runs.brokenWithAllow("beside"))];
}

/** One release begins the turns, and the other one ends them. */
async function upgradeDuringRuns(site: Site): Promise<string[]> {
  EXCLUSIVE.forEach(runs.hold);
  await Promise.all(EXCLUSIVE.map(runs.held));
  const before = site.operator;
  await helm(site, UPGRADE);
  await site.rollOut();
  expect(site.operator).not.toBe(before);
  [...EXCLUSIVE, "past"].forEach(runs.release);
  return runsEverywhere();
}

const commandIn = (site: Site, words: string): Promise<string> =>
  sites.shell(
    `${site === us ? released : "lockedcron"} ${words} --context ${site.name} -n upgrade`,
  );

it("the older release runs each time once", async () => {
  await Promise.all([runs.next("in-eu", "eu-1"), runs.next("in-us", "us-1")]);
  expect(await runsEverywhere()).toEqual([]);
});

it("so does a fleet in which one cluster is upgraded during a backfill", async () => {
  runs.hold("past");
  const range = `--from ${rfc3339(PAST[0]!)} --to ${rfc3339(PAST.at(-1)!)}`;
  await sites.shell(`${released} backfill past ${range} --yes --context eu-1 -n upgrade`);
  await runs.held("past");
  expect(await upgradeDuringRuns(eu)).toEqual([]);
  await until("the backfill has ended", () => runs.of("past").length >= PAST.length);
});

it.each([
  ["eu-1", "us-1"],
  ["us-1", "eu-1"],
])("a time that %s skips gives its period to the next run in %s", async (skips, other) => {
  await sites.shell(`lockedcron fleet drain ${other}`);
  const { tick } = await runs.next("bill", skips);
  await commandIn(sites.site(skips), `skip bill --run ${rfc3339(tick + MINUTE)}`);
  await until("the time is skipped", async () =>
    (await commandIn(sites.site(skips), `history bill --from ${rfc3339(tick + MINUTE)}`)).includes(
      "Skipped",
    ),
  );
  await sites.shell(`lockedcron fleet undrain ${other}\nlockedcron fleet drain ${skips}`);
  await runs.next("bill", other, tick);
  await sites.shell(`lockedcron fleet undrain ${skips}`);
  const next = runs.jobs("bill").find((job) => job.tick > tick)!;
  const { env } = (next.object.spec as JobTemplate["spec"]).template.spec.containers[0]!;
  expect(next).toMatchObject({ cluster: other, tick: tick + 2 * MINUTE });
  expect(env).toContainEqual({
    name: "LOCKEDCRON_PREVIOUS_TIME",
    value: new Date(tick).toISOString(),
  });
});

it("a fleet in which both are upgraded runs each time once", async () => {
  expect(await upgradeDuringRuns(us)).toEqual([]);
  expect(runs.jobs("past").map(({ tick }) => tick)).toEqual(PAST);
});

it("a cluster is replaced as the page says, with the whole wait of join", async () => {
  for (const site of [eu, us]) await site.kubectl("delete lcj --all -n upgrade");
  expect(await replaceCluster(sites, { leaps: false })).toEqual([]);
});
