/** Who has stopped, skipped or confirmed a run. */
import type { LockedCronJob } from "../../api/types.ts";
import type { PastRun, Requested } from "../../domain/formats/past-run.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { activeExternalJobs } from "../../domain/ledger/external-jobs.ts";
import { aliasOf } from "../../domain/ledger/run-kind.ts";
import { queuedStops } from "../../domain/requests/queued-request.ts";
import { withRequested } from "../../domain/requests/requested.ts";
import { asManual } from "../../domain/ledger/request-queue.ts";
import type { Needs } from "../context/context.ts";
import type { StepInput } from "../context/step.ts";

/** Of the annotation `request.*` with this id. */
export async function personOf(
  context: Needs<"withVerifiedUser">,
  owner: LockedCronJob | undefined,
  asked: { id: string },
): Promise<Requested | undefined> {
  if (owner === undefined) return undefined;
  const manual = withRequested(owner, asManual(asked));
  return ((await context.withVerifiedUser?.(owner, manual)) ?? manual).requested;
}

/** The ledger, in which the result of a stopped run names who has stopped it. */
export async function withStopper(
  context: Needs<"withVerifiedUser">,
  { owner, ledger: before }: StepInput,
  ledger: Ledger,
  stop: PastRun,
): Promise<Ledger> {
  const { tick, job } = stop;
  const external = activeExternalJobs(before).find(({ name }) => name === job);
  const alias = owner && external && aliasOf(owner.metadata.name, external.uid);
  // A scheduled run that was stopped before it had its Job is recorded without the name.
  const name =
    alias ??
    job ??
    before.runs.find((run) => run.tick === tick && run.manual === undefined)?.jobName ??
    "";
  const asked = owner && queuedStops(owner).find((one) => one.stop.includes(name));
  const stoppedBy = asked && (await personOf(context, owner, asked));
  if (stoppedBy === undefined) return ledger;
  const { unbooked = [] } = ledger;
  return { ...ledger, unbooked: unbooked.with(unbooked.indexOf(stop), { ...stop, stoppedBy }) };
}
