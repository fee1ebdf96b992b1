/**
 * Gets the programs of the test cluster, in this order: the cache, the makers' downloads, conda-forge's packages, a build.
 * The programs of one family that are asked for together have one version: a kubelet must not be newer than its API server.
 */
import { stat } from "node:fs/promises";
import { isCached, makeOnce, packagedBinary, pinnedBinary } from "./binaries.ts";
import type { Binary, PackagedBinary } from "./binaries.ts";
import { build, ensureGo } from "./go-build.ts";
import { downloadBinaries, installBinaries } from "./prebuilt.ts";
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
  readonly pinned: readonly Binary[];
  /** Undefined unless conda-forge has all of them. */
  readonly packaged: readonly PackagedBinary[] | undefined;
}

function familiesOf(wanted: readonly Tool[]): Promise<Family[]> {
  const groups = Map.groupBy(wanted, (tool) => SOURCES[tool].family);
  return Promise.all(
    [...groups.values()].map(async (tools) => {
      const packaged = tools.flatMap((tool) => packagedBinary(tool) ?? []);
      return {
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

/** Downloads the pinned version of each family that the cache lacks. */
export async function downloadTools(wanted: readonly Tool[], log: Log): Promise<void> {
  const binaries = (await lacking(wanted)).flatMap(({ pinned }) => pinned);
  await downloadBinaries(binaries, log);
}

/** Installs conda-forge's version of each family that the cache lacks. */
export async function installTools(wanted: readonly Tool[], log: Log): Promise<void> {
  const binaries = (await lacking(wanted)).flatMap(({ packaged = [] }) => packaged);
  await installBinaries(binaries, log);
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

/** Downloads or builds the versions of go.mod, also where the cache has those of conda-forge. From then on, these run. */
export async function ensurePinned(wanted: readonly Tool[], log: Log): Promise<void> {
  const binaries = await Promise.all(wanted.map(pinnedBinary));
  await downloadBinaries(binaries, log);
  for (const binary of binaries) await ensureBuilt(binary, log);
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
