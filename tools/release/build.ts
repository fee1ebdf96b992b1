/**
 * The operator's image, from the unmodified Dockerfile, by buildah: without Docker, and without a registry, as its bases
 * are the stand-ins under the same names, pinned by their digests as the real ones are in a release. `offline` takes the
 * bundle from this machine instead of the first stage, which needs npm's registry.
 */
import { createHash } from "node:crypto";
import { globSync } from "node:fs";
import { mkdir, mkdtemp, readFile, rename, stat, utimes, writeFile } from "node:fs/promises";
import { dirname, join, relative, resolve } from "node:path";
import { bundle } from "../image/bundle.ts";
import { ROOT } from "../ci/command.ts";
import { ClusterError } from "../cluster/errors.ts";
import { withFileLock } from "../cluster/flock.ts";
import { keepNewest } from "../cluster/images.ts";
import { ensureProgram } from "../cluster/packages.ts";
import { cacheDir, machinePath } from "../cluster/paths.ts";
import { reasonOf, run } from "../cluster/run.ts";
import { baseNames, type Bases } from "./bases.ts";
import { standIn, type StandIn } from "./stand-ins.ts";

export interface BuildOptions {
  /** Full name with tag. */
  readonly name: string;
  /** Default: all. */
  readonly stages?: "offline" | "all";
  readonly version?: string;
  readonly revision?: string;
  /** Address of the repository. */
  readonly source?: string | undefined;
  /** The context. With `offline`: sources with their node_modules, for this version's Dockerfile. */
  readonly root?: string;
  /** With `offline`: writes the bundle into a folder. Default: as this version does it. */
  readonly bundle?: (dir: string, root: string) => Promise<unknown>;
  /** Of the real bases, which are pulled then; without, the stand-ins. */
  readonly digests?: Bases | undefined;
  readonly log?: (line: string) => void;
}

/** Of these files and folders in `dir`. */
async function hashOf(dir: string, names: readonly string[]): Promise<string> {
  const hash = createHash("sha256");
  const patterns = names.flatMap((name) => [name, `${name}/**`]);
  const entries = globSync(patterns, { cwd: dir, withFileTypes: true });
  const files = entries.filter((e) => e.isFile()).map((e) => resolve(dir, e.parentPath, e.name));
  for (const file of files.toSorted()) {
    hash.update(`${relative(dir, file)}\0`).update(await readFile(file));
  }
  return hash.digest("hex");
}

/** npm's settings of this machine, as a file that the build sees as a secret: a mirror, its certificate. */
async function npmrc(dir: string): Promise<string> {
  const env = { PATH: machinePath() };
  const setting = async (name: string): Promise<string> => {
    const value = (await run("npm", ["config", "get", name], { cwd: dir, env })).trim();
    return value === "null" || value === "undefined" ? "" : `${name}=${value}\n`;
  };
  const file = join(dir, "npmrc");
  await writeFile(file, (await setting("registry")) + (await setting("cafile")), { mode: 0o600 });
  return file;
}

/** A base of the stages that are built, and the ARG that pins it. */
interface Base {
  readonly arg: string;
  readonly name: string;
  /** Where the stand-in is; of a real one only the digest is known. */
  readonly archive?: string;
  readonly digest?: string;
}

async function basesOf({ stages, digests }: BuildOptions): Promise<Base[]> {
  const names = await baseNames();
  const base = async (arg: string, stage: keyof Bases, kind: StandIn): Promise<Base> => {
    const name = names[stage];
    if (digests !== undefined) return { arg, name, digest: digests[stage] };
    return { arg, name, archive: await standIn(kind, name) };
  };
  const runtime = await base("RUNTIME_DIGEST", "runtime", "distroless");
  return stages !== "offline" ? [runtime, await base("NODE_DIGEST", "node", "node")] : [runtime];
}

/**
 * The sources that a build can see: .dockerignore hides everything, and then names the exceptions. .git is left out, so that the
 * tests, which give no `revision`, share one image between commits of the same sources.
 */
async function contextOf(root: string): Promise<string[]> {
  const rules = await readFile(join(root, ".dockerignore"), "utf8");
  return ["Dockerfile", ".dockerignore", ...(rules.match(/(?<=^!)(?!\.git\/).+/gm) ?? [])];
}

type Buildah = (...args: string[]) => Promise<string>;

/** Gives `body` a buildah with an empty store, and the folder of that store. One at a time on this machine. */
export async function withBuildah<T>(
  log: (line: string) => void,
  body: (buildah: Buildah, work: string) => Promise<T>,
): Promise<T> {
  const program = await ensureProgram("buildah", log);
  const home = join(cacheDir(), "buildah");
  const clear = async (): Promise<void> => {
    // Without root, layers have read-only folders and files of subordinate uids. Only buildah's user namespace may remove those.
    await run("rm", ["-rf", home]).catch(() => run(program, ["unshare", "rm", "-rf", home]));
    await mkdir(home, { recursive: true });
  };
  return withFileLock(join(cacheDir(), "locks", "buildah.lock"), async () => {
    // A build that was killed has left its store, of a gigabyte.
    await clear();
    const work = await mkdtemp(join(home, "work-"));
    const store = [`--root=${work}/root`, `--runroot=${work}/run`, "--storage-driver=vfs"];
    const buildah: Buildah = (...args) =>
      run(program, [...store, ...args]).catch((error: unknown) => {
        throw new ClusterError(`buildah ${args[0]} failed:\n${reasonOf(error)}`);
      });
    try {
      return await body(buildah, work);
    } finally {
      await clear();
    }
  });
}

/** The flags that pin the bases and fill the labels. Stand-ins are put into the store for it. */
async function buildArgs(buildah: Buildah, o: BuildOptions, bases: Base[]): Promise<string[]> {
  const given: Record<string, string | undefined> = {
    VERSION: o.version,
    REVISION: o.revision,
    SOURCE: o.source,
  };
  for (const { arg, name, archive, digest } of bases) {
    given[arg] = digest;
    if (archive === undefined) continue;
    await buildah("pull", "--quiet", `docker-archive:${archive}`);
    const found = await buildah("images", "--format", "{{.Digest}}", name);
    given[arg] = found.split("\n")[0];
  }
  return Object.entries(given).flatMap(([name, value]) =>
    value === undefined ? [] : ["--build-arg", `${name}=${value}`],
  );
}

/** @returns the archive (`docker save`), from the cache when nothing changed */
export function buildImage(o: BuildOptions): Promise<string> {
  const { log = () => {}, root = ROOT } = o;
  const isOffline = o.stages === "offline";
  const context = isOffline ? ROOT : root;
  return withBuildah(log, async (buildah, work) => {
    /** The archive for these inputs. If the cache lacks it, `make` puts the image into the store, and returns its name there. */
    async function cached(inputs: unknown[], make: () => Promise<string>): Promise<string> {
      const key = createHash("sha256").update(JSON.stringify(inputs)).digest("hex").slice(0, 12);
      const file = join(cacheDir(), "images", `operator-${key}.tar`);
      if (await exists(file)) {
        await utimes(file, new Date(), new Date());
        return file;
      }
      await mkdir(dirname(file), { recursive: true });
      await keepNewest(dirname(file), "operator");
      await buildah("push", "--quiet", await make(), `docker-archive:${work}/image.tar:${o.name}`);
      await rename(join(work, "image.tar"), file);
      return file;
    }

    if (isOffline) await (o.bundle ?? bundle)(join(work, "bundle/app"), root);
    const bases = await basesOf(o);
    const files = [await hashOf(context, await contextOf(context)), await hashOf(work, ["bundle"])];
    const built = await cached([o.version, o.revision, o.source, bases, files], async () => {
      log(`building ${o.name}`);
      const start = performance.now();
      const from = isOffline
        ? ["--build-context", `bundle=${join(work, "bundle")}`]
        : ["--secret", `id=npmrc,src=${await npmrc(work)}`];
      const pull = o.digests === undefined ? ["--pull-never"] : [];
      const how = ["--isolation", "chroot", ...pull, "--timestamp", "0"];
      const args = await buildArgs(buildah, o, bases);
      await buildah("bud", ...how, ...from, ...args, "--tag", o.name, context);
      log(`built ${o.name} in ${Math.round((performance.now() - start) / 1000)} s`);
      return o.name;
    });
    // Another name needs no other build.
    return cached([built, o.name], async () =>
      (await buildah("pull", "--quiet", `docker-archive:${built}`)).trim(),
    );
  });
}

const exists = (file: string): Promise<boolean> =>
  stat(file).then(
    () => true,
    () => false,
  );
