import { expect, it } from "vitest";
import { alertsMatchProblems, LASTING_MS, SCRAPE_MS, type ScrapedJob } from "./judge/alerts.ts";
import type { Fault } from "./judge/seen.ts";

const job = (name: string, shown: Partial<ScrapedJob>): ScrapedJob => ({
  name,
  uid: name,
  after: [],
  problems: [],
  alerts: [],
  ...shown,
});

/** The jobs look the same in each scrape from 0 to `lastsMs`. */
function kindsIn(jobs: ScrapedJob[], lastsMs: number, faults: Fault[] = []): string[] {
  const length = lastsMs / SCRAPE_MS + 1;
  const scrapes = Array.from({ length }, (_, i) => ({ at: i * SCRAPE_MS, jobs }));
  return alertsMatchProblems({ scrapes, faults }).map(({ kind }) => kind);
}

it("an alert needs a listed problem by the next scrape, unless the status cannot be written", () => {
  const jobs = [job("report", { alerts: ["late"] })];
  expect(kindsIn(jobs, 0)).toEqual([]);
  expect(kindsIn(jobs, SCRAPE_MS)).toEqual(["the alert late is no listed problem"]);
  expect(kindsIn(jobs, SCRAPE_MS, [{ kind: "apiAway", from: 0, to: 1 }])).toEqual([]);
});

it("a problem needs an alert once it has lasted, also on the moved clock", () => {
  const shown = { problems: ["Failed"], alerts: [] };
  const [real, moved] = [[job("report", shown)], [job("report", { ...shown, later: shown })]];
  expect(kindsIn(real, LASTING_MS - SCRAPE_MS)).toEqual([]);
  expect(kindsIn(real, LASTING_MS)).toEqual(["Failed has lasted without an alert"]);
  expect(kindsIn(moved, 0)).toEqual(["Failed would last without an alert"]);
});

it("a job that waits for a failed one is told only by an alert of that one", () => {
  const invoice = job("invoice", { after: ["import"], problems: ["UpstreamFailed"] });
  const failed = { problems: ["Failed"], alerts: ["failed"] };
  expect(kindsIn([invoice, job("import", failed)], LASTING_MS)).toEqual([]);
  expect(kindsIn([invoice, job("import", {}), job("other", failed)], LASTING_MS)).toEqual([
    "UpstreamFailed has lasted without an alert",
  ]);
});
