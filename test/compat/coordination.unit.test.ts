/** Waits, queues, slots, tries and fallbacks that a release has stored mean the same today. */
import { describe, expect, it } from "vitest";
import { keyOf } from "../../src/api/names.ts";
import type { LockedCronJob } from "../../src/api/types.ts";
import { systemClock } from "../../src/base/clock.ts";
import { createClocks } from "../../src/controller/ports/clocks.ts";
import { createMutexStore } from "../../src/controller/mutexes/store.ts";
import { createQueues } from "../../src/controller/mutexes/queues.ts";
import { resultsOf } from "../../src/domain/after/results.ts";
import type { Upstreams } from "../../src/domain/after/upstream.ts";
import { roomIn, type MutexQueues } from "../../src/domain/ledger/mutex-queue.ts";
import { decideLabel } from "../../src/domain/takeover/label.ts";
import { leaseIn } from "../../src/domain/takeover/lease.ts";
import type { Run } from "../../src/domain/formats/run.ts";
import { parseHolder } from "../../src/domain/ledger/lock-terms.ts";
import { manualJobName } from "../../src/domain/ledger/run-kind.ts";
import { triggersOf } from "../../src/domain/requests/annotations.ts";
import { buildStatus } from "../../src/domain/wiring/status.ts";
import { holdOf } from "../../src/domain/takeover/hold.ts";
import { aClient } from "../builders/client.ts";
import { NAMESPACE } from "./scenes.ts";
import { recordings } from "./stored.ts";
import { jobFor, namesIn, open } from "./open.ts";
import { resultsIn } from "../../src/domain/formats/past-run.ts";

describe.each(recordings().filter((one) => namesIn(one).includes("coordinated")))(
  "the coordination of $release",
  (stored) => {
    const all = namesIn(stored).map((name) => open(stored, name));
    const end = Math.max(...all.map(({ now }) => now));

    function queues(): MutexQueues {
      const records = createMutexStore({
        client: aClient({}),
        ...createClocks(systemClock),
        onChange() {},
      });
      for (const object of stored.all("Mutex")) records.observe(object);
      const ledgers = new Map(
        all.map(({ owner, ledger }) => [keyOf(NAMESPACE, owner.metadata.name), ledger]),
      );
      const runOf = (holder = ""): Run | undefined =>
        ledgers.get(parseHolder(holder)!.key)?.runs[0];
      return createQueues({ records, ledgers: { inUse: () => ledgers } }, runOf)();
    }

    function upstreamOf({ spec }: LockedCronJob): Upstreams | undefined {
      const jobs = spec.after?.map(({ name, waitSeconds }) => {
        const { owner, ledger, schedule } = open(stored, name);
        if (!schedule.ok) throw new Error(schedule.message);
        const results = resultsOf(owner, ledger, schedule.schedule, resultsIn(ledger.past));
        return {
          ...results,
          name,
          waitMs: waitSeconds! * 1000,
          hasSameTimes: false,
          needsAll: false,
          follower: () => results,
          resultsFor: () => results,
        };
      });
      return jobs && { ok: true, jobs };
    }

    it.each([
      ["active", "JobAlreadyActive"],
      ["queued", "JobAlreadyActive"],
      ["follower", "UpstreamPending"],
      ["coordinated", "RetryDelay"],
      ["waiting", "MutexBusy"],
      ["changes", "MutexBusy"],
      ["no-slot", "MutexBusy"],
      ["application", "MutexBusy"],
    ])("%s: the same run still waits with %s", (name, reason) => {
      const {
        owner: { status, ...owner },
        ...opened
      } = open(stored, name);
      const { waiting } = buildStatus({
        ...opened,
        owner,
        now: end,
        upstream: upstreamOf(owner),
        mutexQueues: queues(),
        lock: { quorum: true, message: "" },
        template: undefined,
        ledgerTrouble: undefined,
      });
      const { message: _, ...facts } = status!.waiting![0]!;
      expect(waiting).toMatchObject([{ ...facts, reason }]);
    });

    it("the slots of a semaphore stay with their runs", () => {
      const { size, holders } = roomIn("stored/pool.*", queues());
      expect([size, holders.length]).toEqual([2, 2]);
      for (const { mutex, token, run } of holders) {
        expect(run).toMatchObject({ token, lock: { mutexes: [mutex] } });
      }
    });

    it("the waiters of a mutex keep their order", () => {
      const since = (name: string): number => open(stored, name).ledger.runs[0]!.waiting!.since;
      const oldestFirst = ["changes", "waiting"].toSorted((a, b) => since(a) - since(b));
      const waiters = queues().waiters.filter(({ mutexes }) => mutexes.includes("stored/db"));
      expect(waiters.map(({ key }) => key)).toEqual(
        oldestFirst.map((name) => keyOf(NAMESPACE, name)),
      );
    });

    it("a second try has the same Job, and may be followed by a third", () => {
      const opened = open(stored, "retried");
      const run = opened.ledger.runs[0]!;
      expect(run).toMatchObject({ manual: { kind: "retry" }, mayRetry: true });
      const { annotations } = stored.one(
        "Job",
        manualJobName("retried", run.manual!, run.tick),
      ).metadata;
      expect(jobFor(opened, run).metadata).toMatchObject({ annotations });
    });

    it("queued triggers keep their order and their variables", () => {
      const { owner, ledger } = open(stored, "queued");
      expect(triggersOf(owner, (id) => !ledger.triggers!.includes(id))).toMatchObject([
        { value: { id: "c", changes: { env: { DAY: "monday" } } } },
        { value: { id: "b" } },
      ]);
    });

    it("a Job names the backfill whose time it has started", () => {
      expect(open(stored, "overdue").jobs).toMatchObject([{ pendingBackfill: "a" }]);
    });

    it("a takeover with a fallback keeps its lease, its hold and its Job", () => {
      const name = "falls-back";
      const { owner, ledger, jobs } = open(stored, name);
      expect(leaseIn(stored.one("Takeover", name))?.until).toBeGreaterThan(ledger.lastTick);
      expect(holdOf(owner, stored.one("CronJob", name))).toMatchObject({ byPolicy: true });
      expect(jobs).toMatchObject([{ uid: ledger.runs[0]!.jobUID }]);
    });

    // No scene renews a lease late. The release writes `settled` in the form of `until`.
    it("a lease that was renewed late keeps the time until which no run starts", () => {
      const takeover = stored.one("Takeover", "falls-back");
      const settled = takeover.spec.until!;
      const late = { ...takeover, spec: { ...takeover.spec, settled } };
      expect(leaseIn(late)?.settled).toBe(Date.parse(settled));
    });

    it("a reference that a label has made lasts as long as the label", () => {
      const cronJob = stored.one("CronJob", "labelled");
      const facts = {
        users: [stored.one("LockedCronJob", "labelled")],
        isNamespaceLabelled: false,
        now: end,
      };
      expect(decideLabel({ ...facts, cronJob })).toBeUndefined();
      const unlabelled = { ...cronJob, metadata: { ...cronJob.metadata, labels: {} } };
      expect(decideLabel({ ...facts, cronJob: unlabelled })?.do).toBe("giveBack");
    });
  },
);
