import { createHash } from "node:crypto";
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { run } from "../../tools/cluster/run.ts";
import { downloadTools, toolStatus, type Tool } from "../../tools/cluster/tools.ts";

const ARCH = process.arch === "x64" ? "amd64" : process.arch;
const PROGRAM = "#!/bin/sh\necho published\n";

let dir: string;
let asked: string[];
let said: string[];
let stack: AsyncDisposableStack;
beforeEach(async () => {
  stack = new AsyncDisposableStack();
  dir = await mkdtemp(join(tmpdir(), "lc-"));
  stack.defer(() => rm(dir, { recursive: true, force: true }));
  vi.stubEnv("LOCKEDCRON_CACHE", join(dir, "cache"));
  vi.stubEnv("OFFLINE", "");
  [asked, said] = [[], []];
});
afterEach(async () => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
  await stack.disposeAsync();
});

/** Stands for all release pages. */
async function publish(answer: RequestListener): Promise<void> {
  const server = createServer((request, response) => {
    asked.push(request.url ?? "");
    answer(request, response);
  });
  await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
  stack.defer(() => {
    server.closeAllConnections();
    server.close();
  });
  const { port } = server.address() as AddressInfo;
  vi.stubEnv("LOCKEDCRON_RELEASES", `http://127.0.0.1:${port}`);
}

/** As the release pages do, it sends each request on to where the files are. */
const publishFiles = (files: Readonly<Record<string, string | Buffer>>): Promise<void> =>
  publish(({ url = "" }, response) => {
    const file = files[url.replace("/stored", "")];
    if (file === undefined) response.writeHead(404).end();
    else if (url.startsWith("/stored")) response.end(file);
    else response.writeHead(302, { location: `/stored${url}` }).end();
  });

const sha256 = (data: string | Buffer): string => createHash("sha256").update(data).digest("hex");

async function archiveOf(member: string): Promise<Buffer> {
  const [root, file] = [join(dir, "root"), join(dir, "archive")];
  await mkdir(dirname(join(root, member)), { recursive: true });
  await writeFile(join(root, member), PROGRAM);
  await run("tar", ["-czf", file, "-C", root, member]);
  return readFile(file);
}

async function versionOf(tool: Tool): Promise<string> {
  return (await toolStatus([tool]))[0]?.version ?? "";
}

/** @returns where it is, if it is there */
async function download(tool: Tool): Promise<string | undefined> {
  await downloadTools([tool], (line) => said.push(line));
  return (await toolStatus([tool]))[0]?.file;
}

test.each(["etcd", "etcdutl"] as const)(
  "%s comes from the published archive, in the pinned version",
  async (tool) => {
    const version = await versionOf(tool);
    const page = `/github.com/etcd-io/etcd/releases/download/${version}`;
    const name = `etcd-${version}-linux-${ARCH}`;
    const archive = await archiveOf(`${name}/${tool}`);
    await publishFiles({
      [`${page}/SHA256SUMS`]: `${sha256("other")}  other.zip\n${sha256(archive)}  ${name}.tar.gz\n`,
      [`${page}/${name}.tar.gz`]: archive,
    });
    expect(await run((await download(tool)) ?? "", [])).toBe("published\n");
    // On a busy machine, even a free lock takes long enough for that line.
    expect(said.filter((line) => !line.startsWith("waiting for another run"))).toEqual([
      `downloading ${tool} ${version}`,
    ]);
  },
);

test("a program that is published without an archive is downloaded, too, but not with OFFLINE=1", async () => {
  const path = `/dl.k8s.io/release/${await versionOf("kubectl")}/bin/linux/${ARCH}/kubectl`;
  await publishFiles({ [path]: PROGRAM, [`${path}.sha256`]: sha256(PROGRAM) });
  vi.stubEnv("OFFLINE", "1");
  expect(await download("kubectl")).toBeUndefined();
  expect(asked).toEqual([]);
  vi.stubEnv("OFFLINE", "");
  expect(await run((await download("kubectl")) ?? "", [])).toBe("published\n");
});

const checksum: RequestListener = (_, response) => void response.end(sha256(PROGRAM));
test.each<[string, RequestListener, RegExp]>([
  [
    "is refused",
    (_, response) => void response.writeHead(403).end(),
    /kubectl.sha256 answers 403\): kubectl$/,
  ],
  ["has a wrong checksum", (_, response) => void response.end("corrupt"), /wrong checksum\)/],
  [
    "is cut off",
    (_, response) => {
      response.writeHead(200, { "content-length": PROGRAM.length });
      response.write(PROGRAM.slice(1), () => response.destroy());
    },
    /the connection was lost\)/,
  ],
])("a download that %s leaves nothing, and is not tried again", async (what, answer, reason) => {
  await publish((request, response) => {
    const isChecksum = what !== "is refused" && request.url?.endsWith(".sha256");
    (isChecksum ? checksum : answer)(request, response);
  });
  expect(await download("kubectl")).toBeUndefined();
  expect(await readdir(join(dir, "cache", "bin"), { recursive: true })).toHaveLength(1);
  expect(said.slice(1)).toEqual([expect.stringMatching(reason)]);
  const before = asked.length;
  await download("kubectl");
  expect(asked).toHaveLength(before);
});

test("a download that hangs is given up", async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  await publish(() => vi.advanceTimersByTime(10_000));
  expect(await download("kubectl")).toBeUndefined();
  expect(said.at(-1)).toMatch(/^download failed \(too slow, or no answer\)/);
});
