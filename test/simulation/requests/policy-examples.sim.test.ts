/** The examples with times in docs/run-policies.md. */
import { expect, it } from "vitest";
import { parse } from "yaml";
import { NAME_LABEL } from "../../../src/api/names.ts";
import type { Job } from "../../../src/api/types.ts";
import { blockWith } from "../../../tools/docs/blocks.ts";
import { skipTo } from "./open-times.ts";
import { withJobs, type World } from "./world.ts";

const HOURLY = { schedule: "0 * * * *" };
const specWith = (words: string) => parse(blockWith("docs/run-policies.md", words)).spec;
const at = (clock: string) => `2027-01-15T${clock}:00Z`;
const until = (w: World, clock: string) =>
  w.wait((Date.parse(at(clock)) - w.stage.time.now) / 1000);

/** Creates the jobs at 01:25. @returns each Job as `name 02:00 at 02:40` */
async function startsOf(specs: Record<string, object>, play: (w: World) => Promise<unknown>) {
  const starts: string[] = [];
  await withJobs(
    {},
    async (w) => {
      await skipTo(w, at("01:25"));
      w.api.on<Job>("jobs", ({ before, after }) => {
        if (before) return;
        const name = after!.metadata.labels![NAME_LABEL]!;
        const now = new Date(w.stage.time.now).toISOString().slice(11, 16);
        starts.push(`${name} ${w.times(name).at(-1)!.slice(-5)} at ${now}`);
      });
      for (const [name, spec] of Object.entries(specs))
        w.create(name, { concurrencyPolicy: "Forbid", ...spec });
      await w.wait();
      await play(w);
    },
    { stepMs: 600_000 },
  );
  return starts;
}

it("after an outage, Latest starts one time, All each, and None none", async () => {
  const specs = ["Latest", "All", "None"].map((policy) => [
    policy.toLowerCase(),
    { ...HOURLY, catchUp: { policy } },
  ]);
  const starts = await startsOf(Object.fromEntries(specs), (w) => skipTo(w, at("04:30")));
  expect(starts.toSorted()).toEqual([
    "all 02:00 at 04:30",
    "all 03:00 at 04:30",
    "all 04:00 at 04:30",
    "latest 04:00 at 04:30",
  ]);
});

it("a backfill takes turns with the schedule", async () => {
  const starts = await startsOf({ a: { ...HOURLY, concurrencyPolicy: "Queue" } }, async (w) => {
    w.pods("a", { seconds: 70 * 60 });
    await until(w, "02:30");
    await w.ask(`backfill a --from ${at("00:00")} --to ${at("01:00")} --yes`);
    await until(w, "06:45");
  });
  expect(starts.map((start) => start.split(" ")[1])).toEqual([
    "02:00",
    "03:00",
    "00:00",
    "04:00",
    "01:00",
  ]);
});

it("the delay between tries doubles", async () => {
  const starts = await startsOf({ a: specWith("retry:") }, (w) => {
    w.pods("a", { fails: true });
    return until(w, "05:35");
  });
  expect(starts).toEqual(["02:00", "02:30", "03:30", "05:30"].map((now) => `a 02:00 at ${now}`));
});

it("a follower and a waiter for a mutex start late, and keep their time", async () => {
  const waiter = specWith("mutexes:");
  const specs = {
    import: { schedule: "0 2 * * *" },
    b: specWith("name: import"),
    holder: { ...waiter, schedule: "30 1 * * *" },
    waiter,
  };
  const starts = await startsOf(specs, (w) => {
    w.pods("import", { seconds: 20 * 60 });
    w.pods("holder", { seconds: 70 * 60 });
    return until(w, "02:45");
  });
  expect(starts.slice(2)).toEqual(["b 02:00 at 02:20", "waiter 02:00 at 02:40"]);
});

it("each round needs a new success of each manual job", async () => {
  const manual = { schedule: "@manual" };
  const specs = {
    orders: manual,
    rates: manual,
    b: { after: [{ name: "orders" }, { name: "rates" }] },
  };
  const triggers = { "09:00": "rates", "09:30": "orders", "11:00": "orders", "11:30": "rates" };
  const starts = await startsOf(specs, async (w) => {
    for (const [clock, name] of Object.entries(triggers)) {
      await skipTo(w, at(clock));
      await w.ask(`trigger ${name}`);
      await w.wait();
    }
  });
  expect(starts.filter((start) => start.startsWith("b "))).toEqual([
    "b 09:30 at 09:30",
    "b 11:00 at 11:30",
  ]);
});
