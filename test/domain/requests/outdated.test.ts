/** Which times of a later job open when its part of a request with `--downstream` is cancelled. */
import { expect, it } from "vitest";
import type { Upstreams } from "../../../src/domain/after/upstream.ts";
import { toRanges } from "../../../src/domain/formats/period-ranges.ts";
import { asRanges } from "../../../src/domain/ledger/open-times.ts";
import { withRequestCancelled } from "../../../src/domain/runs/cancel.ts";
import { aRequest, hour, hourly } from "../../builders/queue.ts";
import { after, job, QUEUE, success, upstreamOf } from "../gates/pipeline.ts";

// The request has given `load` a new result for noon, and none for two o'clock.
const load = job("load", { schedule: "0 */2 * * *" }, [
  { ...success(hour(0)), token: 6 },
  { ...success(hour(2)), token: 5 },
]);
const periods = hourly(0.5, 1.5, 2.5);
const past = periods.map(({ tick }) => success(tick));
const request = aRequest({
  source: "Upstream",
  from: hour(0.5),
  to: hour(2.5),
  periods: toRanges(periods),
  upstream: [{ name: "load", token: 5, from: hour(0), to: hour(2) }],
});
const close = job(
  "close",
  { schedule: "30 * * * *", ...after("load"), ...QUEUE },
  past,
  undefined,
  {
    requests: [request],
    openTimes: { since: 1 },
  },
);

const cancelled = (upstream: Upstreams | undefined) =>
  withRequestCancelled({ owner: close.owner, ledger: close.ledger!, past, upstream }, request, {
    reason: "BackfillCancelled",
    cause: "a person asked for that",
    at: hour(3),
    replica: "a",
  });

it("each time that has used the replaced result is outdated, and no other", () => {
  const { openTimes } = cancelled({ ok: true, jobs: [upstreamOf(load, close)] });
  expect(openTimes?.ranges).toEqual(asRanges(hourly(0.5, 1.5), "Outdated"));
});

it("no time is outdated once an edit has removed spec.after", () => {
  const { openTimes, requests } = cancelled(undefined);
  expect(requests).toMatchObject([{ state: "Cancelled" }]);
  expect(openTimes?.ranges).toBeUndefined();
});
