/** What the conditions say of `@manual`, of a CronJob that is only a template, of `@at` after its time, and of a retired pipeline. People want no next run there. Pure. */
import { Reason } from "../../api/reasons.ts";
import { rfc3339 } from "../../base/text.ts";
import { timesFrom } from "../schedule/spec.ts";
import { originOf, upstreamNames } from "../after/graph.ts";
import { jobsBeforeByName } from "../after/upstream.ts";
import { providerOf } from "../job/provider.ts";
import { hasScheduledRuns } from "../ledger/scheduled-runs.ts";
import type { Schedule } from "../schedule/index.ts";
import type { RunFacts } from "./overdue.ts";
import { yes, type Verdict } from "./verdict.ts";

/** Whether the job has its times from another one, whose schedule is missing or not valid. */
export const lacksOrigin = (
  { spec }: RunFacts["owner"],
  { origin, isIncomplete }: Schedule,
): boolean => timesFrom(spec) !== undefined && origin === undefined && isIncomplete !== true;

/** A CronJob has no `@manual`, so people suspend it or give it 30 February. undefined for any other job. */
export function asTemplate({ owner, ledger }: RunFacts, schedule: Schedule): Verdict | undefined {
  const { kind, object } = providerOf(owner) ?? {};
  if (object === undefined || hasScheduledRuns({ owner, ledger, schedule })) return undefined;
  const why =
    object.spec.suspend === true
      ? "is suspended, and has had no scheduled run"
      : "has a schedule that never comes";
  return yes(
    Reason.OnRequest,
    `runs only on request, because ${kind} ${object.metadata.name} ${why}`,
  );
}

const END_OF_FEBRUARY = /\s3[01]\s+(0?2|feb)\s/i;

/** The copy of such a CronJob keeps its 30 February. Nobody writes that date by mistake, unlike 31 April. */
export function asIdiom({ owner, ledger, schedule }: RunFacts): Verdict | undefined {
  if (!schedule.ok || !END_OF_FEBRUARY.test(owner.spec.schedule ?? "")) return undefined;
  if (hasScheduledRuns({ owner, ledger, schedule: schedule.schedule })) return undefined;
  return yes(Reason.OnRequest, "runs only on request, because its schedule never comes");
}

/** undefined unless the job has its times from one with spec.notAfter, through all steps. */
function retiredWithOrigin({ upstream }: RunFacts, first: string): Verdict | undefined {
  const jobs = jobsBeforeByName(upstream);
  const origin = originOf(first, (name) => jobs.get(name)?.owner.spec);
  if (jobs.get(origin)?.owner.spec.notAfter === undefined) return undefined;
  return yes(
    Reason.UpstreamRetired,
    `no further run comes: it inherits its schedule from ${origin}, which notAfter has retired`,
  );
}

/** undefined for any other schedule. */
export function withoutNextTime(facts: RunFacts, schedule: Schedule): Verdict | undefined {
  const { owner, ledger } = facts;
  const { listed } = schedule;
  const first = timesFrom(owner.spec);
  if (listed === undefined) {
    if (first === undefined) return undefined;
    if (!lacksOrigin(owner, schedule)) {
      const hasEnded = schedule.origin?.next(schedule.origin.unmovedAt(facts.now)) === null;
      return hasEnded ? retiredWithOrigin(facts, first) : undefined;
    }
    return yes(
      Reason.NeverFires,
      `it inherits its schedule from ${first}, whose schedule is missing or not valid`,
    );
  }
  const [time] = listed;
  if (time === undefined) {
    return yes(
      Reason.OnRequest,
      `runs only on request${first === undefined ? "" : `: after a run of ${upstreamNames(owner.spec).join(" and ")}`}`,
    );
  }
  const { lastLaunched = 0, lastTick = 0, anchor = 0, runs = [] } = ledger ?? {};
  const once = `its only scheduled time is ${rfc3339(time)}`;
  if (lastLaunched >= time) return yes(Reason.RunsOnce, `${once}, and that run has started`);
  const isOpen = time > Math.max(lastTick, anchor) || runs.some(({ tick }) => tick === time);
  if (isOpen) return yes(Reason.RunsOnce, `${once}, and that run is due`);
  const why =
    time > lastTick
      ? "which had passed when the operator first saw the schedule"
      : "which was missed";
  return yes(Reason.RunsOnce, `${once}, ${why}`);
}
