/** The answers of docs/questions.md and the variables of docs/write-a-job.md. test/crd/questions.test.ts has those that need an API server. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parse } from "yaml";
import type { Job, JobTemplate } from "../../../src/api/types.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { blockWith } from "../../../tools/docs/blocks.ts";
import { at, failAt, MINUTELY, openOf, skipTo } from "./open-times.ts";
import { withJobs, type World } from "./world.ts";

const answerWith = (words: string) => parse(blockWith("docs/questions.md", words));

/** It grows by one entry for each new Job. */
function variablesOfRuns(w: World) {
  const runs: Record<string, string | undefined>[] = [];
  w.api.on<Job>("jobs", ({ before, after }) => {
    if (before) return;
    const { env } = (after!.spec as JobTemplate["spec"]).template.spec.containers[0]!;
    runs.push(Object.fromEntries(env!.map(({ name, value }) => [name, value])));
  });
  return runs;
}

it("an annotation with the release starts one run for each deploy, and none for a rollback", () =>
  withJobs({}, async (w) => {
    const { metadata, spec } = answerWith("warm-cache");
    w.api.create(resources.lockedCronJobs, {
      metadata: { ...metadata, ...w.keyOf("warm") },
      spec,
    });
    const counts = [];
    for (const release of ["release-1.4", "release-1.4", "release-1.5", "release-1.4"]) {
      w.annotate("warm", { "lockedcron.io/trigger": release });
      await w.wait();
      counts.push(w.times("warm").length);
    }
    expect(counts).toEqual([1, 1, 2, 2]);
  }));

it("with pauseAfterFailures, later runs wait for the retry of a failed one, and follow in order", () =>
  withJobs({ load: { ...answerWith("pauseAfterFailures").spec, ...MINUTELY } }, async (w) => {
    await failAt(w, "load", [1], 3);
    expect(w.times("load")).toEqual(["12:01"]);
    await w.ask("retry load --wait");
    await w.wait(20);
    expect(w.times("load")).toEqual(["12:01", "12:01", "12:02", "12:03"]);
    expect(openOf(w, "load")).toEqual([]);
  }));

it("a run that is stopped does not pause the job", () =>
  withJobs({ load: { ...answerWith("pauseAfterFailures").spec, ...MINUTELY } }, async (w) => {
    w.pods("load", { seconds: 600 });
    await w.until("12:01:15");
    await w.ask("stop load");
    await w.until("12:02:15");
    expect(w.times("load")).toEqual(["12:01", "12:02"]);
  }));

it("a failed Job outlasts its retry, and deleting one loses neither its result nor its open time", () =>
  withJobs({ load: MINUTELY }, async (w) => {
    const failed = new Map<string, Job>();
    w.api.on<Job>("jobs", ({ before, after }) => {
      if (after?.status?.failed) failed.set(after.metadata.name, after);
      if (!after) failed.delete(before!.metadata.name);
    });
    await failAt(w, "load", [1, 2], 3);
    await w.ask(`retry load --run ${at(2)} --wait`);
    await w.wait(10);
    expect(failed.size).toBe(1);

    w.api.delete("jobs", w.keyOf([...failed.keys()][0]!));
    await w.wait(10);
    expect(failed.size).toBe(0);
    expect(w.times("load")).toEqual(["12:01", "12:02", "12:03", "12:02"]);
    expect((await w.outcomes("load")).filter((one) => one === "Failed")).toHaveLength(2);
    expect(openOf(w, "load")).toEqual(["12:01 Failed"]);
  }));

it("Saturday's run has the variables that the page shows, also when it starts on Sunday", () =>
  withJobs(
    {},
    async (w) => {
      const runs = variablesOfRuns(w);
      const manifest = parse(blockWith("docs/write-a-job.md", "rule 1"));
      w.api.create(resources.lockedCronJobs, { ...manifest, metadata: w.keyOf("billing") });
      await w.wait();
      await skipTo(w, "2027-01-17T09:00Z");
      w.replicas.killAll(true);

      const page = readFileSync(new URL("../../../docs/write-a-job.md", import.meta.url), "utf8");
      const shown = [...page.matchAll(/^\| `(LOCKEDCRON_\w+)` +\| `(\S+)`/gm)];
      expect(shown).toHaveLength(3);
      expect(runs[1]).toMatchObject(Object.fromEntries(shown.map((row) => row.slice(1))));
    },
    { stepMs: 86_400_000 },
  ));

it("the run after a maintenance window has the period of both days", () =>
  withJobs(
    {},
    async (w) => {
      const runs = variablesOfRuns(w);
      const manifest = parse(blockWith("docs/write-a-job.md", "rule 1"));
      w.api.create(resources.lockedCronJobs, {
        ...manifest,
        metadata: w.keyOf("billing"),
        spec: { jobTemplate: manifest.spec.jobTemplate, ...answerWith("excludes").spec },
      });
      await w.wait();
      for (const day of [15, 16, 17]) await skipTo(w, `2027-01-${day}T09:00Z`);
      w.replicas.killAll(true);

      expect(runs).toMatchObject([
        { LOCKEDCRON_SCHEDULED_DATE: "2027-01-15" },
        {
          LOCKEDCRON_PREVIOUS_TIME: "2027-01-15T02:00:00.000Z",
          LOCKEDCRON_SCHEDULED_TIME: "2027-01-17T02:00:00.000Z",
        },
      ]);
    },
    { stepMs: 86_400_000 },
  ));
