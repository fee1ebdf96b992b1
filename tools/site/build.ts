/** Builds the manual's site with VitePress, which it installs on first use. */
import { existsSync } from "node:fs";
import { cp, mkdir, readFile, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import about from "../../package.json" with { type: "json" };
import { ROOT } from "../ci/command.ts";
import { machinePath } from "../cluster/paths.ts";
import { run } from "../cluster/run.ts";
import { packagesOf, thirdParty } from "../image/third-party.ts";
import { siteFiles } from "./pages.ts";
import { sidebar } from "./sidebar.ts";

const HERE = import.meta.dirname;
/** Below the generator's packages, because each page imports Vue. */
const GENERATED = path.join(HERE, "generated");

async function install(): Promise<void> {
  const lock = path.join(HERE, "package-lock.json");
  const installed = path.join(HERE, "node_modules/.installed-lock.json");
  if (existsSync(installed) && (await readFile(installed)).equals(await readFile(lock))) return;
  console.error("installing VitePress into tools/site/node_modules (once)");
  await run("npm", ["ci", "--ignore-scripts"], { cwd: HERE, env: { PATH: machinePath() } });
  await cp(lock, installed);
}

async function write(file: string, contents: string | Buffer): Promise<void> {
  await mkdir(path.dirname(file), { recursive: true });
  await writeFile(file, contents);
}

/**
 * @param base the path under which `dir` is served
 * @throws RunError, also for a link to a page that does not exist
 */
export async function buildSite(dir: string, base = "/"): Promise<void> {
  await install();
  await rm(GENERATED, { recursive: true, force: true });
  for (const [file, contents] of siteFiles()) {
    await write(path.join(GENERATED, "pages", file), contents);
  }
  const modulesFile = path.join(GENERATED, "modules.json");
  const settings = { version: about.version, sidebar: sidebar(), modulesFile };
  await write(path.join(GENERATED, "settings.json"), JSON.stringify(settings));

  await rm(dir, { recursive: true, force: true });
  const vitepress = path.join(HERE, "node_modules/vitepress/bin/vitepress.js");
  await run(process.execPath, [vitepress, "build", "--outDir", dir, "--base", base], { cwd: HERE });

  const packages = packagesOf(JSON.parse(await readFile(modulesFile, "utf8")) as string[]);
  await writeFile(path.join(dir, "THIRD-PARTY.md"), await thirdParty(HERE, packages, "site"));
  await cp(path.join(ROOT, "LICENSE"), path.join(dir, "LICENSE.txt"));
  await rm(GENERATED, { recursive: true });
}
