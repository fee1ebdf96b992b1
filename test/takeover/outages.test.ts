/** All cases wait for whole minutes, so they run at the same time. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { OUTAGES } from "./outages.ts";
import { openSite, type Site } from "./site.ts";

const sites: Site[] = [];
const results = new Map<string, Promise<unknown>>();

beforeAll(async () => {
  for (const [name, play] of Object.entries(OUTAGES)) {
    const site = await openSite(`takeover-outage-${sites.length}`);
    sites.push(site);
    results.set(name, play(site));
    // Each test awaits its result. Until then, a failure must not end the process.
    void Promise.allSettled(results.values());
  }
});

afterAll(async () => {
  await Promise.all(sites.map((site) => site.close()));
});

test.each(Object.keys(OUTAGES))("%s", async (name) => {
  await expect(results.get(name)).resolves.toBeUndefined();
});
