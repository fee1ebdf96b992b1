/** A replica is killed after each step of the protocol, or an answer is lost: the tick runs once, whichever replica goes on. */
import { describe, expect, it } from "vitest";
import { variants } from "../../tools/ci/scope.ts";
import { LEAP_SIGNAL, type CallFault, type StepFault } from "../../tools/lab/faults.ts";
import { useStages } from "./stages.ts";

const STEPS = [
  "elected",
  "claimed",
  "created",
  "started",
  "finalizerDropped",
  "statusWritten",
] as const satisfies StepFault["after"][];
/** The first update of a ledger with an attempt in it that is not settled is its claim. */
const CLAIM = 'settled\\":false';
const CALLS = [
  { call: "create jobs" },
  { call: "update ledgers", body: CLAIM },
  { call: "patch jobs" },
] as const;
const LOSSES = ["loseAnswer", "loseRequest"] as const satisfies CallFault["do"][];
const LOST = CALLS.flatMap((call) => LOSSES.map((loss) => ({ ...call, do: loss })));

/** None is pruned: also a POST that is still on its way when its replica is killed meets the Job. */
const spec = { successfulJobsHistoryLimit: 1_000 };

const KILLS = variants(
  [
    ...STEPS.map((after) => ({
      title: after,
      // The first status is written before there is any tick.
      faults: { steps: [{ after, do: "kill", nth: after === "statusWritten" ? 2 : 1 } as const] },
    })),
    ...LOST.map((fault) => ({
      title: `${fault.call}, ${fault.do}`,
      faults: { calls: [{ ...fault, name: "job", thenKill: true }] },
    })),
  ],
  ({ title }) => title === "create jobs, loseAnswer",
);

const stage = useStages(KILLS.length + 1);

describe.concurrent("a replica is killed after", () => {
  it.each(KILLS)("$title: another one goes on", async ({ faults }) => {
    await using own = stage();
    const { lab, victim } = own;
    const name = own.name();
    const replica = await own.start(faults);
    await lab.create(name, spec);
    expect(await replica.exited).toMatchObject({ code: 137 });
    // Nothing proves yet that it is dead.
    await lab.more(name, 1);
    await lab.fence(victim);
    expect(await lab.violationsAtEnd(name)).toEqual([]);
  });
});

it.concurrent("a replica that lives on finds out what became of each call that was lost", async () => {
  await using own = stage();
  const { lab } = own;
  const faults = LOST.map((fault) => {
    const name = own.name(`${fault.call.replace(" ", "-")}-${fault.do.toLowerCase()}`);
    return { ...fault, name };
  });
  const replica = await own.start({ calls: faults });
  await Promise.all(
    faults.map(async ({ name }) => {
      await lab.create(name, spec);
      await replica.line(
        `loses a call for ${name}`,
        (line) => line.event === "Fault" && String(line["name"]).includes(name),
      );
      await lab.more(name, 1);
    }),
  );
  // Only time settles a POST that was lost.
  replica.signal(LEAP_SIGNAL);
  expect(await lab.violationsAtEnd()).toEqual([]);
  expect(await replica.stop()).toBe(0);
});
