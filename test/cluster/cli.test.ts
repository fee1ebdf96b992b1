import { chmod, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, test, vi } from "vitest";
import { startCluster } from "../../tools/cluster/cluster.ts";
import { say, useOwnRunDir } from "./testing.ts";

useOwnRunDir();

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

test.each([
  [[], /no command: say up, down, status or tools/],
  [["ups"], /ups: no such command/],
  [["up", "--frob"], /Unknown option '--frob'/],
  [["up", "--mode", "foo"], /--mode foo: must be one of control-plane, nodes/],
  [["up", "--mode", "nodes", "--nodes", "0"], /--nodes 0: must be a whole number of 1 or more/],
  [["up", "--mode", "nodes", "--nodes", "51"], /--nodes 51: must be a whole number from 1 to 50/],
  [["up", "--mode", "control-plane", "--nodes", "2"], /--nodes 2: mode control-plane has none/],
  [["up", "--name", "A_b"], /--name A_b: must be 1 to 20 lower-case/],
  [["up", "--mode", "nodes", "--kubeconfig", "x"], /--kubeconfig goes with --mode existing/],
  [["up", "--all", "x"], /up takes no --all; x: unexpected/],
  [["down", "--name", "a", "--all"], /--name or --all, not both/],
  [["tools", "frob"], /frob: no such tool; there are etcd/],
])("a wrong command line is one message and exit code 2: %j", async (argv, message) => {
  const { code, out, err } = await say(...argv);
  expect({ code, out }).toEqual({ code: 2, out: "" });
  expect(err.split("\n")[0]).toMatch(message);
});

describe("binaries cannot be built", () => {
  async function buildWith(go: string | undefined): Promise<{ code: number; err: string }> {
    const dir = await mkdtemp(join(tmpdir(), "lc-"));
    try {
      if (go !== undefined) {
        await writeFile(join(dir, "go"), go);
        await chmod(join(dir, "go"), 0o755);
      }
      vi.stubEnv("LOCKEDCRON_CACHE", join(dir, "cache"));
      vi.stubEnv("PATH", dir);
      return await say("tools", "etcd");
    } finally {
      await rm(dir, { recursive: true });
    }
  }

  test("without Go: the way to it is named", async () => {
    const { code, err } = await buildWith(undefined);
    expect(code).toBe(1);
    expect(err).toMatch(/go is not installed\.\nInstall Go 1\.26 or newer/);
  });

  test("with an old Go: both versions are named", async () => {
    const { code, err } = await buildWith("#!/bin/sh\necho go1.19.8\n");
    expect(code).toBe(1);
    expect(err).toMatch(/built with Go 1\.26, but go1\.19\.8 is installed\.\nInstall Go/);
  });
});

describe("what a machine lacks is said in one message", () => {
  test("real pods without the means to create namespaces", async () => {
    vi.stubEnv("PATH", "");
    await expect(startCluster({ mode: "nodes" })).rejects.toThrow(
      /may not create network namespaces.* takes root.* use --mode simulated/,
    );
  });

  test("an existing cluster without a kubeconfig", async () => {
    vi.stubEnv("KUBECONFIG", "");
    try {
      await expect(startCluster({ mode: "existing" })).rejects.toThrow(/set KUBECONFIG/);
    } finally {
      vi.unstubAllEnvs();
    }
  });

  test("an existing cluster that does not answer", async () => {
    const dir = await mkdtemp(join(tmpdir(), "lc-"));
    try {
      const kubeconfig = join(dir, "config");
      await writeFile(
        kubeconfig,
        `apiVersion: v1
kind: Config
clusters: [{ name: gone, cluster: { server: "https://127.0.0.1:1" } }]
contexts: [{ name: gone, context: { cluster: gone, user: gone } }]
users: [{ name: gone, user: { token: none } }]
current-context: gone
`,
      );
      await expect(startCluster({ mode: "existing", kubeconfig })).rejects.toThrow(
        /config: no answer from https:\/\/127\.0\.0\.1:1: .*refused/,
      );
    } finally {
      await rm(dir, { recursive: true });
    }
  });
});
