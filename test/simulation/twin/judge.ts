/** Which runs were lost or doubled, and which alerts were needless, by the books of the programs (docs/performance.md#beside-a-cronjob). */
import { scheduleOf } from "../takeover/cron-controller.ts";
import { BEGIN } from "../world/time.ts";
import { disruptedAt, type Books, type Entry, type Success } from "./books.ts";
import { HOUR, MINUTE, overlaps, type Incident, type Plan, type Span } from "./plan.ts";
import type { Seen } from "./play.ts";
import type { Alert } from "./prometheus.ts";

/** What mends itself within so many minutes needs no person. */
const PATIENCE_MINUTES = 30;
/** The program of a run that meets nothing has started by then. */
const START_MS = 2 * MINUTE;
/** So long after an event, the harm to a later run of its job still counts as its effect. */
const EFFECT_MS = 3 * HOUR;

export interface Cause extends Span {
  kind: Incident["cause"] | "bad deploy" | "outage" | "no event";
}

export interface Harm {
  entry: Entry;
  kind: "lost" | "doubled";
  cause: Cause;
  /** No alert has told of it. */
  isSilent: boolean;
  /** It is lost, and an alert at that moment would have been needless. */
  isMadeUp: boolean;
  /** It is lost, and an outage or a bad deploy has lasted from its time to the next one. No scheduler could have done it in time. */
  isUnavoidable: boolean;
  /** An outage has fallen between its first pod and its last end. */
  isInOutage: boolean;
}

export interface JobAlert extends Alert {
  job: string;
  entry: Entry | undefined;
  cause: Cause;
  /** Why it is needless, if it is. */
  needless: { upToDateAt: number } | { earlier: Alert } | undefined;
}

export interface Verdict {
  harms: Harm[];
  alerts: JobAlert[];
  /** Those that name no job, and so tell of an outage. */
  outageAlerts: Alert[];
  /** Of a takeover: KubeJobFailed, for people who keep that rule. */
  failedJobAlerts: JobAlert[];
}

export function judge(plan: Plan, seen: Seen): Verdict {
  const { ofJobs = [], outageAlerts = [] } = Object.groupBy(seen.alerts, ({ labels }) =>
    "lockedcronjob" in labels || "job_name" in labels ? "ofJobs" : "outageAlerts",
  );
  const { own = [], beside = [] } = Object.groupBy(ofJobs, ({ labels }) =>
    seen.isTakenOver && "job_name" in labels ? "beside" : "own",
  );
  const told = { alerts: judgeAlerts(plan, seen, own), outageAlerts };
  const harms = seen.entries
    .filter(({ finished }) => finished.length !== 1)
    .map((entry) => harmOf(plan, seen, entry, told));
  return { ...told, harms, failedJobAlerts: judgeAlerts(plan, seen, beside) };
}

type Told = Pick<Verdict, "alerts" | "outageAlerts">;

function harmOf(plan: Plan, books: Books, entry: Entry, told: Told): Harm {
  const { job, time, next, pods, finished, failures } = entry;
  const kind = finished.length === 0 ? "lost" : "doubled";
  const stops = [...plan.outages, ...plan.deploys.filter((one) => one.job === job)];
  const atWork = { from: pods[0] ?? time, to: finished.at(-1) ?? time };
  const at = finished[1] ?? Math.max(time, ...pods, ...failures.values());
  const cause = causeOf(plan, entry);
  const isOutageTold =
    cause.kind === "outage" && told.outageAlerts.some((one) => overlaps(one, cause));
  return {
    entry,
    kind,
    cause,
    isSilent: !isOutageTold && !isTold(books, entry, at, told.alerts),
    isMadeUp: kind === "lost" && upToDateAt(plan, books, job, at) !== undefined,
    isUnavoidable: kind === "lost" && stops.some(({ from, to }) => from <= time && next <= to),
    isInOutage: plan.outages.some((outage) => overlaps(outage, atWork)),
  };
}

/**
 * An alert that goes on since an earlier failure tells of a loss too, but not if a run has succeeded between them. An alert that
 * begins after the next success, or with the next day's run, is about another harm.
 */
function isTold({ successes }: Books, entry: Entry, at: number, alerts: JobAlert[]): boolean {
  if (alerts.some((one) => one.entry === entry)) return true;
  if (entry.finished.length > 1) return false;
  const own = successes.filter(({ job }) => job === entry.job);
  const before = own.findLast(({ time }) => time < entry.time)?.startedAt ?? 0;
  const after = own.find(({ time }) => time > entry.time)?.startedAt ?? Infinity;
  const until = Math.min(after, Math.max(entry.next, at + HOUR));
  return alerts.some(
    ({ job, from, to }) => job === entry.job && before < from && from <= until && entry.time <= to,
  );
}

function judgeAlerts(plan: Plan, books: Books, alerts: readonly Alert[]): JobAlert[] {
  const judged: JobAlert[] = [];
  for (const alert of alerts) {
    const { lockedcronjob, job_name: jobName = "" } = alert.labels;
    const job = lockedcronjob ?? jobName.split("-")[0]!;
    const entry =
      lockedcronjob === undefined
        ? books.entries.find(({ failures }) => failures.has(jobName))
        : lastTroubled(books, job, alert.from);
    const cause = entry ? causeOf(plan, entry) : noEvent(alert.from);
    const earlier = judged.find(
      (one) => one.job === job && one.cause.kind === cause.kind && one.cause.from === cause.from,
    );
    const isDoubled = (entry?.finished.length ?? 0) > 1;
    const at = isDoubled ? undefined : upToDateAt(plan, books, job, alert.from);
    const needless = earlier ? { earlier } : at === undefined ? undefined : { upToDateAt: at };
    judged.push({ ...alert, job, entry, cause, needless });
  }
  return judged;
}

/** The newest run of which anybody could see by then that it has not gone smoothly. */
function lastTroubled({ entries, successes }: Books, job: string, at: number): Entry | undefined {
  const own = successes.filter((one) => one.job === job);
  const isOnTime = (time: number): boolean =>
    own.some((one) => one.time === time && one.startedAt <= time + START_MS);
  return entries.findLast(
    (entry) =>
      entry.job === job &&
      (Math.min(disruptedAt(entry) ?? Infinity, ...entry.failures.values()) <= at ||
        (entry.time + START_MS <= at && !isOnTime(entry.time))),
  );
}

/** When the program started that has brought the job up to date, if that was soon after `at` and needed no person. */
function upToDateAt({ fleet }: Plan, books: Books, job: string, at: number): number | undefined {
  const { spec } = fleet.find(({ name }) => name === job)!;
  const due = scheduleOf(spec).lastFire(BEGIN, at);
  if (due === null) return at;
  const isNewEnough = (one: Success): boolean => one.job === job && one.time >= due;
  const { startedAt = Infinity } = books.successes.find(isNewEnough) ?? {};
  const isRepaired = books.repairs.some(
    (one) => one.job === job && at < one.at && one.at <= startedAt,
  );
  // Alerts begin on whole minutes.
  const minutes = Math.floor(startedAt / MINUTE) - Math.floor(at / MINUTE);
  return minutes <= PATIENCE_MINUTES && !isRepaired ? startedAt : undefined;
}

const noEvent = (at: number): Cause => ({ kind: "no event", from: at, to: at });

/** The newest event that can have hit the run. */
function causeOf({ runs, deploys, outages }: Plan, { job, time }: Entry): Cause {
  const events: Cause[] = [
    ...outages.map((span) => ({ ...span, kind: "outage" as const })),
    ...runs.flatMap(({ incident, ...run }) =>
      incident && run.job === job ? [{ from: run.time, to: run.time, kind: incident.cause }] : [],
    ),
    ...deploys.flatMap(({ from, to, ...deploy }) =>
      deploy.job === job ? [{ from, to, kind: "bad deploy" as const }] : [],
    ),
  ].filter(({ from, to }) => from <= time && time <= to + EFFECT_MS);
  const newest = events.toSorted((a, b) => Math.min(a.to, time) - Math.min(b.to, time)).at(-1);
  return newest ?? noEvent(time);
}

export function tallyOf(harms: readonly Harm[]) {
  const { lost = [], doubled = [] } = Object.groupBy(harms, ({ kind }) => kind);
  return {
    lost: lost.length,
    silentlyLost: lost.filter(({ isSilent }) => isSilent).length,
    doubled: doubled.length,
    silentlyDoubled: doubled.filter(({ isSilent }) => isSilent).length,
    doubledOutsideOutages: doubled.filter(({ isInOutage }) => !isInOutage).length,
  };
}

export const avoidable = (harms: readonly Harm[]): Harm[] =>
  harms.filter(({ isUnavoidable }) => !isUnavoidable);

/** The harms that needed an alert, and had none. */
export const untold = (harms: readonly Harm[]): Harm[] =>
  harms.filter(({ isSilent, isMadeUp }) => isSilent && !isMadeUp);

export const needlessOf = (alerts: readonly JobAlert[]): JobAlert[] =>
  alerts.filter(({ needless }) => needless !== undefined);
