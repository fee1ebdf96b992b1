/** The launch protocol as a model over the real code: every interleaving of two replicas, within the bounds of each scenario. */
import { testExplorations } from "./explorations.ts";
import { ofTwo } from "./scenarios.ts";

testExplorations(ofTwo, [
  "launch",
  "edited",
  "withoutLedger",
  "nextTick",
  "replaced",
  "ledgerDeleted",
  "mutex",
  "refused",
  "tooLate",
]);
