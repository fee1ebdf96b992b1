/** What the jobs of a pipeline make of each other's requests and edits. */
import { describe, expect, it } from "vitest";
import { graphTrouble, MAX_UPSTREAM } from "../../../src/domain/after/graph.ts";
import { resultsOf, type Results } from "../../../src/domain/after/results.ts";
import { obstaclesOf } from "../../../src/domain/after/upstream.ts";
import { listTimes } from "../../../src/domain/ledger/backlog.ts";
import { toRanges } from "../../../src/domain/formats/period-ranges.ts";
import { manualJobName } from "../../../src/domain/ledger/run-kind.ts";
import { asRanges } from "../../../src/domain/ledger/open-times.ts";
import { whyCancelled } from "../../../src/domain/requests/cancel.ts";
import { partOfFollower } from "../../../src/domain/after/downstream.ts";
import { HOUR } from "../../../tools/samples/objects.ts";
import { aRequest, hour, hourly } from "../../builders/queue.ts";
import {
  after,
  failure,
  follower,
  HOURLY,
  job,
  missed,
  QUEUE,
  success,
  upstreamOf,
} from "../gates/pipeline.ts";
import { stepIn } from "../gates/world.ts";
import { jobsBefore } from "../../../src/domain/after/upstream.ts";

const requested = (name: string, n: number, token = 9) => ({
  ...success(hour(n)),
  token,
  job: manualJobName(name, { kind: "backfill", id: `b${token}` }, hour(n)),
});
const successes = (...hours: number[]) => hours.map((n) => success(hour(n)));

describe("a job with inherited times", () => {
  const load = job("load", HOURLY, [...successes(0, 1), requested("load", 0.5)], undefined, {
    anchor: hour(1.1),
  });
  const rateAfter = (first: Results) =>
    job("rate", after("load"), [...successes(0, 1), requested("rate", 0.5)], first);
  const timesOf = ({ inherited }: Results) =>
    listTimes(inherited, inherited.next(0), { to: hour(1) });

  it("passes on no time that only a request has had, also while the records of the origin are being read", () => {
    const loading = rateAfter(resultsOf(load.owner, undefined, load.schedule, []));
    for (const rate of [rateAfter(load), loading])
      expect(timesOf(rate)).toEqual([hour(0), hour(1)]);
    const upstream = upstreamOf(load, loading, job("mail", after("rate"), [], loading));
    expect(obstaclesOf([upstream], hour(1), hour(2))).toMatchObject([{ is: "pending" }]);
  });

  it("has the period of its origin after an edit has dropped a time that it had left to a request", () => {
    const edited = job(
      "load",
      HOURLY,
      [success(hour(0.5)), missed(hour(1.5), "ScheduleChanged")],
      undefined,
      { anchor: hour(1.6) },
    );
    const rate = job(
      "rate",
      after("load"),
      [success(hour(0.5)), missed(hour(1.5), "Backfill")],
      edited,
    );
    expect(rate.times.previous(hour(2))).toBe(hour(0.5));
  });

  it("waits until the ledger of its origin has an edit, because the new schedule would cut its period", () => {
    const edited = job("load", HOURLY, successes(0.5, 1.5), undefined, {
      schedule: "an older one",
    });
    const upstream = upstreamOf(edited, job("rate", after("load"), [], edited));
    expect(obstaclesOf([upstream], hour(1.5), hour(2))).toMatchObject([{ is: "pending" }]);
  });

  it("cancels its part before the job in between has", () => {
    const request = aRequest({ downstream: { origin: "load", jobs: [], isCancelled: true } });
    const first = job("load", HOURLY, [], undefined, { requests: [request] });
    const [rate, mail] = [
      job("rate", after("load"), [], first),
      job("mail", after("rate"), [], first),
    ];
    const why = whyCancelled(
      mail.owner,
      { ...request, source: "Upstream" },
      jobsBefore({ ok: true, jobs: [upstreamOf(first, rate, mail)] }),
    );
    expect(why?.cause).toBe("it was cancelled in load");
  });

  it("inherits a time from before an edit while that waits, and after that only from a record", () => {
    const stored = { anchor: hour(1.1), carried: [hour(0), hour(1)], lastTick: hour(0) };
    expect(timesOf(job("load", HOURLY, [], undefined, stored))).toEqual([hour(1)]);
  });

  it.each([
    ["with", { openTimes: { since: 1, ranges: asRanges(hourly(0), "Failed") } }],
    ["without", {}],
  ])("says that a failure after a success is in doubt, %s a list of open times", (_, stored) => {
    const past = [
      failure(hour(0)),
      requested("load", 0),
      { ...requested("load", 0, 10), outcome: "Failed" as const },
    ];
    const adviceAfter = (count: number) =>
      stepIn(
        follower({ ...after("load"), ...QUEUE }, [
          job("load", HOURLY, past.slice(0, count), undefined, stored),
        ]),
      ).message;
    expect(adviceAfter(1)).toMatch(/A retry of that run counts/);
    expect(adviceAfter(3)).toMatch(/in doubt$/);
  });
});

describe("a job with its own times", () => {
  const spec = { schedule: "30 * * * *", ...after("load") };

  it.each([
    ["no time in a gap", successes(0, 1, 2, 3), [0, 2], [0.5, 2.5]],
    ["each time that has used the result", successes(0, 3), [0], [0.5, 1.5, 2.5]],
    [
      "none that has waited for a dropped time",
      [success(hour(0)), missed(hour(2), "ScheduleChanged", 2), success(hour(3))],
      [0],
      [0.5],
    ],
  ])("repeats %s", (_, past, repeated, expected) => {
    const close = job("close", spec, [...successes(0.5, 1.5, 2.5, 3.5), requested("close", 0.75)]);
    const load = upstreamOf(job("load", HOURLY, past, undefined, { anchor: hour(2.9) }), close);
    const { periods } = partOfFollower(
      { token: 1, schedule: close.schedule!, origin: close, dueUpTo: hour(4) },
      [{ job: load, token: 1, periods: hourly(...repeated) }],
    );
    expect(periods).toEqual(hourly(...expected));
  });

  it.each([
    ["has not repeated", [requested("load", 0.25, 5), requested("load", 1.25)]],
    ["has no result", [requested("load", 1.25)]],
    [undefined, [requested("load", 0.25), requested("load", 1.25)]],
  ])("needs new results of exactly the repeated times in its stored period: %s", (text, past) => {
    const rerun = {
      name: "load",
      token: 5,
      from: hour(0.25),
      to: hour(1.25),
      periods: toRanges(hourly(0.25, 1.25)),
    };
    const request = aRequest({
      to: hour(2.5),
      periods: [[hour(2.5), 3 * HOUR, 1]],
      upstream: [rerun],
    });
    const close = job("close", spec, [], undefined, { anchor: hour(3), requests: [request] });
    const load = upstreamOf(job("load", HOURLY, [...successes(0, 1, 2), ...past]), close);
    expect(obstaclesOf([load], hour(2.5), hour(3))[0]?.text).toEqual(
      text && expect.stringContaining(text),
    );
  });
});

it("the limit of a pipeline counts the jobs of all its branches", () => {
  const troubleWith = (count: number) =>
    graphTrouble("last", (name) =>
      name === "last" ? after(...Array.from({ length: count }, (_, i) => `job-${i}`)) : HOURLY,
    );
  expect(troubleWith(MAX_UPSTREAM)).toBeUndefined();
  expect(troubleWith(MAX_UPSTREAM + 1)?.reason).toBe("UpstreamUnusable");
});
