/** The hourly job `load`, for a job that comes after it. */
import { resultsOf } from "../../src/domain/after/results.ts";
import { upstreamFor, type Upstreams } from "../../src/domain/after/upstream.ts";
import type { PastRun } from "../../src/domain/formats/past-run.ts";
import { parseSpec } from "../../src/domain/schedule/index.ts";
import { aLedger, aLockedCronJob, at, HOUR, NOON } from "../../tools/samples/objects.ts";

export const AFTER_LOAD = { after: [{ name: "load" }] };

/** @param runs those that are over, oldest first: a success at this time, or what else happened */
export function loadWith(...runs: (number | (Partial<PastRun> & { tick: number }))[]): Upstreams {
  const anchor = NOON - 6 * HOUR;
  const load = aLockedCronJob({}, { name: "load", creationTimestamp: at(anchor) });
  const past = runs.map((run): PastRun => ({
    seconds: 0,
    outcome: "Succeeded",
    reason: "",
    replica: "me",
    ...(typeof run === "number" ? { tick: run } : run),
  }));
  const parsed = parseSpec(load.spec, "team/load");
  const ledger = aLedger({ anchor, lastTick: past.at(-1)?.tick ?? 0 });
  const results = resultsOf(load, ledger, parsed.ok ? parsed.schedule : undefined, past);
  const follower = aLockedCronJob(AFTER_LOAD);
  const specOf = (name: string) => (name === "load" ? load : follower).spec;
  return { ok: true, jobs: [upstreamFor(follower, { name: "load" }, specOf, () => results)] };
}
