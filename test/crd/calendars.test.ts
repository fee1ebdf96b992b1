/** A calendar of spec.excludes, with an operator at work. */
import { expect, test } from "vitest";
import { CALENDAR_LABEL } from "../../src/api/names.ts";
import type { LockedCronJobStatus } from "../../src/api/types.ts";
import { resourceType, type KubeObject } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { until } from "../../tools/until.ts";
import { lockedCronJobs, manifest, objectOf } from "../../tools/lab/fixture.ts";
import { operatorIn } from "./operated.ts";

const configMaps = resourceType<KubeObject & { data: object }>("v1", "ConfigMap", "configmaps");

const events = resourceType<KubeObject & { reason: string }>("v1", "Event", "events");

const SYSTEM = "calendars-system";
const TEAM = "calendars-team";
const KEY = { namespace: SYSTEM, name: "holidays" };

/** Midnight some days after a day of next year. */
const day = (n: number): string =>
  new Date(Date.UTC(new Date().getUTCFullYear() + 1, 5, 1 + n)).toISOString().slice(0, 10);

const site = operatorIn(TEAM, SYSTEM);

async function expectStatus(what: string, wanted: (status: LockedCronJobStatus) => unknown) {
  const key = { namespace: TEAM, name: "report" };
  await until(what, async () => {
    const { status } = await site.admin.get(resources.lockedCronJobs, key);
    return status?.conditions !== undefined && wanted(status);
  });
}

const firstIs = (n: number) => (status: LockedCronJobStatus) =>
  status.nextScheduleTime === `${day(n)}T00:00:00Z`;

test("no run is scheduled until the calendar exists, and an edit of it applies", async () => {
  const first = day(0);
  const report = manifest((m) => {
    m.metadata.name = "report";
    m.spec.schedule = "@daily";
    m.spec.notBefore = `${first}T00:00:00Z`;
    m.spec.excludes = [{ calendar: KEY.name }];
  });
  await site.admin.create(lockedCronJobs, objectOf(lockedCronJobs, report, TEAM));
  await expectStatus("it waits for the calendar", ({ conditions = [], nextScheduleTime }) =>
    conditions.some(
      ({ type, status, reason, message }) =>
        type === "ScheduleValid" &&
        status === "False" &&
        reason === "CalendarUnavailable" &&
        message.includes(`a ConfigMap in namespace ${SYSTEM}`) &&
        nextScheduleTime === undefined,
    ),
  );

  const data = { "dates.txt": `${first}/${day(1)} # closed` };
  const metadata = { ...KEY, labels: { [CALENDAR_LABEL]: "true" } };
  await site.admin.create(configMaps, { apiVersion: "v1", kind: "ConfigMap", metadata, data });
  await expectStatus("the dates are excluded", firstIs(2));

  const event = `DTSTART;VALUE=DATE:${first.replaceAll("-", "")}`;
  const lines = ["BEGIN:VCALENDAR", "BEGIN:VEVENT", event, "END:VEVENT", "END:VCALENDAR", ""];
  const edited = { "dates.txt": null, "closed.ics": lines.join("\r\n") };
  await site.admin.patch(configMaps, KEY, { type: "merge", body: { data: edited } });
  await expectStatus("the event is excluded", firstIs(1));

  const job = { namespace: TEAM, name: "report" };
  const choose = (choice: object) =>
    site.admin.patch(resources.lockedCronJobs, job, {
      type: "merge",
      body: { spec: { excludes: [{ calendar: KEY.name, ...choice }] } },
    });
  const days = Buffer.from(`\uFEFF${day(1)} # Bridge day`, "utf16le").toString("base64");
  await site.admin.patch(configMaps, KEY, { type: "merge", body: { binaryData: { days } } });
  await expectStatus("the day in binaryData is excluded", firstIs(2));
  await choose({ only: ["bridge*"] });
  await expectStatus("only the chosen day is excluded", firstIs(0));
  await choose({ except: ["*"] });
  await expectStatus("no day is left", ({ conditions = [] }) =>
    conditions.some(
      ({ type, reason }) => type === "CalendarsHealthy" && reason === "CalendarRunsOut",
    ),
  );
  await until("the warning", async () => {
    const { items } = await site.admin.list(events, { namespace: TEAM });
    return items.some(({ reason }) => reason === "CalendarRunsOut");
  });

  const daily = { ...report.spec, notBefore: undefined };
  const old = { ...report, metadata: { name: "old" }, spec: daily };
  await site.admin.create(lockedCronJobs, objectOf(lockedCronJobs, old, TEAM));
  const range = ["--from=2026-01-01T00:00:00Z", "--to=2026-01-02T00:00:00Z"];
  const { out } = await site.command("backfill", "old", "-n", TEAM, ...range, "--yes");
  expect(out).toContain("from 2026-01-01T00:00:00Z on, unless a calendar excludes them");

  await site.admin.delete(configMaps, KEY);
  await expectStatus(
    "there is no calendar",
    ({ nextScheduleTime }) => nextScheduleTime === undefined,
  );
  expect(site.replica.alive()).toBe(true);
});
