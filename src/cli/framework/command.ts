/** How a command is declared, what it is given, and what it gives back. */
import type { Flag as PlainFlag, ParsedFlags } from "../../config/command-line.ts";
import type { KubeClient } from "../../kube/verbs.ts";

export interface Cluster {
  client: KubeClient;
  /** Of --namespace, else of the kubeconfig's context. */
  namespace: string;
  /** The clock of the API server, ms. That of a laptop may be wrong. */
  now: () => number;
}

export interface Io {
  stdin: AsyncIterable<string | Uint8Array>;
  /** Resolves when the text is written; false when the reader has closed the pipe. */
  out(text: string): Promise<boolean>;
  /** Whether `out` writes to a terminal. */
  isTerminal?: boolean;
  /** Only where a person is at the terminal. Resolves with the line that they type. */
  ask?: ((question: string) => Promise<string>) | undefined;
  error(text: string): void;
  /** Only where a terminal shows the errors. Each text replaces the one before, and an empty one removes it. */
  progress?: ((text: string) => void) | undefined;
  /** Wall clock, ms. */
  now(): number;
  env: Readonly<Record<string, string | undefined>>;
  /** Gives the commands of `withCluster` another cluster than that of the kubeconfig, such as a simulated one. */
  connect?: ((values: Call["values"]) => Cluster & AsyncDisposable) | undefined;
}

/** 0 done, 1 failed, 2 wrong call. */
export type ExitCode = 0 | 1 | 2;

/** The words behind the command's name. */
export interface Call extends ParsedFlags {
  /** As they were written. A command that reads the operator's settings needs only these. */
  readonly argv: readonly string[];
}

/** What the shell offers for a value, beside fixed choices. */
export type Suggestion = "file" | "namespace" | "context" | "lockedcronjob" | "timezone";

export interface Operand {
  /** What stands for it in the help. */
  readonly value: string;
  readonly many?: true;
  /** The command checks whether it is needed. */
  readonly optional?: true;
  readonly oneOf?: readonly string[];
  readonly suggest?: Suggestion;
}

export interface Flag extends PlainFlag {
  readonly suggest?: Suggestion;
}

/** What is wrong with a call; false when the call does not have this mistake. */
export type Mistake = string | false;

/** A line of dispatch/table.ts: all that `lockedcron --help` knows of a command. */
export interface CommandEntry {
  readonly name: string;
  /** Ends the sentence "This command lets you ...". */
  readonly summary: string;
  readonly load: () => Promise<CommandSpec>;
}

/**
 * A command. Its --help, the checks of a call, shell completion and docs/reference/command-line.md come from this. The TAB key
 * loads its file, so the file imports slow packages only in `run`, as `withCluster` and `withSettings` do.
 */
export interface CommandSpec {
  /** A call that works, without placeholders. */
  readonly example: string;
  /** Paragraphs, with an empty line between them. */
  readonly details: string;
  readonly operand?: Operand;
  /** "settings": those of the operator, which the command reads itself. */
  readonly flags: readonly Flag[] | "settings";
  /** Its output is the user's own files, which must not be changed on their way into a file or a pipe. */
  readonly printsFiles?: true;
  /** What is wrong with the call beyond what `operand` and `flags` can tell. */
  readonly problems?: (call: Call, now: number) => Mistake[];
  readonly run: (call: Call, io: Io) => Promise<ExitCode>;
}

export { quote } from "../../base/text.ts";
export { applyCrds, explain, isMissingObject } from "../../client/text/explain.ts";
