#!/usr/bin/env node
import { exitWith } from "../base/exit.ts";
import { runCli } from "./dispatch/run.ts";
import type { Io } from "./framework/command.ts";

process.stdout.on("error", (error: NodeJS.ErrnoException) => {
  // `lockedcron next … | head -1`: the reader has closed the pipe. Any other error, such as a full disk, counts.
  if (error.code === "EPIPE") return;
  process.stderr.write(`lockedcron: standard output: ${error.message}\n`);
  // Each later write would fail, too.
  process.exit(1);
});

/** The end of the input is an empty answer. */
async function ask(question: string): Promise<string> {
  const { createInterface } = await import("node:readline");
  // The person may not see what goes to a pipe or a file.
  if (process.stderr.isTTY) process.stderr.write(question);
  else await (await import("node:fs/promises")).appendFile("/dev/tty", question);
  const lines = createInterface({ input: process.stdin });
  const { value = "" } = (await lines[Symbol.asyncIterator]().next()) as { value?: string };
  lines.close();
  return value;
}

const io: Io = {
  stdin: process.stdin,
  out: (text) =>
    new Promise((resolve) => {
      process.stdout.write(text, (error) => resolve(!error));
    }),
  isTerminal: process.stdout.isTTY,
  ask: process.stdin.isTTY ? ask : undefined,
  error: (text) => void process.stderr.write(text),
  progress: process.stderr.isTTY
    ? (text) => void process.stderr.write(`\r\u001B[K${text}`)
    : undefined,
  now: Date.now,
  env: process.env,
};

exitWith(async () => {
  const exitCode = await runCli(process.argv.slice(2), io);
  // The TAB key does not wait for the connections that a silent cluster leaves open.
  if (process.argv[2] === "__complete") process.exit(exitCode);
  return exitCode;
});
