/** How a job is now: in a word, and with the whole message if something is wrong. */
import type { LockedCronJob } from "../../api/types.ts";
import { suspensionOf, untilAndWhy } from "../../domain/suspend/suspension.ts";
import { ago } from "../../base/text.ts";
import { activeIn, goesOnElsewhere } from "../../client/view/fleet.ts";
import { stateOf } from "../../client/view/state.ts";
import { pendingIn, useCluster, useSlowNow } from "../cluster/cluster.ts";
import { idOf, jobWithLog } from "../runs/runs.ts";
import { useRuns } from "../runs/use-runs.ts";
import { sentenceOf } from "../why/explain.ts";
import type { Row } from "./rows.ts";
import { timeText } from "../parts/time.tsx";
import { Offers } from "../actions/offers.tsx";
import { Reason } from "../../api/reasons.ts";
import { conditionOf } from "../../domain/status/condition-of.ts";
import { toJob } from "../address.ts";
import { FlagsNote } from "../parts/flags-note.tsx";

export function State({ row: { object, problem } }: { row: Row }) {
  const now = useCluster().now.value;
  const suspension = suspensionOf(object, now);
  const { activeCount = 0, nextScheduleTime, consecutiveFailures = 0 } = object.status ?? {};
  const other = activeIn(object);
  const isOnRequest = conditionOf(object, "ScheduleValid")?.reason === Reason.OnRequest;
  const planned = isOnRequest ? "On request" : `Next ${ago(nextScheduleTime, now)}`;
  const idle = other === undefined ? planned : `Running in ${other}`;
  const upstream = object.status?.waiting?.find(({ reason }) => reason.startsWith("Upstream"));
  const blocked = upstream && `Waits for ${upstream.on.name}`;
  const next = activeCount > 0 ? "Running" : (blocked ?? idle);
  const off = goesOnElsewhere(object) ? "Suspended here" : "Suspended";
  const times =
    problem === "Failed" && consecutiveFailures > 1 ? ` ${consecutiveFailures} times` : "";
  const said = [suspension && off, problem && inWords(problem) + times].filter(Boolean).join(". ");
  const note = suspension === undefined ? "" : untilAndWhy(suspension, timeText);
  return (
    <span class="both" role="cell">
      <span class={`state ${problem === undefined ? "quiet" : "wrong"}`}>{said || next}</span>
      {problem !== undefined && !ABOVE.includes(problem) && (
        <Problem object={object} problem={problem} />
      )}
      {note !== "" && <p class="message quiet">{off + note}</p>}
    </span>
  );
}

/** The top of the page explains them once for all jobs. */
const ABOVE = ["NoOperator", "Unanswered"];

/** `JobAlreadyActive` becomes `Job already active`. */
const inWords = (reason: string): string =>
  reason.replaceAll(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);

/** The run that went wrong is among so many of the newest. */
const NEWEST = 10;

function Problem({ object, problem }: { object: LockedCronJob; problem: string }) {
  const cluster = useCluster();
  const now = useSlowNow();
  const { namespace } = object.metadata;
  const runs = useRuns(object, NEWEST);
  // These two problems have the name of an outcome.
  const run = ["Failed", "Missed"].includes(problem)
    ? runs.findLast(({ state }) => state === problem)
    : undefined;
  if (run !== undefined) {
    const sentence = sentenceOf({ object, run, now });
    return (
      <div class="message">
        {sentence}{" "}
        <a href={toJob(object.metadata, idOf(run))}>
          {jobWithLog(run) === undefined ? "Details" : "Log and details"}
        </a>
        <FlagsNote texts={[sentence]} />
      </div>
    );
  }
  const presence = cluster.presenceOf(object, now);
  const { clauses, problems } = stateOf(object, pendingIn(cluster, namespace), now, presence);
  return (
    <div class="message">
      {clauses.join("; ")} <Offers object={object} actions={problems[0]?.actions ?? []} />
      <FlagsNote texts={clauses} />
    </div>
  );
}
