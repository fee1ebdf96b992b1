/** spec.cronJobRef beside the real CronJob controller. All cases wait for the clock, so they run at the same time. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { HELMS } from "../../tools/chart/helm.ts";
import { EDITS } from "./edits.ts";
import * as guards from "./guards.ts";
import { lifeOfRelease } from "./helm.ts";
import { lifeOfLabel } from "./label.ts";
import { OWNERSHIP } from "./ownership.ts";
import { openSite, type Site } from "./site.ts";

const NO_POLICY = { admissionPolicy: { enabled: false } };
const VALUES = {
  guarded: {},
  labelled: { takeoverByLabel: true },
  neighbour: {},
  bare: NO_POLICY,
  outage: NO_POLICY,
  rightless: { rbac: { takeover: false } },
};
const ON_GUARDED = Object.entries({ ...EDITS, ...OWNERSHIP });
type Sites = Record<keyof typeof VALUES, Site>;
const sites = {} as Sites;

const ALL_CASES: Record<string, (on: Sites) => Promise<unknown>> = {
  ...Object.fromEntries(
    HELMS.flatMap((helm) => [
      [`${helm}: a release with the policy`, (on: Sites) => lifeOfRelease(on.guarded, helm)],
      [`${helm}: a release without the policy`, (on: Sites) => lifeOfRelease(on.bare, helm)],
    ]),
  ),
  "the policy refuses the Jobs of one CronJob in one namespace": (on) =>
    guards.policyRefusesOnlyThese(on.guarded, on.neighbour),
  "a CronJob that is resumed after a copy starts nothing": (on) =>
    guards.resumedAfterCopy(on.guarded),
  "one label takes over a namespace, and gives it back": (on) => lifeOfLabel(on.labelled),
  "a twin shows without a move": (on) => guards.twinWithoutMove(on.neighbour),
  "an outage without the policy repeats no time": (on) => guards.outageWithoutPolicy(on.outage),
  "missing rights show, and stop only the reference": (on) => guards.withoutRights(on.rightless),
};
const CASES = Object.entries(ALL_CASES);
const results = new Map<string, Promise<unknown>>();

beforeAll(async () => {
  for (const [name, values] of Object.entries(VALUES)) {
    sites[name as keyof Sites] = await openSite(`takeover-${name}`, values);
  }
  const { guarded, bare, neighbour } = sites;
  await Promise.all([guarded.replica("a"), guarded.replica("b")]);
  await Promise.all([bare.replica("a"), neighbour.replica("a")]);
  for (const [name, play] of CASES) results.set(name, play(sites));
  for (const [name, play] of ON_GUARDED) results.set(name, play(guarded));
  // Each test awaits its result. Until then, a failure must not end the process.
  void Promise.allSettled(results.values());
});

afterAll(async () => {
  await Promise.all(Object.values(sites).map((site) => site.close()));
});

test.each([...ON_GUARDED, ...CASES].map(([name]) => name))("%s", async (name) => {
  await expect(results.get(name)).resolves.toBeUndefined();
});
