/** `make install`. Its settings come from install.mk. */
import { ClusterError, UsageError } from "../cluster/errors.ts";
import { install } from "./install.ts";
import { settingsOf } from "./settings.ts";

try {
  await install(settingsOf(process.env), { input: process.stdin, say: console.log });
} catch (error) {
  if (!(error instanceof ClusterError || error instanceof UsageError)) throw error;
  console.error(`\nerror: ${error.message}`);
  process.exitCode = error instanceof UsageError ? 2 : 1;
}
