/** `lockedcron confirm`: writes an annotation, and the run counts as a success. */
import { confirmRequested } from "../../client/requests/confirm.ts";
import { NAMES, SELECTION } from "../cluster/selection.ts";
import { SEVERAL_DETAILS, YES_FOR_SEVERAL } from "../cluster/several.ts";
import type { CommandSpec } from "../framework/command.ts";
import { CLUSTER, RUN } from "../framework/flags.ts";
import { NOTE, wordCommand, wordProblems } from "./resolve.ts";
import { SPAN_FLAGS, TIME_DETAILS } from "./span-flags.ts";

export const confirm: CommandSpec = {
  example: "lockedcron confirm report --namespace team",
  details: `Says that the work of a scheduled time is done: by hand, or by a run that failed as MayHaveFinished. The time is no longer open, its alerts end, and the jobs that name this one in spec.after go on. If it was the last failure, a pause after failures ends, too. The history keeps your name and the note.

With --from and --to, it confirms the open times of that span, and what history --periods shows there as Unknown or Repeated, also before the job's first period. It leaves out what is active or has still to start. If that is an open time, or the whole span, it exits with 1.

If the work is not done, use retry. To give it up, use skip.

${SEVERAL_DETAILS}

${TIME_DETAILS}`,
  operand: NAMES,
  flags: [
    { ...RUN, fallback: "the newest run that may have finished" },
    ...SPAN_FLAGS,
    NOTE,
    YES_FOR_SEVERAL,
    ...SELECTION,
    ...CLUSTER,
  ],
  problems: wordProblems,
  run: wordCommand({ name: "confirm", changeFor: () => Promise.resolve(confirmRequested) }),
};
