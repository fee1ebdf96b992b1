/** Each command speaks for the fleet, or names the cluster to ask. */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { TRIGGER_ANNOTATION } from "../../src/api/names.ts";
import type { LockedCronJob } from "../../src/api/types.ts";
import { NO_FLEET_TEXT } from "../../src/domain/fleet/status.ts";
import { serializeLedger } from "../../src/domain/formats/ledger-json.ts";
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import { triggeredJob } from "../../src/domain/ledger/run-kind.ts";
import { lineOf, type PastRun } from "../../src/domain/formats/past-run.ts";
import { aCondition, AHEAD, BEHIND, BESIDE, BUSY, inFleet, OUTSIDE } from "../builders/in-fleet.ts";
import {
  aLedger,
  aLockedCronJob,
  aStartedRun,
  at,
  HOUR,
  MINUTE,
  NOON,
} from "../../tools/samples/objects.ts";
import { refuse, startFakeApi } from "../kube/fake-api.ts";
import { call } from "../../tools/lab/call.ts";

interface World {
  /** More LockedCronJobs in the lists. undefined: the user may not list them. */
  others?: LockedCronJob[] | undefined;
  ledger?: Partial<Ledger>;
  /** What the operator makes of it after a change. */
  after?: LockedCronJob;
}

/** The command in a cluster that has this LockedCronJob, five minutes after noon. */
async function run(words: string, object: LockedCronJob, world: World = {}) {
  const { after = object, ledger } = world;
  let isChanged = false;
  await using api = await startFakeApi(({ method, url = "" }, response) => {
    const answer = (body: object): void => void response.end(JSON.stringify(body));
    const list = (items: object[]): void => answer({ metadata: { resourceVersion: "1" }, items });
    const { pathname } = new URL(url, "http://api");
    const contents = serializeLedger(aLedger({ lastTick: NOON, ...ledger }));
    const record = { metadata: object.metadata, spec: { contents } };
    isChanged ||= method !== "GET";
    if (method === "POST") return answer({ metadata: {} });
    if (pathname.endsWith("/lockedcronjobs/report")) return answer(isChanged ? after : object);
    if (pathname.endsWith("/ledgers/report")) return answer(record);
    if (pathname.endsWith("/ledgers")) return list([record]);
    if (pathname.endsWith("/lockedcronjobs")) {
      const isRefused = "others" in world && world.others === undefined;
      if (isRefused) return refuse(response, 403, { reason: "Forbidden" });
      return list([object, ...(world.others ?? [])]);
    }
    if (pathname.endsWith("/leases")) return list([REPLICA]);
    if (/\/(leases|cronjobs)\/[^/]+$/.test(pathname))
      return refuse(response, 404, { reason: "NotFound" });
    return list([]);
  });
  const folder = await mkdtemp(join(tmpdir(), "in-fleet-"));
  const kubeconfig = join(folder, "kubeconfig");
  await writeFile(kubeconfig, api.config().exportConfig());
  const argv = [...words.split(" "), `--kubeconfig=${kubeconfig}`, "--namespace=team"];
  try {
    return { ...(await call(argv, "", () => NOON + 5 * MINUTE)), isChanged };
  } finally {
    await rm(folder, { recursive: true });
  }
}

const REPLICA = {
  metadata: { name: "a", namespace: "ops" },
  spec: { renewTime: "2999-01-01T00:00:00Z", leaseDurationSeconds: 15 },
};
const ASK = "Repeat the command with --context for cluster eu-1";
const ALONE = aLockedCronJob({}, { name: "local" });
const NO_FLEET = {
  ...aLockedCronJob({ fleet: {} }),
  status: {
    observedGeneration: 1,
    conditions: [aCondition("Ready", "False", "NoFleet", NO_FLEET_TEXT)],
  },
};
const SUSPENDED = {
  spec: { suspend: true },
  status: { conditions: [aCondition("Ready", "True", "Suspended", "suspended")] },
};

/** This cluster has had one run, an hour before noon. */
function oneRun(outcome: PastRun["outcome"]): World {
  const tick = NOON - HOUR;
  const past = {
    tick,
    startedAt: tick,
    seconds: 9,
    outcome,
    reason: "",
    replica: "a",
    job: "old",
    token: 7,
    previous: tick - HOUR,
  };
  return { ledger: { past: { count: 1, lines: [lineOf(past)] } } };
}

describe("suspend", () => {
  it("names the clusters that go on, and says how to stop all", async () => {
    expect(await run("suspend report", inFleet())).toMatchObject({
      code: 0,
      out: "team/report: suspended; clusters as-1 and eu-1 of the fleet still run it\n",
      error:
        "Only this cluster stops. LockedCronJob report continues in clusters as-1 and eu-1 of the fleet. To stop all runs, repeat the command with --context for each cluster, or set suspend: true in git.\n",
    });
  });

  it("--wait fails while another cluster can start the job", async () => {
    const ledger = { pauses: [{ id: "a", scope: "Job" as const }] };
    expect(await run("suspend report --wait", inFleet(), { ledger })).toMatchObject({
      code: 1,
      error: expect.stringContaining("but another cluster of the fleet can start one"),
    });
    const last = inFleet({ fleet: { active: [], inactive: ["eu-1"] } });
    expect((await run("suspend report --wait", last, { ledger })).code).toBe(0);
  });

  it("counts those that go on, also one that was suspended before", async () => {
    const { error } = await run("suspend --all", inFleet(SUSPENDED), { others: [ALONE] });
    expect(error).toContain("1 of 2 LockedCronJobs continues in clusters as-1 and eu-1");
  });

  it("names a cluster that runs it without spec.fleet", async () => {
    expect((await run("suspend report", inFleet(OUTSIDE))).out).toContain(
      "eu-1 of the fleet still runs it",
    );
  });

  it("warns also when the operator is too old to name the clusters", async () => {
    const { out, error } = await run("suspend report", aLockedCronJob({ fleet: {} }));
    expect(out).toContain("other clusters of the fleet may still run it");
    expect(error).toContain("Only this cluster stops.");
  });

  it("does not warn in the last cluster, nor outside a fleet", async () => {
    const last = inFleet({ fleet: { active: [], inactive: ["eu-1"] } });
    expect(await run("suspend report", last)).toMatchObject({
      out: "team/report: suspended; no other cluster of the fleet is known to run it\n",
      error: "",
    });
    for (const object of [aLockedCronJob(), NO_FLEET]) {
      expect(await run("suspend report", object)).toMatchObject({
        out: "team/report: suspended\n",
        error: "",
      });
    }
  });

  it("of the whole cluster says the same, and needs no right to list LockedCronJobs", async () => {
    const words = "suspend --cluster --operator-namespace ops";
    const { error } = await run(words, inFleet(), { others: [ALONE] });
    expect(error).toContain("1 of 2 LockedCronJobs continues in clusters as-1 and eu-1");
    expect(await run(words, inFleet(), { others: undefined })).toMatchObject({
      code: 0,
      error: "",
    });
  });
});

describe("resume", () => {
  it("announces no missed run when others went on, and names the clusters that stay off", async () => {
    const object = inFleet({ ...SUSPENDED, fleet: { active: ["eu-1"], inactive: ["as-1"] } });
    expect((await run("resume report", object)).out).toBe(
      "team/report: resumed; this cluster shares the runs with cluster eu-1 again; no scheduled run starts in cluster as-1\n",
    );
  });

  it("ends a pause after failures in the whole fleet", async () => {
    const paused = inFleet({
      spec: { pauseAfterFailures: 2 },
      status: { consecutiveFailures: 2 },
      fleet: { active: [], inactive: ["eu-1"] },
    });
    expect((await run("resume report", paused)).out).toBe(
      "team/report: resumed in the fleet; the latest missed run may start now\n",
    );
  });
});

describe("status and list", () => {
  it("name the cluster that has the active run", async () => {
    const { out } = await run("status report", inFleet(BUSY));
    expect(out).toMatch(/^State: +runs start as scheduled; cluster eu-1 runs it now$/m);
    expect(out).toMatch(
      /^Fleet: +this is cluster us-1; runs may start in clusters as-1 and eu-1$/m,
    );
    expect(out).toMatch(/^Lock: +held in cluster eu-1$/m);
    expect(out).toContain(`Cluster eu-1 runs it now. ${ASK}.`);
    expect((await run("list", inFleet(BUSY))).out).toMatch(/ active in cluster eu-1\n$/);
  });

  it("say that others run what is suspended here", async () => {
    const { out } = await run("status report", inFleet(SUSPENDED));
    expect(out).toMatch(/^State: +suspended; clusters as-1 and eu-1 of the fleet still run it;/m);
    expect(out).toMatch(/^Suspended: +yes, in this cluster$/m);
    expect((await run("list", inFleet(SUSPENDED))).out).toMatch(/suspended .* still run it\n$/);
  });

  it("do not promise the times of a schedule that does not count", async () => {
    expect((await run("status report", inFleet(BEHIND))).out).toContain(
      "This cluster starts none of them: another cluster has the schedule that counts.",
    );
    expect((await run("status report", inFleet(BEHIND))).out).toMatch(
      /^State: .*; this cluster starts none: /m,
    );
    expect((await run("list --problems", inFleet(BEHIND))).out).toMatch(
      /not here +ScheduleDiffers/,
    );
  });

  it("name the difference also in the cluster whose schedule counts", async () => {
    expect((await run("list --problems", inFleet(AHEAD))).out).toMatch(/in 55m +ScheduleDiffers/);
  });

  it("do not take the cluster that has the turn for the one without spec.fleet", async () => {
    expect((await run("status report", inFleet(BESIDE))).out).toContain("Cluster as-1 runs it now");
    expect((await run("status report", inFleet(OUTSIDE))).out).toContain(
      "none of them: cluster eu-1 runs it without spec.fleet",
    );
  });

  it("show a failure of the fleet while another cluster runs the next time", async () => {
    const status = { consecutiveFailures: 1, lastFailureTime: at(NOON - MINUTE) };
    expect((await run("list --problems", inFleet({ ...BUSY, status }))).out).toContain("Failed");
  });
});

describe("history and logs", () => {
  it("name the cluster that ran it, and advise no trigger", async () => {
    const where = `The newest scheduled run started in cluster eu-1. ${ASK}`;
    const logs = await run("logs report", inFleet());
    expect(logs.code).toBe(1);
    expect(logs.error).toContain(`report has not run in this cluster yet. ${where}`);
    expect(logs.error).not.toContain("trigger");
    expect((await run("history report", inFleet())).error).toBe(
      `No run in this cluster has ended yet.\nEach cluster of the fleet has only its own runs. ${where}.\n`,
    );
    expect(await run("history report -o json", inFleet())).toMatchObject({
      out: "[]\n",
      error: expect.stringContaining(where),
    });
    expect((await run(`logs report --run ${at(NOON)}`, inFleet())).error).toContain(where);
  });

  it("say that the log of this cluster is not the newest one", async () => {
    const older = await run("logs report", inFleet(), oneRun("Succeeded"));
    expect(older.error).toMatch(/^Job old is an older run\. .* cluster eu-1\./);
    const own = inFleet({ status: { lastCluster: "us-1" } });
    expect((await run("logs report", own, oneRun("Succeeded"))).error).toMatch(
      /^The pods of Job old/,
    );
    const triggered = inFleet({ status: { lastCluster: "us-1", token: 8 } });
    expect((await run("logs report", triggered, oneRun("Succeeded"))).error).toContain(
      "may have a newer run",
    );
  });
});

describe("stop", () => {
  it("names the cluster that has the run", async () => {
    expect(await run("stop report", inFleet(BUSY))).toMatchObject({
      code: 1,
      error: expect.stringContaining(
        `no active run in this cluster. Cluster eu-1 runs it now. ${ASK}`,
      ),
    });
  });

  it("sends no one to another cluster when none has a run, which is not known with Allow", async () => {
    expect((await run("stop report", inFleet())).error).not.toContain("cluster");
    const allow = inFleet({ spec: { concurrencyPolicy: "Allow" } });
    expect((await run("stop report", allow)).error).toContain(ASK);
  });

  it("does not say that no run follows, when others go on", async () => {
    const object = inFleet(SUSPENDED);
    delete object.status?.nextScheduleTime;
    const ledger = { runs: [aStartedRun({ stop: { reason: "StopRequested", message: "" } })] };
    const { out } = await run("stop report", object, { ledger });
    expect(out).toContain(
      "It is suspended here, but clusters as-1 and eu-1 of the fleet still run it.",
    );
  });
});

describe("retry", () => {
  const failedAt = (ms: number) => inFleet({ status: { lastFailureTime: at(ms) } });

  it("does not take an older failure of this cluster for the newest one of the fleet", async () => {
    for (const world of [oneRun("Failed"), {}]) {
      const said = await run("retry report", failedAt(NOON + MINUTE), world);
      expect(said).toMatchObject({
        code: 1,
        isChanged: false,
        error: expect.stringContaining(ASK),
      });
    }
  });

  it("takes it when it is the newest one, or when it is named", async () => {
    const done = { code: 0, isChanged: true };
    expect(
      await run("retry report", failedAt(NOON - HOUR + 9_000), oneRun("Failed")),
    ).toMatchObject(done);
    expect(
      await run("retry report --run old", failedAt(NOON + MINUTE), oneRun("Failed")),
    ).toMatchObject(done);
  });
});

describe("trigger and backfill", () => {
  const BACKFILL = `backfill report --from ${at(NOON)} --to ${at(NOON)} --yes`;
  const withEnv = { manualRuns: { env: ["DAY"] } };
  const annotations = { [TRIGGER_ANNOTATION]: "x" };

  it.each([
    ["trigger report", {}, "It starts when the run in cluster eu-1 has ended."],
    [BACKFILL, {}, "It starts when the run in cluster eu-1 has ended."],
    ["trigger report --override", {}, "So the new one starts there, beside that run."],
    ["trigger report", { concurrencyPolicy: "Replace" }, "It stops the run in cluster eu-1 first."],
    [
      "trigger report --env DAY=1",
      { ...withEnv, concurrencyPolicy: "Replace" },
      "when the run in cluster eu-1 has ended.",
    ],
  ] as const)(
    "%s with %j says what the run of another cluster means",
    async (words, spec, says) => {
      const { code, out } = await run(words, inFleet({ ...BUSY, spec }));
      expect([code, out]).toEqual([0, expect.stringContaining(says)]);
    },
  );

  it("says nothing of the short turn of a job with Allow", async () => {
    const object = inFleet({ ...BUSY, spec: { ...withEnv, concurrencyPolicy: "Allow" } });
    for (const words of ["trigger report", "trigger report --override --env DAY=1"]) {
      expect(await run(words, object)).toMatchObject({
        code: 0,
        out: expect.not.stringContaining("eu-1"),
      });
    }
  });

  it("says that a drained cluster starts nothing, and how to ask another one", async () => {
    const drained = inFleet({ fleet: { drained: true } });
    expect((await run("trigger report --id x", drained)).out).toMatch(
      /fleet undrain us-1 --kubeconfig \S+\n.* --id x\n$/,
    );
    expect((await run(BACKFILL, drained)).out).toContain("because this cluster is drained");
    expect((await run("list", drained)).out).toContain("not here");
  });

  it("promises no start in a silent cluster", async () => {
    const conditions = [aCondition("Ready", "False", "ClusterSilent", "cluster eu-1 is silent")];
    const { out } = await run(
      "trigger report --override",
      inFleet({ ...BUSY, status: { conditions } }),
    );
    expect(out).toMatch(
      /\nIt waits: cluster eu-1 is silent\nTo .* drain eu-1 --lost --kubeconfig \S+\n$/,
    );
  });

  it("names the cluster for an override with variables, which cannot be passed on", async () => {
    const said = await run(
      "trigger report --override --env DAY=1",
      inFleet({ ...BUSY, spec: withEnv }),
    );
    expect(said).toMatchObject({ code: 0, isChanged: true, out: expect.stringContaining(ASK) });
  });

  it("does not wait for a Job that another cluster gets", async () => {
    const after = inFleet({ annotations, fleet: { passedOn: { trigger: "x", cluster: "eu-1" } } });
    const waited = await run("trigger report --override --id x --wait", inFleet(BUSY), { after });
    expect(waited.code).toBe(1);
    expect(waited.error).toContain(`Job ${triggeredJob("report", "x")} runs in cluster eu-1`);
    expect(waited.error).toContain("--id x and --context for cluster eu-1");
    expect((await run("logs report --follow", after)).error).toContain(
      `the requested run starts in cluster eu-1. ${ASK}`,
    );
    expect((await run("status report", after)).out).toMatch(
      /Forwarded .* it started in cluster eu-1/,
    );
  });

  it.each(["trigger report", BACKFILL, "retry report"])(
    "%s is refused in a cluster that is in no fleet",
    async (words) => {
      const said = await run(words, NO_FLEET);
      expect(said).toMatchObject({
        code: 1,
        isChanged: false,
        error: expect.stringContaining(NO_FLEET_TEXT),
      });
    },
  );

  it("ends its wait when the operator says only later that there is no fleet", async () => {
    const after = { ...NO_FLEET, metadata: { ...NO_FLEET.metadata, annotations } };
    const said = await run("trigger report --id x --wait", aLockedCronJob({ fleet: {} }), {
      after,
    });
    expect(said).toMatchObject({ code: 1, error: expect.stringContaining(NO_FLEET_TEXT) });
  });
});

it("migrate --back makes no CronJob while other clusters run the same times", async () => {
  expect(await run("migrate report --back", inFleet())).toMatchObject({
    code: 1,
    isChanged: false,
    error: expect.stringContaining("also runs in clusters as-1 and eu-1 of the fleet"),
  });
});
