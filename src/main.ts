#!/usr/bin/env node
import { enableCompileCache } from "node:module";
import { exitWith } from "./base/exit.ts";

// ORDER: before anything else is loaded. A restarted replica then needs half the CPU time to start. If the folder for
// temporary files is read-only, this has no effect.
enableCompileCache();
exitWith(async () => (await import("./process.ts")).runProcess(process.argv.slice(2), process.env));
