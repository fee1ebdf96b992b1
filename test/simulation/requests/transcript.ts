/** The commands of a page, on virtual time. */
import type { World } from "./world.ts";

export function argvOf(line: string): string[] {
  const argv = line
    .match(/"[^"]*"|\S+/g)!
    .slice(1)
    .map((word) => word.replaceAll('"', ""));
  // The pages show what a terminal gets.
  return argv[0] === "status" ? [...argv, "-o", "short"] : argv;
}

/** The ids of requests are random, and so are the names of their Jobs. */
export const withoutIds = (text = "") =>
  text.replaceAll(/[\da-f-]{36}|(?<=report|billing|backup|cleanup)-[bmr]\w{9}/g, "ID");

/** Runs each `$ lockedcron …` of a `console` block, and returns the block with what they print. */
export async function transcriptOf(w: World, block: string): Promise<string> {
  const printed = [];
  for (const [line] of block.matchAll(/(?<=^\$ ).*/gm)) {
    printed.push(`$ ${line}\n${await w.ask(argvOf(line).join(" "))}`);
  }
  return printed.join("\n");
}
