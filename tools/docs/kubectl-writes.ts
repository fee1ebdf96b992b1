/** The kubectl commands that change an existing object, wherever we suggest them: pages, examples, the chart, help texts and messages. */
import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { AS_PERSON } from "../../src/client/text/commands.ts";
import { ROOT } from "../ci/command.ts";

export interface SuggestedWrite {
  readonly file: string;
  /** The command, on one line. */
  readonly line: string;
}

const FILES = [
  "{README,SECURITY}.md",
  "docs/{,reference/}*.md",
  "{charts,deploy,examples}/**/*.{md,txt,tpl,yaml}",
  "src/**/*.{ts,tsx}",
];

const VERBS = "patch|annotate|label|edit|replace|scale|set \\w+|rollout (?:restart|undo|pause)";
/** A verb without an object only names the command. */
const WRITE = new RegExp(
  String.raw`\bkubectl(?: -\S+(?: [^-\s]\S*)?)*? (?:${VERBS}) [^\x60\n]+`,
  "g",
);

/** `kubectlIn(namespace, "label", …)` of client/text/reader.ts, as the words of its command. */
const spelledOut = (source: string): string =>
  source.replaceAll(
    /kubectlIn\(\s*[\w.]+,([^)]*)\)/g,
    (_, words: string) =>
      `kubectl ${words
        .replaceAll(/["`,\s]+/g, " ")
        .replace("AS_PERSON", AS_PERSON)
        .trim()}\n`,
  );

export const writesIn = (text: string): string[] =>
  spelledOut(text.replaceAll(/\s*\\\n\s*/g, " ")).match(WRITE) ?? [];

export const suggestedWrites = (): SuggestedWrite[] =>
  globSync(FILES, { cwd: ROOT })
    .toSorted()
    .flatMap((file) =>
      writesIn(readFileSync(path.join(ROOT, file), "utf8")).map((line) => ({ file, line })),
    );
