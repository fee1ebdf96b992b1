/** The rival for the mutex as the API server shows it, and what must never be between it and our runs. */
import { API_VERSION, LEDGER_KIND } from "../../../src/api/names.ts";
import type { StoredRecord } from "../../../src/api/types.ts";
import { holderOf } from "../../../src/domain/ledger/lock-terms.ts";
import { serializeLedger } from "../../../src/domain/formats/ledger-json.ts";
import { aLedger, aStartedRun } from "../../../tools/samples/objects.ts";
import { once } from "./memo.ts";
import type { Rival, Cluster } from "./types.ts";

export const RIVAL_KEY = "team/rival";

const lockValue = (run: number): string => `rival-${run}.owner-r#x`;

export function rivalHolder({ run }: Rival): string {
  return holderOf(RIVAL_KEY, lockValue(run));
}

/** Its ledger knows the run from before its first fence until it is over. */
export function rivalLedger({ rival }: Cluster): StoredRecord | undefined {
  if (rival === undefined || rival.ledgerLost) return undefined;
  return once(rival, "ledger", () => {
    const run = aStartedRun({
      runId: `rival-${rival.run}.owner-r`,
      lockValue: lockValue(rival.run),
    });
    const ledger = aLedger({ owner: "owner-r", runs: rival.phase === "over" ? [] : [run] });
    return {
      apiVersion: API_VERSION,
      kind: LEDGER_KIND,
      metadata: {
        name: "rival",
        namespace: "team",
        uid: "ledger-rival",
        resourceVersion: `${rival.run}${rival.phase.length}`,
        creationTimestamp: "",
      },
      spec: { contents: serializeLedger(ledger) },
    };
  });
}

export function podsNamed({ rival, pods, created }: Cluster, jobName: string): object[] {
  if (rival?.phase === "running" && jobName === `rival-${rival.run}`) return [rival];
  return pods.filter(({ jobUid }) => {
    const made = created[Number(jobUid.slice("job-".length)) - 1];
    return made !== undefined && jobName === made.job;
  });
}

export const TOGETHER = "two runs that share a mutex are active at once";

export const TOO_MANY = "more runs are active than the semaphore has slots";

/** Judged when a Job of ours is made. */
export function brokenByRival({ rival, pods, slots }: Cluster, token: number): string | undefined {
  if (slots !== undefined)
    return pods.length + Number(rival?.phase === "running") >= slots ? TOO_MANY : undefined;
  if (rival?.phase === "running") return TOGETHER;
  if (rival !== undefined && token <= rival.token) return "the token of a mutex did not grow";
  return undefined;
}

/** Judged when the rival's pods start. */
export function brokenByUs({ pods, created, slots }: Cluster, token: number): string | undefined {
  if (slots !== undefined) return pods.length >= slots ? TOO_MANY : undefined;
  if (pods.length > 0) return TOGETHER;
  return created.some((c) => c.token >= token) ? "the token of a mutex did not grow" : undefined;
}
