/** `lockedcron skip`: leaves out a coming run, or gives up past times. */
import { rfc3339 } from "../../base/text.ts";
import type { Word, WordChange } from "../../client/requests/close.ts";
import { comingTime, skipRequested, unskipRequested } from "../../client/requests/skip.ts";
import { pastAndComingTimes } from "../../client/periods/named-run.ts";
import type { Records } from "../../client/facts/records.ts";
import { NAMES, SELECTION } from "../cluster/selection.ts";
import { SEVERAL_DETAILS, YES_FOR_SEVERAL } from "../cluster/several.ts";
import { read } from "../cluster/request.ts";
import { readSurroundings } from "../cluster/surroundings.ts";
import type { Call, Cluster, CommandSpec } from "../framework/command.ts";
import { CLUSTER, RUN } from "../framework/flags.ts";
import { NOTE, wordCommand, wordProblems, type WordCommand } from "./resolve.ts";
import { SPAN_FLAGS, TIME_DETAILS } from "./span-flags.ts";

export const skip: CommandSpec = {
  example: "lockedcron skip report --namespace team --next --note stocktaking",
  details: `A run that has not started gets no Job. The next run gets its period, but not its date, so a program that reads only its date never does that work. Until its scheduled time, --undo takes the skip back.

You can also skip a run that failed, was stopped or was missed. It is then no longer open, and no other run gets its period.

In both cases, the jobs that inherit this job's schedule skip the run too. The history keeps your name and the note.

With --from and --to, it also skips the range before the job's first period, in this job only. The exit code is 1 if an open run remains, such as one that is active, or if the whole range is still to come.

${SEVERAL_DETAILS}

${TIME_DETAILS}`,
  operand: NAMES,
  flags: [
    RUN,
    {
      name: "next",
      help: "The next scheduled run. During a pause, the first run that would start after it.",
    },
    ...SPAN_FLAGS,
    NOTE,
    { name: "undo", help: "Take back the skip of a coming run." },
    YES_FOR_SEVERAL,
    ...SELECTION,
    ...CLUSTER,
  ],
  problems(call, now) {
    const {
      values: { run, from, to },
      switches,
    } = call;
    if ([run, from ?? to, switches.has("next")].filter(Boolean).length !== 1)
      return ["Choose the runs in one way: --run TIME, or --next, or --from TIME --to TIME."];
    return [
      ...wordProblems(call, now),
      switches.has("undo") &&
        from !== undefined &&
        "--undo takes back the skip of one coming run. Use --run or --next.",
    ];
  },
  run: wordCommand({ name: "skip", timesOf: pastAndComingTimes, changeFor }),
};

async function changeFor(cluster: Cluster, call: Call): ReturnType<WordCommand["changeFor"]> {
  const isUndo = call.switches.has("undo");
  const { named } =
    isUndo || call.switches.has("next")
      ? await readSurroundings(cluster.client, await read(cluster, call))
      : {};
  const changeOf = isUndo ? unskipRequested : skipRequested;
  let next: string | undefined;
  return (records: Records, word: Word, now: number): WordChange => {
    if (call.switches.has("next")) next ??= rfc3339(comingTime(records, now, named));
    return changeOf(records, { ...word, run: next ?? word.run }, now, named);
  };
}
