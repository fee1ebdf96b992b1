/** The files that the operands of a command stand for. */
import { readdir, realpath, stat } from "node:fs/promises";
import { join } from "node:path";
import { messageOf } from "../../base/text.ts";
import type { Io } from "../framework/command.ts";
import { readInput, unreadableInput, type Input } from "./input.ts";

/** The endings that kubectl reads in a folder. */
const MANIFEST = /\.(?:ya?ml|json)$/;
const NOT_SEARCHED = /^\.|^node_modules$/;
const CHART = "is a Helm chart. Render it with `helm template`, and give the result to -f -";

const isFolder = async (name: string): Promise<boolean> =>
  name !== "-" && (await stat(name).catch(() => undefined))?.isDirectory() === true;

/** A folder stands for the manifests in it and below it, in the order of their names. Each file is read once. */
export async function readInputs(
  stdin: Io["stdin"],
  operands: readonly string[],
): Promise<Input[]> {
  const inputs = new Map<string, Input>();
  for (const operand of operands) {
    try {
      const names = (await isFolder(operand)) ? await filesIn(operand, new Set()) : [operand];
      if (names.length === 0) throw new Error("has no file that ends with .yaml, .yml or .json");
      for (const name of names) {
        const path = name === "-" ? name : await realpath(name).catch(() => name);
        if (inputs.has(path)) continue;
        const isChart = await isFolder(name);
        inputs.set(path, isChart ? unreadableInput(name, CHART) : await readInput(stdin, name));
      }
    } catch (error) {
      inputs.set(operand, unreadableInput(operand, messageOf(error)));
    }
  }
  return [...inputs.values()];
}

/**
 * Of a Helm chart, only the folder is listed.
 * @param visited real paths, because a symbolic link may lead back to a folder above it
 */
async function filesIn(folder: string, visited: Set<string>): Promise<string[]> {
  const path = await realpath(folder);
  if (visited.has(path)) return [];
  visited.add(path);
  const entries = await readdir(folder);
  // Each template of a chart would be an error of its own.
  if (entries.includes("Chart.yaml")) return [folder];
  const files: string[][] = [];
  for (const entry of entries.toSorted()) {
    if (NOT_SEARCHED.test(entry)) continue;
    const name = join(folder, entry);
    if (await isFolder(name)) files.push(await filesIn(name, visited));
    else if (MANIFEST.test(entry)) files.push([name]);
  }
  return files.flat();
}
