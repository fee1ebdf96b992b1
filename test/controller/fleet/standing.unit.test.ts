/** What people see of a LockedCronJob in a cluster that stands by. */
import { expect, it } from "vitest";
import type { LockedCronJob } from "../../../src/api/types.ts";
import type { Clusters } from "../../../src/domain/fleet/sight.ts";
import { standingOf } from "../../../src/domain/fleet/standing.ts";
import type { FleetState } from "../../../src/domain/fleet/state.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { parseSpec } from "../../../src/domain/schedule/index.ts";
import { problemOf } from "../../../src/client/view/problem.ts";
import { stateOf } from "../../../src/client/view/state.ts";
import { aSight, aState, EU, US } from "../../builders/fleet.ts";
import {
  aDecision,
  aJobView,
  aLedger,
  aLockedCronJob,
  aStartedRun,
  at,
  HOUR,
  MINUTE,
  NOON,
} from "../../../tools/samples/objects.ts";
import { statusOf } from "../../builders/status.ts";

/** In cluster us-1, half an hour after the run of noon was due. */
function seen(
  ledger: Partial<Ledger>,
  { holder, ...clusters }: Partial<Clusters> & { holder?: string } = {},
  state: Partial<FleetState> = {},
) {
  const conditions = [{ type: "Suspended", status: "False", lastTransitionTime: at(NOON - HOUR) }];
  const owner = { ...aLockedCronJob({ fleet: {} }), status: { conditions } } as LockedCronJob;
  const now = NOON + 30 * MINUTE;
  const sight = aSight(
    { cluster: US, ...clusters },
    { ...aState(holder ? { turn: 1, holder } : {}), ...state },
  );
  const schedule = parseSpec(owner.spec, "team/report");
  const standing = standingOf(sight, { owner, ledger: aLedger(ledger), schedule, now });
  const jobs = (ledger.runs ?? []).map(({ runId }) => aJobView({ runId }));
  const status = statusOf({ owner, jobs, ledger: aLedger(ledger), fleet: standing, now });
  const object = { ...owner, status };
  return [
    stateOf(object, { pods: [], warnings: [] }, now).clauses.join("; "),
    problemOf(object, now),
  ];
}

const DUE = { lastTick: NOON - HOUR, lastLaunched: NOON - HOUR, lastCluster: "eu-1" };
const STARTED = { lastTick: NOON, lastLaunched: NOON, lastCluster: "eu-1" };
const MISSED = [aDecision({ decision: "Missed", reason: "TooLate", tick: NOON - MINUTE })];

it.each<[string, ReturnType<typeof seen>, string, string?]>([
  [
    "another cluster has the run that is due",
    seen({ ...DUE, decisions: MISSED }, { holder: EU }),
    "cluster eu-1 owns the job; last run in cluster eu-1",
  ],
  [
    "that cluster is silent",
    seen(DUE, { holder: EU, live: () => [US], silentMs: () => 2 * MINUTE }),
    "cluster eu-1 has the newest run, and is silent. The next run waits until it returns; last run in cluster eu-1",
    "ClusterSilent",
  ],
  [
    "that cluster cannot read its ledger",
    seen(DUE, { holder: EU }, { stuck: "LedgerUnreadable" }),
    "cluster eu-1 owns the job, and is Degraded: LedgerUnreadable; last run in cluster eu-1",
    "ClusterStuck",
  ],
  [
    "the job is deleted there, and a pod does not end",
    seen(DUE, { holder: EU }, { stuck: "Deleted" }),
    "cluster eu-1 has deleted the job, and its last run there is not over; last run in cluster eu-1",
    "ClusterStuck",
  ],
  [
    "this cluster is drained, and no other one starts the run",
    seen(DUE, { isDrained: () => true }),
    `run ${at(NOON)} is due, and no cluster has started it. This cluster is drained; last run in cluster eu-1`,
    "RunOverdue",
  ],
  [
    "a run was left to the others, and the cluster with the turn may have started it",
    seen(DUE, {}, aState({ turn: 2, holder: EU }, { left: { tick: NOON, at: NOON } })),
    `run ${at(NOON)} is due, and cluster eu-1 owns the job, but has not reported its start; last run in cluster eu-1`,
    "RunOverdue",
  ],
  [
    "another cluster has just told of that run, and the ledger has still to learn",
    seen(DUE, {}, aState({ turn: 1 }, { lastTick: NOON })),
    "runs start as scheduled; last run in cluster eu-1",
  ],
  [
    "the newest run has failed",
    seen({ ...STARTED, consecutiveFailures: 1, lastFailure: NOON + MINUTE }),
    "runs start as scheduled; the last run failed; last run in cluster eu-1",
    "Failed",
  ],
  [
    "the newest run is here, and the others do not know it yet",
    seen(
      { ...STARTED, runs: [aStartedRun()], decisions: [aDecision()], consecutiveFailures: 1 },
      { holder: US },
    ),
    "runs start as scheduled; the last run failed; last run in cluster us-1",
    "Failed",
  ],
  [
    "the run that is due waits for one in this cluster",
    seen(
      { ...DUE, runs: [aStartedRun({ tick: NOON - HOUR, jobName: "report-1" })] },
      { holder: US },
    ),
    `run ${at(NOON)} waits: Job report-1 is still active; last run in cluster us-1`,
  ],
])("%s", (_, found, state, problem) => {
  expect(found).toEqual([state, problem]);
});

it.each([
  ["has heard the voters", true, "UnknownCluster"],
  ["has just started", false, "InSync"],
])("prefer has a cluster that a replica does not know, which %s", (_, hasHeard, reason) => {
  const owner = aLockedCronJob({ fleet: { prefer: ["us-1"] } });
  const sight = aSight({ known: () => [EU], live: () => [EU], hasHeard: () => hasHeard });
  const facts = { owner, ledger: aLedger(), schedule: parseSpec(owner.spec, "team/report") };
  expect(standingOf(sight, { ...facts, now: NOON })?.sync.reason).toBe(reason);
});
