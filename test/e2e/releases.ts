/**
 * Another version of the product beside this one, as an image and a chart of its own: a release, or the next version. That one
 * is made of this tree and has its ledger format. It writes into ledgers, statuses and conditions what this version does not know.
 */
import { cp, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT } from "../../tools/ci/command.ts";
import { LOCAL_IMAGE } from "../../tools/package/addresses.ts";
import { run } from "../../tools/cluster/run.ts";
import { buildImage } from "../../tools/release/build.ts";

export interface Release extends AsyncDisposable {
  readonly chart: string;
  readonly tag: string;
  /** Archive. */
  readonly image: string;
}

/** What the next version knows more: where it says so, and what comes behind. */
export const NEXT: readonly (readonly [file: string, after: string, more: string])[] = [
  ["src/domain/runs/claim.ts", ": [...ledger.runs, run],\n", `    outlook: names.tick,\n`],
  ["src/domain/runs/claim.ts", "  const run: Run = {\n", `    outlook: "fair",\n`],
  [
    "src/domain/status/status.ts",
    "    tzdata: facts.tzdata ?? tzdataVersion,\n",
    `    outlook: "fair",\n`,
  ],
  [
    "src/domain/status/conditions.ts",
    "    [ConditionType.ScheduleValid, schedule],\n",
    `    ["Outlook", { ok: true, reason: "Fair", message: "no clouds" }],\n`,
  ],
  ["src/api/reasons.ts", `  Ready: "Ready",\n`, `  Outlook: "Outlook",\n`],
  ["src/controller/status/patch.ts", "  tzdata: true,\n", "  outlook: true,\n"],
  [
    "charts/lockedcron/files/crds/lockedcronjobs.yaml",
    '         observedGeneration: {description: "The version of the spec that this status is about. While it is lower than metadata.generation, the operator has not seen the latest change. It is 0 until an operator has seen the object.", type: integer, format: int64, minimum: 0}\n',
    "         outlook: {type: string}\n",
  ],
];
const NEXT_VERSION = "0.999.0";

/** @param ref the commit of a release; default: the next version */
export async function otherRelease(log: (line: string) => void, ref?: string): Promise<Release> {
  const dir = await mkdtemp(join(tmpdir(), "lockedcron-release-"));
  try {
    if (ref === undefined) await makeNext(dir);
    else await checkOut(ref, dir);
    await symlink(join(ROOT, "node_modules"), join(dir, "node_modules"));
    const tag = "other";
    const image = await buildImage({
      name: `${LOCAL_IMAGE}:${tag}`,
      stages: "offline",
      version: tag,
      root: dir,
      ...(ref !== undefined && {
        bundle: (to: string) => run(process.execPath, ["tools/image/bundle.ts", to], { cwd: dir }),
      }),
      log,
    });
    return {
      chart: join(dir, "charts/lockedcron"),
      tag,
      image,
      [Symbol.asyncDispose]: () => rm(dir, { recursive: true, force: true }),
    };
  } catch (error) {
    await rm(dir, { recursive: true, force: true });
    throw error;
  }
}

export async function checkOut(ref: string, dir: string): Promise<void> {
  const archive = join(dir, "sources.tar");
  await run("git", ["archive", "--output", archive, ref], { cwd: ROOT });
  await run("tar", ["-xf", archive, "-C", dir]);
  await rm(archive);
}

async function makeNext(dir: string): Promise<void> {
  for (const part of ["src", "charts", "LICENSE", "NOTICE", "package.json", "tsconfig.json"]) {
    await cp(join(ROOT, part), join(dir, part), { recursive: true });
  }
  for (const [file, after, more] of NEXT) await edit(join(dir, file), after, after + more);
  const version = /"version": "(.*)"/.exec(await readFile(join(ROOT, "package.json"), "utf8"))?.[1];
  const ours = (before: string, behind: string): [string, string] => [
    `${before}${version}${behind}`,
    `${before}${NEXT_VERSION}${behind}`,
  ];
  await edit(join(dir, "package.json"), ...ours(`"version": "`, `"`));
  await edit(join(dir, "charts/lockedcron/Chart.yaml"), ...ours("\nversion: ", "\n"));
  await edit(join(dir, "charts/lockedcron/Chart.yaml"), ...ours("\nappVersion: ", "\n"));
}

/** @throws Error when the place is not there, or not alone */
async function edit(file: string, from: string, to: string): Promise<void> {
  const text = await readFile(file, "utf8");
  if (text.split(from).length !== 2) {
    throw new Error(
      `${file} has not exactly one ${JSON.stringify(from)}: correct test/e2e/releases.ts`,
    );
  }
  await writeFile(
    file,
    text.replace(from, () => to),
  );
}
