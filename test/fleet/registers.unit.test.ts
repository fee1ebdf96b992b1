import { describe, expect, it } from "vitest";
import { IS_QUICK } from "../../tools/ci/scope.ts";
import { mulberry32 } from "../builders/random.ts";
import { explore, walk } from "./explore.ts";
import { add, createWorld, type Fate, type Tamper } from "./votes.ts";
import { MOST_REMEMBERED, type Stored, type Vote } from "../../src/fleet/paxos/copies.ts";
import { createRegisters } from "../../src/fleet/paxos/registers.ts";

const WALKS = 2_000;
/** For what must hold in each walk. */
const SOUND_WALKS = IS_QUICK ? 300 : WALKS;

/** The first seed whose walk shows two answers that contradict each other. */
async function firstWrong(
  votes: number,
  tamper: Tamper = {},
  walks = WALKS,
): Promise<number | undefined> {
  const processes = ["a", "b", "c"];
  for (let seed = 0; seed < walks; seed++) {
    const wrong = await walk({ votes, processes }, mulberry32(seed), tamper);
    if (wrong !== undefined) return seed;
  }
  return undefined;
}

describe("no change of a register is lost", () => {
  it.each([
    { votes: 1, processes: ["a", "b"], faults: 2 },
    { votes: 2, processes: ["a", "b"], faults: 0 },
    { votes: 3, processes: ["a"], faults: 0 },
  ])("in any order of the requests: %o", async (scenario) => {
    const { states, wrong } = await explore(scenario);
    expect(wrong).toBeUndefined();
    expect(states).toBeGreaterThan(100);
  });

  it.each([3, 5])("in random orders, with lost and late requests, over %i votes", async (votes) => {
    expect(await firstWrong(votes, {}, SOUND_WALKS)).toBeUndefined();
  });

  it.each([3, 5])("with watches that are behind, over %i votes", async (votes) => {
    expect(
      await firstWrong(votes, { watches: mulberry32(1), hasOwnVotes: true }, SOUND_WALKS),
    ).toBeUndefined();
  });
});

it("a change that has reached one vote of three is dropped, if that is better", async () => {
  const world = createWorld(3, { watches: () => 1 });
  const takeAll = async (fateOf: (what: string) => Fate) => {
    while (world.requests.length > 0) await world.take(0, fateOf(world.requests[0]!.what));
  };
  void add(world.process("a"), "a").catch(() => undefined);
  await world.settle();
  await takeAll((what) => (/writes [12] .*"a"/.test(what) ? "lose" : "deliver"));
  expect(world.cells()).toContain('["a"]');
  const added = add(world.process("b"), "b");
  await world.settle();
  await takeAll(() => "deliver");
  expect(await added).toEqual(["b"]);
});

it.each([
  ["no other vote, it leaves nothing at its own", 3, /writes [12] .*"a"/, 0, "NoMajority"],
  ["one other vote, its own makes the majority", 3, /writes 1 .*"a"/, 2, ["a"]],
  ["the only vote, it waits for no other", 1, /never/, 1, ["a"]],
])("if a process reaches %s", async (_, votes, lost, copies, result) => {
  const world = createWorld(votes, { watches: () => 1, hasOwnVotes: true });
  const added = add(world.process("a"), "a").catch((error: unknown) => (error as Error).name);
  await world.settle();
  while (world.requests.length > 0)
    await world.take(0, lost.test(world.requests[0]!.what) ? "lose" : "deliver");
  expect(world.cells().match(/"a"/g) ?? []).toHaveLength(copies);
  expect(await added).toEqual(result);
});

describe("a change is lost without", () => {
  it.each<[string, Tamper]>([
    ["the compare-and-set of the API server", { noCompare: true }],
    ["the promises of the voters", { noPromise: true }],
  ])("%s", async (_, tamper) => {
    expect(await firstWrong(3, tamper)).toBeDefined();
  });
});

it("a process forgets the registers that it has not changed for long, and still loses no change", async () => {
  const cells = new Map<string, Stored<string[]>>();
  let writes = 0;
  const vote: Vote<string[]> = {
    name: "only",
    read: async (register) => cells.get(register) ?? { cell: { promised: 0, accepted: 0 } },
    async write(register, over, cell) {
      if (over.version !== cells.get(register)?.version) return undefined;
      return cells.set(register, { cell, version: String(++writes) }).get(register);
    },
  };
  const registers = createRegisters({
    votes: [vote],
    clock: { now: () => 1, monotonic: () => 0 },
    timers: {
      after(ms, then) {
        if (ms === 0) then();
        return () => undefined;
      },
    },
    random: () => 0,
    timeoutMs: 1_000,
  });
  async function writesFor(register: string, item: string): Promise<number> {
    const before = writes;
    await registers.change(register, (items = []) => [...items, item]);
    return writes - before;
  }
  const [first, remembered] = [await writesFor("job", "a"), await writesFor("job", "b")];
  for (let i = 0; i < MOST_REMEMBERED; i++) await writesFor(`other-${i}`, "x");
  expect([first, remembered, await writesFor("job", "c")]).toEqual([2, 1, 2]);
  expect(cells.get("job")?.cell.value).toEqual(["a", "b", "c"]);
});
