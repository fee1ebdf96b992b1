/** Puts programs into the cache without a build: from their makers' release pages, or from conda-forge. What fails stays missing. */
import { isCached, makeOnce, versionsOf, type Binary, type PackagedBinary } from "./binaries.ts";
import { installPackaged } from "./conda.ts";
import { atGoodPace, download, downloadFailure, isOffline } from "./download.ts";
import { usableInstallers } from "./probe.ts";
import { releaseOf } from "./releases.ts";
import { reasonOf } from "./run.ts";

type Log = (line: string) => void;

/** What this process has tried to download or install. A network that refused is not asked again. */
const tried = new Set<string>();
const isNew = (binary: Binary<string>): boolean => !tried.has(binary.file) && !isCached(binary);

/** Downloads those that are published, all at once. OFFLINE=1 asks for none. */
export async function downloadBinaries(
  binaries: readonly Binary<string>[],
  log: Log,
): Promise<void> {
  if (isOffline()) return;
  const asked = binaries.filter(isNew).flatMap((binary) => {
    const release = releaseOf(binary.tool, binary.version);
    return release ? { binary, release } : [];
  });
  if (asked.length === 0) return;
  log(`downloading ${versionsOf(asked.map(({ binary }) => binary))}`);
  const failed = new Map<string, string>();
  await atGoodPace(async (pace) => {
    const all = asked.map(async ({ binary, release }) => {
      tried.add(binary.file);
      await makeOnce(binary.tool, [binary], log, () => download(release, binary.file, pace)).catch(
        (error: unknown) => failed.set(binary.tool, downloadFailure(error)),
      );
    });
    await Promise.all(all);
  });
  if (failed.size === 0) return;
  const reasons = [...new Set(failed.values())].join("; ");
  log(`download failed (${reasons}): ${[...failed.keys()].join(", ")}`);
}

/** Installs from conda-forge, if micromamba is on the PATH. The programs of one family come from one call. */
export async function installBinaries(
  binaries: readonly PackagedBinary<string>[],
  log: Log,
): Promise<void> {
  const asked = binaries.filter(isNew);
  if (asked.length === 0 || !(await usableInstallers()).includes("micromamba")) return;
  log(`installing from conda-forge: ${versionsOf(asked)}`);
  for (const { file } of asked) tried.add(file);
  const all = [...Map.groupBy(asked, ({ family }) => family)].map(([family, members]) =>
    makeOnce(`conda-${family}`, members, log, () => installPackaged(family, members)).catch(
      (error: unknown) => log(`conda-forge failed for ${family}: ${reasonOf(error)}`),
    ),
  );
  await Promise.all(all);
}
