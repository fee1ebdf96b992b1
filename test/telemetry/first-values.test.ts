/** `rate` and `increase` do not see the first value of a series. test/chart/queries.test.ts evaluates the queries that do. */
import { expect, expectTypeOf, it } from "vitest";
import type { ElectionOutcome } from "../../src/controller/ports/interfaces.ts";
import type { HoldEnd } from "../../src/controller/locks/held.ts";
import type { ELECTION_OUTCOMES, HOLD_ENDS } from "../../src/telemetry/label-values.ts";
import { createMetrics, metricRows } from "../../src/telemetry/metrics.ts";
import { allQueries } from "./queries.ts";

const COUNTING = metricRows().filter(({ type }) => type !== "gauge");

const READS = allQueries().flatMap(({ name: reader, expr }) =>
  COUNTING.filter(({ name }) => new RegExp(`\\b${name}(_bucket|_count|_sum)?\\b`).test(expr)).map(
    ({ name }) => ({ reader, expr, name }),
  ),
);

it("the alerts, the dashboard and the manual read counters", () => {
  const readers = READS.map(({ reader }) => reader);
  expect(readers).toContain("LockedCronLocksLost");
  expect(readers).toContain("docs/reference/metrics.md");
  expect(new Set(readers).size).toBeGreaterThan(10);
});

it.each(READS)("$reader sees the first value of $name", async ({ name, expr }) => {
  const metrics = createMetrics({ processMetrics: false });
  metrics.redisNodeUp({ node: "0/a:1", up: false });
  const lines = (await metrics.text()).split("\n");
  const selected = new RegExp(`${name}\\w*\\{(\\w+="\\w+")\\}`).exec(expr)?.[1] ?? "";
  const zero = new RegExp(`^${name}(_count)?(\\{.*\\})? 0$`);
  const startsAtZero = lines.some((line) => zero.test(line) && line.includes(selected));
  const readsNewSeries = expr.includes(`${name} unless ${name} offset`);
  expect(startsAtZero || readsNewSeries).toBe(true);
});

it("the lists of label values have all that the controller reports", () => {
  expectTypeOf<(typeof ELECTION_OUTCOMES)[number]>().toEqualTypeOf<ElectionOutcome>();
  expectTypeOf<(typeof HOLD_ENDS)[number]>().toEqualTypeOf<HoldEnd>();
});

it("a report of a Redis node keeps the response times that it has", async () => {
  const metrics = createMetrics({ processMetrics: false });
  metrics.redisRtt({ node: "0/a:1", seconds: 0.001 });
  metrics.redisNodeUp({ node: "0/a:1", up: true });
  expect(await metrics.text()).toContain('lockedcron_redis_rtt_seconds_count{node="0/a:1"} 1');
});
