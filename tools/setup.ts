/**
 * `make setup`, second half (the npm packages are there by now): downloads, builds and installs what the demo or the tests need of
 * this machine, so that nothing of it happens in the middle of a test. `node tools/setup.ts demo` leaves out what only tests need,
 * and `all` adds what only `make test-all` needs.
 * It says how long builds will take, and which versions run. Quick when all is there.
 */
import { messageOf } from "./cluster/errors.ts";
import { ensurePackages, PROGRAMS } from "./cluster/packages.ts";
import {
  CONTROL_PLANE_TOOLS,
  downloadTools,
  installTools,
  NODE_TOOLS,
  toolStatus,
  versionsOf,
} from "./cluster/tools.ts";
import type { Tool } from "./cluster/tools.ts";
import { inWords, showProgress, type Part } from "./ci/progress.ts";

const isRoot = process.getuid?.() === 0;
const isForDemo = process.argv[2] === "demo";

const programs = [
  ...PROGRAMS.redis,
  ...(isRoot ? PROGRAMS.nodes : []),
  ...(isForDemo ? [] : [...PROGRAMS.alerts, ...PROGRAMS.ui]),
  ...(isRoot && !isForDemo ? PROGRAMS.nodeTests : []),
];
const tools: Tool[] = [
  ...CONTROL_PLANE_TOOLS,
  ...(isRoot ? NODE_TOOLS : []),
  ...(isRoot && !isForDemo ? (["coredns"] as const) : []),
  ...(isForDemo ? [] : (["helm", "helm3", "glua"] as const)),
  ...(process.argv[2] === "all" ? (["kwok"] as const) : []),
];

function sayFailed(name: string, error: unknown): void {
  console.error(`${name}: ${messageOf(error)}`);
  console.error("Set-up goes on. What needs this part will fail and name it.");
}

// Meanwhile the binaries are downloaded, installed or built.
const installing = ensurePackages(programs, console.log).catch((error: unknown) =>
  sayFailed("Debian packages", error),
);
await downloadTools(tools, console.log);
await installTools(tools, console.log);
const parts: Part[] = (await toolStatus(tools))
  .filter(({ file }) => file === undefined)
  .map(({ tool, version, buildSeconds, make }) => ({
    name: `${tool} ${version}`,
    seconds: buildSeconds,
    make,
  }));
if (parts.length > 0) {
  const total = parts.reduce((sum, { seconds }) => sum + seconds, 0);
  console.log(`building ${parts.length} programs; once, about ${inWords(total)}`);
}
for await (const { part, error } of showProgress(parts)) sayFailed(part.name, error);
await installing;
console.log(`versions: ${versionsOf(await toolStatus(tools))}`);
