/**
 * What the shell offers for the TAB key, computed from the flags of the commands. The scripts of `lockedcron completion` call this as
 * `lockedcron __complete WORD...`, where the last word is the one to complete.
 */
import type { Call, CommandSpec, Flag, Suggestion } from "../framework/command.ts";
import { readCall } from "../framework/call.ts";
import { commandIn, COMMANDS, commandsOf } from "./table.ts";
import { flagsOf } from "./help.ts";

/** Each offer with its explanation; or "files" for the shell to find them. */
type Offers = readonly (readonly [offer: string, explanation: string])[] | "files";

/** @returns a line "OFFER<tab>EXPLANATION" each, then ":0" for files or ":4": the protocol that kubectl's plugins use */
export async function complete(argv: readonly string[]): Promise<string> {
  const { words, inline } = joinEquals(argv);
  const current = words.at(-1) ?? "";
  const offers = await offersFor(words.slice(0, -1), current);
  if (offers === "files") return ":0\n";
  // What bash gets takes the place of the part behind "=".
  const skip = inline ? current.indexOf("=") + 1 : 0;
  const lines = offers
    .filter(([offer]) => offer.startsWith(current))
    .map(([offer, explanation]) => `${offer.slice(skip)}\t${explanation}\n`);
  return `${lines.join("")}:4\n`;
}

/** Bash passes `--flag=value` as three words. `inline` says that it did so with the last one. */
function joinEquals(argv: readonly string[]): { words: string[]; inline: boolean } {
  const words: string[] = [];
  let inline = false;
  for (const [i, word] of argv.entries()) {
    const joins = (word === "=" || argv[i - 1] === "=") && words.at(-1)?.startsWith("--") === true;
    if (joins) words.push(`${words.pop()}${word}`);
    else words.push(word);
    inline = joins;
  }
  return { words, inline };
}

async function offersFor(before: readonly string[], current: string): Promise<Offers> {
  const found = commandIn(before);
  if (found === undefined) return commandOffers(before);
  const spec = await found.entry.load();
  const flags = await flagsOf(spec);
  const { call } = readCall({ ...spec, flags }, found.rest);
  const [, inlineName] = /^--([^=]+)=/.exec(current) ?? [];
  const behind = flags.find((flag) => isWaiting(flag, before.at(-1) ?? "", inlineName));
  if (behind !== undefined) {
    const values = await valuesOf(behind, call);
    if (inlineName === undefined || values === "files") return values;
    return values.map(([value, explanation]) => [`--${inlineName}=${value}`, explanation]);
  }
  if (current.startsWith("-")) return flagOffers(flags, call);
  return operandOffers(spec, call);
}

/** The next word of the command's name. */
function commandOffers([first, ...others]: readonly string[]): Offers {
  if (others.length > 0) return [];
  if (first !== undefined) {
    return commandsOf(first).map(({ name, summary }) => [name.split(" ")[1] ?? "", summary]);
  }
  const words = COMMANDS.map(({ name, summary }) => {
    const [word = "", second] = name.split(" ");
    return [word, second === undefined ? summary : ""] as const;
  });
  return [...new Map([...words, ["--help", ""], ["--version", ""]])];
}

/** Whether the word to complete is the value of this flag. */
function isWaiting({ name, short, value }: Flag, last: string, inlineName?: string): boolean {
  if (value === undefined) return false;
  if (inlineName !== undefined) return inlineName === name;
  return last === `--${name}` || last === `-${short}`;
}

function flagOffers(flags: readonly Flag[], { values, switches }: Call): Offers {
  const rest = flags.filter(({ name }) => values[name] === undefined && !switches.has(name));
  return [...rest.map(({ name, help }) => [`--${name}`, help] as const), ["--help", ""]];
}

async function operandOffers({ operand }: CommandSpec, call: Call): Promise<Offers> {
  if (operand === undefined || (operand.many !== true && call.operands.length > 0)) return [];
  const offers = await valuesOf(operand, call);
  return offers === "files" ? offers : offers.filter(([name]) => !call.operands.includes(name));
}

async function valuesOf(
  { oneOf, suggest }: { oneOf?: readonly string[]; suggest?: Suggestion },
  call: Call,
): Promise<Offers> {
  if (suggest === "file") return "files";
  if (suggest === undefined) return (oneOf ?? []).map((value) => [value, ""]);
  if (suggest === "timezone") {
    const { tzdbNames } = await import("../../domain/schedule/tz-table.ts");
    return tzdbNames().map((name) => [name, ""]);
  }
  const { namesOf } = await import("./names.ts");
  return (await namesOf(suggest, call.values)).map((name) => [name, ""]);
}
