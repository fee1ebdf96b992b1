/** Argo CD for tests. Its one program is also its controller and its repo server. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { makeOnce } from "./binaries.ts";
import { installPrograms } from "./conda.ts";
import { findProgram } from "./packages.ts";
import { cacheDir } from "./paths.ts";

const VERSION = "3.3.6";

/** From the cache, from conda-forge, or else from the PATH. @returns undefined if none of them has it */
export async function findArgoCd(): Promise<string | undefined> {
  const file = join(cacheDir(), "bin", `argocd-v${VERSION}-conda-${process.arch}`, "argocd");
  if (existsSync(file)) return file;
  if ((await findProgram("micromamba")) === undefined) return findProgram("argocd");
  const wanted = [{ spec: `argocd-cli==${VERSION}`, program: "argocd", file }];
  await makeOnce(
    "argocd",
    wanted,
    () => undefined,
    () => installPrograms("argocd", wanted),
  );
  return file;
}
