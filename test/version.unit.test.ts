import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import about from "../package.json" with { type: "json" };
import { commitOf, versionText } from "../src/version.ts";
import { ROOT } from "../tools/ci/command.ts";

let dir: string;

function git(words: string): string {
  const user = ["-c", "user.name=test", "-c", "user.email=test@example.com"];
  const options = { cwd: dir, env: { PATH: process.env["PATH"] }, stdio: "pipe" } as const;
  return String(execFileSync("git", [...user, ...words.split(" ")], options)).trim();
}

beforeEach(() => {
  dir = mkdtempSync(path.join(tmpdir(), "lockedcron-version-"));
  git("init");
  git("commit --allow-empty -m first");
  git("pack-refs --all");
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(dir, { recursive: true });
});

it.each(["pack-refs --all", "commit --allow-empty -m second", "checkout --detach"])(
  "after git %s, the commit is found on a machine without git",
  (words) => {
    git(words);
    const head = git("rev-parse HEAD");
    vi.stubEnv("PATH", "/nonexistent");
    expect(commitOf(dir)).toBe(head);
  },
);

it("a worktree has its own commit", () => {
  git("worktree add tree");
  git("-C tree commit --allow-empty -m second");
  expect(commitOf(path.join(dir, "tree"))).toBe(git("rev-parse tree"));
});

it("a source archive does not take the commit of the repository around it", () => {
  mkdirSync(path.join(dir, "archive"));
  expect(commitOf(path.join(dir, "archive"))).toBe("unknown");
});

it("--version names the commit on a terminal and with --verbose, and gives a pipe the bare version", () => {
  const long = `${about.version} (commit ${commitOf(ROOT)})\n`;
  expect(versionText(["--version"], true)).toBe(long);
  expect(versionText(["--version", "--verbose"], undefined)).toBe(long);
  expect(versionText(["--version"], undefined)).toBe(`${about.version}\n`);
});
