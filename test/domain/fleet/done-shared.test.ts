/** The done spans of several ledgers, and of the register between them. */
import { expect, it } from "vitest";
import { changeBetween, withChange } from "../../../src/domain/periods/done-changes.ts";
import {
  spansToTell,
  withLearnedSpans,
  withOwnChange,
} from "../../../src/domain/periods/done-shared.ts";
import {
  MAX_DONE_SPANS,
  withConfirmed,
  withDoubt,
  withGivenUp,
  withinBound,
  withoutDoubtOf,
  withSucceeded,
  withUnknownSpans,
} from "../../../src/domain/ledger/done-spans.ts";
import type { DoneSpans, SharedSpans } from "../../../src/domain/formats/done-spans.ts";
import { samples } from "../../../tools/ci/scope.ts";
import { mulberry32 } from "../../builders/random.ts";

type Step = (done: DoneSpans) => DoneSpans;
const run =
  (from: number, to: number): Step =>
  (done) =>
    withSucceeded(done, { from, to }, true);
const confirm =
  (from: number, to: number): Step =>
  (done) =>
    withConfirmed(done, { from, to });
const doubt =
  (from: number, to: number): Step =>
  (done) =>
    withDoubt(done, { from, to, tick: to, job: `job-${from}` });

function createFleet() {
  let now = 0;
  const fleet = {
    ledgers: {} as Record<string, DoneSpans>,
    register: undefined as SharedSpans | undefined,
    write(name: string, step: Step) {
      fleet.ledgers[name] = withOwnChange(step(fleet.ledgers[name] ?? {}), (now += 10));
    },
    tell(name: string) {
      fleet.register =
        spansToTell(fleet.ledgers[name] ?? {}, fleet.register, name) ?? fleet.register;
    },
    learn: (name: string) =>
      fleet.write(name, (done) =>
        fleet.register ? withLearnedSpans(done, fleet.register, name) : done,
      ),
    settle(names = ["eu", "us"]) {
      for (const name of names) fleet.tell(name);
      for (const name of names) fleet.learn(name);
      const { spans } = fleet.register!;
      for (const name of names)
        expect(fleet.ledgers[name]).toEqual({ ...spans, learned: fleet.register });
      return spans;
    },
  };
  return fleet;
}

const random = mulberry32(1);
const below = (count: number) => Math.floor(random() * count);

it("a change that meets no other one is applied as it was made", () => {
  for (let round = 0; round < samples(400); round++) {
    let done: DoneSpans = {};
    for (let i = 0; i < 12; i++) {
      let next = done;
      for (let steps = 1 + below(3); steps > 0; steps--) {
        const from = below(12);
        const span = { from, to: from + 1 + below(4) };
        next = [
          withSucceeded(withoutDoubtOf(next, span, true), span, random() < 0.5),
          withConfirmed(next, span),
          withGivenUp(next, span),
          withUnknownSpans(next, [span]),
          withDoubt(next, { ...span, tick: span.to, job: `job-${i}-${steps}` }),
        ][below(5)]!;
      }
      const change = changeBetween(done, next);
      expect(changeBetween(change ? withChange(done, change, true) : done, next)).toBeUndefined();
      done = next;
    }
  }
});

it("a change that passes the bound drops the same spans everywhere", () => {
  const succeeded = Array.from({ length: MAX_DONE_SPANS }, (_, i) => ({
    from: 2 * i,
    to: 2 * i + 1,
    runs: 1,
  }));
  const next = withinBound(run(5_000, 5_001)({ succeeded }));
  expect(withChange({ succeeded }, changeBetween({ succeeded }, next)!, true)).toEqual(next);
});

it("three clusters count each success and each double, whenever they tell and learn", () => {
  const names = ["eu", "us", "asia"];
  for (let round = 0; round < samples(400); round++) {
    const fleet = createFleet();
    let alone: DoneSpans = {};
    for (let i = 0; i < 12; i++) {
      const from = below(30);
      const step = run(from, from + 1 + below(3));
      alone = step(alone);
      fleet.write(names[below(3)]!, step);
      fleet.tell(names[below(3)]!);
      fleet.learn(names[below(3)]!);
    }
    expect(fleet.settle(names)).toEqual(alone);
  }
});

it.each<[string, Step, Step, DoneSpans]>([
  [
    "a confirmation stays beside another run",
    confirm(0, 1),
    run(5, 6),
    { confirmed: [{ from: 0, to: 1 }] },
  ],
  [
    "a span that is confirmed while it runs is unknown",
    confirm(0, 6),
    run(5, 6),
    { confirmed: [{ from: 0, to: 5 }], unknown: [{ from: 5, to: 6 }] },
  ],
  [
    "so is one that is confirmed while it is repeated",
    confirm(0, 3),
    run(2, 3),
    { confirmed: [{ from: 0, to: 2 }], unknown: [{ from: 2, to: 3 }] },
  ],
  [
    "a confirmation answers a doubt",
    confirm(0, 6),
    doubt(5, 6),
    { confirmed: [{ from: 0, to: 6 }] },
  ],
])("%s, whichever is told first", (_, inEu, inUs, expected) => {
  for (const order of [
    ["eu", "us"],
    ["us", "eu"],
  ]) {
    const fleet = createFleet();
    fleet.write("eu", run(0, 5));
    fleet.write("eu", run(0, 1));
    fleet.settle();
    fleet.write("eu", inEu);
    fleet.write("us", inUs);
    expect({ ...fleet.settle(order), succeeded: undefined }).toEqual(expected);
  }
});

it("the newest ledger refills a lost register, and what diverged versions share is unknown", () => {
  const fleet = createFleet();
  fleet.write("eu", run(0, 1));
  fleet.settle();
  fleet.write("eu", run(1, 2));
  fleet.settle(["eu"]);
  fleet.register = undefined;
  expect(fleet.settle(["us", "eu"])).toEqual({ succeeded: [{ from: 0, to: 2, runs: 2 }] });

  fleet.write("eu", run(2, 3));
  fleet.settle(["eu"]);
  fleet.register = undefined;
  fleet.write("us", run(3, 4));
  expect(fleet.settle(["us", "eu"])).toEqual({
    succeeded: [{ from: 0, to: 4, runs: 4 }],
    unknown: [{ from: 0, to: 2 }],
  });
});

it("a lost ledger that reads its History again reports no double", () => {
  const fleet = createFleet();
  fleet.write("eu", run(0, 1));
  fleet.settle();
  fleet.ledgers.eu = {};
  fleet.write("eu", (done) => run(1, 2)(run(0, 1)(done)));
  expect(fleet.settle()).toEqual({
    succeeded: [{ from: 0, to: 2, runs: 2 }],
    unknown: [{ from: 0, to: 1 }],
  });
});
