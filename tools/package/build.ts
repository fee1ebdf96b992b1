/**
 * The folder of the npm package: the bundle, and what programs import from it. `npm run build` and `npm pack` start this file.
 *
 *   dist/package/                    see tools/image/bundle.ts
 *   dist/package/dist/api-NAME.js    `exports` of package.json, which are deprecated
 *   dist/package/dist/types/         their types
 *   dist/main.js, dist/cli/main.js   start the operator and the command line of dist/package
 */
import { execFile } from "node:child_process";
import { glob, mkdir, readFile, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { promisify } from "node:util";
import about from "../../package.json" with { type: "json" };
import { bundle } from "../image/bundle.ts";

const run = promisify(execFile);
const ROOT = path.resolve(import.meta.dirname, "../..");

/** tsconfig.exports.json beside this file has the same sources. */
const ENTRIES = {
  "api-operator": "src/operator/deprecated.ts",
  "api-lock": "src/lock/compat/index.ts",
};

export async function buildPackage(dir: string): Promise<void> {
  await bundle(dir, ROOT, ENTRIES);
  await writeTypes(path.join(dir, "dist/types"));
  const file = path.join(dir, "package.json");
  const manifest = JSON.parse(await readFile(file, "utf8")) as object;
  const exports: unknown = JSON.parse(
    JSON.stringify(about.exports).replaceAll("./dist/package/", "./"),
  );
  await writeFile(file, `${JSON.stringify({ ...manifest, exports }, null, 2)}\n`);
}

/** The declarations that the exports need. All others are left out. */
async function writeTypes(dir: string): Promise<void> {
  const tsc = path.join(ROOT, "node_modules/typescript/bin/tsc");
  const project = path.join(import.meta.dirname, "tsconfig.exports.json");
  await run(process.execPath, [tsc, "--project", project, "--outDir", dir]);
  const needed = new Set(
    Object.values(ENTRIES).map((source) =>
      path.join(dir, source.replace(/^src\/(.+)\.ts$/, "$1.d.ts")),
    ),
  );
  for (const file of needed) {
    const text = await readFile(file, "utf8");
    await writeFile(file, withoutPackages(text));
    for (const [, target = ""] of text.matchAll(/"(\.[^"]+)\.ts"/g)) {
      needed.add(path.join(path.dirname(file), `${target}.d.ts`));
    }
  }
  for await (const name of glob("**/*.d.ts", { cwd: dir })) {
    if (!needed.has(path.join(dir, name))) await rm(path.join(dir, name));
  }
}

/** Other packages are in the bundle, and their types are not installed. Only inner parts use them. */
function withoutPackages(declarations: string): string {
  return declarations.replaceAll(
    /^import (?:type )?\{(.+)\} from "(?!\.|node:).+";$/gm,
    (_, names: string) =>
      names
        .split(",")
        .map((name) => `type ${name.trim().split(" ").at(-1)} = unknown;`)
        .join("\n"),
  );
}

async function buildCheckout(dist: string): Promise<void> {
  await buildPackage(path.join(dist, "package"));
  await mkdir(path.join(dist, "cli"), { recursive: true });
  await writeFile(path.join(dist, "main.js"), 'import "./package/dist/main.js";\n');
  await writeFile(path.join(dist, "cli/main.js"), 'import "../package/dist/cli.js";\n');
}

if (import.meta.main) await buildCheckout(path.join(ROOT, "dist"));
