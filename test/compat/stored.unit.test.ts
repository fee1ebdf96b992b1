/**
 * The readers of today understand what each release has stored. A release wrote its status and its Jobs from its ledger. So they
 * tell what the ledger meant, and the code of today must come to the same.
 */
import { describe, expect, it } from "vitest";
import { HOLD_ANNOTATION, keyOf } from "../../src/api/names.ts";
import { systemClock } from "../../src/base/clock.ts";
import { createClocks } from "../../src/controller/ports/clocks.ts";
import { contentsOf } from "../../src/controller/ledger/object.ts";
import { createMutexStore } from "../../src/controller/mutexes/store.ts";
import { withMigratedStatus } from "../../src/domain/migrations/status.ts";
import { stepId, type Decision } from "../../src/domain/decide/steps.ts";
import { learn } from "../../src/domain/fleet/learn.ts";
import { turnTaken } from "../../src/domain/fleet/turns.ts";
import { addRuns } from "../../src/domain/history/history.ts";
import { EMPTY_HISTORY } from "../../src/domain/formats/history.ts";
import { viewOf } from "../../src/domain/job/job.ts";
import { backlogOf } from "../../src/domain/ledger/backlog.ts";
import { pendingBackfills } from "../../src/domain/requests/open.ts";
import { parseSpec, specOfText, specText } from "../../src/domain/schedule/index.ts";
import { digestOf } from "../../src/domain/requests/taken.ts";
import { parseLedger, serializeLedger } from "../../src/domain/formats/ledger-json.ts";
import { activeRuns, mustStay } from "../../src/domain/ledger/ledger.ts";
import { LEDGER_VERSION, type Ledger } from "../../src/domain/formats/ledger.ts";
import type { Run } from "../../src/domain/formats/run.ts";
import { holderOf, parseHolder } from "../../src/domain/ledger/lock-terms.ts";
import { manualJobName } from "../../src/domain/ledger/run-kind.ts";
import { lineOf, runOfLine } from "../../src/domain/formats/past-run.ts";
import { processOf } from "../../src/domain/replicas/replica.ts";
import { buildStatus } from "../../src/domain/wiring/status.ts";
import { holdOf, holdText } from "../../src/domain/takeover/hold.ts";
import { decideTakeover } from "../../src/domain/takeover/takeover.ts";
import { descendsFrom, isAhead } from "../../src/domain/restore/mark.ts";
import { markText, parseMark, parseToken } from "../../src/domain/formats/mark-json.ts";
import { MEMBERS, registerOf } from "../../src/fleet/names.ts";
import { clustersIn } from "../../src/fleet/membership/roster.ts";
import { storedIn } from "../../src/fleet/paxos/vote.ts";
import { historyIn } from "../../src/kube/history.ts";
import { aClient } from "../builders/client.ts";
import { aStanding } from "../builders/fleet.ts";
import { aLedger } from "../../tools/samples/objects.ts";
import { aSnapshot, present } from "../builders/snapshot.ts";
import { NAMESPACE } from "./scenes.ts";
import { recordingOf, recordings } from "./stored.ts";
import { jobFor, namesIn, open, usesLeases } from "./open.ts";
import { accepted, decideAccepted } from "../builders/queue.ts";
import { ledgerOf as ledgerIn } from "../../src/domain/decide/types.ts";
import { closedUpTo, requestsIn } from "../../src/domain/ledger/request-queue.ts";

it("the recordings have the ledger in each released version", () => {
  const versions = recordings().flatMap((stored) =>
    namesIn(stored).map((name) => open(stored, name).ledger.version),
  );
  expect(versions).toEqual(expect.arrayContaining([1, 2, 3, 4, 5, 6, 7]));
  expect(Math.max(...versions)).toBeLessThanOrEqual(LEDGER_VERSION);
});

it("a claim that d0ec88d has made ahead of its time keeps its ledger", () => {
  const { ledger, text } = open(recordingOf("d0ec88d"), "often");
  const { ahead } = JSON.parse(text);
  expect(ledger).toMatchObject({ lastTick: ahead.tick, token: ahead.token });
  expect(ledger.runs.at(-1)).toEqual(ahead);
  expect(mustStay({ ...ledger, runs: [ahead] })).toBe(true);
});

/** Release 0.4.0 ends the line of an external Job with the Job's name, and has another name in the cell `job`. */
const withJobInItsCell = (line: string): string =>
  line.replace(/(,from-cronjob,)[^,]+(,.*?),+(by-hand-\w+)$/, "$1$3$2");

/** The stored fields that version 8 has in the same form. What becomes of the others has tests of its own. */
function unchangedIn(text: string) {
  const old = JSON.parse(text);
  const converted = [
    "version",
    "coordinated",
    "needsVersion",
    "backfill",
    "backfills",
    "done",
    "passed",
    "lastMissed",
  ];
  delete old.openTimes?.lines;
  delete old.openTimes?.passedOn;
  if (old.past) old.past.lines = old.past.lines.map(withJobInItsCell);
  if (old.ahead) converted.push("ahead", "lastTick", "token", "runs");
  old.runs = old.runs.map(({ of, ...run }: Run & { of?: string }) => ({
    ...run,
    ...(of && { formerOwner: of }),
  }));
  converted.push("requests");
  for (const field of converted) delete old[field];
  return old;
}

describe.each(recordings())("what $release has stored", (stored) => {
  const names = namesIn(stored);
  const ledgerOf = (name: string): Ledger => open(stored, name).ledger;
  // The end of a backfill is stored since the release that queues requests.
  const storesEnds = names.includes("requests");

  it.each(names)("%s: a write loses nothing of the ledger", (name) => {
    const { ledger, text } = open(stored, name);
    const written = serializeLedger(ledger);
    expect(JSON.parse(written)).toMatchObject(unchangedIn(text));
    expect(parseLedger(written)).toEqual({
      ok: true,
      ledger: { ...ledger, version: LEDGER_VERSION },
    });
  });

  it.each(names)("%s: each request has one record, which is as far as it was", (name) => {
    const { ledger, text } = open(stored, name);
    const json = JSON.parse(text);
    const { requests = [], backfills = [], backfill = [] } = json;
    expect(requestsIn(ledger)).toMatchObject(requests);
    for (const { id, cursor, last = cursor } of [...backfills, backfill].flat()) {
      const records = ledger.requests?.filter((record) => record.id === id) ?? [];
      expect(records.map((one) => [one.reached, closedUpTo(one)])).toEqual([[last, cursor]]);
    }
    expect([ledger.taken, ledger.yielded]).toEqual([
      json.taken ?? json.done,
      json.yielded ?? json.passed,
    ]);
  });

  // The status of `often` may be a run behind.
  it.each(names.filter((name) => name !== "often"))(
    "%s: the ledger gives the same status",
    (name) => {
      const {
        owner: { status = {}, ...owner },
        ...opened
      } = open(stored, name);
      const fleet = aStanding("east");
      // These depend on the moment, or on the replicas.
      const {
        conditions = [],
        waiting: _w,
        tzdata: _t,
        nextScheduleTime: _n,
        nextScheduleTimes: _ns,
        movedTimes: _m,
        ...facts
      } = withMigratedStatus({ ...owner, status }).status ?? {};
      const { validUntil: _v, renewedBy: _r, ...held } = { validUntil: "", ...facts.lock };
      const lock = { quorum: true, message: "" };
      const again = buildStatus({
        ...opened,
        // Only the conditions remember since when a success is expected, and no earlier deadline counts.
        owner: { ...owner, status: { conditions } },
        jobs: [],
        sharing: fleet,
        lock,
        template: undefined,
        ledgerTrouble: undefined,
      });
      // Releases up to 0.5.0 take the moment of a confirmation for the last success.
      const isConfirmed = ["open-times", "confirmed-span"].includes(name);
      const success = isConfirmed && { lastSuccessfulTime: expect.any(String) as string };
      // Their status has only the beginning of a request's message, and their ledger has a command behind it.
      const requests = facts.requests?.map(({ message, ...request }) => ({
        ...request,
        ...(message !== undefined && { message: expect.stringContaining(message) as string }),
      }));
      expect(again).toMatchObject({
        ...facts,
        ...success,
        ...(requests && { requests }),
        ...(facts.lock && { lock: held }),
      });
    },
  );

  it.each(names)("%s: no run starts again, and none is given up", (name) => {
    const { ledger, ...opened } = open(stored, name);
    function stepOn(version: Ledger): Decision {
      const snapshot = aSnapshot({ ...opened, ledger: present(version) });
      const step = decideAccepted(snapshot);
      if (step.do !== "lookAtPods" || step.isLate || step.isOutdated === true) return step;
      // No pod of a recording gets ready. After half a minute the operator looks why, and then pauses that step.
      const pausedUntil = (id: string): number => (id === stepId(step) ? Infinity : 0);
      return decideAccepted({ ...snapshot, pausedUntil });
    }
    const migrated = { ...ledger, version: LEDGER_VERSION };
    const decision = stepOn(stepOn(ledger).do === "migrate" ? migrated : ledger);
    expect(decision.do).toBe(ledger.runs[0]?.waiting === undefined ? "nothing" : "lockMutexes");
  });

  if (!storesEnds)
    it("a finished backfill ends before an edit during the upgrade counts", () => {
      const { ledger, owner: before, ...opened } = open(stored, "backfill");
      const owner = { ...before, spec: { ...before.spec, timeZone: "America/New_York" } };
      const timesOf = (text: string) => {
        const parsed = parseSpec(specOfText(text)!, "");
        if (!parsed.ok) throw new Error(parsed.message);
        return parsed.schedule;
      };
      const edited = timesOf(specText(owner.spec));
      const schedule = { ok: true, schedule: edited } as const;
      const after = accepted({
        ...aSnapshot({
          ...opened,
          owner,
          schedule,
          ledger: present({ ...ledger, version: LEDGER_VERSION }),
        }),
        scheduleOf: timesOf,
      });
      expect(pendingBackfills(owner, ledger, edited)).toHaveLength(1);
      expect(pendingBackfills(owner, ledgerIn(after)!, edited)).toEqual([]);
    });

  it.each(["active", "holder", "kept", "replaced", "in-doubt"])(
    "%s: the Job belongs to its run",
    (name) => {
      const opened = open(stored, name);
      const run = opened.ledger.runs[0]!;
      const { jobUID: uid, runId, tick, token, lockKey, lockValue, lock, manual } = run;
      const job = stored.one("Job", run.jobName);
      const view = viewOf(job);
      expect(view).toMatchObject({ uid, runId, tick, token, lockKey, lockValue, labelled: true });
      expect([view.lock, view.manual]).toEqual([
        lock,
        manual && { id: manual.id, kind: manual.kind },
      ]);
      expect(jobFor(opened, run).metadata).toMatchObject({ annotations: job.metadata.annotations });
    },
  );

  it("a request has the same Job name, so a late POST meets its Job", () => {
    for (const name of ["holder", "backfill"]) {
      const job = open(stored, name).jobs[0]!;
      expect(manualJobName(name, job.manual!, job.tick!)).toBe(job.name);
    }
  });

  it("hashed schedules and jitter give the same times", () => {
    const opened = open(stored, "schedules");
    const lock = { quorum: true, message: "" };
    const again = buildStatus({ ...opened, lock, template: undefined, ledgerTrouble: undefined });
    expect(again.nextScheduleTimes).toEqual(opened.owner.status!.nextScheduleTimes);
  });

  it("an open attempt keeps its ledger, and names a replica that has a Lease", () => {
    expect(["in-doubt", "namesake", "holder"].map((name) => mustStay(ledgerOf(name)))).toEqual([
      true,
      true,
      false,
    ]);
    expect(ledgerOf("namesake").runs[0]!.formerOwner).toEqual(expect.any(String));
    expect(stored.all("Lease").map(processOf)).toContain(
      ledgerOf("in-doubt").runs[0]!.attempts[0]!.by,
    );
  });

  it("runs that wait, keep their lock, were refused or are stopped stay active", () => {
    const runOf = (name: string): Run => activeRuns(ledgerOf(name))[0]!;
    expect(runOf("waiting").waiting?.on?.mutex).toBe("stored/db");
    expect(runOf("kept").keptUntil).toBe(runOf("kept").lockedAt! + 86_400_000);
    expect(runOf("refused").refusal?.message).toContain("volumeMounts");
    expect(runOf("replaced").stop?.reason).toBe("Replaced");
  });

  it("a held mutex names its run, and a free one has its token", () => {
    const store = createMutexStore({
      client: aClient({}),
      ...createClocks(systemClock),
      onChange() {},
    });
    for (const object of stored.all("Mutex")) store.observe(object);
    const mutexOf = (name: string): { holder: string | undefined; token: number } => {
      if (!usesLeases(stored)) return store.cached(keyOf(NAMESPACE, name))!;
      const { spec } = stored.one("Lease", `lockedcron.mutex.${name}`);
      return { holder: spec!.holderIdentity ?? undefined, token: spec!.leaseTransitions! };
    };
    const { lockValue, token, jobName } = ledgerOf("holder").runs[0]!;
    expect(mutexOf("db")).toMatchObject({ holder: holderOf("stored/holder", lockValue), token });
    expect(parseHolder(mutexOf("db").holder!)).toMatchObject({ key: "stored/holder", jobName });
    expect(mutexOf("free")).toMatchObject({ holder: undefined, token: ledgerOf("backfill").token });
  });
});

describe.each(recordings().filter((one) => !usesLeases(one)))(
  "the records of $release",
  (stored) => {
    const historyOf = (name: string) => historyIn(stored.one("History", name));

    it("each Ledger opens", () => {
      for (const object of stored.all("Ledger")) {
        expect(contentsOf(object)).toMatchObject({
          state: "present",
          ledger: (parseLedger(object.spec.contents) as { ledger: Ledger }).ledger,
        });
      }
    });

    it("a waiting trigger keeps its variables and arguments", () => {
      const opened = open(stored, "changes");
      const env = expect.arrayContaining([{ name: "DAY", value: "monday" }]);
      expect(jobFor(opened, opened.ledger.runs[0]!).spec).toMatchObject({
        template: { spec: { containers: [{ args: ["--all"], env }] } },
      });
    });

    it.each(["backfill", "failed", "skipped", "often"])(
      "%s: the runs of the History add up to its days",
      async (name) => {
        const { runs, days } = await historyOf(name);
        expect(runs).not.toEqual([]);
        expect(runs.map((line) => lineOf(runOfLine(line)!))).toEqual(runs);
        expect(addRuns(EMPTY_HISTORY, runs).days).toEqual(days);
      },
    );

    it("the History tells why a run failed", async () => {
      const { runs, logs } = await historyOf("failed");
      const job = open(stored, "failed").jobs[0]!.name;
      expect(runs.map(runOfLine)).toMatchObject([
        {
          outcome: "Failed",
          reason: "BackoffLimitExceeded",
          exitCode: 137,
          exitReason: "OOMKilled",
          token: open(stored, "failed").ledger.token,
          replica: "replica-a",
          job,
        },
      ]);
      expect(logs).toEqual([{ job, container: "main", text: "loading\nout of memory" }]);
    });

    const stateOf = (name: string) =>
      storedIn(stored.one("ConfigMap", registerOf(keyOf(NAMESPACE, name)).name)).cell.value!;

    it("a member of the fleet keeps its turn", () => {
      const state = stateOf("fleet-held");
      const [member] = clustersIn([stored.one("ConfigMap", MEMBERS.name).data!]);
      expect(member).toMatch(/^east\./);
      expect(turnTaken(state, state.turn + 1, "west.1", () => false).holder).toBe(member);
      expect(open(stored, "fleet-held").ledger.turn).toMatchObject({ n: state.turn, is: "ours" });
    });

    it("another cluster learns from a register what has run", () => {
      const {
        lastTick,
        token,
        lastLaunched,
        triggers,
        requests = [],
      } = open(stored, "fleet-free").ledger;
      expect(learn(aLedger(), stateOf("fleet-free"), "west.1")).toMatchObject({
        lastTick,
        token,
        lastLaunched,
        triggers,
        // A register has only the cursor.
        requests: requests.map(({ id, reached }) => ({ id, reached, state: "Open" })),
        lastCluster: "east",
      });
    });
  },
);

describe.each(recordings().filter(({ all }) => all("Takeover").length > 0))(
  "the takeovers and marks of $release",
  (stored) => {
    const markAt = (end: string): string =>
      Object.entries(stored.marks).find(([key]) => key.endsWith(`:mark:${end}`))![1];
    const markFor = (name: string): string => markAt(`${NAMESPACE}/${name}`);

    it("a CronJob stays taken over, and its hold counts", () => {
      const name = "taken-over";
      const { ledger, now } = open(stored, name);
      const [owner, cronJob] = [stored.one("LockedCronJob", name), stored.one("CronJob", name)];
      const hold = holdOf(owner, cronJob)!;
      expect(hold.until).toBeGreaterThanOrEqual(ledger.lastTick);
      expect(JSON.parse(holdText(hold))).toMatchObject(
        JSON.parse(cronJob.metadata.annotations![HOLD_ANNOTATION]!),
      );
      const step = decideTakeover({
        name,
        cronJob,
        takeover: stored.one("Takeover", name),
        users: [owner],
        lives: () => true,
        ledgerOf: () => ledger,
        sightOf: () => undefined,
        jobs: [],
        jobsOf: () => [],
        isPolicyInForce: () => false,
        isClusterPaused: false,
        calendarOf: () => expect.unreachable(),
        now: Math.min(now, ledger.lastTick),
      });
      expect(step.do).toBe("nothing");
    });

    it("the times that waited across an edit are still open", () => {
      const { ledger, schedule } = open(stored, "carried");
      if (!schedule.ok) throw new Error(schedule.message);
      const backlog = backlogOf(ledger, schedule.schedule);
      expect(backlog.schedule.next(backlog.from)).toBe(ledger.carried![0]);
    });

    it.each(namesIn(stored))("%s: its mark loses only what names a verified user", (name) => {
      const jsonOf = (text: string) => JSON.parse(text.slice(text.indexOf("{")));
      const { done, open: opened, backfill, ...rest } = jsonOf(markFor(name));
      const kept = {
        taken: done,
        ...rest,
        ...(opened && { openRequests: opened }),
        ...(backfill && {
          backfill: { digest: backfill.digest, reached: backfill.reached ?? backfill.cursor },
        }),
      };
      // Whoever can write to Redis could forge such a line.
      if (kept.past !== undefined) {
        const lines = kept.past.lines.filter((line: string) => !/&verified=1\b/.test(line));
        kept.past = { ...kept.past, lines: lines.map(withJobInItsCell) };
      }
      for (const pause of kept.pauses ?? []) delete pause.verified;
      delete kept.openTimes?.lines;
      delete kept.openTimes?.passedOn;
      expect(jsonOf(markText(parseMark(markFor(name))!))).toMatchObject(kept);
    });

    it.each(namesIn(stored))("%s: its mark shows no restore", (name) => {
      const { ledger } = open(stored, name);
      const mark = parseMark(markFor(name))!;
      expect(descendsFrom(mark, ledger)).toBe(true);
      expect(isAhead(mark, ledger, stored.one("Ledger", name).metadata.generation!)).toBe(false);
    });

    it("a mark shows the restore of a ledger from before its run", () => {
      const { ledger } = open(stored, "active");
      const older = { ...ledger, token: ledger.token - 1, runs: [] };
      expect(isAhead(parseMark(markFor("active"))!, older, Infinity)).toBe(true);
    });

    it("a request has the same digest, so it does not run again", () => {
      const taken = [digestOf({ kind: "trigger", id: "a" })];
      expect(parseMark(markFor("deleted"))).toMatchObject({ taken });
      expect(open(stored, "namesake").ledger.taken).toEqual(taken);
    });

    it("the mark of a mutex has its token", () => {
      const text = markAt(`mutex:${NAMESPACE}/db`);
      expect(parseToken(text)).toBe(stored.one("Mutex", "db").spec.token);
    });
  },
);
