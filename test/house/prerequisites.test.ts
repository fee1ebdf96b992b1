/** The first seconds of the two commands, on a PATH of scripts that answer as another machine's programs would. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import about from "../../package.json" with { type: "json" };
import { findProgram } from "../../tools/cluster/packages.ts";
import { installedDir } from "../../tools/cluster/paths.ts";

const DEBIAN = {
  ...Object.fromEntries(
    ["npm", "bash", "flock", "tar", "gzip", "git", "apt-get"].map((name) => [name, ""]),
  ),
  sh: 'exec /bin/sh "$@"',
  make: `exec "${await findProgram("make")}" "$@"`,
  uname: "echo Linux",
  id: "echo 1000",
  node: "echo v20.19.0",
  openssl: "echo OpenSSL 3.0.2",
};

/** @param changes null: the program is missing */
function runOn(changes: Record<string, string | null>, command: string) {
  const dir = mkdtempSync(join(tmpdir(), "lc-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  for (const [name, script] of Object.entries({ ...DEBIAN, ...changes })) {
    if (script !== null) writeFileSync(join(dir, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }
  // If a check lets it pass, set-up ends at this cache, and no demo or test begins.
  const env = { PATH: dir, LOCKEDCRON_CACHE: "/dev/null/cache" };
  return spawnSync("/bin/sh", ["-c", command], {
    env,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe"],
  });
}

it.each<[string, Record<string, string | null>, RegExp]>([
  ["make demo", { node: null }, /has none\.\n.*nvm install/],
  ["make demo", { npm: null }, /has v20\.19\.0 without npm/],
  ["make demo", { node: "echo v18.19.0" }, /20\.19\+ .* has v18\.19\.0/],
  ["make demo", { node: "echo v20.18.3" }, /has v20\.18\.3/],
  ["make demo", { node: "echo v22.11.0" }, /has v22\.11\.0/],
  ["make demo", { uname: "echo Darwin" }, /is Darwin.*\n +make kind-demo\n.*devcontainers/],
  ["make demo", { ldd: "echo musl libc >&2; exit 1" }, /needs glibc/],
  ["make demo", { env: "echo libatomic.so.1 cannot be preloaded >&2" }, /install libatomic1\n/],
  ["make demo", { openssl: "echo OpenSSL 1.1.1w" }, /OpenSSL 3 is needed/],
  ["make demo", { flock: null, "apt-get": null, dnf: "" }, /Run: sudo dnf install util-linux\n/],
  ["make demo", { git: null }, /^cannot write the cache .* set LOCKEDCRON_CACHE/],
  ["make demo DEMO_FLAGS=--shrt", {}, /^--shrt: no such flag\nmake demo DEMO_FLAGS=--help/],
  ["make demo", { "apt-get": null, dnf: "" }, /Run: sudo dnf install valkey\n.*micromamba/],
  ["make setup", { "apt-get": null, micromamba: "" }, /^cannot write the cache/],
  ["make setup LOCKEDCRON_KUBERNETES=1.2", {}, /^LOCKEDCRON_KUBERNETES=1\.2: write one of 1\./],
  ["make test NO_SKIPS=yes", {}, /^NO_SKIPS=yes: write 1/],
  [`NO_SKIPS=yes "${process.execPath}" tools/test.ts none`, {}, /^NO_SKIPS=yes: write 1/],
  ["make test TMPDIR=/nowhere", {}, /\/nowhere cannot be written/],
  ["make test", { git: null, openssl: null }, /sudo apt-get install openssl git\n/],
  ["make test", { git: "echo dubious ownership >&2; exit 128" }, /git says:\ndubious/],
  [about.scripts.test, { make: null, git: null, id: "echo 0" }, /&& apt-get install make git\n/],
  [`${about.scripts.test} a.test.ts`, {}, /run: npx vitest run a\.test\.ts/],
])("%s with %j stops at once, and names the way out", (command, changes, says) => {
  const { status, stdout, stderr } = runOn(changes, command);
  expect(stderr).toMatch(says);
  expect(stderr).not.toMatch(/^ +at /m);
  expect(stdout).toBe("");
  expect(status).not.toBe(0);
});

it.each(["v20.19.0", "v22.12.0", "v24.1.0"])(
  "macOS with Node.js %s may install the packages",
  (version) => {
    const mac = { node: `echo ${version}`, uname: "echo Darwin", flock: null };
    expect(runOn(mac, "sh tools/prerequisites.sh deps")).toMatchObject({ status: 0, stderr: "" });
  },
);

it.each([
  [about.scripts.test, "test:\n"],
  [`${about.scripts.demo} --short --plain`, "demo:--short --plain\n"],
])("the npm script %s calls make, and ends as make does", (command, stdout) => {
  const make = 'echo "$*:$DEMO_FLAGS"; exit 7';
  expect(runOn({ make }, command)).toMatchObject({ status: 7, stdout });
});

it.each(["LOCKEDCRON_CACHE", "XDG_CACHE_HOME", "HOME"])(
  "finds the Redis that set-up has installed under %s",
  (name) => {
    const dir = mkdtempSync(join(tmpdir(), "lc-"));
    onTestFinished(() => rmSync(dir, { recursive: true }));
    const env = { LOCKEDCRON_CACHE: "", XDG_CACHE_HOME: "", [name]: dir };
    for (const pair of Object.entries(env)) vi.stubEnv(...pair);
    const bin = installedDir("bin");
    vi.unstubAllEnvs();
    expect(bin).toContain(dir);
    const check = () =>
      runOn(
        { "apt-get": null },
        `LOCKEDCRON_CACHE= ${name}="${dir}" sh tools/prerequisites.sh demo`,
      ).status;
    expect(check()).toBe(1);
    mkdirSync(bin, { recursive: true });
    writeFileSync(join(bin, "valkey-server"), "", { mode: 0o755 });
    expect(check()).toBe(0);
  },
);
