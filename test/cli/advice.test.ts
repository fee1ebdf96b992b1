/** Inputs as people type them, and the way out that each gets. */
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { readCalendar } from "../../src/calendars/read.ts";
import { call, lockedCronJob, NOW } from "../../tools/lab/call.ts";

const lint = (...spec: string[]) => call(["lint", "--strict", "-"], lockedCronJob(...spec));
const inZone = (schedule: string, timeZone = "America/New_York") =>
  lint(`schedule: "${schedule}"`, `timeZone: ${timeZone}`);

describe("a schedule", () => {
  test.each([
    ["@at 2027-07-01 9:30", "@at 2027-07-01 09:30"],
    ["2027-07-01", "@at 2027-07-01 00:00"],
    ["@at 2027-07-01T09:00-0400", "@at 2027-07-01T09:00:00-04:00"],
    ["@at 2027-07-01T09:00:00.000Z", "@at 2027-07-01T09:00:00Z"],
    ["@at 2027-03-14T09:00:00-05:00", "@at 2027-03-14 09:00"],
    ["manual", "@manual"],
    ["@never", "@manual"],
    ["Daily", "@daily"],
    ["every 5m", "@every 5m"],
  ])("%s gets the advice %s, which is clean", async (typed, meant) => {
    expect(await inZone(typed)).toMatchObject({
      code: 1,
      out: expect.stringContaining(`rite "${meant}"\n`),
    });
    expect((await inZone(meant)).code).toBe(0);
  });

  test.each([
    ["@at 2027-01-04 06:00", "2027-01-04T06:00:00-05:00"],
    ["@at 2027-07-01T09:00:30", "2027-07-01T09:00:30-04:00"],
    // A clock change skips the first, and repeats the second.
    ["@at 2027-03-14 02:30", "2027-03-14T03:00:00-04:00"],
    ["@at 2027-11-07 01:30", "2027-11-07T01:30:00-04:00"],
  ])("%s is read in its zone, as %s", async (typed, time) => {
    expect(await inZone(typed)).toMatchObject({
      code: 0,
      error: expect.stringContaining(`Once, at ${time}`),
    });
    const { out } = await call(["next", "--schedule", typed, "--time-zone=America/New_York"]);
    expect(out).toContain(time);
  });

  test.each([
    ["0 18 LW * *", "write L, and set businessDays: {roll: Preceding}"],
    ["0 0 18 15W * ?", "Write 15, and set businessDays: {roll: Following}"],
  ])("%s is pointed to businessDays", async (typed, advice) => {
    expect((await inZone(typed)).out).toContain(advice);
  });

  test.each([
    ["0 6 1 * *", "excludes: [{calendar: holidays}]", true],
    ["0 6 1 * *", "excludes: [{dates: ['2027-05-01']}]", true],
    ["0 6 1 * *", "excludes: [{dates: ['2027-05-02']}]", false],
    ["0 6 * * 1-5", "excludes: [{calendar: holidays}]", false],
  ])("%s with %s gets a hint at businessDays: %s", async (schedule, excludes, isHinted) => {
    const { out, error } = await lint(`schedule: "${schedule}"`, excludes);
    expect((out + error).includes("To move it instead")).toBe(isHinted);
  });

  test("with a day that does not exist is told so", async () => {
    expect((await inZone("@at 2027-02-30T09:00:00Z")).out).toContain("does not exist");
  });

  test("with @at in UTC is said in local time", async () => {
    const { error } = await inZone("@at 2027-07-01T09:00:00Z");
    expect(error).toContain("Once, at 2027-07-01T05:00:00-04:00 (America/New_York)");
    expect(error).toContain("timeZone does not move a time with an offset");
  });

  test("may have any offset in UTC, and either offset in a repeated hour", async () => {
    expect((await inZone("@at 2027-07-01T09:00:00+09:00", "Etc/UTC")).code).toBe(0);
    expect((await inZone("@at 2027-11-07T01:30:00-05:00")).code).toBe(0);
  });
});

describe("a field", () => {
  test.each([
    ["semaphores: []", "Did you mean spec.lock.semaphores?"],
    ["backoffLimit: 0", "Did you mean spec.jobTemplate.spec.backoffLimit?"],
    ["lock: {maxActiveRuns: 2}", "Did you mean spec.maxActiveRuns?"],
    ["depends_on: [a]", "Did you mean spec.after?"],
    ["successDeadline: 1h30m", "Did you mean successDeadlineSeconds: 5400?"],
    ["retry: {limit: 1, delayMinutes: 5}", "Did you mean delaySeconds: 300?"],
    ["timeout: 2d", "Did you mean spec.lock.atMostSeconds: 172800?"],
    ["jitterSeconds: 5m", "must be of type integer. Write 300"],
    ["successDeadlineSeconds: '07:30'", "Write a duration in seconds"],
    ["after: [{name: other/load}]", "after cannot cross namespaces"],
    ["cronJobRef: {name: other/load}", "cronJobRef cannot cross namespaces"],
    ["lock: {mutexes: [My_Books]}", "must be name or namespace/name"],
    ["excludes: [{dates: [24.12.2027]}]", "must be a day such as 2026-12-24"],
    ["manualRuns: {env: [A=1]}", "must be the name of a variable"],
    ["fleet: {prefer: [West]}", "only lower case letters"],
    ["successDeadlineSeconds: 0730", "reads 0730 as octal, which is 472. This field is a duration"],
    ["successDeadlineSeconds: 0900", "reads 0900 as 900. This field is a duration"],
    ["pauseAfterFailures: 010", "which is 8. Remove the leading 0"],
  ])("%s gets: %s", async (line, advice) => {
    expect(await lint("schedule: '@daily'", line)).toMatchObject({
      code: 1,
      out: expect.stringContaining(advice),
    });
  });

  test("with a file mode or a text may begin with 0", async () => {
    const volumes =
      "          volumes: [{name: keys, secret: {secretName: '0123', defaultMode: 0440}}]\n";
    const { code } = await call(
      ["lint", "--strict", "-"],
      lockedCronJob("schedule: '@daily'") + volumes,
    );
    expect(code).toBe(0);
  });

  test("with a deadline is said as a time of day", async () => {
    const { error } = await lint(
      "schedule: 0 1 * * *",
      "timeZone: Asia/Tokyo",
      "startingDeadlineSeconds: 300",
      "successDeadlineSeconds: 7200",
    );
    expect(error).toContain("must start by 2026-12-01T01:05:00+09:00");
    expect(error).toContain(
      "2 h, so the run of 2026-12-01T01:00:00+09:00 must succeed by 2026-12-01T03:00:00+09:00",
    );
  });
});

describe.each(["lint", "convert"])("%s", (command) => {
  test.each([
    "*/5 * * * * poll",
    "# m h dom\nMAILTO = ops\n\n15 4 * * mon-fri\troot rotate",
    "@reboot warm-up",
  ])("knows the crontab %j", async (text) => {
    const { code, out, error } = await call([command, "-"], `${text} --password=hunter2\n`);
    expect(code).toBe(1);
    expect(out + error).toContain("is a crontab");
    expect(out + error).not.toContain("hunter2");
  });

  // oxfmt-ignore
  test.each([
    ["CRON_TZ=America/Chicago\n45 8 * * 1-5 send", "zone is America/Chicago.", "America/Chicago"],
    ['\uFEFFCRON_TZ = "Etc/GMT+5"\r\n45 8 * * 1-5 send\r\nCRON_TZ=UTC', "zone is Etc/GMT+5.", "Etc/GMT+5"],
    ["0 1 * * * a\nCRON_TZ=Asia/Tokyo\n0 2 * * * b\n0 3 * * * c", "that of the machine from line 1, Asia/Tokyo from line 3.", "ZONE"],
    ["TZ=Asia/Tokyo\n0 1 * * * send", "env of the container: Asia/Tokyo.", "ZONE"],
    ["# CRON_TZ=Asia/Tokyo\n0 1 * * * send", "ZONE is the time zone of the machine", "ZONE"],
  ])("keeps the time zone of the crontab %j", async (text, sentence, timeZone) => {
    const { out, error } = await call([command, "-"], text);
    expect(out + error).toContain(sentence);
    expect(out + error).toContain(`-p '${JSON.stringify({ spec: { timeZone } })}'`);
  });

  test("takes a ConfigMap with a crontab for a manifest", async () => {
    const text = "kind: ConfigMap\ndata:\n  tab: |\n    0 1 * * * rotate\n";
    expect((await call([command, "-"], text)).code).toBe(0);
  });

  test("names an object of another scheduler", async () => {
    const { code, error } = await call(
      [command, "-"],
      "kind: CronWorkflow\nspec: {schedules: ['0 1 * * *']}\n",
    );
    expect(code).toBe(0);
    expect(error).toMatch(/CronWorkflow.*write a LockedCronJob/);
  });
});

describe("a calendar", () => {
  const calendarOf = (...lines: string[]): string =>
    [
      "BEGIN:VCALENDAR",
      "BEGIN:VEVENT",
      "DTSTART;VALUE=DATE:20150704",
      ...lines,
      "END:VEVENT",
      "END:VCALENDAR",
    ].join("\n");

  async function next(calendar: string, ...flags: string[]) {
    await using folder = await mkdtempDisposable(join(tmpdir(), "advice-"));
    const file = join(folder.path, "days.ics");
    await writeFile(file, calendar);
    return await call(["next", "--calendar", file, ...flags]);
  }

  test("keeps a listed day of any age, for a backfill", () => {
    expect(readCalendar({ "days.ics": calendarOf() }, NOW)).toMatchObject({
      times: { readings: [{ from: Date.UTC(2015, 6, 4) / 1000 }] },
    });
  });

  test.each([2016, 2050])("has its repetitions around --after in %i", async (year) => {
    const { out } = await next(
      calendarOf("RRULE:FREQ=YEARLY"),
      "--schedule=@daily",
      `--after=${year}-07-03T12:00:00Z`,
      "--count=1",
    );
    expect(out).toBe(`${year}-07-05T00:00:00Z\n`);
  });

  test("gets a warning if it ends before the last time that is shown", async () => {
    const { error } = await next(
      calendarOf(),
      "--schedule=@monthly",
      "--after=2015-01-01T00:00:00Z",
      "--count=12",
    );
    expect(error).toContain("has no day after 2015-07-04");
  });
});
