/** The wiring of the steps and of the status: fleets and takeovers in their places. */
import { keepsResult } from "../../domain/takeover/jobs.ts";
import type { Context } from "../context/context.ts";
import { decideAgain } from "../context/step.ts";
import {
  checkTurn,
  confirmTurn,
  createStuckReports,
  fleetStep,
  inSight,
  takeFleetMutexes,
} from "../fleet/index.ts";
import type { FleetContext } from "../fleet/turn.ts";
import { addExternal, endExternal, stopExternal } from "../takeover/external-steps.ts";
import type { Takeovers } from "../takeover/index.ts";
import { follow, recordOfCronJob } from "../takeover/ledger-steps.ts";
import { isBriefTurn, standingOf } from "../../domain/fleet/standing.ts";
import type { StatusExtensions } from "../status/writer.ts";

export function withExtensions(
  core: Omit<Context, "extensions">,
  fleet?: FleetContext["fleet"],
  takeovers?: Pick<Takeovers, "beforePost" | "originalRanUntil" | "readJob">,
): Context {
  const inFleet = { ...core, fleet };
  const extensions: Context["extensions"] = {
    snapshotOf: (key, owner, ledger) => inSight(inFleet, key, owner, ledger),
    async carryOut(seen, input, step) {
      // Only the steps of takeovers name a Job or a time.
      if (!("job" in step || "tick" in step)) return fleetStep(inFleet, seen, input, step.do);
      if (input === undefined) return decideAgain("the ledger is gone");
      switch (step.do) {
        case "follow":
          return follow(core, input, step);
        case "recordOfCronJob":
          return recordOfCronJob(core, input, step);
        case "addExternal":
          return addExternal(core, input, step, await takeovers?.readJob(step.job));
        case "stopExternal":
          return stopExternal(core, input, step);
        case "endExternal":
          return endExternal(core, input, step);
      }
    },
    confirmOwnership: (input) => confirmTurn(inFleet, input),
    checkOwnership: (input) => checkTurn(inFleet, input),
    takeMutexes: (input, run) => takeFleetMutexes(inFleet, input, run),
    beforePost: takeovers?.beforePost ?? (() => Promise.resolve({})),
    ranUntil: takeovers?.originalRanUntil ?? (() => 0),
    keepsResult,
  };
  return { ...core, extensions };
}

export const statusExtensions = (
  options: Pick<FleetContext, "fleet" | "correctedClock">,
  takeovers: Takeovers,
): StatusExtensions => ({
  isLoading: takeovers.isLoading,
  factsOf: (key, facts) => ({
    sharing: standingOf(options.fleet?.sightOf(key), facts),
    twin: takeovers.twinOf(key),
  }),
  isNewsNear: isBriefTurn,
  reportHealth: createStuckReports(options),
});
