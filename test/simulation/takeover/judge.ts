/** Knows only docs/cronjob-ref.md and docs/design/cronjobs.md#a-reference. */
import type { CronJob } from "../../../src/api/cron-job.ts";
import type { LockedCronJob } from "../../../src/api/types.ts";
import {
  afterClear,
  blindOf,
  covers,
  excusesOf,
  meets,
  NOTICE_MS,
  STEP_MS,
} from "../judge/faults.ts";
import type { Span } from "../judge/faults.ts";
import { clock, type Violation } from "../judge/seen.ts";
import { stamp } from "../world/time.ts";
import { scheduleOf } from "./cron-controller.ts";
import type { Act, Expected, TakeoverPlan } from "./plan.ts";
import {
  imageOf,
  readyOf,
  type Run,
  type Scene,
  type SiteSeen,
  type TakeoverSeen,
} from "./seen.ts";

const LEAD_MS = 20_000;
const SETTLE_MS = 10_000;
const IN_FLIGHT_MS = 240_000;
/** For a change of hands, and the wait after a late hold. */
const PATIENCE_MS = 35_000;
/** In the time of rest, for each run and for the rest. */
const MOST_WRITES = 20;
/** The controller starts a time that the operator had announced within twice its head start. */
const FALLBACK_MS = 45_000;

interface Case extends TakeoverSeen {
  plan: TakeoverPlan;
  /** When the operator may be late. */
  excuses: Span[];
  /** When it may act on an old object. */
  blind: Span[];
  acts: Act[];
  uninstalledAt: number;
}

type Found = Iterable<Violation>;

export function judgeTakeover(plan: TakeoverPlan, seen: TakeoverSeen): Violation[] {
  const faults = seen.sites.flatMap((site) => site.faults);
  const acts = seen.sites.flatMap((site) => site.acts);
  const uninstalledAt = acts.find((act) => act.do === "uninstall")?.at ?? Infinity;
  const excuses = excusesOf(
    faults
      .filter(({ from, kind }) => from < uninstalledAt || kind === "apiAway")
      .map((one) => ({
        ...one,
        to: one.to > uninstalledAt && one.kind === "outage" ? uninstalledAt : one.to,
      })),
  );
  const c = { ...seen, plan, excuses, blind: blindOf(faults), acts, uninstalledAt };
  const rules = plan.expected ? [asExpected] : [lost, atRest, fallsBack, trueStatus];
  return [
    ...seen.errors.map((text) => ({ kind: "error", at: seen.end, text })),
    ...[twice, wrongStart, overlap, cutShort, ...rules].flatMap((rule) => [...rule(c)]),
  ];
}

const scenesIn = ({ scenes }: SiteSeen, from: number, to: number): Scene[] =>
  scenes.filter((scene, i) => scene.from <= to && (scenes[i + 1]?.from ?? Infinity) >= from);
const cronJobIn = ({ cronJobs }: Scene, name: string): CronJob | undefined =>
  cronJobs.find(({ metadata }) => metadata.name === name);
const usersIn = ({ owners }: Scene, name: string): LockedCronJob[] =>
  owners.filter(({ spec, metadata }) => (spec.cronJobRef?.name ?? metadata.name) === name);
const isBack = ({ metadata }: LockedCronJob): boolean =>
  Object.values(metadata.annotations ?? {}).includes("back");
const did = ({ acts }: Case, from: number, to: number, ...kinds: Act["do"][]): boolean =>
  acts.some(({ at, do: what }) => from <= at && at <= to && kinds.includes(what));
const textOf = ({ of, time, by }: Run): string => `${of} ${clock(time)} by ${by}`;

/** A reference has named the CronJob of this run for a while, and has not left. */
const wasTaken = (c: Case, { site, of, createdAt }: Run): boolean =>
  createdAt < c.uninstalledAt &&
  !did(c, createdAt - PATIENCE_MS, createdAt, "delete", "giveBack", "refer") &&
  scenesIn(c.sites[site]!, createdAt - PATIENCE_MS, createdAt).every((scene) => {
    const users = usersIn(scene, of);
    return users.length > 0 && !users.some(isBack);
  });

function* twice(c: Case): Found {
  const runs = c.runs.filter(({ by, hadPod }) => by !== "hand" && hadPod);
  for (const [i, run] of runs.entries()) {
    const first = runs.slice(0, i).findLast(({ of, time }) => of === run.of && time === run.time);
    if (first === undefined) continue;
    // The CronJob controller repeats its own time when it cannot write the status.
    if (first.by === "cronjob" && run.by === "cronjob") continue;
    if (isForgotten(c, first, run) || isUnknownToFleet(c, first, run)) continue;
    if (isBeyondLimits(c, first, run)) continue;
    const kind = `twice: ${first.by}, then ${run.by}${first.site === run.site ? "" : " elsewhere"}`;
    yield { kind, at: run.createdAt, text: textOf(run) };
  }
}

/** While no policy refuses it, the CronJob controller must see the hold within 10 s. And the operator must see its Job. */
function isBeyondLimits(c: Case, first: Run, run: Run): boolean {
  const at = (first.by === "cronjob" ? first : run).createdAt;
  const { faults } = c.sites[run.site]!;
  const isBehind = faults.some(
    ({ kind, from, to }) => kind === "waits" && from + SETTLE_MS < at && at <= to + STEP_MS,
  );
  // A copy is guarded from when the operator has seen it.
  const copiedAt = c.acts.find((act) => act.do === "copy")?.at ?? Infinity;
  if (first.by === "cronjob" && copiedAt < at && covers(c.excuses, at)) return true;
  if (first.by === "cronjob" && hasLeftNoTrace(c, first)) return true;
  const isRace = !c.plan.hasPolicy && !wasTaken(c, first) && first.by === "cronjob";
  const isUnseen = c.plan.steps.some(
    (step) =>
      step.do === "oldWatches" &&
      (step.only ?? "jobs") === "jobs" &&
      c.begin + step.at <= at &&
      at + SETTLE_MS - STEP_MS < c.begin + step.at + step.forMs,
  );
  return (isBehind && run.by === "cronjob" && !wasTaken(c, run)) || (isRace && isUnseen);
}

/** The CronJob controller could not write its status, and its Job was gone before a replica could see it. */
function hasLeftNoTrace(c: Case, { site, of, time, createdAt, overAt }: Run): boolean {
  const isNoted = scenesIn(c.sites[site]!, createdAt, overAt).some((scene) => {
    const { metadata, status } = cronJobIn(scene, of) ?? {};
    const isHeld = Object.values(metadata?.annotations ?? {}).some((text) =>
      text.includes(`"until":"${stamp(time)}"`),
    );
    return status?.lastScheduleTime === stamp(time) && !isHeld;
  });
  const isWatched = did(c, 0, overAt, "refer") && !covers(c.excuses, overAt);
  return c.plan.jobsVanish && !isNoted && !isWatched;
}

/** Only the marks of the operator outlast a restore, and only that LockedCronJob reads them. */
function isForgotten(c: Case, first: Run, run: Run): boolean {
  const restore = c.sites[run.site]!.faults.find(({ kind }) => kind === "restore");
  if (restore === undefined || first.createdAt > restore.to || run.createdAt < restore.to)
    return false;
  const isMoved = did(
    c,
    restore.backupAt! - PATIENCE_MS,
    run.createdAt,
    "refer",
    "delete",
    "giveBack",
  );
  // docs/backup-and-restore.md#what-cannot-be-known: no replica and no Redis node has a mark.
  const hasNoMark =
    c.plan.steps.some(
      (step) =>
        step.do === "redisAway" && step.expires === true && c.begin + step.at > first.createdAt,
    ) && c.plan.steps.some((step) => step.do === "restore" && step.restarts);
  return first.by === "cronjob" || run.by === "cronjob" || isMoved || hasNoMark;
}

/** A CronJob that is not taken over knows nothing of the fleet, nor the fleet of it. */
function isUnknownToFleet(c: Case, first: Run, run: Run): boolean {
  if (first.site === run.site) return false;
  const theirs = [first, run].find(({ by }) => by === "cronjob");
  if (theirs === undefined) return false;
  const since = (site: number): number =>
    c.sites[site]!.acts.find((act) => act.do === "refer")?.at ?? Infinity;
  if (theirs === run) return !wasTaken(c, run) || meets(c.excuses, since(run.site), run.createdAt);
  return run.time > since(run.site) - NOTICE_MS;
}

/** The image of that moment, and no start in a suspension. */
function* wrongStart(c: Case): Found {
  for (const run of c.runs) {
    const { by, of, sentAt, createdAt: at } = run;
    if (run.time > at) yield { kind: "too early", at, text: textOf(run) };
    if (by === "cronjob" && wasTaken(c, run) && !meets(c.excuses, run.time - 2 * PATIENCE_MS, at)) {
      const isLateHold =
        !c.plan.hasPolicy && did(c, at - PATIENCE_MS, at, "editSchedule", "deploy");
      const isCopy = usersIn(scenesIn(c.sites[run.site]!, at, at)[0]!, of).some(
        ({ spec }) => !spec.cronJobRef,
      );
      if (!isLateHold && !isCopy)
        yield { kind: "the CronJob runs while it is taken over", at, text: textOf(run) };
    }
    if (by !== "operator" || !run.hadPod || meets([...c.blind, ...c.excuses], run.time, sentAt))
      continue;
    const scenes = scenesIn(c.sites[run.site]!, sentAt - NOTICE_MS, at);
    const sources = scenes.flatMap((scene) =>
      usersIn(scene, of).map(({ spec }) => ({
        spec,
        from: spec.cronJobRef ? cronJobIn(scene, of)?.spec : spec,
      })),
    );
    if (!sources.some(({ from }) => from && imageOf(from.jobTemplate!.spec) === run.image)) {
      yield { kind: "an old image", at, text: `${textOf(run)} has ${run.image}` };
    }
    const isClaimed = c.sites[run.site]!.faults.some(
      (one) => run.time - STEP_MS < one.from && one.from < at,
    );
    if (
      !isClaimed &&
      sources.every(({ spec, from }) => spec.suspend === true || from?.suspend === true)
    ) {
      yield { kind: "starts while it is suspended", at, text: textOf(run) };
    }
  }
}

/** The CronJob controller waits only for what status.active has, and only by the policy of the CronJob. */
function isUnlisted(c: Case, ours: Run, theirs: Run): boolean {
  if (c.plan.cronJob.concurrencyPolicy !== "Forbid") {
    const isBack = did(c, ours.createdAt, theirs.createdAt, "giveBack") && c.excuses.length === 0;
    const isAlone =
      !c.plan.hasPolicy ||
      theirs.createdAt > c.uninstalledAt ||
      did(c, ours.createdAt - NOTICE_MS, theirs.createdAt, "refer");
    return isAlone && !(isBack && theirs.createdAt < c.uninstalledAt);
  }
  const wasListed = scenesIn(c.sites[ours.site]!, ours.createdAt, theirs.createdAt).some((scene) =>
    cronJobIn(scene, ours.of)?.status?.active?.some(({ uid }) => uid === ours.uid),
  );
  const isAway = (at: number): boolean => covers(c.excuses, at) || at > c.uninstalledAt;
  const isLetGo =
    !c.plan.hasPolicy ||
    did(c, ours.createdAt - NOTICE_MS, theirs.createdAt, "delete", "uninstall");
  return !wasListed && isLetGo && isAway(ours.createdAt + NOTICE_MS) && isAway(theirs.createdAt);
}

function* overlap(c: Case): Found {
  const { plan } = c;
  if (plan.cronJob.concurrencyPolicy !== "Forbid" && plan.own.concurrencyPolicy === undefined)
    return;
  for (const run of c.runs.filter(({ by, hadPod }) => by !== "hand" && hadPod)) {
    const { sentAt, createdAt: at } = run;
    const other = c.runs.find((one) => {
      if (one.of !== run.of || one.createdAt > sentAt - NOTICE_MS || one.overAt <= at) return false;
      if (one.site !== run.site) return one.by === "operator" && run.by === "operator";
      if (run.by === "operator")
        return !meets([...c.blind, ...c.excuses], one.createdAt, one.createdAt + NOTICE_MS);
      return one.by === "operator" && !isUnlisted(c, one, run) && !isBeyondLimits(c, one, run);
    });
    if (other !== undefined) {
      yield {
        kind: `overlap: ${other.by}, then ${run.by}`,
        at,
        text: `${textOf(run)} beside ${textOf(other)}`,
      };
    }
  }
}

function* cutShort(c: Case): Found {
  if (c.plan.cronJob.concurrencyPolicy === "Replace") return;
  for (const run of c.runs.filter(({ isCut, hadPod }) => isCut === true && hadPod)) {
    if (did(c, 0, run.overAt, "delete", "deleteCronJob")) continue;
    // The CronJob controller has repeated its own time, and prunes by name.
    const isRepeat = c.runs.some(
      (one) => one !== run && one.time === run.time && one.by === "cronjob",
    );
    if (run.by === "cronjob" && isRepeat) continue;
    yield { kind: "a run is cut short", at: run.overAt, text: textOf(run) };
  }
}

/** When nothing may start for a reason that people have given. */
function pausesOf(c: Case, name: string): Span[] {
  const spans: Span[] = [];
  const moments = c.sites
    .flatMap(({ scenes }) => scenes.map(({ from }) => from))
    .sort((a, b) => a - b);
  for (const [i, from] of moments.entries()) {
    const runs = c.sites.some(({ scenes }) => {
      const scene = scenes.findLast((one) => one.from <= from)!;
      const users = usersIn(scene, name);
      const spec = users.find((one) => !one.spec.cronJobRef)?.spec ?? cronJobIn(scene, name)?.spec;
      return (
        spec &&
        spec.suspend !== true &&
        !users.some((one) => one.spec.suspend === true && !isBack(one))
      );
    });
    if (!runs) spans.push({ from, to: moments[i + 1] ?? Infinity });
  }
  return spans;
}

function* lost(c: Case): Found {
  const site = c.sites[0]!;
  const { concurrencyPolicy, startingDeadlineSeconds = Infinity } = c.plan.cronJob;
  for (const name of ["payout", "other"]) {
    const runs = c.runs.filter(({ of }) => of === name);
    const waits =
      concurrencyPolicy === "Forbid" ||
      c.plan.own.concurrencyPolicy !== undefined ||
      did(c, 0, c.end, "giveBack");
    // A run of another CronJob may be in the way, after a reference was pointed elsewhere.
    const busy = waits
      ? c.runs.map(({ createdAt, overAt }) => ({ from: createdAt, to: overAt + 2_000 }))
      : [];
    const spans = [
      ...c.excuses,
      ...pausesOf(c, name),
      ...busy,
      ...backOffOf(c),
      ...doubtsOf(c),
      ...ownCollisionsOf(c),
    ].sort((a, b) => a.from - b.from);
    for (let time = c.begin + 60_000; time < c.end - PATIENCE_MS; time += 60_000) {
      const specs = c.sites
        .flatMap((one) => scenesIn(one, time - NOTICE_MS, time + NOTICE_MS))
        .flatMap((scene) => cronJobIn(scene, name)?.spec ?? []);
      const exists = scenesIn(site, time - NOTICE_MS, time).every((scene) =>
        cronJobIn(scene, name),
      );
      if (!exists || specs.some((spec) => scheduleOf(spec).next(time - 1) !== time)) continue;
      const run = runs.find((one) => one.time === time);
      const isCalm =
        !meets(spans, time - PATIENCE_MS, time - 1) &&
        !c.acts.some(({ at }) => time - PATIENCE_MS < at && at < time + STEP_MS);
      const slackMs = c.plan.isFleet === true ? 3 * STEP_MS : STEP_MS;
      const isHit = c.sites.some(({ faults }) =>
        faults.some(({ from }) => Math.abs(from - time) < PATIENCE_MS),
      );
      const isQueued = runs.some((one) => one.time < time && one.createdAt >= time);
      if (isCalm && !isHit && !isQueued && (run?.createdAt ?? Infinity) > time + slackMs) {
        yield {
          kind: run ? "late" : "lost in calm",
          at: time + slackMs,
          text: `${name} ${clock(time)}`,
        };
        continue;
      }
      const by = afterClear(spans, time, PATIENCE_MS);
      const until = Math.min(
        c.end,
        scheduleOf(specs[0]!).next(time)!,
        time + startingDeadlineSeconds * 1000,
      );
      if (run === undefined && by < until && !mayBeLost(c, time, by)) {
        yield { kind: "lost", at: by, text: `${name} ${clock(time)}` };
      }
    }
  }
}

/** A move back waits until a request for a Job that got no answer cannot arrive any more. */
const doubtsOf = (c: Case): Span[] =>
  c.sites[0]!.faults.filter(
    ({ kind }) => kind === "createFails" && did(c, 0, c.end, "giveBack"),
  ).map(({ from, to }) => ({ from, to: to + IN_FLIGHT_MS }));

/** A CronJob controller that was refused for long waits as long again. */
const backOffOf = (c: Case): Span[] =>
  c.sites.flatMap(({ refusals }) =>
    refusals.flatMap((at, i) =>
      i >= 10 && did(c, at - 2 * PATIENCE_MS, c.end, "uninstall", "delete", "giveBack", "refer")
        ? [{ from: at, to: at + 5 * 2 ** Math.min(i, 17) }]
        : [],
    ),
  );

/** Up to Kubernetes 1.36, the controller backs off after it has failed to write its own Job into the status. */
const ownCollisionsOf = (c: Case): Span[] =>
  c.sites[0]!.collisions.filter(
    ({ from }) => c.runs.findLast(({ createdAt }) => createdAt <= from)?.by === "cronjob",
  );

/** @param by when it should have started */
function mayBeLost(c: Case, time: number, by: number): boolean {
  const held = time - LEAD_MS - NOTICE_MS;
  const isSlow = c.sites.some(({ faults }) =>
    faults.some(({ from, to }) => from < time && to + LEAD_MS > held),
  );
  const isPointed = c.acts.some((act) => act.do === "refer" && act.to !== undefined);
  const isRestored = c.sites.some(({ faults }) =>
    faults.some((one) => one.kind === "restore" && one.to + PATIENCE_MS > time),
  );
  const edited =
    covers(c.excuses, time) || isSlow || c.plan.isFleet === true ? 0 : time - 3 * STEP_MS;
  // A fleet catches up on nothing from before it began.
  const joinedAt = c.acts.find((act) => act.do === "refer")?.at ?? Infinity;
  const isFirst = !c.runs.some((run) => run.by === "operator" && run.time < time);
  const isBeforeFleet =
    c.plan.isFleet === true &&
    (time <= afterClear(c.excuses, joinedAt, NOTICE_MS) ||
      (isFirst && did(c, time - SETTLE_MS, by, "deploy")));
  return (
    isRestored ||
    isBeforeFleet ||
    // No replica has seen the hold that the tool has removed.
    c.acts.some(
      (act) =>
        /^(replace|applyExport)$/.test(act.do) &&
        held < act.at &&
        act.at < by &&
        covers(c.excuses, act.at),
    ) ||
    did(c, held, by, "uninstall") ||
    did(c, isSlow ? held : time - STEP_MS, by, "delete") ||
    (isPointed && did(c, held, by, "refer")) ||
    did(c, time - NOTICE_MS, by, "deleteCronJob") ||
    did(c, edited, by, "editSchedule")
  );
}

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
function* fallsBack(c: Case): Found {
  const [outage, other] = c.sites[0]!.faults;
  if (c.plan.fallsBack !== true || !isPlain(c.plan) || outage?.kind !== "outage" || other) return;
  const { concurrencyPolicy, startingDeadlineSeconds: seconds = Infinity } = c.plan.cronJob;
  const to = Math.min(outage.to, c.uninstalledAt);
  for (let time = c.begin + 60_000; time + FALLBACK_MS < to; time += 60_000) {
    const owner = onlyReferenceIn(c, outage.from - PATIENCE_MS, time + FALLBACK_MS);
    const { spec } = cronJobIn(scenesIn(c.sites[0]!, time, time)[0]!, "payout") ?? {};
    if (time < outage.from || !owner || !spec || spec.suspend === true) continue;
    if (scheduleOf(spec).next(time - 1) !== time || did(c, 0, time, "editSchedule")) continue;
    const isAnnounced = time - outage.from < LEAD_MS + STEP_MS;
    const startsLate =
      mayBeTrue(c.plan) && owner.metadata.name === "payout" && seconds * 1000 > FALLBACK_MS;
    const isBusy = c.runs.some((run) => run.createdAt < time && run.overAt > time - LEAD_MS);
    if ((isAnnounced && !startsLate) || (isBusy && concurrencyPolicy === "Forbid")) continue;
    if (!c.runs.some((run) => run.time === time && run.createdAt < time + FALLBACK_MS)) {
      yield { kind: "does not fall back", at: time + FALLBACK_MS, text: clock(time) };
    }
  }
}

/** At rest, the status of the CronJob has each run that is active, and no time before its Job. */
function* trueStatus(c: Case): Found {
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

function* atRest(c: Case): Found {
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
  const wasBack =
    did(c, 0, c.end, "giveBack") &&
    c.sites[0]!.scenes.some(
      (one) => one.from > scene.from - PATIENCE_MS && one.owners.some(isBack),
    );
  return is === should || wasBack ? undefined : `${is}, not ${should}`;
}

function* asExpected({ plan, runs, end: at, sites }: Case): Found {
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
