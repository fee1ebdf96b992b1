import { signal } from "@preact/signals";
import { expect, it } from "vitest";
import { EMPTY_HISTORY } from "../../src/domain/formats/history.ts";
import { lineOf } from "../../src/domain/formats/past-run.ts";
import type { Cluster } from "../../src/ui/cluster/cluster.ts";
import { runsIn } from "../../src/ui/runs/use-runs.ts";
import { aLockedCronJob, at, HOUR, NOON } from "../../tools/samples/objects.ts";

it("the runs of another job are parsed again only when its records change or its next run is due", () => {
  const object = { ...aLockedCronJob(), status: { nextScheduleTime: at(NOON + HOUR) } };
  const [now, history] = [signal(NOON), signal(EMPTY_HISTORY)];
  const ledgers = { found: signal({ objects: new Map(), isComplete: true }) };
  const cluster = { now, ledgers, historyOf: () => history } as unknown as Cluster;
  const states = (): string[] => runsIn(cluster, object).map(({ state }) => state);
  const first = runsIn(cluster, object);
  now.value += 1_000;
  expect(runsIn(cluster, object)).toBe(first);
  history.value = {
    days: [],
    runs: [lineOf({ tick: NOON, outcome: "Failed", reason: "", replica: "a" })],
  };
  expect(states()).toEqual(["Failed", "Planned"]);
  now.value += HOUR;
  expect(states()).toEqual(["Failed", "Waiting"]);
});
