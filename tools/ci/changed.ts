/** The tests that `make test-changed` runs for a change. */
import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { run } from "../cluster/run.ts";
import { importsOf, resolve } from "../house/layering.ts";
import { ROOT } from "./command.ts";
import { DEMO, SUBJECTS } from "./subjects.ts";

const isTest = (file: string): boolean => /\.(test|e2e)\.ts$/.test(file) || file === DEMO;

/**
 * What differs from the commit at which HEAD left `base`: committed, uncommitted, new and deleted files.
 * @throws Error if `base` is no such commit
 */
export async function changedSince(base: string, cwd: string = ROOT): Promise<string[]> {
  const git = (...args: string[]): Promise<string> => run("git", args, { cwd });
  const fork = await git("merge-base", "--", base, "HEAD").catch((cause: unknown) => {
    const advice = "Write the branch or commit that your change began at, such as BASE=HEAD~3";
    throw new Error(`BASE=${base} shares no commit with HEAD. ${advice}`, { cause });
  });
  const lists = await Promise.all([
    git("diff", "--name-only", "--no-renames", "-z", fork.trim()),
    git("ls-files", "--others", "--exclude-standard", "-z"),
  ]);
  return lists.join("").split("\0").filter(Boolean);
}

/** The default branch of the remote. Without one, only uncommitted files count. */
export function defaultBase(): Promise<string> {
  return run("git", ["rev-parse", "--verify", "origin/HEAD"], { cwd: ROOT }).then(
    () => "origin/HEAD",
    () => "HEAD",
  );
}

/** Reads the imports of all tests and tools. @returns the function that names the tests of one changed file */
export function createTestFinder(): (changed: string) => string[] {
  const files = globSync("{test,tools}/**/*.ts", { cwd: ROOT });
  const tests = files.filter(isTest);
  const imports = files.flatMap((file) =>
    importsOf(readFileSync(path.join(ROOT, file), "utf8"))
      .filter((specifier) => specifier.startsWith("."))
      .map((specifier) => ({ file, target: resolve(file, specifier) })),
  );
  const importers = Map.groupBy(imports, ({ target }) => target);

  function byImport(changed: string): string[] {
    const reached = new Set([changed]);
    for (const one of reached) for (const { file } of importers.get(one) ?? []) reached.add(file);
    return tests.filter((test) => reached.has(test));
  }

  function byFolder(changed: string): string[] {
    const folder = path.dirname(changed);
    const found = tests.filter((test) => test.startsWith(`${folder}/`));
    return found.length > 0 || path.dirname(folder) === "test" ? found : byFolder(folder);
  }

  return (changed) => {
    const bySubject = Object.entries(SUBJECTS)
      .filter(([pattern]) => path.matchesGlob(changed, pattern))
      .flatMap(([, patterns]) => globSync(patterns, { cwd: ROOT }).filter(isTest));
    // Nearly all tests import the names and types of the product, so those imports say nothing.
    const users = changed.startsWith("src/") ? [] : byImport(changed);
    const isData = changed.startsWith("test/") && !isTest(changed) && users.length === 0;
    return [...new Set([...bySubject, ...(isData ? byFolder(changed) : users)])];
  };
}
