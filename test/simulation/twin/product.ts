/** The product that takes the CronJobs over: its programs, its alerts, and the manifest that its README shows. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { retryOfMove } from "../../../src/domain/takeover/retry.ts";
import { ROOT } from "../../../tools/ci/command.ts";
import { blocksOf } from "../../../tools/docs/blocks.ts";
import { releaseOf } from "../fleet/billing.ts";
import { THIS_RELEASE } from "../fleet/world.ts";
import type { Member } from "./fleet.ts";

export interface Product {
  release: typeof THIS_RELEASE;
  /** The text of the chart's alerts. */
  rules: string;
  /** The spec of the LockedCronJob that takes this CronJob over. */
  takeoverOf(member: Member): object;
}

/**
 * @param commit default: the working tree
 * @param retriesAll each job gets the manifest as it stands. By default, only those get its `retry` for which `migrate` writes one
 */
export async function productOf(commit?: string, retriesAll = false): Promise<Product> {
  const read = (file: string): string =>
    commit === undefined
      ? readFileSync(join(ROOT, file), "utf8")
      : execFileSync("git", ["show", `${commit}:${file}`], { cwd: ROOT, encoding: "utf8" });
  const readme = read("README.md");
  const { text } = blocksOf("README.md", readme).find((one) => one.text.includes("cronJobRef:"))!;
  const { cronJobRef, retry, ...rest } = parse(text).spec;
  return {
    release: commit === undefined ? THIS_RELEASE : await releaseOf(commit),
    rules: read("charts/lockedcron/files/alerts.yaml"),
    takeoverOf: ({ name, spec }) => ({
      ...rest,
      cronJobRef: { ...cronJobRef, name },
      ...(retry && (retriesAll || retryOfMove(spec)) && { retry }),
    }),
  };
}
