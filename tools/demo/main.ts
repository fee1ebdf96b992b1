/** `make demo`. See --help. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { printError } from "../cluster/errors.ts";
import { runInBackground, stayInBackground } from "./background.ts";
import { takeDown } from "./kept.ts";
import { parseFlags, type Command } from "./flags.ts";
import { runFleetDemo } from "./fleet/run.ts";
import { runDemo } from "./run.ts";
import { Interrupted, onInterrupt } from "./interrupt.ts";
import type { Terminal } from "./screen.ts";

// One that is called dumb knows no escape sequences.
const isTTY = process.stdout.isTTY && process.env["TERM"] !== "dumb";

const terminal: Terminal = {
  write: (text) => void process.stdout.write(text),
  isTTY,
  size: () => ({ columns: process.stdout.columns ?? 80, rows: process.stdout.rows ?? 24 }),
};

/** In a process of its own, because only its downloads may go through a proxy. @returns the exit code */
function setUp(): number {
  const words = [join(import.meta.dirname, "../setup.ts"), "demo"];
  const env = { ...process.env, NODE_USE_ENV_PROXY: "1" };
  return spawnSync(process.execPath, words, { env, stdio: "inherit" }).status ?? 1;
}

async function carryOut(command: Command, argv: readonly string[]): Promise<number> {
  switch (command.kind) {
    case "help":
      console.log(command.text);
      return 0;
    case "down":
      return takeDown();
    case "background":
      return stayInBackground(command.options);
    case "run": {
      const { options } = command;
      const code = setUp();
      if (code !== 0) return code;
      if (options.keep) return runInBackground(argv, terminal);
      const { signal } = onInterrupt();
      const ended = options.fleet
        ? await runFleetDemo({ ...options, terminal, signal }, options)
        : await runDemo({ options, terminal, signal });
      return ended.code;
    }
  }
}

async function main(argv: readonly string[]): Promise<number> {
  try {
    return await carryOut(parseFlags(argv, { tty: isTTY }), argv);
  } catch (error) {
    if (error instanceof Interrupted) {
      console.error(error.message);
      return error.code;
    }
    return printError(error, { help: "make demo DEMO_FLAGS=--help lists the flags" });
  }
}

process.exit(await main(process.argv.slice(2)));
