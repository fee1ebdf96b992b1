/** What tells of a job that is deleted with a deadline or with open runs. */
import { describe, expect, it } from "vitest";
import { MOVED_BACK_ANNOTATION, RECEIVER_LABEL, SEVERITY_LABEL } from "../../../src/api/names.ts";
import { deletedJobsText } from "../../../src/telemetry/job-metrics.ts";
import { withJobs, type World } from "./world.ts";

const [MINUTE, HOUR] = [60, 3600];
const DAILY = { schedule: "5 12 * * *" };
const DEADLINE = { ...DAILY, successDeadlineSeconds: 3600 };
const CHECK = "history -l app=bill --periods --check";

const remove = (w: World, name: string, how = {}) =>
  w.api.delete("lockedcronjobs", w.keyOf(name), how);
const hasHistory = (w: World, name: string): boolean =>
  w.api.find("histories", w.keyOf(name)) !== undefined;

function create(w: World, name: string, spec: object, annotations = {}): void {
  w.create(name, spec, annotations);
  w.api.patch("lockedcronjobs", w.keyOf(name), { metadata: { labels: { app: "bill" } } });
}

/** The jobs that alert. `list --problems` has to name the same ones. */
async function alerting(w: World): Promise<string[]> {
  const names = w.replicas.deletedJobsOf(0).map(({ name }) => name);
  const listed = (await w.ask("list --problems")).match(/^\S+(?= .* Deleted$)/gm) ?? [];
  expect(listed.toSorted()).toEqual(names.toSorted());
  return names.toSorted();
}

/** The run of 12:05 is over, and has failed for the job `bill`. */
const afterTheRun = (specs: Record<string, object>, play: (w: World) => Promise<unknown>) =>
  withJobs(
    {},
    async (w) => {
      w.stage.answersAccessReviews = true;
      w.pods("bill", { fails: true });
      w.pods("slow", { seconds: HOUR });
      for (const [name, spec] of Object.entries(specs)) create(w, name, spec);
      await w.until("12:06:00");
      await play(w);
    },
    { stepMs: 10_000, mostTimers: 10_000_000 },
  );

it("alerts for a day, also across a restart, and only open runs keep the History", () =>
  afterTheRun({ bill: DAILY, fine: DAILY, timed: DEADLINE }, async (w) => {
    const labels = { [SEVERITY_LABEL]: "critical", [RECEIVER_LABEL]: "billing" };
    w.api.patch("lockedcronjobs", w.keyOf("bill"), { metadata: { labels } });
    for (const name of ["bill", "fine", "timed"]) remove(w, name);
    await w.wait(9 * MINUTE);
    expect(await alerting(w)).toEqual([]);
    await w.withoutOperator(() => undefined);
    await w.wait(2 * MINUTE);
    expect(await alerting(w)).toEqual(["bill", "timed"]);
    expect(deletedJobsText(w.replicas.deletedJobsOf(0), 10)).toContain(
      'lockedcron_job_alert_deleted_timestamp_seconds{job_namespace="team",lockedcronjob="bill",severity="critical",receiver="billing"} 17999289',
    );
    await w.wait(23.9 * HOUR);
    expect(await alerting(w)).toEqual(["bill", "timed"]);
    await w.wait(0.1 * HOUR);
    expect(await alerting(w)).toEqual([]);
    await w.wait(2.2 * HOUR);
    expect([hasHistory(w, "bill"), hasHistory(w, "timed")]).toEqual([true, false]);
    expect((await w.run(CHECK)).code).toBe(1);
  }));

it("fails the proof of the selection in the range of its open runs, until its History is deleted", () =>
  afterTheRun({ bill: DAILY, fine: DAILY }, async (w) => {
    remove(w, "bill");
    await w.wait(11 * MINUTE);
    expect(await w.run(CHECK)).toMatchObject({
      code: 1,
      out: expect.stringMatching(
        /bill: It was deleted with 1 open run.*12:05:00Z .* Failed.*1 of 2/s,
      ),
    });
    expect((await w.run("history -A --periods --check")).code).toBe(1);
    expect((await w.run(`${CHECK} --from 2027-01-14T12:06`)).out).toMatch(/^team\/fine.*of 1 job/s);
    expect((await w.run("history -l app=other --periods --check")).error).toContain(
      "No LockedCronJobs found",
    );
    expect(await w.run("list --problems -l app=other")).toMatchObject({ out: "" });
    expect(await w.run("list --problems -o name")).toMatchObject({
      out: "",
      error: expect.stringContaining("kubectl delete histories.lockedcron.io bill -n team"),
    });
    w.api.delete("histories", w.keyOf("bill"));
    await w.wait(70);
    expect(await alerting(w)).toEqual([]);
    expect(await w.ask(CHECK)).toContain("passes for 1 of 1");
  }));

it("the days of the proof stay in the job's zone", () =>
  afterTheRun({ bill: { schedule: "5 1 * * *", timeZone: "Pacific/Auckland" } }, async (w) => {
    remove(w, "bill");
    await w.wait();
    expect((await w.run(`${CHECK} --from 2027-01-15 --to 2027-01-15`)).out).toContain("1 open run");
    expect((await w.run(`${CHECK} --to 2027-01-14`)).out).toBe("");
  }));

it.each(["Background", "Foreground"])(
  "a needed run that a deletion in the %s ends is open",
  (propagationPolicy) =>
    afterTheRun({ slow: DAILY }, async (w) => {
      remove(w, "slow", { propagationPolicy });
      await w.wait(11 * MINUTE);
      expect(await alerting(w)).toEqual(["slow"]);
      expect((await w.run(CHECK)).out).toMatch(/slow: It was deleted with 1 open run.*12:05:00Z/s);
    }),
);

it("a deletion during an outage fails the proof at once, and alerts when the operator is back", () =>
  afterTheRun({ bill: DAILY, timed: DEADLINE }, async (w) => {
    await w.withoutOperator(async () => {
      remove(w, "bill");
      remove(w, "timed");
      w.replicas.wipeRedis();
      await w.wait(25 * HOUR);
      expect((await w.run(CHECK)).out).toContain("bill: It was deleted with 1 open run");
    });
    await w.wait(11 * MINUTE);
    expect(await alerting(w)).toEqual(["bill", "timed"]);
  }));

it("a job that is created again ends the alert, and has the open run", () =>
  afterTheRun({ bill: DAILY }, async (w) => {
    remove(w, "bill");
    await w.wait(11 * MINUTE);
    w.create("bill", DAILY);
    await w.wait(5);
    expect(await alerting(w)).toEqual([]);
    expect(w.get("bill").status?.openTimes?.count).toBe(1);
    remove(w, "bill");
    await w.wait(9 * MINUTE);
    expect(await alerting(w)).toEqual([]);
    await w.wait(2 * MINUTE);
    expect(await alerting(w)).toEqual(["bill"]);
  }));

it("a one-time job with a deadline alerts only if it has not succeeded", () => {
  const once = { ...DEADLINE, schedule: "@at 2027-01-14T12:05:00Z", concurrencyPolicy: "Forbid" };
  return afterTheRun({ bill: once, fine: once }, async (w) => {
    for (const name of ["bill", "fine"]) remove(w, name);
    await w.wait(11 * MINUTE);
    expect(await alerting(w)).toEqual(["bill"]);
  });
});

it("a job with too many labels to keep belongs to each selection", () =>
  afterTheRun({ bill: DAILY }, async (w) => {
    const many = Array.from({ length: 40 }, (_, i) => [`label-${i}`, "x".repeat(60)]);
    const labels = Object.fromEntries(many);
    w.api.patch("lockedcronjobs", w.keyOf("bill"), { metadata: { labels } });
    remove(w, "bill");
    await w.wait();
    expect((await w.run(CHECK)).out).toContain("1 open run");
  }));

describe("nobody is woken by", () => {
  const formerly = { "lockedcron.io/formerly": "bill" };

  it.each([0, 0.3, 5])("a deploy that creates the job again after %d s", (seconds) =>
    afterTheRun({ slow: DAILY, timed: DEADLINE }, async (w) => {
      for (const name of ["slow", "timed"]) remove(w, name);
      await w.wait(seconds);
      create(w, "slow", DAILY);
      create(w, "timed", DAILY);
      await w.wait(11 * MINUTE);
      expect(await alerting(w)).toEqual([]);
      await w.withoutOperator(() => remove(w, "timed"));
      await w.wait(11 * MINUTE);
      expect(await alerting(w)).toEqual([]);
    }),
  );

  it.each([false, true])("a rename and its rollback (during an outage: %s)", (isDown) =>
    afterTheRun({ bill: DEADLINE }, async (w) => {
      async function rename(from: string, to: string, annotations = {}): Promise<void> {
        const deploy = () => (create(w, to, DEADLINE, annotations), remove(w, from));
        await (isDown ? w.withoutOperator(deploy) : deploy());
        await w.wait(11 * MINUTE);
        expect(await alerting(w)).toEqual([]);
        expect((await w.run(CHECK)).out).toMatch(new RegExp(`^team/${to}: .*0 of 1 job`, "s"));
      }
      await rename("bill", "invoice", formerly);
      await rename("invoice", "bill");
    }),
  );

  it("a rename whose new job comes late", () =>
    afterTheRun({ bill: DAILY }, async (w) => {
      remove(w, "bill");
      await w.wait(11 * MINUTE);
      create(w, "invoice", DAILY, formerly);
      await w.wait(10);
      expect(await alerting(w)).toEqual([]);
    }));

  it("a retired job, though its open run still fails the proof", () => {
    const retired = { ...DEADLINE, notAfter: "2027-01-14T12:05:00Z" };
    return afterTheRun({ bill: retired, timed: retired }, async (w) => {
      for (const name of ["bill", "timed"]) remove(w, name);
      await w.wait(11 * MINUTE);
      expect(await alerting(w)).toEqual([]);
      expect((await w.run(CHECK)).out).toMatch(/^team\/bill: It was deleted.*0 of 1 job/s);
    });
  });

  it.each([{ [MOVED_BACK_ANNOTATION]: "true" }, { "lockedcron.io/done-until": "back" }])(
    "the way back, with %o",
    (mark) =>
      afterTheRun({ timed: DEADLINE }, async (w) => {
        w.annotate("timed", mark);
        remove(w, "timed");
        await w.wait(11 * MINUTE);
        expect(await alerting(w)).toEqual([]);
      }),
  );

  it("a failed run that is not needed", () =>
    afterTheRun({ bill: { ...DAILY, concurrencyPolicy: "Forbid" } }, async (w) => {
      remove(w, "bill");
      await w.wait(11 * MINUTE);
      expect(await alerting(w)).toEqual([]);
    }));

  it("an open run that a person has skipped", () =>
    afterTheRun({ bill: DAILY }, async (w) => {
      await w.ask("skip bill --run 2027-01-14T12:05 --yes");
      await w.wait();
      await w.withoutOperator(() => remove(w, "bill"));
      await w.wait(11 * MINUTE);
      expect(await alerting(w)).toEqual([]);
    }));

  it("a namespace that is deleted with its Histories", () =>
    afterTheRun({ bill: DEADLINE }, async (w) => {
      remove(w, "bill");
      await w.wait(2);
      w.api.delete("histories", w.keyOf("bill"));
      await w.wait(11 * MINUTE);
      expect([await alerting(w), hasHistory(w, "bill")]).toEqual([[], false]);
    }));
});

it("one of three replicas reports it, and another one after its death", () =>
  afterTheRun({ bill: DAILY }, async (w) => {
    for (const slot of [1, 2]) w.replicas.start(slot);
    await w.wait();
    remove(w, "bill");
    await w.wait(11 * MINUTE);
    const reporting = (slots: number[]) =>
      slots.filter((slot) => w.replicas.deletedJobsOf(slot).length > 0);
    const [first, ...others] = reporting([0, 1, 2]);
    expect([first, others]).toEqual([expect.any(Number), []]);
    w.replicas.crash({ do: "kill", at: 0, slot: first!, podGoes: true });
    await w.wait(MINUTE);
    expect(reporting([0, 1, 2].filter((slot) => slot !== first))).toHaveLength(1);
  }));

it("a healthy run of a job with a deadline costs no request for its History", () =>
  afterTheRun({ timed: { ...DEADLINE, schedule: "5,10,15 12 * * *" } }, async (w) => {
    const writes = () => w.stage.requests.get("update histories");
    const before = writes();
    await w.until("12:16:00");
    expect([w.times("timed").length, writes()]).toEqual([3, before]);
  }));
