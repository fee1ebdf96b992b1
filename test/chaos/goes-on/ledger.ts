/** A webhook refuses each write of a ledger. No code of the operator knows this cause. */
import { describe, expect, it } from "vitest";
import { TRIGGER_ANNOTATION } from "../../../src/api/names.ts";
import { Reason } from "../../../src/api/reasons.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { DENIAL, deniesLedgers } from "../../../tools/lab/webhook.ts";
import { NEVER } from "../world.ts";
import { endPod, EVERY_2S, jobsOf, LASTS, readyOf, site, soon, world } from "./site.ts";

/** The status names the refusal. When that ends, the status recovers. */
async function isTold(name: string, mend: () => void, reasons: readonly string[]): Promise<void> {
  const { lab } = site();
  const { reason, message } = await readyOf(lab, name, "False");
  expect(reasons).toContain(reason);
  expect(message).toContain(DENIAL);
  mend();
  await readyOf(lab, name, "True");
}

const EITHER = [Reason.RunOverdue, Reason.ReconcileFailed];

describe.concurrent("the ledger cannot be written, and the status has the cause", () => {
  it("when a run is due", async () => {
    const { lab, webhook } = site();
    const name = "no-claim";
    await lab.create(name, { schedule: EVERY_2S });
    await readyOf(lab, name, "True");
    await isTold(name, webhook.impose(name, deniesLedgers), EITHER);
    await jobsOf(lab, name, lab.seen.jobs(name).length + 1);
    expect(await lab.violationsAtEnd(name)).toEqual([]);
  });

  it("when there is no ledger yet", async () => {
    const { lab, webhook } = site();
    const name = "no-ledger";
    const mend = webhook.impose(name, deniesLedgers);
    await lab.create(name, { schedule: EVERY_2S });
    await isTold(name, mend, EITHER);
    await jobsOf(lab, name, 1);
    expect(await lab.violationsAtEnd(name)).toEqual([]);
  });

  it("when a run has ended, and no other is due", async () => {
    const { lab, webhook } = site();
    const name = "no-end";
    await lab.create(name, { schedule: NEVER, job: LASTS });
    const body = { metadata: { annotations: { [TRIGGER_ANNOTATION]: "once" } } };
    const key = { namespace: lab.namespace, name };
    await world().client.patch(resources.lockedCronJobs, key, { type: "merge", body });
    const [job] = await jobsOf(lab, name, 1);
    await lab.seen.settled(name);
    const mend = webhook.impose(name, deniesLedgers);
    await endPod(lab, job!.name, "Succeeded");
    await isTold(name, mend, [Reason.ReconcileFailed]);
    await soon("its result is recorded", () => lab.seen.ledger(name)?.lastSuccess);
    expect(await lab.violationsAtEnd(name)).toEqual([]);
  });
});
