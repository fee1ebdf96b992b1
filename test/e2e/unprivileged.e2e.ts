/** The commands of a newcomer where the machine allows less. It takes root to imitate those settings. */
import { existsSync } from "node:fs";
import { cp, mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ROOT, runCommand, type Ended } from "../../tools/ci/command.ts";
import { cacheDir } from "../../tools/cluster/paths.ts";
import { run } from "../../tools/cluster/run.ts";
import { CONTROL_PLANE_TOOLS, ensureTools } from "../../tools/cluster/tools.ts";
import { PATIENCE_VARIABLE, TEST_PATIENCE_MS } from "../../tools/until.ts";
import { cloneInto } from "../docs/newcomer.ts";

const PATIENCE = `${PATIENCE_VARIABLE}=${TEST_PATIENCE_MS}`;

const without = (capabilities: string, ...argv: string[]): Promise<Ended> =>
  runCommand(
    [
      "setpriv",
      `--bounding-set=${capabilities}`,
      `--inh-caps=${capabilities}`,
      "env",
      PATIENCE,
      ...argv,
    ],
    { quiet: true },
  );

const FAILOVER = /Sentinel failover: .* scheduled times ([1-9]\d*), Jobs \1\n/;

describe("root in a container", () => {
  const CONTAINER = "-sys_admin,-net_admin";

  test("sees the demo through its Sentinel failover, and reads what is left out", async () => {
    const { code, output } = await without(CONTAINER, "make", "demo", "DEMO_FLAGS=--short");
    expect(output).toMatch(/^Not shown: real pods .* network namespaces or mounts;/m);
    expect(output).toMatch(FAILOVER);
    expect(code).toBe(0);
  });

  test("is refused real pods in one line, also if it may mount", async () => {
    const up = ["node", "tools/cluster/main.ts", "up", "--mode=nodes", "--name=refused"];
    const { code, output } = await without("-net_admin", ...up);
    expect(output).toMatch(/^mode nodes .* may not create network namespaces;.*\n$/);
    expect(code).toBe(1);
  });

  test.each([0, 1])(
    "skips the tests with real pods, and with NO_SKIPS=%i ends with that code",
    async (strict) => {
      const { code, output } = await without(
        CONTAINER,
        `NO_SKIPS=${strict}`,
        "node",
        "tools/test.ts",
        "nodes",
      );
      expect(output).toMatch(/^Left out: tests with real pods/m);
      expect(output).toMatch(new RegExp(`passed, ${strict} failed, \\d+ skipped\n$`));
      expect(code).toBe(strict);
    },
  );
});

describe("a user without root, Redis or Go", () => {
  const NOBODY = 65534;
  let home: string;

  /** A PATH without those programs, and an apt that takes Redis for not installed. */
  async function hidePrograms(): Promise<void> {
    await mkdir(join(home, "bin"));
    for (const dir of ["/usr/local/bin", "/usr/bin"]) {
      for (const name of await readdir(dir)) {
        const [file, link] = [join(dir, name), join(home, "bin", name)];
        if (/^(redis-.*|valkey-.*|go|micromamba)$/.test(name)) continue;
        if (existsSync(file) && !existsSync(link)) await symlink(file, link);
      }
    }
    const installed = (await readFile("/var/lib/dpkg/status", "utf8")).split("\n\n");
    const others = installed.filter((entry) => !entry.startsWith("Package: redis"));
    await writeFile(join(home, "status"), others.join("\n\n"));
    await writeFile(join(home, "apt.conf"), `Dir::State::status "${home}/status";\n`);
  }

  beforeAll(async () => {
    home = await mkdtemp(join(tmpdir(), "lc-"));
    // The user may not be able to read this checkout, or root's cache.
    await cloneInto(join(home, "clone"));
    await rm(join(home, "clone/node_modules"));
    await run("cp", ["-a", join(ROOT, "node_modules"), join(home, "clone")]);
    const tools = await ensureTools([...CONTROL_PLANE_TOOLS, "helm"], console.error);
    for (const file of Object.values(tools)) {
      await cp(file, join(home, ".cache/lockedcron", relative(cacheDir(), file)));
    }
    await hidePrograms();
    await run("chown", ["-hR", `${NOBODY}:${NOBODY}`, home]);
  });
  afterAll(() => rm(home, { recursive: true, force: true }));

  function asUser(...argv: string[]): Promise<string> {
    const user = [`--reuid=${NOBODY}`, `--regid=${NOBODY}`, "--clear-groups"];
    const unset = [
      "LOCKEDCRON_CACHE",
      "LOCKEDCRON_RUN",
      "XDG_CACHE_HOME",
      "XDG_RUNTIME_DIR",
      "NODE_COMPILE_CACHE",
    ];
    const env = [
      `HOME=${home}`,
      `TMPDIR=${home}`,
      `PATH=${home}/bin`,
      `APT_CONFIG=${home}/apt.conf`,
      PATIENCE,
    ];
    const words = [...user, "env", ...unset.map((name) => `--unset=${name}`), ...env, ...argv];
    return run("setpriv", words, { cwd: join(home, "clone") });
  }

  test("gets Redis into the cache, and sees the demo through its Sentinel failover", async () => {
    const output = await asUser("npm", "run", "demo", "--", "--short");
    expect(output).toContain("unpacking Debian packages into the cache: redis-server\n");
    expect(output).toMatch(/^Not shown: real pods .* network namespaces, mounts or cgroups;/m);
    expect(output).toMatch(FAILOVER);
  });

  test("makes a release, and buildah's store is removed", async () => {
    expect(await asUser("make", "release", "BASES=stand-ins")).toMatch(
      / lockedcron-image-.*\.tar\n.* lockedcron-manual-[\d.]+\.tgz\n/s,
    );
    expect(await readdir(join(home, ".cache/lockedcron/buildah"))).toEqual([]);
  });
});
