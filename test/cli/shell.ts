import { execFile } from "node:child_process";
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";

const MAIN = join(import.meta.dirname, "../../src/cli/main.ts");

/** What a real shell prints, in an empty home, with `lockedcron` on its PATH. */
export async function runShell(shell: string, ...argv: string[]): Promise<string> {
  await using home = await mkdtempDisposable(join(tmpdir(), "lockedcron-shell-"));
  const script = `#!/bin/sh\nexec "${process.execPath}" "${MAIN}" "$@"\n`;
  await writeFile(join(home.path, "lockedcron"), script, { mode: 0o755 });
  const env = {
    PATH: `${home.path}:${process.env.PATH}`,
    HOME: home.path,
    TERM: "xterm",
    NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"],
  };
  return (await promisify(execFile)(shell, argv, { env, cwd: home.path })).stdout;
}
