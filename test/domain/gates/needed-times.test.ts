/** Which time of a job in spec.after a run needs, where its records have gaps. */
import { describe, expect, it } from "vitest";
import { lastTimeNotNeeding, neededUpTo } from "../../../src/domain/after/needs.ts";
import { obstaclesOf } from "../../../src/domain/after/upstream.ts";
import { isLeftOut } from "../../../src/domain/history/outcome.ts";
import { at, HOUR } from "../../../tools/samples/objects.ts";
import { hour } from "../../builders/queue.ts";
import { after, failure, follower, HOURLY, job, missed, success, upstreamOf } from "./pipeline.ts";
import { stepIn } from "./world.ts";

const HALF_PAST = { schedule: "30 * * * *", ...after("load") };

describe("a time of the present schedule from before an edit", () => {
  it.each([
    ["never was one between two single records", success(hour(1.75)), []],
    [
      "may be among several that were missed together",
      missed(hour(1.75), "QueueFull", 2),
      [{ is: "failed", time: hour(1) }],
    ],
  ])("%s", (_, later, obstacles) => {
    const load = job("load", HOURLY, [success(hour(-0.25)), later], undefined, {
      anchor: hour(1.8),
    });
    expect(
      obstaclesOf([upstreamOf(load, job("close", HALF_PAST, []))], hour(1.5), hour(2)),
    ).toMatchObject(obstacles);
  });
});

it("a run that is moved needs the times until it is due, but with All only those of its period", () => {
  const upstream = job("load", HOURLY, []).schedule!;
  const moved = {
    ...upstream,
    movedAt: (tick: number) => tick + 2 * HOUR,
    unmovedAt: (time: number) => time - 2 * HOUR,
  };
  const pairs = [false, true].map((needsAll) => ({ follower: moved, upstream, needsAll }));
  expect(pairs.map((pair) => neededUpTo(pair, hour(0)))).toEqual([hour(2), hour(0)]);
  expect(pairs.map((pair) => lastTimeNotNeeding(pair, hour(0)))).toEqual([
    hour(-2) - 1,
    hour(0) - 1,
  ]);
});

it("a requested time is left out on purpose only if the job before it has left it out", () => {
  const lines = ["UpstreamSkipped", "Superseded"].map((reason) => ({
    ...missed(hour(0), reason),
    job: "a",
  }));
  expect(lines.map(isLeftOut)).toEqual([true, false]);
});

it("a run that is too late names the job that it has waited for", () => {
  const spec = { ...HALF_PAST, startingDeadlineSeconds: 60 };
  expect(stepIn(follower(spec, [job("load", HOURLY, [failure(hour(0))])]))).toMatchObject({
    reason: "TooLate",
    message: expect.stringContaining(`load has failed run ${at(hour(0))}`),
  });
});
