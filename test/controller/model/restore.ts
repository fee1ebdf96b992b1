/**
 * A backup of etcd, and its restore. Objects, generations and resourceVersions go back, and requests in flight are lost. Each
 * process begins again under a new name. Redis, the clock and what Jobs have done stay.
 */
import { NAME_LABEL } from "../../../src/api/names.ts";
import type { StoredRecord } from "../../../src/api/types.ts";
import { hasUnsettled } from "../../../src/domain/ledger/ledger.ts";
import { isLater } from "../../../src/domain/restore/mark.ts";
import { parseMark } from "../../../src/domain/formats/mark-json.ts";
import type { Position } from "../../../src/domain/formats/mark.ts";
import { ledgerOf } from "./describe.ts";
import { once } from "./memo.ts";
import { aSecondLater, blame, may, type Move } from "./move.ts";
import { union } from "./records.ts";
import { positionOf } from "./redis.ts";
import { learn, leftOf } from "./stores.ts";
import type {
  Backup,
  Cluster,
  Created,
  Known,
  Process,
  Remembered,
  Rival,
  Scenario,
  Tamper,
  WatchEvent,
} from "./types.ts";

export function restoreMoves(cluster: Cluster, scenario: Scenario, tamper: Tamper): Move[] {
  if (!may(cluster, scenario, "restored")) return [];
  const { backup } = cluster;
  if (backup === undefined) {
    return [
      {
        label: "a backup is made",
        fault: true,
        cluster: { ...cluster, backup: backupOf(cluster) },
      },
    ];
  }
  const next = restored(cluster, backup, scenario, tamper);
  const move = (label: string, keeps: boolean): Move => ({
    label,
    fault: true,
    cluster: next,
    everyone: (process) => begunAgain(process, next, keeps),
  });
  const { redis = false, declared = false } = scenario;
  const remembers = cluster.remembers && scenario.allForget !== true;
  return [
    ...(remembers ? [move("the backup is restored, and the processes remember", true)] : []),
    ...(!remembers || redis || declared ? [move("the backup is restored", false)] : []),
  ];
}

export function backupOf(cluster: Cluster): Backup {
  const { owner, record, fences, rival, jobs, pods, recorded, owed } = cluster;
  const { recordWrites, fenceWrites, jobWrites, created } = cluster;
  const writes = { recordWrites, fenceWrites, jobWrites };
  return {
    owner,
    record,
    fences,
    rival,
    jobs,
    pods,
    recorded,
    owed,
    ...writes,
    made: created.length,
  };
}

function restored(cluster: Cluster, backup: Backup, scenario: Scenario, tamper: Tamper): Cluster {
  const { made, ...stored } = backup;
  const later = aSecondLater(blame(cluster, "restored"));
  const lose = (job: Created): Created =>
    tamper.noWindow !== true && isInWindow(job, cluster, backup, scenario)
      ? { ...job, lost: true, inWindow: true }
      : { ...job, lost: true };
  // A success that no mark knows of looks like a run whose pod is lost. The reason of its exit tells them apart, which the model lacks.
  const isRecognised =
    scenario.declared === true || parseMark(cluster.redis?.mark ?? "")?.succeeded !== undefined;
  const withKnownOutcome = ({ outcome, ...job }: Created): Created =>
    outcome === undefined || (outcome === "Complete" && !isRecognised) ? job : { ...job, outcome };
  const senders = (ledgerOf(backup.record)?.runs ?? []).flatMap(({ attempts }) =>
    attempts.flatMap(({ by, settled }) => (settled || cluster.past.includes(by) ? [] : [by])),
  );
  return {
    ...later,
    ...stored,
    rival: rivalAfter(cluster, backup),
    created: cluster.created.map((job, i) => (i < made ? withKnownOutcome(job) : lose(job))),
    forgotten: union(cluster.forgotten, cluster.recorded),
    backup: undefined,
    ended: undefined,
    flights: [],
    watches: cluster.watches.map((queue) => queue && []),
    dead: [...new Set(senders)],
    ...(scenario.declared === true && { declaredAt: later.now }),
  };
}

/**
 * THE ONE WINDOW THAT MARKS LEAVE OPEN. The backup has an attempt whose POST has not created this Job yet, and no mark of a
 * later version exists. Then the restored cluster looks as if that POST had never left, and the run is taken over.
 *
 * A later version lacks its mark only while its writer is about to raise it, or if that one died or lost the answer.
 */
function isInWindow(
  { job }: Created,
  cluster: Cluster,
  backup: Backup,
  scenario: Scenario,
): boolean {
  if (scenario.declared === true) return false;
  const run = (ledgerOf(backup.record)?.runs ?? []).find((one) => one.jobName === job);
  if (run === undefined || run.jobUID !== undefined || !hasUnsettled(run)) return false;
  const { redis, record, faults } = cluster;
  const [then, now] = [positionIn(backup.record), positionIn(record)];
  if (isLater(positionOf(redis?.mark), then)) return false;
  const writers = redis === undefined ? 0 : scenario.processes.length + faults.restarted;
  return now.generation - then.generation <= writers + faults.lost;
}

const positionIn = (record: StoredRecord | undefined): Position => ({
  token: ledgerOf(record)?.token ?? 0,
  generation: record?.metadata.generation ?? 0,
});

/** Its marks work as ours do: a run that had no pods in the backup gets none, and leaves its fence behind. */
function rivalAfter({ rival: now }: Cluster, { rival: then }: Backup): Rival | undefined {
  if (now === undefined) return undefined;
  const { run = 0, phase = "over", ledgerLost = false } = then ?? {};
  const isUnstarted = phase === "claimed" || phase === "fenced";
  return { run, phase: isUnstarted ? "over" : phase, ledgerLost, token: now.token };
}

function begunAgain(process: Process, cluster: Cluster, keeps: boolean): Process {
  if (process.dead) return process;
  const name = `${process.name.split("-")[0]}-${cluster.faults.restored}`;
  const memory = keeps ? once(process.known, "left", () => leftOf(process.known)) : NOTHING;
  const known = once(cluster, JSON.stringify(memory), () => listedIn(cluster, memory));
  return once(known, name, () => ({ name, dead: false, known, notes: [] }));
}

const NOTHING: Remembered = {};

/** What a process knows that has just listed everything. */
export function listedIn(cluster: Cluster, memory = NOTHING): Known {
  const { owner, record, fences, jobs, remembers, now } = cluster;
  const labelled = jobs.filter((job) => job.metadata.labels?.[NAME_LABEL] !== undefined);
  const known = {
    owner,
    record: undefined,
    jobs: labelled,
    ...(fences.length > 0 && { fences }),
    ...(remembers && { memory }),
  };
  const events: WatchEvent[] =
    record === undefined ? [] : [{ of: "record", gone: false, object: record }];
  return learn(known, events, now);
}
