/** What a pause does to successDeadlineSeconds and startingDeadlineSeconds. A minute here stands for an hour of a night. */
import { describe, expect, it } from "vitest";
import { problemsOf } from "../../../src/client/view/problem.ts";
import { gaugeOf } from "./gauges.ts";
import { withJobs, type World } from "./world.ts";

const LATE = "SuccessDeadlineMissed";
const HANGS = { seconds: 1e4 };
const billing = (more = {}) => ({
  import: { schedule: "2 * * * *", successDeadlineSeconds: 300, ...more },
  invoice: { after: [{ name: "import" }], successDeadlineSeconds: 360 },
  mail: { after: [{ name: "invoice" }], successDeadlineSeconds: 420 },
});
const NAMES = Object.keys(billing());
const deadlines = (w: World) =>
  NAMES.map((name) => w.get(name).status!.successDeadline?.time.slice(11, 16));
const problems = (w: World, name: string) =>
  problemsOf(w.get(name), { now: w.stage.time.now }).map(({ reason }) => reason);
const late = (w: World) => NAMES.filter((name) => problems(w, name).includes(LATE));

async function askAt(w: World, clock: string, line: string): Promise<string> {
  await w.until(clock);
  const out = await w.ask(line);
  await w.wait(4);
  return out;
}

describe("a pause with an end", () => {
  const PLAN = "suspend import --from 12:01 --until 12:09";

  it("moves the deadlines of a run that comes due in it, down the pipeline, and says so", () =>
    withJobs(billing(), async (w) => {
      w.pods("import", HANGS);
      const said = await askAt(w, "12:00:10", PLAN);
      expect(said.match(/The deadline .*/g)).toEqual([
        "The deadline of the run of 2027-01-14T12:02:00Z moves to 2027-01-14T12:14:00Z.",
        "The deadline of the run of 2027-01-14T12:02:00Z in invoice moves to 2027-01-14T12:15:00Z.",
        "The deadline of the run of 2027-01-14T12:02:00Z in mail moves to 2027-01-14T12:16:00Z.",
      ]);
      for (const clock of ["12:00:30", "12:08:30", "12:13:50"]) {
        await w.until(clock);
        expect([deadlines(w), late(w)]).toEqual([["12:14", "12:15", "12:16"], []]);
      }
      await w.until("12:15:10");
      expect(late(w)).toEqual(["import", "invoice"]);
    }));

  it("leaves them moved through a later deploy", () =>
    withJobs(billing(), async (w) => {
      w.pods("import", HANGS);
      await w.ask(PLAN);
      await askAt(w, "12:10:00", "suspend --all");
      for (const name of NAMES) w.edit(name, { failedJobsHistoryLimit: 7 });
      await askAt(w, "12:11:00", "resume --all");
      expect([deadlines(w), late(w)]).toEqual([["12:14", "12:15", "12:16"], []]);
    }));

  it.each([
    ["12:00:30", ["12:07", "12:08", "12:09"]],
    ["12:04:00", ["12:09", "12:10", "12:11"]],
  ])("that is ended at %s moves them no further", (clock, expected) =>
    withJobs(billing(), async (w) => {
      w.pods("import", HANGS);
      await w.ask(PLAN);
      await askAt(w, clock, "resume import");
      await w.until("12:06:00");
      expect(deadlines(w)).toEqual(expected);
    }),
  );

  it("moves the deadline of each run that a queue keeps", () =>
    withJobs(billing({ schedule: "* * * * *", successDeadlineSeconds: 100 }), async (w) => {
      w.pods("import", { seconds: 10 });
      await w.ask("suspend import --until 12:05:30");
      await w.until("12:05:55");
      expect(w.get("import").status!.successDeadline).toEqual({
        scheduledTime: "2027-01-14T12:03:00Z",
        time: "2027-01-14T12:07:10Z",
      });
    }));

  it("that begins later adds only the time for which nothing else holds the run", () =>
    withJobs(billing(), async (w) => {
      w.pods("import", { seconds: 110 });
      await askAt(w, "12:03:00", "suspend invoice --until 12:10");
      expect(deadlines(w)).toEqual(["12:07", "12:08", "12:09"]);
      await w.until("12:09:30");
      expect([deadlines(w), late(w)]).toEqual([["13:07", "12:14", "12:15"], []]);
    }));

  it("leaves no deadline for a run that onResume FromNow skips", () =>
    withJobs(billing({ onResume: "FromNow" }), async (w) => {
      expect(await w.ask(PLAN)).not.toContain("deadline");
      await w.until("12:15:00");
      expect(deadlines(w)[0]).toBe("13:07");
    }));

  it("upstream makes no success overdue", () =>
    withJobs(
      { import: { schedule: "* * * * *" }, invoice: { after: [{ name: "import" }] } },
      async (w) => {
        await w.ask("suspend import --until 12:09");
        await w.until("12:08:00");
        expect(problems(w, "invoice")).toEqual([]);
      },
    ));
});

it.each([
  ["with an end", " --until 12:08:30", ["import", "invoice"]],
  ["without an end", "", []],
])("a deploy's pause %s leaves the deadlines of a run that has started", (_, end, during) =>
  withJobs(billing(), async (w) => {
    w.pods("import", HANGS);
    expect(await askAt(w, "12:06:50", `suspend --all${end}`)).not.toContain("deadline");
    await w.until("12:08:20");
    expect(late(w)).toEqual(during);
    await askAt(w, "12:08:25", "resume --all");
    expect([deadlines(w), late(w)]).toEqual([
      ["12:07", "12:08", "12:09"],
      ["import", "invoice"],
    ]);
  }),
);

it("a pause without an end silences no later job, and its own deadline counts from the resume", () =>
  withJobs(billing(), async (w) => {
    w.pods("import", HANGS);
    await w.ask("suspend import");
    await w.until("12:09:10");
    expect(late(w)).toEqual(["invoice", "mail"]);
    await askAt(w, "12:10:00", "resume import");
    expect([deadlines(w), late(w)]).toEqual([
      ["12:15", "12:08", "12:09"],
      ["invoice", "mail"],
    ]);
  }));

describe("a run whose startingDeadlineSeconds pass during a pause", () => {
  const dump = (schedule: string) => ({
    dump: { schedule, concurrencyPolicy: "Forbid", startingDeadlineSeconds: 30 },
  });

  it.each([
    ["--from 12:01 --until 12:03", "The run of 2027-01-14T12:02:00Z will be missed"],
    ["--until 12:03", "12:02:00Z falls into the suspension.\nNo missed run starts"],
  ])("is named by suspend %s, and is missed until it is retried", (window, said) =>
    withJobs(dump("2 * * * *"), async (w) => {
      expect(await w.ask(`suspend dump ${window}`)).toContain(said);
      await w.until("12:04:00");
      expect(problems(w, "dump")).toEqual(["Missed"]);
      expect(gaugeOf(w, "dump", "missed_timestamp_seconds")).toBeDefined();
      expect(await w.ask("history dump")).toContain("PausedTooLong");
      await askAt(w, "12:04:10", "retry dump --run 12:02 --yes");
      await w.wait();
      expect([w.times("dump"), problems(w, "dump")]).toEqual([["12:02"], []]);
    }),
  );

  it("is not named if a later run starts on resume", () =>
    withJobs(dump("* * * * *"), async (w) => {
      expect(await w.ask("suspend dump --from 12:01:30 --until 12:03:10")).not.toContain("will be");
      await w.until("12:03:30");
      expect(problems(w, "dump")).toEqual([]);
    }));

  it.each([
    ["one run is reported", "1,2 * * * *", ["Missed"]],
    ["several runs is not", "1-3 * * * *", []],
  ])("without an end: the loss of %s", (_, schedule, expected) =>
    withJobs(dump(schedule), async (w) => {
      await askAt(w, "12:01:30", "suspend dump");
      await askAt(w, "12:04:00", "resume dump");
      await w.wait();
      expect(problems(w, "dump")).toEqual(expected);
    }),
  );
});
