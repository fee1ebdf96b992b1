/** People copy our manifests, so none of them may lose work in an outage. */
import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { parseAllDocuments } from "yaml";
import type { LockedCronJob } from "../../src/api/types.ts";
import { catchUpOf } from "../../src/domain/gates/lateness.ts";
import { ROOT } from "../../tools/ci/command.ts";
import { blocksOf, userPages } from "../../tools/docs/blocks.ts";

/** It only prints its variables. */
const WITHOUT_WORK: string = "examples/every-minute.yaml";

const withoutHelm = (text: string): string =>
  text.replaceAll(/^ *\{\{-.*\n/gm, "").replaceAll(/\{\{.*?\}\}/g, "value");

const sources: { at: string; text: string }[] = [
  ...globSync("examples/**/*.yaml", { cwd: ROOT })
    .filter((file) => file !== WITHOUT_WORK)
    .map((at) => ({ at, text: withoutHelm(readFileSync(path.join(ROOT, at), "utf8")) })),
  ...userPages()
    .flatMap((page) => blocksOf(page))
    .flatMap(({ at, language, text }) => {
      const yaml = language === "yaml" ? text : /<<'EOT'\n(.*?)^EOT/ms.exec(text)?.[1];
      return yaml === undefined ? [] : { at, text: yaml };
    }),
];

type Manifest = Partial<LockedCronJob>;

/** Whether its program is told which work to do, or that of the CronJob that it takes over, or of a job that waits for it. */
function hasOwnWork({ metadata, spec }: Manifest, all: readonly Manifest[]): boolean {
  const cronJob = all.find(
    (one) => String(one.kind) === "CronJob" && one.metadata?.name === spec?.cronJobRef?.name,
  );
  return (
    /LOCKEDCRON_(SCHEDULED|PREVIOUS|MOVED)_/.test(JSON.stringify([spec, cronJob])) ||
    all.some(
      (one) => one.spec?.after?.some(({ name }) => name === metadata?.name) && hasOwnWork(one, all),
    )
  );
}

const jobs = sources.flatMap(({ at, text }) => {
  const all = parseAllDocuments(text).map((document) => (document.toJS() ?? {}) as Manifest);
  return all
    .filter((one) => (one.kind ?? "LockedCronJob") === "LockedCronJob" && hasOwnWork(one, all))
    .map(({ metadata, spec }) => ({ name: `${at} ${metadata?.name}`, spec: spec! }));
});

it("each job whose runs have work of their own starts all of them after an outage", () => {
  const names = jobs.map(({ name }) => name).join("\n");
  for (const source of ["README.md", "quickstart.md", "customers/", "pipeline.yaml import"])
    expect(names).toContain(source);
  const losing = jobs.filter(
    ({ spec }) =>
      catchUpOf(spec) !== "All" ||
      (spec.startingDeadlineSeconds ?? spec.lock?.waitSeconds) !== undefined,
  );
  expect(losing.map(({ name }) => name)).toEqual([]);
});
