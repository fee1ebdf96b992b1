/** The scripts of the release workflow, with real npm and a registry on loopback. */
import { execFile, execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { ROOT } from "../../tools/ci/command.ts";
import { ID_TOKEN, MAINTAINER_TOKEN, startNpmRegistry, type NpmRegistry } from "./npm-registry.ts";

interface Job {
  needs?: string;
  steps: { run?: string }[];
}
interface Ended {
  ok: boolean;
  output: string;
}

const read = (file: string): string => readFileSync(path.join(ROOT, file), "utf8");
const { jobs } = parse(read(".github/workflows/release.yaml")) as { jobs: Record<string, Job> };
const PACKAGES = { cli: "lockedcron", lock: "lockedcron-lock" };

it("no job pushes before npm has accepted the packages", () => {
  const needs = Object.fromEntries(Object.entries(jobs).map(([name, job]) => [name, job.needs]));
  expect(needs).toEqual({ npm: "build", registry: "npm", github: "registry" });
});

let dir: string;
let registry: NpmRegistry;

/** The shell gets none of this machine's npm settings or logins. */
function bash(script: string, more: Record<string, string>): Promise<Ended> {
  const env = {
    PATH: process.env["PATH"],
    HOME: dir,
    TMPDIR: dir,
    npm_config_globalconfig: path.join(dir, "none"),
    npm_config_registry: `http://${registry.host}/`,
    npm_config_fetch_retries: "0",
    npm_config_update_notifier: "false",
    ...more,
  };
  return new Promise((resolve) => {
    execFile(
      "bash",
      ["--norc", "-eo", "pipefail", "-c", script],
      { cwd: dir, env },
      (error, out, err) => resolve({ ok: error === null, output: out + err }),
    );
  });
}

function build(description: string): void {
  for (const folder of ["package", "dist/release"])
    mkdirSync(path.join(dir, folder), { recursive: true });
  for (const [part, name] of Object.entries(PACKAGES)) {
    writeFileSync(
      path.join(dir, "package/package.json"),
      JSON.stringify({ name, version: "1.2.3", description }),
    );
    execFileSync("tar", ["-czf", `dist/release/lockedcron-${part}-1.2.3.tgz`, "package"], {
      cwd: dir,
    });
  }
}

function prepareAsDocumented(): Promise<Ended> {
  const [, script] = /### The first release.*?```sh\n(.*?)```/s.exec(
    read("docs/design/packaging.md"),
  )!;
  const login = path.join(dir, "login");
  writeFileSync(login, `//${registry.host}/:_authToken=${MAINTAINER_TOKEN}`);
  return bash(script!, { npm_config_userconfig: login, OWNER: "example", NAME: "cron" });
}

const publish = (): Promise<Ended> =>
  bash(jobs["npm"]!.steps.at(-1)!.run!, {
    GITHUB_ACTIONS: "true",
    GITHUB_REF_NAME: "v1.2.3",
    NPM_ID_TOKEN: ID_TOKEN,
  });

const published = (): string[] =>
  Object.values(PACKAGES).filter((name) => registry.packages.get(name)?.versions["1.2.3"]);

const refusal = (text: string): Ended => ({ ok: false, output: expect.stringContaining(text) });

describe("the job npm", () => {
  beforeEach(async () => {
    dir = mkdtempSync(path.join(tmpdir(), "lockedcron-publish-"));
    registry = await startNpmRegistry();
    build("first build");
  });
  afterEach(async () => {
    await registry[Symbol.asyncDispose]();
    rmSync(dir, { recursive: true });
  });

  it("publishes a first release after the documented steps, and nothing until both packages trust it", async () => {
    expect(await publish()).toEqual(refusal("packaging.md#the-first-release"));
    expect(await prepareAsDocumented()).toEqual({ ok: true, output: expect.any(String) });
    registry.trusting.delete(PACKAGES.lock);
    expect(await publish()).toEqual(refusal("does not trust this workflow with lockedcron-lock"));
    expect(published()).toEqual([]);
    registry.trusting.add(PACKAGES.lock);
    expect(await publish()).toMatchObject({ ok: true });
    expect(published()).toEqual(Object.values(PACKAGES));
  });

  it("completes a half-finished release, and refuses another build of a published version", async () => {
    await prepareAsDocumented();
    registry.failing.add(PACKAGES.lock);
    expect(await publish()).toEqual(refusal("503"));
    expect(published()).toEqual([PACKAGES.cli]);
    registry.failing.clear();
    expect(await publish()).toMatchObject({ ok: true });
    expect(published()).toEqual(Object.values(PACKAGES));
    expect(await publish()).toMatchObject({ ok: true });
    build("second build");
    expect(await publish()).toEqual(refusal("Release a higher version"));
  });
});
