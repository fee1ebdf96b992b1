/** How a job is now and when it runs next, with a sentence if something is wrong or suspended. */
import type { LockedCronJob } from "../../api/types.ts";
import { progressText } from "../../client/advice/requests.ts";
import type { Statement } from "../../client/view/headline.ts";
import { isOpenRequest } from "../../domain/ledger/request-queue.ts";
import { Offers } from "../actions/offers.tsx";
import { pendingIn, useCluster } from "../cluster/cluster.ts";
import { NextRun, useHeadline } from "../job/use-headline.ts";
import { Badge } from "../parts/badge.tsx";
import { causesOf, shownStatements } from "./message.ts";
import type { Row } from "./rows.ts";

export function State({ row }: { row: Row }) {
  const { object, problem } = row;
  const cluster = useCluster();
  const { tone, title, statements, forecast } = useHeadline(
    object,
    pendingIn(cluster, object.metadata.namespace).pods,
  );
  const shown = shownStatements(row, statements);
  const requests = object.status?.requests?.filter(isOpenRequest) ?? [];
  return (
    <>
      <span class="both" role="cell">
        <span class="state">
          <Badge tone={tone} title={title} />
        </span>
        {shown.length > 0 && (
          <Message object={object} statements={shown} details={problem && shown[0]?.details} />
        )}
        {causesOf(row, statements).map((cause) => (
          <Message key={cause.reason} object={object} statements={[cause]} />
        ))}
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
        <NextRun forecast={forecast} />
      </span>
    </>
  );
}

interface MessageProps {
  readonly object: LockedCronJob;
  readonly statements: readonly Statement[];
  readonly details?: string | undefined;
}

/** With the links of the first statement. The buttons are on the job's page. */
function Message({ object, statements, details }: MessageProps) {
  const links = statements[0]?.actions.filter(({ verb }) =>
    ["logs", "locks", "kubectl"].includes(verb),
  );
  return (
    <div class="message">
      {statements.map(({ sentence }) => sentence).join(" ")}{" "}
      <Offers object={object} details={details} actions={links ?? []} />
    </div>
  );
}
