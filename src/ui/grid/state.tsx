/** How a job is now and when it runs next, with a sentence if something is wrong or suspended. */
import { Reason } from "../../api/reasons.ts";
import { progressText } from "../../client/advice/requests.ts";
import { ProblemReason } from "../../client/view/problem-reasons.ts";
import { isOpenRequest } from "../../domain/ledger/request-queue.ts";
import { Offers } from "../actions/offers.tsx";
import { pendingIn, useCluster } from "../cluster/cluster.ts";
import { NextRun, useHeadline } from "../job/use-headline.ts";
import { Badge } from "../parts/badge.tsx";
import type { Row } from "./rows.ts";

/** The top of the page explains them once for all jobs. */
const ABOVE: readonly string[] = [ProblemReason.NoOperator, ProblemReason.Unanswered];

export function State({ row: { object, problem } }: { row: Row }) {
  const cluster = useCluster();
  const { tone, title, statements, state, forecast } = useHeadline(
    object,
    pendingIn(cluster, object.metadata.namespace).pods,
  );
  const shown = statements.filter(
    ({ reason }, i) =>
      reason === Reason.Suspended ||
      reason === ProblemReason.OpenTimes ||
      (i === 0 && problem !== undefined && !ABOVE.includes(problem)),
  );
  const requests = object.status?.requests?.filter(isOpenRequest) ?? [];
  return (
    <>
      <span class="both" role="cell">
        <span class="state">
          <Badge tone={tone} title={title} />
        </span>
        {shown.length > 0 && (
          <div class="message">
            {shown.map(({ sentence }) => sentence).join(" ")}{" "}
            <Offers
              object={object}
              details={problem && shown[0]?.details}
              actions={
                shown[0]?.actions.filter(({ verb }) =>
                  ["logs", "locks", "kubectl"].includes(verb),
                ) ?? []
              }
            />
          </div>
        )}
        {requests[0] && (
          <div class="message quiet">
            {requests.length === 1
              ? `${requests[0].kind}: ${progressText(requests[0])}`
              : `${requests.length} retries or backfills are open`}
            .
          </div>
        )}
      </span>
      <span class="next quiet" role="cell">
        <span class="label">Next </span>
        <NextRun {...{ state, forecast }} />
      </span>
    </>
  );
}
