import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { beforeAll, expect, it } from "vitest";
import { ENDINGS, type Shown } from "../run-locks/pod-ends.ts";

let shown: Record<string, Shown>;
// In a process of its own, because the simulation replaces parts of Node.
beforeAll(async () => {
  const { stdout } = await promisify(execFile)(process.execPath, [
    join(import.meta.dirname, "pod-ends.ts"),
  ]);
  shown = JSON.parse(stdout);
});

it.each(Object.entries(ENDINGS))(
  "simulated nodes show what real ones show: %s",
  (name, { shows }) => {
    expect(shown[name]).toEqual(shows);
  },
);
