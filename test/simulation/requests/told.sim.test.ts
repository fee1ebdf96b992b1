/** What people are told of a run is what happens to it: the next one, the rows of one that waits, and the cause of a miss. */
import { describe, expect, it } from "vitest";
import { recordsOf } from "../../../src/cli/cluster/records.ts";
import { readSeen } from "../../../src/client/cluster/ask.ts";
import { forecastOf } from "../../../src/client/forecast/forecast.ts";
import { endCause } from "../../../src/client/view/run-text.ts";
import { endStatement } from "../../../src/client/view/statement.ts";
import { LATE } from "../../../src/api/reason-texts.ts";
import { clauseOf } from "../../../src/client/text/meaning.ts";
import { aLockedCronJob } from "../../../tools/samples/objects.ts";
import { TROUBLE } from "../../../src/api/trouble-texts.ts";
import { rfc3339 } from "../../../src/base/text.ts";
import { EMPTY_HISTORY } from "../../../src/domain/formats/history.ts";
import { runsOf } from "../../../src/ui/runs/runs.ts";
import { adviceFor } from "../../../src/ui/why/advice.ts";
import { at, failAt, MINUTELY, statesOf } from "./open-times.ts";
import { withJobs, type World } from "./world.ts";

const recordsIn = (w: World) => recordsOf({ client: w.client, ...w.keyOf("load") });
const seenOf = (w: World, name: string) => readSeen(w.client, w.keyOf(name));
const rowsOf = async (w: World, name: string) =>
  runsOf(
    { ledger: undefined, ...(await seenOf(w, name)), history: EMPTY_HISTORY },
    w.stage.time.now,
  );
const FORBID = { ...MINUTELY, concurrencyPolicy: "Forbid" };

describe("skip --next", () => {
  const UNTIL = "--until 2027-01-14T12:03:30Z";
  it.each([
    ["the latest missed run", FORBID, UNTIL, "12:03", ["12:04"]],
    ["the first run after the pause", { ...FORBID, onResume: "FromNow" }, UNTIL, "12:04", []],
    ["the first of a queue", MINUTELY, UNTIL, "12:01", ["12:02", "12:03", "12:04"]],
    [
      "the run after a planned pause",
      FORBID,
      `--from 2027-01-14T12:00:40Z ${UNTIL}`,
      "12:03",
      ["12:04"],
    ],
  ])(
    "skips %s, which the views call next, also if it is typed twice",
    (_, spec, flags, next, rest) =>
      withJobs({ load: spec }, async (w) => {
        await w.ask(`suspend load ${flags}`);
        await w.wait(5);
        const { tick } = forecastOf(await seenOf(w, "load"), w.stage.time.now)!;
        expect(rfc3339(tick)).toContain(next);
        expect(await w.ask("skip load --next")).toContain(`${rfc3339(tick)} is skipped`);
        expect(await w.ask("skip load --next")).toContain("skipped already");
        await w.until("12:04:30");
        expect(w.times("load")).toEqual(rest);
      }),
  );

  it("skips the run that a pause without an end holds back", () =>
    withJobs({ load: FORBID }, async (w) => {
      await w.ask("suspend load");
      await w.until("12:02:20");
      expect(await w.ask("skip load --next")).toContain(`${at(2)} is skipped`);
      await w.ask("resume load");
      await w.until("12:03:30");
      expect(w.times("load")).toEqual(["12:03"]);
    }));
});

describe("a dependent job has one row for the one run that it starts", () => {
  it.each([
    ["waits", 3_600],
    ["was missed", 0],
  ])("if its run %s, and the job before it is retried twice", (_, waitSeconds) =>
    withJobs(
      { load: { schedule: "1 * * * *" }, report: { after: [{ name: "load", waitSeconds }] } },
      async (w) => {
        await failAt(w, "load", [1], 1);
        const coming = async () =>
          (await rowsOf(w, "report")).filter(({ state }) => /Waiting|Running/.test(state));
        w.pods("report", { seconds: 60 });
        for (const fails of [true, false]) {
          w.pods("load", { seconds: 30, fails });
          await w.ask("retry load --downstream");
          await w.wait(10);
          expect(await coming()).toMatchObject([{ tick: Date.parse(at(1)), state: "Waiting" }]);
          expect((await w.ask("status report")).match(/^  \S+ +Waiting /gm)).toHaveLength(1);
          expect((await w.ask("status report -o short")).match(/ waits: /g)).toHaveLength(1);
          await w.wait(30);
        }
        expect(await coming()).toMatchObject([{ state: "Running" }]);
        expect(await w.ask("status report")).not.toMatch(/^  \S+ +Waiting /m);
        await w.wait(120);
        expect([await coming(), w.times("report")]).toEqual([[], ["12:01"]]);
      },
    ),
  );
});

it("two backfills of one time that wait together are one row and one run", () =>
  withJobs({ load: { schedule: "1 * * * *" } }, async (w) => {
    await failAt(w, "load", [1], 1);
    w.pods("load", { seconds: 60 });
    await w.ask("trigger load --yes");
    for (const id of ["a", "b"])
      await w.ask(`backfill load --from ${at(1)} --to ${at(1)} --id ${id} --yes`);
    const waiting = (await rowsOf(w, "load")).filter(({ state }) => state === "Waiting");
    await w.wait(300);
    const jobs = (await recordsIn(w)).past.slice(2).map(({ job }) => job);
    expect([jobs.length, waiting.map(({ job }) => job)]).toEqual([1, jobs]);
  }));

it("the page of a failed run names the manual run that may have repaired it", () =>
  withJobs({ load: { schedule: "1 * * * *" } }, async (w) => {
    await failAt(w, "load", [1], 1);
    await w.ask("trigger load --id by-hand --wait --yes");
    const [failed, repair] = await rowsOf(w, "load");
    const { text } = adviceFor({ object: w.get("load"), run: failed!, now: w.stage.time.now });
    expect(text).toContain(`Job ${repair!.job} was a manual run`);
  }));

it("the proof of a job without a schedule has how each run has ended", () =>
  withJobs({ load: { schedule: "@manual" } }, async (w) => {
    for (const pods of [{ seconds: 600 }, { fails: true }, {}]) {
      w.pods("load", pods);
      await w.ask("trigger load");
      await w.wait(10);
      if ("seconds" in pods) await w.ask("stop load --wait");
    }
    expect(await statesOf(w, "load")).toEqual(["Stopped", "Failed", "Done"]);
  }));

describe("the cause of a miss", () => {
  it("lists no alternatives, for any reason", () => {
    const reasons = Object.keys({ ...LATE, ...TROUBLE }).flatMap((names) => names.split(" "));
    const clauses = reasons.map((reason) => clauseOf(reason, aLockedCronJob())!);
    expect(clauses.filter((clause) => clause.includes(", or "))).toEqual([]);
  });

  async function causesOf(w: World) {
    const { object, past } = await recordsIn(w);
    return past.filter(({ outcome }) => outcome === "Missed").map((run) => endCause(object, run));
  }

  it("tells an outage from the suspension after it", () =>
    withJobs({ load: FORBID }, async (w) => {
      await w.withoutOperator(() => w.until("12:02:10"));
      await w.until("12:02:50");
      await w.ask("suspend load");
      await w.until("12:04:20");
      await w.ask("resume load");
      await w.wait(20);
      expect(await causesOf(w)).toEqual([
        "a newer run was due",
        expect.stringMatching(/^the job was suspended/),
      ]);
    }));

  it("of a trigger is the request that has replaced it", () =>
    withJobs({ load: { schedule: "@manual" } }, async (w) => {
      w.pods("load", { seconds: 600 });
      for (const id of ["a", "b", "c"]) {
        w.annotate("load", { "lockedcron.io/trigger": id });
        await w.wait(5);
      }
      expect(await causesOf(w)).toEqual(["another request replaced it in the annotation"]);
    }));

  it.each([
    [null, "retry was removed from the spec"],
    [{ limit: 0 }, "retry.limit was lowered"],
  ])("of a try is the edit of retry to %j", (retry, cause) =>
    withJobs(
      { load: { schedule: "1 * * * *", retry: { limit: 2, delaySeconds: 600 } } },
      async (w) => {
        await failAt(w, "load", [1], 1);
        w.edit("load", { retry });
        await w.wait(5);
        const { object, past } = await recordsIn(w);
        expect(endStatement({ object: object }, past.at(-1)!)).toMatchObject({
          details: expect.stringContaining(cause),
          needsDetails: true,
        });
      },
    ),
  );
});
