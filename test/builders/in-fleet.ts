/** A LockedCronJob as cluster us-1 of a fleet has it. The newest run started at noon in eu-1. */
import type { FleetStatus } from "../../src/api/status.ts";
import type {
  Condition,
  LockedCronJob,
  LockedCronJobSpec,
  LockedCronJobStatus,
} from "../../src/api/types.ts";
import { standingOf } from "../../src/domain/fleet/standing.ts";
import type { FleetState } from "../../src/domain/fleet/state.ts";
import type { Turn } from "../../src/domain/formats/turn.ts";
import { parseSpec } from "../../src/domain/schedule/index.ts";
import { AS, aSight, aState, EU, US } from "./fleet.ts";
import { aLedger, aLockedCronJob, at, HOUR, NOON } from "../../tools/samples/objects.ts";

export interface InFleet {
  spec?: Partial<LockedCronJobSpec>;
  annotations?: Record<string, string>;
  status?: LockedCronJobStatus;
  fleet?: Partial<FleetStatus>;
}

export const aCondition = (
  type: string,
  status: "True" | "False",
  reason: string,
  message = reason,
): Condition => ({
  type,
  status,
  reason,
  message,
  observedGeneration: 1,
  lastTransitionTime: at(NOON),
});

export const READY = aCondition("Ready", "True", "Scheduled", "runs start as scheduled");

export const inFleet = ({
  spec,
  annotations = {},
  status,
  fleet,
}: InFleet = {}): LockedCronJob => ({
  ...aLockedCronJob({ fleet: {}, ...spec }, { annotations }),
  status: {
    observedGeneration: 1,
    conditions: [READY],
    token: 7,
    lastScheduleTime: at(NOON),
    nextScheduleTime: at(NOON + HOUR),
    nextScheduleTimes: [at(NOON + HOUR)],
    lastCluster: "eu-1",
    fleet: { cluster: "us-1", active: ["as-1", "eu-1"], ...fleet },
    ...status,
  },
});

/** eu-1 has an active run. */
export const BUSY: InFleet = { fleet: { turn: "eu-1" } };

/** As the operator writes it for this register. The views depend on its words. */
function told(state: FleetState, turn: Turn = { n: 1, is: "over" }): InFleet {
  const owner = aLockedCronJob({ fleet: {} });
  const schedule = parseSpec(owner.spec, "team/report");
  const facts = { owner, schedule, ledger: aLedger({ lastTick: NOON, turn }), now: NOON };
  const { status, sync } = standingOf(aSight({ cluster: US }, state), facts)!;
  const inSync = aCondition("FleetInSync", sync.ok ? "True" : "False", sync.reason, sync.message);
  return { status: { fleet: status, conditions: [READY, inSync] } };
}

const other = { cluster: EU, schedule: "other" };
const outside = { ...other, outside: true } as const;

/** The schedule of this cluster does not count. */
export const BEHIND: InFleet = told(
  aState({ turn: 1 }, { calendar: { schedule: "other", anchor: 0 }, parts: [other] }),
  { n: 1, is: "over", behind: true },
);

/** The schedule of eu-1 does not count. */
export const AHEAD: InFleet = told(aState({ turn: 1 }, { parts: [other] }));

/** eu-1 has it without spec.fleet, and the fleet stands back. */
export const OUTSIDE: InFleet = told(
  aState({ turn: 2, holder: EU, outside: true }, { parts: [outside] }),
);

/** eu-1 has it without spec.fleet, and as-1 has an active run of the fleet. */
export const BESIDE: InFleet = told(aState({ turn: 2, holder: AS }, { parts: [outside] }));
