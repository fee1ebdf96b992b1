/** Each cluster of a fleet proves the work of all, and periods join when the job moves. */
import { expect, it } from "vitest";
import { IS_QUICK } from "../../../tools/ci/scope.ts";
import { LAST_RELEASE } from "../../lock/stored/source.ts";
import { releaseOf, timeOf, untilMinute, withBilling, type Billing } from "./billing.ts";
import { THIS_RELEASE } from "./world.ts";

const ALLOW = { concurrencyPolicy: "Allow", catchUp: { policy: "All" } };

async function expectFaults({ eu, us }: Billing, to: number, faults: string[]): Promise<void> {
  expect([await eu.faults(1, to), await us.faults(1, to)]).toEqual([faults, faults]);
}

it("a failure, its retry, a double and a confirmation show in both clusters", () =>
  withBilling({}, async (billing) => {
    const { eu, us, work } = billing;
    await untilMinute(1.5);
    work.fails = true;
    await untilMinute(2.3);
    work.fails = false;
    eu.order("drained");
    await untilMinute(3.3);
    await expectFaults(billing, 3, ["Failed 1-2"]);
    expect(await us.command("retry", "bill", "--all", "--wait")).toMatchObject({ code: 0 });
    await us.ask("backfill", 1, 1, "--yes");
    await untilMinute(4.3);
    await expectFaults(billing, 4, ["Repeated 0-1"]);
    await us.command("confirm", "bill", "--run", timeOf(1));
    await untilMinute(4.8);
    await expectFaults(billing, 4, []);
  }));

it("runs that end in both clusters while one is cut off become one span", () =>
  withBilling(ALLOW, async (billing) => {
    const { eu, us, work } = billing;
    work.lastsMs = 100_000;
    await untilMinute(2.2);
    eu.lose("link", 3);
    await untilMinute(6.5);
    await expectFaults(billing, 4, []);
    expect(us.ledger().openTimes?.done?.succeeded).toMatchObject([{ runs: 4 }]);
  }));

it("the run of a lost cluster is unknown, and repeated once that cluster is back", () =>
  withBilling({}, async (billing) => {
    const { eu, us } = billing;
    await untilMinute(2.05);
    eu.lose("operator", 7);
    eu.order("lost");
    await untilMinute(8.8);
    expect(await us.faults(1, 8)).toEqual(["Unknown 1-2"]);
    await untilMinute(10.5);
    await expectFaults(billing, 10, ["Repeated 1-2"]);
  }));

it("the spans outlast the job in the cluster that has run them", () =>
  withBilling({}, async ({ eu, us }) => {
    await untilMinute(0.5);
    us.lose("operator", 2.3);
    await untilMinute(2.3);
    eu.remove();
    await untilMinute(3.8);
    expect(await us.faults(1, 3)).toEqual([]);
  }));

it("a ledger that keeps the job all the time does not collect its changes", () =>
  withBilling({ ...ALLOW, maxActiveRuns: 3 }, async (billing) => {
    billing.work.lastsMs = 80_000;
    await untilMinute(4.8);
    expect(billing.eu.ledger().openTimes?.done?.learned?.own).toHaveLength(1);
    await expectFaults(billing, 3, []);
  }));

it("the next cluster begins where the last period ended, after a skip and an edit", () =>
  withBilling({}, async (billing) => {
    const { eu, us, periods } = billing;
    await untilMinute(0.5);
    await eu.command("skip", "bill", "--run", timeOf(2));
    await untilMinute(2.3);
    for (const site of [eu, us]) site.edit({ schedule: "*/4 * * * *" });
    eu.order("drained");
    await untilMinute(4.5);
    expect(periods).toEqual(["eu 0-1", "us 1-4"]);
    await expectFaults(billing, 4, []);
  }));

// These load a second controller from the git history.
if (!IS_QUICK) {
  const released = await releaseOf(LAST_RELEASE);

  it.each([{}, ALLOW, { concurrencyPolicy: "Forbid" }, { ...ALLOW, maxActiveRuns: 3 }])(
    "a healthy job with %j has no more writes than in 0.5.0",
    async (spec) => {
      async function writesOf(release: typeof released) {
        const writes = { ledgers: 0, configmaps: 0 };
        const play = async ({ eu, us, work }: Billing) => {
          if ("maxActiveRuns" in spec) work.lastsMs = 80_000;
          await untilMinute(0.5);
          for (const plural of ["ledgers", "configmaps"] as const)
            for (const { api } of [eu, us]) api.on(plural, () => writes[plural]++);
          await untilMinute(6.5);
        };
        await withBilling(spec, play, release);
        return writes;
      }
      expect(await writesOf(THIS_RELEASE)).toEqual(await writesOf(released));
    },
  );

  it.each(["eu", "us"] as const)("periods join across a skip if %s has 0.5.0", (old) =>
    withBilling({}, async (billing) => {
      const { eu, us, periods } = billing;
      billing[old].install(released);
      await untilMinute(0.7);
      await eu.command("skip", "bill", "--run", timeOf(2));
      await untilMinute(2.3);
      eu.order("drained");
      await untilMinute(3.3);
      await us.command("skip", "bill", "--run", timeOf(4));
      await untilMinute(4.3);
      eu.order(null);
      await untilMinute(5.5);
      expect(periods).toEqual(["eu 0-1", "us 1-3", "eu 3-5"]);
    }),
  );

  it("a cluster with 0.5.0 keeps a skipped period when the other one changes its list", () =>
    withBilling({}, async ({ eu, us, periods }) => {
      us.install(released);
      await untilMinute(0.7);
      await eu.command("skip", "bill", "--run", timeOf(2));
      await untilMinute(2.3);
      await eu.command("skip", "bill", "--run", timeOf(9));
      await untilMinute(2.6);
      eu.order("drained");
      await untilMinute(3.5);
      expect(periods).toEqual(["eu 0-1", "us 1-3"]);
    }));

  it.each(["eu", "us"] as const)("a backfill takes a skip back if %s has 0.5.0", (old) =>
    withBilling({}, async (billing) => {
      const { eu, periods } = billing;
      billing[old].install(released);
      await untilMinute(0.7);
      await eu.command("skip", "bill", "--run", timeOf(2));
      await untilMinute(2.2);
      await eu.ask("backfill", 2, 2, "--yes");
      await untilMinute(2.6);
      eu.order("drained");
      await untilMinute(3.5);
      expect(periods).toEqual(["eu 0-1", "eu 1-2", "us 2-3"]);
      await expectFaults(billing, 3, []);
    }),
  );
}
