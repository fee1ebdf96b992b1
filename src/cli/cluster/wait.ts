/** `--wait`: follows a requested run through all its tries, and ends with its result. */
import { setTimeout as sleep } from "node:timers/promises";
import { decisionsOf } from "../../api/decisions.ts";
import { NAME_LABEL } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { Job } from "../../api/types.ts";
import { commandFor } from "../../client/text/reader.ts";
import { readRuns } from "../../client/cluster/records.ts";
import { actionsText } from "../../client/advice/actions.ts";
import { actionsFor } from "../../client/advice/table.ts";
import { lastTryOf, type End, type LastTry, type Observed } from "../../client/view/awaited.ts";
import { isInFleet } from "../../client/advice/fleet.ts";
import { isRun } from "../../client/facts/runs.ts";
import { waitText, whyWaiting } from "../../client/view/waiting.ts";
import { disruptionText } from "../../domain/history/cause.ts";
import { whyDeletedAtEnd } from "../../domain/history/container-log.ts";
import { RETRY_LIMITS } from "../../domain/job/pods.ts";
import { mayHaveFinished } from "../../domain/history/doubt.ts";
import { runsOfLines } from "../../domain/formats/past-run.ts";
import { viewOf } from "../../domain/job/job.ts";
import { withReference } from "../../domain/takeover/reference.ts";
import { undefinedIfForbidden } from "../../kube/errors.ts";
import { historyIn } from "../../kube/history.ts";
import type { ExitCode, Flag, Io } from "../framework/command.ts";
import { jobs, lockedCronJobs, type Named } from "./cluster.ts";
import { newsOfPods } from "./pods.ts";

/** How often to look whether the run has ended, ms. */
const LOOK_MS = 1_000;
/** How long to wait for a run that only the status can show, ms. */
const STATUS_MS = 30_000;

export const WAIT: Flag = {
  name: "wait",
  help: "Wait until the run has ended, with all its automatic retries. The exit code is 1 unless it succeeded.",
};

export interface Awaited {
  /** The Job of the first try. */
  job: string;
  /** Called while that Job does not exist. @throws when this cluster never gets it */
  check?(seen: Observed): void;
  whyAbsent?(seen: Observed): Absence;
}

/** Why nothing is known of a run. */
export interface Absence {
  text: string;
  /** The status may still show it. */
  mayGoOn?: boolean;
  /** Another run has done its work. */
  isDone?: boolean;
}

/** @returns 0 when the run has succeeded */
export async function awaitResult(named: Named, awaited: Awaited, io: Io): Promise<ExitCode> {
  const news = newsOfPods(named.client);
  let last: LastTry = { job: awaited.job, number: 1, isOpen: true };
  let openAt = io.now();
  let told: string | undefined;
  for (;;) {
    const { seen, items } = await observe(named);
    const before = last;
    last = lastTryOf(seen, awaited.job, before, io.now());
    const { job, number, isOpen, end } = last;
    if (job !== before.job)
      await io.out(`Job ${before.job} has failed. Attempt ${number} is Job ${job}.\n`);
    if (end?.outcome === "Succeeded") {
      await io.out(`Job ${job} has succeeded.\n`);
      return 0;
    }
    const found = items.find(({ metadata }) => metadata.name === job);
    if (number === 1 && (found ?? end) === undefined) awaited.check?.(seen);
    if (isOpen) openAt = io.now();
    else {
      const absent = number === 1 && end === undefined ? awaited.whyAbsent?.(seen) : undefined;
      if ((absent ?? last).mayGoOn !== true || io.now() >= openAt + STATUS_MS) {
        io.error(`${end ? endText(seen, job, end) : (absent?.text ?? unknownText(seen, job))}\n`);
        return absent?.isDone === true ? 0 : 1;
      }
    }
    await io.out(await news(found));
    const why = found ? undefined : waitText(seen.object, whyWaiting(seen.object, job));
    if (why !== undefined && why !== told) io.error(`Waiting for Job ${job}: ${why}\n`);
    told = why;
    await sleep(LOOK_MS);
  }
}

/** The role of a CI system may lack the records, or the Jobs. */
async function observe({
  client,
  namespace,
  name,
}: Named): Promise<{ seen: Observed; items: Job[] }> {
  // ORDER: the Jobs first, so that the ledger has the claim or the end of each.
  const labelSelector = `${NAME_LABEL}=${name}`;
  const listed = await undefinedIfForbidden(client.list(jobs, { namespace, labelSelector }));
  const object = withReference(await client.get(lockedCronJobs, { namespace, name }));
  const { ledger, runs } = (await undefinedIfForbidden(readRuns(client, object, historyIn))) ?? {};
  const items = listed?.items.filter(isRun) ?? [];
  return { seen: { object, ledger, past: runsOfLines(runs), jobs: items.map(viewOf) }, items };
}

function endText({ object, ledger }: Observed, job: string, end: End): string {
  const { outcome, exitReason } = end;
  const reason = mayHaveFinished(end) ? Reason.MayHaveFinished : end.reason;
  const decisions = ledger?.decisions ?? decisionsOf(object.status);
  const { message } =
    decisions.findLast(
      (one) => one.job === job && [reason, Reason.UnknownWork].includes(one.reason),
    ) ?? {};
  const why = [reason, message].filter(Boolean).join(": ");
  if (outcome !== "Failed")
    return `Job ${job} ${outcome === "Stopped" ? "was stopped" : "did not start"}: ${why}`;
  // The first has no log, and the second needs a decision.
  if (reason === Reason.NeverStarted || reason === Reason.MayHaveFinished)
    return why + actionsText(object, actionsFor(object, { reason, job }));
  const isLost =
    whyDeletedAtEnd({
      job,
      outcome,
      reason,
      exitReason,
      spec: object.spec.jobTemplate?.spec,
      logs: [],
    }) !== undefined;
  const where = isLost ? "" : ` Log: ${commandFor(object.metadata, "logs", "--run", job)}`;
  const log = `Job ${job} has failed.${where}`;
  // Without the line of such a run, only the message says whether it may have finished.
  if (reason === Reason.UnknownWork) return `${log}\n${message}`;
  const cause = disruptionText(end) ?? (RETRY_LIMITS.includes(reason) ? "" : reason);
  return cause === "" || cause === Reason.JobFinished ? log : `${log}\nReason: ${cause}`;
}

function unknownText({ object, ledger }: Observed, job: string): string {
  const elsewhere = isInFleet(object) ? " It may be in another cluster of the fleet." : "";
  const rights = ledger ? "" : " Older results need permission to list ledgers and histories.";
  return `The result of Job ${job} is not known.${elsewhere}${rights} See ${commandFor(object.metadata, "history")}`;
}
