/** What can go wrong with a CronJob as it is today. */
import { effectText, parseSpec } from "../../../domain/schedule/index.ts";
import { ago, parseTime, rfc3339 } from "../../../base/text.ts";
import type { Pair } from "./state.ts";
import { objectKey } from "../../../kube/resources.ts";

/** One scheduled time without a success may be a run that is still active. */
const TIMES_WITHOUT_SUCCESS = 2;

/** None after a move: then the status of the CronJob no longer tells how the runs end. */
export function risksOf({ cronJob, locked }: Pair, now: number): string[] {
  if (cronJob === undefined || locked !== undefined) return [];
  const { metadata, spec, status = {} } = cronJob;
  if (spec.suspend === true) return [];
  const risks: string[] = [];
  if ((spec.concurrencyPolicy ?? "Allow") === "Allow") {
    const active = status.active?.length ?? 0;
    risks.push(active > 1 ? `${active} runs overlap` : "runs may overlap");
  }

  const parsed = parseSpec({ ...spec, dstPolicy: "Kubernetes" }, objectKey(cronJob));
  if (!parsed.ok) return risks;
  const [change] = parsed.schedule.clockChanges(now);
  if (change !== undefined) {
    risks.push(`clock change ${rfc3339(change.at).slice(0, 10)}: ${effectText(change)}`);
  }
  const { lastSuccessfulTime } = status;
  const since = parseTime(lastSuccessfulTime ?? metadata.creationTimestamp);
  if (parsed.schedule.countFires(since, now, TIMES_WITHOUT_SUCCESS) >= TIMES_WITHOUT_SUCCESS) {
    risks.push(
      lastSuccessfulTime ? `no success for ${ago(lastSuccessfulTime, now)}` : "no success yet",
    );
  }
  return risks;
}
