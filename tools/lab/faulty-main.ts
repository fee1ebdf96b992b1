/** The operator's process with faults from the environment; everything else is as in src/main.ts. */
import { exitWith } from "../../src/base/exit.ts";
import { REQUEST_BOUND_MS } from "../../src/domain/replicas/request-bound.ts";
import { runProcess } from "../../src/process.ts";
import { FAULTS_VARIABLE, faultSeams, followClock, leapAtSignal, type Faults } from "./faults.ts";

const faults = JSON.parse(process.env[FAULTS_VARIABLE] ?? "{}") as Faults;
if (faults.clock !== undefined) followClock(faults.clock);
leapAtSignal(REQUEST_BOUND_MS + 1);
exitWith(() => runProcess(process.argv.slice(2), process.env, faultSeams(faults)));
