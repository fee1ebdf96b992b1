/** `lockedcron history --days` for several jobs. */
import { expect, it } from "vitest";
import { resources } from "../../../src/kube/kinds.ts";
import { failAt } from "./open-times.ts";
import { jobTemplate, withJobs } from "./world.ts";

const THRICE = { schedule: "1-3 12 * * *" };
const cellsOf = (text: string): string[] => text.trimEnd().replaceAll(/ {2,}/g, "|").split("\n");

it("has one row for each job, with the sum of yesterday and today, and troubles first", () =>
  withJobs(
    { ada: THRICE, bob: THRICE, idle: { schedule: "@manual" } },
    async (w) => {
      await failAt(w, "bob", [1], 3);
      await w.withoutOperator(() => w.wait(23.9 * 3600));
      await w.wait(600);
      expect(cellsOf(await w.ask("history -A --days"))).toEqual([
        "NAMESPACE|NAME|SUCCEEDED|FAILED|STOPPED|MISSED|SKIPPED|TOTAL TIME|LAST|PROBLEM",
        expect.stringMatching(/^team\|bob\|5\|1\|0\|0\|0\|\d+s\|Succeeded\|OpenTimes$/),
        expect.stringMatching(/^team\|ada\|6\|0\|0\|0\|0\|\d+s\|Succeeded\|-$/),
        "team|idle|0|0|0|0|0|0s|-|-",
        "These are the days from 2027-01-14 to 2027-01-15, in UTC.",
      ]);
      expect(cellsOf(await w.ask("history ada bob --days --from today"))).toEqual([
        expect.stringMatching(/^NAME\|/),
        expect.stringMatching(/^bob\|3\|0\|/),
        expect.stringMatching(/^ada\|3\|0\|/),
        "These are the days from 2027-01-15, in UTC.",
      ]);
      expect(JSON.parse(await w.ask("history -A --days -o json"))).toMatchObject([
        { lockedCronJob: "ada", day: "2027-01-14", Succeeded: 3 },
        { lockedCronJob: "ada", day: "2027-01-15", Succeeded: 3 },
        { lockedCronJob: "bob", day: "2027-01-14", Failed: 1 },
        { lockedCronJob: "bob", day: "2027-01-15", Failed: 0 },
      ]);
      await w.withoutOperator(async () => {
        await w.wait(24 * 3600);
        expect(cellsOf(await w.ask("history -A --days"))[2]).toMatch(/^team\|bob\|3\|0\|/);
      });
    },
    { stepMs: 10_000 },
  ));

it("reads the jobs of many small namespaces with three lists", () =>
  withJobs({}, async (w) => {
    for (let i = 0; i < 30; i++)
      w.api.create(resources.lockedCronJobs, {
        metadata: { namespace: `team-${i}`, name: "report" },
        spec: { schedule: i === 7 ? "1 12 * * *" : "@manual", jobTemplate },
      } as never);
    await w.until("12:02:00");
    const lists: string[] = [];
    const client: typeof w.client = {
      ...w.client,
      list: (type, how) => (lists.push(type.plural), w.client.list(type, how)),
    };
    const { out } = await w.commandThrough(client, ["history", "-A", "--days"]);
    expect(out.match(/^team-\d+(?= +report +1 )/gm)).toEqual(["team-7"]);
    expect(lists).toEqual(["lockedcronjobs", "ledgers", "histories"]);
  }));
