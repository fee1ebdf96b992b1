/** Argo CD for tests. Its one program is also its controller and its repo server. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { makeOnce } from "./binaries.ts";
import { installPrograms } from "./conda.ts";
import { atGoodPace, download, downloadFailure, isOffline } from "./download.ts";
import { findProgram } from "./packages.ts";
import { cacheDir } from "./paths.ts";
import { releaseOf } from "./releases.ts";
import { reasonOf } from "./run.ts";

const VERSION = "3.3.6";

/** From the cache, its release page, conda-forge, or else from the PATH. @returns undefined if none of them has it */
export async function findArgoCd(
  log: (line: string) => void = console.error,
): Promise<string | undefined> {
  const file = join(cacheDir(), "bin", `argocd-v${VERSION}-${process.arch}`, "argocd");
  const wanted = [{ spec: `argocd-cli==${VERSION}`, program: "argocd", file }];
  const release = releaseOf("argocd", `v${VERSION}`);
  await makeOnce("argocd", wanted, log, async () => {
    if (release !== undefined && !isOffline()) {
      await atGoodPace((pace) => download(release, file, pace)).catch((error: unknown) =>
        log(`download failed (${downloadFailure(error)}): argocd`),
      );
    }
    if (existsSync(file) || (await findProgram("micromamba")) === undefined) return;
    await installPrograms("argocd", wanted).catch((error: unknown) =>
      log(`conda-forge failed for argocd: ${reasonOf(error)}`),
    );
  });
  return existsSync(file) ? file : findProgram("argocd");
}
