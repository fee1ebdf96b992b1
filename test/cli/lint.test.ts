import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { RULES } from "../../src/cli/commands/lint/rules.ts";
import { MISTAKES } from "../../tools/crd/schedule-rules.ts";
import { call, lockedCronJob } from "../../tools/lab/call.ts";

const lint = (text: string, ...flags: string[]) => call(["lint", "-f", "-", ...flags], text);
/** Errors and warnings without the file. */
const findings = async (text: string): Promise<string[]> =>
  (await lint(text)).out
    .trim()
    .split("\n")
    .filter((line) => line !== "" && !line.includes(" hint: "))
    .map((line) => line.replace(/^-:/, ""));

const sound = lockedCronJob("schedule: 0 9 * * *", "concurrencyPolicy: Forbid");
const withJob = (text: string, ...fields: string[]): string =>
  text.replace("    spec:\n", `    spec:\n${fields.map((field) => `      ${field}\n`).join("")}`);

describe("lockedcron lint", () => {
  test("warns of a mutex that jobs with and without spec.fleet share", async () => {
    const job = (name: string, mutex: string, ...more: string[]): string =>
      lockedCronJob("schedule: 0 9 * * *", `lock: {mutexes: [${mutex}]}`, ...more).replace(
        "report",
        name,
      );
    const beside = (other: string) => findings(`${other}---\n${job("backup", "db", "fleet: {}")}`);
    expect(await beside(job("report", "team/db"))).toEqual([
      "8: warning: spec.lock.mutexes[0]: team/backup also uses the mutex team/db, and has spec.fleet. Its runs in other clusters do not wait for this job. Give spec.fleet to both, or to none",
    ]);
    expect(await beside(job("report", "db", "fleet: {}"))).toEqual([]);
    expect(await beside(job("report", "other/db"))).toEqual([]);
    // The same job, in the files of two clusters.
    expect(await beside(job("backup", "db"))).toEqual([]);
  });

  test("finds a cycle, an unknown name, and jobs that disagree on slots", async () => {
    const among = (jobs: Record<string, string>) =>
      findings(
        Object.entries(jobs)
          .map(([name, line]) => lockedCronJob("schedule: 0 9 * * *", line).replace("report", name))
          .join("---\n"),
      );
    const after = (name: string): string => `after: [{name: ${name}}]`;
    const slots = (count: number): string => `lock: {semaphores: [{name: db, slots: ${count}}]}`;
    expect(await among({ a: after("b"), b: after("a"), c: after("a") })).toEqual([
      expect.stringMatching(/^8: error: .*a .*b .*a/),
      expect.stringMatching(/^25: error: .*b .*a .*b/),
    ]);
    expect(await among({ a: after("b") })).toEqual([
      expect.stringMatching(/^8: warning: spec.after\[0\].name: .* no LockedCronJob b /),
    ]);
    const differs = expect.stringMatching(/warning: spec.lock.semaphores\[0\]: .*team\/a.*team\/b/);
    expect(await among({ a: slots(2), b: slots(3) })).toEqual([differs, differs]);
    expect(await among({ a: slots(2), b: slots(2), c: after("a") })).toEqual([]);
  });

  test("warns of fields that defeat each other, at the line of the defeated one", async () => {
    const upstream = lockedCronJob(
      "schedule: '@hourly'",
      "lock: {semaphores: [{name: db, slots: 2}]}",
    );
    const follower = lockedCronJob(
      "after:",
      "- name: import",
      "  waitSeconds: 7200",
      "lock: {mutexes: [db]}",
      "retry: {limit: 1}",
    );
    const text = `${follower}---\n${upstream.replace("report", "import")}`;
    expect(await findings(text)).toEqual([
      expect.stringMatching(/^9: warning: spec.after\[0\].waitSeconds: .* within 3600 s/),
      expect.stringMatching(/^10: warning: spec.lock.mutexes\[0\]: .* does not exclude/),
    ]);
    expect([(await lint(text)).code, (await lint(text, "--strict")).code]).toEqual([0, 1]);
  });

  test("has nothing to say of a good manifest", async () => {
    const good = withJob(sound, "backoffLimit: 0", "activeDeadlineSeconds: 3600");
    expect(await lint(good)).toEqual({
      code: 0,
      out: "",
      error:
        "-:7: note: spec.schedule: At 09:00 each day (UTC)\n1 LockedCronJob: 0 errors, 0 warnings\n",
    });
  });

  test("names file, line and field of each mistake, in order, and fails", async () => {
    const text = lockedCronJob(
      "scheduel: '* * * * *'",
      "schedule: 5",
      "concurrencyPolicy: Never",
      "startingDeadlineSeconds: -1",
      "lock:",
      "  leaseSeconds: 4",
    );
    const { code, out, error } = await lint(text);
    expect(code).toBe(1);
    expect(out.trim().split("\n")).toEqual([
      "-:7: error: spec.scheduel: unknown field. Did you mean schedule?",
      '-:8: error: spec.schedule: Invalid value: "integer": must be of type string. YAML reads 5 here. Put the value in quotes',
      '-:9: error: spec.concurrencyPolicy: Unsupported value: "Never": supported values: "Allow", "Forbid", "Queue", "Replace", "Skip"',
      "-:10: error: spec.startingDeadlineSeconds: Invalid value: -1: should be greater than or equal to 0",
      "-:12: error: spec.lock.leaseSeconds: Invalid value: 4: should be greater than or equal to 5",
    ]);
    expect(error).toBe("1 LockedCronJob: 5 errors, 0 warnings\n");
  });

  test.each([
    ["after: [import]", 'must be of type object. Write { name: "import" }'],
    ["after: import", 'must be of type array. Write [{ name: "import" }]'],
    ["'retry': 3", "must be of type object. Write { limit: 3 }"],
    ["retry: true", "Its fields are limit, delaySeconds, maxDelaySeconds"],
    ["lock: {semaphores: [db]}", 'must be of type object. Write { name: "db", slots: … }'],
    ["lock: {mutexes: books}", 'must be of type array. Write ["books"]'],
    [
      "retry: {limit: 3, delaySeconds: 600, maxDelaySeconds: 60}",
      "600 has no effect, because maxDelaySeconds bounds each delay to 60. Raise or remove maxDelaySeconds",
    ],
  ])("says what to write in place of %s", async (line, end) => {
    const { out } = await lint(lockedCronJob("schedule: '0 2 * * *'", line));
    expect(out).toContain(`${end}\n`);
  });

  test.each([
    [
      "a field deep in the pod template",
      sound.replace("image:", "imag:"),
      [
        "15: error: spec.jobTemplate.spec.template.spec.containers[0].image: Required value",
        "16: error: spec.jobTemplate.spec.template.spec.containers[0].imag: unknown field. Did you mean image?",
      ],
    ],
    [
      "two containers of one name",
      sound.replace(
        "            - name: main\n",
        "            - {name: main, image: a}\n            - name: main\n",
      ),
      [
        '16: error: spec.jobTemplate.spec.template.spec.containers[1]: Duplicate value: {"name":"main"}',
      ],
    ],
    [
      "a quantity that is none",
      `${sound}              resources: {limits: {cpu: many}}\n`,
      [
        /^17: error: spec\.jobTemplate\.spec\.template\.spec\.containers\[0\]\.resources\.limits\.cpu: Invalid value: "many": must be a quantity/,
      ],
    ],
    [
      "a schedule",
      lockedCronJob("schedule: 0 25 * * *", "concurrencyPolicy: Forbid"),
      [
        '7: error: spec.schedule: UnparseableSchedule: 25 is above the maximum 23 in hour (0-23): "25"',
      ],
    ],
    [
      "a zone",
      lockedCronJob("schedule: '@daily'", "timeZone: europe/berlin"),
      [
        '8: error: spec.timeZone: UnknownTimeZone: unknown time zone "europe/berlin": names are case-sensitive, did you mean Europe/Berlin?',
      ],
    ],
    [
      "one of several schedules",
      lockedCronJob("schedules:", "- schedule: '@daily'", "- schedule: '@every 1h'"),
      [
        /^9: error: spec\.schedules\[1\]\.schedule: UnparseableSchedule: @every works only in spec\.schedule/,
      ],
    ],
    [
      "a zone and a schedule",
      lockedCronJob("schedule: '60 * * * *'", "timeZone: Europe/Mars"),
      [/^7: error: spec\.schedule: Unpars/, /^8: error: spec\.timeZone: UnknownTimeZone/],
    ],
    [
      "each of several schedules",
      lockedCronJob(
        "schedules:",
        "- schedule: '60 * * * *'",
        "- {schedule: '@daily', timeZone: Europe/Mars}",
      ),
      [
        /^8: error: spec\.schedules\[0\]\.schedule: Unpars/,
        /^9: error: spec\.schedules\[1\]\.timeZone: UnknownTimeZone/,
      ],
    ],
    [
      "neither schedule",
      lockedCronJob("suspend: true"),
      [
        "6: error: spec.schedule: Required value: set schedule, or schedules when there are several",
      ],
    ],
    [
      "a window",
      lockedCronJob("schedule: '@daily'", "notBefore: 2027-01-02T00:00:00Z", "notAfter: tomorrow"),
      ['9: error: spec.notAfter: UnparseableSchedule: notAfter "tomorrow" is no RFC 3339 time'],
    ],
    [
      "the end of a suspension",
      lockedCronJob("schedule: '@daily'", "suspendUntil: tomorrow"),
      [
        '8: error: spec.suspendUntil: Invalid value: "tomorrow": write a time such as 2027-01-04T06:00:00Z',
      ],
    ],
    [
      "exclusions",
      lockedCronJob(
        "schedule: '@daily'",
        "excludes:",
        "- calendar: holidays",
        "- dates: ['2027-01-01', '2027-02-30']",
        "- {from: 2027-01-02T00:00:00Z, to: 2027-01-01T00:00:00Z}",
      ),
      [
        /^10: error: spec\.excludes\[1\]\.dates\[1\]: Invalid value: "2027-02-30" is not a date such as/,
        "11: error: spec.excludes[2].to: Invalid value: must be later than from",
      ],
    ],
    [
      "a calendar",
      [
        "kind: ConfigMap",
        "metadata: {name: holidays, labels: {lockedcron.io/calendar: 'true'}}",
        "data:",
        "  dates: 24.12.2027",
        "  more: tomorrow",
      ].join("\n"),
      [
        /^4: error: data: line 1 of dates is not a date such as/,
        /^5: error: data: line 1 of more is not a date such as/,
      ],
    ],
    [
      "combinations",
      lockedCronJob(
        "schedule: '@daily'",
        "concurrencyPolicy: Replace",
        "queueLimit: 3",
        "catchUp: {policy: All}",
        "manualRuns: {env: [LOCKEDCRON_TOKEN]}",
      ),
      [
        "9: error: spec.queueLimit: Invalid value: works only with concurrencyPolicy Queue",
        "10: error: spec.catchUp.policy: Invalid value: cannot be All with concurrencyPolicy Replace, because each late run would stop the one before it",
        "11: error: spec.manualRuns.env: Invalid value: must not have names that begin with LOCKEDCRON_, because the operator sets them",
      ],
    ],
    [
      "a version that is not served",
      sound.replace("v1alpha1", "v1"),
      ['1: error: apiVersion: Invalid value: "lockedcron.io/v1": must be lockedcron.io/v1alpha1'],
    ],
    [
      "a name of 53 characters",
      sound.replace("name: report", `name: ${"n".repeat(53)}`),
      [/^4: error: metadata\.name: Invalid value: "n+": must be no more than 52 characters$/],
    ],
    [
      "no name",
      sound.replace("  name: report\n", ""),
      [/^3: error: metadata\.name: Required value/],
    ],
  ])("finds %s", async (_, text, want) => {
    const got = await findings(text);
    expect(got.filter((line) => line.includes(" error: "))).toEqual(
      want.map((line) => (typeof line === "string" ? line : expect.stringMatching(line))),
    );
  });

  test("hints at defaults that repeat work or block later runs, also with --strict", async () => {
    const { code, out, error } = await lint(sound, "--strict");
    expect({ code, error }).toEqual({
      code: 0,
      error: expect.stringContaining("0 errors, 0 warnings"),
    });
    expect(out.trim().split("\n")).toEqual([
      expect.stringMatching(/^-:9: hint: spec\.jobTemplate: a failed run of \S+ is not repeated/),
      expect.stringMatching(/^-:10: hint: spec\.jobTemplate\.spec: .*Set lock\.atMostSeconds/),
    ]);
    const again = withJob(sound, "backoffLimit: 0", "activeDeadlineSeconds: 3600");
    expect((await lint(again.replace("Never", "OnFailure"))).out).toMatch(
      /^-:15: hint: spec\.jobTemplate\.spec\.template\.spec\.restartPolicy: .* set it to Never\n$/,
    );
    const replaced = withJob(sound, "backoffLimit: 3").replace("Forbid", "Replace");
    expect((await lint(replaced)).out).toBe("");
  });

  test.each([
    ["0 20 L * FRI", true],
    ["0 20 15-21 * FRI", true],
    ["0 20 */2 * FRI", true],
    ["0 20 */1 * FRI", false],
    ["0 20 L * *", false],
    ["0 20 ? * FRI#3", false],
  ])("%s: hints at days that match by one field alone: %s", async (schedule, isHinted) => {
    const { out } = await lint(lockedCronJob(`schedule: "${schedule}"`));
    expect(out.includes("-:7: hint: spec.schedule: runs on these days of the month")).toBe(
      isHinted,
    );
  });

  test("warns of what is allowed and may not be meant, which --strict takes for errors", async () => {
    const daily = ["schedule: 30 2 * * *", "timeZone: Europe/Berlin"];
    expect(await findings(lockedCronJob(...daily))).toEqual([]);
    const text = lockedCronJob(...daily, "dstPolicy: Kubernetes");
    expect((await lint(text)).code).toBe(0);
    expect(await findings(text)).toEqual([
      expect.stringMatching(/^7: warning: spec\.schedule: 2027-03-28T01:00:00Z: clocks in /),
      expect.stringMatching(/^7: warning: spec\.schedule: 2027-10-31T01:00:00Z: clocks in /),
    ]);
    expect((await lint(text, "--strict")).code).toBe(1);
    const never = lockedCronJob("schedule: 0 0 31 2 *", "concurrencyPolicy: Forbid");
    expect(await findings(never)).toEqual([
      "7: warning: spec.schedule: has no scheduled time in the next five years",
    ]);
  });

  test("reads several documents and files, and passes other kinds over", async () => {
    const folder = await mkdtemp(join(tmpdir(), "lint-"));
    try {
      const file = join(folder, "a.yaml");
      await writeFile(file, `# none\n---\napiVersion: v1\nkind: Pod\n---\n${sound}---\n${sound}`);
      const { code, error } = await call(["lint", file, "--filename", "-"], sound);
      expect({ code, error }).toEqual({
        code: 0,
        error: expect.stringContaining(
          "3 LockedCronJobs: 0 errors, 0 warnings; skipped 1 object of other kinds\n",
        ),
      });
    } finally {
      await rm(folder, { recursive: true });
    }
  });

  test("finds a wrong name and schedule beside other mistakes", async () => {
    const text = lockedCronJob("schedule: bad", "unknown: 1").replace(
      "name: report",
      "name: Report",
    );
    const found = await findings(text);
    expect(found).toEqual([
      expect.stringContaining("metadata.name: Invalid value"),
      expect.stringContaining("spec.schedule: UnparseableSchedule"),
      expect.stringContaining("spec.unknown: unknown field"),
    ]);
  });

  test("passes over documents that have only comments", async () => {
    expect(await lint(`# Source: x\n---\n${sound}---\n`)).toMatchObject({ code: 0 });
  });

  test("reads each object of a List, as kubectl prints it", async () => {
    const items = [
      parse(sound),
      parse(lockedCronJob("schedule: bad", "concurrencyPolicy: Forbid")),
    ];
    const { code, out } = await lint(JSON.stringify({ apiVersion: "v1", kind: "List", items }));
    expect(code).toBe(1);
    expect(out).toContain(" error: spec.schedule: UnparseableSchedule: ");
  });

  test.each([
    ["labels: {lockedcron.io/calendar: yes}", "dates"],
    ["name: holidays", "a.ics"],
  ])("a calendar needs its label: %s", async (metadata, key) => {
    const text = `kind: ConfigMap\nmetadata:\n  ${metadata}\ndata:\n  ${key}: ""\n`;
    expect(await lint(text)).toEqual({
      code: 0,
      out: expect.stringMatching(/^-:[23]: warning: metadata\.labels: .* must be "true"/),
      error: "0 LockedCronJobs, 1 calendar: 0 errors, 1 warning\n",
    });
  });

  test("an iCalendar file and a list of dates are checked by another command", async () => {
    const advice = expect.stringContaining("next --schedule @daily --calendar");
    expect(await call(["lint", "a.ics"])).toMatchObject({ code: 1, out: advice });
    expect(await lint("2027-01-01\n2027-03-26 # Good Friday\n")).toMatchObject({
      code: 1,
      out: advice,
    });
  });

  test.each([
    ["YAML that is broken", "a: 1\nb: [1\nc: 2", /^-:2: error: /],
    ["a list", "- a", /^-:1: error: not a Kubernetes object\n$/],
  ])("says where %s is", async (_, text, want) => {
    const { code, out } = await lint(text);
    expect(code).toBe(1);
    expect(out).toMatch(want);
  });

  test("reads merge keys as kubectl does, and names the line of their mistakes", async () => {
    const text = lockedCronJob("<<: {schedule: 0 3 * * *, timeZone: Mars/Base}");
    const { code, out } = await call(["lint", "-"], text);
    expect(code).toBe(1);
    expect(out.split("\n")[0]).toMatch(/^-:\d+: error: spec\.timeZone: UnknownTimeZone: /);
  });

  test("reads scalars as kubectl does", async () => {
    const lines = ["env: [{name: A, value: yes}]", "ports: [{containerPort: 0x50}]"];
    const text = `${sound}${lines.map((line) => `              ${line}\n`).join("")}`;
    expect(await findings(text)).toEqual([
      '17: error: spec.jobTemplate.spec.template.spec.containers[0].env[0].value: Invalid value: "boolean": must be of type string. YAML reads true here. Put the value in quotes',
    ]);
  });

  test("warns of a field that is written twice, which kubectl accepts", async () => {
    const text = lockedCronJob("schedule: 0 25 * * *", "schedule: 0 3 * * *");
    expect(await findings(text)).toEqual([
      "8: warning: spec.schedule: is written twice. kubectl uses the last one",
    ]);
  });

  test("a Helm chart in a folder is one error that says what to do", async () => {
    const { code, out } = await call(["lint", "charts"]);
    expect({ code, out }).toEqual({
      code: 1,
      out: "charts/lockedcron: error: is a Helm chart. Render it with `helm template`, and give the result to -f -\n",
    });
  });

  test("a Helm template gets the advice to render it", async () => {
    const { out } = await call(["lint", "-"], "{{- if .Values.on }}\nkind: CronJob\n{{- end }}\n");
    expect(out).toContain("run `helm template` first");
  });

  test("a file that is not there is an error, and stops nothing", async () => {
    const { code, out } = await call(["lint", "/nowhere/a.yaml", "-f", "-"], `${sound}x: 1\n`);
    expect(code).toBe(1);
    expect(out).toMatch(/^\/nowhere\/a\.yaml: error: ENOENT.*\n-:17: error: x: unknown field\n$/);
  });

  test.each([
    [["lint"], "FILE is missing"],
    [
      ["lint", "--strictly", "-"],
      "--strictly is not a flag of this command. Did you mean --strict?",
    ],
  ])("%j is called wrongly", async (argv, message) => {
    const { code, error } = await call(argv);
    expect(code).toBe(2);
    expect(error).toContain(message);
  });
});

test("every CEL rule of the CRD has its counterpart", async () => {
  const crd = parse(
    await readFile(new URL("../../crds/lockedcronjobs.yaml", import.meta.url), "utf8"),
  ) as { spec: { versions: [{ schema: { openAPIV3Schema: object } }] } };
  const messages: string[] = [];
  const visit = (schema: Record<string, unknown>, path: string): void => {
    const judgedByTheCalendar = /\.(schedule|timeZone|excludes)$/.test(path);
    const rules = (schema["x-kubernetes-validations"] ?? []) as { message: string }[];
    if (!judgedByTheCalendar) messages.push(...rules.map(({ message }) => message));
    for (const [name, field] of Object.entries(schema.properties ?? {})) {
      visit(field as Record<string, unknown>, `${path}.${name}`);
    }
    if (typeof schema.items === "object") visit(schema.items as Record<string, unknown>, path);
  };
  visit(crd.spec.versions[0].schema.openAPIV3Schema as Record<string, unknown>, "");
  const ours = RULES.map(({ message }) =>
    message.replace(/^(?:Invalid value|Required value|Forbidden): /, ""),
  );
  const others = [...MISTAKES.map(({ message }) => message), "must be no more than 52 characters"];
  expect([...new Set(messages)].toSorted()).toEqual([...new Set([...ours, ...others])].toSorted());
});
