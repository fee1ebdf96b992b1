/** Finds the commands in a message. */
import type { Command } from "./books.ts";

/** The decisions at the end of `status` are a log, whose advice was for its time. */
export const presentPart = ({ output }: Command): string => output.split("\nDecisions:")[0]!;

const ADVICE =
  /(?<=lockedcron )\w+ [\w-]+ -n \w+(?: --(?:run|from|to|id) [\w:+-]+(?:\.\d+Z)?| --[\w-]+)*/g;

/** The commands that the output recommends. The simulation has no logs, and the team repairs a time that may have run like one in doubt. */
export const adviceIn = (command: Command): string[] =>
  [...new Set(presentPart(command).match(ADVICE))].filter(
    (line) => !/^(logs|restored) /.test(line),
  );
