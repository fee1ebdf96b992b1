/** The question and the errors of `make install`. Scripts stand in for its programs; test/e2e/install.test.ts has the real ones. */
import { existsSync } from "node:fs";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { ROOT } from "../../tools/ci/command.ts";
import { messageOf } from "../../tools/cluster/errors.ts";
import { run } from "../../tools/cluster/run.ts";
import { install } from "../../tools/install/install.ts";
import { settingsOf } from "../../tools/install/settings.ts";

const DIGEST = `sha256:${"a".repeat(64)}`;
const KUBECONFIG = {
  "current-context": "prod",
  contexts: ["prod", "stage"].map((name) => ({ name, context: { cluster: name } })),
  clusters: ["prod", "stage"].map((name) => ({
    name,
    cluster: { server: `https://me:hunter2@${name}.invalid` },
  })),
};
const READY = {
  kind: "Deployment",
  metadata: { name: "lockedcron" },
  status: { replicas: 1, updatedReplicas: 1, readyReplicas: 1 },
};

/** For each program: a part of its words, and what the shell does then. The first that fits counts. */
type Programs = Record<string, Record<string, string> | undefined>;

const print = (value: unknown): string => `echo '${JSON.stringify(value)}'`;
const refuse = (text: string): string => `echo '${text}' >&2; exit 1`;
const nodes = (...platforms: string[]): Programs => ({
  kubectl: { "get nodes": `printf '${platforms.map((one, i) => `n${i} ${one}\\n`).join("")}'` },
});

const HEALTHY: Programs = {
  kubectl: {
    "config view": print(KUBECONFIG),
    "get nodes": "echo n0 linux/amd64",
    "get deployments": print({ items: [READY] }),
    "get pods": print({ items: [] }),
  },
  helm: {
    "version --short": "echo v3.14.0+gc309b6f",
    "get values": print({ watchNamespaces: [] }),
  },
  docker: {
    "buildx version": "echo github.com/docker/buildx v0.20.0",
    "imagetools inspect": print({ digest: DIGEST }),
  },
  podman: {},
  buildah: {},
  node: {},
  chmod: {},
};

let dir: string;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), "install-"));
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(dir, { recursive: true });
});

const envOf = (variables: Record<string, string>): NodeJS.ProcessEnv =>
  Object.fromEntries(
    Object.entries({ REGISTRY: "registry.invalid/team", ...variables }).map(([name, value]) => [
      `LOCKEDCRON_INSTALL_${name}`,
      value,
    ]),
  );

/**
 * @param changed a program that is undefined is missing
 * @param typed what the person types; without it, there is no terminal
 */
async function attempt(variables: Record<string, string>, changed: Programs = {}, typed?: string) {
  const log = join(dir, "calls");
  await writeFile(log, "");
  for (const [name, healthy] of Object.entries(HEALTHY)) {
    if (name in changed && changed[name] === undefined) continue;
    const cases = [changed[name], healthy].flatMap((one) => Object.entries(one ?? {}));
    const script = [
      "#!/bin/sh",
      `echo ${name} "$*" >>'${log}'`,
      'case "$*" in',
      ...cases.map(([words, action]) => `*'${words}'*) ${action};;`),
      "esac",
    ];
    await writeFile(join(dir, name), script.join("\n"), { mode: 0o755 });
  }
  vi.stubEnv("PATH", dir);
  const said: string[] = [];
  const input = Object.assign(Readable.from([typed ?? "y\n"]), { isTTY: typed !== undefined });
  const say = (line: string): void => void said.push(line);
  const error = await install(settingsOf(envOf(variables)), { input, say }).catch(messageOf);
  const calls = (await readFile(log, "utf8")).trim().split("\n");
  const changes = calls.filter((call) => /^helm (test|upgrade(?!.*--dry-run))/.test(call));
  return { said: said.join("\n"), error, calls, changes };
}

const STAGE = { CONTEXT: "stage" };

describe("the question", () => {
  it("names the current context, and a yes installs there", async () => {
    const { said, error, changes } = await attempt({}, {}, "y\n");
    expect(said).toMatch(/^Context: +prod \(https:\/\/me:\*\*\*@prod.invalid\).*prod\? \[y\/N\]/s);
    expect(error).toBeUndefined();
    expect(changes[0]).toContain("--kube-context=prod");
  });

  it.each(["n\n", "\n", "yes, but\n", ""])("ends on %j, before the cluster is asked", async (t) => {
    const { error, calls } = await attempt({}, {}, t);
    expect(error).toContain("You did not say yes");
    expect(calls.filter((call) => /context=|build /.test(call))).toEqual([]);
  });

  it("is an error without a terminal, also if a yes is piped in", async () => {
    const { error, changes } = await attempt({});
    expect(error).toMatch(/no terminal.*CONTEXT=prod$/);
    expect(changes).toEqual([]);
  });

  it("is left out with CONTEXT, to which each call is pinned", async () => {
    vi.stubEnv("HELM_KUBEAPISERVER", "https://other.invalid");
    const helm = { upgrade: '[ -z "$HELM_KUBEAPISERVER" ]' };
    const { said, error, calls, changes } = await attempt(STAGE, { helm });
    expect(error).toBeUndefined();
    expect(said).not.toContain("[y/N]");
    expect(changes).toHaveLength(2);
    expect(calls.filter((call) => /^(kubectl|helm)(?!.*context=stage )/.test(call))).toEqual([
      "kubectl version --client",
      "helm version --short",
      "kubectl config view --output=json",
    ]);
  });
});

describe("one error, and the cluster is unchanged", () => {
  const none = { docker: undefined, podman: undefined, buildah: undefined };
  it.each<[string, Programs, RegExp]>([
    ["no kubectl", { kubectl: undefined }, /^kubectl is not in your PATH. Install it: https/],
    ["no helm", { helm: undefined }, /^helm is not in your PATH. Install it: https/],
    ["an old helm", { helm: { version: "echo v3.9.4" } }, /^helm is v3.9.4. Install 3.14/],
    ["no builder", none, /^No program can build.*buildah is not in your PATH.\nInstall/s],
    ["no engine", { ...none, docker: { info: refuse("no daemon") } }, /no daemon.*start docker/s],
    ["no kubeconfig", { kubectl: { view: print({ contexts: null }) } }, /Set KUBECONFIG/],
    [
      "no answer of the cluster",
      { kubectl: { "--raw": refuse("connection refused") } },
      /cannot reach .* stage, at .*stage.invalid:\n  connection refused\nCheck your network/,
    ],
    [
      "no right to list nodes",
      { kubectl: { "get nodes": refuse("Forbidden") } },
      /Forbidden.*PLATFORMS=/s,
    ],
    ["no node with Linux", nodes("windows/amd64"), /no node with Linux.*PLATFORMS=/],
    [
      "a processor without a base image",
      nodes("linux/arm64", "linux/riscv64"),
      /node n1 is linux\/riscv64.*PLATFORMS=linux\/arm64.*nodeSelector/s,
    ],
    [
      "wrong values",
      { helm: { "--dry-run": refuse("bad: redis://a:hunter2@b") } },
      /bad: redis:\/\/a:\*\*\*@b.*VALUES/s,
    ],
    ["broken sources", { node: { bundle: refuse("bad token") } }, /sources do not build.*bad/s],
    [
      "a refused push that buildah hides",
      { ...none, buildah: { "--digestfile": ":", "manifest push": refuse("denied") } },
      /buildah could not push.*denied/s,
    ],
    ["a failed build", { docker: { "buildx build": refuse("no space") } }, /not build.*no space/s],
    [
      "a refused push",
      { docker: { "--push": refuse("denied") } },
      /could not push registry.invalid\/team\/lockedcron:.*denied.*docker login registry.invalid\n/s,
    ],
  ])("for %s", async (_, programs, wanted) => {
    const { error, changes } = await attempt(STAGE, programs);
    expect(error).toMatch(wanted);
    expect(changes).toEqual([]);
  });

  it("for an unknown context", async () => {
    const { error, changes } = await attempt({ CONTEXT: "prd" });
    expect(error).toMatch(/^CONTEXT=prd: kubectl has no such context.* prod, stage$/);
    expect(changes).toEqual([]);
  });
});

describe("the image", () => {
  it("is one list for mixed nodes, and is installed by its digest", async () => {
    const mixed = nodes("linux/arm64", "windows/amd64", "linux/amd64", "linux/arm64");
    const { calls, changes } = await attempt(STAGE, mixed);
    const pushed = calls.flatMap((call) => /--platform=(\S+).*--push/.exec(call)?.[1] ?? []);
    expect(pushed).toEqual(["linux/amd64", "linux/arm64"]);
    expect(calls.join("\n")).toMatch(/imagetools create --tag=(\S+) \1-amd64 \1-arm64$/m);
    expect(changes[0]).toContain(`image.digest=${DIGEST} `);
  });

  it("is for PLATFORMS, whatever the nodes are", async () => {
    const { calls } = await attempt({ ...STAGE, PLATFORMS: "linux/s390x" }, nodes("linux/arm"));
    expect(calls.join("\n")).toMatch(/--platform=linux\/s390x .*--push/);
  });

  it("is built by podman if that plays docker, and goes by its tag if no digest is told", async () => {
    const { calls, changes } = await attempt(STAGE, { docker: { buildx: "echo buildah 1.39" } });
    expect(calls.join("\n")).toMatch(/^podman manifest push/m);
    expect(changes[0]).toMatch(/image.tag=[\d.]+-\d{8}T\d{6} --set-string=image.digest= /);
  });
});

it("passes on what the chart has found, and none of its other notes", async () => {
  const notes = String.raw`Wait for it\n\nPrometheus:\n  selected\n\nMetrics: limited\n\nCheck it`;
  const { said } = await attempt(STAGE, { helm: { upgrade: `printf '${notes}'` } });
  expect(said).toContain("Prometheus:\n  selected\nMetrics: limited\nWaiting");
  expect(said).not.toContain("Wait for it");
});

it("a failed helm test shows the log of its pod", async () => {
  const pod = { kind: "Pod", metadata: { name: "check" }, status: { phase: "Failed" } };
  const { error } = await attempt(STAGE, {
    helm: { "test lockedcron": refuse("pod check failed") },
    kubectl: { " logs ": "echo no Redis", "component=check": print({ items: [pod] }) },
  });
  expect(error).toMatch(/^helm test failed:.*pod check failed.*no Redis.*make install again/s);
});

it("a failed upgrade names the way back, and a failed first installation does not", async () => {
  const helm = { "test lockedcron": refuse("failed") };
  const old = { "component!=check --output": print({ items: [READY] }) };
  expect((await attempt(STAGE, { helm, kubectl: old })).error).toMatch(
    /To go back: helm --kube-context=stage .*rollback lockedcron$/,
  );
  expect((await attempt(STAGE, { helm })).error).not.toContain("rollback");
});

it.each([
  [[], "default"],
  [["apps", "more"], "apps"],
])("with watchNamespaces %j, the first job goes into %s", async (watchNamespaces, wanted) => {
  const { said } = await attempt(STAGE, { helm: { "get values": print({ watchNamespaces }) } });
  expect(said).toContain(`kubectl --context=stage --namespace=${wanted} apply -f examples/`);
});

describe("the variables", () => {
  it.each([
    ["REGISTRY", "", /^REGISTRY is missing/],
    ["REGISTRY", "https://r.invalid", /^REGISTRY=https:\/\/r.invalid: write it without a scheme/],
    ["REGISTRY", "me:hunter2@r.invalid", /^REGISTRY=\*\*\*@r.invalid: write no login/],
    ["REGISTRY", "r.invalid/Team", /lower case/],
    ["REGISTRY", "r.invalid/team:1", /without a tag/],
    ["REGISTRY", "r.invalid/a,replicas=0", /^REGISTRY=/],
    ["REGISTRY", "team", /REGISTRY=docker.io\/team$/],
    ["NAMESPACE", "--all", /^NAMESPACE=--all: write/],
    ["VALUES", "missing.yaml", /^VALUES=missing.yaml: .* is no file/],
    ["VALUES", ".", /is no file/],
    ["PLATFORMS", "linux/arm", /^PLATFORMS=linux\/arm: write/],
    ["BUILDER", "kaniko", /^BUILDER=kaniko: write one of docker/],
    ["TIMEOUT", "5m", /^TIMEOUT=5m: write a number of seconds/],
  ])("refuse %s=%s", (name, value, wanted) => {
    expect(() => settingsOf(envOf({ [name]: value }))).toThrow(wanted);
  });

  it.each(["localhost", "localhost:5000", "10.0.0.1:5000/a_b/c-d", "ghcr.io/me/"])(
    "take REGISTRY=%s",
    (REGISTRY) => {
      expect(settingsOf(envOf({ REGISTRY })).registry).toBe(REGISTRY.replace(/\/$/, ""));
    },
  );

  it("are not taken from the environment of make", async () => {
    const env = { REGISTRY: "https://exported.invalid" };
    await expect(
      run("make", ["--old-file=deps", "install"], { cwd: ROOT, env }),
    ).rejects.toMatchObject({
      stderr: expect.stringContaining("error: REGISTRY is missing"),
    });
  });

  it("stay text for make and for the shell", async () => {
    const touch = `touch ${dir}/ran`;
    const text = `$(shell ${touch}) '; ${touch}; "\`${touch}\`" #`;
    const names = ["REGISTRY", "CONTEXT", "NAMESPACE", "VALUES", "PLATFORMS", "BUILDER", "TIMEOUT"];
    const args = ["--old-file=deps", "install", ...names.map((name) => `${name}=${text}`)];
    await expect(run("make", args, { cwd: ROOT })).rejects.toMatchObject({
      stderr: expect.stringContaining(`error: REGISTRY=${text}: `),
    });
    expect(existsSync(join(dir, "ran"))).toBe(false);
  });
});
