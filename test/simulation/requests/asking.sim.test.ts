/** A command that may repeat finished work says what, and asks. */
import { describe, expect, it } from "vitest";
import { KubeError } from "../../../src/kube/errors.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { KubeClient } from "../../../src/kube/verbs.ts";
import { create, DEFAULTS, NIGHT, runsOfNight, trigger, USUAL, withFailure } from "./by-hand.ts";
import { DATED, naming, withBilling, type Billing } from "./named-date.ts";
import { skipTo } from "./open-times.ts";
import type { World } from "./world.ts";

/** Without a terminal, the command fails and writes nothing. @returns what it says */
async function refusal(w: World, line: string, client = w.client): Promise<string> {
  const { annotations } = w.get(line.split(" ")[1]!).metadata;
  const { code, out, error } = await w.commandThrough(client, line.split(" "));
  expect([code, out, error]).toEqual([1, "", expect.stringMatching(/, add --yes\.\n$/)]);
  expect(error).not.toMatch(/lockedcron \w+ .*--yes/);
  expect(w.get(line.split(" ")[1]!).metadata.annotations).toEqual(annotations);
  return error;
}

async function onTerminal(w: World, line: string, answer: () => string | Promise<string>) {
  const questions: string[] = [];
  const { code } = await w.commandThrough(w.client, line.split(" "), async (text) => {
    questions.push(text);
    return answer();
  });
  await w.wait(10);
  return { code, questions };
}

const forbidden = () =>
  Promise.reject(
    new KubeError({ status: 403, reason: "Forbidden", outcome: "rejected", message: "forbidden" }),
  );

/** The client of a person who may not read this kind. */
const without = ({ client }: World, kind: unknown): KubeClient => ({
  ...client,
  get: (resource, ...rest) => (resource === kind ? forbidden() : client.get(resource, ...rest)),
  list: (resource, ...rest) => (resource === kind ? forbidden() : client.list(resource, ...rest)),
});

/** The 15th has succeeded and the 16th has failed. It is 09:00 on the 16th. */
const withNights = (spec: object, play: (w: Billing) => Promise<unknown>, others = {}) =>
  withBilling({ bill: { ...DATED, manualRuns: { args: true }, ...spec }, ...others }, async (w) => {
    await skipTo(w, "2027-01-15T02:00Z");
    w.pods("bill", { fails: true });
    await skipTo(w, "2027-01-16T02:00Z");
    w.pods("bill", {});
    await skipTo(w, "2027-01-16T09:00Z");
    await play(w);
  });

describe("backfill", () => {
  const BOTH = "backfill bill --from 2027-01-15 --to 2027-01-16";

  it.each([BOTH, "backfill bill --from 2027-01-15T00:00:00Z --to 2027-01-16T03:00:00Z"])(
    "over a success needs an answer, however its times are written: %s",
    (line) =>
      withNights({}, async (w) => {
        expect(await refusal(w, line)).toMatch(/1 of these 2 periods has succeeded.*--all/s);
        for (const answer of ["", "n"])
          expect((await onTerminal(w, line, () => answer)).code).toBe(1);
        expect(await w.ask(`${line} --dry-run`)).toContain("1 succeeded before");
        expect(w.dates()).toEqual(["01-15", "01-16"]);
        expect(await onTerminal(w, line, () => "y")).toMatchObject({
          code: 0,
          questions: [expect.stringContaining("has succeeded")],
        });
        expect(w.dates()).toEqual(["01-15", "01-16", "01-15", "01-16"]);
      }),
  );

  it("does not ask about a failed time, with -y, or again for its id", () =>
    withNights({}, async (w) => {
      for (const line of [
        "backfill bill --from today --to today",
        `${BOTH} --id fix -y`,
        `${BOTH} --id fix`,
      ])
        expect(await onTerminal(w, line, () => "n")).toEqual({ code: 0, questions: [] });
      expect(w.dates().slice(2)).toEqual(["01-16", "01-15", "01-16"]);
    }));

  it("asks where it cannot know", () =>
    withNights({}, async (w) => {
      const today = "backfill bill --from today --to today";
      expect(await refusal(w, today, without(w, resources.histories))).toContain("not known");
      expect(await refusal(w, "backfill bill --from 2026-12 --to 2026-12")).toContain("not known");
    }));

  it("asks about its size only on a terminal", () =>
    withBilling({ bill: { schedule: "* * * * *", concurrencyPolicy: "Forbid" } }, async (w) => {
      await w.ask("suspend bill");
      await skipTo(w, "2027-01-14T14:00:10Z");
      const line = "backfill bill --from 2027-01-14T12:02 --to now";
      expect(await onTerminal(w, line, () => "n")).toEqual({
        code: 1,
        questions: [expect.stringContaining("119 of the runs")],
      });
      expect(await w.ask(line)).toContain("That is 119 runs");
    }));

  it("asks again if more has succeeded while the person was reading", () =>
    withNights({}, async (w) => {
      const answers = ["y", "n"];
      const { code, questions } = await onTerminal(w, BOTH, async () => {
        await w.ask("retry bill --all --wait");
        return answers.shift()!;
      });
      expect([code, ...questions.map((text) => /\d of these 2/.exec(text)?.[0])]).toEqual([
        1,
        "1 of these 2",
        "2 of these 2",
      ]);
    }));

  it("of a later job fails, and names the job before it, if that has not done the time", () =>
    withNights(
      {},
      async (w) => {
        expect(await w.run("backfill mail --from today --to today")).toMatchObject({
          code: 1,
          error: expect.stringContaining("lockedcron retry bill"),
        });
      },
      { mail: { after: [{ name: "bill" }] } },
    ));

  it("names a trigger of its date that still waits", () =>
    withNights({}, (w) =>
      w.withoutOperator(async () => {
        const job = await trigger(w);
        expect(await refusal(w, "backfill bill --from today --to today")).toContain(job);
      }),
    ));
});

describe("a trigger that gets a date", () => {
  it.each([
    ["is done", "2027-01-15T15:00Z", "The run of 2027-01-15T02:00:00Z is done"],
    ["is still to come", "2027-01-15T00:30Z", "The run of 2027-01-15T02:00:00Z is still to come"],
    ["is older than the job", "2027-01-14T15:00Z", "is not known"],
  ])("asks if its run %s", (_, now, words) =>
    withBilling({ bill: { ...DATED, concurrencyPolicy: "Queue" } }, async (w) => {
      await skipTo(w, now);
      const before = w.dates().length;
      expect(await refusal(w, "trigger bill --wait --id 7")).toContain(words);
      expect(await w.ask("trigger bill --wait --id 7 --yes")).toContain(words);
      // The status names only the last id.
      await w.ask("trigger bill --wait --id 8 --yes");
      expect(await w.ask("trigger bill --wait --id 7")).toContain("no further run starts");
      expect(w.dates().slice(before)).toEqual([now.slice(5, 10), now.slice(5, 10)]);
    }),
  );

  it("asks while its run is active, but not again for an id that waits", () =>
    withBilling({ bill: DATED }, async (w) => {
      w.pods("bill", { seconds: 600 });
      await skipTo(w, "2027-01-15T02:00Z");
      expect(await refusal(w, "trigger bill")).toContain("is under way");
      await w.ask("trigger bill --id 7 --yes");
      expect(await w.ask("trigger bill --id 7")).toContain("requested already");
    }));

  it("advises a retry if its run has failed, and asks a script only the second time", () =>
    withNights({}, async (w) => {
      const advice = "lockedcron retry bill -n team --run 2027-01-16T02:00:00Z";
      expect(await onTerminal(w, "trigger bill", () => "n")).toEqual({
        code: 1,
        questions: [expect.stringContaining(advice)],
      });
      w.pods("bill", { seconds: 40 });
      const job = await trigger(w);
      for (const seconds of [10, 60]) {
        await w.wait(seconds);
        expect(await refusal(w, "trigger bill")).toContain(job);
      }
    }));

  it("asks if a retry of its date waits", () =>
    withNights({}, (w) =>
      w.withoutOperator(async () => {
        await w.ask("retry bill");
        expect(await refusal(w, "trigger bill")).toContain("still to come");
      }),
    ));

  it("asks only the second time on a date without a scheduled time", () =>
    withBilling({ bill: { ...DATED, schedule: "0 2 * * 1" } }, async (w) => {
      const job = await trigger(w);
      await w.wait();
      expect(await refusal(w, "trigger bill")).toContain(job);
    }));

  it("does not ask if its run is skipped", () =>
    withBilling({ bill: DATED }, async (w) => {
      await skipTo(w, "2027-01-15T00:30Z");
      await w.ask("skip bill --next");
      await w.wait(5);
      expect(await w.ask("trigger bill")).toContain("run requested");
    }));

  it("has the template of its CronJob, and asks if that or the history cannot be read", () =>
    withBilling({}, async (w) => {
      w.api.create(resources.cronJobs, { metadata: w.keyOf("bill"), spec: DATED } as never);
      w.create("bill", { jobTemplate: undefined, cronJobRef: { name: "bill" }, ...DEFAULTS });
      expect(await refusal(w, "trigger bill")).toContain("gets 2027-01-14");
      await w.wait();
      await skipTo(w, "2027-01-15T02:00Z");
      expect(await refusal(w, "trigger bill")).toContain("is done");
      expect(await refusal(w, "trigger bill", without(w, resources.cronJobs))).toContain(
        "Its CronJob cannot be read",
      );
      expect(await refusal(w, "trigger bill", without(w, resources.histories))).toContain(
        "without the history",
      );
    }));
});

it.each([
  ["names no date", naming()],
  ["names its period", naming("PREVIOUS_TIME", "SCHEDULED_TIME")],
  ["runs twice a day", { schedule: "0 2,14 * * *" }],
])("a trigger of a job that %s does not ask, and needs no history", (_, spec) =>
  withBilling({ bill: { ...DATED, ...spec } }, async (w) => {
    await skipTo(w, "2027-01-15T02:00Z");
    const argv = ["trigger", "bill"];
    expect(await w.commandThrough(without(w, resources.histories), argv)).toMatchObject({
      code: 0,
    });
  }),
);

describe.each(["--env=LOG=debug", "--args=--verbose"])("a trigger with %s", (flag) => {
  const bill = { ...DATED, manualRuns: { env: ["LOG"], args: true } };

  it("asks before it does a done date again", () =>
    withBilling({ bill }, async (w) => {
      await skipTo(w, "2027-01-15T03:00Z");
      expect(await refusal(w, `trigger bill ${flag}`)).toMatch(/gets 2027-01-15 .* is done/s);
      await w.ask(`trigger bill ${flag} --yes --wait`);
      expect(w.dates()).toEqual(["01-15", "01-15"]);
    }));

  it("does not ask on a day without a run, but the next trigger of that day does", () =>
    withBilling({ bill: { ...bill, schedule: "0 2 * * MON" } }, async (w) => {
      const [job] = /bill-m\w+/.exec(await w.ask(`trigger bill ${flag} --wait`))!;
      for (const line of [`trigger bill ${flag}`, "trigger bill"])
        expect(await refusal(w, line)).toContain(`Job ${job}, a manual run, may have done`);
    }));
});

describe("after a manual run of unknown work", () => {
  const REPAIR = { ...USUAL, args: ["2027-01-14"] };

  it.each([
    [`retry bill --run ${NIGHT}`, DEFAULTS],
    ["retry bill --all", {}],
    ["retry bill --downstream", {}],
    [`backfill bill --from ${NIGHT} --to ${NIGHT}`, {}],
  ])("%s names its Job and asks", (line, spec) =>
    withFailure(spec, async (w) => {
      w.pods("bill", { seconds: 20 });
      await w.withoutOperator(async () => {
        create(w, "by-hand", REPAIR);
        expect(await refusal(w, line)).toContain("Job by-hand");
      });
      for (const seconds of [5, 60]) {
        await w.wait(seconds);
        expect(await refusal(w, line)).toContain("Job by-hand");
      }
      expect(await w.ask(`${line} --dry-run`)).toContain("Job by-hand");
      expect(await w.ask(`${line} --yes`)).toContain("Job by-hand");
      await w.wait();
      expect(runsOfNight(w)).toBe(2);
    }),
  );

  it("retry asks about a trigger that still waits, and not about one that has failed", () =>
    withNights({}, async (w) => {
      w.pods("bill", { fails: true });
      await w.withoutOperator(async () => {
        const job = await trigger(w, "--args=2027-01-16");
        expect(await refusal(w, "retry bill")).toContain(job);
      });
      await w.wait(60);
      expect(await w.ask("retry bill")).toContain("2027-01-16T02:00:00Z, which failed");
    }));

  it("retry does not ask about one from before the time", () =>
    withNights({}, async (w) => {
      await w.ask("retry bill --all --wait");
      await w.ask("trigger bill --args=--version --wait --yes");
      w.pods("bill", { fails: true });
      await skipTo(w, "2027-01-17T02:00Z");
      expect(await w.ask("retry bill --all")).toContain("retry requested");
    }));
});

it.each(["--args=2027-01-16 --yes", "--yes"])(
  "retry --downstream asks about a later job after its trigger with %s",
  (flag) =>
    withNights(
      {},
      async (w) => {
        const [job] = /mail-m\w+/.exec(await w.ask(`trigger mail --wait ${flag}`))!;
        expect(await refusal(w, "retry bill --downstream")).toContain(`mail: Job ${job}`);
      },
      {
        mail: {
          after: [{ name: "bill" }],
          manualRuns: { args: true },
          ...naming("SCHEDULED_DATE"),
        },
      },
    ),
);
