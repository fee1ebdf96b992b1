/** Jobs that work together. A Job stays active here, unless it needs no pod. */
import { describe, expect, it } from "vitest";
import { resources } from "../../src/kube/kinds.ts";
import { call } from "../../tools/lab/call.ts";
import { until } from "../../tools/until.ts";
import { describeInAll, itInAll } from "../harness/long.ts";
import { cronJob, LASTING, locked, reference, SUCCEEDING, templateOf } from "../takeover/site.ts";
import { describeOnCluster, itOnCluster, siteIn, type AnySite } from "./site.ts";
import { NEVER } from "../../tools/lab/lab.ts";

const site = siteIn("coordination");

const FAILING = { jobTemplate: templateOf("app:1", { activeDeadlineSeconds: 1 }) };
const MANUAL = { schedule: "@manual" };
const after = (...names: string[]) => ({ after: names.map((name) => ({ name })) });
const slots = (name: string, count: number) => ({ lock: { semaphores: [{ name, slots: count }] } });
const at = (ms: number) => `@at ${new Date(Date.now() + ms).toISOString().replace(/\.\d+/, "")}`;
const patch = (name: string, spec: object, on: AnySite = site) =>
  on.client.patch(
    resources.lockedCronJobs,
    { namespace: on.namespace, name },
    { type: "merge", body: { spec } },
  );
const jobs = (name: string, count: number, on: AnySite = site) =>
  until(
    `${name} has ${count} Jobs`,
    () => on.jobsOf(name),
    ({ length }) => length >= count,
  );
const waits = (name: string, reason: string) =>
  until(`${name} waits for ${reason}`, async () =>
    (await site.get(name)).status?.waiting?.find((one) => one.reason === reason),
  );
const outcomes = async (name: string): Promise<string[]> =>
  JSON.parse((await site.command("history", name, "-o", "json")).out).map(
    ({ outcome }: { outcome: string }) => outcome,
  );

describe.concurrent("jobs that work together", () => {
  itInAll(
    "a follower names the job that has failed, and starts when a try has repaired it",
    async () => {
      const retry = { limit: 100, delaySeconds: 1, maxDelaySeconds: 1 };
      await site.create(
        locked("import", { ...MANUAL, ...FAILING }),
        locked("report", { ...after("import"), ...SUCCEEDING }),
      );
      await site.says("report", "Ready", "OnRequest");
      await site.command("trigger", "import");
      expect(await waits("report", "UpstreamFailed")).toMatchObject({ on: { name: "import" } });
      expect(site.jobsOf("report")).toEqual([]);

      await patch("import", { retry });
      await site.command("trigger", "import");
      await jobs("import", 3);
      const jobTemplate = { spec: { activeDeadlineSeconds: null, completions: 0 } };
      await patch("import", { jobTemplate });
      await until("the report has run", async () =>
        (await outcomes("report")).includes("Succeeded"),
      );
      expect(site.jobsOf("report")).toHaveLength(1);
    },
  );

  itOnCluster(
    "slots are given in the order of the claims, and the commands say who is next",
    async () => {
      const names = ["one", "two", "three", "four"];
      await site.create(
        ...names.map((name) => locked(name, { ...MANUAL, ...slots("db", 2), ...LASTING })),
      );
      for (const name of names) {
        await site.command("trigger", name);
        await (names.indexOf(name) < 2 ? jobs(name, 1) : waits(name, "MutexBusy"));
      }
      const { out } = await call(
        ["locks", `--kubeconfig=${site.real.kubeconfig}`, `--watch-namespaces=${site.namespace}`],
        "",
        Date.now,
      );
      expect(out).toMatch(/db +holds slot \d +(one|two)-[^]*next +three-[^]*place 2 +four-/);
      expect((await site.command("status", "four")).out).toMatch(/Slots[^]*next .*three-/);
      await site.command("stop", "one");
      await jobs("three", 1);
      expect(site.jobsOf("four")).toEqual([]);
    },
  );

  itInAll("a cycle, an unknown name and a disagreement on slots show in conditions", async () => {
    await site.create(
      locked("hen", { ...after("egg"), ...SUCCEEDING }),
      locked("egg", { ...after("hen"), ...SUCCEEDING }),
      locked("orphan", { ...after("nobody"), ...SUCCEEDING }),
      locked("few", { ...MANUAL, ...slots("pool", 1), ...SUCCEEDING }),
      locked("many", { ...MANUAL, ...slots("pool", 9), ...SUCCEEDING }),
    );
    expect(await site.says("hen", "Ready", "UpstreamCycle")).toMatch(/hen.*egg.*hen/);
    expect(await site.says("orphan", "Ready", "UpstreamNotFound")).toContain("nobody");
    expect(await site.says("many", "SemaphoresInSync", "SlotsDiffer")).toMatch(/few.*many/);
    await site.create(locked("nobody", { ...MANUAL, ...SUCCEEDING }));
    await site.says("orphan", "Ready", "OnRequest");
  });
});

describeOnCluster("admission", () => {
  it.each([
    ["after", after("import")],
    ["retry", { retry: { limit: 1 } }],
    ["lock.semaphores", slots("db", 1)],
  ])("the CRD refuses %s in a fleet", async (field, spec) => {
    const object = locked("far", { schedule: NEVER, fleet: {}, ...spec, ...SUCCEEDING });
    await expect(site.create(object)).rejects.toThrow(
      `spec.${field}: Forbidden: cannot be set together with fleet`,
    );
  });
});

describeInAll("with other features", () => {
  itOnCluster("@at runs once, also when it is applied or created again", async () => {
    const object = locked("once", { schedule: at(4_000), ...SUCCEEDING });
    await site.real.kubectl("apply -f -", object);
    await until("it has run", async () => (await outcomes("once")).includes("Succeeded"));
    await site.real.kubectl("apply -f -", {
      ...object,
      spec: { ...object.spec, failedJobsHistoryLimit: 3 },
    });
    await site.real.kubectl("delete lcj once --cascade=foreground");
    await site.real.kubectl("apply -f -", object);
    await site.says("once", "Ready", "RunsOnce");
    // A later run shows that the operator has passed the old time.
    await site.command("trigger", "once", "--wait");
    expect(site.jobsOf("once")).toHaveLength(2);
  });

  it("a trigger that has failed holds no later time back, because it cannot be repaired", async () => {
    await site.create(
      locked("asked", { ...MANUAL, ...FAILING }),
      locked("each", { ...after("asked"), concurrencyPolicy: "Queue", ...SUCCEEDING }),
    );
    await site.command("trigger", "asked");
    expect((await waits("each", "UpstreamFailed")).message).not.toContain("A retry");
    await patch("asked", {
      jobTemplate: { spec: { activeDeadlineSeconds: null, completions: 0 } },
    });
    await site.command("trigger", "asked");
    await until("it has run", async () => (await outcomes("each")).includes("Succeeded"));
    expect((await outcomes("each")).toSorted()).toEqual(["Missed", "Succeeded"]);
  });

  it.each([
    ["same", { after: null, schedule: "*/2 * * * * *" }, "Succeeded"],
    ["other", { after: null, schedule: NEVER }, "Missed"],
    ["twin", after("good-twin"), "Succeeded"],
    ["new", after("missing"), "Missed"],
  ])("an edit of a follower starts or records the time that waits: %s", async (name, edit, end) => {
    const schedule = "*/2 * * * * *";
    await site.create(
      locked(`good-${name}`, { schedule, suspend: name !== "twin", ...SUCCEEDING }),
    );
    await site.create(
      locked(`bad-${name}`, { schedule, concurrencyPolicy: "Allow", ...FAILING }),
      locked(name, { ...after(`bad-${name}`), concurrencyPolicy: "Queue", ...SUCCEEDING }),
    );
    const { scheduledTime = "", message } = await waits(name, "UpstreamFailed");
    expect(message).toMatch(
      new RegExp(`bad-${name} has failed run ${scheduledTime}.* waits until .* at most`),
    );
    await patch(name, edit);
    await until("it is recorded", async () => (await outcomes(name)).includes(end));
    const times = site.jobsOf(name).map(({ time }) => time);
    expect(times.includes(Date.parse(scheduledTime))).toBe(end === "Succeeded");
    for (const one of [name, `good-${name}`, `bad-${name}`]) {
      await site.client.delete(resources.lockedCronJobs, { namespace: site.namespace, name: one });
    }
  });

  it("maxActiveRuns bounds a backfill", async () => {
    const spec = { schedule: "0 0 * * *", suspend: true, concurrencyPolicy: "Allow" };
    await site.create(locked("days", { ...spec, maxActiveRuns: 3, ...LASTING }));
    const range = ["--from=2026-01-01T00:00:00Z", "--to=2026-01-09T00:00:00Z"];
    expect((await site.command("backfill", "days", ...range, "--yes")).code).toBe(0);
    const [first] = await jobs("days", 3);
    await waits("days", "JobAlreadyActive");
    expect(site.jobsOf("days")).toHaveLength(3);
    await site.client.delete(
      resources.jobs,
      { namespace: site.namespace, name: first!.name },
      { propagationPolicy: "Background" },
    );
    await jobs("days", 4);
  });

  itOnCluster(
    "a CronJob that is taken over has tries and slots, and comes before and after others",
    async () => {
      const own = { ...slots("shared", 1), retry: { limit: 1, delaySeconds: 1 } };
      await site.real.create(
        cronJob("source", SUCCEEDING),
        reference("source", own),
        cronJob("sink", { ...FAILING, schedule: "@every 20s" }),
        reference("sink", { ...own, ...after("source") }),
        locked("copy", { ...after("source"), ...SUCCEEDING }),
      );
      const copies = await jobs("copy", 2);
      const times = site.jobsOf("source").map(({ time }) => time);
      expect(times).toEqual(expect.arrayContaining(copies.map(({ time }) => time)));
      await until("a try of sink", () => site.jobsOf("sink").some(({ name }) => /-r/.test(name)));
      await site.real.kubectl("delete lcj source sink copy");
    },
  );
});
