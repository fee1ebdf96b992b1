import { expect, it } from "vitest";
import { parse } from "yaml";
import { jobTemplate, withJobs, type World } from "./world.ts";
import { skipTo } from "./open-times.ts";
import { argvOf, transcriptOf, withoutIds } from "./transcript.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { blocksOf, blockWith } from "../../../tools/docs/blocks.ts";

const NIGHTLY = { schedule: "0 2 * * *", timeZone: "Europe/Berlin" };

async function failBut(w: World, name: string, good: number) {
  for (const day of [15, 16, 17, 18]) {
    w.pods(name, { fails: day !== good });
    await skipTo(w, `2027-01-${day}T00:58Z`);
    await w.wait(300);
  }
  w.pods(name, { seconds: 20 });
}

it("the commands of docs/periods.md print what the page shows", () =>
  withJobs(
    { billing: NIGHTLY },
    async (w) => {
      await failBut(w, "billing", 16);
      const blocks = blocksOf("docs/periods.md").filter(({ language }) => language === "sh");
      for (const { text, output } of blocks) {
        for (const line of text.trim().split("\n"))
          expect(await w.command(...argvOf(line))).toMatchObject({
            code: 0,
            ...(output && { out: output }),
          });
      }
      w.replicas.killAll(true);
    },
    { stepMs: 86_400_000 },
  ));

it("the commands of docs/daily-use.md print what the page shows", () =>
  withJobs(
    {
      report: NIGHTLY,
      load: { ...NIGHTLY, schedule: "30 0 * * *" },
      sum: { after: [{ name: "load" }] },
    },
    async (w) => {
      await failBut(w, "report", 18);
      const blocks = blocksOf("docs/daily-use.md").filter(({ text }) =>
        /^lockedcron (?!ui|logs)/.test(text),
      );
      for (const { text, output } of blocks) {
        const { code, out } = await w.commandThrough(w.client, argvOf(text));
        expect([text, code, withoutIds(out)]).toEqual([text, 0, withoutIds(output)]);
        await w.wait(/backfill|trigger/.test(text) ? 5 : 60);
      }
      w.replicas.killAll(true);
    },
    { stepMs: 86_400_000 },
  ));

it("the README's manifest and commands give its transcript", () =>
  withJobs(
    {},
    async (w) => {
      w.api.create(resources.lockedCronJobs, {
        ...parse(blockWith("README.md", "LOCKEDCRON_SCHEDULED_DATE")),
        metadata: w.keyOf("billing"),
      });
      await w.wait();
      for (const day of [15, 16, 17]) {
        w.pods("billing", { fails: day === 16 });
        await skipTo(w, `2027-01-${day}T00:58Z`);
        await w.wait(300);
      }
      const shown = blockWith("README.md", "$ lockedcron");
      const printed = await transcriptOf(w, shown);
      w.replicas.killAll(true);
      expect(withoutIds(printed)).toBe(withoutIds(shown));
    },
    { stepMs: 86_400_000 },
  ));

it("the README's first example runs an unchanged program once after an outage of three nights", () =>
  withJobs(
    {},
    async (w) => {
      const metadata = w.keyOf("backup");
      w.api.create(resources.cronJobs, { metadata, spec: { ...NIGHTLY, jobTemplate } } as never);
      w.api.create(resources.lockedCronJobs, {
        ...parse(blockWith("README.md", "cronJobRef")),
        metadata,
      });
      await w.wait();
      await skipTo(w, "2027-01-17T09:00Z");
      w.replicas.killAll(true);
      expect(w.times("backup")).toEqual(["01-17T01:00"]);
    },
    { stepMs: 86_400_000 },
  ));
