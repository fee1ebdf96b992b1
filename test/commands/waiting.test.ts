/** Runs that wait, with an operator at work. A Job stays active, unless it needs no pod. */
import { describe, expect, test, it } from "vitest";
import {
  MANUAL_ANNOTATION,
  NAME_LABEL,
  QUEUED_TRIGGER_PREFIX,
  TICK_ANNOTATION,
  TRIGGER_ANNOTATION,
} from "../../src/api/names.ts";
import { resources } from "../../src/kube/kinds.ts";
import { lockedCronJobs, manifest, objectOf } from "../../tools/lab/fixture.ts";
import { until } from "../../tools/until.ts";
import { describeInAll, itInAll } from "../harness/long.ts";
import { siteIn, itOnCluster } from "./site.ts";
import { WAITING } from "../../tools/lab/minutes.ts";

const namespace = "waiting";
const site = siteIn(namespace);
const NO_POD = { completions: 0, parallelism: 0 };

const command = (...argv: string[]) => site.command(...argv);

async function create(name: string, fields: object = {}, job: object = {}): Promise<void> {
  const object = manifest(({ metadata, spec }) => {
    metadata.name = name;
    Object.assign(spec, { schedule: WAITING, successfulJobsHistoryLimit: 100, ...fields });
    Object.assign(spec.jobTemplate.spec, job);
  });
  await site.client.create(lockedCronJobs, objectOf(lockedCronJobs, object, namespace));
}

const patch = (name: string, body: object) =>
  site.client.patch(lockedCronJobs, { namespace, name }, { type: "merge", body });
const annotate = (name: string, id: string) =>
  patch(name, { metadata: { annotations: { [TRIGGER_ANNOTATION]: id } } });
const read = (name: string) => site.client.get(resources.lockedCronJobs, { namespace, name });
const jobsOf = async (name: string) =>
  (await site.client.list(resources.jobs, { namespace, labelSelector: `${NAME_LABEL}=${name}` }))
    .items;
const hasJobs = (name: string, count: number) =>
  until(
    `${name} has ${count} Jobs`,
    () => jobsOf(name),
    (jobs) => jobs.length >= count,
  );
const waitOf = (name: string, reason: string) =>
  until(`${name} waits for ${reason}`, async () =>
    (await read(name)).status?.waiting?.find((one) => one.reason === reason),
  );
const historyOf = async (name: string): Promise<Record<string, string>[]> =>
  JSON.parse((await command("history", name, "-o", "json")).out);

describe.concurrent("no request is lost", () => {
  itInAll(
    "twenty triggers at once start twenty runs, and leave no annotation of their own",
    async () => {
      await create("twenty", {}, NO_POD);
      const ids = Array.from({ length: 20 }, (_, i) => `t${i}`);
      const results = await Promise.all(ids.map((id) => command("trigger", "twenty", "--id", id)));
      expect(results.map(({ code }) => code)).toEqual(ids.map(() => 0));
      const started = (await hasJobs("twenty", 20)).map(
        ({ metadata }) => metadata.annotations?.[MANUAL_ANNOTATION],
      );
      expect(new Set(started)).toEqual(new Set(ids.map((id) => `trigger/${id}`)));
      await until(
        "the annotations are removed",
        () => read("twenty"),
        ({ metadata }) =>
          !JSON.stringify(metadata.annotations ?? {}).includes(QUEUED_TRIGGER_PREFIX),
      );
    },
  );

  test("after --override, a trigger of kubectl waits and says why. If it is replaced, the history has it", async () => {
    await create("busy");
    await command("trigger", "busy", "--override");
    const name = (await hasJobs("busy", 1))[0]?.metadata.name;
    await annotate("busy", "first");
    const wait = await waitOf("busy", "JobAlreadyActive");
    expect(wait).toMatchObject({ source: "Trigger", request: "first", on: { kind: "Job", name } });
    expect((await command("status", "busy")).out).toMatch(
      new RegExp(`${wait.job} +Waiting .*Job ${name} is still active`),
    );
    await annotate("busy", "second");
    const runs = await until(
      "the record",
      () => historyOf("busy"),
      ({ length }) => length > 0,
    );
    expect(runs).toMatchObject([{ outcome: "Missed", reason: "Superseded", job: wait.job }]);
    expect(await jobsOf("busy")).toHaveLength(1);
  });

  it("several backfills at once all wait, until cancel or the removal of the annotation ends them", async () => {
    await create("ranges", { schedule: "0 0 * * *", suspend: true });
    const range = ["--from=2026-01-01T00:00:00Z", "--to=2026-01-05T00:00:00Z"];
    const results = await Promise.all(
      [1, 2, 3].map((id) => command("backfill", "ranges", ...range, `--id=${id}`, "--yes")),
    );
    expect(results.filter(({ code }) => code === 0)).toHaveLength(3);
    const statesAre = (states: string) =>
      until(
        `the states are ${states}`,
        async () =>
          (await site.get("ranges")).status?.requests?.map(({ state }) => state).join(" "),
        (seen) => seen === states,
      );
    expect(await command("cancel", "ranges", "--id=2")).toMatchObject({ code: 0 });
    await statesAre("Cancelled Open Open");
    expect(await command("cancel", "ranges", "--all")).toMatchObject({ code: 0 });
    await statesAre("Cancelled Cancelled Cancelled");
  });

  itInAll("a trigger behind a kept lock names it", async () => {
    await create("kept", { lock: { atLeastSeconds: 3_600 } }, NO_POD);
    await command("trigger", "kept", "--wait");
    await annotate("kept", "next");
    expect(await waitOf("kept", "AtLeastKept")).toMatchObject({
      endsWhen: "TimePasses",
      until: expect.any(String),
    });
    expect((await command("trigger", "kept")).out).toMatch(
      /It waits: .* lock.atLeastSeconds keeps its lock/,
    );
  });
});

describeInAll("where two features meet", () => {
  for (const concurrencyPolicy of ["Queue", "Forbid"])
    test(`${concurrencyPolicy}: the times of a pause that are backfilled run once`, async () => {
      const name = concurrencyPolicy.toLowerCase();
      await create(name, { schedule: "*/2 * * * * *", concurrencyPolicy, suspend: true }, NO_POD);
      const first = Date.parse((await waitOf(name, "Suspended")).scheduledTime ?? "");
      const times = [0, 2_000, 4_000].map((ms) => first + ms);
      const [from, , to] = times.map((time) => new Date(time).toISOString());
      await until("the times have passed", () => Date.now() > times[2]!);
      await command("backfill", name, `--from=${from}`, `--to=${to}`, "--yes");
      await command("resume", name);
      await until(
        "the backfill is done",
        () => read(name),
        ({ status }) => Date.parse(status?.backfill?.cursor ?? "") === times[2],
      );
      const started = async () =>
        (await jobsOf(name)).map(({ metadata }) =>
          Date.parse(metadata.annotations?.[TICK_ANNOTATION] ?? ""),
        );
      const all = await until(
        "a later run",
        started,
        (ticks) =>
          ticks.some((tick) => tick > times[2]!) && times.every((time) => ticks.includes(time)),
      );
      await command("suspend", name);
      expect(all.filter((tick) => tick <= times[2]!).toSorted((a, b) => a - b)).toEqual(times);
    });

  itOnCluster(
    "a manual Job whose name is too long for its pods does not block the schedule",
    async () => {
      const name = "export".padEnd(52, "x");
      await create(name, {}, { completionMode: "Indexed", completions: 2, parallelism: 2 });
      await command("trigger", name);
      const { job } = await waitOf(name, "CreateRefused");
      await patch(name, { spec: { schedule: "* * * * *" } });
      expect((await hasJobs(name, 1))[0]?.metadata.name).toMatch(/-\d+$/);
      expect(await historyOf(name)).toMatchObject([
        { outcome: "Missed", reason: "CreateRefused", job },
      ]);
    },
  );

  test("the oldest waiter gets its two mutexes before younger ones get one of them", async () => {
    const needs = { holder: ["b"], older: ["a", "b"], younger: ["a"] };
    for (const [name, mutexes] of Object.entries(needs)) {
      await create(name, { lock: { mutexes } });
      await command("trigger", name);
      await (name === "holder" ? hasJobs(name, 1) : waitOf(name, "MutexBusy"));
    }
    expect((await waitOf("younger", "MutexBusy")).message).toMatch(
      /of waiting\/older has waited longer/,
    );
    await command("stop", "holder");
    await hasJobs("older", 1);
    expect(await jobsOf("younger")).toEqual([]);
    await command("stop", "older");
    await hasJobs("younger", 1);
  });
});
