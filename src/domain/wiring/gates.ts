/** The wiring of the gates: gates/chain.ts, with those of takeovers in their places. */
import { gateChain, type GateChain } from "../gates/chain.ts";
import { cronJobHold, startedByCronJob } from "../takeover/gates.ts";

export const GATES: GateChain = gateChain({
  startedByOther: startedByCronJob,
  mayStartByOther: cronJobHold,
});
