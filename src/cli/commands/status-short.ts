/** `lockedcron status` for a person: the state, its causes and the commands, then the schedule and the last runs. */
import { changesText } from "../../client/text/requested.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { duration } from "../../base/text.ts";
import { commandFor } from "../../client/text/reader.ts";
import { cancelCommand } from "../../client/requests/queue.ts";
import { shownJobTime, timeZoneOf } from "../../client/time/local.ts";
import { offsetsOf, readableTime } from "../../client/time/readable.ts";
import { commandOf } from "../../client/advice/actions.ts";
import { membersText } from "../../client/advice/fleet.ts";
import { headlineOf } from "../../client/view/headline.ts";
import { overlapText } from "../../client/text/overlap.ts";
import { recentRuns } from "../../client/facts/recent.ts";
import { progressText } from "../../client/advice/requests.ts";
import { shownRequests } from "../../client/facts/requests.ts";
import { endCause, furtherJobWord } from "../../client/view/run-text.ts";
import { parseWritten } from "../../client/facts/schedule.ts";
import { inWords, movesInWords } from "../../client/text/schedule.ts";
import type { JobFacts, Statement } from "../../client/view/statement.ts";
import { troublesOf } from "../../client/facts/troubles.ts";
import { skipsText, spansText } from "../../client/view/wait-text.ts";
import { upstreamNames } from "../../domain/after/graph.ts";
import { hasInheritedTimes } from "../../domain/schedule/spec.ts";
import { isExternal, kindOfRun, type RunRecord } from "../../domain/ledger/run-kind.ts";
import { terminationMessageIn, type Found } from "../../domain/job/pods.ts";
import { mayHaveFinished } from "../../domain/history/doubt.ts";
import { isOpenRequest } from "../../domain/ledger/request-queue.ts";
import { isLostInRestore } from "../../domain/ledger/lines.ts";
import { doubtsIn } from "../../domain/schedule/index.ts";
import { scheduleText, table } from "../cluster/cluster.ts";
import { withReader } from "../framework/reader.ts";
import { actionRows, behindNote, nextRunText, type Refusals } from "./status-sections.ts";

const WIDTH = 80;
/** Of runs, requests and skips. */
const MOST_ROWS = 3;

export function describeShort(
  facts: JobFacts,
  refusals?: Refusals,
  found: Pick<Found, "pods"> = { pods: [] },
): string {
  const { object, state, now, named } = facts;
  const { namespace, name } = object.metadata;
  const timeText = (ms: number, zone?: string): string =>
    readableTime(ms, now, offsetsOf(zone ?? "UTC")) +
    (zone === timeZoneOf(object) ? "" : ` (${zone ?? "UTC"})`);
  return withReader({ timeText }, () => {
    const { title, statements } = headlineOf(facts, state, now, named);
    const warnings = warningsOf(object, statements);
    const parts = [
      `${namespace}/${name}: ${title}\n${statementsText(object, statements, found, refusals)}`,
      warnings.map((text) => wrapped("Warning: ", text)).join(""),
      planRows(facts)
        .map(([label, text]) => wrapped(label.padEnd(11), text))
        .join(""),
      requestsText(facts),
      runsText(facts),
      `More: ${commandFor(object.metadata, "status", "-o", "wide")}\n`,
    ];
    return behindNote(object) + parts.filter(Boolean).join("\n");
  });
}

/** A command with the rest of its text, a time, or a word. */
const UNBROKEN = /(?:lockedcron|kubectl) .*|\(?\w{3} \d+ \w{3}(?: \d+)?, \S+|\S+/g;

/** Lines of others' text stay indented, so that none passes for one of ours. */
function wrapped(lead: string, text: string): string {
  const words = text.replaceAll(/\s+/g, " ").match(UNBROKEN) ?? [];
  const lines: string[] = [];
  for (const word of words) {
    const fits = lines.length > 0 && `${lead}${lines.at(-1)} ${word}`.length <= WIDTH;
    lines.push(fits ? `${lines.pop()} ${word}` : word);
  }
  return `${(lead + lines.join(`\n${" ".repeat(lead.length)}`)).trimEnd()}\n`;
}

function statementsText(
  object: LockedCronJob,
  statements: readonly Statement[],
  found: Pick<Found, "pods">,
  refusals?: Refusals,
): string {
  const given = new Set<string>();
  return statements
    .flatMap(({ job, sentence, details, needsDetails, actions }) => {
      const said = job && terminationMessageIn(found, job);
      const fresh = actions.filter((action) => !given.has(commandOf(object, action)));
      for (const action of fresh) given.add(commandOf(object, action));
      return [
        wrapped("  ", sentence),
        needsDetails && details ? wrapped("    Details: ", details) : "",
        said ? wrapped("    Termination message: ", JSON.stringify(said)) : "",
        ...actionRows(object, fresh, refusals).map((row) => wrapped("    ", row.join(" "))),
      ];
    })
    .join("");
}

/** What is wrong, and is no problem of a run yet. */
function warningsOf(object: LockedCronJob, statements: readonly Statement[]): string[] {
  return [...troublesOf(object), ...doubtsIn(object.spec)]
    .map(({ message }) => message)
    .filter((message) => !statements.some(({ details }) => details === message));
}

function planRows(facts: JobFacts): (readonly [label: string, text: string])[] {
  const { object } = facts;
  const rows = [
    ["Next run:", nextRunText(facts)],
    ["Skips:", skipsText(object)],
    ["Schedule:", scheduleWords(object)],
    ["Overlap:", overlapText(object)],
    ["Fleet:", membersText(object)],
  ] as const;
  return rows.flatMap(([label, text]) => (text ? [[label, text] as const] : []));
}

function scheduleWords(object: LockedCronJob): string {
  const { spec, status } = object;
  const parsed = parseWritten(object);
  if (!parsed.ok || (hasInheritedTimes(spec) && !status?.resolvedSchedules?.length))
    return scheduleText(object);
  const times = parsed.schedule.resolved.map(
    ({ schedule, timeZone }) => `${inWords(schedule, timeZone)} (${timeZone})`,
  );
  const after = spec.after?.length ? `, after ${upstreamNames(spec).join(" and ")}` : "";
  const except = spec.excludes?.length ? ", except on excluded days" : "";
  return (
    times.join("; ") + after + (spec.businessDays ? `. ${movesInWords(spec.businessDays)}` : except)
  );
}

function requestsText(facts: JobFacts): string {
  const { object } = facts;
  const open = shownRequests(facts).filter(isOpenRequest);
  const lines = open
    .slice(0, MOST_ROWS)
    .map(
      (one) =>
        wrapped(
          "  ",
          `${one.kind} of ${spansText(object, [{ first: one.from, last: one.to }])}: ${progressText(one)}`,
        ) + wrapped("    ", `To cancel it: ${cancelCommand(object, one.id)}`),
    );
  const more = open.length > MOST_ROWS ? `  and ${open.length - MOST_ROWS} more\n` : "";
  return open.length === 0 ? "" : `Open requests:\n${lines.join("")}${more}`;
}

function kindText(object: LockedCronJob, run: RunRecord): string {
  if (isExternal(run)) return ` (Job ${run.job})`;
  const kind = kindOfRun(run, object.metadata.name);
  if (kind === "retry") return ` (${furtherJobWord(object)})`;
  return kind === "trigger" ? " (trigger)" : "";
}

/** A confirmation has a line of its own, with the person. The line of the run in doubt would read as a second success. */
const shownRuns = (runs: readonly PastRun[]): PastRun[] =>
  runs.filter(
    (run, i) =>
      !mayHaveFinished(run) ||
      !runs
        .slice(i + 1)
        .some(({ tick, reason }) => tick === run.tick && reason === Reason.Confirmed),
  );

/** Without it, a probe would look like the repair of the failure below it. */
function changedText({ requested }: PastRun): string {
  const changes = changesText(requested);
  return changes && `Changed: ${changes}.`;
}

function runsText(facts: JobFacts): string {
  const { object } = facts;
  const runs = shownRuns(recentRuns(facts)).slice(-MOST_ROWS).toReversed();
  if (runs.length === 0) return "";
  const rows = runs.map(({ tick, outcome, reason, seconds, count, job = "", replica }) => [
    (count === undefined ? "" : `${count} up to `) +
      shownJobTime(object, tick) +
      kindText(object, { job, replica }),
    isLostInRestore(reason) ? "In doubt" : reason === Reason.Confirmed ? reason : outcome,
    seconds === undefined ? "-" : duration(seconds * 1000),
  ]);
  const leads = table(rows).split("\n");
  const width = Math.max(...leads.map(({ length }) => length));
  const lines = runs.map((run, i) =>
    wrapped(
      `  ${leads[i]?.padEnd(width)}   `,
      [changedText(run), endCause(object, run)].filter(Boolean).join(" "),
    ),
  );
  return `Last runs:\n${lines.join("")}`;
}
