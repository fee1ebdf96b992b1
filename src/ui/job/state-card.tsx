/** The top of a job's page: its state, the causes, and what to do. The first button is the primary one. */
import { computed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { keyOf } from "../../api/names.ts";
import type { LockedCronJob, Pod } from "../../api/types.ts";
import { duration, parseTime } from "../../base/text.ts";
import { whyPartlyDone } from "../../client/periods/partly-done.ts";
import type { Action } from "../../client/advice/actions.ts";
import { UNPROVEN, unprovenRows } from "../../client/view/headline.ts";
import { ProblemReason } from "../../api/problem-reasons.ts";
import { skipsText } from "../../client/view/wait-text.ts";
import { endOf, isResolution } from "../../domain/ledger/lines.ts";
import { needsEachTime } from "../../domain/ledger/open-times.ts";
import { isRetryAll, Offers } from "../actions/offers.tsx";
import { useCluster } from "../cluster/cluster.ts";
import { Badge } from "../parts/badge.tsx";
import { Time } from "../parts/time.tsx";
import { CalendarLink } from "../periods/calendar.tsx";
import { useKept } from "../runs/use-kept.ts";
import { runsIn, useRuns } from "../runs/use-runs.ts";
import { FailedRuns } from "./failed-run.tsx";
import { failuresOf, isCovered, type JobRuns } from "../runs/failures.ts";
import { troublesOf } from "../../client/facts/troubles.ts";
import { NextRun, useHeadline } from "./use-headline.ts";

/** What counts for a job such as a backup, whichever run it was. */
function LastSuccess({ object, runs }: JobRuns) {
  const cluster = useCluster();
  const now = cluster.now.value;
  // A job that was created again has its older successes only in the history.
  const at =
    parseTime(object.status?.lastSuccessfulTime) ||
    Math.max(
      0,
      ...runs.filter((run) => run.state === "Succeeded" && !isResolution(run)).map(endOf),
    );
  if (at === 0) return <p class="last-success">No success is recorded</p>;
  if (cluster.unknownSince(object.metadata.namespace) !== undefined) {
    return (
      <p class="last-success">
        Last known success on <Time at={at} of={object} />
      </p>
    );
  }
  return (
    <p class="last-success">
      Last success <strong>{duration(Math.max(0, now - at))} ago</strong>, on{" "}
      <Time at={at} of={object} />
    </p>
  );
}

export function StateCard({ object, pods }: { object: LockedCronJob; pods: readonly Pod[] }) {
  const cluster = useCluster();
  const kept = useKept(object);
  const unproven = useMemo(
    () => computed(() => kept && unprovenRows(kept, cluster.now.peek())),
    [kept],
  );
  const { tone, title, statements, state, forecast } = useHeadline(
    object,
    pods,
    () => unproven.value,
  );
  const runs = useRuns(object);
  const jobNamed = (name: string): JobRuns | undefined => {
    const other = cluster.jobs.found.value.objects.get(keyOf(object.metadata.namespace, name));
    return other && { object: other, runs: runsIn(cluster, other) };
  };
  const failures = failuresOf({ object, runs }, state.problems, jobNamed);
  const [openTimes, skips] = [object.status?.openTimes, skipsText(object)];
  const isOnlyOpen =
    openTimes?.count === 1 && parseTime(openTimes.oldest) === failures?.own.run.tick;
  // The calendar below has the periods, and JobActions has Resume and Run now.
  const isElsewhere = (action: Action): boolean =>
    action.verb === "history" ||
    (["resume", "trigger"].includes(action.verb) && (action.name ?? action.words) === undefined) ||
    (isRetryAll(action) && isOnlyOpen) ||
    (failures !== undefined && isCovered(failures, action));
  return (
    <section class="state-card" data-tone={tone} aria-label="State">
      <header>
        <h2>
          <Badge tone={tone} title={title} />
        </h2>
        {!needsEachTime(object) && <LastSuccess {...{ object, runs }} />}
        <p class="quiet">
          Next run <NextRun forecast={forecast} />
        </p>
      </header>
      {failures && <FailedRuns {...failures} />}
      {statements
        .filter(({ reason }) => reason !== failures?.own.run.state)
        .map(({ reason, sentence, details, needsDetails, actions }, i) => (
          <div key={reason + i} class="statement">
            <p class="sentence">{sentence}</p>
            <Offers
              object={object}
              details={details}
              isOpen={needsDetails || actions.some(({ verb }) => verb === "kubectl")}
              actions={actions.filter(
                (one) =>
                  !isElsewhere(one) && !(kept && whyPartlyDone(kept, one, cluster.now.peek())),
              )}
            >
              {reason === ProblemReason.Repeated && (
                <CalendarLink object={object} tick={parseTime(openTimes?.repeated?.to)} />
              )}
              {reason === ProblemReason.UnknownSpan && (
                <CalendarLink object={object} tick={parseTime(openTimes?.unknownSpan?.to)} />
              )}
              {reason === UNPROVEN && (
                <CalendarLink object={object} tick={unproven.value?.at(-1)?.tick ?? 0} />
              )}
            </Offers>
          </div>
        ))}
      {skips !== "" && <p class="statement quiet">Skipped in advance: {skips}.</p>}
      {troublesOf(object)
        .filter(({ message }) => !state.clauses.includes(message))
        .map((trouble) => (
          <div key={trouble.title} class="statement trouble">
            <p>
              <strong>{trouble.title}</strong> since <Time at={trouble.since} of={object} />.
            </p>
            <Offers object={object} actions={[]} details={trouble.message} />
          </div>
        ))}
    </section>
  );
}
