import { join } from "node:path";
import { ROOT } from "../ci/command.ts";

const WORDS = ["node_modules/.bin/node", "src/cli/main.ts"].map((file) => `"${join(ROOT, file)}"`);

/** A line for the shell, after which `lockedcron` is the command line of this clone. */
export const COMMAND_ALIAS = `alias lockedcron='${WORDS.join(" ")}'`;
