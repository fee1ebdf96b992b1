/** For `node --import`: each sleep of a minute or more is over as soon as the file exists that TEST_LEAP names. */
import { existsSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";

const { setTimeout: sleep } = timers;

async function untilLeap(): Promise<void> {
  while (!existsSync(process.env["TEST_LEAP"] ?? "")) await sleep(50);
}

timers.setTimeout = ((ms = 0, ...rest) =>
  ms < 60_000 ? sleep(ms, ...rest) : untilLeap()) as typeof sleep;
syncBuiltinESMExports();
