/** Reads what tells whether a trigger would repeat work. */
import type { HistoryObject, LockedCronJob } from "../../api/types.ts";
import type { HistoryContents } from "../../domain/formats/history.ts";
import type { KubeClient } from "../../kube/verbs.ts";
import type { Readable } from "../facts/records.ts";
import { workOfTrigger } from "../requests/trigger-question.ts";
import { readLedger, withPresentSchedule } from "./ask.ts";
import { readAllowed, withUnrecordedJobs } from "./records.ts";

/** Only a run that gets a date needs the history. The ledger has the waiting tries, and the ids that are used. */
export async function readForTrigger(
  client: KubeClient,
  stored: LockedCronJob,
  now: number,
  historyIn: (stored: HistoryObject | undefined) => Promise<HistoryContents>,
): Promise<Readable> {
  // A deploy creates a reference and triggers it at once, so the status may not name the CronJob yet.
  const { spec, status } = stored;
  const cronJob = status?.cronJob ?? (spec.cronJobRef && { name: spec.cronJobRef.name });
  const object = await withPresentSchedule(
    client,
    cronJob ? { ...stored, status: { ...status, cronJob } } : stored,
  );
  if (workOfTrigger({ object }, {}, now).is === "date")
    return withUnrecordedJobs(client, await readAllowed(client, object, historyIn));
  return { object, ledger: await readLedger(client, object) };
}
