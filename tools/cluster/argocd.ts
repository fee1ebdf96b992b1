/** Argo CD for tests. Its one program is also its controller and its repo server. */
import { binaryOf, condaBinary, isCached } from "./binaries.ts";
import { findProgram } from "./packages.ts";
import { downloadBinaries, installBinaries } from "./prebuilt.ts";

const VERSION = "3.3.6";

/** From the cache, its release page, conda-forge, or else from the PATH. @returns undefined if none of them has it */
export async function findArgoCd(
  log: (line: string) => void = console.error,
): Promise<string | undefined> {
  const published = binaryOf("argocd", `v${VERSION}`, process.arch);
  const packaged = condaBinary("argocd", "argocd", { name: "argocd-cli", version: VERSION });
  if (!isCached(packaged)) await downloadBinaries([published], log);
  if (!isCached(published)) await installBinaries([packaged], log);
  return [published, packaged].find(isCached)?.file ?? findProgram("argocd");
}
