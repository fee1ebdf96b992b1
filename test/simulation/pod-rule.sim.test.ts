/** Whether a program starts again depends on how its pod has ended. The verdict comes from what the programs have finished. */
import { describe, expect, it } from "vitest";
import type { Event, Job } from "../../src/api/types.ts";
import { resources } from "../../src/kube/kinds.ts";
import type { Disruption, Work } from "./plan.ts";
import { statesOf } from "./requests/open-times.ts";
import { withJobs, type World } from "./requests/world.ts";
import { startCronController } from "./takeover/cron-controller.ts";
import { podSpecWith } from "./world/spec.ts";

interface Written {
  spec?: object;
  job?: object;
  pod?: object;
}

const templateOf = ({ job, pod }: Written) => ({
  spec: { ...job, template: { spec: { ...podSpecWith("bill:1"), ...pod } } },
});

/** The job is due at 12:01. Its first pods do `first`, and each later one finishes in 20 seconds. */
function withBill(written: Written, first: Partial<Work>[], play: (w: World) => Promise<unknown>) {
  const bill = {
    schedule: "1 12 * * *",
    concurrencyPolicy: undefined,
    jobTemplate: templateOf(written),
    ...written.spec,
  };
  const left = [...first];
  const workOf = () => ({ lastsMs: 20_000, stopsMs: 100, fails: false, ...left.shift() });
  return withJobs({ bill }, play, { workOf });
}

const all = <T>({ api }: World, plural: string) => [...api.table(plural).objects.values()] as T[];
const finished = ({ stage }: World) =>
  stage.programs.filter(({ what }) => what === "finished").length;
const isListed = async (w: World) => (await w.ask("list --problems")).includes("bill");
const verdictOf = async (w: World) => [
  finished(w),
  ...(await statesOf(w, "bill")),
  await isListed(w),
];
const DONE = [1, "Done", false];

const hit = (how: Disruption): Partial<Work> => ({ disruption: { how, afterMs: 5_000 } });
const EVICTED = { waitsMs: 60_000, ...hit("drain") };
const REFUSED = { isRefused: true };
const FAILS = { lastsMs: 1_000, fails: true };
const ON_FAILURE = { pod: { restartPolicy: "OnFailure" } };
const TWO_RETRIES = { job: { backoffLimit: 2 } };
const RETRY = { spec: { retry: { limit: 1, delaySeconds: 10 } } };
const NEEDS_EACH = { spec: { concurrencyPolicy: "Queue", pauseAfterFailures: 1 } };

describe("a program that has never started", () => {
  it.each([
    ["evicted", {}, EVICTED],
    ["preempted", NEEDS_EACH, { ...EVICTED, ...hit("preemption") }],
    ["refused", { job: { backoffLimit: 0 } }, REFUSED],
  ])("starts again if its pod was %s, and that is no failure", (_, written, first) =>
    withBill(written, [first, first], async (w) => {
      await w.until("12:01:12");
      expect([await isListed(w), w.get("bill").status?.consecutiveFailures ?? 0]).toEqual([
        false,
        0,
      ]);
      await w.until("12:05:00");
      expect(await verdictOf(w)).toEqual(DONE);
      expect(w.times("bill")).toEqual(["12:01", "12:01", "12:01"]);
      expect(all<Event>(w, "events").filter(({ type }) => type === "Warning")).toEqual([]);
    }),
  );

  it("fails after six restarts, and the status names the refusal", () =>
    withBill(
      {},
      Array.from({ length: 20 }, () => REFUSED),
      async (w) => {
        await w.until("12:40:00");
        expect([await verdictOf(w), w.times("bill").length]).toEqual([[0, "Failed", true], 7]);
        expect(w.get("bill").status?.consecutiveFailures).toBe(1);
        expect(await w.ask("status bill -o wide")).toContain("OutOfcpu");
      },
    ));

  it("uses up no automatic retry, and the program counts only its own attempts", () =>
    withBill(RETRY, [REFUSED, FAILS, REFUSED], async (w) => {
      const attempts: unknown[] = [];
      w.api.on<Job>("jobs", ({ before, after }) => {
        if (!before)
          attempts.push(/LOCKEDCRON_TRY","value":"(\d)/.exec(JSON.stringify(after))?.[1]);
      });
      await w.until("12:05:00");
      expect([await verdictOf(w), attempts]).toEqual([DONE, ["1", "1", "2", "2"]]);
    }));

  it("gets no further start if it then fails", () =>
    withBill({}, [REFUSED, FAILS], async (w) => {
      await w.until("12:10:00");
      expect([await verdictOf(w), w.times("bill").length]).toEqual([[0, "Failed", true], 2]);
    }));

  it("starts again after a trigger of a suspended job, for which --wait waits", () =>
    withBill({ spec: { suspend: true } }, [REFUSED], async (w) => {
      await w.ask("trigger bill --wait");
      expect(finished(w)).toBe(1);
    }));

  it("stays stopped if a person stops the run before its restart", () =>
    withBill({}, [REFUSED], async (w) => {
      await w.until("12:01:05");
      await w.ask("stop bill");
      await w.until("12:05:00");
      expect([finished(w), w.times("bill").length]).toEqual([0, 1]);
    }));

  it("does not start again if its Ledger was lost meanwhile", () =>
    withBill({}, [{ ...EVICTED, disruption: { how: "drain", afterMs: 50_000 } }], async (w) => {
      await w.until("12:01:05");
      w.api.delete("ledgers", w.keyOf("bill"));
      await w.until("12:05:00");
      expect([finished(w), await isListed(w)]).toEqual([0, true]);
    }));
});

describe("a program that has ended with an error", () => {
  it.each([REFUSED, FAILS])(
    "is repeated after %j, although its CronJob deletes each failed Job",
    (first) =>
      withBill({ spec: { schedule: "@manual" } }, [first], async (w) => {
        startCronController(w.stage, { lagMs: 1, hasPolicy: true });
        const spec = {
          schedule: "1 12 * * *",
          failedJobsHistoryLimit: 0,
          jobTemplate: templateOf({}),
        };
        w.api.create(resources.cronJobs, { metadata: w.keyOf("dump"), spec } as never);
        w.create("dump", {
          cronJobRef: { name: "dump" },
          concurrencyPolicy: "Forbid",
          jobTemplate: undefined,
          ...RETRY.spec,
        });
        await w.until("12:01:00.500");
        await w.withoutOperator(() => {});
        await w.until("12:05:00");
        expect(finished(w)).toBe(1);
      }),
  );

  it.each([
    ["backoffLimit", TWO_RETRIES, [FAILS, hit("drain")]],
    ["OnFailure", ON_FAILURE, [hit("preemption")]],
    ["spec.retry", RETRY, [{ ...FAILS, exitCode: 255, runtime: "containerd" as const }]],
  ])("is repeated as %s says", (_, written, first) =>
    withBill(written, first, async (w) => {
      await w.until("12:05:00");
      expect(await verdictOf(w)).toEqual(DONE);
    }),
  );
});

it.each([
  ["sql-proxy", "Forbid", DONE],
  ["k8s-backup", "Forbid", [0, "InDoubt", true]],
  ["sql-proxy", "Queue", [0, "InDoubt", true]],
])(
  "after an error beside %s, which has exited with 0, a job with %s and retry has %j",
  (name, concurrencyPolicy, verdict) => {
    const pod = { containers: ["main", name].map((one) => ({ name: one, image: "bill:1" })) };
    const first = { ...FAILS, proxy: { lastsMs: 1, stopsMs: 1, fails: false } };
    return withBill({ spec: { ...RETRY.spec, concurrencyPolicy }, pod }, [first], async (w) => {
      await w.until("12:05:00");
      expect(await verdictOf(w)).toEqual(verdict);
    });
  },
);

it.each([
  [6, [0, "Failed", true]],
  [5, DONE],
])("after its activeDeadlineSeconds, a job with a retry limit of %i has %j", (limit, verdict) => {
  const written = {
    spec: { retry: { limit, delaySeconds: 10 } },
    job: { activeDeadlineSeconds: 60 },
  };
  return withBill(written, [{ lastsMs: 600_000 }], async (w) => {
    await w.until("12:05:00");
    expect(await verdictOf(w)).toEqual(verdict);
  });
});

describe("a program that may have finished", () => {
  const SIDECAR = {
    job: { backoffLimit: 2 },
    pod: { containers: ["main", "logs-sidecar"].map((name) => ({ name, image: "bill:1" })) },
  };
  const CRASHES = { proxy: { lastsMs: 1, stopsMs: 1, fails: true } };
  const TRUSTS_ZERO = { job: { backoffLimit: 2, podReplacementPolicy: "Failed" } };
  const CASES: [string, Written, Partial<Work>][] = [
    ["a lost node with OnFailure", ON_FAILURE, hit("nodeDeleted")],
    ["a lost node with a backoffLimit", TWO_RETRIES, hit("nodeDeleted")],
    ["a lost node with a written podReplacementPolicy Failed", TRUSTS_ZERO, hit("nodeDeleted")],
    ["a reboot with a backoffLimit", TWO_RETRIES, hit("reboot")],
    ["a reboot with OnFailure", ON_FAILURE, hit("reboot")],
    ["a refusal by a rebooted kubelet", TWO_RETRIES, hit("rejected")],
    ["a crash of its sidecar", SIDECAR, CRASHES],
  ];

  it.each(CASES)("is not repeated after %s", (_, written, first) =>
    withBill(written, [first], async (w) => {
      await w.until("12:10:00");
      expect(await verdictOf(w)).toEqual([1, "InDoubt", true]);
    }),
  );

  it.each(CASES)(
    "is in doubt if no operator has kept Kubernetes from that after %s",
    (_, written, first) =>
      withBill(written, [first], async (w) => {
        await w.until("12:01:03");
        await w.withoutOperator(() => w.until("12:05:00"));
        await w.until("12:10:00");
        expect(await verdictOf(w)).toEqual([2, "InDoubt", true]);
        expect((await w.ask("status bill -o short")).replaceAll(/\s+/g, " ")).toContain(
          "done twice",
        );
      }),
  );

  it.each([
    ["container", SIDECAR, [CRASHES], "and its container logs-sidecar with 1"],
    [
      "pod",
      { job: { parallelism: 2, completions: 2 } },
      [{ lastsMs: 1 }, FAILS],
      "exited with 1, and a retry would repeat both",
    ],
  ])("has a status that names the %s which has failed beside it", (_, written, first, text) =>
    withBill(written, first, async (w) => {
      await w.until("12:03:00");
      expect((await w.ask("status bill -o short")).replaceAll(/\s+/g, " ")).toContain(text);
    }),
  );

  it("is repeated if the template says that this does no harm", () =>
    withBill(
      { job: { backoffLimit: 2, podReplacementPolicy: "TerminatingOrFailed" } },
      [hit("nodeDeleted")],
      async (w) => {
        await w.until("12:10:00");
        expect(await verdictOf(w)).toEqual([2, "Done", false]);
      },
    ));

  it("ends no other pod of its Job, whose repetition leaves a doubt", () =>
    withBill(
      { job: { backoffLimit: 2, parallelism: 2, completions: 2 } },
      [hit("nodeDeleted"), { lastsMs: 300_000 }],
      async (w) => {
        await w.until("12:10:00");
        expect(await verdictOf(w)).toEqual([3, "InDoubt", true]);
      },
    ));
});
