import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parseAllDocuments, stringify } from "yaml";
import { isNativeField } from "../../src/cli/commands/convert/fields.ts";
import schema from "../../src/cli/crd-schema.json" with { type: "json" };
import { call, lockedCronJob, TEMPLATE } from "../../tools/lab/call.ts";

const cronJob = (...spec: string[]): string =>
  [
    "# nightly report",
    "apiVersion: batch/v1",
    "kind: CronJob",
    "metadata:",
    "  name: report",
    "  uid: 1234",
    "  annotations:",
    "    kubectl.kubernetes.io/last-applied-configuration: '{}'",
    "    lockedcron.io/trigger: one",
    "spec:",
    ...spec.map((line) => `  ${line}`),
    ...TEMPLATE,
    "status:",
    "  lastScheduleTime: 2026-11-30T12:00:00Z",
    "",
  ].join("\n");

const objects = (text: string) =>
  parseAllDocuments(text).map((document) => document.toJS() as Record<string, any>); // oxlint-disable-line typescript/no-explicit-any -- looks into YAML

const SCANNERS: unknown = expect.stringMatching(/^note: scanners .*\n?$/);
const RETRY_NOTE: unknown = expect.stringMatching(/^-: report: it gets retry: /);

describe("a CronJob", () => {
  test("becomes a LockedCronJob that does the same; comments stay, what the cluster added goes", async () => {
    const { code, out, error } = await call(
      ["convert", "-f", "-"],
      cronJob("schedule: 0 3 * * * # quiet then", "timeZone: Europe/Berlin"),
    );
    expect([code, ...error.split("\n")]).toEqual([0, RETRY_NOTE, SCANNERS, ""]);
    expect(out).toMatch(/^# nightly report\napiVersion: lockedcron\.io\/v1alpha1\n/);
    expect(out).toContain("schedule: 0 3 * * * # quiet then");
    expect(objects(out)).toMatchObject([
      {
        kind: "LockedCronJob",
        metadata: { name: "report" },
        spec: {
          schedule: "0 3 * * *",
          timeZone: "Europe/Berlin",
          // Left out it would be Forbid here, and was Allow there.
          concurrencyPolicy: "Allow",
        },
      },
    ]);
    expect(objects(out)[0]).not.toHaveProperty("status");
    expect(objects(out)[0]?.metadata).toEqual({ name: "report" });
  });

  test.each(["''", "null"])("gets a policy where there is %s, too", async (empty) => {
    const { out } = await call(
      ["convert", "-"],
      cronJob("schedule: 0 3 * * *", `concurrencyPolicy: ${empty}`),
    );
    expect(objects(out)[0]?.spec.concurrencyPolicy).toBe("Allow");
  });

  test.each([
    ["lockedcronjob", "LockedCronJob"],
    ["cronjob", "CronJob"],
  ])(
    "with --suspend becomes a %s that runs nothing yet; others stay as they are",
    async (to, kind) => {
      const text = [
        cronJob("schedule: 0 3 * * *", "suspend: false # for now"),
        lockedCronJob("schedule: 0 4 * * *"),
      ].join("---\n");
      const { code, out } = await call(["convert", "-", "--suspend", "--to", to], text);
      expect(code).toBe(0);
      // One of the two was of that kind already.
      expect(objects(out).map((object) => object.kind)).toEqual([kind, kind]);
      const suspended = objects(out).map(({ spec }) => spec.suspend as unknown);
      expect(suspended).toEqual(to === "cronjob" ? [false, true] : [true, undefined]);
    },
  );

  test("that may repeat its program keeps doing so, and gets no note", async () => {
    const text = cronJob("schedule: 0 3 * * *").replace("Never", "OnFailure");
    expect((await call(["convert", "-"], text)).error).toEqual(SCANNERS);
  });

  test("that a clock change skips or repeats runs each time once, and says which runs change", async () => {
    const daily = cronJob("schedule: 0 2 * * *", "timeZone: Europe/Berlin");
    const { code, out, error } = await call(["convert", "-"], daily);
    expect(code).toBe(0);
    expect(error.split("\n")).toEqual([
      RETRY_NOTE,
      "-: report: clock changes no longer skip or repeat a run. In the next 2 years:",
      "-: report:   new runs: 2027-03-28T03:00:00+02:00, 2028-03-26T03:00:00+02:00",
      "-: report:   no runs any more: 2027-10-31T02:00:00+01:00, 2028-10-29T02:00:00+01:00",
      "-: report:   To keep the runs of the CronJob, set spec.dstPolicy to Kubernetes.",
      SCANNERS,
      "",
    ]);
    const back = await call(["convert", "--to=cronjob", "-"], out);
    expect(back.code).toBe(0);
    expect(back.error).toContain("no runs any more: 2027-03-28T03:00:00+02:00, ");
    expect(objects(back.out)[0]?.spec).not.toHaveProperty("dstPolicy");
  });

  test("keeps its policy, and goes through lint", async () => {
    const { out } = await call(
      ["convert", "-"],
      cronJob("schedule: 0 3 * * *", "concurrencyPolicy: Replace"),
    );
    expect(objects(out)[0]?.spec.concurrencyPolicy).toBe("Replace");
    expect(await call(["lint", "-", "--strict"], out)).toMatchObject({ code: 0 });
  });

  test("changes only its own lines; all other text stays as people wrote it", async () => {
    const text = [
      "# Source: chart/templates/report.yaml",
      "---",
      "apiVersion: 'batch/v1'  # the API",
      "kind: CronJob",
      "metadata: { name: report, labels: {team: [a, b]} }",
      "spec:",
      "  # quiet then",
      '  schedule:   "0 3 * * *"',
      "  jobTemplate: # an octal number",
      "    {defaultMode: 0600, id: 1018234567890123457}",
    ];
    const { code, out } = await call(["convert", "-"], text.join("\r\n"));
    expect(code).toBe(0);
    const wanted = text
      .with(2, "apiVersion: 'lockedcron.io/v1alpha1'  # the API")
      .with(3, "kind: LockedCronJob")
      .toSpliced(8, 0, "  concurrencyPolicy: Allow");
    expect(out).toBe(wanted.join("\r\n"));
  });

  test("may have its kind in a block", async () => {
    const text = cronJob("schedule: 0 3 * * *").replace("kind: CronJob", "kind: >-\n  CronJob");
    const { code, out } = await call(["convert", "-"], text);
    expect(code).toBe(0);
    expect(out).toContain("\nkind: LockedCronJob\nmetadata:\n");
  });

  test("in several files becomes one stream, also without a line break at the end", async () => {
    const folder = await mkdtemp(join(tmpdir(), "convert-"));
    try {
      const file = join(folder, "a.yaml");
      await writeFile(file, "\uFEFFkind: CronJob");
      const { out } = await call(["convert", file, file]);
      const wanted = "kind: LockedCronJob\napiVersion: lockedcron.io/v1alpha1";
      expect(out).toBe(`${wanted}\n---\n${wanted}`);
    } finally {
      await rm(folder, { recursive: true });
    }
  });

  test.each([0, 2])("in JSON stays JSON, with %i blanks for indentation", async (indent) => {
    const [object] = objects(cronJob("schedule: 0 3 * * *"));
    const { code, out } = await call(["convert", "-"], JSON.stringify(object, null, indent));
    expect(code).toBe(0);
    const { schedule, jobTemplate } = object?.spec ?? {};
    const converted = {
      apiVersion: "lockedcron.io/v1alpha1",
      kind: "LockedCronJob",
      metadata: { name: "report" },
      spec: { schedule, concurrencyPolicy: "Allow", retry: "RETRY", jobTemplate },
    };
    const retry = '{ "limit": 6, "delaySeconds": 10 }';
    const wanted = JSON.stringify(converted, null, indent).replace('"RETRY"', retry);
    expect(JSON.parse(out)).toEqual(JSON.parse(wanted));
    if (indent > 0) expect(out).toBe(wanted);
  });

  test("keeps the policy that comes from a merge key", async () => {
    const { code, out } = await call(
      ["convert", "-"],
      cronJob("<<: {schedule: 0 3 * * *, concurrencyPolicy: Replace}"),
    );
    expect(code).toBe(0);
    expect(out).not.toContain("Allow");
  });

  test("that is only a patch gets no policy, and that is said", async () => {
    const patch =
      "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: report}\nspec: {suspend: true}\n";
    const { code, out, error } = await call(["convert", "-"], patch);
    expect(code).toBe(0);
    expect(objects(out)[0]?.spec).toEqual({ suspend: true });
    expect(error).toContain("-: report: has no schedule or no jobTemplate");
  });

  test("keeps its comments, also where a value is missing", async () => {
    const text = cronJob("schedule: 0 3 * * *", "concurrencyPolicy: # as before", "suspend: # no");
    const { code, out } = await call(["convert", "--suspend", "-"], text);
    expect(code).toBe(0);
    expect(out).toContain("  concurrencyPolicy: Allow # as before\n  suspend: true # no\n");
  });

  test("of another API group is another kind", async () => {
    const text = "apiVersion: example.com/v1\nkind: CronJob\nspec: {schedule: x}\n";
    expect(await call(["convert", "-"], text)).toEqual({
      code: 0,
      out: text,
      error: expect.stringContaining('not converted: it is "CronJob" of "example.com/v1"'),
    });
  });

  test("may begin with a field that goes, as an item of a List", async () => {
    const text = "apiVersion: v1\nkind: List\nitems:\n- status: {}\n  kind: CronJob\n";
    const { code, out } = await call(["convert", "-"], text);
    expect(code).toBe(0);
    expect(objects(out)[0]?.items).toMatchObject([{ kind: "LockedCronJob" }]);
  });

  test("whose kind is shared by an anchor is left as it is, and that is said", async () => {
    const text = `apiVersion: v1\nkind: List\nitems:\n- {kind: &kind CronJob}\n- {other: *kind}\n`;
    const { code, out, error } = await call(["convert", "-"], text);
    expect({ code, out }).toEqual({ code: 1, out: text });
    expect(error).toContain("-: ?: not converted: a field that must change is shared");
  });

  test("is converted although another one cannot be", async () => {
    const bad = "kind: List\nitems:\n- {kind: &kind CronJob}\n- {other: *kind}\n";
    const { code, out, error } = await call(
      ["convert", "-"],
      `${bad}---\n${cronJob("schedule: 0 3 * * *")}`,
    );
    expect(code).toBe(1);
    expect(error).toContain("is shared by a YAML anchor");
    expect(objects(out)[1]?.kind).toBe("LockedCronJob");
  });

  test("is converted although another document cannot be read", async () => {
    const text = `a: *nowhere\n---\n${cronJob("schedule: 0 3 * * *")}`;
    const { code, out, error } = await call(["convert", "-"], text);
    expect(code).toBe(1);
    expect(error).toMatch(/^-:1: Unresolved alias/);
    expect(out).toContain("kind: LockedCronJob");
  });

  test("is found among other objects, and in a List", async () => {
    const list = `apiVersion: v1\nkind: List\nitems:\n${cronJob("schedule: '@daily'")
      .split("\n")
      .slice(1)
      .map((line, i) => (i === 0 ? `- ${line}` : `  ${line}`))
      .join("\n")}`;
    const pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: p}\n";
    const { code, out } = await call(["convert", "-"], `${pod}---\n${list}`);
    expect(code).toBe(0);
    const [first, second] = objects(out);
    expect(first).toEqual({ apiVersion: "v1", kind: "Pod", metadata: { name: "p" } });
    expect(second?.items).toMatchObject([
      { kind: "LockedCronJob", spec: { concurrencyPolicy: "Allow" } },
    ]);
  });
});

describe("back to a CronJob", () => {
  const back = (...spec: string[]) =>
    call(["convert", "--to", "cronjob", "-f", "-"], lockedCronJob(...spec));

  test("goes without loss when the spec is one of a CronJob", async () => {
    const { code, out, error } = await back("schedule: 0 3 * * *", "suspend: true");
    expect({ code, error }).toEqual({ code: 0, error: "" });
    expect(objects(out)).toMatchObject([
      {
        apiVersion: "batch/v1",
        kind: "CronJob",
        spec: { schedule: "0 3 * * *", suspend: true, concurrencyPolicy: "Forbid" },
      },
    ]);
  });

  test("suspends it when the LockedCronJob is suspended until a time", async () => {
    const { code, out, error } = await back(
      "schedule: '@daily'",
      "suspendUntil: 2027-01-01T00:00:00Z",
    );
    expect([code, error]).toEqual([
      1,
      expect.stringContaining("spec.suspendUntil: a CronJob does"),
    ]);
    expect(objects(out)[0]?.spec.suspend).toBe(true);
    const over = await back("schedule: '@daily'", "suspendUntil: 2026-01-01T00:00:00Z");
    expect(objects(over.out)[0]?.spec.suspend).toBeUndefined();
  });

  test("says of each field that a CronJob lacks that it is lost, and removes it", async () => {
    const own = {
      dstPolicy: "WallClock",
      jitterSeconds: 5,
      notBefore: "2026-01-01T00:00:00Z",
      notAfter: "2036-01-01T00:00:00Z",
      suspendUntil: "2036-01-01T00:00:00Z",
      excludes: [{ dates: ["2026-12-24"] }],
      businessDays: { roll: "Preceding" },
      queueLimit: 2,
      catchUp: { policy: "None" },
      onResume: "FromNow",
      onScheduleChange: "FromNow",
      heartbeat: true,
      pauseAfterFailures: 2,
      pendingTimeoutSeconds: 60,
      successDeadlineSeconds: 3600,
      manualRuns: { args: true },
      lock: { mutexes: ["db"] },
      after: [{ name: "import" }],
      maxActiveRuns: 2,
      retry: { limit: 1 },
    };
    const others = Object.keys(schema.properties.spec.properties).filter(
      (field) => !isNativeField(field) && !(field in own),
    );
    expect(others.toSorted()).toEqual(["cronJobRef", "fleet", "hashSeed", "schedules"]);
    // It cannot be set beside after and retry.
    expect((await back("schedule: 0 3 * * *", "fleet: {}")).error).toContain(": spec.fleet");
    const lines = Object.entries(own).map(([field, value]) => `${field}: ${JSON.stringify(value)}`);
    const { code, out, error } = await back("schedule: 0 3 * * *", ...lines);
    expect(code).toBe(1);
    expect(error.match(/(?<=: spec\.)\w+/g)?.toSorted()).toEqual(Object.keys(own).toSorted());
    expect(
      Object.keys(objects(out)[0]?.spec ?? {}).filter((field) => !isNativeField(field)),
    ).toEqual([]);
  });

  test("leaves a reference as it is, and says what the CronJob lacks", async () => {
    const text = lockedCronJob(
      "cronJobRef: { name: old }",
      "concurrencyPolicy: Queue",
      "lock: { mutexes: [db] }",
    ).replace(/  jobTemplate:.*/s, "");
    expect(await call(["convert", "--to=cronjob", "-"], text)).toEqual({
      code: 1,
      out: text,
      error: expect.stringMatching(
        /no Job template, and refers to CronJob old.*no Queue.*spec\.lock/s,
      ),
    });
  });

  test("H goes over as its numbers", async () => {
    const { code, out } = await back("schedule: H H * * *", "hashSeed: team/report");
    expect(code).toBe(0);
    expect(objects(out)[0]?.spec.schedule).toBe("55 11 * * *");
    expect(objects(out)[0]?.spec).not.toHaveProperty("hashSeed");
  });

  test("removes a block, and not what follows it", async () => {
    const { out } = await back(
      "schedule: 0 3 * * *",
      "lock:",
      "  mutexes:",
      "  - db",
      "# the work",
    );
    expect(out).toContain("schedule: 0 3 * * *\n  concurrencyPolicy: Forbid\n  # the work\n  jobT");
  });

  test("goes also when its names have anchors", async () => {
    const text = lockedCronJob("schedule: 0 3 * * *")
      .replace("name: report", "name: &name report")
      .replace(/- name: .*/, "- name: *name");
    expect(text).toContain("*name");
    const { code, out } = await call(["convert", "--to=cronjob", "-"], text);
    expect(code).toBe(0);
    expect(objects(out)[0]?.kind).toBe("CronJob");
  });

  test("there and back is the same text", async () => {
    const text = [
      "apiVersion: 'batch/v1' # the API",
      'kind: "CronJob"',
      "metadata: { name: report, labels: {team: '010'} }",
      "spec:",
      "    schedule:   0 3 * * *",
      "    concurrencyPolicy: Allow",
      "    jobTemplate:",
      "      spec: {template: {spec: {restartPolicy: Never, containers: [ {name: a,image: b} ]}}}",
    ].join("\n");
    const there = await call(["convert", "-"], text);
    const back = await call(["convert", "--to=cronjob", "-"], there.out);
    expect(back.out).toBe(text);
  });

  test.each([
    [["schedule: 5 0 3 * * *"], "spec.schedule: a CronJob has no seconds", "0 3 * * *"],
    [["schedule: 0 3 L * *"], "spec.schedule: a CronJob has neither L nor #", "0 3 L * *"],
    [
      ["schedules:", "- schedule: '@daily'", "- schedule: 0 0 6 L * *"],
      'spec.schedules: a CronJob has one schedule. Create another CronJob for "0 0 6 L * *" in UTC',
      "@daily",
    ],
    [["schedule: '@daily'", "dstPolicy: RunOnce"], "spec.dstPolicy: ", "@daily"],
    [["schedule: '@daily'", "jitterSeconds: 5"], "spec.jitterSeconds: ", "@daily"],
    [["schedule: '@daily'", "excludes: [{calendar: holidays}]"], "spec.excludes: ", "@daily"],
    [["schedule: '@daily'", "notAfter: 2027-01-01T00:00:00Z"], "spec.notAfter: ", "@daily"],
    [
      ["schedule: '@daily'", "concurrencyPolicy: Queue"],
      "spec.concurrencyPolicy: a CronJob has no Queue",
      "@daily",
    ],
    [["schedule: '@daily'", "lock: {leaseSeconds: 60}"], "spec.lock: ", "@daily"],
  ])("%j loses something, and says so", async (spec, message, schedule) => {
    const { code, out, error } = await back(...spec);
    expect(code).toBe(1);
    expect(error).toContain(`-: report: ${message}`);
    const [object] = objects(out);
    expect(object?.spec.schedule).toBe(schedule);
    expect(Object.keys(object?.spec).toSorted()).toEqual(
      ["concurrencyPolicy", "jobTemplate", "schedule"].toSorted(),
    );
  });
});

test.each([
  ["a schedule that is a number", lockedCronJob("schedule: 5")],
  [
    "no spec",
    "apiVersion: lockedcron.io/v1alpha1\nkind: LockedCronJob\nmetadata: {name: report}\n",
  ],
  ["a spec that is a text", "kind: LockedCronJob\nmetadata: {name: report}\nspec: none\n"],
])("with %s a LockedCronJob is left as it is, and that is said", async (_, text) => {
  const { code, out, error } = await call(["convert", "--to=cronjob", "-"], text);
  expect({ code, error }).toEqual({
    code: 1,
    error: "-: report: not converted: it is not valid. See lockedcron lint.\n",
  });
  expect(objects(out)[0]?.kind).toBe("LockedCronJob");
});

test.each([
  [["convert"], "FILE is missing"],
  [["convert", "-", "--to", "job"], '--to: "job" is not one of lockedcronjob, cronjob, scanner.'],
])("%j is called wrongly", async (argv, message) => {
  const { code, error } = await call(argv);
  expect(code).toBe(2);
  expect(error).toContain(message);
});

test("a file that cannot be read is one error, exit code 1", async () => {
  const { code, out, error } = await call(["convert", "/nowhere/a.yaml"]);
  expect({ code, out }).toEqual({ code: 1, out: "" });
  expect(error).toContain("/nowhere/a.yaml: ENOENT");
});

describe("the way back", () => {
  function back(spec: object, job: object, args: string[], ...flags: string[]) {
    const containers = [{ name: "main", image: "bill", args }];
    const template = { spec: { restartPolicy: "Never", containers } };
    const object = {
      apiVersion: "lockedcron.io/v1alpha1",
      kind: "LockedCronJob",
      metadata: { name: "bill" },
      spec: { schedule: "0 2 * * *", jobTemplate: { spec: { ...job, template } }, ...spec },
    };
    return call(["convert", "--to", "cronjob", ...flags, "-"], stringify(object));
  }

  test.each([
    [{}, 600],
    [{ activeDeadlineSeconds: 900 }, 600],
    [{ activeDeadlineSeconds: 300 }, 300],
  ])("keeps the shorter time limit of the lock and of %j", async (job, seconds) => {
    const { code, out, error } = await back({ lock: { atMostSeconds: 600 } }, job, []);
    expect({ code, error }).toEqual({ code: 0, error: "" });
    expect(objects(out)[0]?.spec.jobTemplate.spec.activeDeadlineSeconds).toBe(seconds);
  });

  test.each([
    [[], 1],
    [["--yes"], 0],
  ])("names a lost variable, and with %j exits with %i", async (flags, code) => {
    expect(await back({}, {}, ["--date=$(LOCKEDCRON_SCHEDULED_DATE)"], ...flags)).toMatchObject({
      code,
      error: expect.stringContaining("it names LOCKEDCRON_SCHEDULED_DATE"),
    });
  });
});
