/**
 * The npm package of the command line, which is also the kubectl plugin, and its manifest for Krew. Started as a program, it
 * makes the other packages, too.
 *
 *   node tools/package/package.ts DIR
 *
 *   DIR/lockedcron-cli-VERSION.tgz    npm install -g, npx, and what the manifest points to
 *   DIR/krew.yaml
 *   DIR/lockedcron-lock-VERSION.tgz       see lock.ts
 *   DIR/lockedcron-headlamp-VERSION.tgz   see headlamp.ts
 */
import { createHash } from "node:crypto";
import { cp, mkdir, mkdtemp, readFile, rename, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import about from "../../package.json" with { type: "json" };
import { bundle } from "../image/bundle.ts";
import { addressesOf, type Addresses } from "./addresses.ts";
import { makeHeadlampPackage } from "./headlamp.ts";
import { makeLockPackage } from "./lock.ts";
import { pack } from "./pack.ts";

const ROOT = path.resolve(import.meta.dirname, "../..");

export interface Package {
  readonly archive: string;
  readonly krew: string;
}

export async function makePackage(dir: string, addresses?: Addresses): Promise<Package> {
  await mkdir(dir, { recursive: true });
  const work = await mkdtemp(path.join(dir, "package-"));
  try {
    await bundle(work);
    await cp(path.join(ROOT, "README.md"), path.join(work, "README.md"));
    const kustomize = "examples/kustomize";
    await cp(path.join(ROOT, kustomize), path.join(work, kustomize), { recursive: true });
    // In a release the Helm chart is in DIR, and has the name that npm gives.
    const archive = path.join(dir, `lockedcron-cli-${about.version}.tgz`);
    await rename(await pack(work, work, addresses), archive);
    const krew = path.join(dir, "krew.yaml");
    await writeFile(krew, await krewManifest(archive, addresses));
    return { archive, krew };
  } finally {
    await rm(work, { recursive: true });
  }
}

async function krewManifest(archive: string, addresses?: Addresses): Promise<string> {
  const sha256 = createHash("sha256").update(await readFile(archive));
  const template = await readFile(path.join(import.meta.dirname, "krew.yaml"), "utf8");
  return template
    .replace(/^#.*\n/, "")
    .replaceAll("VERSION", about.version)
    .replaceAll("SHA256", sha256.digest("hex"))
    .replace("  homepage: HOME\n", addresses ? `  homepage: ${addresses.home}\n` : "")
    .replace("DOWNLOADS/", addresses?.downloads ?? "");
}

if (import.meta.main) {
  const [dir] = process.argv.slice(2);
  if (dir === undefined) {
    console.error("Usage: node tools/package/package.ts DIR");
    process.exitCode = 2;
  } else {
    const into = path.resolve(dir);
    const addresses = addressesOf(about.version);
    const { archive, krew } = await makePackage(into, addresses);
    const others = [
      await makeLockPackage(into, addresses),
      await makeHeadlampPackage(into, addresses),
    ];
    console.log([archive, krew, ...others].join("\n"));
  }
}
