/** The status that the operator writes. */
import type { Reason } from "../../src/api/reasons.ts";
import type { LockedCronJob, LockedCronJobStatus } from "../../src/api/types.ts";
import type { TemplateVerdict } from "../../src/domain/status/conditions.ts";
import type { Standing } from "../../src/domain/fleet/standing.ts";
import type { JobView } from "../../src/domain/job/job.ts";
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import { parseSpec } from "../../src/domain/schedule/index.ts";
import { buildStatus } from "../../src/domain/wiring/status.ts";
import { aLedger, aLockedCronJob, NOON } from "../../tools/samples/objects.ts";

const UP = { quorum: true, message: "a majority is reachable" };

export function statusOf(o: {
  owner?: LockedCronJob;
  ledger?: Ledger | undefined;
  lock?: typeof UP;
  now?: number;
  template?: TemplateVerdict;
  ledgerTrouble?: { reason: Reason; message: string };
  jobs?: JobView[];
  fleet?: Standing | undefined;
}): LockedCronJobStatus {
  const { owner = aLockedCronJob(), lock = UP, now = NOON + 1_000 } = o;
  return buildStatus({
    owner,
    lock,
    now,
    template: o.template,
    sharing: o.fleet,
    jobs: o.jobs ?? [],
    ledgerTrouble: o.ledgerTrouble,
    ledger: "ledger" in o ? o.ledger : aLedger({ lastTick: NOON }),
    schedule: parseSpec(owner.spec, "team/report"),
  });
}
