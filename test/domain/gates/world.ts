/** One LockedCronJob, as `decide` and the status see it. By default it is one second after noon, and the run of noon is due. */
import { BACKFILL_ANNOTATION } from "../../../src/api/names.ts";
import type { LockedCronJobSpec } from "../../../src/api/types.ts";
import type { Snapshot } from "../../../src/domain/wiring/decide.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import type { Run } from "../../../src/domain/formats/run.ts";
import { parseSpec, specText } from "../../../src/domain/schedule/index.ts";
import { buildStatus, type ExtendedFacts } from "../../../src/domain/wiring/status.ts";
import {
  aJobView,
  aLedger,
  aLockedCronJob,
  aStartedRun,
  at,
  HOUR,
  NOON,
} from "../../../tools/samples/objects.ts";
import { aSnapshot, present } from "../../builders/snapshot.ts";
import { decideAccepted } from "../../builders/queue.ts";

export interface World
  extends Partial<Omit<ExtendedFacts, "ledger">>, Partial<Pick<Snapshot, "askedForMs">> {
  spec?: Partial<LockedCronJobSpec>;
  annotations?: Record<string, string>;
  ledger?: Partial<Ledger>;
}

export function factsOf({ spec, annotations = {}, ledger, ...rest }: World = {}): ExtendedFacts & {
  ledger: Ledger;
} {
  const conditions = [
    {
      type: "Suspended",
      status: "False" as const,
      reason: "",
      message: "",
      lastTransitionTime: at(0),
    },
  ];
  const owner = rest.owner ?? { ...aLockedCronJob(spec, { annotations }), status: { conditions } };
  return {
    owner,
    schedule: parseSpec(owner.spec, "team/report"),
    ledger: aLedger({ schedule: specText(owner.spec), ...ledger }),
    jobs: [],
    lock: { quorum: true, message: "" },
    now: NOON + 1_000,
    ...rest,
  };
}

export function stepIn(world: World) {
  const { ledger, sharing: _, ...facts } = factsOf(world);
  return decideAccepted(aSnapshot({ ...facts, ledger: present(ledger), fate: "past" }));
}

export const statusIn = (world: World) => buildStatus(factsOf(world));

/** The run of eleven o'clock is active. */
export function behind(
  fields: Partial<Run> = {},
): Pick<ExtendedFacts, "jobs"> & { ledger: Partial<Ledger> } {
  const run = aStartedRun({ tick: NOON - HOUR, ...fields });
  const job = aJobView({ name: run.jobName, runId: run.runId, hasLaunchFinalizer: false });
  return { ledger: { runs: [run], token: run.token }, jobs: [job] };
}

export const backfill = (from: number, to: number, id = "b1") => ({
  [BACKFILL_ANNOTATION]: JSON.stringify({ id, from: at(from), to: at(to) }),
});
