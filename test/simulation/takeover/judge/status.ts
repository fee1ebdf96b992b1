/** The fallback, the status of the CronJob, and the state at rest. */
import type { LockedCronJob } from "../../../../src/api/types.ts";
import { allows } from "../../judge/allows.ts";
import { meets, NOTICE_MS, STEP_MS } from "../../judge/faults.ts";
import { clock } from "../../judge/seen.ts";
import { stamp } from "../../world/time.ts";
import { scheduleOf } from "../cron-controller.ts";
import type { Expected, TakeoverPlan } from "../plan.ts";
import { readyOf, type Scene } from "../seen.ts";
import {
  LEAD_MS,
  PATIENCE_MS,
  type Case,
  type Found,
  scenesIn,
  cronJobIn,
  usersIn,
  isBack,
  did,
  textOf,
} from "./case.ts";

/** In the time of rest, for each run and for the rest. */
const MOST_WRITES = 20;
/** The controller starts a time that the operator had announced within twice its head start. */
const FALLBACK_MS = 45_000;

/** The CronJob has no rule that its controller would break. */
const isPlain = ({ isFleet, own }: TakeoverPlan): boolean =>
  isFleet !== true && Object.keys(own).length === 0;

/** The status of the CronJob is true for a reference of the same name. */
const mayBeTrue = (plan: TakeoverPlan): boolean =>
  plan.hasPolicy &&
  isPlain(plan) &&
  !plan.jobsVanish &&
  plan.cronJob.successfulJobsHistoryLimit !== 0;

/** One reference that is not suspended has had the CronJob all the time. */
const onlyReferenceIn = (c: Case, from: number, to: number): LockedCronJob | undefined => {
  const scenes = scenesIn(c.sites[0]!, from, to);
  const isSteady = scenes.every((scene) => {
    const [first, second] = usersIn(scene, "payout");
    return cronJobIn(scene, "payout") && first?.spec.cronJobRef && !first.spec.suspend && !second;
  });
  return from < to && isSteady && !c.acts.some(({ at }) => from <= at && at <= to)
    ? usersIn(scenes[0]!, "payout")[0]
    : undefined;
};

/** While no replica runs, the CronJob controller starts each time of a reference that falls back. */
export function* fallsBack(c: Case): Found {
  const [outage, other] = c.sites[0]!.faults;
  if (c.plan.fallsBack !== true || !isPlain(c.plan) || outage?.kind !== "outage" || other) return;
  const { concurrencyPolicy, startingDeadlineSeconds: seconds = Infinity } = c.plan.cronJob;
  const to = Math.min(outage.to, c.uninstalledAt);
  for (let time = c.begin + 60_000; time + FALLBACK_MS < to; time += 60_000) {
    const owner = onlyReferenceIn(c, outage.from - PATIENCE_MS, time + FALLBACK_MS);
    const { spec } = cronJobIn(scenesIn(c.sites[0]!, time, time)[0]!, "payout") ?? {};
    if (time < outage.from || !owner || !spec || spec.suspend === true) continue;
    if (scheduleOf(spec).next(time - 1) !== time) continue;
    const isAnnounced = time - outage.from < LEAD_MS + STEP_MS;
    const startsLate =
      mayBeTrue(c.plan) && owner.metadata.name === "payout" && seconds * 1000 > FALLBACK_MS;
    const isBusy = c.runs.some((run) => run.createdAt < time && run.overAt > time - LEAD_MS);
    if (
      (isAnnounced && !startsLate && allows("writtenAhead")) ||
      (isBusy && concurrencyPolicy === "Forbid")
    )
      continue;
    if (!c.runs.some((run) => run.time === time && run.createdAt < time + FALLBACK_MS)) {
      yield { kind: "does not fall back", at: time + FALLBACK_MS, text: clock(time) };
    }
  }
}

/** At rest, the status of the CronJob has each run that is active, and no time before its Job. */
export function* trueStatus(c: Case): Found {
  const { restsAt, end, sites } = c;
  const owner = onlyReferenceIn(c, restsAt - PATIENCE_MS, end);
  if (!owner || c.uninstalledAt < Infinity || meets(c.excuses, restsAt, end)) return;
  const statusIn = (scene: Scene) => cronJobIn(scene, "payout")?.status;
  for (const run of c.runs.filter(
    ({ by, site, of }) => by === "operator" && site === 0 && of === "payout",
  )) {
    const at = run.createdAt + NOTICE_MS;
    if (run.createdAt < restsAt || at > Math.min(run.overAt, end)) continue;
    const { active = [], lastScheduleTime = "" } = statusIn(scenesIn(sites[0]!, at, at)[0]!) ?? {};
    if (!active.some(({ uid }) => uid === run.uid) || !(Date.parse(lastScheduleTime) >= run.time)) {
      yield { kind: "the status of the CronJob lacks a run", at, text: textOf(run) };
    }
  }
  if (!mayBeTrue(c.plan) || owner.metadata.name !== "payout") return;
  const scenes = scenesIn(sites[0]!, restsAt, end);
  for (const scene of scenes) {
    const text = statusIn(scene)?.lastScheduleTime;
    const hasJob = c.runs.some(
      (run) => run.createdAt <= scene.from && stamp(run.time || 0) === text,
    );
    if (text === statusIn(scenes[0]!)?.lastScheduleTime || hasJob) continue;
    yield {
      kind: "the status of the CronJob has a time without a Job",
      at: scene.from,
      text: text ?? "",
    };
  }
}

export function* atRest(c: Case): Found {
  const { restsAt, end } = c;
  if (c.uninstalledAt < Infinity || meets(c.excuses, restsAt, end)) return;
  for (const site of c.sites) {
    const runs = c.runs.filter(({ overAt }) => overAt > restsAt).length;
    const writes = site.writes.filter((at) => at > restsAt).length;
    if (writes > MOST_WRITES * (runs + 1))
      yield { kind: "writes at rest", at: end, text: `${writes} for ${runs} runs` };
    if (
      !did(c, 0, end, "giveBack") &&
      !mayBeTrue(c.plan) &&
      site.refusals.some((at) => at > restsAt)
    ) {
      yield { kind: "the policy refuses at rest", at: end, text: "" };
    }
    for (const scene of scenesIn(site, restsAt, end)) {
      const text = ["payout", "other"].map((name) => wrongStatus(c, scene, name)).find(Boolean);
      if (text === undefined) continue;
      yield { kind: `status at rest: ${text}`, at: Math.max(restsAt, scene.from), text };
      break;
    }
  }
}

function wrongStatus(c: Case, scene: Scene, name: string): string | undefined {
  const cronJob = cronJobIn(scene, name);
  const users = usersIn(scene, name);
  const isBusy = c.runs.some(
    ({ overAt }) => overAt > c.restsAt - STEP_MS && overAt > scene.from - PATIENCE_MS,
  );
  if (users.some(isBack)) return isBusy ? undefined : "not given back";
  const told = users.map((owner) => {
    const { status, reason = "nothing" } = readyOf(owner) ?? {};
    if (status !== "True") return reason;
    const isSuspended = owner.spec.suspend === true || cronJob?.spec.suspend === true;
    const isOld =
      owner.spec.cronJobRef && owner.status?.cronJob?.schedule !== cronJob?.spec.schedule;
    return isOld || (owner.spec.cronJobRef && isSuspended !== (reason === "Suspended"))
      ? `wrongly ${reason}`
      : "Ready";
  });
  const wanted = users.map(({ spec }, i) => {
    if (!spec.cronJobRef) return cronJob?.spec.suspend === false ? "CronJobActive" : "Ready";
    if (cronJob === undefined) return "CronJobNotFound";
    return i === 0 ? "Ready" : "CronJobInUse";
  });
  const [is, should] = [told, wanted].map((reasons) => reasons.toSorted().join());
  return is === should ? undefined : `${is}, not ${should}`;
}

export function* asExpected({ plan, runs, end: at, sites }: Case): Found {
  const { scenes, missed, requests } = sites[0]!;
  const scheduled = runs.filter(({ by }) => by !== "hand");
  const counted = Object.keys(plan.expected!.requests ?? {});
  const seen: Record<keyof Expected, unknown> = {
    runs: scheduled.map(({ time, by }) => `${stamp(time).slice(11, 19)} ${by}`).sort(),
    missed,
    ready: readyOf(scenes.at(-1)!.owners.at(-1))?.reason,
    requests: Object.fromEntries(counted.map((what) => [what, requests.get(what) ?? 0])),
  };
  for (const [field, wanted] of Object.entries({
    ...plan.expected,
    runs: plan.expected!.runs?.toSorted() ?? seen.runs,
  })) {
    const text = JSON.stringify(seen[field as keyof Expected]);
    if (text !== JSON.stringify(wanted)) yield { kind: `unexpected ${field}`, at, text };
  }
}
