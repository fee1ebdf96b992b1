/** `make install`. Its settings come from install.mk. */
import { printError } from "../cluster/errors.ts";
import { install } from "./install.ts";
import { settingsOf } from "./settings.ts";

try {
  await install(settingsOf(process.env), { input: process.stdin, say: console.log });
} catch (error) {
  process.exitCode = printError(error, { prefix: "\nerror: " });
}
