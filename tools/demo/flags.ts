import { parseArgs } from "node:util";
import { UsageError } from "../cluster/errors.ts";

export type DemoMode = "nodes" | "simulated" | "control-plane";

export interface DemoOptions {
  /** Undefined: the best that the machine allows. */
  readonly mode: DemoMode | undefined;
  /** A third of the length: what CI runs. */
  readonly short: boolean;
  /** One line per tick, nothing is ever redrawn. */
  readonly plain: boolean;
  /** Everything goes on after the summary. */
  readonly keep: boolean;
  /** Three clusters with one LockedCronJob. */
  readonly fleet: boolean;
}

export type Command =
  | { readonly kind: "run"; readonly options: DemoOptions }
  /** As `run`, in the process that stays after the one at the terminal has ended; not for people. */
  | { readonly kind: "background"; readonly options: DemoOptions }
  | { readonly kind: "down" }
  | { readonly kind: "help"; readonly text: string };

const FLAGS = {
  short: "about a minute and a half instead of four",
  plain: "one line per scheduled time, for logs; the default when the output is no terminal",
  keep: "leave everything running, and print how to use kubectl on it",
  down: "end what --keep left running",
  simulated: "kwok simulates the pods; it is built on first use",
  "control-plane": "no nodes: the demo simulates the pods; the default where real pods cannot run",
  fleet: "three clusters run one LockedCronJob together, and whole clusters break",
  help: "this text",
} as const;

const HELP = `usage: make demo DEMO_FLAGS="flags"     or: npm run demo -- flags

Starts a Kubernetes cluster, five Redis nodes and three replicas of the operator. With root and its privileges, the pods really run.
Then it kills, freezes and cuts off replicas, and Sentinel replaces a Redis master. It counts the Jobs of each scheduled time.
At the end etcd goes back to a snapshot: a CronJob runs twice, and a LockedCronJob once.

${Object.entries(FLAGS)
  .map(([flag, text]) => `  --${flag.padEnd(14)} ${text}`)
  .join("\n")}

Exit codes:
  0    each scheduled time has exactly one Job, or a recorded reason why it has none
  1    that is not so, no failover happened, or the demo could not start
  2    wrong flags
  130  interrupted`;

const spec = (flag: string) => [flag, { type: "boolean" as const }] as const;
const OPTIONS = Object.fromEntries([...Object.keys(FLAGS), "background"].map(spec));

/** @throws UsageError with every mistake */
export function parseFlags(argv: readonly string[], where: { tty: boolean }): Command {
  // Not strict: that would stop at the first mistake.
  const { values, positionals, tokens } = parseArgs({
    args: [...argv],
    options: OPTIONS,
    allowPositionals: true,
    strict: false,
    tokens: true,
  });
  const mistakes = [
    ...positionals.map((word) => `${word}: unexpected`),
    ...tokens.flatMap((token) => {
      if (token.kind !== "option") return [];
      if (!Object.hasOwn(OPTIONS, token.name)) return [`${token.rawName}: no such flag`];
      return token.value === undefined ? [] : [`${token.rawName}=${token.value}: takes no value`];
    }),
  ];
  const on = (flag: keyof typeof FLAGS | "background"): boolean => values[flag] === true;
  if (on("simulated") && on("control-plane"))
    mistakes.push("--simulated or --control-plane, not both");
  const unfit = (["keep", "simulated", "control-plane"] as const).filter(on);
  if (on("fleet") && unfit.length > 0) mistakes.push(`--fleet goes without --${unfit[0]}`);
  const alone = tokens.filter((token) => token.kind === "option").length === 1;
  if (on("down") && !alone) mistakes.push("--down goes alone");
  if (mistakes.length > 0) throw new UsageError(mistakes.join("; "));
  if (on("help")) return { kind: "help", text: HELP };
  if (on("down")) return { kind: "down" };
  const given = on("control-plane") ? "control-plane" : on("simulated") ? "simulated" : undefined;
  return {
    kind: on("background") ? "background" : "run",
    options: {
      mode: given,
      short: on("short"),
      plain: on("plain") || !where.tty,
      keep: on("keep"),
      fleet: on("fleet"),
    },
  };
}
