import { spawnSync } from "node:child_process";

/** Writes what the process has used to its file descriptor 3. */
const REPORT =
  'data:text/javascript,import{writeSync}from"node:fs";process.on("exit",()=>writeSync(3,JSON.stringify(process.resourceUsage())))';

/** What a new process of Node uses until its end. @throws Error if it fails */
export function usageOf(argv: readonly string[]): NodeJS.ResourceUsage {
  const { status, output } = spawnSync(process.execPath, ["--import", REPORT, ...argv], {
    stdio: ["ignore", "ignore", "pipe", "pipe"],
  });
  if (status !== 0) throw new Error(`${argv.join(" ")} failed: ${String(output[2])}`);
  return JSON.parse(String(output[3])) as NodeJS.ResourceUsage;
}
