/** Business days, periods and `--downstream`. No Job has a pod. */
import { describe, expect, it } from "vitest";
import { BACKFILL_ANNOTATION, CALENDAR_LABEL, NAME_LABEL } from "../../src/api/names.ts";
import type { JobTemplate } from "../../src/api/types.ts";
import { rfc3339 } from "../../src/base/text.ts";
import { isOpenRequest, requestsIn } from "../../src/domain/ledger/request-queue.ts";
import { resources } from "../../src/kube/kinds.ts";
import { until } from "../../tools/until.ts";
import { describeInAll, itInAll } from "../harness/long.ts";
import { LASTING, locked, openSite, SUCCEEDING } from "../takeover/site.ts";
import { readSeen } from "../../src/client/cluster/ask.ts";
import { describeOnCluster, itOnCluster, siteIn, type AnySite } from "./site.ts";

const site = siteIn("billing");

const DAY = 86_400_000;
const QUEUE = { concurrencyPolicy: "Queue", ...SUCCEEDING };
/** Only a backfill starts its times. */
const PAST = { ...QUEUE, notAfter: "2025-01-01T00:00:00Z" };
const hour = (n: number) => rfc3339(Date.UTC(2024, 0, 1, n));
const range = (from: number, to: number) => ["--from", hour(from), "--to", hour(to)];
const after = (name: string, more = {}) => ({ after: [{ name, ...more }] });
const patch = (name: string, spec: object) =>
  site.client.patch(
    resources.lockedCronJobs,
    { namespace: site.namespace, name },
    { type: "merge", body: { spec } },
  );
const setBackfill = (name: string, value: string) =>
  site.client.patch(
    resources.lockedCronJobs,
    { namespace: site.namespace, name },
    { type: "merge", body: { metadata: { annotations: { [BACKFILL_ANNOTATION]: value } } } },
  );
const failing = (name: string, fails: boolean) =>
  patch(name, {
    jobTemplate: { spec: { activeDeadlineSeconds: fails ? 1 : null, completions: fails ? 1 : 0 } },
  });

async function create(specs: Record<string, object>, on: AnySite = site): Promise<void> {
  await on.create(...Object.entries(specs).map(([name, spec]) => locked(name, spec)));
  for (const name of Object.keys(specs))
    await until(`${name} has a ledger`, async () => (await on.get(name)).status?.token);
}

/** Waits for so many runs that are over. */
const outcomes = (name: string, count: number, on: AnySite = site): Promise<string[]> =>
  until(
    `${name} has ${count} results`,
    async () =>
      JSON.parse((await on.command("history", name, "-o", "json")).out).map(
        ({ outcome }: { outcome: string }) => outcome,
      ),
    ({ length }) => length >= count,
  );

async function ask(...argv: string[]): Promise<string> {
  const { code, out, error } = await site.command(...argv);
  expect(code === 0 ? "" : error).toBe("");
  return out;
}

/** The variables of each Job that is left, without their prefix, oldest first. */
async function variablesOf(name: string): Promise<Record<string, string>[]> {
  const { items } = await site.client.list(resources.jobs, {
    namespace: site.namespace,
    labelSelector: `${NAME_LABEL}=${name}`,
  });
  return items
    .map(({ spec }) => (spec as JobTemplate["spec"]).template.spec.containers[0]!.env!)
    .map((env) =>
      Object.fromEntries(env.map((one) => [one.name.replace("LOCKEDCRON_", ""), one.value!])),
    )
    .toSorted((a, b) => Number(a.TOKEN) - Number(b.TOKEN));
}

// The jobs of one test share their first letter.
describe.concurrent("billing by the calendar", () => {
  itInAll("a holiday moves a future time into the past, and it runs once", async () => {
    const tick = new Date(Date.now() - (Date.now() % DAY) + 3 * DAY);
    const date = (days: number) => rfc3339(Number(tick) + days * DAY).slice(0, 10);
    const metadata = {
      namespace: site.system,
      name: "closed",
      labels: { [CALENDAR_LABEL]: "true" },
    };
    await site.client.create(resources.configMaps, { metadata } as never);
    const close = (days: string) =>
      site.client.patch(resources.configMaps, metadata, {
        type: "merge",
        body: { data: { days } },
      });
    const nextIs = (days: number) =>
      until("it has moved", async () =>
        (await site.get("moved")).status?.nextScheduleTime?.startsWith(date(days)),
      );
    await close(date(0));
    const businessDays = { roll: "Preceding", weekdays: "MON-SUN" };
    await create({
      moved: {
        ...QUEUE,
        schedule: `0 0 ${tick.getUTCDate()} * *`,
        businessDays,
        excludes: [{ calendar: "closed" }],
      },
      "moved-too": { ...QUEUE, ...after("moved") },
    });
    await nextIs(-1);
    await close(`${date(-3)}/${date(0)}`);
    expect(await outcomes("moved-too", 1)).toEqual(["Succeeded"]);
    // The next run moves too, which shows that the operator has the edit.
    await close(`${date(-2)}/${date(0)}\n${date(20)}/${date(70)}`);
    await nextIs(19);
    expect((await site.get("moved")).status?.movedTimes?.[0]?.time).toContain(date(-4));
    expect(await variablesOf("moved")).toMatchObject([
      { SCHEDULED_TIME: tick.toISOString(), SCHEDULED_DATE: date(0) },
    ]);

    await ask(
      "backfill",
      "moved",
      "--from",
      tick.toISOString(),
      "--to",
      tick.toISOString(),
      "--downstream",
      "--yes",
    );
    await outcomes("moved-too", 2);
    const all = [...(await variablesOf("moved")), ...(await variablesOf("moved-too"))];
    expect(all.map((one) => one.PREVIOUS_TIME)).toEqual(
      Array(4).fill(new Date(all[0]!.PREVIOUS_TIME!).toISOString()),
    );
    await close(`${date(0)}/${date(400)}`);
    expect(await site.says("moved", "ScheduleValid", "NoBusinessDay")).toContain(date(0));
  });

  it("no job of a pipeline starts on an old result, and retry --downstream repairs all", async () => {
    await create({
      "p-load": { ...PAST, schedule: "@hourly" },
      "p-clean": { ...QUEUE, ...after("p-load") },
      "p-bill": { ...PAST, schedule: "0 */2 * * *", ...after("p-clean") },
    });
    const plan = await ask("backfill", "p-load", ...range(1, 2), "--downstream", "--dry-run");
    expect(plan).toMatch(/p-load +2 .*\np-clean +2 .*p-load.*\np-bill +1 +2024-01-01T02:00:00Z/);
    expect((await site.get("p-load")).metadata.annotations).toBeUndefined();
    await ask("backfill", "p-load", ...range(1, 2), "--downstream", "--yes");
    expect(await outcomes("p-bill", 1)).toEqual(["Succeeded"]);

    await failing("p-load", true);
    await ask("backfill", "p-load", ...range(1, 1), "--downstream", "--yes");
    expect(await outcomes("p-bill", 2)).toEqual(["Succeeded", "Missed"]);
    await failing("p-load", false);
    await ask("retry", "p-load", "--run", "2024-01-01T01:00:00Z", "--downstream", "--unfinished");
    expect(await outcomes("p-bill", 3)).toEqual(["Succeeded", "Missed", "Succeeded"]);
    expect(await outcomes("p-clean", 4)).toEqual(["Succeeded", "Succeeded", "Missed", "Succeeded"]);
  });
});

describeInAll("repairs of a pipeline, and times in a zone", () => {
  it.each([
    ["w", "at once"],
    ["x", "after that run"],
    ["y", "from a repeated command"],
    ["z", "from a repair that has failed"],
  ])(
    "%s: a follower that waits for a repair runs once if its request comes %s",
    async (x, when) => {
      const [load, bill, mail] = [`${x}-load`, `${x}-bill`, `${x}-mail`];
      await create({
        [load]: { ...QUEUE, pauseAfterFailures: 1, schedule: "* * * * * *" },
        [bill]: { ...QUEUE, ...after(load) },
        [mail]: { ...QUEUE, ...after(bill) },
      });
      const runsOf = async (
        name: string,
        ...flags: string[]
      ): Promise<{ scheduled: string; outcome: string }[]> =>
        JSON.parse((await site.command("history", name, "-o", "json", ...flags)).out);
      // From here on the followers have each run of the load. One that the load had missed would hold up their queues.
      await outcomes(mail, 1);
      await failing(load, true);
      const [failed] = await until(
        "a run has failed",
        () => runsOf(load, "--outcome=Failed"),
        ({ length }) => length > 0,
      );
      const time = failed!.scheduled;
      const only = ["--from", time, "--to", time];
      await patch(load, { suspend: true });
      if (x === "z") {
        const first = await site.command("retry", load, "--run", time, "--downstream");
        expect(first).toMatchObject({ code: 0 });
        await until("the repair has failed, and its request waits", async () => {
          const waits = (await site.get(bill)).status?.waiting?.some(({ request }) => request);
          return waits && (await runsOf(load, "--outcome=Failed", ...only)).length === 2;
        });
      }
      await failing(load, false);
      const { token } = (await site.get(bill)).status!;

      const repair = async (...flags: string[]) =>
        expect(
          await site.command("backfill", load, ...only, "--id=a", ...flags, "--yes"),
        ).toMatchObject({
          code: 0,
        });
      await repair(...(when === "at once" || x === "z" ? ["--downstream"] : []));
      await until("the last job has run", async () => (await runsOf(mail, ...only)).length);
      if (when === "from a repeated command" || x === "z") await repair("--downstream");
      if (when === "after that run") {
        const request = {
          id: "a",
          from: time,
          to: time,
          token,
          upstream: [{ name: load, token: 0 }],
        };
        await setBackfill(bill, JSON.stringify(request));
      }
      for (const name of [bill, mail]) {
        await until(`${name} is done with its request`, async () => {
          const { object, ledger } = await readSeen(site.client, {
            namespace: site.namespace,
            name,
          });
          return (
            ledger?.runs.length === 0 &&
            !requestsIn(ledger).some(isOpenRequest) &&
            (!object.metadata.annotations?.["lockedcron.io/backfill"] || ledger.lastBackfill)
          );
        });
        expect(await runsOf(name, ...only)).toMatchObject([{ outcome: "Succeeded" }]);
      }
      // They would miss a run each second, and keep the replica of the later tests busy.
      for (const name of [mail, bill, load])
        await site.client.delete(resources.lockedCronJobs, { namespace: site.namespace, name });
    },
  );

  it("a job that cannot do its part keeps --downstream from asking any", async () => {
    await create({
      "r-load": { ...PAST, schedule: "@daily" },
      "r-bill": { ...PAST, schedule: "* * * * *", ...after("r-load") },
    });
    expect(
      await site.command("backfill", "r-load", ...range(0, 0), "--downstream", "--yes"),
    ).toMatchObject({
      code: 1,
      error: expect.stringContaining("r-bill: it has more than 1000 runs"),
    });
    expect((await site.get("r-load")).metadata.annotations).toBeUndefined();
  });

  it("@at without an offset is in the zone of the job", async () => {
    await create({ local: { ...QUEUE, schedule: "@at 2099-01-04 06:00", timeZone: "Asia/Tokyo" } });
    expect((await site.get("local")).status?.nextScheduleTime).toBe("2099-01-03T21:00:00Z");
  });
});

describeOnCluster("admission", () => {
  it.each([
    [{ schedule: "@every 24h" }, "needs a schedule with cron fields"],
    [after("moved"), "needs a schedule with cron fields"],
    [{ schedule: "@monthly", fleet: {} }, "cannot be set together with fleet"],
    [
      { schedules: [{ schedule: "@monthly", timeZone: "Asia/Tokyo" }] },
      "counts days in one time zone",
    ],
  ])("the CRD refuses businessDays with %j", async (spec, text) => {
    await expect(
      site.create(locked("wrong", { ...QUEUE, ...spec, businessDays: {} })),
    ).rejects.toThrow(`spec.businessDays: Forbidden: ${text}`);
  });
});

describeInAll("with cancellations, edits, many runs and an older release", () => {
  itOnCluster(
    "a run that is deleted with its job is recorded in the new job, and in the one after it",
    async () => {
      const load = { "d-load": { ...QUEUE, ...LASTING, schedule: "@manual" } };
      await create({ ...load, "d-bill": { ...QUEUE, ...after("d-load", { waitSeconds: 0 }) } });
      await ask("trigger", "d-load");
      await until("it runs", async () => (await site.get("d-load")).status?.active?.length);
      await site.real.kubectl("delete lcj d-load");
      await until(
        "its Job and its ledger are gone",
        async () => !(await site.real.kubectl("get jobs,ledgers -o name")).includes("/d-load"),
      );
      await create(load);
      expect(await outcomes("d-load", 1)).toEqual(["Stopped"]);
      expect(await outcomes("d-bill", 1)).toEqual(["Missed"]);
    },
  );

  it("a follower records each time of a backfill that is cancelled before it", async () => {
    await create({
      "c-load": { ...PAST, ...LASTING, schedule: "@hourly" },
      "c-bill": { ...QUEUE, ...after("c-load") },
    });
    await ask("backfill", "c-load", ...range(1, 4), "--downstream", "--id=once", "--yes");
    await until("a run is active", async () => (await site.get("c-load")).status?.active?.[0]?.uid);
    await ask("cancel", "c-load");
    expect(await outcomes("c-bill", 1)).toEqual(["Missed"]);
    expect(JSON.parse(await ask("history", "c-bill", "-o", "json"))).toMatchObject([
      { count: 4, reason: "BackfillCancelled" },
    ]);
    expect(
      (await site.command("backfill", "c-load", ...range(1, 4), "--downstream", "--id=once")).error,
    ).toMatch(/has ended as Cancelled.*3 runs from .* did not start\n/s);
  });

  it("after an edit, a pipeline can retry a time of the old schedule, and backfill those of the new one", async () => {
    const kept = { successfulJobsHistoryLimit: 10 };
    await create({
      "e-load": { ...PAST, ...kept, schedule: "0 */2 * * *" },
      "e-bill": { ...QUEUE, ...kept, ...after("e-load") },
    });
    await failing("e-load", true);
    await ask("backfill", "e-load", ...range(4, 4), "--yes");
    await outcomes("e-load", 1);
    await failing("e-load", false);
    await patch("e-load", { schedule: "0 */3 * * *" });
    await ask("retry", "e-load", "--downstream");
    await outcomes("e-bill", 1);
    await ask("backfill", "e-load", ...range(3, 6), "--downstream", "--yes");
    expect(await outcomes("e-bill", 3)).toEqual(Array(3).fill("Succeeded"));
    const hours = (await variablesOf("e-bill")).map((one) =>
      [one.PREVIOUS_TIME!, one.SCHEDULED_TIME!].map((time) => new Date(time).getUTCHours()),
    );
    expect(hours).toEqual([
      [2, 4],
      [0, 3],
      [3, 6],
    ]);
  });

  it("a pipeline with @every repeats only the times that it has had", async () => {
    await create({
      "i-load": { ...PAST, schedule: "@every 2h" },
      "i-bill": { ...QUEUE, ...after("i-load") },
    });
    await ask("backfill", "i-load", ...range(3, 5), "--downstream", "--yes");
    await outcomes("i-bill", 2);
    expect((await variablesOf("i-bill")).map((one) => Date.parse(one.SCHEDULED_TIME!))).toEqual(
      [3, 5].map((n) => Date.parse(hour(n))),
    );
    expect(
      (await site.command("backfill", "i-load", ...range(2, 6), "--downstream", "--yes")).error,
    ).toContain(`--from ${hour(3)}`);
  });

  itOnCluster(
    "a month waits for each of its 744 hours, and a new replica finds them in the History",
    async () => {
      const own = await openSite("billing-month");
      const backfill = async (from: number, to: number) =>
        expect(
          await own.command("backfill", "hours", ...range(from, to), "--downstream", "--yes"),
        ).toMatchObject({ code: 0 });
      try {
        const first = await own.replica("a");
        await create(
          {
            hours: { ...PAST, schedule: "@hourly", maxActiveRuns: 8 },
            month: { ...PAST, schedule: "@monthly", ...after("hours", { require: "All" }) },
          },
          own,
        );
        await backfill(1, 743);
        for (const count of [250, 500, 743]) await outcomes("hours", count, own);
        expect(await outcomes("month", 1, own)).toEqual(["Missed"]);
        await first.stop();
        await own.replica("b");
        await backfill(744, 744);
        expect(await outcomes("month", 2, own)).toEqual(["Missed", "Succeeded"]);
      } finally {
        await own.close();
      }
    },
  );
});
