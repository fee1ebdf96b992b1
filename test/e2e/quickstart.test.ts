/** docs/quickstart.md after `make demo`. docs.test.ts follows it on kind. */
import { describe, expect, it } from "vitest";
import { ROOT } from "../../tools/ci/command.ts";
import { run } from "../../tools/cluster/run.ts";
import { blockWith } from "../../tools/docs/blocks.ts";
import { followQuickstart, pastedFrom, QUICKSTART } from "../docs/quickstart.ts";
import { ON_KIND } from "./site.ts";

const shell = (commands: string): Promise<string> => run("sh", ["-euc", commands], { cwd: ROOT });

describe.skipIf(ON_KIND).each([
  { pods: "real", flag: "" },
  { pods: "simulated", flag: " --control-plane" },
])("the quickstart with $pods pods", ({ flag }) => {
  let pasted = "";

  it("starts a demo that stays", async () => {
    pasted = pastedFrom(
      await shell(blockWith(QUICKSTART, "make demo").replace("--keep", `$&${flag}`)),
    );
    expect(await shell(`${pasted}\nlockedcron list`)).toContain("every-minute");
  });

  it("prints what the page shows", async ({ onTestFinished }) => {
    // Without these lines, the demo is not ours, and kubectl would reach the developer's own cluster.
    expect(pasted).toContain("KUBECONFIG=");
    onTestFinished(async () => void (await shell("make demo-down")));
    await followQuickstart(shell, pasted);
  });
});
