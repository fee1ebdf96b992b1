/** docs/quickstart.md after `make demo`. docs.test.ts follows it on kind. */
import { afterAll, describe, expect, it } from "vitest";
import { ROOT } from "../../tools/ci/command.ts";
import { run } from "../../tools/cluster/run.ts";
import { blockWith } from "../../tools/docs/blocks.ts";
import { PATIENCE_MS } from "../../tools/until.ts";
import { followQuickstart, pastedFrom, QUICKSTART } from "../docs/quickstart.ts";
import { ON_KIND } from "./site.ts";

const shell = (commands: string): Promise<string> =>
  run("sh", ["-euc", commands], { cwd: ROOT, signal: AbortSignal.timeout(PATIENCE_MS) });

describe.skipIf(ON_KIND).each([
  { pods: "real", flag: "" },
  { pods: "simulated", flag: " --control-plane" },
])("the quickstart with $pods pods", ({ flag }) => {
  let printed: string | undefined;
  // `make demo` fails beside a demo that runs already, which is the developer's own and must stay.
  afterAll(async () => void (printed !== undefined && (await shell("make demo-down"))));

  it("starts a demo that stays", async () => {
    printed = await shell(blockWith(QUICKSTART, "make demo").replace("--keep", `$&${flag}`));
    expect(await shell(`${pastedFrom(printed)}\nlockedcron list`)).toContain("every-minute");
  });

  it("prints what the page shows", async () => {
    await expect(followQuickstart(shell, pastedFrom(printed ?? ""))).resolves.toBeUndefined();
  });
});
