/** A job whose runs outgrow its schedule, through the controller and the commands. test/domain/status/behind.test.ts has the rule. */
import { expect, it } from "vitest";
import { JOB_GAUGES } from "../../../src/domain/status/job-gauges.ts";
import { listedProblem, withBackup } from "./everyday.ts";
import { MINUTELY, skipTo } from "./open-times.ts";
import type { World } from "./world.ts";

const QUEUE = { native: MINUTELY, own: { concurrencyPolicy: "Queue" } };

const gaugeOf = (w: World, gauge: string): number | undefined =>
  JOB_GAUGES.find(({ name }) => name === gauge)!.of({ owner: w.get("backup") } as never);

it("a queue that grows is a problem with the age of its oldest run, until it has caught up", () =>
  withBackup("a LockedCronJob", QUEUE, async (w) => {
    w.pods("backup", { seconds: 120 });
    await w.until("12:06:30");
    expect(await listedProblem(w)).toBeUndefined();
    await w.until("12:08:00");
    w.pods("backup", {});
    expect(await listedProblem(w)).toBe("FallingBehind");
    const short = (await w.ask("status backup -o short")).replaceAll(/\s+/g, " ");
    expect(short).toMatch(/backup: Falling behind .* the last 3 scheduled runs needed 2 min/);
    expect(short).toContain("is still active. It is 3 min late.");
    expect(await w.ask("status backup -o wide")).toMatch(/^Oldest waiting: +\S+12:05\S* \(3 ?m/m);
    expect(gaugeOf(w, "oldest_waiting_timestamp_seconds")).toBe(
      Date.parse("2027-01-14T12:05Z") / 1000,
    );
    expect(gaugeOf(w, "falling_behind_timestamp_seconds")).toBeDefined();
    await w.until("12:10:30");
    expect(await listedProblem(w)).toBeUndefined();
    expect(gaugeOf(w, "oldest_waiting_timestamp_seconds")).toBeUndefined();
    expect(gaugeOf(w, "falling_behind_timestamp_seconds")).toBeUndefined();
  }));

it("a queue that shrinks after an outage is no problem, and shows its age", () =>
  withBackup("a LockedCronJob", QUEUE, async (w) => {
    w.pods("backup", { seconds: 45 });
    await skipTo(w, "2027-01-14T12:30Z");
    await w.until("12:34:10");
    expect(await listedProblem(w)).toBeUndefined();
    expect((await w.ask("status backup -o short")).replaceAll(/\s+/g, " ")).toMatch(
      /It is 2\d min late/,
    );
  }));
