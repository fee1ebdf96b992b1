import { describe, expect, it } from "vitest";
import { launch, takeOver } from "../../../src/controller/runs/launch.ts";
import { send } from "../../../src/controller/runs/send.ts";
import type { Context } from "../../../src/controller/context/context.ts";
import { Reason } from "../../../src/api/reasons.ts";
import { keptOfLockedCronJob } from "../../../src/controller/caches/kept.ts";
import { errorOfAnswer } from "../../../src/kube/errors.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { aContext, aRecord, aStepInput, ledgersInto } from "../../builders/context.ts";
import {
  aJobView,
  aLedger,
  aLockedCronJob,
  anAttempt,
  aRun,
  NOON,
} from "../../../tools/samples/objects.ts";
import { aMachine } from "../../builders/machine.ts";

const claimed = aStepInput(aLedger({ lastTick: NOON, runs: [aRun()] }));

describe("a process that cannot confirm its membership Lease", () => {
  /** Every call to the world that is not given here fails the test. */
  const c = (): Context =>
    aContext({
      members: { confirm: () => Promise.resolve(false) },
      jobs: { read: () => Promise.resolve(undefined) },
    });
  const due = { do: "launch", tick: NOON, missed: 0, reason: Reason.Due, message: "due" } as const;
  const late = { do: "takeOver", run: aRun(), reason: Reason.TakeOver, message: "" } as const;

  it("is not named in a ledger: by that Lease its death is to be proven", async () => {
    const result = await launch(c(), aStepInput(), due);
    expect(result).toMatchObject({ next: "again", at: NOON + 2_000 });
  });

  it("takes nothing over", async () => {
    const result = await takeOver(c(), claimed, late);
    expect(result).toMatchObject({ next: "again" });
  });

  it("sends nothing, and its attempt stays unsent", async () => {
    const result = await send(c(), claimed, aRun(), 1);
    expect(result).toMatchObject({ next: "again" });
  });
});

it("a run that waits long for a lock in Redis says who holds it", async () => {
  const told: string[] = [];
  const startAt = (now: number) =>
    launch(
      aContext({
        clock: { now: () => now },
        owners: { cached: () => undefined },
        locks: {
          tryAcquire: async () => ({ outcome: "held", holder: "other", isValid: () => false }),
        },
        events: { event: (_, __, reason, message) => void told.push(`${reason}: ${message}`) },
      }),
      aStepInput(),
      { do: "launch", tick: NOON, reason: Reason.Due, message: "due" },
    );
  await startAt(NOON + 30_000);
  expect(told).toEqual([]);
  expect(await startAt(NOON + 90_000)).toMatchObject({ next: "again" });
  expect(told).toEqual([expect.stringMatching(/^LockStuck: .* is held in Redis by other/)]);
});

it("an attempt that can no longer arrive leaves the ledger with the next one", async () => {
  const attempts = [1, 2, 3].map((n) => anAttempt({ n }));
  const run = aRun({ attempts });
  const written: Ledger[] = [];
  const context = aContext({
    attempts: {
      sending: () => undefined,
      answered: () => undefined,
      fateOf: (_, { n }) => (n === 3 ? "inDoubt" : "past"),
    },
    jobs: { read: async () => undefined, create: async () => aJobView() },
    ledgers: ledgersInto(written),
  });
  const due = { do: "takeOver", run, reason: Reason.TakeOver, message: "" } as const;
  await takeOver(context, aStepInput(aLedger({ lastTick: NOON, runs: [run] })), due);
  expect(written[0]?.runs[0]?.attempts.map(({ n }) => n)).toEqual([3, 4]);
});

it("an error of the API server is told, although the Job may exist", async () => {
  const told: string[] = [];
  const error = errorOfAnswer(500, {}, "etcdserver: request is too large");
  const context = aContext({
    attempts: { sending: () => undefined },
    jobs: { create: () => Promise.reject(error) },
    events: { event: (_owner, _type, _reason, message) => void told.push(message) },
  });
  expect(await send(context, claimed, aRun(), 1)).toMatchObject({ next: "retry", error });
  expect(told).toEqual(["Error creating job: etcdserver: request is too large"]);
});

it("a template that is too large counts as refused, and nothing is sent", async () => {
  const jobTemplate = {
    spec: { template: { spec: { containers: [], text: "x".repeat(300_000) } } },
  };
  const owner = keptOfLockedCronJob(aLockedCronJob({ jobTemplate }));
  const written: Ledger[] = [];
  const context = aContext({
    attempts: { answered: () => undefined },
    ledgers: ledgersInto(written),
  });
  await send(context, { ...claimed, owner }, aRun(), 1);
  expect(written[0]?.runs[0]?.refusal).toMatchObject({ reason: "RequestEntityTooLarge" });
  expect(written[0]?.runs[0]?.attempts).toMatchObject([{ n: 1, settled: true }]);
});

it("a Job that cannot be built leaves its attempt unsent", async () => {
  const broken = aLockedCronJob({
    jobTemplate: { spec: { template: { spec: { restartPolicy: "Never" } } } },
  } as never);
  const context = aContext({});
  await expect(send(context, { ...claimed, owner: broken }, aRun(), 1)).rejects.toThrow(TypeError);
});

it("an attempt counts as sent before its POST leaves, and as answered after", async () => {
  const seen: string[] = [];
  const context = aContext({
    attempts: {
      sending: (id, n) => void seen.push(`sending ${id} ${n}`),
      answered: () => void seen.push("answered"),
    },
    jobs: {
      create: () => {
        seen.push("POST");
        return Promise.resolve(aJobView());
      },
    },
  });
  const result = await send(context, claimed, aRun(), 1);
  expect(result).toMatchObject({ next: "followUp" });
  expect(seen).toEqual([`sending ${aRun().runId} 1`, "POST", "answered"]);
});

it.each([
  ["deleted", undefined],
  ["created again", { ...claimed.owner, metadata: { ...claimed.owner.metadata, uid: "another" } }],
])("no POST leaves for a LockedCronJob that was %s during the claim", async (_, owner) => {
  const posts: unknown[] = [];
  const context = aContext({
    owners: { cached: () => owner },
    attempts: { sending: () => undefined, answered: () => undefined },
    jobs: { create: async (job) => (posts.push(job), aJobView()) },
  });
  await send(context, claimed, aRun(), 1);
  expect(posts).toEqual([]);
});

it.each(["run", "suspend"] as const)(
  "no POST leaves for a claim that a restore has lost in ten seconds of %s",
  async (how) => {
    const machine = aMachine(NOON + 1_000);
    const posts: unknown[] = [];
    const context = aContext({
      attempts: { sending: () => undefined, answered: () => undefined },
      ledgers: { read: async () => aRecord(aLedger(), { resourceVersion: "restored" }) },
      jobs: { create: async (job) => (posts.push(job), aJobView()) },
    });
    machine[how](10_000);
    const { outcome } = await send({ ...context, ...machine.clocks }, claimed, aRun(), 1);
    expect([outcome, posts.length]).toEqual(["the ledger has changed", 0]);
  },
);

it.each([
  [0, 250],
  [8_000, 1_000],
  [3_600_000, 5_000],
])("a claim that waits %i ms for its CronJob asks again after %i ms", async (lateMs, pauseMs) => {
  const context = aContext({});
  context.extensions.beforePost = async () => ({ wait: "it cannot be read" });
  const { clocks } = aMachine(NOON + lateMs);
  expect(await send({ ...context, ...clocks }, claimed, aRun(), 1)).toMatchObject({
    next: "again",
    at: NOON + lateMs + pauseMs,
  });
});
