/** Commands of the CLI that talk to a cluster, and the schedules of the spec, with an operator at work. */
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
import type { Job, LockedCronJob, PodTemplate } from "../../src/api/types.ts";
import {
  MANUAL_ANNOTATION,
  NAME_LABEL,
  SCHEDULE_NAMES_ANNOTATION,
  SCHEDULE_NAMES_ENV,
  TICK_ANNOTATION,
} from "../../src/api/names.ts";
import { resources } from "../../src/kube/kinds.ts";
import { resourceType, type KubeClient, type KubeObject } from "../../src/kube/index.ts";
import { call } from "../../tools/lab/call.ts";
import { openCluster, type ControlPlaneCluster } from "../../tools/cluster/cluster.ts";
import { until } from "../../tools/until.ts";
import { startReplica, type Replica } from "../../tools/lab/replica.ts";
import {
  clientOf,
  lockedCronJobs,
  manifest,
  objectOf,
  type Manifest,
} from "../../tools/lab/fixture.ts";

const jobs = resourceType<Job>("batch/v1", "Job", "jobs");

let cluster: ControlPlaneCluster;
let admin: KubeClient;
let replica: Replica;

const SYSTEM = "commands-system";
const STILL = "still";

const start = (): Promise<Replica> =>
  startReplica({
    name: "replica-a",
    kubeconfig: cluster.kubeconfigPath,
    // One that is late with an answer would be told of in every status.
    redis: [],
    namespace: SYSTEM,
    // The commands would warn of a Lease that is renewed late.
    flags: [`--watch-namespaces=team,${STILL}`, "--membership-lease-seconds=300"],
  });

beforeAll(async () => {
  cluster = await openCluster(inject("cluster").name);
  admin = clientOf(cluster.adminKubeconfig);
  for (const name of [SYSTEM, "team", STILL]) await cluster.kubectl(["create", "namespace", name]);
  replica = await start();
  await replica.ready();
});
afterAll(async () => {
  await replica?.stop();
  await admin?.[Symbol.asyncDispose]();
});

/**
 * Jobs are made suspended, so that the cluster has nothing to do with them. Each tick runs, also when the operator stands still for
 * several.
 */
async function create(name: string, change: (spec: Manifest["spec"]) => void): Promise<Manifest> {
  const object = manifest((m) => {
    m.metadata.name = name;
    m.spec.catchUp = { policy: "All" };
    m.spec.jobTemplate.spec.suspend = true;
    change(m.spec);
  });
  return admin.create(lockedCronJobs, objectOf(lockedCronJobs, object, "team"));
}

const stateOf = async (name: string): Promise<LockedCronJob> =>
  (await admin.get(lockedCronJobs, { namespace: "team", name })) as unknown as LockedCronJob;

/** Waits for the status to say so. */
async function statusOf(
  name: string,
  holds: (status: NonNullable<LockedCronJob["status"]>) => boolean,
): Promise<NonNullable<LockedCronJob["status"]>> {
  let status: LockedCronJob["status"];
  await until(`${name} has the status wanted`, async () => {
    ({ status } = await stateOf(name));
    return status?.conditions !== undefined && holds(status);
  });
  return status ?? {};
}

async function jobsOf(name: string): Promise<Job[]> {
  const labelSelector = `${NAME_LABEL}=${name}`;
  return (await admin.list(jobs, { namespace: "team", labelSelector })).items;
}

const command = (...argv: string[]) =>
  call([...argv, "--kubeconfig", cluster.kubeconfigPath], "", Date.now);

// Each waits for seconds to come.
describe.concurrent("a schedule", () => {
  test("with seconds runs at them, under names that count seconds", async () => {
    await create("seconds", (spec) => {
      spec.schedule = "*/2 * * * * *";
      spec.concurrencyPolicy = "Allow";
    });
    await until("two runs", async () => (await jobsOf("seconds")).length >= 2);
    for (const { metadata } of await jobsOf("seconds")) {
      const second = Number(metadata.name.slice("seconds-".length));
      expect(second % 2).toBe(0);
      expect(Date.parse(metadata.annotations?.[TICK_ANNOTATION] ?? "")).toBe(second * 1000);
    }
    await command("suspend", "seconds", "-n", "team");
  });

  test("of an interval below a minute runs each time, under names that count seconds", async () => {
    const { metadata } = await create("often", (spec) => {
      spec.schedule = "@every 2s";
      spec.concurrencyPolicy = "Allow";
    });
    await until("three runs", async () => (await jobsOf("often")).length >= 3);
    const created = Date.parse(metadata.creationTimestamp ?? "") / 1_000;
    // Counted from its creation; by minutes two of three would have had one name.
    for (const job of await jobsOf("often")) {
      const seconds = Number(job.metadata.name.slice("often-".length)) - created;
      expect([seconds > 0, seconds % 2]).toEqual([true, 0]);
    }
    await command("suspend", "often", "-n", "team");
  });

  test("of several is shown with numbers for H, and each with its zone", async () => {
    await create("several", (spec) => {
      delete spec.schedule;
      spec.timeZone = "Europe/Berlin";
      spec.schedules = [
        { schedule: "H 3 * * *" },
        { schedule: "0 9 * * *", timeZone: "Asia/Tokyo", name: "tokyo" },
      ];
    });
    const status = await statusOf("several", (s) => s.resolvedSchedules !== undefined);
    expect(status.resolvedSchedules).toEqual([
      { schedule: expect.stringMatching(/^[1-5]?\d 3 \* \* \*$/), timeZone: "Europe/Berlin" },
      { schedule: "0 9 * * *", timeZone: "Asia/Tokyo", name: "tokyo" },
    ]);
    expect(status.nextScheduleTimes).toHaveLength(5);
    expect((await command("status", "several", "-n", "team")).out).toContain("tokyo: 0 9 * * *");
  });

  test("of several, by their names: the Job, its pods and the decision say whose tick it is", async () => {
    await create("named", (spec) => {
      delete spec.schedule;
      spec.concurrencyPolicy = "Allow";
      spec.schedules = [
        { schedule: "*/2 * * * * *", name: "even" },
        { schedule: "* * * * * *", name: "each" },
      ];
    });
    const status = await statusOf("named", (s) => (s.decisions?.length ?? 0) >= 2);
    for (const { message, scheduledTime = "" } of status.decisions ?? []) {
      const names = Date.parse(scheduledTime) % 2_000 === 0 ? "even, each" : "each";
      expect(message).toMatch(new RegExp(`^created Job named-\\d+ \\(schedule ${names}\\)$`));
    }
    for (const { metadata, spec } of await jobsOf("named")) {
      const names = Date.parse(metadata.annotations?.[TICK_ANNOTATION] ?? "") % 2_000;
      const { template } = spec as { template: PodTemplate };
      const said = names === 0 ? "even,each" : "each";
      expect(metadata.annotations?.[SCHEDULE_NAMES_ANNOTATION]).toBe(said);
      expect(template.metadata?.annotations?.[SCHEDULE_NAMES_ANNOTATION]).toBe(said);
      expect(template.spec.containers[0]?.env).toContainEqual({
        name: SCHEDULE_NAMES_ENV,
        value: said,
      });
    }
    await command("suspend", "named", "-n", "team");
  });

  test("that a clock change skips says so when the policy is that of a CronJob", async () => {
    await create("tricks", (spec) => {
      spec.schedule = "0 0 * * 0";
      spec.timeZone = "Asia/Beirut";
      spec.dstPolicy = "Kubernetes";
    });
    const safe = (s: NonNullable<LockedCronJob["status"]>) =>
      s.conditions?.find(({ type }) => type === "ClockChangeSafe");
    const status = await statusOf("tricks", (s) => safe(s) !== undefined);
    expect(safe(status)).toMatchObject({ status: "False", reason: "RunsAffected" });
    expect(status.tzdata).toMatch(/^20\d\d[a-z]$/);
  });

  test("that the calendar alone can refuse is a condition and an event", async () => {
    await create("wrong", (spec) => (spec.schedule = `H(9-1) ${"1,".repeat(99)}1 * * *`));
    const status = await statusOf("wrong", (s) => s.conditions !== undefined);
    expect(status.conditions).toContainEqual(
      expect.objectContaining({
        type: "ScheduleValid",
        status: "False",
        reason: "UnparseableSchedule",
      }),
    );
    const range = ["--from=2026-01-01T00:00:00Z", "--to=2026-01-02T00:00:00Z"];
    for (const argv of [["trigger"], ["backfill", ...range]]) {
      const { code, error } = await command(...argv, "wrong", "-n", "team");
      expect([code, error]).toEqual([1, expect.stringContaining("wrong: no run can start. ")]);
    }
    expect((await stateOf("wrong")).metadata.annotations).toBeUndefined();
  });

  test("of the past, by its window, never fires and is ready", async () => {
    await create("past", (spec) => {
      spec.schedule = "* * * * *";
      spec.notAfter = "2020-01-01T00:00:00Z";
    });
    const status = await statusOf("past", (s) => s.conditions !== undefined);
    expect(status.conditions).toContainEqual(
      expect.objectContaining({ type: "ScheduleValid", status: "True", reason: "NeverFires" }),
    );
  });

  test("with jitter starts late by what its status announced", async () => {
    await create("jitter", (spec) => {
      spec.schedule = "*/5 * * * * *";
      spec.jitterSeconds = 4;
      spec.concurrencyPolicy = "Allow";
    });
    const { nextScheduleTimes = [] } = await statusOf("jitter", (s) => !!s.nextScheduleTimes);
    const announced = nextScheduleTimes.map((time) => Date.parse(time));
    // Some tick of five that is put off.
    const due = announced.find((at) => at % 5_000 !== 0) ?? NaN;
    const tick = Math.floor(due / 5_000) * 5;
    const created = await replica.line(
      `the tick ${tick} is claimed`,
      (line) => line.key === "team/jitter" && Date.parse(line.tick ?? "") === tick * 1000,
    );
    expect(Date.parse(created.time ?? "")).toBeGreaterThanOrEqual(due);
    await until("its run", async () =>
      (await jobsOf("jitter")).some(({ metadata }) => metadata.name === `jitter-${tick}`),
    );
    await command("suspend", "jitter", "-n", "team");
  });
});

describe("lockedcron", () => {
  test("list shows what comes next, soonest first, and what is wrong", async () => {
    const { code, out } = await command("list", "--namespace=team");
    expect(code).toBe(0);
    const rows = out
      .trim()
      .split("\n")
      .map((line) => line.split(/ {3,}/));
    expect(rows[0]).toEqual("NAME SCHEDULE TIMEZONE ACTIVE LAST NEXT PROBLEM".split(" "));
    const several = rows.find(([name]) => name === "several");
    expect(several?.slice(1, 3)).toEqual(["H 3 * * *; 0 9 * * *", "Europe/Berlin"]);
    expect(rows.find(([name]) => name === "wrong")?.at(-1)).toBe("UnparseableSchedule");
    expect(rows.find(([name]) => name === "past")?.slice(-2)).toEqual(["never", "-"]);
    const wrong = await command("list", "-A", "--problems");
    // Others use this cluster, too.
    expect(wrong.out.split("\n").filter((line) => line.startsWith("team "))).toEqual([
      expect.stringMatching(/^team +wrong +H\(9-1\) [1,]{32}… /),
    ]);
  });

  test("list of a namespace without any says so", async () => {
    expect(await command("list", "-n", SYSTEM)).toEqual({
      code: 0,
      out: "",
      error: `No LockedCronJobs found in namespace ${SYSTEM}. To search all namespaces, add -A.\n`,
    });
  });

  test("trigger starts one run for an id, also while suspended; backfill runs past ticks again", async () => {
    await create("asked", (spec) => Object.assign(spec, { schedule: "0 0 * * *", suspend: true }));
    const asked = await command("trigger", "asked", "-n", "team", "--id=one");
    const [, job] = /Its Job is (asked-m\w+) \(id one\)\n$/.exec(asked.out) ?? [];
    expect(asked).toMatchObject({ code: 0, error: "" });
    await statusOf("asked", (s) => s.lastTrigger === "one" && s.activeCount === 1);
    await command("trigger", "asked", "-n", "team", "--id=one");
    const range = ["--from=2026-01-01T00:00:00Z", "--to=2026-01-02T00:00:00Z", "--policy=Allow"];
    const { code, out } = await command(
      "backfill",
      "asked",
      "-n",
      "team",
      "--id=jan",
      ...range,
      "--yes",
    );
    expect([code, out]).toEqual([
      0,
      "team/asked: backfill requested for the runs from 2026-01-01T00:00:00Z on (id jan)\nWhether 2 of these periods have been done is not known, so check your own data.\n",
    ]);
    await statusOf("asked", (s) => s.backfill?.cursor === "2026-01-02T00:00:00Z");
    // The status tells of a run when it is claimed, which is before its Job is there.
    await until("three runs", async () => (await jobsOf("asked")).length >= 3);
    const manual = (await jobsOf("asked")).map(
      (job) => job.metadata.annotations?.[MANUAL_ANNOTATION],
    );
    expect((await jobsOf("asked")).map(({ metadata }) => metadata.name)).toContain(job);
    expect(manual.map(String).toSorted((a, b) => a.localeCompare(b))).toEqual([
      "backfill/jan",
      "backfill/jan",
      "trigger/one",
    ]);
    // It waits until the active runs are over.
    const second = ["--from=2026-02-01T00:00:00Z", "--to=2026-02-02T00:00:00Z", "--id=feb"];
    expect((await command("backfill", "asked", "-n", "team", ...second, "--yes")).code).toBe(0);
    // With Allow, the next one passes it.
    expect((await command("backfill", "asked", "-n", "team", ...range, "--yes")).code).toBe(0);
    await statusOf(
      "asked",
      (s) => s.requests?.map(({ state }) => state).join() === "Done,Done,Open",
    );
  });

  test("backfill of a range without a scheduled time is refused, and names the next one", async () => {
    await create("daily", (spec) => Object.assign(spec, { schedule: "0 0 * * *", suspend: true }));
    const range = ["--from=2026-01-01T01:00:00Z", "--to=2026-01-01T02:00:00Z"];
    expect(await command("backfill", "daily", "-n", "team", ...range)).toMatchObject({
      code: 1,
      error: expect.stringContaining("There are runs from 2026-01-02T00:00:00Z on"),
    });
  });

  test("trigger --wait ends with the run, and says whether it was successful", async () => {
    await create("awaited", (spec) => {
      spec.schedule = "0 0 31 2 *";
      // Its Job may be gone before the command has seen it.
      spec.successfulJobsHistoryLimit = 0;
      Object.assign(spec.jobTemplate.spec, { suspend: false, completions: 0, parallelism: 0 });
    });
    expect((await command("trigger", "awaited", "-n", "team", "--wait")).code).toBe(0);
    await create("failing", (spec) => {
      spec.schedule = "0 0 31 2 *";
      Object.assign(spec.jobTemplate.spec, { suspend: false, activeDeadlineSeconds: 1 });
    });
    const failed = await command("trigger", "failing", "-n", "team", "--wait");
    expect(failed.code).toBe(1);
    expect(failed.error).toMatch(/^Job failing-m\w+ has failed\.\nReason: DeadlineExceeded$/m);
  });

  test.each([
    [["trigger"], ["NAME is missing"]],
    [["trigger", "a", "b"], ['"b" is too much. Give one NAME.']],
    [
      ["backfill", "a", "--to=noon", "--policy=Skip"],
      [
        "--from is missing",
        '--to: "noon" is not a time, or does not exist. Write it like 2027-01,',
        '--policy: "Skip" is not one of Forbid, Allow.',
      ],
    ],
    [
      ["backfill", "a", "--from=2026-01-02T00:00:00Z", "--to=2026-01-01T00:00:00Z"],
      ["--to is before --from"],
    ],
    [
      ["backfill", "a", "--from=9999-01-01T00:00:00Z", "--to=9999-01-01T00:00:00Z"],
      ['--from: "9999-01-01T00:00:00Z" is in the future. Use a time that has passed.'],
    ],
  ])("%j names everything that is wrong", async (argv, problems) => {
    const { code, error } = await command(...argv);
    expect(code).toBe(2);
    for (const problem of problems) expect(error).toContain(problem);
  });

  test("status shows times, lock, runs and why ticks ran", async () => {
    await statusOf("seconds", (s) => (s.decisions ?? []).length > 0);
    const { code, out } = await command("status", "seconds", "-n", "team");
    expect(code).toBe(0);
    expect(out).toMatch(
      /^Name: +team\/seconds\nState: .*\nNext run: .*\nSchedule: +\*\/2 \* \* \* \* \* \(UTC\)\n/,
    );
    expect(out).toMatch(
      /\nRuns:\n {2}NAME .*\n(.* Waiting .*\n)? {2}seconds-\d+ +Suspended +\d+s +spec.suspend of the Job is true\n/,
    );
    expect(out).toMatch(
      /\nDecisions:\n {2}DECIDED AT .*\n {2}\S+Z +\S+Z +Launched +(Due|CaughtUp)/,
    );
    const json = await command("status", "seconds", "-n", "team", "-o", "json");
    expect(JSON.parse(json.out)).toMatchObject({ observedGeneration: expect.any(Number) });
  });

  test("locks shows what the cluster knows when it is not told where Redis is", async () => {
    const of = [`--namespace=${SYSTEM}`, "--watch-namespaces=team"];
    const { code, out, error } = await command("locks", ...of);
    expect(code).toBe(0);
    expect(error).toContain("--redis is not set");
    expect(out).toMatch(/\n\S*team\/seconds\S* +\S+ +not asked/);
  });

  test("suspend and resume act once, and name what is not there", async () => {
    expect(await command("suspend", "several", "nobody", "-n", "team")).toEqual({
      code: 1,
      out: "team/several: suspended\nOn resume, up to 100 missed runs start.\n",
      error: expect.stringMatching(/^lockedcron suspend: .*"?nobody"? not found/),
    });
    await until("it has the pause", async () => (await stateOf("several")).status?.pauses);
    expect((await command("suspend", "several", "-n", "team")).out).toBe(
      "team/several: already suspended\n",
    );
    expect((await command("resume", "several", "-n", "team")).out).toMatch(
      /^team\/several: resumed\nThe .* starts? /,
    );
    await until("the pause is gone", async () => !(await stateOf("several")).status?.pauses);
  });

  test("says what a cluster lacks, in one line", async () => {
    const missing = await command("status", "nobody", "-n", "team");
    expect(missing).toMatchObject({ code: 1, out: "" });
    expect(missing.error).toMatch(/^lockedcron status: .*nobody.*not found[^\n]*\n$/);
  });
});

test("an operator that starts anew writes nothing to objects that have not changed", async () => {
  const namespace = STILL;
  const make = async (name: string, change: (spec: Manifest["spec"]) => void): Promise<void> => {
    const object = manifest((m) => {
      m.metadata.name = name;
      m.spec.schedule = "0 0 31 2 *";
      change(m.spec);
    });
    await admin.create(lockedCronJobs, objectOf(lockedCronJobs, object, namespace));
  };
  const isTold = async (
    name: string,
    holds: (status: NonNullable<LockedCronJob["status"]>) => boolean,
  ): Promise<void> => {
    await until(`${namespace}/${name} is told of`, async () => {
      const { status } = await admin.get(lockedCronJobs, { namespace, name });
      return (
        status?.conditions !== undefined && holds(status as NonNullable<LockedCronJob["status"]>)
      );
    });
  };
  for (let i = 0; i < 5; i++) await make(`never-${i}`, () => {});
  await make("suspended", (spec) => (spec.suspend = true));
  await make("wrong", (spec) => (spec.schedule = "H(9-1) * * * *"));
  await make("active", (spec) => {
    spec.jobTemplate.spec.suspend = true;
    // Its lock outlives the operator's absence, however long that is.
    spec.lock = { leaseSeconds: 3_600 };
  });
  await make("done", (spec) => {
    Object.assign(spec.jobTemplate.spec, { completions: 0, parallelism: 0 });
  });
  for (const name of ["active", "done"]) {
    expect((await command("trigger", name, "-n", namespace)).code).toBe(0);
  }
  // All that there is to say of them is said, and their Jobs are let go.
  const names = ["never-0", "never-1", "never-2", "never-3", "never-4", "suspended", "wrong"];
  for (const name of [...names, "active", "done"]) {
    await isTold(name, ({ conditions = [] }) =>
      conditions.some(({ type }) => type === "TemplateAccepted" || type === "Stalled"),
    );
  }
  await isTold("done", ({ decisions, activeCount }) => {
    return decisions?.at(-1)?.decision === "Finished" && activeCount === 0;
  });
  await isTold("active", ({ active }) => active?.[0]?.uid !== undefined);
  await until("no Job is held, and its controller has said what it has to say", async () => {
    const { items } = await admin.list(jobs, { namespace });
    return items.every(
      ({ metadata, status }) =>
        metadata.finalizers === undefined &&
        // Its later changes cost the API server less.
        !("managedFields" in metadata) &&
        status?.conditions?.some(({ type }) => type === "Suspended" || type === "Complete"),
    );
  });
  const versions = async (): Promise<Record<string, string | undefined>> => {
    const found: Record<string, string | undefined> = {};
    for (const type of [lockedCronJobs, resources.ledgers, jobs]) {
      for (const { metadata } of (await admin.list<KubeObject>(type, { namespace })).items) {
        found[`${type.plural}/${metadata.name}`] = metadata.resourceVersion;
      }
    }
    return found;
  };
  // Those of the tests before run by the minute or the second.
  await cluster.kubectl(["delete", "lockedcronjobs", "--all", "--namespace", "team"]);
  await replica.stop();
  const before = await versions();
  // How long its lock is valid moves on, and is told now and then.
  delete before["lockedcronjobs/active"];
  expect(Object.keys(before)).toHaveLength(8 + 9 + 2);
  replica = await start();
  await replica.ready();
  const sum = async (metric: RegExp): Promise<number> => {
    const lines = (await replica.metrics()).split("\n").filter((line) => metric.test(line));
    return lines.reduce((total, line) => total + Number(line.split(" ").at(-1)), 0);
  };
  await until("each has been looked at", async () => {
    return (await sum(/^lockedcron_workqueue_work_seconds_count/)) >= 9;
  });
  // A status is looked at after its object: this one's comes last.
  await make("probe", () => {});
  await isTold("probe", ({ conditions }) => conditions !== undefined);
  expect(await versions()).toMatchObject(before);
  // A write that changes nothing leaves the version as it was: they are counted, too. The probe has a few of its own, and a run
  // that is active one for how long its lock is valid.
  expect(await sum(/kube_requests_total\{verb="patch",resource="lockedcronjobs"/)).toBeLessThan(5);
});
