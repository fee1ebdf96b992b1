/** A run whose pod never started starts again in its cluster, although the other clusters know nothing of that. */
import { expect, it } from "vitest";
import { untilMinute, withBilling, type Billing } from "./billing.ts";

/** The kubelet refuses the pod of the second minute. */
async function refuse({ work }: Billing): Promise<void> {
  await untilMinute(1.9);
  Object.assign(work, { isRefused: true });
  await untilMinute(2.1);
  Object.assign(work, { isRefused: false });
}

it("both clusters prove a run that has started again", () =>
  withBilling({}, async (billing) => {
    await refuse(billing);
    await untilMinute(3.5);
    expect(billing.periods).toEqual(["eu 0-1", "eu 1-2", "eu 1-2", "eu 2-3"]);
    expect([await billing.eu.faults(1, 3), await billing.us.faults(1, 3)]).toEqual([[], []]);
  }));

it("a run does not start again after a person has retried it in another cluster", () =>
  withBilling({}, async (billing) => {
    const { eu, us } = billing;
    await refuse(billing);
    eu.lose("operator", 2);
    await untilMinute(2.3);
    expect(await us.command("retry", "bill", "--all", "--wait")).toMatchObject({ code: 0 });
    await untilMinute(6.5);
    expect(billing.periods.filter((one) => one.endsWith(" 1-2"))).toEqual(["eu 1-2", "us 1-2"]);
    expect([await eu.faults(1, 6), await us.faults(1, 6)]).toEqual([[], []]);
  }));

it("a restart that waits in a drained cluster leaves a listed problem", () =>
  withBilling({ concurrencyPolicy: "Forbid", schedule: "2 * * * *" }, async (billing) => {
    const { eu } = billing;
    await refuse(billing);
    eu.order("drained");
    await untilMinute(10);
    expect(billing.periods).toHaveLength(1);
    expect((await eu.command("list", "--problems")).out).toContain("bill");
  }));
