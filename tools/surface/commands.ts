/** Commands, their flags, and the settings of the operator. */
import type { CommandSpec, Flag } from "../../src/cli/framework/command.ts";
import { COMMANDS } from "../../src/cli/dispatch/table.ts";
import { flagOf, variableOf, type Option } from "../../src/config/option-kinds.ts";
import { FIELDS, OPTIONS } from "../../src/config/options.ts";
import { nodeEntries } from "../../src/config/redis-schema.ts";
import { brief, entry, requires } from "./entry.ts";

const choices = (name: string, values: readonly string[] = []): string[] =>
  values.map((value) => `${name} can be ${value}`);

export async function commandEntries(): Promise<string[]> {
  const lines = COMMANDS.map(async ({ name, load }) => ofCommand(name, await load()));
  return (await Promise.all(lines)).flat();
}

function ofCommand(name: string, { operand, flags }: CommandSpec): string[] {
  const command = `lockedcron ${name}`;
  const own = flags === "settings" ? [] : flags;
  const needed = own.filter((flag) => flag.required).map((flag) => `--${flag.name}`);
  if (operand !== undefined && !operand.optional) needed.push("OPERAND");
  return [
    entry(command, requires(needed)),
    ...(flags === "settings" ? [`${command} takes the settings`] : []),
    ...(operand ? [`${command} OPERAND`] : []),
    ...(operand?.many ? [`${command} OPERAND can be repeated`] : []),
    ...choices(`${command} OPERAND`, operand?.oneOf),
    ...own.flatMap((flag) => ofFlag(`${command} --${flag.name}`, flag)),
  ];
}

function ofFlag(name: string, flag: Flag): string[] {
  const { value, range, fallback, short, oneOf } = flag;
  return [
    entry(name, value === undefined ? "switch" : oneOf ? "choice" : "value", range?.join(" to ")),
    ...(fallback === undefined ? [] : [entry(`${name} default`, fallback)]),
    ...(short === undefined ? [] : [`${name} is also -${short}`]),
    ...((flag.many ?? flag.operand) ? [`${name} can be repeated`] : []),
    ...choices(name, oneOf),
  ];
}

export function settingEntries(): string[] {
  return FIELDS.flatMap((field) => {
    const option: Option<unknown> = OPTIONS[field];
    const { fallback, placeholder } = option;
    const name = `setting ${variableOf(field)}`;
    // Only the refusal of a wrong value tells the bounds.
    const range = /\d+ to \d+/.exec(JSON.stringify(option.parse("?")))?.[0];
    return [
      entry(name, range, fallback !== undefined && `default ${brief(fallback)}`),
      ...(option.variableOnly ? [] : [`${name} is also ${flagOf(field)}`]),
      ...(option.repeatable ? [`${name} can be repeated`] : []),
      ...choices(name, placeholder.includes("|") ? placeholder.split("|") : []),
    ];
  });
}

/** The fields of a node in the file of --redis-config. */
export function redisFileEntries(): string[] {
  const { address, sentinel, tlsFiles } = nodeEntries((value) => ({ value }));
  return Object.entries({ address, sentinel, "address.tls": tlsFiles }).flatMap(([at, entries]) =>
    Object.keys(entries).map((name) => `--redis-config ${at}.${name}`),
  );
}
