/** Each time gets a run. */
import { allowed, allows } from "../../judge/allows.ts";
import { afterClear, covers, meets, NOTICE_MS, STEP_MS, type Span } from "../../judge/faults.ts";
import { clock } from "../../judge/seen.ts";
import { scheduleOf } from "../cron-controller.ts";
import {
  LEAD_MS,
  SETTLE_MS,
  PATIENCE_MS,
  type Case,
  type Found,
  scenesIn,
  cronJobIn,
  usersIn,
  isBack,
  did,
} from "./case.ts";

const IN_FLIGHT_MS = 240_000;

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

export function* lost(c: Case): Found {
  const site = c.sites[0]!;
  const { concurrencyPolicy, startingDeadlineSeconds = Infinity } = c.plan.cronJob;
  for (const name of ["payout", "other"]) {
    const runs = c.runs.filter(({ of }) => of === name);
    const waits =
      concurrencyPolicy === "Forbid" ||
      c.plan.own.concurrencyPolicy !== undefined ||
      did(c, 0, c.end, "giveBack");
    // A run of another CronJob may be in the way, after a reference was pointed elsewhere.
    const busy = c.runs
      .filter(({ by }) => waits || (by === "hand" && concurrencyPolicy === "Replace"))
      .map(({ createdAt, overAt }) => ({ from: createdAt, to: overAt + 2_000 }));
    const spans = [
      ...c.excuses,
      ...pausesOf(c, name),
      ...busy,
      ...allowed("controllerBacksOff", backOffOf(c)),
      ...allowed("moveBackWaits", doubtsOf(c)),
      ...allowed("controllerBacksOff", ownCollisionsOf(c)),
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
      const isCalm = !meets(spans, time - PATIENCE_MS, time - 1);
      const isChanged = c.acts.some(({ at }) => time - PATIENCE_MS < at && at < time + STEP_MS);
      const slackMs = c.plan.isFleet === true && allows("nextRank") ? 3 * STEP_MS : STEP_MS;
      const isHit = c.sites.some(({ faults }) =>
        faults.some(({ from }) => Math.abs(from - time) < PATIENCE_MS),
      );
      const isQueued = runs.some((one) => one.time < time && one.createdAt >= time);
      const isLate = isCalm && !isQueued && (run?.createdAt ?? Infinity) > time + slackMs;
      if (isLate && !((isHit || isChanged) && allows("lateHold"))) {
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
    (isRestored && allows("restore")) ||
    (isBeforeFleet && allows("timeBeforeFleet")) ||
    // No replica has seen the hold that the tool has removed.
    c.acts.some(
      (act) =>
        /^(replace|applyExport)$/.test(act.do) &&
        held < act.at &&
        act.at < by &&
        covers(c.excuses, act.at) &&
        allows("writtenAhead"),
    ) ||
    (did(c, held, by, "uninstall") && allows("writtenAhead")) ||
    (did(c, isSlow ? held : time - STEP_MS, by, "delete") && allows("unseenDeletion")) ||
    (isPointed && did(c, held, by, "refer") && allows("editedReference")) ||
    (did(c, time - NOTICE_MS, by, "deleteCronJob") && allows("deletedWithOwner")) ||
    (did(c, edited, by, "editSchedule") && allows("unseenEdit"))
  );
}
