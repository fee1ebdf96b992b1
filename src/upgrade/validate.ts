/**
 * What may be copied from a Lease. Pure.
 *
 * SECURITY: the built-in role `edit` may write Leases. So a copy gets only what a run of that namespace can have.
 */
import { DNS_LABEL, keyOf, runIdOf, splitKey } from "../api/names.ts";
import { parseLedger } from "../domain/formats/ledger-json.ts";
import { isLockKeyOf, isLockValue } from "../domain/restore/rebuild.ts";
import { MAX_RUNS } from "../domain/ledger/ledger.ts";
import type { Ledger } from "../domain/formats/ledger.ts";
import type { Run } from "../domain/formats/run.ts";
import { mayUse, parseHolder } from "../domain/ledger/lock-terms.ts";
import type { RecordName } from "./leases.ts";

export interface Limits {
  lockPrefix: string;
  sharedMutexNamespaces: readonly string[];
}

/** The JSON of a Lease. It is copied in its own version, and so is migrated like any old Ledger. Only these fields are read here. */
export type OldJson = Pick<Ledger, "runs" | "token">;

export type Checked =
  | { ledger: OldJson; fault?: undefined }
  | { ledger?: undefined; fault: string };

/** Fields that release 75173a8 does not write. The operator would act on them. */
const LATER_FIELDS = ["ahead", "past", "turn", "handedOver", "lastCluster", "suspendedUntil"];
/** A shared mutex takes the token of its run, and must be able to count on from there. */
const MAX_TOKEN = 2 ** 31 - 1;
/** The end of the year 9999, ms. */
const LATEST_TIME = 253_402_300_799_000;
const NAME = new RegExp(`^${DNS_LABEL}(\\.${DNS_LABEL})*$`);
/** Stands for each process that has no membership Lease. The operator creates a Lease for a process that it fences. */
const UNKNOWN_PROCESS = "unknown/migrated";

const wrong = (field: string, value: unknown, why: string): string =>
  `${field} is ${JSON.stringify(value).slice(0, 100)}, ${why}`;

export function checkLedger(text: string, of: RecordName, limits: Limits): Checked {
  const parsed = parseLedger(text);
  if (!parsed.ok) {
    return { fault: parsed.reason === "newer" ? "its version is unknown" : parsed.message };
  }
  const { ledger } = parsed;
  const stored = JSON.parse(text) as OldJson;
  const later = LATER_FIELDS.find((field) => field in stored);
  if (later !== undefined) return { fault: `no Lease has the field ${later}` };
  const [fault] = faultsOf(ledger, of, limits);
  if (fault !== undefined) return { fault };
  // The prefix may have changed with the upgrade. A run needs no lock to be safe.
  const key = keyOf(of.namespace, of.name);
  const runs = stored.runs.map((run) =>
    isLockKeyOf(run.lockKey, limits.lockPrefix, key) ? run : { ...run, lockKey: "" },
  );
  return { ledger: { ...stored, runs } };
}

function* faultsOf(ledger: Ledger, of: RecordName, limits: Limits): Generator<string> {
  const { version, runs, decisions } = ledger;
  if (version > 2) yield wrong("version", version, "and Leases have 1 or 2");
  if (runs.length > 2 * MAX_RUNS) yield `it has ${runs.length} runs`;
  for (const { token } of [ledger, ...runs]) {
    if (!isUpTo(token, MAX_TOKEN) || !Number.isInteger(token)) {
      yield wrong("token", token, `not a whole number from 0 to ${MAX_TOKEN}`);
    }
  }
  const { anchor, lastTick, lastLaunched, lastSuccess, lastFailure, requests = [] } = ledger;
  const times = [anchor, lastTick, lastLaunched, lastSuccess, lastFailure].concat(
    requests.map(({ reached }) => reached),
    decisions.flatMap(({ at, tick }) => [at, tick]),
    runs.flatMap((r) => [r.tick, r.keptUntil, r.lockedAt, r.waiting?.since, r.waiting?.until]),
  );
  for (const time of times) {
    if (!isUpTo(time ?? 0, LATEST_TIME)) yield wrong("a time", time, "which is no date");
  }
  for (const run of runs) yield* faultsOfRun(run, run.formerOwner ?? ledger.owner, of, limits);
}

const isUpTo = (value: number, most: number): boolean => value >= 0 && value <= most;

function* faultsOfRun(run: Run, uid: unknown, of: RecordName, limits: Limits): Generator<string> {
  const { jobName, runId, lockValue, waiting } = run;
  if (!NAME.test(jobName) || !jobName.startsWith(`${of.name}-`)) {
    yield wrong("jobName", jobName, `not a Job of ${of.name}`);
  }
  if (typeof uid !== "string" || runId !== runIdOf(jobName, uid)) {
    yield wrong("runId", runId, "not that of its Job");
  }
  if (lockValue !== "" && !isLockValue(lockValue, runId)) {
    yield wrong("lockValue", lockValue, "not that of its run");
  }
  if (run.manual?.changes !== undefined) yield "no Lease has the field manual.changes";
  if (waiting !== undefined && waiting.retryMs < 1_000) {
    yield wrong("waiting.retryMs", waiting.retryMs, "less than a second");
  }
  for (const mutex of run.lock?.mutexes ?? []) {
    if (!mayUse(of.namespace, mutex, limits.sharedMutexNamespaces)) {
      yield wrong("a mutex", mutex, "whose namespace is not shared");
    }
  }
}

/** @param isMember whether the replica of a process has a Lease in the namespace of the operator */
export function withKnownProcesses(
  ledger: OldJson,
  isMember: (process: string) => boolean,
): OldJson {
  const known = <T extends { by: string }>(step: T): T =>
    isMember(step.by) ? step : { ...step, by: UNKNOWN_PROCESS };
  const runs = ledger.runs.map((run) => ({
    ...run,
    attempts: run.attempts.map((attempt) => (attempt.settled ? attempt : known(attempt))),
    ...(run.waiting && { waiting: known(run.waiting) }),
  }));
  return { ...ledger, runs };
}

/** The ledger of the run that holds a mutex, or why no run can be this holder. */
export function checkHolder(text: string, of: RecordName, limits: Limits): RecordName | string {
  const { key = "/", jobName = "" } = parseHolder(text) ?? {};
  const { namespace, name } = splitKey(key);
  if (![namespace, name, jobName].every((part) => NAME.test(part))) {
    return wrong("holderIdentity", text, "which is no run");
  }
  return mayUse(namespace, keyOf(of.namespace, of.name), limits.sharedMutexNamespaces)
    ? { component: "ledger", namespace, name }
    : wrong("holderIdentity", text, "a run that may not use this mutex");
}
