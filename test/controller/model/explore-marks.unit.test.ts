/** The launch protocol as a model over the real code: high-water marks, and etcd going back to a backup. */
import { testExplorations } from "./explorations.ts";
import { ofMarks } from "./scenarios.ts";

testExplorations(ofMarks, [
  "restoredWithoutLedger",
  "restoredNextTick",
  "namesakeMarked",
  "declaredWithoutLedger",
]);
