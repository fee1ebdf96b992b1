/** The real apt and dpkg-deb, with a repository in a folder. */
import { createHash } from "node:crypto";
import { cp, mkdir, mkdtempDisposable, readFile, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { unpackDebian } from "../../tools/cluster/apt.ts";
import { locate } from "../../tools/cluster/packages.ts";
import { installedDir } from "../../tools/cluster/paths.ts";
import { run } from "../../tools/cluster/run.ts";

/** Builds the package in `dir`. @returns its entry in the index */
async function pack(
  dir: string,
  name: string,
  fields: string,
  fill: (bin: string) => Promise<void>,
) {
  const root = join(dir, name);
  const control = `Package: ${name}\nVersion: 1\nArchitecture: all\n${fields}`;
  for (const folder of ["DEBIAN", "usr/bin"]) await mkdir(join(root, folder), { recursive: true });
  await writeFile(join(root, "DEBIAN/control"), control);
  await fill(join(root, "usr/bin"));
  await run("dpkg-deb", ["--nocheck", "--build", root, `${root}.deb`]);
  const bytes = await readFile(`${root}.deb`);
  const sum = createHash("sha256").update(bytes).digest("hex");
  return `${control}Filename: ${name}.deb\nSize: ${bytes.length}\nSHA256: ${sum}\n`;
}

const program = (command: string) => ({
  command,
  package: command,
  unpacked: `usr/bin/${command}`,
});

test("a package is unpacked with its dependencies, beside a broken source and a package that no source has", async () => {
  await using temporary = await mkdtempDisposable(join(tmpdir(), "lc-"));
  const dir = temporary.path;
  // As in Debian's Redis, the program is a link into another package.
  const index = [
    await pack(dir, "lc-server", "Depends: lc-tools\n", (bin) =>
      symlink("lc-tool", join(bin, "lc-server")),
    ),
    await pack(dir, "lc-tools", "", (bin) => cp("/bin/bash", join(bin, "lc-tool"))),
  ];
  await writeFile(join(dir, "Packages"), index.join("\n"));
  const sources = [dir, `${dir}/gone`].map((place) => `deb [trusted=yes] copy:${place} ./\n`);
  await writeFile(join(dir, "sources.list"), sources.join(""));
  await writeFile(join(dir, "apt.conf"), `Dir::Etc "${dir}";\n`);
  vi.stubEnv("APT_CONFIG", join(dir, "apt.conf"));
  vi.stubEnv("LOCKEDCRON_CACHE", join(dir, "the user's cache"));
  onTestFinished(() => void vi.unstubAllEnvs());
  await mkdir(installedDir("bin"), { recursive: true });

  const [absent, server] = [program("lc-absent"), program("lc-server")];
  await expect(unpackDebian([absent, server])).rejects.toThrow(/E: .*lc-absent/);

  expect(await locate(absent)).toBeUndefined();
  const libraries = await run((await locate(server))!, ["-c", 'echo "$LD_LIBRARY_PATH"']);
  expect(libraries).toMatch(/the user's cache\/.*\/usr\/lib\n/);
});
