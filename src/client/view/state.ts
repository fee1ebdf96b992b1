/** The first things to know of a LockedCronJob: what happens to its runs now, its problems, and the other clusters. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { blocksOf, nodeLostAt, podTrouble, type Found } from "../../domain/job/pods.ts";
import { conditionOf } from "../../domain/objects/conditions.ts";
import { suspensionOf } from "../../domain/suspend/suspension.ts";
import { activeIn, isInFleet, standsBack, withoutUs } from "../advice/fleet.ts";
import { actionsFor } from "../advice/table.ts";
import type { Presence } from "./presence.ts";
import { blockIn, problemsOf, type Problem, type Block } from "./problem.ts";
import type { Action } from "../advice/actions.ts";

export interface State {
  readonly problems: readonly Problem[];
  /** To be joined by semicolons. */
  readonly clauses: readonly string[];
  readonly block: Block | undefined;
  /** What Kubernetes says of the pods of each active Job, if something is wrong. */
  readonly troubles: ReadonlyMap<string, string | undefined>;
}

export function stateOf(
  object: LockedCronJob,
  found: Pick<Found, "pods" | "warnings">,
  now: number,
  presence?: Presence,
): State {
  const troubles = new Map(
    object.status?.active?.map(({ name }) => [name, podTrouble(found, name, now)]),
  );
  const troubleOf = (job = ""): string | undefined => {
    const trouble = troubles.get(job);
    return trouble && `active run ${job}: ${trouble}`;
  };
  const blocked = blockIn(object, blocksOf(found));
  const block = blocked && { ...blocked, text: troubleOf(blocked.job) ?? blocked.text };
  const problems = problemsOf(object, { now, presence, block }).map((problem) =>
    problem.reason === Reason.NodeLost
      ? { ...problem, actions: actionsFor(object, { ...problem, lostPods: lostPods(found, now) }) }
      : problem,
  );
  const texts = problems.map(({ text }) => text);
  const [ready, mutexes] = [conditionOf(object, "Ready"), conditionOf(object, "MutexesAvailable")];
  const effect = problems[0]?.effect;
  if (ready === undefined || effect === "Unattended")
    return { problems, block, troubles, clauses: texts };
  const trouble = object.status?.active?.map(({ name }) => troubleOf(name)).find(Boolean);
  const { message } = mutexes?.status === "False" ? mutexes : ready;
  const isSaid = effect === "Held" || texts.includes(message);
  const all = new Set([
    !isSaid && (trouble ?? message),
    ...texts,
    ready.reason === Reason.Suspended ? ready.message : suspensionOf(object, now) && "suspended",
    ...otherClusters(object, ready.reason),
  ]);
  return {
    problems,
    block,
    troubles,
    clauses: [...all].filter((clause) => typeof clause === "string"),
  };
}

const lostPods = ({ pods }: Pick<Found, "pods">, now: number): string[] =>
  pods.filter((pod) => (nodeLostAt(pod) ?? Infinity) <= now).map(({ metadata }) => metadata.name);

/** A Job whose pod cannot start has no log. A stop comes last, because it deletes what the other actions show. */
export const offered = (actions: readonly Action[], { block }: State): Action[] =>
  actions
    .filter(({ verb, job }) => verb !== "logs" || job !== block?.job)
    .toSorted((a, b) => Number(a.verb === "stop") - Number(b.verb === "stop"));

/** With these reasons, the operator names the cluster that owns the job. */
export const NAMES_OWNER: readonly string[] = [
  Reason.OtherCluster,
  Reason.ClusterSilent,
  Reason.ClusterStuck,
  Reason.RunOverdue,
];

export function otherClusters(
  object: LockedCronJob,
  reason: string,
): (string | false | undefined)[] {
  const isOff = reason === Reason.Suspended || reason === Reason.ClusterPaused;
  const active = NAMES_OWNER.includes(reason) ? undefined : activeIn(object);
  const last = isInFleet(object) ? object.status?.lastCluster : undefined;
  const back =
    (reason === Reason.Scheduled || reason === Reason.JobSuspended) && standsBack(object);
  return [
    isOff && withoutUs(object),
    back && `this cluster starts none: ${back}`,
    active === undefined ? last && `last run in cluster ${last}` : `cluster ${active} runs it now`,
  ];
}
