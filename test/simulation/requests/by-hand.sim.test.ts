/** What a manual run means for the failed time whose work it may have done. */
import { describe, expect, it } from "vitest";
import type { CronJob } from "../../../src/api/cron-job.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { blockWith } from "../../../tools/docs/blocks.ts";
import { NIGHT, DEFAULTS, withFailure, create, trigger, runsOfNight } from "./by-hand.ts";
import { openOf, skipTo, statesOf } from "./open-times.ts";
import { jobTemplate, withJobs, type World } from "./world.ts";

describe.each([
  ["a Job from the CronJob", async (w: World) => create(w)],
  ["a trigger", (w: World) => trigger(w, "--override")],
])("%s", (_, start) => {
  it("puts the failed time in doubt, and each command names it and offers confirm first", () =>
    withFailure({}, async (w) => {
      const job = await start(w);
      await w.wait();
      expect(openOf(w, "bill")).toEqual(["12:01 InDoubt"]);
      for (const line of [
        "status bill -o short",
        "status bill -o wide",
        "retry bill",
        "retry bill --all",
        "history bill --periods --check",
      ]) {
        const { out, error } = await w.run(line);
        const said = (out + error).replaceAll(/\s+/g, " ");
        expect(said).toMatch(new RegExp(`Job ${job} .*lockedcron confirm.*--unfinished`));
      }
      await w.wait();
      expect(runsOfNight(w)).toBe(1);
      await w.ask(`confirm bill --run ${job}`);
      expect(await w.ask("history bill --periods --check")).toContain(`${job} (Succeeded)`);
      await w.until("12:06:20");
      expect(w.periods("bill").at(-1)).toBe("12:01 12:06");
      expect(await statesOf(w, "bill")).toEqual(["Confirmed", "Done"]);
    }));

  it.each([{}, DEFAULTS])(
    "leaves its doubt until a retry --unfinished has succeeded, with %j",
    (spec) =>
      withFailure(spec, async (w) => {
        await start(w);
        await w.wait();
        w.pods("bill", { fails: true });
        await w.ask(`retry bill --run ${NIGHT} --unfinished`);
        await w.wait();
        expect(await statesOf(w, "bill")).toEqual(["InDoubt"]);
        w.pods("bill", {});
        await w.ask(`retry bill --run ${NIGHT} --unfinished --wait`);
        expect(await statesOf(w, "bill")).toEqual(["Done"]);
      }),
  );

  it("ends the alert and the advice of a job without open times", () =>
    withFailure(DEFAULTS, async (w) => {
      expect(await w.ask("status bill -o short")).toContain("lockedcron retry");
      const job = await start(w);
      await w.wait();
      expect(w.get("bill").status).toMatchObject({
        consecutiveFailures: 0,
        lastResult: "Succeeded",
      });
      expect(await w.ask("status bill -o short")).toMatch(/^team\/bill: Last run succeeded\n/);
      for (const form of ["short", "wide"])
        expect(await w.ask(`status bill -o ${form}`)).not.toContain("lockedcron retry");
      expect((await w.run("list --problems")).out).not.toContain("bill");
      expect(await w.run("retry bill")).toMatchObject({
        code: 1,
        error: expect.stringContaining(job),
      });
    }));

  it("changes nothing for a time whose next one has come, also if that still waits", () =>
    withFailure({}, async (w) => {
      await w.ask("suspend bill");
      await w.until("12:06:20");
      await start(w);
      await w.wait();
      expect(await w.outcomes("bill")).toEqual(["Failed", "Succeeded"]);
      expect(openOf(w, "bill")).toEqual(["12:01 Failed"]);
      expect((await w.run("status bill")).error).toContain("must read LOCKEDCRON_SCHEDULED_DATE");
    }));

  it("puts the time in doubt also after a deploy has created the CronJob again", () =>
    withFailure({}, async (w) => {
      const { spec } = w.api.get("cronjobs", w.keyOf("bill")) as CronJob;
      w.api.delete("cronjobs", w.keyOf("bill"));
      await w.wait(5);
      expect(await w.ask("status bill -o short")).not.toContain("lockedcron retry");
      w.api.create(resources.cronJobs, { metadata: w.keyOf("bill"), spec } as never);
      await w.wait(40);
      await start(w);
      await w.wait();
      expect(openOf(w, "bill")).toEqual(["12:01 InDoubt"]);
    }));

  it("counts by its start, although it ends after the next time", () =>
    withFailure({}, async (w) => {
      w.pods("bill", { seconds: 300 });
      await start(w);
      await w.until("12:07:00");
      expect(openOf(w, "bill")).toEqual(["12:01 InDoubt"]);
    }));

  it("counts as a further failure if it fails, and leaves the time to a retry", () =>
    withFailure({}, async (w) => {
      w.pods("bill", { fails: true });
      await start(w);
      await w.wait();
      expect(w.get("bill").status!.consecutiveFailures).toBe(2);
      expect(openOf(w, "bill")).toEqual(["12:01 Failed"]);
      await w.ask("retry bill --all");
      await w.wait();
      expect(runsOfNight(w)).toBe(2);
    }));

  it.each([{}, DEFAULTS])("takes the place of a retry that waits behind it, with %j", (spec) =>
    withFailure(spec, async (w) => {
      w.pods("bill", { seconds: 40 });
      await start(w);
      await w.wait(10);
      await w.ask(`retry bill --run ${NIGHT}`);
      await w.wait(90);
      expect(runsOfNight(w)).toBe(1);
    }),
  );

  it.each([
    `confirm bill --run ${NIGHT}`,
    `confirm bill --from ${NIGHT} --to ${NIGHT}`,
    `backfill bill --from ${NIGHT} --to ${NIGHT} --yes`,
    `retry bill --run ${NIGHT}`,
    "retry bill --all",
  ])("is named by %s while it is active", (line) =>
    withFailure({}, async (w) => {
      w.pods("bill", { seconds: 40 });
      const job = await start(w);
      await w.wait(10);
      expect(
        await w.ask("backfill bill --from 2027-01-13 --to 2027-01-13 --dry-run"),
      ).not.toContain(job);
      expect(await w.ask(line)).toContain(`Job ${job}, a manual run`);
    }),
  );

  it("leaves a doubt if it is stopped, and no command advises a further run", () =>
    withFailure(DEFAULTS, async (w) => {
      w.pods("bill", { seconds: 600, stopsMs: 5_000, onTerm: "finishes" });
      const job = await start(w);
      await w.wait(10);
      await w.ask(`retry bill --run ${NIGHT}`);
      await w.wait(5);
      expect(await w.ask("stop bill --wait")).toContain("unless the stopped run may have done");
      await w.wait();
      expect(runsOfNight(w)).toBe(1);
      for (const line of [
        "retry bill",
        `retry bill --run ${job}`,
        "status bill -o short",
        "status bill -o wide",
      ]) {
        const { out, error } = await w.run(line);
        expect(out + error).toContain(`lockedcron confirm bill -n team --run ${NIGHT}\n`);
        expect(out + error).not.toContain("lockedcron trigger");
      }
      expect(await w.ask("trigger bill")).toContain(`Job ${job} was a manual run`);
    }));

  it("holds the next run back after its deletion, until its pod has ended", () =>
    withFailure({}, async (w) => {
      w.pods("bill", { seconds: 600, stopsMs: 20_000 });
      const job = await start(w);
      await w.until("12:06:10");
      w.api.delete("jobs", w.keyOf(job), { propagationPolicy: "Background" });
      await w.wait(15);
      expect(w.times("bill")).not.toContain("12:06");
      expect(w.get("bill").status!.waiting![0]!.on.name).toBe(job);
      await w.wait(15);
      expect(w.times("bill")).toContain("12:06");
    }));

  it("gets no retry beside it, although the policy allows overlap", () =>
    withFailure(DEFAULTS, async (w) => {
      w.api.patch("cronjobs", w.keyOf("bill"), { spec: { concurrencyPolicy: "Allow" } });
      w.pods("bill", { seconds: 40 });
      await start(w);
      await w.wait(10);
      await w.ask(`retry bill --run ${NIGHT}`);
      await w.wait(90);
      expect(runsOfNight(w)).toBe(1);
    }));

  it("puts a time in doubt whose own Job hangs beside it, and fails later", () =>
    withFailure(
      {},
      async (w) => {
        await start(w);
        await w.until("12:03:30");
        expect(await w.outcomes("bill")).toEqual(["Succeeded", "Failed"]);
        expect(openOf(w, "bill")).toEqual(["12:01 InDoubt"]);
      },
      120,
    ));

  it("keeps retry from repeating a time whose own Job is still being stopped", () =>
    withFailure(
      {},
      async (w) => {
        const job = await start(w);
        await w.wait();
        expect(await w.ask("stop bill")).toContain(`Job ${job}, a manual run`);
        await w.wait(5);
        expect(w.get("bill").status!.activeCount).toBe(1);
        expect(await w.run("retry bill")).toMatchObject({
          code: 1,
          error: expect.stringContaining(job),
        });
      },
      600,
    ));

  it("still guards retry and backfill after the time is given up", () =>
    withFailure({}, async (w) => {
      const job = await start(w);
      await w.wait();
      await w.ask(`skip bill --run ${NIGHT}`);
      expect(await w.run(`retry bill --run ${NIGHT}`)).toMatchObject({
        code: 1,
        error: expect.stringContaining(job),
      });
      expect(await w.ask(`backfill bill --from ${NIGHT} --to ${NIGHT} --yes`)).toContain(
        "not known",
      );
    }));

  it("leaves an automatic try alone, whose failure does not end the doubt", () =>
    withFailure({ retry: { limit: 1, delaySeconds: 120 } }, async (w) => {
      await start(w);
      await w.wait();
      w.pods("bill", { fails: true });
      await w.until("12:04:00");
      expect(runsOfNight(w)).toBe(2);
      expect(openOf(w, "bill")).toEqual(["12:01 InDoubt"]);
    }));

  it("makes the follower's advice name it too", () =>
    withFailure({}, async (w) => {
      w.create("mail", { after: [{ name: "bill" }] });
      await w.ask(`confirm bill --run ${NIGHT}`);
      w.pods("bill", { fails: true });
      await w.until("12:06:30");
      w.pods("bill", {});
      const job = await start(w);
      await w.wait();
      const said = (await w.ask("status mail -o short")).replaceAll(/\s+/g, " ");
      expect(said).toContain(job);
      await w.ask(/confirm bill .*?--run \S+/.exec(said)![0]);
      await w.wait();
      expect(w.times("mail")).toEqual(["12:06"]);
    }));
});

it("trigger says that a try waits, and how to stop that", () =>
  withFailure({ retry: { limit: 1, delaySeconds: 120 } }, async (w) => {
    await w.ask(/lockedcron (stop .*)/.exec(await w.ask("trigger bill"))![1]!);
    await w.until("12:04:00");
    expect(runsOfNight(w)).toBe(1);
    expect(openOf(w, "bill")).toEqual(["12:01 InDoubt"]);
  }));

it.each(["before", "after"])(
  "trigger names a failure that no replica has recorded, and a stop %s its record cancels the try",
  (order) =>
    withFailure(
      { retry: { limit: 1, delaySeconds: 120 } },
      async (w) => {
        let stop = "";
        await w.withoutOperator(async () => {
          await w.until("12:02:00");
          stop = /lockedcron (stop .*)/.exec(await w.ask("trigger bill"))![1]!;
          if (order === "before") await w.ask(stop);
        });
        await w.wait();
        if (order === "after") await w.ask(stop);
        await w.until("12:05:30");
        expect(runsOfNight(w)).toBe(1);
        expect(openOf(w, "bill")).toEqual(["12:01 InDoubt"]);
      },
      40,
    ),
);

it("retry says that the try of a trigger waits, and how to stop that", () =>
  withFailure({}, async (w) => {
    w.edit("bill", { retry: { limit: 1, delaySeconds: 120 } });
    w.pods("bill", { fails: true });
    await trigger(w);
    await w.wait(10);
    w.pods("bill", {});
    await w.ask(/lockedcron (stop .*)/.exec(await w.ask(`retry bill --run ${NIGHT}`))![1]!);
    await w.until("12:05:00");
    expect((await w.outcomes("bill")).filter((one) => one === "Succeeded")).toHaveLength(1);
    expect(await statesOf(w, "bill")).toEqual(["Done"]);
  }));

it("a trigger with a changed variable leaves the advice to retry", () =>
  withFailure({ ...DEFAULTS, manualRuns: { env: ["MODE"] } }, async (w) => {
    await trigger(w, "--env MODE=dry");
    await w.wait();
    expect(await w.ask("status bill -o short")).toContain("lockedcron retry");
  }));

it("the manual's repair by hand prints what the page shows", () =>
  withJobs(
    {},
    async (w) => {
      const spec = { schedule: "0 2 * * *", jobTemplate };
      w.api.create(resources.cronJobs, { metadata: w.keyOf("bill"), spec } as never);
      w.create("bill", { jobTemplate: undefined, cronJobRef: { name: "bill" } });
      w.pods("bill", { fails: true });
      await w.wait();
      await skipTo(w, "2027-01-15T09:00Z");
      w.pods("bill", {});
      create(w, "bill-by-hand", {});
      await w.wait();
      const { error } = await w.run("retry bill");
      w.replicas.killAll(true);
      expect(`$ lockedcron retry bill\n${error}`).toBe(
        blockWith("docs/daily-use.md", "$ lockedcron retry bill"),
      );
    },
    { stepMs: 86_400_000 },
  ));
