/** `lockedcron lint`: what the API server and the operator would say of manifests, without either. */
import type { CommandSpec } from "../../framework/command.ts";
import { FILENAME } from "../../framework/flags.ts";

export const lint: CommandSpec = {
  example: "lockedcron lint report.yaml",
  details: `Finds what the API server would refuse in LockedCronJobs and in their Jobs, fields that defeat each other, and schedules that may surprise you. It also finds what is wrong in calendars, and skips other kinds of objects. Each finding is one line: FILE:LINE: error, warning or hint: FIELD: MESSAGE. The exit code is 1 if there is an error.

A folder stands for the YAML and JSON files in it and below it, and - for standard input. Jobs use the calendars of all files, and a takeover uses its CronJob for the hint on retries. Like convert, it reads UTF-8 and UTF-16, up to 64 MB per file and 16 MB per YAML document.

Notes on standard error say each schedule in words and each deadline as a time of day, and list the days that each calendar excludes.

Quotas, admission plugins and images are known only to a cluster. To check them too, use kubectl apply --dry-run=server.`,
  operand: { value: "FILE", many: true, suggest: "file" },
  flags: [FILENAME, { name: "strict", help: "Treat warnings as errors." }],
  run: async (call, io) => (await import("./print.ts")).lintFiles(call, io),
};
