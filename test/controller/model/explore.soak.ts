/** The launch protocol within wider bounds: minutes for each scenario, and up to 4 GB. */
import { testExplorations } from "./explorations.ts";
import { wide, wideMarks } from "./scenarios.ts";

testExplorations(wide);
testExplorations(wideMarks);
