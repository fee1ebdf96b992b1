/** Says whether jobs that work together did what docs/run-policies.md promises. It knows nothing of the code of the operator. */
import { risingTokens } from "../judge/restores.ts";
import type { Seen, Violation } from "../judge/seen.ts";
import { neverTwice, noOverlap } from "../judge/starts.ts";
import { caseOf } from "./case.ts";
import {
  allTimesDecided,
  noDeadlock,
  oncePerSuccess,
  PIPELINE_EXEMPTIONS,
  trueStatus,
} from "./progress.ts";
import { onlyAfterSuccess, onlyOwnTimes } from "./safety.ts";
import { neverMoreThanSlots, SLOT_EXEMPTIONS, slotsInTurn } from "./slots.ts";
import { onlyAllowedTries, triesFollow, TRY_EXEMPTIONS } from "./tries.ts";

export const COORDINATION_EXEMPTIONS = {
  ...SLOT_EXEMPTIONS,
  ...TRY_EXEMPTIONS,
  ...PIPELINE_EXEMPTIONS,
};

declare module "../judge/exemptions.ts" {
  interface ExemptionNames {
    coordination: keyof typeof COORDINATION_EXEMPTIONS;
  }
}

export function judgeCoordination(all: Seen): Violation[] {
  const c = caseOf(all);
  const { seen } = c;
  return [
    ...seen.errors.map((text) => ({ kind: "exception", at: seen.end, text })),
    ...neverTwice(seen),
    ...risingTokens(seen),
    ...noOverlap(seen),
    ...neverMoreThanSlots(c),
    ...c.jobs.flatMap((job) => [
      ...onlyOwnTimes(job),
      ...onlyAllowedTries(c, job),
      ...onlyAfterSuccess(c, job),
      ...noDeadlock(c, job),
      ...slotsInTurn(c, job),
      ...allTimesDecided(c, job),
      ...oncePerSuccess(c, job),
      ...triesFollow(c, job),
      ...trueStatus(c, job),
    ]),
  ].sort((a, b) => a.at - b.at);
}
