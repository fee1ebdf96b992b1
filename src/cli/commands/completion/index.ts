/** `lockedcron completion` prints a script. What the script offers comes from dispatch/complete.ts. */
import { readFileSync } from "node:fs";
import type { CommandSpec } from "../../framework/command.ts";

export const completion: CommandSpec = {
  example: "source <(lockedcron completion bash)",
  details: `Prints a script for your shell. With it, the TAB key completes commands, flags, their values, and names from your cluster.

To keep it, add one line to the start file of your shell.

bash: source <(lockedcron completion bash)

zsh, after compinit: source <(lockedcron completion zsh)

fish: lockedcron completion fish | source`,
  operand: { value: "SHELL", oneOf: ["bash", "zsh", "fish"] },
  flags: [],
  async run({ operands: [shell] }, io) {
    await io.out(readFileSync(new URL(`./scripts/lockedcron.${shell}`, import.meta.url), "utf8"));
    return 0;
  },
};
