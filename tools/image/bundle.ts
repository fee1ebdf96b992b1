/**
 * The operator and its command line as a few files of plain JavaScript, with every package in them. The image, the npm
 * package and the kubectl plugin all carry this folder.
 *
 *   node tools/image/bundle.ts DIR [COMMIT]      the default of COMMIT is HEAD of the clone
 *
 *   DIR/package.json            name, version, commands
 *   DIR/lockedcron.js           starts the command line
 *   DIR/dist/main.js cli.js     the programs, and the chunks that they share
 *   DIR/dist/calendar-worker.js the thread that reads calendars
 *   DIR/dist/scripts/           completion for shells, read at run time
 *   DIR/dist/ui/                the page of `lockedcron ui`
 *   DIR/LICENSE NOTICE THIRD-PARTY.md
 *
 * The same sources and commit give the same bytes on any machine and for any platform.
 */
import { cp, mkdir, readFile, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { rolldown } from "rolldown";
import { commitOf } from "../../src/version.ts";
import { buildPage } from "../ui/build.ts";
import { addLicences, packagesOf } from "./third-party.ts";

const ROOT = path.resolve(import.meta.dirname, "../..");

/**
 * Classes of every API, of which we take the one that reads a kubeconfig. Without a word of the package's own a bundler keeps
 * them all: a fifth of the time to start. Its one module with an effect (polyfill.js) is for Node 18.
 */
const PURE = /\/@kubernetes\/client-node\/dist\//;

export interface Bundle {
  /** `node_modules/NAME` of every package that code was taken from. */
  readonly packages: readonly string[];
  /** Bytes of all JavaScript. */
  readonly size: number;
}

/**
 * @param root the sources: this project, or another version of it
 * @param more programs on top, by name: their source files from the root
 */
export async function bundle(
  dir: string,
  root = ROOT,
  more: Readonly<Record<string, string>> = {},
  commit: string = commitOf(root),
): Promise<Bundle> {
  await rm(dir, { recursive: true, force: true });
  const dist = path.join(dir, "dist");
  await mkdir(dist, { recursive: true });
  await using build = await rolldown({
    cwd: root,
    input: {
      main: "src/main.ts",
      cli: "src/cli/main.ts",
      "calendar-worker": "src/calendars/calendar-worker.ts",
      ...more,
    },
    platform: "node",
    // The oldest supported version: lockedcron.cjs and `engines` name it too.
    transform: { target: "node26", define: { BUNDLED_COMMIT: JSON.stringify(commit) } },
    tsconfig: false,
    resolve: { alias: { undici$: path.join(import.meta.dirname, "undici.js") } },
    treeshake: { moduleSideEffects: [{ test: PURE, sideEffects: false }] },
    // A package that is not found would only be missed at run time.
    onLog: (level, log, handle) => handle(level === "warn" ? "error" : level, log),
  });
  const { output } = await build.write({
    dir: dist,
    // Node loads this faster than ES modules, for which an import of node:http also loads its own undici.
    format: "cjs",
    dynamicImportInCjs: false,
    strict: true,
    entryFileNames: "[name].js",
    chunkFileNames: "[name].js",
    // Comments with licences are in THIRD-PARTY.md as whole texts; names stay, for stack traces.
    comments: false,
    // With one character beyond Latin-1, V8 would keep the whole file in memory with two bytes for each.
    minify: {
      compress: false,
      mangle: false,
      codegen: { removeWhitespace: false, asciiOnly: true },
    },
  });
  const chunks = output.filter((part) => part.type === "chunk");
  const modules = chunks.flatMap(({ moduleIds }) => moduleIds);
  const packages = packagesOf([...modules, ...(await buildPage(path.join(dist, "ui"), root))]);
  const about = await manifest(root);
  await Promise.all([
    cp(path.join(root, "src/cli/commands/completion/scripts"), path.join(dist, "scripts"), {
      recursive: true,
    }),
    cp(path.join(import.meta.dirname, "lockedcron.cjs"), path.join(dir, "lockedcron.js")),
    writeFile(path.join(dir, "package.json"), `${JSON.stringify(about, null, 2)}\n`),
    addLicences(dir, root, packages),
  ]);
  return { packages, size: chunks.reduce((sum, { code }) => sum + Buffer.byteLength(code), 0) };
}

/** package.json of the bundle. */
async function manifest(root: string): Promise<object> {
  const { name, version, description, license } = JSON.parse(
    await readFile(path.join(root, "package.json"), "utf8"),
  ) as Record<string, string>;
  const start = "lockedcron.js";
  return {
    name,
    version,
    description,
    license,
    type: "commonjs",
    engines: { node: ">=26" },
    bin: { lockedcron: start, "kubectl-lockedcron": start, "kubectl_complete-lockedcron": start },
  };
}

if (import.meta.main) {
  const [dir, commit] = process.argv.slice(2);
  if (dir === undefined) {
    console.error("Usage: node tools/image/bundle.ts DIR [COMMIT]");
    process.exitCode = 2;
  } else {
    const { packages, size } = await bundle(path.resolve(dir), ROOT, {}, commit);
    console.log(`${dir}: ${(size / 1e6).toFixed(1)} MB of code, with ${packages.length} packages`);
  }
}
