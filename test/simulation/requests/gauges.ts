/** The gauges of a job, from what its status and its ledger say. */
import { parseWritten } from "../../../src/client/facts/schedule.ts";
import { JOB_GAUGES, type JobFacts } from "../../../src/domain/status/job-gauges.ts";
import { seenIn } from "../forecast/world.ts";
import type { World } from "./world.ts";

export function factsOf(w: World, name: string): JobFacts {
  const { object: owner, ledger } = seenIn(w, name);
  return { owner, ledger, jobs: [], schedule: parseWritten(owner), now: w.stage.time.now };
}

export const gaugeOf = (w: World, name: string, gauge: string): number | undefined =>
  JOB_GAUGES.find((one) => one.name === gauge)!.of(factsOf(w, name));
