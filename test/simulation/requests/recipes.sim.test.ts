/** What docs/recipes.md says of examples/recipes. test/run-locks/recipes.ts runs their programs. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { resources } from "../../../src/kube/kinds.ts";
import { blocksOf, blockWith } from "../../../tools/docs/blocks.ts";
import { skipTo } from "./open-times.ts";
import { transcriptOf, withoutIds } from "./transcript.ts";
import { jobTemplate, withJobs, type World } from "./world.ts";

const PAGE = "docs/recipes.md";
const SUNDAY_MORNING = "2027-01-17T08:00:30Z";

function recipe(name: string) {
  const file = new URL(`../../../examples/recipes/${name}.yaml`, import.meta.url);
  return parseAllDocuments(readFileSync(file, "utf8"))[0]!.toJS();
}

function afterOutage(name: string, fails: boolean, play: (w: World) => Promise<void>) {
  return withJobs(
    {},
    async (w) => {
      w.api.create(resources.lockedCronJobs, { ...recipe(name), metadata: w.keyOf(name) });
      await w.wait();
      w.pods(name, { fails });
      await skipTo(w, SUNDAY_MORNING);
      await play(w);
      w.replicas.killAll(true);
    },
    { stepMs: 86_400_000 },
  );
}

const NIGHTS = ["01-15T01:00", "01-16T01:00", "01-17T01:00"];

describe.each([
  // Its two tries come after 10 and 30 minutes.
  { name: "backup", times: ["01-17T02:00"], failures: 3, seconds: 1_900 },
  { name: "billing", times: NIGHTS, failures: 1, seconds: 30 },
  { name: "cleanup", times: ["01-17T08:00"], failures: 1, seconds: 30 },
])("the recipe $name", ({ name, times, failures, seconds }) => {
  it("has the lines that the page shows", () => {
    const { spec } = recipe(name);
    const shown = blocksOf(PAGE).find(({ text }) => text.includes(`"${spec.schedule}"`));
    expect(spec).toMatchObject(parse(shown!.text).spec);
  });

  it("needs no command after three days without the operator", () =>
    afterOutage(name, false, async (w) => {
      expect(w.times(name)).toEqual(times);
      expect(w.get(name).status).toMatchObject({ lastResult: "Succeeded" });
      expect(w.get(name).status!.openTimes?.count ?? 0).toBe(0);
    }));

  it("is repaired by one command if the runs that catch up fail", () =>
    afterOutage(name, true, async (w) => {
      await w.wait(seconds);
      expect(w.times(name)).toHaveLength(times.length * failures);
      w.pods(name, {});
      const shown = blockWith(PAGE, `$ lockedcron retry ${name}`);
      expect(withoutIds(await transcriptOf(w, shown))).toBe(withoutIds(shown));
      expect(w.times(name).slice(times.length * failures)).toEqual(times);
      await w.wait();
      expect(await w.ask("list --problems")).not.toContain(name);
    }));
});

it("the recipe for many customers prints what the page shows", () =>
  withJobs(
    {},
    async (w) => {
      const file = new URL("../../../examples/customers/values.yaml", import.meta.url);
      const { schedule, timeZone, customers } = parse(readFileSync(file, "utf8"));
      for (const { name } of customers) {
        w.api.create(resources.lockedCronJobs, {
          metadata: { ...w.keyOf(`bill-${name}`), labels: { app: "bill" } },
          spec: { schedule, timeZone, concurrencyPolicy: "Queue", jobTemplate },
        } as never);
      }
      async function follow(command: string) {
        const shown = blockWith(PAGE, `$ lockedcron ${command}`);
        expect(withoutIds(await transcriptOf(w, shown))).toBe(withoutIds(shown));
        await w.wait();
      }
      await w.wait();
      for (const name of ["bill-acme", "bill-globex"]) w.pods(name, { fails: true });
      await skipTo(w, "2027-01-15T08:00Z");
      for (const name of ["bill-acme", "bill-globex"]) w.pods(name, {});
      await follow("retry -l");
      await follow("suspend -l app=bill --from");
      await follow("suspend -l app=bill --note deploy");
      await skipTo(w, "2027-01-16T01:28Z");
      expect(w.times("bill-initech")).toEqual(NIGHTS.slice(0, 1));
      await w.wait(150);
      expect(w.times("bill-initech")).toEqual(NIGHTS.slice(0, 2));
      await skipTo(w, "2027-03-01T08:00Z");
      await w.wait(240);
      await follow("history -l");
      w.replicas.killAll(true);
    },
    { stepMs: 86_400_000 },
  ));
