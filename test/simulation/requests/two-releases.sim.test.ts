/** This release and 0.3.0 take turns at random on one job, while people skip, edit and suspend it. */
import { expect, it } from "vitest";
import { rfc3339 } from "../../../src/base/text.ts";
import { releaseOf } from "../fleet/billing.ts";
import { THIS_RELEASE } from "../fleet/world.ts";
import { diceOf } from "../plan.ts";
import { withJobs, type World } from "./world.ts";

const released = await releaseOf("f7d0af7b");
const MINUTE = 60_000;
const SCHEDULES = ["* * * * *", "*/2 * * * *", "1-59/3 * * * *"];

async function play(w: World, seed: number): Promise<void> {
  const { pick, between, chance } = diceOf(seed);
  const edit = () => w.edit("load", { schedule: pick(...SCHEDULES) });
  const incidents = [
    () => w.run("skip load --next"),
    edit,
    async () => {
      w.edit("load", { suspend: true });
      await w.wait(between(60, 200));
      edit();
      await w.wait(5);
      w.edit("load", { suspend: false });
    },
    () => w.pods("load", { fails: chance(0.5), seconds: pick(1, 40) }),
  ];
  for (let turn = 0; turn < 12; turn++) {
    Object.assign(w.replicas.release, pick(released, THIS_RELEASE));
    await w.withoutOperator(() => w.wait(pick(1, 1, 150)));
    await w.wait(25);
    await pick(...incidents)();
    await w.wait(between(5, 130));
  }
}

it.each(Array.from({ length: 40 }, (_, i) => i + 1))("periods join, with seed %i", (seed) =>
  withJobs(
    { load: { schedule: SCHEDULES[0] } },
    async (w) => {
      await w.until("12:01:15");
      await play(w, seed);
      Object.assign(w.replicas.release, THIS_RELEASE);
      w.pods("load", {});
      await w.withoutOperator(() => {});
      await w.wait(600);
      const periods = w.periods("load").map((period) => period.split(" "));
      expect(periods.slice(1).map(([from]) => from)).toEqual(
        periods.slice(0, -1).map(([, to]) => to),
      );
      await w.ask("retry load --all --wait");
      await w.ask(`history load --periods --check --to ${rfc3339(w.stage.time.now - 4 * MINUTE)}`);
    },
    { seed },
  ),
);
