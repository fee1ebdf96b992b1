/** Which statements of a job its row has room for. Pure. */
import { Reason } from "../../api/reasons.ts";
import type { Statement } from "../../client/view/headline.ts";
import { ProblemReason } from "../../api/problem-reasons.ts";
import { conditionOf } from "../../domain/objects/conditions.ts";
import type { Row } from "./rows.ts";

/** The top of the page explains them once for all jobs. */
const ABOVE: readonly string[] = [ProblemReason.NoOperator, ProblemReason.Unanswered];

/** They say that work is late, but not why. */
const SYMPTOMS: readonly string[] = [
  Reason.NoRecentSuccess,
  Reason.SuccessDeadlineMissed,
  ProblemReason.Slow,
];

/** The top of the page also has the pause of the cluster. */
const ownOf = (statements: readonly Statement[]): Statement[] =>
  statements.filter(({ reason }) => reason !== Reason.ClusterPaused);

export function shownStatements({ problem }: Row, statements: readonly Statement[]): Statement[] {
  return ownOf(statements).filter(
    ({ reason }, i) =>
      reason === Reason.Suspended ||
      reason === ProblemReason.OpenTimes ||
      (i === 0 && problem !== undefined && !ABOVE.includes(problem)),
  );
}

/** A job that runs each minute hangs. It has no recent success, and only its active run says why, and has the log. */
export function causesOf({ object, problem }: Row, statements: readonly Statement[]): Statement[] {
  if (problem === undefined) return [];
  const isBehind = problem === conditionOf(object, "FallingBehind")?.reason;
  if (!isBehind && !SYMPTOMS.includes(problem)) return [];
  const wait = object.status?.waiting?.[0]?.reason;
  return [ProblemReason.Failed, ProblemReason.Slow, "Running", wait].flatMap(
    (cause) => ownOf(statements).find(({ reason }, i) => i > 0 && reason === cause) ?? [],
  );
}
