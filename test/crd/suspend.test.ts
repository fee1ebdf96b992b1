/** `lockedcron suspend` and `resume` for many LockedCronJobs, for a time, and for the whole cluster, with an operator at work. */
import { expect, test } from "vitest";
import { NAME_LABEL } from "../../src/api/names.ts";
import type { CronJob } from "../../src/api/cron-job.ts";
import type { LockedCronJob } from "../../src/api/types.ts";
import { markOf } from "../../src/domain/objects/move-mark.ts";
import { jobs } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { until } from "../../tools/until.ts";
import { lockedCronJobs, manifest, objectOf, type Manifest } from "../../tools/lab/fixture.ts";
import { operatorIn } from "./operated.ts";

const SYSTEM = "suspend-system";
const TEAM = "suspend-team";

const site = operatorIn(TEAM, SYSTEM);

async function create(name: string, schedule: string, spec: Partial<Manifest["spec"]> = {}) {
  const object = manifest((m) => {
    m.metadata.name = name;
    m.metadata.labels = { app: name };
    Object.assign(m.spec, { schedule, concurrencyPolicy: "Allow", ...spec });
    m.spec.jobTemplate.spec.suspend = true;
  });
  await site.admin.create(lockedCronJobs, objectOf(lockedCronJobs, object, TEAM));
}

const read = async (name: string): Promise<LockedCronJob> =>
  (await site.admin.get(lockedCronJobs, { namespace: TEAM, name })) as unknown as LockedCronJob;

async function isSaid(name: string, type: string, text: string): Promise<void> {
  await until(`${type} of ${name} says ${text}`, async () => {
    const { status } = await read(name);
    return status?.conditions?.find((one) => one.type === type)?.message.includes(text) === true;
  });
}

async function runsOf(name: string): Promise<number> {
  const labelSelector = `${NAME_LABEL}=${name}`;
  return (await site.admin.list(jobs, { namespace: TEAM, labelSelector })).items.length;
}

test("all of a namespace are suspended with a note, and only those are resumed by it", async () => {
  const never = "0 0 31 2 *";
  await create("one", never);
  await create("two", never);
  await create("old", never, { suspend: true });
  const within = ["--all", "-n", TEAM, "--note=db upgrade"];
  const suspended = await site.command("suspend", ...within);
  expect([suspended.code, suspended.error, suspended.out.match(/^suspend-.*|^Susp.*/gm)]).toEqual([
    0,
    "",
    [
      `${TEAM}/old: suspended (note: "db upgrade"); it has another pause, too`,
      `${TEAM}/one: suspended (note: "db upgrade")`,
      `${TEAM}/two: suspended (note: "db upgrade")`,
      "Suspended: 3 of 3",
    ],
  ]);
  await isSaid("one", "Suspended", 'no scheduled run starts (note: "db upgrade")');
  expect((await site.command("list", "-n", TEAM)).out).toMatch(/^one .* \(note: "db upgrade"\)$/m);
  for (const [argv, says] of [
    [["resume", "--all", "--note=db upgrad"], 'with the note "db upgrad".'],
    [["suspend", "-l", "app=none"], `No LockedCronJobs found with app=none in namespace ${TEAM}.`],
  ] as const) {
    expect(await site.command(...argv, "-n", TEAM)).toMatchObject({
      code: 1,
      error: expect.stringContaining(says),
    });
  }
  expect((await site.command("resume", ...within)).out).toMatch(
    /Resumed: 2 of 3; 1 still paused\n$/,
  );
  expect((await read("old")).spec.suspend).toBe(true);
  await until("nothing of the pause is left", async () => {
    const { metadata, status } = await read("one");
    return (metadata.annotations ?? status?.pauses) === undefined;
  });
});

test("one whose CronJob is active is not resumed, and nothing starts its runs during a move", async () => {
  const never = "0 0 31 2 *";
  await create("moved", never, { suspend: true });
  const { jobTemplate } = (await read("moved")).spec;
  const metadata = { name: "moved", namespace: TEAM };
  await site.admin.create(resources.cronJobs, {
    metadata,
    spec: { schedule: never, jobTemplate },
  } as unknown as CronJob);
  const call = (...argv: string[]) => site.command(...argv, "-n", TEAM);
  const refused = await call("resume", "moved");
  expect(refused.error).toContain("To move it over: lockedcron migrate moved");
  expect((await read("moved")).spec.suspend).toBe(true);
  const { error } = await call("resume", "lcj/moved");
  expect(error).toBe(refused.error);
  await site.admin.patch(lockedCronJobs, metadata, {
    type: "merge",
    body: { metadata: { annotations: markOf("back") } },
  });
  for (const command of ["trigger", "resume"]) {
    expect((await call(command, "moved")).error).toMatch(/lockedcron migrate moved -n .* --back/);
  }
});

test("a LockedCronJob that is suspended until a time resumes by itself", async () => {
  await create("timed", "* * * * * *", { suspend: true });
  // So that its runs are missed, and not late, before that time.
  const end = new Date(Date.now() + 5_000).toISOString();
  await site.admin.patch(
    lockedCronJobs,
    { namespace: TEAM, name: "timed" },
    { type: "merge", body: { spec: { suspend: false, suspendUntil: end } } },
  );
  await until("it runs", async () => (await runsOf("timed")) > 0);
  expect(Date.now()).toBeGreaterThanOrEqual(Date.parse(end));
  await site.command("suspend", "-l", "app=timed", "-n", TEAM);
});

test("while the cluster is paused, due and requested runs wait, and the status says why", async () => {
  const on = ["--cluster", "--operator-namespace", SYSTEM];
  expect(await site.command("suspend", ...on, "--note=maintenance")).toEqual({
    code: 0,
    out: 'No run of the cluster starts (note: "maintenance"). Active runs continue.\n',
    error: "",
  });
  await site.replica.line("it has seen the switch", ({ event }) => event === "ClusterPaused");
  await create("waits", "* * * * * *");
  expect((await site.command("trigger", "waits", "-n", TEAM)).code).toBe(0);
  await isSaid("waits", "Ready", 'no run of the cluster starts (note: "maintenance")');
  expect(await site.replica.metrics()).toMatch(/^lockedcron_paused 1$/m);
  expect((await site.command("list", "-n", TEAM)).out).toMatch(/^waits .* ClusterPaused/m);
  expect(await runsOf("waits")).toBe(0);
  expect((await site.command("resume", ...on)).code).toBe(0);
  await until("the run of the schedule and the requested one", async () => {
    return (await runsOf("waits")) >= 2;
  });
  await isSaid("waits", "Ready", "is suspended, and its run stays active");
  await site.command("suspend", "waits", "-n", TEAM);
});
