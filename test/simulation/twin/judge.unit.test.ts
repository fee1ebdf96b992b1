import { expect, it } from "vitest";
import { BEGIN } from "../world/time.ts";
import type { Entry } from "./books.ts";
import type { Member } from "./fleet.ts";
import { judge } from "./judge.ts";
import { HOUR, MINUTE, type Plan } from "./plan.ts";

/** All times are minutes after the run that fails. */
const at = (minutes: number): number => BEGIN + HOUR + minutes * MINUTE;

interface Story {
  /** The minutes between two runs. */
  every: 30 | 60;
  /** When alerts begin. */
  alerts: number[];
  repairs?: number[];
  /** Of the run that fails. */
  entry?: Partial<Entry>;
}

/** One run of `report` fails, and the next one succeeds. */
function verdictOf({ every, alerts, repairs = [], entry }: Story) {
  const job = "report";
  const run = { job, time: at(0), next: at(every), incident: { cause: "short error" as const } };
  const fleet = [{ name: job, spec: { schedule: `*/${every} * * * *` } } as Member];
  const plan: Plan = { seed: 1, fleet, runs: [run], deploys: [], outages: [], end: at(120) };
  const failures = new Map([["report-1", at(1)]]);
  const verdict = judge(plan, {
    isTakenOver: true,
    entries: [{ ...run, pods: [at(0)], finished: [], failures, ...entry }],
    successes: [-every, every].map((one) => ({ job, time: at(one), startedAt: at(one) })),
    repairs: repairs.map((minutes) => ({ job, at: at(minutes) })),
    alerts: alerts.map((minutes) => ({
      name: "Failed",
      labels: { lockedcronjob: job },
      from: at(minutes),
      to: Infinity,
    })),
  });
  const needless = verdict.alerts.map((one) => Object.keys(one.needless ?? {}).join());
  return { needless, harm: verdict.harms[0] };
}

it("an alert is needless if the next run does the work within half an hour", () => {
  expect(verdictOf({ every: 30, alerts: [1] }).needless).toEqual(["upToDateAt"]);
  expect(verdictOf({ every: 60, alerts: [30] }).needless).toEqual(["upToDateAt"]);
  expect(verdictOf({ every: 60, alerts: [29] }).needless).toEqual([""]);
});

it("an alert is needed if a person had to act for that run", () => {
  expect(verdictOf({ every: 30, alerts: [1], repairs: [20] }).needless).toEqual([""]);
  expect(verdictOf({ every: 30, alerts: [21], repairs: [20] }).needless).toEqual(["upToDateAt"]);
});

it("a doubt needs one alert, although its program has finished", () => {
  const story = { every: 60 as const, alerts: [1, 1, 20], entry: { finished: [at(1)] } };
  expect(verdictOf(story).needless).toEqual(["", "earlier", "earlier"]);
});

it("a loss without an alert is silent, and made up only by a success within half an hour", () => {
  expect(verdictOf({ every: 60, alerts: [1] }).harm).toMatchObject({ isSilent: false });
  expect(verdictOf({ every: 60, alerts: [] }).harm).toMatchObject({
    isSilent: true,
    isMadeUp: false,
  });
  expect(verdictOf({ every: 30, alerts: [] }).harm).toMatchObject({
    isSilent: true,
    isMadeUp: true,
  });
});

it("an alert that goes on since before the last success tells of no later loss", () => {
  expect(verdictOf({ every: 60, alerts: [-61] }).harm).toMatchObject({ isSilent: true });
});
