/**
 * `make install` in a clone, in order, as a person gets to a running operator: with buildah, a registry that wants a login, and a
 * node that pulls from it. The base image is a stand-in in that registry, where the person's registries.conf sends buildah.
 */
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { startCluster, type NodesCluster } from "../../tools/cluster/cluster.ts";
import { isOnOverlay } from "../../tools/cluster/node.ts";
import { ensureProgram } from "../../tools/cluster/packages.ts";
import { run, RunError } from "../../tools/cluster/run.ts";
import { baseNames } from "../../tools/release/bases.ts";
import { REDIS_IMAGE, standIn } from "../../tools/release/stand-ins.ts";
import { ensureTools } from "../../tools/cluster/tools.ts";
import { PATIENCE_MS } from "../../tools/until.ts";
import { cloneInto } from "../docs/newcomer.ts";
import { LOGIN, PASSWORD, startRegistry, USER, type Registry } from "./registry.ts";
import { ON_KIND } from "./site.ts";

const NAMESPACE = "cron";
const [OWN, OTHER] = process.arch === "arm64" ? ["arm64", "amd64"] : ["amd64", "arm64"];

interface Manifest {
  readonly manifests: readonly { digest: string; platform: { architecture: string } }[];
  readonly config: { readonly digest: string };
}

interface Image {
  readonly architecture: string;
  readonly config: { readonly Labels: Readonly<Record<string, string>> };
}

describe.skipIf(ON_KIND)("make install", () => {
  const stack = new AsyncDisposableStack();
  let cluster: NodesCluster;
  let registry: Registry;
  let context: string;
  let env: Record<string, string>;
  const at = (...path: string[]): string => join(cluster.dir, "person", ...path);
  const kubectl = (...args: string[]) => cluster.kubectl([`--namespace=${NAMESPACE}`, ...args]);
  const buildah = async (...args: string[]) => (await run("buildah", args, { env })).trim();

  /** The files of a person whose current context is another one, and whose login is only for the base image. */
  async function setUpPerson(): Promise<void> {
    await mkdir(at(".config/containers"), { recursive: true });
    await cloneInto(at("clone"));
    const { helm } = await ensureTools(["helm"], console.error);
    const kubeconfig = JSON.parse(await cluster.kubectl(["config", "view", "--raw", "-o=json"]));
    context = kubeconfig["current-context"];
    const driver = (await isOnOverlay(at())) ? "vfs" : "overlay";
    const { host } = registry;
    const [prefix] = (await baseNames()).runtime.split("/");
    const files = {
      kubeconfig: JSON.stringify({ ...kubeconfig, "current-context": "another" }),
      "auth.json": JSON.stringify({ auths: { [`${host}/bases`]: { auth: LOGIN } } }),
      "storage.conf": `[storage]\ndriver = "${driver}"\ngraphroot = "${at("store")}"\nrunroot = "${at("run")}"\n`,
      ".config/containers/registries.conf": [
        `[[registry]]\nlocation = "${host}"\ninsecure = true\n`,
        `[[registry]]\nprefix = "${prefix}"\nlocation = "${host}/bases/${prefix}"\ninsecure = true\n`,
      ].join(""),
    };
    for (const [name, text] of Object.entries(files)) await writeFile(at(name), text);
    env = {
      PATH: [dirname(helm), dirname(cluster.kubectlPath), process.env["PATH"]].join(":"),
      KUBECONFIG: at("kubeconfig"),
      REGISTRY_AUTH_FILE: at("auth.json"),
      CONTAINERS_STORAGE_CONF: at("storage.conf"),
      HOME: at(),
      BUILDAH_ISOLATION: "chroot",
    };
  }

  /** Nothing runs on the other processor, so its base is empty. */
  async function pushBases(): Promise<void> {
    const { runtime } = await baseNames();
    const there = (name: string): string => `docker://${registry.host}/bases/${name}`;
    const pull = (archive: string) => buildah("pull", "--quiet", `docker-archive:${archive}`);
    const empty = await buildah("from", "scratch");
    await buildah("config", `--arch=${OTHER}`, `--label=base=${OTHER}`, empty);
    const images = [
      await pull(await standIn("distroless", runtime)),
      await buildah("commit", "--quiet", "--rm", empty, "localhost/empty"),
    ];
    await buildah("manifest", "create", "localhost/bases");
    for (const id of images) {
      await buildah("manifest", "add", "localhost/bases", `containers-storage:${id}`);
    }
    await buildah("manifest", "push", "--all", "localhost/bases", there(runtime));
  }

  beforeAll(async () => {
    await ensureProgram("buildah", console.error);
    cluster = stack.use(await startCluster({ mode: "nodes", log: console.error }));
    registry = stack.use(await startRegistry(cluster));
    await setUpPerson();
    await Promise.all([pushBases(), cluster.loadImage(await standIn("valkey", REDIS_IMAGE))]);
  });
  afterAll(() => stack.disposeAsync());

  async function makeInstall(...more: string[]): Promise<{ out: string; error?: string }> {
    const where = [
      `REGISTRY=${registry.host}/team`,
      `CONTEXT=${context}`,
      `NAMESPACE=${NAMESPACE}`,
    ];
    const args = ["install", ...where, "BUILDER=buildah", `TIMEOUT=${PATIENCE_MS / 1000}`, ...more];
    const ended = await run("make", args, { cwd: at("clone"), env }).then(
      (out) => ({ out }),
      (error: unknown) => {
        if (!(error instanceof RunError)) throw error;
        return { out: error.stdout, error: error.stderr };
      },
    );
    const printed = Object.values(ended).join("");
    console.error(printed);
    for (const secret of [PASSWORD, LOGIN]) expect(printed).not.toContain(secret);
    return ended;
  }

  /** The digest of the image in the Deployment. */
  async function installed(): Promise<string> {
    const path = "{.spec.template.spec.containers[0].image}";
    const image = await kubectl("get", "deployment/lockedcron", `--output=jsonpath=${path}`);
    const [name, digest = ""] = image.split("@");
    expect(name).toBe(`${registry.host}/team/lockedcron`);
    return digest;
  }

  /** Of the images in a list. The list, each image and its base must agree. */
  async function processorsOf(digest: string): Promise<string[]> {
    const read = <T = Manifest>(path: string) => registry.read<T>(`team/lockedcron/${path}`);
    const found: string[] = [];
    for (const entry of (await read(`manifests/${digest}`)).manifests) {
      const { config } = await read(`manifests/${entry.digest}`);
      const { architecture, config: inner } = await read<Image>(`blobs/${config.digest}`);
      expect(entry.platform.architecture).toBe(architecture);
      expect(inner.Labels["base"] ?? OWN).toBe(architecture);
      found.push(architecture);
    }
    return found.toSorted();
  }

  it("leaves the cluster unchanged when the registry refuses the push", async () => {
    const state = () => kubectl("get", "namespaces,crds,clusterroles,secrets", "--output=name");
    const before = await state();
    const { error } = await makeInstall();
    expect(error).toMatch(/could not push .*(unauthorized|authentication required)/s);
    expect(error).toContain(`buildah login ${registry.host}`);
    expect(await state()).toBe(before);
  });

  it("says that the node cannot pull the image, and what to do", async () => {
    await run("buildah", ["login", `--username=${USER}`, "--password-stdin", registry.host], {
      env,
      stdin: PASSWORD,
    });
    await writeFile(at("first.yaml"), "replicas: 1\nredis: { quarantineSeconds: 0 }\n");
    const { error } = await makeInstall(`VALUES=${at("first.yaml")}`);
    expect(error).toMatch(/pod\/lockedcron\S+: (ErrImagePull|ImagePullBackOff).*imagePullSecrets/s);
  });

  it("installs with a pull secret, for the processor of the node, and passes helm test", async () => {
    const login = [`--docker-username=${USER}`, `--docker-password=${PASSWORD}`];
    const server = `--docker-server=${registry.host}`;
    await kubectl("create", "secret", "docker-registry", "pull", server, ...login);
    const values = at('my "values", 2.yaml');
    await writeFile(values, "imagePullSecrets: [{ name: pull }]\n");
    const { out, error } = await makeInstall(`VALUES=${values}`);
    expect(error).toBeUndefined();
    expect(out).toContain(`LockedCronJob runs in ${context}`);
    expect(out).toContain("--namespace=default apply -f examples/every-minute.yaml");
    const phase = await kubectl("get", "pod/lockedcron-check", "-o=jsonpath={.status.phase}");
    expect(phase).toBe("Succeeded");
    expect(await processorsOf(await installed())).toEqual([OWN]);
  });

  it("rolls out changed sources, for two processors, and keeps the values", async () => {
    const before = await installed();
    const main = at("clone/src/main.ts");
    const line = 'console.error("the changed source");';
    await writeFile(main, (await readFile(main, "utf8")).replace("\n", `\n${line}\n`));
    const node = {
      apiVersion: "v1",
      kind: "Node",
      metadata: { name: "other" },
      spec: { unschedulable: true },
      status: { nodeInfo: { operatingSystem: "linux", architecture: OTHER } },
    };
    await cluster.kubectl(["create", "--filename=-"], { stdin: JSON.stringify(node) });
    expect((await makeInstall()).error).toBeUndefined();
    expect(await installed()).not.toBe(before);
    expect(await processorsOf(await installed())).toEqual(["amd64", "arm64"]);
    const selector = "--selector=app.kubernetes.io/component=operator";
    expect(await kubectl("logs", selector, "--tail=-1")).toContain("the changed source");
    const kept = "{.spec.replicas} {.spec.template.spec.imagePullSecrets[*].name}";
    expect(await kubectl("get", "deployment/lockedcron", `-o=jsonpath=${kept}`)).toBe("1 pull");
  });
});
