import { beforeEach, expect, it } from "vitest";
import { createRoster, TRUST_MS } from "../../src/fleet/membership/roster.ts";
import { SURELY_SILENT_MS } from "../../src/fleet/member.ts";

const VOTES = ["a", "b", "c"];
const time = { now: 0 };
const clock = { now: () => time.now, monotonic: () => time.now };
let roster = createRoster({ cluster: "us-1.2", votes: VOTES, clock });

/** These votes answer a sign of us-1, and have the signs of these clusters. */
function answer(votes: readonly string[], clusters: readonly string[], more = {}): void {
  const signs = clusters.map((cluster) => [`sign.${cluster}.replica.1`, `${time.now}`] as const);
  const data = { votes: "a,b,c", ...Object.fromEntries(signs), ...more };
  const sent = { monotonic: time.now, wall: time.now };
  for (const vote of votes) roster.answered(vote, { data, version: time.now }, sent);
}

function pass(ms: number, round: () => void): void {
  for (const end = time.now + ms; time.now < end; time.now += 10_000) round();
}

beforeEach(() => {
  time.now = 1_000_000;
  roster = createRoster({ cluster: "us-1.2", votes: VOTES, clock });
});

it("counts the silence of a cluster at most votes, also after an orderly end", () => {
  pass(3_600_000, () => answer(VOTES, ["eu-1.1", "us-1.2"]));
  pass(60_000, () => answer(VOTES, ["us-1.2"]));
  expect(roster.silentMs("eu-1.1")).toBe(60_000);
  pass(60_000, () => {
    answer(["a"], ["us-1.2"]);
    answer(["b", "c"], ["eu-1.1", "us-1.2"]);
  });
  expect(roster.silentMs("eu-1.1")).toBe(0);
});

it("never says that a cluster was silent before this replica looked", () => {
  answer(VOTES, ["us-1.2"], { "sign.eu-1.1.replica.1": "1" });
  expect(roster.silentMs("eu-1.1")).toBe(0);
});

it("takes a cluster for silent only while it gets answers itself", () => {
  answer(VOTES, ["eu-1.1", "us-1.2"]);
  time.now += 60_000;
  expect(roster.live()).toEqual(["eu-1.1", "us-1.2"]);
  answer(["a"], ["us-1.2"]);
  expect(roster.live()).toEqual(["us-1.2"]);
});

it("has a new session after a gap in which another cluster could take over", () => {
  answer(VOTES, ["us-1.2"]);
  const first = roster.session();
  pass(120_000, () => answer(["a", "b"], ["us-1.2"]));
  expect(roster.session()).toBe(first);
  time.now += TRUST_MS + 1;
  answer(["a"], ["us-1.2"]);
  expect(roster.session(), "one of three voters").toBeUndefined();
  answer(["b"], ["us-1.2"]);
  expect(roster.session()).not.toBe(first);
  expect(SURELY_SILENT_MS).toBeGreaterThan(TRUST_MS);
});

it("does not count a vote that does not belong to this fleet", () => {
  expect(roster.problemWith("a")).toContain("has not answered yet");
  answer(["a"], ["us-1.2"], { votes: "a,b,d" });
  expect(roster.problemWith("a")).toContain("other voters: a,b,d");
  answer(["b"], ["us-1.2"]);
  expect(roster.session()).toBeUndefined();
});

it("does not rely on an old answer", () => {
  answer(["a"], ["us-1.2"]);
  time.now += TRUST_MS;
  expect(roster.isStale("a")).toBe(false);
  time.now += 1;
  expect(roster.isStale("a")).toBe(true);
  expect(roster.isStale("b")).toBe(true);
});

it("knows a vote that was restored from a backup from one that has joined again", () => {
  answer(["a"], ["us-1.2"], { number: "7" });
  const isOlder = (number: string, version = time.now - 1) =>
    roster.isOlder("a", { data: { number }, version });
  expect(isOlder("7", time.now)).toBe(false);
  expect(isOlder("7")).toBe(true);
  expect(isOlder("8")).toBe(false);
});

it("knows a cluster that was built again under the same name", () => {
  answer(VOTES, ["eu-1.1", "us-1.2"]);
  expect(roster.isReplaced("eu-1.1")).toBe(false);
  pass(60_000, () => answer(VOTES, ["us-1.2", "eu-1.9"], { "sign.eu-1.1.replica.1": "1000000" }));
  expect(roster.isReplaced("eu-1.1")).toBe(true);
  expect(roster.isReplaced("eu-1.9")).toBe(false);
});

it("gives no new runs to a cluster that most votes know as drained or lost", () => {
  answer(VOTES, ["eu-1.1", "us-1.2"]);
  expect(roster.ready().toSorted()).toEqual(["eu-1.1", "us-1.2"]);
  time.now += 10_000;
  answer(["a"], ["eu-1.1", "us-1.2"], { "order.eu-1": "drained" });
  expect(roster.orderFor("eu-1.1")).toBeUndefined();
  answer(["b"], ["eu-1.1", "us-1.2"], { "order.eu-1": "lost" });
  expect(roster.orderFor("eu-1.1")).toBe("drained");
  answer(["c"], ["eu-1.1", "us-1.2"], { "order.eu-1": "lost" });
  expect(roster.orderFor("eu-1.1")).toBe("lost");
  expect(roster.ready()).toEqual(["us-1.2"]);
});

/** Of a cluster eu-1 that gives no more signs. */
const OLD = { "sign.eu-1.1.replica.1": "1" };
const silence = () => Object.fromEntries(roster.silence());

it("tells for how long each cluster is silent, while it hears of the others", () => {
  answer(VOTES, ["us-1.2"], OLD);
  time.now += 30_000;
  answer(VOTES, ["us-1.2"], OLD);
  expect(silence()).toEqual({ "eu-1": 30, "us-1": 0 });
  time.now += TRUST_MS + 1;
  answer(["a"], ["us-1.2"], OLD);
  expect(silence()).toEqual({});
});

it("does not call a cluster silent that was built again, or that a person has drained", () => {
  answer(VOTES, ["us-1.2"], OLD);
  time.now += 30_000;
  answer(VOTES, ["eu-1.3", "us-1.2"], OLD);
  expect(silence()).toEqual({ "eu-1": 0, "us-1": 0 });
  answer(VOTES, ["us-1.2"], { ...OLD, "order.eu-1": "drained" });
  expect(silence()).toEqual({ "us-1": 0 });
});
