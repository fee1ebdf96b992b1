/** The launch protocol as a model over the real code: one replica, and everything that can go wrong around it. */
import { testExplorations } from "./explorations.ts";
import { ofOne } from "./scenarios.ts";

testExplorations(ofOne, [
  "nextTickAlone",
  "mutexAlone",
  "mutexNotWaitedForAlone",
  "nextTickAllowed",
  "overtakenAlone",
  "replacedAlone",
  "aheadAlone",
  "aheadDeletedAlone",
  "namesakeAlone",
  "foreignJobAlone",
  "mutexTwiceAlone",
  "givenUpAlone",
  "putBackAlone",
]);
