import { expect, it } from "vitest";
import { withJobs } from "./world.ts";
import { skipTo } from "./open-times.ts";
import { blocksOf } from "../../../tools/docs/blocks.ts";

const blocks = blocksOf("docs/periods.md");

it("the commands of docs/periods.md print what the page shows", () =>
  withJobs(
    { billing: { schedule: "0 2 * * *", timeZone: "Europe/Berlin" } },
    async (w) => {
      for (const day of [15, 16, 17, 18]) {
        w.pods("billing", { fails: day !== 16 });
        await skipTo(w, `2027-01-${day}T02:00Z`);
      }
      w.pods("billing", {});
      for (const { text, output } of blocks) {
        for (const line of text.trim().split("\n")) {
          const [, ...argv] = line.match(/"[^"]*"|\S+/g)!.map((word) => word.replaceAll('"', ""));
          expect(await w.command(...argv)).toMatchObject({
            code: 0,
            ...(output && { out: output }),
          });
        }
      }
      w.replicas.killAll(true);
    },
    { stepMs: 86_400_000 },
  ));
