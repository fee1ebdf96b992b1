/** The launch protocol as a model over the real code: the slots of a semaphore, and further tries of a run. */
import { testExplorations } from "./explorations.ts";
import { ofCoordination } from "./scenarios.ts";

testExplorations(ofCoordination, [
  "slots",
  "slotsAlone",
  "oneSlotAlone",
  "retry",
  "retryRestored",
  "retryNextTick",
  "retryLedgerDeleted",
  "retryDeclared",
]);
