import { expect, it } from "vitest";
import { UsageError } from "../../tools/cluster/errors.ts";
import { parseFlags } from "../../tools/demo/flags.ts";

const PERSON = { tty: true };

it.each([
  ["the machine decides the mode", [], PERSON, { mode: undefined, plain: false, keep: false }],
  ["no nodes when asked for", ["--control-plane"], PERSON, { mode: "control-plane" }],
  ["or simulated ones", ["--simulated"], PERSON, { mode: "simulated", short: false }],
  ["what is no terminal gets plain lines", [], { tty: false }, { plain: true }],
  ["a terminal when asked for", ["--plain", "--short"], PERSON, { plain: true, short: true }],
  ["three clusters instead of one", ["--fleet"], PERSON, { fleet: true, keep: false }],
])("%s", (_, argv, where, options) => {
  expect(parseFlags(argv, where)).toMatchObject({ kind: "run", options });
});

it("knows its other commands", () => {
  expect(parseFlags(["--down"], PERSON)).toEqual({ kind: "down" });
  expect(parseFlags(["--help"], PERSON)).toMatchObject({ kind: "help" });
  expect(parseFlags(["--background", "--keep"], PERSON)).toMatchObject({ kind: "background" });
});

it.each([
  [
    ["--shrt", "--plain=1", "now"],
    "now: unexpected; --shrt: no such flag; --plain=1: takes no value",
  ],
  [["--simulated", "--control-plane"], "--simulated or --control-plane, not both"],
  [["--fleet", "--keep"], "--fleet goes without --keep"],
  [["--down", "--short"], "--down goes alone"],
  [["-x"], "-x: no such flag"],
])("%s is refused, with every mistake in one message", (argv, message) => {
  expect(() => parseFlags(argv, PERSON)).toThrow(new UsageError(message));
});
