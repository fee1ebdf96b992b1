/** The order in which the programs of the test cluster are got. Scripts stand in for micromamba and Go, and say how they were called. */
import { spawnSync } from "node:child_process";
import { mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { pinnedBinary } from "../../tools/cluster/binaries.ts";
import { ensureProgram, findProgram } from "../../tools/cluster/packages.ts";
import { ensureTools, toolStatus, type Tool } from "../../tools/cluster/tools.ts";

/** Each program that it installs has the words of its command line. */
const MICROMAMBA = `words="$*"
while [ "$1" != --prefix ]; do shift; done
mkdir -p "$2/bin"
for program in kubectl kubelet helm; do echo "$words" >"$2/bin/$program"; done`;
const GO = `if [ "$1" = env ]; then echo go1.99; exit; fi
while [ "$1" != -o ]; do shift; done
echo built >"$2"`;

let dir: string;
let said: string[];
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), "lc-"));
  said = [];
  await mkdir(join(dir, "path"));
  for (const name of ["flock", "mkdir", "cp"]) {
    await symlink((await findProgram(name)) ?? name, join(dir, "path", name));
  }
  vi.stubEnv("PATH", join(dir, "path"));
  vi.stubEnv("LOCKEDCRON_CACHE", join(dir, "cache"));
  vi.stubEnv("OFFLINE", "1");
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(dir, { recursive: true, force: true });
});

const onPath = (name: string, script: string): Promise<void> =>
  writeFile(join(dir, "path", name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });

async function inCache(tool: Tool): Promise<void> {
  const { file } = await pinnedBinary(tool);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, "cached\n");
}

/** What each program has in it. */
async function get(...tools: Tool[]): Promise<string[]> {
  const files = await ensureTools(tools, (line) => said.push(line));
  return Promise.all(tools.map((tool) => readFile(files[tool], "utf8")));
}

test("packages in pinned versions come before a build, and need no Go", async () => {
  await onPath("micromamba", MICROMAMBA);
  const [kubectl, helm, helm3] = await get("kubectl", "helm", "helm3");
  const [status] = await toolStatus(["kubectl"]);
  expect(kubectl).toContain("--override-channels --channel conda-forge ");
  expect(kubectl).toContain(`kubernetes-client==${status?.version.slice(1)}\n`);
  expect(helm).toMatch(/ kubernetes-helm==4\.\d+\.\d+\n/);
  expect(helm3).toMatch(/ kubernetes-helm==3\.\d+\.\d+\n/);
  expect(await readdir(join(dir, "cache/conda"))).toEqual([]);
});

test("the cache comes first, in either version", async () => {
  await onPath("micromamba", MICROMAMBA);
  await inCache("helm");
  const first = await get("kubectl", "helm");
  expect(first[1]).toBe("cached\n");
  said = [];
  vi.stubEnv("OFFLINE", "");
  vi.stubEnv("LOCKEDCRON_RELEASES", "no address");
  expect(await get("kubectl", "helm")).toEqual(first);
  expect(said).toEqual([]);
});

test("the programs of Kubernetes have one version, also if the cache has some of another", async () => {
  await onPath("micromamba", MICROMAMBA);
  await inCache("kubectl");
  const [kubectl, kubelet] = await get("kubectl", "kubelet");
  expect(kubectl).toMatch(/kubernetes-client==(\S+) kubernetes-node==\1\n/);
  expect(kubelet).toBe(kubectl);
});

test("without micromamba the program is built", async () => {
  await onPath("go", GO);
  expect(await get("kubectl")).toEqual(["built\n"]);
  expect(said.join("\n")).not.toContain("conda");
});

test("if micromamba fails, its reason is shown and the program is built", async () => {
  await onPath("micromamba", "echo no such package >&2; exit 1");
  await onPath("go", GO);
  expect(await get("kubectl")).toEqual(["built\n"]);
  expect(said).toContain("conda-forge failed for kubernetes: no such package");
});

test("Go is asked for by the program that no package has", async () => {
  await onPath("micromamba", MICROMAMBA);
  await expect(get("kubectl", "etcd")).rejects.toThrow(
    /^etcd must be built from Go modules, but go is not installed/,
  );
});

/** A micromamba whose one package has this program. */
async function packaged(spec: string, name: string, script: string): Promise<void> {
  await onPath("packaged", script);
  await onPath(
    "micromamba",
    `case "$*" in *" ${spec}="*) ;; *) exit 1 ;; esac
    while [ "$1" != --prefix ]; do shift; done
    mkdir -p "$2/bin" && cp ${dir}/path/packaged "$2/bin/${name}"`,
  );
}

test("conda-forge's Go builds a program if the machine's is too old", async () => {
  await onPath("go", "echo go1.9.7");
  await packaged("go-nocgo", "go", GO);
  expect(await get("etcd")).toEqual(["built\n"]);
});

const redis = () => ensureProgram("redis-server", (line) => said.push(line));

test("the machine's Valkey serves as Redis", async () => {
  await onPath("valkey-server", "echo Valkey server v=10.0.1");
  expect(await redis()).toBe(join(dir, "path/valkey-server"));
});

test("beside a Redis that is too old, Valkey is installed into the cache, once", async () => {
  await onPath("redis-server", "echo Redis server v=6.2.6");
  await packaged("valkey-server", "valkey-server", "echo Valkey server v=9.0.3");
  const inCacheDir = join(dir, "cache/packages/bin/valkey-server");
  expect([await redis(), await redis()]).toEqual([inCacheDir, inCacheDir]);
  expect(said).toHaveLength(1);
});

test.each([
  ["Redis", undefined, /^this machine lacks redis-server .*\n.*dnf install valkey/],
  ["Go", "valkey-server", /^etcd must be built .* go is not installed.\nInstall Go/],
])(
  "set-up without %s ends before it installs anything, and says what to run",
  async (_, has, says) => {
    if (has) await onPath(has, "echo v=9.0.3");
    const ended = spawnSync(process.execPath, ["tools/setup.ts", "demo"], { encoding: "utf8" });
    expect(ended).toMatchObject({ status: 1, stdout: "", stderr: expect.stringMatching(says) });
    expect(ended.stderr).not.toMatch(/^ +at /m);
  },
);
