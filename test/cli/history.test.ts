import { expect, it } from "vitest";
import { isWithin } from "../../src/cli/commands/history/span.ts";
import { call } from "../../tools/lab/call.ts";

it("names what is wrong with the filters", async () => {
  const { code, error } = await call([
    "history",
    "report",
    "--from=monday",
    "--days",
    "--outcome=Failed",
    "-o=xml",
  ]);
  expect(code).toBe(2);
  expect(error).toContain('--from: "monday" is not a time');
  expect(error).toContain('"xml"');
  expect(error).toContain("--outcome does not go with --days");
});

it("--days --from with a time keeps the day of that time", () => {
  const days = ["2026-01-01", "2026-01-02", "2026-01-03"];
  const kept = days.filter((day) =>
    isWithin(
      Date.parse(day),
      { from: Date.parse("2026-01-02T12:00:00Z"), to: Infinity },
      86_400_000,
    ),
  );
  expect(kept).toEqual(days.slice(1));
});
