/**
 * This file turns a ledger of versions 1 to 7 into version 8 (docs/design/packaging.md#stored-data). Those versions are no generations:
 * releases up to 0.4.0 write the lowest one that has the features in use. So one step serves them all. Pure.
 */
import * as v from "valibot";
import { present } from "../../base/present.ts";
import { LEDGER, RUN } from "../formats/ledger-schema.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";
import { allOf, openObject, text } from "../formats/schema.ts";
import { withJobAndOutcome } from "./status.ts";
import { OLD_REQUEST_FIELDS, withMigratedRequests, type OldRequestFields } from "./requests.ts";
import { migratePast } from "./lines.ts";
import { migratePeriods, OLD_PERIOD_FIELDS, type OldPeriodFields } from "./periods.ts";
import { OLD_HELD_FIELDS, type OldHeldFields, migrateHeldBack } from "./held-back.ts";

/** Old JSON calls `formerOwner` `of`. */
type OldRun = Run & { of?: string };

interface OldFields {
  runs: { of?: string }[];
  /** The next run, which release d0ec88d has claimed up to ten seconds ahead of its time. */
  ahead?: Run;
  /** These two kept replicas away that did not know a field of the spec. */
  coordinated?: unknown;
  needsVersion?: unknown;
}

export type OldLedger = Omit<Ledger, "runs"> &
  Omit<OldFields, "runs"> &
  OldRequestFields &
  OldHeldFields &
  OldPeriodFields & { runs: OldRun[] };

export const OLD_LEDGER = allOf(
  LEDGER,
  OLD_REQUEST_FIELDS,
  OLD_PERIOD_FIELDS,
  OLD_HELD_FIELDS,
  openObject<OldFields>()({
    runs: v.array(openObject<OldFields["runs"][number]>()({ of: v.optional(text) })),
    ahead: v.optional(RUN),
    coordinated: v.optional(v.unknown()),
    needsVersion: v.optional(v.unknown()),
  }),
);

/** `version` stays as it is stored, so that the operator knows what it has still to write. */
export function migrateLedger(old: OldLedger): Ledger {
  const { ahead, coordinated: _, needsVersion: __, ...rest } = old;
  const ledger = {
    ...withMigratedRequests(rest),
    runs: old.runs.map(withFormerOwner),
    decisions: old.decisions.map(withJobAndOutcome),
    ...present({ past: old.past && migratePast(old.past) }),
  };
  return migrateHeldBack(
    migratePeriods(ahead === undefined ? ledger : withEarlyClaim(ledger, ahead)),
  );
}

const withFormerOwner = ({ of, ...run }: OldRun): Run => ({
  ...run,
  ...present({ formerOwner: of }),
});

/** The replica that has claimed 02:00 early creates its Job without another write. So the claim is a run whose POST may have been sent. */
const withEarlyClaim = (ledger: Ledger, run: Run): Ledger => ({
  ...ledger,
  lastTick: Math.max(ledger.lastTick, run.tick),
  token: Math.max(ledger.token, run.token),
  runs: [...ledger.runs, run],
});
