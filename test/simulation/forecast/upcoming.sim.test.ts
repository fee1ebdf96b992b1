/** What Upcoming says of long runs, locks and pauses of the cluster, which the plans lack, beside what then starts. */
import { expect, it } from "vitest";
import { NAME_LABEL } from "../../../src/api/names.ts";
import type { Job } from "../../../src/api/types.ts";
import { viewOf } from "../../../src/domain/job/job.ts";
import { dayFrom } from "../../../src/ui/next/period.ts";
import { planText } from "../../../src/ui/next/plan-words.ts";
import { plansIn } from "../../../src/ui/next/plan.ts";
import { windowOf } from "../../../src/ui/next/window.ts";
import { utc } from "../../../src/ui/parts/clock.ts";
import { IS_QUICK } from "../../../tools/ci/scope.ts";
import { withJobs, type World } from "../requests/world.ts";
import { NAMESPACE } from "../world/replicas.ts";
import { faultOf, startsIn, upcomingOf, type Real } from "./upcoming.ts";
import { seenIn } from "./world.ts";

const SLOW = { stepMs: 1_000 };

const planOf = (w: World, name: string) =>
  upcomingOf(name, w.stage.time.now, (other) => seenIn(w, other));

/** undefined if the window does not have the job. */
function rowText(w: World, name: string, [from, to]: string[] = []): string | undefined {
  const day = dayFrom(w.stage.time.now);
  const plans = [planOf(w, name)];
  const [plan] = from && to ? plansIn(plans, windowOf({ from, to }, utc, day)!) : plans;
  return plan && planText(plan, utc, day);
}

/** Reads the rows now, and waits. The rows must have exactly the runs that start. */
async function expectTrueUntil(w: World, clock: string, names: string[], slack = 3_000) {
  const real: (Real & { name: string })[] = [];
  w.api.on<Job>("jobs", ({ before, after }) => {
    const name = after?.metadata.labels?.[NAME_LABEL];
    if (!before && name) real.push({ name, at: w.stage.time.now, tick: viewOf(after).tick! });
  });
  const plans = names.map((name) => planOf(w, name));
  await w.until(clock);
  const end = w.stage.time.now;
  for (const plan of plans) {
    const own = real.filter(({ name }) => name === plan.row.object.metadata.name);
    expect(faultOf(plan, own, end, slack)).toBeUndefined();
    expect(startsIn(plan, end).map(({ tick }) => tick)).toEqual(own.map(({ tick }) => tick));
    expect(own).not.toEqual([]);
  }
}

it("has today's run while its jitter lasts", () =>
  withJobs(
    { report: { schedule: "1 12 * * *", jitterSeconds: 600 } },
    async (w) => {
      await w.until("12:01:30");
      expect(w.times("report")).toEqual([]);
      expect(rowText(w, "report")).toMatch(/^12:[01]\d$/);
      await expectTrueUntil(w, "12:12:00", ["report"]);
    },
    SLOW,
  ));

it("has no start within a pause of the cluster", () =>
  withJobs(
    {
      load: { schedule: "*/2 * * * *", concurrencyPolicy: "Forbid" },
      bill: { after: [{ name: "load" }], concurrencyPolicy: "Forbid" },
    },
    async (w) => {
      await w.ask(`suspend --cluster --operator-namespace ${NAMESPACE} --until 2027-01-14T12:07Z`);
      await w.until("12:02:10");
      expect(rowText(w, "load")).toBe("The cluster is paused until 12:07. Next: 12:07");
      expect(rowText(w, "bill", ["12:00", "12:07"])).toBeUndefined();
      await expectTrueUntil(w, "12:11:00", ["load", "bill"]);
    },
    SLOW,
  ));

it("says what a run waits for, and has a run that hangs in each window", () => {
  const lock = { mutexes: ["books"] };
  return withJobs(
    {
      long: { schedule: "1,2,17 * * * *", lock },
      bill: { after: [{ name: "long" }] },
      other: { schedule: "3 12 * * *", lock },
    },
    async (w) => {
      w.pods("long", { seconds: 6 });
      await w.until("12:01:30");
      expect(rowText(w, "other")).toBe("It may have to wait for Mutex team/books. Next: 12:03");
      w.pods("long", { seconds: 3_600 });
      await w.until("12:04:00");
      const hangs = "Running since 12:02, longer than the usual 7 s. Its end is not known";
      expect(rowText(w, "long")).toContain(hangs);
      expect(rowText(w, "long")).toMatch(/Next: 12:17 at the earliest, after the active run$/);
      expect(rowText(w, "bill")).toBe("Next: after long");
      expect(rowText(w, "other")).toBe("Next: after a wait for Mutex team/books");
      expect(rowText(w, "long", ["23:30", "23:45"])).toContain(hangs);
      expect(rowText(w, "other", ["23:30", "23:45"])).toContain("Mutex team/books");
    },
    SLOW,
  );
});

const POLICIES = [
  { concurrencyPolicy: "Forbid" },
  { concurrencyPolicy: "Queue" },
  { concurrencyPolicy: "Queue", queueLimit: 1 },
  { concurrencyPolicy: "Queue", maxActiveRuns: 2 },
  { concurrencyPolicy: "Skip" },
  { concurrencyPolicy: "Allow" },
  { concurrencyPolicy: "Forbid", startingDeadlineSeconds: 20 },
  { concurrencyPolicy: "Forbid", catchUp: { policy: "None" } },
];

it.each(IS_QUICK ? POLICIES.slice(0, 1) : POLICIES)(
  "has the starts of a pipeline whose runs take longer than its schedule, with %j",
  (policy) =>
    withJobs(
      {
        load: { schedule: "1,8-59/2 * * * *", ...policy },
        bill: { after: [{ name: "load" }], concurrencyPolicy: "Forbid" },
      },
      async (w) => {
        w.pods("load", { seconds: 205 });
        w.pods("bill", { seconds: 30 });
        await w.until("12:08:30");
        expect(rowText(w, "load")).toMatch(/^Running since 12:08, until about 12:11/);
        await expectTrueUntil(w, "12:23:10", ["load", "bill"], 8_000);
      },
      SLOW,
    ),
);

it("has each run of a backfill", () =>
  withJobs(
    { load: { schedule: "1 12 * * *" } },
    async (w) => {
      w.pods("load", { seconds: 60 });
      await w.until("12:02:30");
      await w.ask("backfill load --from 2027-01-10 --to 2027-01-13 --yes");
      await w.wait(10);
      await expectTrueUntil(w, "12:10:00", ["load"], 8_000);
      expect(w.times("load")).toHaveLength(5);
    },
    SLOW,
  ));
