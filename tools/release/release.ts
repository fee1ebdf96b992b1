/**
 * `make release`: everything of a version, into dist/release: the image as an archive, the chart, the manifest for kubectl,
 * the CRDs, the JSON Schema, the command line for npm and Krew, the lock for npm, the plugin for Headlamp, the site of the manual, SBOM, licences, what the image is built on, and the checksums of them all. The base is pulled by its digest;
 * with BASES=stand-ins no image is, and the archive's name says so.
 */
import { createHash } from "node:crypto";
import { copyFile, mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { commitOf } from "../../src/version.ts";
import { ROOT } from "../ci/command.ts";
import { JSON_SCHEMA } from "../crd/json-schema.ts";
import { bundle } from "../image/bundle.ts";
import { addressesOf, LOCAL_IMAGE, type Addresses } from "../package/addresses.ts";
import { copyChart } from "../package/chart.ts";
import { makeHeadlampPackage } from "../package/headlamp.ts";
import { makeLockPackage } from "../package/lock.ts";
import { makePackage } from "../package/package.ts";
import { openHelm } from "../chart/helm.ts";
import { STATIC_CRDS, staticManifest } from "../chart/static.ts";
import { exitWith, messageOf } from "../cluster/errors.ts";
import { run } from "../cluster/run.ts";
import { buildSite } from "../site/build.ts";
import { baseNames, digestsFor, type Bases } from "./bases.ts";
import { buildImage } from "./build.ts";
import { sbom } from "./sbom.ts";

const DIR = join(ROOT, "dist/release");

const { version } = JSON.parse(await readFile(join(ROOT, "package.json"), "utf8")) as {
  version: string;
};
let digests: Bases | undefined;
let addresses: Addresses | undefined;
try {
  digests = digestsFor(process.env);
  addresses = addressesOf(version);
} catch (error) {
  console.error(messageOf(error));
  process.exit(2);
}
const revision = commitOf(ROOT);
const log = (line: string): void => console.error(line);

await rm(DIR, { recursive: true, force: true });
await mkdir(DIR, { recursive: true });
const name = `${addresses?.image ?? LOCAL_IMAGE}:${version}`;
const image = await buildImage({
  name,
  stages: "offline",
  version,
  revision,
  source: addresses?.home,
  digests,
  log,
}).catch(exitWith);
const suffix = digests === undefined ? "-stand-in" : "";
await copyFile(image, join(DIR, `lockedcron-image-${version}${suffix}.tar`));
const names = await baseNames();
const pinned = Object.entries(names).map(([stage, base]) => {
  const digest = digests?.[stage as keyof typeof names];
  return digest === undefined ? `${base} (stand-in)\n` : `${base}@${digest}\n`;
});
await writeFile(join(DIR, "bases.txt"), pinned.join(""));

const helm = await openHelm().catch(exitWith);
const chart = join(DIR, "chart");
await copyChart(chart, addresses);
await helm(["package", chart, "--destination", DIR]);
await rm(chart, { recursive: true });
const crds = await Promise.all(STATIC_CRDS.map((file) => readFile(file, "utf8")));
await writeFile(join(DIR, "crds.yaml"), crds.join("---\n"));
await copyFile(JSON_SCHEMA, join(DIR, basename(JSON_SCHEMA)));
const manifest = await staticManifest(helm, addresses?.image ?? LOCAL_IMAGE);
await writeFile(join(DIR, "lockedcron.yaml"), [...crds, manifest].join("---\n"));

await makePackage(DIR, addresses);
await makeLockPackage(DIR, addresses);
await makeHeadlampPackage(DIR, addresses);
const site = `lockedcron-manual-${version}`;
await buildSite(join(DIR, site)).catch(exitWith);
await run("tar", ["-czf", `${site}.tgz`, site], { cwd: DIR });
await rm(join(DIR, site), { recursive: true });
const scratch = join(DIR, "app");
const { packages } = await bundle(scratch);
await copyFile(join(scratch, "THIRD-PARTY.md"), join(DIR, "THIRD-PARTY.md"));
await rm(scratch, { recursive: true });
await writeFile(join(DIR, "sbom.cdx.json"), await sbom(ROOT, { version, packages }));

const sums = await Promise.all(
  (await readdir(DIR)).toSorted().map(async (file) => {
    const hash = createHash("sha256").update(await readFile(join(DIR, file)));
    return `${hash.digest("hex")}  ${file}\n`;
  }),
);
await writeFile(join(DIR, "SHA256SUMS"), sums.join(""));
console.log(`${DIR}:\n${sums.join("")}`);
