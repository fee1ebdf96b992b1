/** Replicas of the tests run from the bundle that the image has: they start with a third of the CPU time. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bundle } from "../image/bundle.ts";
import { BUNDLE_VARIABLE } from "./replica.ts";

/** From now on this process starts replicas from a bundle in this folder. What was in it is removed. */
export async function bundleReplicas(dir: string): Promise<void> {
  await bundle(dir, undefined, { "faulty-main": "tools/lab/faulty-main.ts" });
  process.env[BUNDLE_VARIABLE] = join(dir, "dist");
}

/** Global set-up of the vitest projects that start replicas. `make test` gives all of them one bundle. */
export default async function setup(): Promise<() => Promise<void>> {
  if (process.env[BUNDLE_VARIABLE] !== undefined) return async () => {};
  const dir = await mkdtemp(join(tmpdir(), "lockedcron-bundle-"));
  await bundleReplicas(dir);
  return () => {
    // A benchmark sets up once for each round.
    delete process.env[BUNDLE_VARIABLE];
    return rm(dir, { recursive: true });
  };
}

if (import.meta.main) await bundleReplicas(process.argv[2]!);
