/** The terminal and the page explain a job from one ranking. */
import { afterAll, beforeAll, expect, it } from "vitest";
import { Reason } from "../../src/api/reasons.ts";
import type { WaitingStatus } from "../../src/api/status.ts";
import type { LockedCronJob, LockedCronJobStatus } from "../../src/api/types.ts";
import { commandIn } from "../../src/cli/dispatch/table.ts";
import { describe as statusText } from "../../src/cli/commands/status.ts";
import { readCall } from "../../src/cli/framework/call.ts";
import { setReader } from "../../src/client/text/reader.ts";
import { commandOf } from "../../src/client/advice/actions.ts";
import type { Presence } from "../../src/client/view/presence.ts";
import { stateOf } from "../../src/client/view/state.ts";
import { waitCause } from "../../src/client/view/wait-text.ts";
import { headlineOf } from "../../src/client/view/headline.ts";
import { triggeredJob } from "../../src/domain/ledger/run-kind.ts";
import { markOf } from "../../src/domain/objects/move-mark.ts";
import { rowOf } from "../../src/ui/grid/rows.ts";
import { STATES } from "../../src/ui/runs/run.ts";
import { adviceFor } from "../../src/ui/why/advice.ts";
import { sentenceOf } from "../../src/ui/why/explain.ts";
import { aLockedCronJob, at, HOUR, MINUTE, NOON } from "../../tools/samples/objects.ts";
import { aCondition, inFleet, READY } from "../builders/in-fleet.ts";

beforeAll(() => setReader(() => ({ context: "prod" })));
afterAll(() => setReader(() => ({})));

const NOW = NOON + 5 * MINUTE;
const NOTHING = { jobs: [], pods: [], warnings: [] };
const JOB = "report-29454480";
const UPSTREAM = { kind: "LockedCronJob", name: "load" } as const;

const told = (reason: string) => `what the operator says of ${reason}`;
const ready = (reason: string, status: "True" | "False") =>
  aCondition("Ready", status, reason, told(reason));
const beside = (type: string, status: "True" | "False", reason: string) => ({
  conditions: [READY, aCondition(type, status, reason, told(reason))],
});
const decided = (decision: "Missed" | "Finished", reason: string) => ({
  time: at(NOON + MINUTE),
  scheduledTime: at(NOON),
  decision,
  reason,
  message: told(reason),
  replica: "a",
  ...(decision === "Finished" && { job: JOB, outcome: "Failed" as const }),
});
const waiting = (reason: string, on: WaitingStatus["on"]): WaitingStatus[] => [
  {
    source: "Schedule",
    scheduledTime: at(NOON),
    reason,
    message: told(reason),
    on,
    endsWhen: "UserActs",
  },
];

/** Its clusters disagree as well, which is the least of all problems. */
function jobWith({ conditions = [READY], ...status }: LockedCronJobStatus): LockedCronJob {
  const least = aCondition("FleetInSync", "False", Reason.UnknownCluster, told("UnknownCluster"));
  return inFleet({
    fleet: { turn: "eu-1" },
    status: { ...status, conditions: [...conditions, least] },
  });
}

const moving = aLockedCronJob({}, { annotations: markOf("back") });

/** The first problem, and what its text begins with. */
const CASES: [reason: string, text: string, object: LockedCronJob, presence?: Presence][] = [
  // A Ready that is false is the first problem, whatever its reason.
  ...Object.values(Reason).map((reason): [string, string, LockedCronJob] => [
    reason,
    told(reason),
    jobWith({ conditions: [ready(reason, "False")], consecutiveFailures: 1 }),
  ]),
  ...[Reason.PausedAfterFailures, Reason.ClusterPaused, Reason.UpstreamFailed].map(
    (reason): [string, string, LockedCronJob] => [
      reason,
      told(reason),
      jobWith({ conditions: [ready(reason, "True")], waiting: waiting(reason, UPSTREAM) }),
    ],
  ),
  ["MoveNotFinished", "a move has begun", moving],
  ["Overdue", "overdue since", jobWith({ nextScheduleTime: at(NOON - HOUR) })],
  ["NoOperator", "no operator pod is active", jobWith({}), "absent"],
  ["Unanswered", "no operator pod has answered", jobWith({}), "unanswered"],
  ["NotSeen", "no operator pod has seen", aLockedCronJob()],
  [
    "MutexBusy",
    told("MutexBusy"),
    jobWith({
      ...beside("MutexesAvailable", "False", "MutexBusy"),
      waiting: waiting("MutexBusy", { kind: "Mutex", name: "team/db" }),
    }),
  ],
  ["MayHaveRun", "a restore has left", jobWith(beside("Restored", "True", "MayHaveRun"))],
  [
    "MayHaveFinished",
    told("MayHaveFinished"),
    jobWith({ decisions: [decided("Finished", "MayHaveFinished")], consecutiveFailures: 1 }),
  ],
  ["NeverFires", told("NeverFires"), jobWith({ conditions: [ready("NeverFires", "True")] })],
  [
    "SuccessDeadlineMissed",
    told("SuccessDeadlineMissed"),
    jobWith({
      ...beside("SuccessOverdue", "True", "SuccessDeadlineMissed"),
      consecutiveFailures: 1,
    }),
  ],
  [
    "Failed",
    "the last run failed",
    jobWith({
      ...beside("SuccessOverdue", "True", "NoRecentSuccess"),
      decisions: [decided("Finished", "JobFinished")],
      consecutiveFailures: 1,
    }),
  ],
  [
    "NoRecentSuccess",
    told("NoRecentSuccess"),
    jobWith(beside("SuccessOverdue", "True", "NoRecentSuccess")),
  ],
  [
    "FallingBehind",
    told("FallingBehind"),
    jobWith(beside("FallingBehind", "True", "FallingBehind")),
  ],
  ["Missed", "a run was missed", jobWith({ decisions: [decided("Missed", "MutexBusy")] })],
  ["SlotsDiffer", told("SlotsDiffer"), jobWith(beside("SemaphoresInSync", "False", "SlotsDiffer"))],
  ["UnknownCluster", told("UnknownCluster"), jobWith({})],
];

/** The command line takes it, and it acts on the chosen cluster or asks for another one. */
async function expectAccepted(command: string): Promise<void> {
  const [program, ...words] = command.split(" ");
  expect(command).toMatch(/ --context (?:prod|CONTEXT)\b/);
  if (program === "kubectl") return;
  const { entry, rest = [] } = commandIn(words) ?? {};
  const spec = await entry?.load();
  const { call, problems } = readCall(spec!, rest);
  const mistakes = spec?.problems?.(call, NOW).filter((one) => one !== false) ?? [];
  expect([program, ...problems, ...mistakes]).toEqual(["lockedcron"]);
}

it.each(CASES)(
  "%s comes first in the terminal and on the page",
  async (reason, text, object, presence) => {
    const terminal = statusText(object, NOTHING, NOW, presence);
    const state = /^State: +(?:runs start as scheduled; )?(.*)/m.exec(terminal)?.[1];
    expect(state?.slice(0, text.length)).toBe(text);
    const { problems } = stateOf(object, NOTHING, NOW, presence);
    // The badge has the pause of the cluster, and the overview counts only what is wrong besides.
    const counted = reason === "ClusterPaused" ? problems[1]?.reason : reason;
    expect(rowOf(object, NOW, undefined, presence).problem).toBe(counted);
    expect(problems[0]).toMatchObject({ reason, text: expect.stringContaining(text) });
    const commands = [...terminal.matchAll(/^ {2}To [^:]+: +(.*)$/gm)].map(([, one = ""]) => one);
    const offered = problems.flatMap(({ actions }) => actions.map((one) => commandOf(object, one)));
    expect(commands).toEqual(expect.arrayContaining(offered));
    for (const command of commands) await expectAccepted(command);
  },
);

it("the headline has each problem in words of its own, and keeps the operator's messages apart", () => {
  for (const [reason, , object, presence] of CASES) {
    const state = stateOf(object, NOTHING, NOW, presence);
    const { tone, title, statements } = headlineOf({ object }, state, NOW);
    expect([tone, statements[0]?.reason]).toEqual(["Problem", reason]);
    expect(title).toMatch(/^.{3,21}$/);
    const sentences = statements.map(({ sentence }) => sentence).join(" ");
    expect(sentences).not.toMatch(/operator says|lockedcron |undefined|NaN|`|\.\./);
    expect(statements.map(({ details }) => details)).toEqual(
      expect.arrayContaining(state.problems.flatMap(({ message }) => message ?? [])),
    );
  }
});

it("the next run names the problem that holds it back, and no other", () => {
  for (const [reason, text, object, presence] of CASES) {
    const run = { tick: NOON + HOUR, state: "Planned", reason: "", replica: "" } as const;
    const [first] = stateOf(object, NOTHING, NOW, presence).problems;
    const sentence = sentenceOf({ object, run, now: NOW, presence });
    const wait = object.status?.waiting?.[0] ?? { reason };
    const cause = first?.summary ?? (text === told(reason) ? waitCause(object, wait) : text);
    expect(sentence).toContain(first?.effect ? `, but ${cause}` : "The next run starts on");
  }
});

it("the command line takes each action that the page offers for a run", async () => {
  const object = inFleet({
    spec: { after: [{ name: "load" }] },
    fleet: { turn: "eu-1", drained: true },
  });
  const commands = STATES.flatMap((state) =>
    Object.values(Reason).flatMap((reason) => {
      const run = { tick: NOON, state, reason, exitReason: reason, job: JOB, replica: "a" };
      return adviceFor({ object, run, now: NOW }).actions.map((one) => commandOf(object, one));
    }),
  );
  expect(commands.length).toBeGreaterThan(0);
  for (const command of new Set(commands)) await expectAccepted(command);
});

const { schedule: _, ...withoutSchedule } = aLockedCronJob().spec;
const following = (status: LockedCronJobStatus): LockedCronJob => ({
  ...aLockedCronJob(),
  spec: { ...withoutSchedule, after: [{ name: "load" }] },
  status,
});

it.each<[string, LockedCronJob]>([
  [
    `retry load -n team --context prod --run ${at(NOON)}`,
    following({
      conditions: [ready("UpstreamFailed", "True")],
      waiting: waiting("UpstreamFailed", UPSTREAM),
    }),
  ],
  [
    "resume report -n team --context prod",
    jobWith({ conditions: [ready("PausedAfterFailures", "True")] }),
  ],
  ["trigger report -n team --context prod", jobWith({ conditions: [ready("OnRequest", "True")] })],
  ["stop report -n team --context prod", jobWith({ conditions: [ready("PodsPending", "False")] })],
  [
    "migrate report -n team --context prod",
    jobWith({ conditions: [ready("CronJobActive", "False")] }),
  ],
  [
    "restored report -n team --context prod",
    jobWith(beside("Restored", "True", "BackupIncomplete")),
  ],
  [
    `retry report -n team --context prod --run ${JOB} --unfinished`,
    jobWith({ decisions: [decided("Finished", "MayHaveFinished")] }),
  ],
  [
    "fleet drain eu-1 --lost --context prod",
    jobWith({ conditions: [ready("ClusterSilent", "False")] }),
  ],
  [
    "fleet undrain us-1 --context prod",
    inFleet({
      fleet: { drained: true },
      status: { waiting: waiting("OtherCluster", { kind: "Cluster", name: "us-1" }) },
    }),
  ],
])("status offers lockedcron %s", (command, object) => {
  expect(statusText(object, NOTHING, NOW)).toContain(`lockedcron ${command}\n`);
});

it("the status of a job that waits offers the choices for an earlier run that may have finished", () => {
  const status = { conditions: [READY], decisions: [decided("Finished", "MayHaveFinished")] };
  const named = () => ({ object: { ...aLockedCronJob({}, { name: "load" }), status } });
  const object = following({
    conditions: [ready("UpstreamFailed", "True")],
    waiting: waiting("UpstreamFailed", UPSTREAM),
  });
  expect(statusText(object, { ...NOTHING, named }, NOW).match(/lockedcron .*/g)).toEqual([
    `lockedcron confirm load -n team --context prod --run ${JOB}`,
    `lockedcron retry load -n team --context prod --run ${JOB} --unfinished`,
  ]);
});

const missedAfter = (...names: string[]): LockedCronJob => ({
  ...aLockedCronJob({ after: names.map((name) => ({ name })) }),
  status: { conditions: [READY], decisions: [decided("Missed", "UpstreamFailed")] },
});
const alone = (status: LockedCronJobStatus): LockedCronJob => ({
  ...aLockedCronJob(),
  status: { conditions: [READY], ...status },
});
const REPEAT = `retry report -n team --context prod --run ${at(NOON)}`;
const refused = (reason: string) =>
  alone({
    conditions: [ready(reason, "False")],
    waiting: waiting(reason, { kind: "Job", name: JOB }),
  });

it.each<[string, LockedCronJob, string[]]>([
  [
    "a run that was missed for a failed earlier run: the repair, then the retry",
    following({ conditions: [READY], decisions: [decided("Missed", "UpstreamFailed")] }),
    [
      `retry load -n team --context prod --run ${at(NOON)}`,
      "status load -n team --context prod",
      REPEAT,
    ],
  ],
  [
    "the same with several earlier jobs: each of them, then the retry",
    missedAfter("load", "clean"),
    ["status load -n team --context prod", "status clean -n team --context prod", REPEAT],
  ],
  [
    "a run that was missed for a mutex: its holder, then the retry",
    alone({ decisions: [decided("Missed", "MutexBusy")] }),
    ["locks --context prod", REPEAT],
  ],
  [
    "a paused job: the log of the last failure, its retry, then the resume",
    alone({
      conditions: [ready("PausedAfterFailures", "True")],
      decisions: [decided("Finished", "JobFinished")],
    }),
    [
      `logs report -n team --context prod --run ${JOB}`,
      `retry report -n team --context prod --run ${JOB}`,
      "resume report -n team --context prod",
    ],
  ],
  [
    "a paused job whose last run was a trigger: another trigger, since no retry repeats one",
    alone({
      conditions: [ready("PausedAfterFailures", "True")],
      decisions: [{ ...decided("Finished", "JobFinished"), job: triggeredJob("report", "a") }],
    }),
    [
      `logs report -n team --context prod --run ${triggeredJob("report", "a")}`,
      "trigger report -n team --context prod",
      "resume report -n team --context prod",
    ],
  ],
  ["a refused Job: no log, because it does not exist", refused("CreateRefused"), []],
  ["a Job of someone else: no log, because it is no run", refused("ForeignJob"), []],
])("the actions for %s", (_title, object, commands) => {
  const lines = statusText(object, NOTHING, NOW).matchAll(/^ {2}To [^:]+: +lockedcron (.*)$/gm);
  expect([...lines].map(([, command]) => command)).toEqual(commands);
});
