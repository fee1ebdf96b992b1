import { withSimulated } from "./world/command-line.ts";
import { expect, test } from "vitest";
import { parse } from "yaml";
import type { EnvVar, Job } from "../../src/api/types.ts";
import { valueAt } from "../../src/base/is-record.ts";
import type { RunEntry } from "../../src/cli/commands/next/output.ts";
import { resources } from "../../src/kube/kinds.ts";
import { call } from "../../tools/lab/call.ts";
import { calendar, job, together } from "../cli/given-files.ts";
import { NAMESPACE } from "./world/replicas.ts";

/** Easter, a clock change in Berlin and the end of a month are between them. */
const [CREATED, END] = ["2027-03-26T12:00:00Z", "2027-04-06T00:00:00Z"];
const BERLIN = "timeZone: Europe/Berlin";
const CLOSED = "excludes: [{ calendar: closed }]";
const CALENDAR = calendar("2027-03-26\n2027-03-29\n2027-04-02\n2999-01-01", NAMESPACE);
const SPECS = {
  late: ['schedule: "0 0 * * FRI"', BERLIN, CLOSED, "businessDays: {}"],
  early: ['schedule: "0 18 * * SUN"', BERLIN, CLOSED, "businessDays: { roll: Preceding }"],
  follower: ["after: [{ name: late }]"],
  third: ["after: [{ name: follower }]"],
  "early-follower": ["after: [{ name: early }]"],
  own: ['schedule: "0 9 L * *"', "after: [{ name: late }]"],
  night: ['schedule: "30 2 27-30 * *"', BERLIN, CLOSED],
  spread: ['schedule: "H H * * WED"', 'notBefore: "2027-03-30T00:00:00Z"'],
  zones: [
    'schedules: [{ schedule: "0 1 1 * *", timeZone: Asia/Tokyo }, { schedule: "0 23 1 * *" }]',
  ],
  interval: ['schedule: "@every 100h"'],
  once: ['schedule: "@at 2027-03-30 00:00"', BERLIN],
};
const JOBS = Object.entries(SPECS).map(([name, spec]) =>
  job(name, ...spec, "concurrencyPolicy: Queue"),
);

const ms = (time: string | null | undefined) => (time ? Date.parse(time) : null);
const inOrder = (runs: object[]) => runs.map((run) => JSON.stringify(run)).toSorted();

test("Jobs start at the times that next -f has shown, with its dates and periods", async () => {
  const { out } = await call(
    ["next", "-f", "-", "-o", "json", "--after", CREATED],
    together(CALENDAR, ...JOBS),
  );
  const shown = (JSON.parse(out) as RunEntry[]).filter(({ movedTime }) => movedTime < END);
  expect(new Set(shown.map(({ name }) => name))).toEqual(new Set(Object.keys(SPECS)));

  const started = new Map<string, object>();
  const workOf = ({ metadata, spec }: Job) => {
    const [{ env }] = valueAt(spec, "template.spec.containers") as [{ env: EnvVar[] }];
    const variable = (name: string) => env.find((one) => one.name === `LOCKEDCRON_${name}`)?.value;
    started.set(metadata.name, {
      name: metadata.ownerReferences?.[0]?.name,
      date: variable("SCHEDULED_DATE"),
      period: [variable("PREVIOUS_TIME"), variable("SCHEDULED_TIME")].map(ms),
      moved: [
        variable("PREVIOUS_MOVED_TIME") ?? variable("PREVIOUS_TIME"),
        variable("MOVED_TIME") ?? variable("SCHEDULED_TIME"),
      ].map(ms),
      minute: metadata.creationTimestamp?.slice(0, 16),
    });
    return { lastsMs: 200, stopsMs: 100, fails: false };
  };
  await withSimulated(
    { namespace: "team", workOf, stepMs: 3_600_000 },
    async ({ stage: { api, time }, replicas }) => {
      const until = (at: number) =>
        new Promise<void>((resolve) => void time.after(at - time.now, resolve));
      // An idle replica costs CPU time. A run that is due at another time starts at the next return, in a minute that was not shown.
      for (const at of new Set([
        CREATED,
        ...shown.map(({ movedTime }) => movedTime).toSorted(),
        END,
      ])) {
        replicas.killAll(true);
        await until(Date.parse(at) - 40_000);
        replicas.startAll();
        await until(Date.parse(at));
        if (at === CREATED) {
          api.create(resources.configMaps, parse(CALENDAR));
          for (const text of JOBS) api.create(resources.lockedCronJobs, parse(text));
        }
        await until(Date.parse(at) + 15_000);
      }
    },
  );

  const expected = shown.map((run) => ({
    name: run.name,
    date: run.scheduledDate,
    period: [run.previousTime, run.scheduledTime].map(ms),
    moved: [run.previousMovedTime, run.movedTime].map(ms),
    minute: run.movedTime.slice(0, 16),
  }));
  expect(inOrder([...started.values()])).toEqual(inOrder(expected));
});
