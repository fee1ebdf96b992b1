import { describe, expect, it } from "vitest";
import { TAKEN_ANNOTATION, TRIGGER_ANNOTATION } from "../../../src/api/names.ts";
import { lossOf } from "../../../src/domain/decide/restore.ts";
import { parseLedger, serializeLedger } from "../../../src/domain/formats/ledger-json.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { futureIn, markOf } from "../../../src/domain/restore/mark.ts";
import { markText, parseMark, parseToken } from "../../../src/domain/formats/mark-json.ts";
import {
  digestOf,
  MAX_DONE,
  afterTaken,
  hasDigest,
  withDigests,
  withTriggerTaken,
} from "../../../src/domain/requests/taken.ts";
import {
  aLedger,
  aLockedCronJob,
  anAttempt,
  aRun,
  aStartedRun,
} from "../../../tools/samples/objects.ts";
import { hour } from "../../builders/scene.ts";
import { begunUpTo, aRequest } from "../../builders/queue.ts";
import { withRequestEnded } from "../../../src/domain/requests/end.ts";
import { withReached } from "../../../src/domain/ledger/request-queue.ts";

const refused = { attempts: [anAttempt({ settled: true })] };
const ranAtNoon = { lastTick: hour(0), lastLaunched: hour(0) };
const trigger = (id: string) => ({ kind: "trigger", id }) as const;

describe("a mark", () => {
  it.each<[string, Partial<Ledger>, settled: number, tried: number]>([
    ["a run has its Job", { runs: [aStartedRun()] }, hour(0), hour(0)],
    ["a later time was missed", { lastTick: hour(2) }, hour(2), hour(0)],
    [
      "a POST may be on its way",
      { lastTick: hour(1), runs: [aRun({ tick: hour(1) })] },
      hour(1) - 1,
      hour(1),
    ],
    [
      "a Job was refused",
      { lastTick: hour(1), runs: [aRun({ tick: hour(1), ...refused })] },
      hour(1) - 1,
      hour(0),
    ],
    [
      "a time was carried over an edit",
      { anchor: hour(3), carried: [hour(2)] },
      hour(2) - 1,
      hour(0),
    ],
  ])("knows how far the times are decided when %s", (_, fields, settled, tried) => {
    expect(markOf(aLedger({ ...ranAtNoon, ...fields }), 2)).toMatchObject({ settled, tried });
  });

  it("does not count a request whose run has had no POST yet", () => {
    const runs = [
      aRun({ manual: trigger("t2"), ...refused }),
      aRun({ manual: { kind: "backfill", id: "b" }, ...refused }),
    ];
    const ledger = aLedger({
      triggers: ["t1", "t2"],
      ...begunUpTo("b", hour(0)),
      runs,
    });
    const { taken, backfill } = markOf(ledger, 2);
    expect([taken, backfill?.reached]).toEqual([[digestOf(trigger("t1"))], hour(0) - 1]);
  });

  it("is read as it was written, and has no id that a user wrote", () => {
    const ledger = aLedger({ ...ranAtNoon, token: 2 ** 51, triggers: ["secret"], suspended: true });
    const text = markText(markOf(ledger, 7));
    expect(parseMark(text)).toEqual(markOf(ledger, 7));
    expect(text).not.toContain("secret");
  });

  it("is small whatever the ledger has", () => {
    let ledger = aLedger({ schedule: "x".repeat(50_000) });
    for (let n = 0; n < 2_000; n++) ledger = withTriggerTaken(ledger, `${n}`.repeat(60));
    expect(markText(markOf(ledger, 2)).length).toBeLessThan(8_000);
  });

  const good = markText(markOf(aLedger(), 2));
  it.each([
    "",
    "7",
    "7 2 {}",
    "7 2 null",
    good.slice(0, -1),
    good.replace(/^0/, "9".repeat(20)),
    good.replace('"tried":0', '"tried":"soon"'),
    good.replace('"taken":[]', '"taken":[1]'),
    good.replace('"taken"', '"backfill":{},"taken"'),
    good.replace('"taken"', '"backfill":{"reached":1},"taken"'),
    good.replace('"taken"', '"suspended":"yes","taken"'),
  ])("is not read from %j", (text) => expect(parseMark(text)).toBeUndefined());

  it("of a mutex is its token", () => {
    expect(["12 0 {}", "nonsense", "9".repeat(20)].map(parseToken)).toEqual([12, 0, 0]);
  });

  it("lies in the future only if no clock within the tolerance explains it", () => {
    const mark = markOf(aLedger(ranAtNoon), 2);
    expect([futureIn(mark, hour(0) - 60_000), futureIn(mark, hour(0) - 60_001)]).toEqual([
      undefined,
      hour(0),
    ]);
  });
});

describe("a ledger has lost versions", () => {
  const ledger = aLedger({ ...ranAtNoon, token: 5 });
  const isLost = (fields: Partial<Ledger>, generation: number): boolean =>
    lossOf({ mark: markOf({ ...ledger, ...fields }, generation), generation: 10 }, ledger) !==
    undefined;

  it("if its mark has a later token, a later write, or a later Job", () => {
    const later = { token: 4, lastLaunched: hour(1) };
    expect([isLost({ token: 6 }, 2), isLost({}, 11), isLost(later, 2)]).toEqual([true, true, true]);
  });

  it("not if the mark is its own, or older", () => {
    expect([isLost({}, 10), isLost({}, 9), isLost({ token: 4 }, 99)]).toEqual([
      false,
      false,
      false,
    ]);
  });

  it("if the mark is of its successor, and not if it is of a twin in another cluster", () => {
    const other = { token: 6, owner: "owner-2" };
    expect([isLost({ ...other, formerOwners: ["owner-1"] }, 2), isLost(other, 2)]).toEqual([
      true,
      false,
    ]);
  });

  it("once after an administrator has said so", () => {
    expect(lossOf({ declaredAt: hour(1) }, ledger)).toEqual({ unknownUntil: hour(1) });
    expect(lossOf({ declaredAt: hour(1) }, { ...ledger, token: hour(1) })).toBeUndefined();
  });
});

describe("a request", () => {
  const owner = aLockedCronJob();
  const random = (n: number): string => `${`${n}`.padStart(8, "0")}-0000-4000-8000-000000000000`;

  it.each(["trigger", "backfill"] as const)(
    "%s stays done after any number of others from commands",
    (kind) => {
      const take = (ledger: Ledger, id: string): Ledger =>
        kind === "trigger"
          ? withTriggerTaken(ledger, id)
          : withRequestEnded(withReached(ledger, id, 0), aRequest({ id }), { state: "Done" });
      let ledger = take(aLedger(), "from-git");
      for (let n = 0; n < 3 * MAX_DONE; n++) ledger = take(ledger, random(n));
      const stored = parseLedger(serializeLedger(ledger));
      expect(stored.ok && hasDigest(owner, stored.ledger, { kind, id: "from-git" })).toBe(true);
      expect(hasDigest(owner, ledger, { kind, id: "new" })).toBe(false);
      expect(ledger.taken).toHaveLength(MAX_DONE);
    },
  );

  it("of a command counts as done after any number of triggers from manifests", () => {
    let ledger = aLedger();
    for (let n = 0; n < 2 * MAX_DONE; n++) ledger = withTriggerTaken(ledger, `release-${n}`);
    const isDone = (id: string) => hasDigest(owner, ledger, { kind: "trigger", id });
    const named = ledger.taken;
    for (let n = 0; n < MAX_DONE; n++) {
      ledger = withDigests(ledger, [digestOf({ kind: "trigger", id: random(n) })]);
      expect(isDone(random(n))).toBe(true);
    }
    expect(ledger.taken).toEqual(expect.arrayContaining(named!));
    expect(isDone(random(0))).toBe(false);
  });

  it("is noted on the LockedCronJob once the ledger has it, and so is done for a copy", () => {
    const annotations = { [TRIGGER_ANNOTATION]: "t1" };
    const asked = aLockedCronJob({}, { annotations });
    expect(afterTaken(asked, aLedger())).toEqual({});
    const taken = afterTaken(asked, aLedger({ triggers: ["t1"] }))[TAKEN_ANNOTATION]!;
    const copy = aLockedCronJob({}, { annotations: { ...annotations, [TAKEN_ANNOTATION]: taken } });
    expect(afterTaken(copy, aLedger({ triggers: ["t1"] }))).toEqual({});
    expect(["t1", "t2"].map((id) => hasDigest(copy, aLedger(), trigger(id)))).toEqual([
      true,
      false,
    ]);
  });
});
