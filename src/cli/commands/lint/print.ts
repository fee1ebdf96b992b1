/** The output and the exit code of `lockedcron lint`. */
import { counted } from "../../../base/text.ts";
import type { Call, ExitCode, Io } from "../../framework/command.ts";
import { readInputs } from "../../manifests/folders.ts";
import { findingText } from "./finding.ts";
import { judgeFiles } from "./judge.ts";

export async function lintFiles({ operands, switches }: Call, io: Io): Promise<ExitCode> {
  const inputs = await readInputs(io.stdin, operands);
  const { findings, jobs, calendars, skipped } = await judgeFiles(inputs, io.now());
  const counts = { error: 0, warning: 0, hint: 0, note: 0 };
  for (const finding of findings) {
    counts[finding.severity] += 1;
    // Scripts take each line of the standard output for a fault.
    if (finding.severity === "note") io.error(findingText(finding));
    else await io.out(findingText(finding));
  }
  io.error(
    `${counted(jobs.length, "LockedCronJob")}${calendars.length > 0 ? `, ${counted(calendars.length, "calendar")}` : ""}` +
      `: ${counted(counts.error, "error")}, ${counted(counts.warning, "warning")}` +
      `${skipped > 0 ? `; skipped ${counted(skipped, "object")} of other kinds` : ""}\n`,
  );
  return counts.error > 0 || (switches.has("strict") && counts.warning > 0) ? 1 : 0;
}
