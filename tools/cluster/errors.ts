/**
 * An error whose message is meant for the person at the terminal: it names what was wrong, the value, and the way out.
 * Everything else that is thrown here is a defect and keeps its stack.
 */
export class ClusterError extends Error {
  override readonly name = "ClusterError";
}

/** A wrong flag or variable; the command line ends with exit code 2. */
export class UsageError extends Error {
  override readonly name = "UsageError";
}

/** The message of anything thrown. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** The errno name (`ENOENT`, ...) of a system error, else undefined. */
export function codeOf(error: unknown): string | undefined {
  if (typeof error !== "object" || error === null || !("code" in error)) return undefined;
  return typeof error.code === "string" ? error.code : undefined;
}

/**
 * Prints an error that is meant for people. Any other error is thrown again, and keeps its stack.
 * `help` is a line that follows a UsageError.
 * @returns the exit code
 */
export function printError(
  error: unknown,
  { prefix = "", help }: { prefix?: string; help?: string } = {},
): number {
  if (!(error instanceof ClusterError || error instanceof UsageError)) throw error;
  console.error(prefix + error.message);
  if (error instanceof ClusterError) return 1;
  if (help !== undefined) console.error(help);
  return 2;
}

export function exitWith(error: unknown): never {
  process.exit(printError(error));
}
