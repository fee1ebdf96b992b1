/**
 * Gets the programs of the test cluster, in this order: the cache, the makers' downloads, conda-forge's packages, a build.
 * The programs of one family that are asked for together have one version: a kubelet must not be newer than its API server.
 */
import { stat } from "node:fs/promises";
import { isCached, makeOnce, packagedBinary, pinnedBinary, type Binary } from "./binaries.ts";
import { installPackaged } from "./conda.ts";
import { atGoodPace, download, downloadFailure, isOffline } from "./download.ts";
import { build, ensureGo } from "./go-build.ts";
import { findProgram } from "./packages.ts";
import { releaseOf } from "./releases.ts";
import { reasonOf } from "./run.ts";
import { SOURCES, type Tool } from "./sources.ts";

export type { Tool };
export const TOOLS = Object.keys(SOURCES) as Tool[];

export const CONTROL_PLANE_TOOLS = [
  "etcd",
  "etcdutl",
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
  "kubectl",
] as const;
export const NODE_TOOLS = ["kubelet", "kube-proxy"] as const;

type Log = (line: string) => void;

/** The wanted programs of one family, in both versions. */
interface Family {
  readonly name: string;
  readonly pinned: readonly Binary[];
  /** Undefined unless conda-forge has all of them. */
  readonly packaged: readonly Binary[] | undefined;
}

function familiesOf(wanted: readonly Tool[]): Promise<Family[]> {
  const groups = Map.groupBy(wanted, (tool) => SOURCES[tool].family);
  return Promise.all(
    [...groups].map(async ([name, tools]) => {
      const packaged = tools.flatMap((tool) => packagedBinary(tool) ?? []);
      return {
        name,
        pinned: await Promise.all(tools.map(pinnedBinary)),
        packaged: packaged.length === tools.length ? packaged : undefined,
      };
    }),
  );
}

/** The version that the cache has whole. */
const cachedOf = ({ pinned, packaged }: Family): readonly Binary[] | undefined =>
  [pinned, packaged].find((binaries) => binaries?.every(isCached));

const lacking = async (wanted: readonly Tool[]): Promise<Family[]> =>
  (await familiesOf(wanted)).filter((family) => cachedOf(family) === undefined);

/** What runs: the version in the cache, or else the one that will be built. */
const chosen = async (wanted: readonly Tool[]): Promise<Binary[]> =>
  (await familiesOf(wanted)).flatMap((family) => cachedOf(family) ?? family.pinned);

/** "etcd, etcdutl v3.6.15; helm v4.2.0" */
export function versionsOf(binaries: readonly Pick<Binary, "tool" | "version">[]): string {
  return [...Map.groupBy(binaries, ({ version }) => version)]
    .map(([version, same]) => `${same.map(({ tool }) => tool).join(", ")} ${version}`)
    .join("; ");
}

/** What this process has tried to download or install. A network that refused is not asked again. */
const tried = new Set<string>();
const isNew = (binary: Binary): boolean => !tried.has(binary.file) && !isCached(binary);

/** Downloads the published binaries that the cache lacks, all at once. What fails stays missing. OFFLINE=1 asks for none. */
export async function downloadTools(wanted: readonly Tool[], log: Log): Promise<void> {
  if (isOffline()) return;
  const asked = (await lacking(wanted))
    .flatMap(({ pinned }) => pinned.filter(isNew))
    .flatMap((binary) => {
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

/** Installs from conda-forge what the cache lacks, if micromamba is on the PATH. What fails stays missing. */
export async function installTools(wanted: readonly Tool[], log: Log): Promise<void> {
  const asked = (await lacking(wanted))
    .map(({ name, packaged = [] }) => ({ name, binaries: packaged.filter(isNew) }))
    .filter(({ binaries }) => binaries.length > 0);
  if (asked.length === 0 || (await findProgram("micromamba")) === undefined) return;
  log(`installing from conda-forge: ${versionsOf(asked.flatMap(({ binaries }) => binaries))}`);
  const all = asked.map(async ({ name, binaries }) => {
    for (const { file } of binaries) tried.add(file);
    await makeOnce(`conda-${name}`, binaries, log, () => installPackaged(name, binaries)).catch(
      (error: unknown) => log(`conda-forge failed for ${name}: ${reasonOf(error)}`),
    );
  });
  await Promise.all(all);
}

async function ensureBuilt(binary: Binary, log: Log): Promise<void> {
  if (isCached(binary)) return;
  const { tool, version, file } = binary;
  const go = await ensureGo(tool, log);
  await makeOnce(tool, [binary], log, async () => {
    log(`building ${tool} ${version} (once; about ${SOURCES[tool].coldSeconds} s on two cores)`);
    const start = performance.now();
    await build(binary, go);
    const seconds = Math.round((performance.now() - start) / 1000);
    const { size } = await stat(file);
    log(`built ${tool} ${version} in ${seconds} s, ${Math.round(size / 1e6)} MB`);
  });
}

/**
 * Paths of the wanted binaries. What the cache lacks is downloaded, installed or built first. Builds go one after another, since
 * each already uses every core, and in the order given, since later ones reuse what earlier ones compiled.
 */
export async function ensureTools<T extends Tool>(
  wanted: readonly T[],
  log: Log,
): Promise<Record<T, string>> {
  await downloadTools(wanted, log);
  await installTools(wanted, log);
  const binaries = await chosen(wanted);
  for (const binary of binaries) await ensureBuilt(binary, log);
  return Object.fromEntries(binaries.map(({ tool, file }) => [tool, file])) as Record<T, string>;
}

export interface ToolStatus {
  readonly tool: Tool;
  readonly version: string;
  /** Undefined when the cache lacks it. */
  readonly file?: string;
  /** Builds it, unless the cache has it. */
  readonly make: () => Promise<void>;
  /** What its build takes on two cores with a cold build cache. */
  readonly buildSeconds: number;
}

/** Which version of each program runs, and whether the cache has it. */
export async function toolStatus(tools: readonly Tool[] = TOOLS): Promise<ToolStatus[]> {
  return (await chosen(tools)).map((binary) => ({
    tool: binary.tool,
    version: binary.version,
    make: () => ensureBuilt(binary, () => {}),
    buildSeconds: SOURCES[binary.tool].coldSeconds,
    ...(isCached(binary) && { file: binary.file }),
  }));
}
