/** What to do about the jobs that hold up a follower. */
import { runInDoubt } from "../../domain/status/last-runs.ts";
import type { Blocker } from "../facts/blockers.ts";
import { choicesAfterManual, manualJobAt, type Action } from "./actions.ts";
import { actionsFor } from "./table.ts";

export const namesOf = (blockers: readonly Blocker[]): string =>
  blockers.map(({ object }) => object.metadata.name).join(" and ");

/** Such as `a and b have not succeeded`. */
export const lackText = (blockers: readonly Blocker[]): string =>
  `${namesOf(blockers)} ${blockers.length === 1 ? "has" : "have"} not succeeded`;

export const repairActions = (blockers: readonly Blocker[], now: number): Action[] =>
  blockers.flatMap((blocker) =>
    actionsThere(blocker, now).map((action) => ({ ...action, name: blocker.object.metadata.name })),
  );

function actionsThere(
  { object, tick, needsDownstream, lacksSeveral }: Blocker,
  now: number,
): Action[] {
  const { name } = object.metadata;
  // If the work may be done, a plain retry would be refused.
  const doubt = runInDoubt(object, now);
  if (doubt?.job !== undefined) return actionsFor(object, { reason: doubt.reason, job: doubt.job });
  const manualJob = tick === undefined ? undefined : manualJobAt(object, tick);
  if (tick !== undefined && manualJob !== undefined) return choicesAfterManual(tick, manualJob);
  const see = { purpose: `see ${name}`, verb: "status" };
  if (lacksSeveral) return [see];
  const further = needsDownstream && { words: ["--downstream"] };
  return [{ purpose: `retry ${name}`, verb: "retry", tick, ...further }, see];
}
