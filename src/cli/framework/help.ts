/** The texts of --help. */
import { helpPage, VERSION_FLAG } from "../../config/command-line.ts";
import { GROUPS } from "../commands/index.ts";
import type { CommandSpec, Flag } from "./command.ts";

/** The flags of a command. Those of the operator are read from its own table, which takes a moment to load. */
export async function flagsOf({ flags }: CommandSpec): Promise<readonly Flag[]> {
  return flags === "settings" ? (await import("../../config/usage.ts")).settingFlags() : flags;
}

/** What follows the name of the command in a call. */
export function usageOf({ operand, flags }: CommandSpec): string {
  const names = operand && `${operand.value}${operand.many ? "..." : ""}`;
  const words = names === undefined ? [] : [operand?.optional ? `[${names}]` : names];
  const required = flags === "settings" ? [] : flags.filter((flag) => flag.required);
  words.push(...required.map((flag) => `--${flag.name} ${flag.value}`), "[flags]");
  return words.join(" ");
}

export async function helpOf(name: string, spec: CommandSpec): Promise<string> {
  const page = helpPage(`lockedcron ${name}`, usageOf(spec), spec.details, await flagsOf(spec));
  return `Example: ${spec.example}\n\n${page.helpInformation()}\nExit codes: 0 done, 1 failed, 2 wrong call.\n`;
}

export function overview(): string {
  const about = "lockedcron COMMAND --help shows an example and all flags.";
  const page = helpPage("lockedcron", "COMMAND [flags]", about, [VERSION_FLAG]).helpCommand(false);
  for (const [title, entries] of Object.entries(GROUPS)) {
    for (const { name, summary } of entries) {
      page.addCommand(page.createCommand(name).summary(summary).helpGroup(`${title}:`));
    }
  }
  return `Example: lockedcron next --schedule '0 9 * * 1-5'\n\n${page.helpInformation()}`;
}
