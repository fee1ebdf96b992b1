import { mkdtemp, rm, writeFile } from "node:fs/promises";
import type { ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import {
  BACKFILL_ANNOTATION,
  jobName,
  TICK_ANNOTATION,
  TOKEN_ANNOTATION,
  TRIGGER_ANNOTATION,
} from "../../src/api/names.ts";
import type { Job, KubeObject, LockedCronJob, Pod } from "../../src/api/types.ts";
import { JOB_LABEL } from "../../src/domain/job/pods.ts";
import { serializeLedger } from "../../src/domain/formats/ledger-json.ts";
import { manualOfTry } from "../../src/domain/ledger/retries.ts";
import { manualJobName, triggeredJob } from "../../src/domain/ledger/run-kind.ts";
import { objectWith } from "../../src/kube/history.ts";
import {
  aJob,
  aLedger,
  aLockedCronJob,
  at,
  HOUR,
  MINUTE,
  NOON,
} from "../../tools/samples/objects.ts";
import { refuse, startFakeApi } from "../kube/fake-api.ts";
import { until } from "../../tools/until.ts";
import { call } from "../../tools/lab/call.ts";
import { addPast } from "../../src/domain/ledger/results.ts";

/** What the API server has: lists by their plural, and `log`, which answers for `pod/container`. */
interface World {
  /** The LockedCronJob. */
  object?: LockedCronJob | undefined;
  jobs?: Job[];
  pods?: Pod[];
  histories?: KubeObject[];
  ledgers?: object[];
  events?: object[];
  log?: (source: string, response: ServerResponse, tail: string | null) => void;
}

const run = (minutes: number, status: Job["status"] = ended("Complete")): Job => {
  const name = `report-${minutes}`;
  const job = aJob({ name, uid: name }, status);
  const annotations = {
    ...job.metadata.annotations,
    [TOKEN_ANNOTATION]: String(minutes),
    [TICK_ANNOTATION]: at(NOON + minutes * MINUTE),
  };
  return { ...job, metadata: { ...job.metadata, annotations } };
};

function ended(type: "Complete" | "Failed"): NonNullable<Job["status"]> {
  return { conditions: [{ type, status: "True", lastTransitionTime: at(NOON) }] };
}

function aPod(job: string, containers: readonly string[], state: object = { running: {} }): Pod {
  const labels = { [JOB_LABEL]: job };
  const metadata = { name: `${job}-x`, namespace: "team", labels, creationTimestamp: at(NOON) };
  const containerStatuses = containers.map((name) => ({ name, state }));
  return { metadata, status: { phase: "Pending", containerStatuses } } as unknown as Pod;
}

/** `lockedcron logs report` in this world, an hour after noon. */
async function logs(world: World, ...argv: string[]) {
  await using api = await startFakeApi((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://api");
    const [plural = "", name, log] = pathname.replace(/^.*\/namespaces\/team\//, "").split("/");
    if (log !== undefined) {
      const source = `${name}/${searchParams.get("container")}`;
      if (world.log !== undefined)
        return world.log(source, response, searchParams.get("tailLines"));
      return void response.end(`of ${source}\n`);
    }
    if (plural === "lockedcronjobs")
      return void response.end(JSON.stringify(world.object ?? aLockedCronJob()));
    const selector = searchParams.get("labelSelector") ?? "";
    const all = (world[plural as keyof World] ?? []) as KubeObject[];
    const items = all.filter(
      ({ metadata }) =>
        !selector.startsWith(JOB_LABEL) || selector.endsWith(`=${metadata.labels?.[JOB_LABEL]}`),
    );
    if (name !== undefined) return refuse(response, 404, { reason: "NotFound" });
    response.end(JSON.stringify({ metadata: { resourceVersion: "1" }, items }));
  });
  const folder = await mkdtemp(join(tmpdir(), "logs-"));
  const kubeconfig = join(folder, "kubeconfig");
  await writeFile(kubeconfig, api.config().exportConfig());
  const how = [`--kubeconfig=${kubeconfig}`, "--namespace=team"];
  try {
    return await call(["logs", "report", ...argv, ...how], "", () => NOON + HOUR);
  } finally {
    await rm(folder, { recursive: true });
  }
}

const TWO = {
  jobs: [run(2), run(1)],
  pods: [aPod("report-1", ["main"]), aPod("report-2", ["main", "proxy"])],
};

test.each([
  ["the newest run", [], "[pod/report-2-x/main] of report-2-x/main\n[pod/report-2-x/proxy] of"],
  ["the run before", ["--previous"], "of report-1-x/main\n"],
  ["the run of a Job", ["--run=report-1"], "of report-1-x/main\n"],
  ["the run of a time of day", ["--run=12:01"], "of report-1-x/main\n"],
  ["the run of a time", ["--run=2026-01-01T12:01:00Z"], "of report-1-x/main\n"],
])("prints the log of %s", async (_, argv, says) => {
  const { code, out, error } = await logs(TWO, ...argv);
  expect([code, error]).toEqual([0, ""]);
  expect(out.startsWith(says)).toBe(true);
});

test("a run that is not there is named, with the way to find others", async () => {
  const { code, error } = await logs(TWO, "--run=report-3");
  expect(code).toBe(1);
  expect(error).toContain('--run: "report-3" is no run of report. lockedcron history report');
  expect((await logs({}, "--previous")).error).toContain("report has not run yet");
});

test("after a restore has lost the only Job, it names that run, and suggests no second one", async () => {
  const object = { ...aLockedCronJob(), status: { lastScheduleTime: at(NOON) } };
  const { code, error } = await logs({ object });
  expect(code).toBe(1);
  expect(error).toContain("report started the run of 2026-01-01T12:00:00Z");
  expect(error).not.toContain("trigger");
});

test("when the pods are gone, it says since when, and prints the recorded end", async () => {
  const failed = { jobs: [run(1, ended("Failed"))] };
  const without = await logs(failed);
  expect([without.code, without.out]).toEqual([1, ""]);
  expect(without.error).toContain("The run ended at 2026-01-01T12:00:00Z (60m ago)");
  expect(without.error).toContain("while keepFailedLogs is set");
  // The Job is still there.
  expect(without.error).not.toContain("failedJobsHistoryLimit");
  const log = { job: "report-1", container: "main", text: "start\nno disk" };
  const kept = { runs: [], days: [], logs: [log] };
  const history = await objectWith(kept, "team/report", "owner-1", undefined);
  const { code, out } = await logs({ ...failed, histories: [history] });
  expect([code, out]).toEqual([0, "start\nno disk\n"]);
  for (const [tail, lines] of ["", "no disk\n", out, out].entries())
    expect((await logs({ ...failed, histories: [history] }, `--tail=${tail}`)).out).toBe(lines);
});

test("--tail cuts each log, but not that of a container which starts during --follow", async () => {
  const world: World = {
    jobs: [run(1, {})],
    pods: [aPod("report-1", ["first"])],
    log(_, response, tail) {
      Object.assign(world, { jobs: [run(1)], pods: [aPod("report-1", ["first", "second"])] });
      response.end(`${tail ?? "all"}\n`);
    },
  };
  expect((await logs(world, "--tail", "5", "--follow")).out).toMatch(/5\n.*second\] all\n$/);
  expect((await logs(world, "--tail", "0")).out).toMatch(/first\] 0\n.*second\] 0\n$/);
});

test("--follow says that a log has broken off while its container runs on", async () => {
  const pod = aPod("report-1", ["cut", "whole"]);
  let looks = 0;
  const world: World = {
    get jobs() {
      return [looks < 4 ? run(1, {}) : run(1)];
    },
    get pods() {
      if (looks++ === 1) pod.status!.containerStatuses![1]!.state = { terminated: { exitCode: 0 } };
      return [pod];
    },
  };
  const { error } = await logs(world, "--follow");
  expect(error.match(/\w+(?=\] broke off)/g)).toEqual(["cut"]);
});

test("a pod on a lost node does not hide the log of the next one", async () => {
  const pods = [aPod("report-1", ["lost", "main"])];
  const { code, out, error } = await logs({
    jobs: [run(1)],
    pods,
    log: (source, response) =>
      source.endsWith("lost")
        ? refuse(response, 400, { message: "no route to host" })
        : void response.end("fine\n"),
  });
  expect([code, out]).toEqual([0, "[pod/report-1-x/main] fine\n"]);
  expect(error).toContain("[pod/report-1-x/lost] cannot be read: no route to host");
});

test.each([[[]], [["--follow"]]])("without the right to read logs, %j names it", async (argv) => {
  const world: World = {
    jobs: [run(1, {})],
    pods: [aPod("report-1", ["main"])],
    log: (_, response) => refuse(response, 403, { reason: "Forbidden", message: "no" }),
  };
  const { code, error } = await logs(world, ...argv);
  expect(code).toBe(1);
  expect(error).toContain("You need permission to list pods and to get pods/log");
});

test("says why a run has no log yet; --follow waits, and ends with the run", async () => {
  const waiting = { waiting: { reason: "ImagePullBackOff", message: "no such image" } };
  const world: World = { jobs: [run(1, {})], pods: [aPod("report-1", ["main"], waiting)] };
  const now = await logs(world);
  expect([now.code, now.out]).toEqual([1, ""]);
  expect(now.error).toContain("has no log yet: container main: ImagePullBackOff: no such image");

  let response: ServerResponse | undefined;
  world.log = (_, answer) => (response = answer);
  let waits = false;
  Object.defineProperty(world, "events", { get: () => void (waits = true) });
  const followed = logs(world, "--follow");
  await until("it looks why the pod does not start", () => waits);
  world.pods = [aPod("report-1", ["main"])];
  const log = await until("its log is read", () => response);
  log.write("one\n");
  world.jobs = [run(1, ended("Failed"))];
  log.end("\u001b[31mtwo\u001b[0m\n");
  const { code, out, error } = await followed;
  expect([code, out]).toEqual([0, "one\ntwo\n"]);
  expect(error).toBe(
    "Waiting for Job report-1: container main: ImagePullBackOff: no such image\nJob report-1: Failed\n",
  );
});

test("--follow says why the requested run does not start", async () => {
  const requested = aLockedCronJob({}, { annotations: { [TRIGGER_ANNOTATION]: "now" } });
  const why = { reason: "ClusterPaused", message: "all paused", lastTransitionTime: at(NOON) };
  const answers: LockedCronJob[] = [
    { ...requested, status: { conditions: [{ type: "Ready", status: "True", ...why }] } },
  ];
  const world = {
    ...TWO,
    get object() {
      return answers.pop();
    },
  };
  const { code, error } = await logs(world, "--follow");
  expect([code, error]).toEqual([0, "Waiting for the next run to start: all paused\n"]);
});

const BACKFILL = JSON.stringify({ id: "b", from: at(NOON - 2 * HOUR), to: at(NOON - HOUR) });
const RETRY = { id: "1-2", tick: NOON + MINUTE, at: NOON + 2 * HOUR };

test.each([
  ["trigger", triggeredJob("report", "now"), undefined],
  [
    "later time of a backfill",
    manualJobName("report", { kind: "backfill", id: "b" }, NOON - HOUR),
    NOON - HOUR,
  ],
  [
    "try of a time that has an older log",
    manualJobName("report", manualOfTry(RETRY), RETRY.tick),
    RETRY.tick,
  ],
  ["scheduled time", jobName("report", NOON + HOUR, false), NOON + HOUR],
])("--follow --run waits for a queued %s", async (_, name, tick) => {
  const annotations = { [TRIGGER_ANNOTATION]: "now", [BACKFILL_ANNOTATION]: BACKFILL };
  const object = aLockedCronJob({}, { annotations });
  const contents = serializeLedger(aLedger({ lastTick: NOON, retries: [RETRY] }));
  const job = run(9);
  Object.assign(job.metadata, { name });
  Object.assign(job.metadata.annotations!, { [TICK_ANNOTATION]: at(tick ?? NOON) });
  let looks = 0;
  const world = {
    object,
    ledgers: [{ metadata: object.metadata, spec: { contents } }],
    pods: [aPod("report-1", ["main"]), aPod(name, ["main"])],
    get jobs() {
      return looks++ === 0 ? [run(1)] : [run(1), job];
    },
  };
  expect(await logs(world, "--follow", "--run", tick === undefined ? name : at(tick))).toEqual({
    code: 0,
    out: `of ${name}-x/main\n`,
    error: `Waiting for Job ${name} to start.\n`,
  });
});

test("--run and --previous exclude each other", async () => {
  expect((await call(["logs", "report", "--run=a", "--previous"])).code).toBe(2);
});

test("a request that never started has no log, and says why", async () => {
  const past = addPast(undefined, {
    tick: NOON,
    outcome: "Missed",
    reason: "StopRequested",
    replica: "a",
    job: "report-x",
  });
  const ledgers = [{ metadata: {}, spec: { contents: serializeLedger(aLedger({ past })) } }];
  expect(await logs({ ledgers }, "--follow", "--run=report-x")).toMatchObject({
    code: 1,
    error: expect.stringContaining("it did not start: StopRequested"),
  });
});
