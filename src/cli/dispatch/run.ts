import { escapeOf } from "../../base/text.ts";
import { closest } from "../../config/closest.ts";
import { parseFlags } from "../../config/command-line.ts";
import {
  explain,
  quote,
  type Call,
  type CommandSpec,
  type ExitCode,
  type Io,
} from "../framework/command.ts";
import { CREDENTIALS } from "../framework/flags.ts";
import { readCall } from "../framework/call.ts";
import { commandIn, COMMANDS, commandsOf } from "./table.ts";

/**
 * Everything that can move the cursor, clear the screen or turn the direction of text around. Commands print what others have written
 * into the cluster.
 */
const CONTROL = /(?!\r?\n|\t)[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;

/** What commands print, with control characters as JSON writes them. */
const printable = (text: string): string => text.replace(CONTROL, escapeOf);

/** A file or a pipe gets each character as it is: an escape would change a value. A terminal is still protected. */
function forFiles(given: Io, safe: Io): Io {
  const out = (text: string): Promise<boolean> => {
    if (given.isTerminal !== true) return given.out(text);
    if (printable(text) !== text) {
      safe.error(
        "This terminal shows control characters as \\u and a number. Do not copy from it. Write to a file: > FILE\n",
      );
    }
    return safe.out(text);
  };
  return { ...safe, out };
}

/** Suggested commands get the cluster of this call. */
async function inCluster({ flags }: CommandSpec, call: Call, work: () => Promise<ExitCode>) {
  const { values } = flags === "settings" ? parseFlags(OF_CLUSTER, call.argv).parsed : call;
  const { context, kubeconfig, "operator-namespace": operatorNamespace } = values;
  if ((context ?? kubeconfig ?? operatorNamespace) === undefined) return work();
  const { withReader } = await import("../framework/reader.ts");
  return withReader({ context, kubeconfig, operatorNamespace }, work);
}

const OF_CLUSTER = { flags: CREDENTIALS, hasOperands: true, dashedValue: /^-\d/ };
const LEADING_FLAG = /^(?:-n|--namespace|--context|--kubeconfig)(?=$|=)|^-n/;

/** As with kubectl, the flags for the cluster may stand before the command. */
function commandFirst(words: readonly string[]): readonly string[] {
  let count = 0;
  for (let flag; (flag = LEADING_FLAG.exec(words[count] ?? "")) !== null;) {
    count += flag[0] === words[count] ? 2 : 1;
  }
  const found = count === 0 ? undefined : commandIn(words.slice(count));
  if (found === undefined) return words;
  const name = words.slice(count, words.length - found.rest.length);
  return [...name, ...words.slice(0, count), ...found.rest];
}

/** Most calls need no help, and start sooner without the package that lays it out. */
const loadHelp = () => import("./help.ts");

/** Runs the command that the first word names. Never throws for what a user can write. */
export async function runCli(words: readonly string[], given: Io): Promise<ExitCode> {
  const argv = commandFirst(words);
  const io: Io = {
    ...given,
    out: (text) => given.out(printable(text)),
    error: (text) => given.error(printable(text)),
  };
  const [name, ...rest] = argv;
  if (name === "--help" || name === "-h" || name === "help") {
    if (rest.length === 0) return print(io, (await loadHelp()).overview());
    const asked = commandIn(rest);
    if (asked !== undefined)
      return print(io, await (await loadHelp()).helpOf(asked.entry.name, await asked.entry.load()));
    io.error(unknownCommand(rest));
    return 2;
  }
  if (name === "--version") {
    const { versionText } = await import("../../version.ts");
    return print(io, versionText(rest, io.isTerminal));
  }
  if (name === "__complete") {
    const { complete } = await import("./complete.ts");
    return print(io, await complete(rest));
  }
  const found = commandIn(argv);
  if (found === undefined) {
    io.error(name === undefined ? (await loadHelp()).overview() : unknownCommand(argv));
    return 2;
  }
  const { entry } = found;
  const command = await entry.load();
  const { call, help, problems } = readCall(command, found.rest);
  if (help) return print(io, await (await loadHelp()).helpOf(entry.name, command));
  problems.push(...(command.problems?.(call, io.now()) ?? []).filter((one) => one !== false));
  if (problems.length === 0) {
    const own = command.printsFiles ? forFiles(given, io) : io;
    return inCluster(command, call, async () => {
      try {
        return await command.run(call, own);
      } catch (error) {
        own.error(`lockedcron ${entry.name}: ${explain(error)}\n`);
        return 1;
      }
    });
  }
  const lines = problems.map((problem) => `  ${problem.replace(/[^.?]$/, "$&.")}\n`).join("");
  io.error(
    `lockedcron ${entry.name}: the call is wrong.\n${lines}Example: ${command.example}\n` +
      `See lockedcron ${entry.name} --help.\n`,
  );
  return 2;
}

/** Our commands for kubectl's verbs. */
const FOR_KUBECTL: ReadonlyMap<string, string> = new Map([
  ["get", "list"],
  ["describe", "status"],
]);

function unknownCommand([first = ""]: readonly string[]): string {
  const more = commandsOf(first).map(({ name, summary }) => `  ${name}  ${summary}\n`);
  if (more.length > 0) return `These commands begin with ${first}:\n${more.join("")}`;
  const near =
    FOR_KUBECTL.get(first) ??
    closest(
      first,
      COMMANDS.map(({ name }) => name),
    );
  const hint = near === undefined ? "" : ` Did you mean ${near}?`;
  return `${quote(first)} is not a command of lockedcron.${hint}\nlockedcron --help shows all commands.\n`;
}

async function print(io: Io, text: string): Promise<ExitCode> {
  await io.out(text);
  return 0;
}
