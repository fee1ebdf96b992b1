/** What the pods tell of a job that sets nothing: no policy, no retry, and no backoffLimit. */
import { expect, it } from "vitest";
import type { Job, Pod } from "../../src/api/types.ts";
import { conditionOf } from "../../src/domain/objects/conditions.ts";
import { JOB_GAUGES } from "../../src/domain/status/job-gauges.ts";
import { statesOf } from "./requests/open-times.ts";
import { withJobs, type Pods, type World } from "./requests/world.ts";
import { forceDelete, MISSING_IMAGE } from "./world/kubelet.ts";
import { podSpecWith } from "./world/spec.ts";

interface Written {
  spec?: object;
  job?: object;
  pod?: object;
}

const specWith = ({ spec, job, pod }: Written) => ({
  schedule: "1 12 * * *",
  concurrencyPolicy: undefined,
  jobTemplate: { spec: { ...job, template: { spec: { ...podSpecWith("bill:1"), ...pod } } } },
  ...spec,
});

const withBill = (written: Written, pods: Pods, play: (w: World) => Promise<unknown>) =>
  withJobs({ bill: specWith(written) }, (w) => {
    w.pods("bill", pods);
    return play(w);
  });

const FINISHES: Pods = { seconds: 30, stopsMs: 15_000, onTerm: "finishes" };
const DRAINED: Pods = { ...FINISHES, disruption: { how: "drain", afterMs: 10_000 } };

const billed = ({ stage }: World) =>
  stage.programs.filter(({ what }) => what === "finished").length;
const podOf = ({ api }: World) => [...api.table("pods").objects.values()].at(-1) as Pod;
const jobOf = ({ api }: World) => [...api.table("jobs").objects.values()][0] as Job;
const historyOf = async (w: World) => JSON.parse(await w.ask("history bill -o json"));
const isListed = async (w: World) => (await w.ask("list --problems")).includes("bill");
const gaugeOf = (w: World, name: string) =>
  JOB_GAUGES.find((one) => one.name === name)!.of({
    owner: w.get("bill"),
    now: w.stage.time.now,
  } as never);

it("a program that finishes during a drain bills once, and a person gets the pod, the signal and both ways on", () =>
  withBill({}, DRAINED, async (w) => {
    await w.until("12:01:05");
    const [pod, job] = [podOf(w).metadata.name, jobOf(w).metadata.name];
    await w.until("12:03:00");
    expect(billed(w)).toBe(1);
    expect(gaugeOf(w, "may_have_finished_info")).toBe(1);
    for (const form of ["short", "wide"]) {
      const said = (await w.ask(`status bill -o ${form}`)).replaceAll(/\s+/g, " ");
      expect(said).toContain(`pod ${pod} got SIGTERM`);
      expect(said).toContain(`lockedcron confirm bill -n team --run ${job}`);
      expect(said).toContain(`lockedcron retry bill -n team --run ${job} --unfinished`);
    }
    expect(await w.ask("status bill -o short")).not.toContain("and otherwise");
    expect((await w.run("retry bill")).code).toBe(1);
    expect(await statesOf(w, "bill")).toEqual(["InDoubt"]);
    await w.ask("confirm bill");
    await w.wait();
    expect(await isListed(w)).toBe(false);
  }));

it.each([
  ["Failed", 1],
  ["TerminatingOrFailed", 2],
])(
  "with a written podReplacementPolicy %s, that run succeeds, and bills %i times",
  (policy, times) =>
    withBill({ job: { backoffLimit: 6, podReplacementPolicy: policy } }, DRAINED, async (w) => {
      await w.until("12:01:05");
      w.pods("bill", {});
      await w.until("12:03:00");
      expect([billed(w), await w.outcomes("bill")]).toEqual([times, ["Succeeded"]]);
    }),
);

it("a run is in doubt if no replica has kept Kubernetes from replacing a pod whose program had finished", () => {
  const containers = ["main", "proxy"].map((name) => ({ name, image: "bill:1" }));
  const proxy = { lastsMs: Infinity, stopsMs: 1, fails: false };
  return withBill(
    { job: { backoffLimit: 6 }, pod: { containers } },
    { ...DRAINED, proxy },
    async (w) => {
      await w.until("12:01:05");
      w.pods("bill", {});
      await w.withoutOperator(() => w.wait(20));
      await w.wait();
      expect([billed(w), await statesOf(w, "bill")]).toEqual([2, ["InDoubt"]]);
    },
  );
});

it("retry does not repeat the work of a deleted Job whose program has finished", () =>
  withBill({}, FINISHES, async (w) => {
    await w.until("12:01:10");
    w.api.delete("jobs", jobOf(w).metadata, { propagationPolicy: "Background" });
    await w.wait();
    expect([(await w.run("retry bill")).code, await statesOf(w, "bill")]).toEqual([1, ["InDoubt"]]);
  }));

it("a run that Replace has ended raises no doubt", () =>
  withBill(
    { spec: { schedule: "1,2 12 * * *", concurrencyPolicy: "Replace" } },
    { seconds: 90, onTerm: "quits" },
    async (w) => {
      await w.until("12:04:00");
      expect(await statesOf(w, "bill")).toEqual(["LeftOut", "Done"]);
      expect(await isListed(w)).toBe(false);
    },
  ));

it("a Job from before the upgrade succeeds by its status", () =>
  withBill({}, DRAINED, async (w) => {
    await w.until("12:01:05");
    const annotations = { "lockedcron.io/check-pods": null };
    w.api.patch("jobs", jobOf(w).metadata, { metadata: { annotations } });
    await w.until("12:03:00");
    expect([await w.outcomes("bill"), await isListed(w)]).toEqual([["Succeeded"], false]);
  }));

const degradedOf = (w: World) => conditionOf(w.get("bill"), "Degraded");
const LOST: Pods = { seconds: 1e6, disruption: { how: "nodeLost", afterMs: 5_000 } };

it("a run that waits for a pod on a lost node says so, and is in doubt once that pod is force-deleted", () =>
  withBill({}, LOST, async (w) => {
    await w.until("12:10:00");
    const { metadata } = podOf(w);
    expect(degradedOf(w)).toMatchObject({
      reason: "NodeLost",
      message: expect.stringContaining(`pod ${metadata.name}, because node node does not answer`),
    });
    expect(await w.ask("status bill -o wide")).toContain(
      `kubectl delete pod ${metadata.name} --force`,
    );
    forceDelete(w.stage, podOf(w));
    await w.wait();
    expect([degradedOf(w), await statesOf(w, "bill")]).toEqual([undefined, ["InDoubt"]]);
  }));

it("a program that exits with an error is not started again, and its run is listed", () =>
  withBill({}, { seconds: 5, fails: true }, async (w) => {
    await w.until("12:03:00");
    expect(jobOf(w).status?.failed).toBe(1);
    expect([await statesOf(w, "bill"), await isListed(w)]).toEqual([["Failed"], true]);
  }));

const neverReady = ({ api }: World) =>
  api.on<Pod>("pods", ({ after }) => {
    const ready = after?.status?.conditions?.find(({ type }) => type === "ContainersReady");
    if (ready) ready.status = "False";
  });

it("a pod that is force-deleted before Kubernetes gives it up ends its run, when its node reports no end", () =>
  withBill({}, LOST, async (w) => {
    neverReady(w);
    await w.until("12:01:10");
    forceDelete(w.stage, podOf(w));
    await w.until("12:02:00");
    expect(w.get("bill").status?.active).toHaveLength(1);
    await w.until("12:03:00");
    expect(await statesOf(w, "bill")).toEqual(["InDoubt"]);
  }));

it("a pod that was never ready counts as lost when it does not end after its eviction", () =>
  withBill({}, LOST, async (w) => {
    neverReady(w);
    await w.until("12:07:50");
    expect(degradedOf(w)).toBeUndefined();
    await w.until("12:08:00");
    expect(degradedOf(w)?.reason).toBe("NodeLost");
  }));

it.each([
  ["its backoffLimit", { backoffLimit: 2 }, "BackoffLimitExceeded"],
  ["a time limit that stops it after a restart", { activeDeadlineSeconds: 35 }, "DeadlineExceeded"],
])("with OnFailure, OOMKilled stays when the Job fails by %s", (_, job, reason) =>
  withBill(
    { job, pod: { restartPolicy: "OnFailure" } },
    { seconds: 20, exceedsMemory: true },
    async (w) => {
      await w.until("12:03:00");
      expect(await historyOf(w)).toMatchObject([
        { reason, exitCode: 137, exitReason: "OOMKilled" },
      ]);
    },
  ),
);

it("a run that looked unstarted is in doubt if its pod ends with a container that has finished", () =>
  withBill(
    { spec: { pendingTimeoutSeconds: 30 }, pod: podSpecWith(MISSING_IMAGE) },
    {},
    async (w) => {
      w.api.on<Pod>("pods", ({ after }) => {
        const [main] = after?.status?.phase === "Failed" ? after.status.containerStatuses! : [];
        if (main) main.state = { terminated: { exitCode: 0, reason: "Completed" } };
      });
      await w.until("12:03:00");
      expect(await historyOf(w)).toMatchObject([{ outcome: "Failed", reason: "MayHaveFinished" }]);
      expect((await w.run("retry bill")).code).toBe(1);
    },
  ));

it.each([
  ["Complete", { succeeded: 1 }, "Succeeded"],
  ["Failed", { failed: 1 }, "Failed"],
])("a Job of another controller is %s by its status", (type, counts, outcome) =>
  withBill(
    {
      spec: { retry: { limit: 1, delaySeconds: 600 }, pendingTimeoutSeconds: 30 },
      job: { managedBy: "kueue.x-k8s.io/multikueue" },
    },
    {},
    async (w) => {
      await w.until("12:01:05");
      const { metadata } = jobOf(w);
      w.api.patch("jobs", metadata, { status: { active: 1 } });
      await w.until("12:03:00");
      const conditions = [{ type, status: "True", lastTransitionTime: "2027-01-14T12:03:00Z" }];
      w.api.patch("jobs", metadata, { status: { active: null, ...counts, conditions } });
      await w.wait();
      const [run] = await historyOf(w);
      expect([run.outcome, run.exitReason]).toEqual([outcome, undefined]);
    },
  ),
);
