/** How flags are shown in --help. Only a call for help loads this. */
import { Command, Option } from "commander";
import type { Flag } from "./command-line.ts";

/** A command whose `helpInformation()` is the text of --help. Its width does not depend on the terminal. */
export function helpPage(
  name: string,
  usage: string,
  description: string,
  flags: readonly Flag[],
): Command {
  const page = new Command(name)
    .usage(usage)
    .description(description)
    .configureHelp({ helpWidth: 80 })
    .optionsGroup("Flags:");
  for (const flag of flags) page.addOption(new Option(headOf(flag), meaningOf(flag)));
  return page.helpOption("-h, --help", "Show this text.");
}

/** `-n, --namespace NAME` */
export function headOf({ name, short, value }: Flag): string {
  const letter = short === undefined ? "" : `-${short}, `;
  return `${letter}--${name}${value === undefined ? "" : ` ${value}`}`;
}

/** What a flag does, with its choices and its default. */
export function meaningOf({ help, fallback, oneOf, value }: Flag): string {
  const choices =
    oneOf === undefined || value === oneOf.join("|") ? "" : ` One of ${oneOf.join(", ")}.`;
  return `${help}${choices}${fallback === undefined ? "" : ` Default: ${fallback}.`}`;
}
