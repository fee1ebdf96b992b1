/** The wiring of the steps and of the status: fleets and takeovers in their places. */
import { keepsResult } from "../domain/takeover/jobs.ts";
import type { Context } from "./context.ts";
import { decideAgain } from "./step.ts";
import {
  checkTurn,
  confirmTurn,
  createStuckReports,
  fleetStep,
  inSight,
  takeFleetMutexes,
} from "./fleet/index.ts";
import type { FleetContext } from "./fleet/turn.ts";
import type { Takeovers } from "./takeover/index.ts";
import { follow, recordOfCronJob } from "./takeover/ledger-steps.ts";
import { isBriefTurn, standingOf } from "../domain/fleet/standing.ts";
import type { StatusExtensions } from "./status/writer.ts";

export function withExtensions(
  core: Omit<Context, "extensions">,
  fleet?: FleetContext["fleet"],
  takeovers?: Pick<Takeovers, "beforePost" | "originalRanUntil">,
): Context {
  const inFleet = { ...core, fleet };
  const extensions: Context["extensions"] = {
    snapshotOf: (key, owner, ledger) => inSight(inFleet, key, owner, ledger),
    async carryOut(seen, input, step) {
      if (step.do !== "follow" && step.do !== "recordOfCronJob") {
        return fleetStep(inFleet, seen, input, step.do);
      }
      if (input === undefined) return decideAgain("the ledger is gone");
      return step.do === "follow" ? follow(core, input, step) : recordOfCronJob(core, input, step);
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
