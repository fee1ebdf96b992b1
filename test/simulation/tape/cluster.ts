/** The objects of one cluster at a moment of a trace, and what the tapes of its jobs say then. */
import { RESTORE_LEASE } from "../../../src/api/names.ts";
import type { ConfigMap, LockedCronJob } from "../../../src/api/types.ts";
import type { CronJob } from "../../../src/api/cron-job.ts";
import { filesOf } from "../../../src/calendars/files.ts";
import { readPlain } from "../../../src/calendars/plain.ts";
import { memoized } from "../../../src/base/memo.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { overlaps, spanOf, type TimeSpan } from "../../../src/domain/formats/span.ts";
import { isOpenRequest, requestsIn } from "../../../src/domain/ledger/request-queue.ts";
import { workUnderWay } from "../../../src/domain/ledger/retries.ts";
import { parseSpec, specOfText, type Schedule } from "../../../src/domain/schedule/index.ts";
import { timesFrom } from "../../../src/domain/schedule/spec.ts";
import { specWith } from "../../../src/domain/takeover/reference.ts";
import { siblingOf } from "../../../src/domain/conflicts/times.ts";
import { objectKey } from "../../../src/kube/resources.ts";
import type { Stored } from "../world/api-server.ts";
import type { Upstream } from "./rules/needs.ts";
import { lastPeriod } from "./rules/periods.ts";
import { hasAllTimes, withHeldTimes } from "./rules/restore.ts";
import type { Tape } from "./rules/tape.ts";
import { ofSchedule, ofUpstream, withTimes, type Source } from "./rules/times.ts";
import type { Plural } from "./trace.ts";

/** One version of a ledger, with what it would hold in the place of its books. */
export interface Version {
  ledger: Ledger;
  tape: Tape;
  /** The text of the schedule that gives the tape its next times, and the name that seeds it. */
  schedule: string;
  seed: string;
  /** Of the first job in its line of predecessors. */
  created: number;
  /** For each request, what no result has struck. */
  unstruck: Readonly<Record<string, readonly TimeSpan[]>>;
  /** The hours in which the rule of the tape differs from today's on purpose: around an edit, and in a backfill across one. */
  differs: readonly TimeSpan[];
  /** What each active manual run does if it reads the clock, by its start. */
  byClock?: Readonly<Record<number, TimeSpan | undefined>>;
  /** The Jobs whose result a checkpoint has told, and which a restore has brought back. */
  ended?: readonly string[];
}

export const contentsOf = (ledger: Stored | undefined): string =>
  (ledger?.spec as { contents?: string } | undefined)?.contents ?? "";

const NO_TAPE: Tape = { stretches: [], anchor: 0 };

const calendarIn = memoized((object: Stored) => readPlain(filesOf(object as ConfigMap)));

export type Cluster = ReturnType<typeof createCluster>;

export function createCluster() {
  const objects = new Map<string, Stored>();
  /** The newest version under each name, also after its deletion. */
  const versions = new Map<string, Version>();
  const parsed = new Map<string, Schedule | undefined>();
  const find = (plural: Plural, key: string) => objects.get(`${plural} ${key}`);
  const all = (plural: Plural): Stored[] =>
    [...objects].filter(([id]) => id.startsWith(`${plural} `)).map(([, object]) => object);

  function declaredAt(): number {
    const lease = all("leases").find(({ metadata }) => metadata.name === RESTORE_LEASE);
    return lease ? Date.parse(lease.metadata.creationTimestamp) : 0;
  }

  /** A restored ledger tells other jobs nothing until it has been moved forward. */
  function hasLedger(key: string): boolean {
    const { owner, token = 0 } = versions.get(key)?.ledger ?? {};
    const isOwn = owner === find("lockedcronjobs", key)?.metadata.uid && token >= declaredAt();
    return isOwn && contentsOf(find("ledgers", key)).startsWith("{");
  }

  function store(plural: Plural, object: Stored, isGone = false): void {
    objects[isGone ? "delete" : "set"](`${plural} ${objectKey(object)}`, object);
    if (plural === "configmaps") parsed.clear();
  }

  /** With the fields of the CronJob that it has taken over. */
  function ownerOf(key: string): LockedCronJob | undefined {
    const owner = find("lockedcronjobs", key) as LockedCronJob | undefined;
    const name = owner?.spec.cronJobRef?.name;
    const cronJob = name && (find("cronjobs", siblingOf(key, name)) as CronJob | undefined);
    if (!owner || !cronJob) return owner;
    const jobTemplate = cronJob.spec.jobTemplate!;
    return { ...owner, spec: { ...specWith(owner.spec, cronJob.spec), jobTemplate } };
  }

  const scheduleOf = (text: string, seed: string): Schedule | undefined =>
    parsed.getOrInsertComputed(`${seed} ${text}`, () => {
      const result = parseSpec(specOfText(text) ?? {}, seed, (name) => {
        const object = all("configmaps").find(({ metadata }) => metadata.name === name);
        return object ? calendarIn(object) : { ok: false, message: "" };
      });
      return result.ok ? result.schedule : undefined;
    });

  /** The key of the job that a schedule of this text has its times from. */
  function sourceKey(key: string, text: string): string | undefined {
    const name = timesFrom(specOfText(text) ?? {});
    return name && siblingOf(key, name);
  }

  /** @param seen the jobs after this one, in case of a cycle */
  function originOf(key: string, seen: string[] = []): string {
    const next = sourceKey(key, versions.get(key)?.ledger.schedule ?? "");
    return next === undefined || seen.includes(next) ? key : originOf(next, [...seen, key]);
  }

  /** The present schedule of the job that this one has its times from, or its own. */
  function timesOf(key: string, own = versions.get(key)): Schedule | undefined {
    const version = own && sourceKey(key, own.schedule) ? versions.get(originOf(key)) : own;
    return version && scheduleOf(version.schedule, version.seed);
  }

  /** Where the next times of this version come from, and up to which one they are due. */
  function sourceOf(
    key: string,
    { schedule, seed, ledger }: Version,
    now: number,
    seen: string[] = [],
  ) {
    const old = sourceKey(key, schedule);
    const upstream = old && !hasLedger(old) ? (sourceKey(key, ledger.schedule) ?? old) : old;
    if (upstream === undefined) {
      const own = scheduleOf(schedule, seed);
      return own && { source: ofSchedule(own), due: own.unmovedAt(now) };
    }
    const tape = seen.includes(upstream) ? undefined : tapeAt(upstream, now, [...seen, key]);
    return tape && hasAllTimes(tape) ? { source: ofUpstream(tape), due: Infinity } : undefined;
  }

  /** With the times that are due. */
  function withDue(key: string, version: Version, now: number, seen?: string[]): Tape {
    const { source, due = now } = sourceOf(key, version, now, seen) ?? {};
    return source ? withTimes(withHeld(key, version, source), source, due) : version.tape;
  }

  function withHeld(key: string, version: Version, source: Source): Tape {
    const times = timesOf(key, version);
    return times ? withHeldTimes(version.tape, source, times.unmovedAt) : version.tape;
  }

  function tapeAt(key: string, now: number, seen?: string[]): Tape | undefined {
    const version = hasLedger(key) ? versions.get(key) : undefined;
    return version && withDue(key, version, now, seen);
  }

  /** @param request the id of the dependent job's request */
  function upstreamsOf(key: string, now: number, request?: string): (Upstream & { key: string })[] {
    return (ownerOf(key)?.spec.after ?? []).flatMap(({ name, require }) => {
      const other = siblingOf(key, name);
      const [tape, version] = [tapeAt(other, now), versions.get(other)];
      if (!tape || !version) return [];
      const isSame = originOf(other) === originOf(key);
      const needs = isSame ? "SameTime" : (require ?? "Latest");
      const busy = [...atWork(version.ledger), ...waitingIn(version)];
      const unrepeated = version.unstruck[request ?? ""] ?? [];
      return { key: other, tape, busy, unrepeated, needs };
    });
  }

  function differsAt(
    key: string,
    span: TimeSpan,
    own = versions.get(key),
    seen: string[] = [],
  ): boolean {
    if (own?.differs.some((one) => overlaps(one, span))) return true;
    const before = (ownerOf(key)?.spec.after ?? []).map(({ name }) => siblingOf(key, name));
    return before.some((other) => {
      const latest = lastPeriod(versions.get(other)?.tape ?? NO_TAPE, span.to);
      const needed =
        originOf(other) === originOf(key)
          ? span
          : { ...span, from: Math.min(span.from, latest?.from ?? Infinity) };
      return !seen.includes(other) && differsAt(other, needed, undefined, [...seen, key]);
    });
  }

  return {
    differsAt,
    clear(): void {
      objects.clear();
      parsed.clear();
    },
    versions,
    find,
    hasLedger,
    declaredAt,
    all,
    store,
    ownerOf,
    sourceKey,
    originOf,
    timesOf,
    sourceOf,
    withDue,
    withHeld,
    tapeAt,
    upstreamsOf,
  };
}

export const atWork = (ledger: Ledger): TimeSpan[] => workUnderWay(ledger).map(spanOf);

/** What the open requests have still to start. */
export const waitingIn = ({ ledger, unstruck }: Version): TimeSpan[] =>
  requestsIn(ledger)
    .filter(isOpenRequest)
    .flatMap(({ id, reached = 0 }) => (unstruck[id] ?? []).filter(({ to }) => to > reached));
