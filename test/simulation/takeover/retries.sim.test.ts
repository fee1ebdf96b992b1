/** A CronJob keeps its retries when `migrate` or the label moves it, and when it goes back. */
import { describe, expect, it } from "vitest";
import { TAKEOVER_LABEL } from "../../../src/api/names.ts";
import { conditionOf } from "../../../src/domain/objects/conditions.ts";
import { markOf } from "../../../src/domain/objects/move-mark.ts";
import { withSite, type Site } from "./site.ts";

const RETRY = { limit: 6, delaySeconds: 10 };
const LINE = "retry: { limit: 6, delaySeconds: 10 }";
const WAYS = ["copy", "reference"];

function templateOf(job: object = {}, args: string[] = [], restartPolicy = "Never"): object {
  const containers = [{ name: "main", image: "bill", args }];
  return { spec: { ...job, template: { spec: { restartPolicy, containers } } } };
}

const PLAIN = templateOf();
const DATED = templateOf({}, ["$(LOCKEDCRON_SCHEDULED_DATE)"]);
const ONCE = templateOf({ backoffLimit: 0 });
/** Its first run is that of 12:05. */
const HOURLY = { schedule: "5 * * * *", jobTemplate: PLAIN };

/** The last cell of the only row. */
const changeOf = async (s: Site, flags: string): Promise<string | undefined> =>
  (await s.ask(`migrate --all --dry-run ${flags}`)).split("\n")[1]?.split(/ {3,}/).at(-1);

describe.each(WAYS)("a move by %s", (way) => {
  it("repeats a run that fails six times, as Kubernetes did", () =>
    withSite(async (s) => {
      s.pods("bill", { fails: true });
      s.deploy(HOURLY);
      await s.ask(`migrate bill --by ${way}`);
      await s.until("12:30:00");
      expect(s.times("bill")).toEqual(Array(7).fill("12:05"));
      expect(conditionOf(s.get("bill"), "FieldsConflict")).toBeUndefined();
    }));

  it.each([
    {
      what: "no limit",
      jobTemplate: PLAIN,
      retry: RETRY,
      note: `it gets ${LINE}`,
      cell: `; writes ${LINE}`,
    },
    {
      what: "several pods",
      jobTemplate: templateOf({ completions: 3, completionMode: "Indexed" }),
      retry: RETRY,
      note: "write backoffLimitPerIndex: 6 into the Job template",
      cell: `; writes ${LINE}, but loses the retries of single pods`,
    },
    {
      what: "its date",
      jobTemplate: DATED,
      retry: undefined,
      note: "it loses Kubernetes' six retries, and gets no spec.retry",
      cell: "; loses Kubernetes' six retries, because it names its date or period",
    },
  ])("of a template with $what does what both dry runs say", ({ jobTemplate, retry, note, cell }) =>
    withSite(async (s) => {
      s.deploy({ ...HOURLY, jobTemplate });
      expect(await s.ask(`migrate bill --by ${way} --dry-run`)).toContain(note);
      expect((await changeOf(s, `--by ${way}`))?.replace(/^[^;]*/, "")).toBe(cell);
      const printed = await s.run(`migrate bill --by ${way} --dry-run -o yaml`);
      expect(printed.out.includes("  retry:\n    limit: 6\n")).toBe(retry !== undefined);
      expect(printed.error.includes(note)).toBe(jobTemplate !== PLAIN);
      expect(await s.ask(`migrate --all --by ${way}`)).toContain(note);
      expect(s.get("bill").spec.retry).toEqual(retry);
    }),
  );

  it.each([
    ["backoffLimit: 0", ONCE],
    ["OnFailure", templateOf({}, [], "OnFailure")],
  ])("of a template with %s has no word on retries", (_, jobTemplate) =>
    withSite(async (s) => {
      s.deploy({ ...HOURLY, jobTemplate });
      expect(await changeOf(s, `--by ${way}`)).not.toMatch(/retr/);
      expect(await s.ask(`migrate bill --by ${way}`)).not.toMatch(/retr/);
      expect(s.get("bill").spec.retry).toBeUndefined();
    }),
  );

  it("can be repeated, and its way back names no loss", () =>
    withSite(async (s) => {
      s.deploy(HOURLY);
      await s.ask(`migrate bill --by ${way}`);
      expect(await s.ask(`migrate bill --by ${way}`)).toBe("bill has been moved already.\n");
      expect(await changeOf(s, "--back")).not.toContain("loses");
    }));

  it.each([
    ["has other values", PLAIN, { limit: 7 }],
    ["is beside backoffLimit: 0", ONCE, RETRY],
  ])("names a retry that %s as a loss of the way back", (_, jobTemplate, retry) =>
    withSite(async (s) => {
      s.deploy({ ...HOURLY, jobTemplate });
      await s.ask(`migrate bill --by ${way}`);
      s.edit("bill", { retry });
      expect(await changeOf(s, "--back")).toMatch(/; loses spec\.retry$/);
    }),
  );

  it("names an automatic retry that waits, which the way back does not start", () =>
    withSite(async (s) => {
      s.pods("bill", { fails: true });
      s.deploy(HOURLY);
      await s.ask(`migrate bill --by ${way}`);
      await s.until("12:08:00");
      expect(await changeOf(s, "--back")).toMatch(/; loses an automatic retry that waits$/);
    }));
});

// The way back of a copy needs server-side apply: see test/crd/migrate-many.test.ts.
it("a takeover goes back without --yes, and leaves the CronJob as it was", () =>
  withSite(async (s) => {
    s.deploy(HOURLY);
    await s.ask("migrate bill --by reference");
    expect(await s.ask("migrate bill --back")).not.toMatch(/retr/);
    await s.until("12:06:00");
    expect([s.cronJob().spec.jobTemplate, s.runs]).toEqual([PLAIN, ["12:05 cronjob"]]);
  }));

describe("a LockedCronJob that exists", () => {
  it("gets no retry when a copy that was begun without one is finished, and that is said", () =>
    withSite(async (s) => {
      s.deploy({ ...HOURLY, suspend: true });
      s.create("bill", { ...HOURLY, concurrencyPolicy: "Allow", suspend: true }, markOf("over"));
      expect(await s.ask("migrate bill")).toContain(`add ${LINE} to the spec`);
      await s.until("12:06:00");
      expect([s.get("bill").spec.retry, s.runs]).toEqual([undefined, ["12:05 operator"]]);
    }));

  it("gets none when a takeover is repeated", () =>
    withSite(async (s) => {
      s.deploy(HOURLY);
      await s.withoutOperator(async () => {
        s.refer();
        expect(await changeOf(s, "--by reference")).toBe(
          "wait for the operator; loses Kubernetes' six retries",
        );
      });
      await s.ask("migrate bill --by reference");
      expect(await s.ask("migrate bill --by reference")).toBe("bill has been moved already.\n");
      expect(s.get("bill").spec.retry).toBeUndefined();
    }));

  it("keeps its retry beside a template that has got a limit, and that is said", () =>
    withSite(async (s) => {
      s.deploy({ ...HOURLY, jobTemplate: ONCE });
      s.create("bill", { ...HOURLY, retry: RETRY, suspend: true });
      expect(await s.ask("migrate bill")).toContain("Remove spec.retry unless you want it");
      expect(s.get("bill").spec.retry).toEqual(RETRY);
    }));
});

it("fallback starts a run during an outage beside the retry, which then repeats no older run", () =>
  withSite(async (s) => {
    s.pods("bill", { fails: true });
    s.deploy({ jobTemplate: PLAIN });
    await s.ask("migrate bill --by reference");
    s.edit("bill", { cronJobRef: { fallback: true } });
    await s.until("12:01:05");
    s.pods("bill", { fails: false });
    await s.withoutOperator(() => s.until("12:02:35"));
    await s.until("12:03:30");
    expect(s.runs).toEqual(["12:01 operator", "12:02 cronjob", "12:03 operator"]);
  }));

it("a retry on a CronJob with OnFailure is no conflict", () =>
  withSite(async (s) => {
    s.deploy({ ...HOURLY, jobTemplate: templateOf({}, [], "OnFailure") });
    s.refer({ retry: RETRY });
    await s.wait();
    expect(s.says("CronJobTaken")?.status).toBe("True");
    expect(conditionOf(s.get("bill"), "FieldsConflict")).toBeUndefined();
  }));

// The retry that the label removes again needs field managers: see test/takeover/label.ts.
describe("the label", () => {
  /** Its CronJob is deployed, and taken over. */
  async function label(s: Site, jobTemplate: object): Promise<void> {
    const { release } = s.replicas;
    const { createController } = release;
    release.createController = (options) => createController({ ...options, takeoverByLabel: true });
    await s.withoutOperator(() => s.deploy({ ...HOURLY, jobTemplate }));
    setLabel(s, "true");
    await s.wait();
  }

  const setLabel = (s: Site, value: string): unknown =>
    s.api.patch("cronjobs", s.keyOf("bill"), { metadata: { labels: { [TAKEOVER_LABEL]: value } } });

  it.each([
    ["no limit", PLAIN, 7],
    ["more text than a replica keeps", templateOf({}, ["x".repeat(20_000)]), 7],
    ["backoffLimit: 0", ONCE, 1],
    ["its date", DATED, 1],
  ])("gives a failing run of a template with %s its Jobs", (_, jobTemplate, jobs) =>
    withSite(async (s) => {
      s.pods("bill", { fails: true });
      await label(s, jobTemplate);
      await s.until("12:30:00");
      expect(s.times("bill")).toHaveLength(jobs);
    }),
  );

  it("adds no retry to a reference that it has made", () =>
    withSite(async (s) => {
      await label(s, ONCE);
      s.editCronJob({ jobTemplate: { spec: { backoffLimit: null } } });
      await s.wait();
      expect(s.get("bill").spec).toEqual({ cronJobRef: { name: "bill" } });
    }));

  it("gives the CronJob back as it was", () =>
    withSite(async (s) => {
      await label(s, PLAIN);
      setLabel(s, "false");
      await s.until("12:06:00");
      expect([s.get("bill"), s.runs]).toEqual([undefined, ["12:05 cronjob"]]);
      expect(s.cronJob().spec.jobTemplate).toEqual(PLAIN);
    }));
});
