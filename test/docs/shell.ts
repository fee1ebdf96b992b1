/** A shell as a reader of the pages has it: with kubectl, helm and lockedcron, in the folder of a clone. */
import { mkdir, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { ROOT } from "../../tools/ci/command.ts";
import type { Cluster } from "../../tools/cluster/cluster.ts";
import { run } from "../../tools/cluster/run.ts";
import { ensureTools } from "../../tools/cluster/tools.ts";
import { BUNDLE_VARIABLE } from "../../tools/lab/replica.ts";
import { PATIENCE_MS } from "../../tools/until.ts";

/** Runs commands, and returns what they print. @throws RunError */
export type Shell = (commands: string) => Promise<string>;

/** Commands that print the page of a `lockedcron ui` with the pid `$page`, once it has written its address to `file`. */
export const fetchingPage = (file: string): string =>
  `until url=$(grep -o 'http://[^/]*' ${file}); do kill -0 $page; sleep 1; done
  node -e 'fetch(process.argv[1]).then((page) => page.text()).then(console.log)' "$url/"`;

/** What commands in the pages read of the clone. They may write beside it. */
const CLONE = ["charts", "crds", "deploy", "examples", "node_modules", "src"];

export async function openShell(cluster: Cluster): Promise<Shell> {
  const dir = join(cluster.dir, "reader");
  await mkdir(dir, { recursive: true });
  for (const name of CLONE) await symlink(join(ROOT, name), join(dir, name));
  const node = join(ROOT, "node_modules/.bin/node");
  const bundled = process.env[BUNDLE_VARIABLE];
  const lockedcron =
    bundled === undefined ? join(ROOT, "src/cli/main.ts") : join(bundled, "../lockedcron.js");
  return shellIn(dir, cluster, { lockedcron: [node, lockedcron] });
}

/**
 * A shell in `dir` with kubectl and helm. Its programs are in `dir`/bin.
 * @param more the command line of each further program
 */
export async function shellIn(
  dir: string,
  cluster: Cluster,
  more: Readonly<Record<string, readonly string[]>>,
): Promise<Shell> {
  const bin = join(dir, "bin");
  await mkdir(bin, { recursive: true });
  const { helm } = await ensureTools(["helm"], (line) => console.error(`[helm] ${line}`));
  const programs = { kubectl: [cluster.kubectlPath], helm: [helm], ...more };
  for (const [name, words] of Object.entries(programs)) {
    const line = words.map((word) => `'${word}'`).join(" ");
    await writeFile(join(bin, name), `#!/bin/sh\nexec ${line} "$@"\n`, { mode: 0o755 });
  }
  const env = { KUBECONFIG: cluster.kubeconfigPath, PATH: `${bin}:${process.env.PATH ?? ""}` };
  return (commands) =>
    run("sh", ["-euc", commands], {
      cwd: dir,
      env,
      signal: AbortSignal.timeout(PATIENCE_MS),
    });
}
