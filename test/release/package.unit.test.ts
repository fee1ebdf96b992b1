/** What `npm install -g`, npx, kubectl and Krew get: the packed archive, in an empty folder, without a network. */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import about from "../../package.json" with { type: "json" };
import { addressesOf } from "../../tools/package/addresses.ts";
import { makeHeadlampPackage } from "../../tools/package/headlamp.ts";
import { makePackage, type Package } from "../../tools/package/package.ts";
import { itInAll } from "../harness/long.ts";

const run = promisify(execFile);
const NEXT = ["next", "--schedule=0 9 * * *", "--after=2026-11-30T00:00:00Z", "--count=1"];
const ANSWER = "2026-11-30T09:00:00Z\n";

let dir: string;
let made: Package;
/** Where `npm install --global` puts the commands. */
let bin: string;

beforeAll(async () => {
  dir = mkdtempSync(path.join(tmpdir(), "lockedcron-package-"));
  mkdirSync(path.join(dir, "dist"));
  writeFileSync(chart(), "chart");
  const addresses = addressesOf(about.version, { RELEASE_REPOSITORY: "example/cron" });
  made = await makePackage(path.join(dir, "dist"), addresses);
  const prefix = path.join(dir, "prefix");
  await inEmptyFolder("npm", "install", "--offline", "--global", "--prefix", prefix, made.archive);
  bin = path.join(prefix, "bin");
});
afterAll(() => rmSync(dir, { recursive: true, force: true }));

/** Helm gives this name to the chart, and npm to the package. */
const chart = (): string => path.join(dir, `dist/lockedcron-${about.version}.tgz`);

async function inEmptyFolder(command: string, ...argv: string[]): Promise<string> {
  const cwd = mkdtempSync(path.join(dir, "empty-"));
  return (await run(command, argv, { cwd })).stdout;
}

const listed = async (): Promise<string[]> =>
  (await run("tar", ["-tzf", made.archive])).stdout.trim().split("\n").toSorted();

describe("the archive", () => {
  it("has the programs, their licences, and nothing else", async () => {
    const files = (await listed()).map((file) => file.replace(/^package\//, ""));
    const others = files.filter((file) => !file.startsWith("dist/"));
    expect(others.toSorted()).toEqual(
      [
        "LICENSE",
        "NOTICE",
        "README.md",
        "examples/kustomize/cronjobref.yaml",
        "examples/kustomize/kustomization.yaml",
        "examples/kustomize/lockedcronjob.yaml",
        "examples/kustomize/openapi.json",
        "THIRD-PARTY.md",
        "lockedcron.js",
        "package.json",
      ].toSorted(),
    );
    expect(
      files.filter((file) => !/\.(js|html|css|bash|zsh|fish|json|yaml|md)$/.test(file)),
    ).toEqual(["LICENSE", "NOTICE"]);
  });

  it("does not replace the Helm chart of the release", () => {
    expect(readFileSync(chart(), "utf8")).toBe("chart");
  });

  it("installs the command", async () => {
    expect(await inEmptyFolder(path.join(bin, "lockedcron"), ...NEXT)).toBe(ANSWER);
  });

  itInAll("runs by npx", async () => {
    const npx = ["--offline", "--yes", "--package", made.archive, "lockedcron"];
    expect(await inEmptyFolder("npx", ...npx, ...NEXT)).toBe(ANSWER);
  });

  it("installs the kubectl plugin and its completion", async () => {
    // kubectl runs the program of this name, with the words behind `kubectl lockedcron`.
    expect(await inEmptyFolder(path.join(bin, "kubectl-lockedcron"), ...NEXT)).toBe(ANSWER);
    const offers = await inEmptyFolder(path.join(bin, "kubectl_complete-lockedcron"), "trig");
    expect(offers).toBe("trigger\tstart one run now\n:4\n");
  });

  it("tells an old Node.js in one sentence what is missing", async () => {
    const old = 'Object.defineProperty(process.versions, "node", { value: "24.18.1" })';
    const argv = ["--import", `data:text/javascript,${old}`, path.join(bin, "lockedcron")];
    const failed = await run(process.execPath, argv).catch((error: unknown) => error);
    expect(failed).toMatchObject({
      code: 1,
      stdout: "",
      stderr: expect.stringMatching(
        /^lockedcron needs Node\.js 26 or newer\. This is Node\.js 24\.18\.1\..*\n$/,
      ),
    });
  });
});

it("the manifest for Krew fits the archive", async () => {
  const manifest = parse(readFileSync(made.krew, "utf8")) as {
    spec: {
      version: string;
      platforms: [
        { uri: string; sha256: string; bin: string; files: [{ from: string; to: string }] },
      ];
    };
  };
  const [platform] = manifest.spec.platforms;
  const sha256 = createHash("sha256").update(readFileSync(made.archive)).digest("hex");
  expect(platform.sha256).toBe(sha256);
  expect(path.basename(platform.uri)).toBe(path.basename(made.archive));
  expect(platform.uri).toContain(`/example/cron/releases/download/${manifest.spec.version}/`);
  // As Krew does: it unpacks the archive, moves the files, and links to `bin`.
  expect(platform.files).toEqual([{ from: "package/*", to: "." }]);
  const store = mkdtempSync(path.join(dir, "krew-"));
  await run("tar", ["-xzf", made.archive, "--strip-components=1", "--directory", store]);
  const link = path.join(store, "kubectl-lockedcron");
  symlinkSync(path.join(store, platform.bin), link);
  expect(await inEmptyFolder(link, ...NEXT)).toBe(ANSWER);
});

it("the plugin is what Headlamp unpacks and starts", async () => {
  const archive = await makeHeadlampPackage(path.join(dir, "dist"));
  expect(path.basename(archive)).toBe(`lockedcron-headlamp-${about.version}.tgz`);
  const folder = mkdtempSync(path.join(dir, "headlamp-"));
  await run("tar", ["-xzf", archive, "--strip-components=1", "--directory", folder]);
  const files = ["LICENSE", "NOTICE", "THIRD-PARTY.md", "main.js", "package.json"];
  expect(readdirSync(folder).toSorted()).toEqual(files);
  // Headlamp starts only plugins that name a version of its tools.
  expect(JSON.parse(readFileSync(path.join(folder, "package.json"), "utf8"))).toMatchObject({
    version: about.version,
    devDependencies: { "@kinvolk/headlamp-plugin": expect.stringMatching(/\d/) },
  });
});
