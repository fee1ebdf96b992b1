/**
 * `make setup`, second half (the npm packages are there by now): downloads, builds and installs what the demo or the tests need of
 * this machine, so that nothing of it happens in the middle of a test. `node tools/setup.ts demo` leaves out what only tests need,
 * and `all` adds what only `make test-all` needs.
 * It fails only without Redis, a control plane or Helm. The demo and the tests say what else they leave out.
 * It says how long builds will take, and which versions run. Quick when all is there.
 */
import { packagedBinary, versionsOf } from "./cluster/binaries.ts";
import { ClusterError, exitWith, messageOf } from "./cluster/errors.ts";
import { ensureGo } from "./cluster/go-build.ts";
import { installPackages, whyMissing } from "./cluster/packages.ts";
import { ensureCacheDir } from "./cluster/paths.ts";
import { deniedPrivileges, usableInstallers } from "./cluster/probe.ts";
import { PROGRAMS } from "./cluster/programs.ts";
import {
  CONTROL_PLANE_TOOLS,
  downloadTools,
  installTools,
  NODE_TOOLS,
  toolStatus,
} from "./cluster/tools.ts";
import type { Tool, ToolStatus } from "./cluster/tools.ts";
import { inWords, showProgress, showRunning, type Part } from "./ci/progress.ts";

const hasPods = (await deniedPrivileges()).length === 0;
const isForDemo = process.argv[2] === "demo";
const isForAll = process.argv[2] === "all";

const programs = [
  ...PROGRAMS.redis,
  ...(hasPods ? PROGRAMS.nodes : []),
  ...(isForDemo ? [] : [...PROGRAMS.alerts, ...PROGRAMS.ui, ...PROGRAMS.shells]),
  ...(hasPods && !isForDemo ? PROGRAMS.nodeTests : []),
  ...(isForAll ? PROGRAMS.keycloak : []),
];
const required: Tool[] = [
  ...CONTROL_PLANE_TOOLS,
  ...(hasPods ? NODE_TOOLS : []),
  ...(isForDemo ? [] : (["helm", "helm3"] as const)),
];
const tools: Tool[] = [
  ...required,
  ...(hasPods && !isForDemo ? (["coredns"] as const) : []),
  ...(isForDemo ? [] : (["glua"] as const)),
  ...(isForAll ? (["kwok", "flux-sync"] as const) : []),
];

const lacking = async (wanted: readonly Tool[]): Promise<ToolStatus[]> =>
  (await toolStatus(wanted)).filter(({ file }) => file === undefined);

async function requireRedis(): Promise<void> {
  const reason = await whyMissing(PROGRAMS.redis);
  if (reason === undefined) return;
  throw new ClusterError(`${reason}
On Fedora: sudo dnf install valkey. On Arch: sudo pacman -S valkey.
Without root, put micromamba on the PATH, and set-up installs Valkey into its cache.`);
}

/** What must be built, and can be. @throws ClusterError if a required program needs Go, and there is none */
async function plannedBuilds(wanted: readonly Tool[]): Promise<Part[]> {
  const missing = await lacking(wanted);
  const [first] = missing;
  if (first === undefined) return [];
  try {
    await ensureGo(first.tool, console.log);
  } catch (error) {
    if (required.includes(first.tool)) throw error;
    return [];
  }
  return missing.map(({ tool, version, buildSeconds, make }) => ({
    name: `${tool} ${version}`,
    seconds: buildSeconds,
    make,
  }));
}

/** A build reports its own progress. */
let isBuilding = false;

async function buildAll(parts: readonly Part[]): Promise<void> {
  if (parts.length === 0) return;
  const total = parts.reduce((sum, { seconds }) => sum + seconds, 0);
  console.log(`building ${parts.length} programs; once, about ${inWords(total)}`);
  isBuilding = true;
  for await (const { error } of showProgress(parts)) console.error(messageOf(error));
  isBuilding = false;
}

async function setUp(): Promise<void> {
  using _ = showRunning(
    () => "set-up",
    (line) => isBuilding || console.log(line),
  );
  // ORDER: what a person must install is named before anything that takes minutes.
  await ensureCacheDir();
  const installers = await usableInstallers();
  if (installers.length === 0) await requireRedis();
  await downloadTools(tools, console.log);
  const hasConda = installers.includes("micromamba");
  // Without micromamba, the need for Go is certain by now.
  if (!hasConda) await plannedBuilds(tools);
  const packaged = tools.filter((tool) => hasConda && packagedBinary(tool) !== undefined);
  // What has no package takes longest, so it is built while the packages arrive.
  const installing = Promise.all([
    installPackages(programs, console.log),
    installTools(packaged, console.log),
  ]);
  try {
    await buildAll(await plannedBuilds(tools.filter((tool) => !packaged.includes(tool))));
  } finally {
    await installing;
  }
  await buildAll(await plannedBuilds(packaged));
  await requireRedis();
  const failed = await lacking(required);
  if (failed.length > 0) throw new ClusterError(`set-up could not build ${versionsOf(failed)}`);
  const ready = (await toolStatus(tools)).filter(({ file }) => file !== undefined);
  console.log(`versions: ${versionsOf(ready)}`);
}

await setUp().catch(exitWith);
