/** The tapes that shadow the faults of known.yaml in which the operator asks the present schedule about the past. */
import { expect, it } from "vitest";
import { itInAll } from "../../harness/long.ts";
import { timelineOf } from "../explain.ts";
import { planOfFault } from "../families.ts";

const timeline = async (fault: string): Promise<string> =>
  (await timelineOf({ ...planOfFault(fault)!, isShadowed: true })).replaceAll(/2027-|:00:00Z/g, "");

/** In each, the tapes break no rule of the checker, and say this of what the operator has done. */
const CASES = [
  [
    "rename-loses-follower",
    "the lost night stays due",
    /TAPE sum: .*03-28T17\] Due, .*04-02T17\] Done/,
  ],
  [
    "restore-over-edit",
    "the date is closed for its second run",
    /TAPE requested runs: other.*bill.*Closed/,
  ],
  [
    "edit-in-pause-follower",
    "the dependent job waits",
    /TAPE misses of dependent jobs: other.*sum.*pending/,
  ],
  [
    "edit-undone-follower",
    "the dependent job waits",
    /TAPE misses of dependent jobs: other.*sum.*pending/,
  ],
  [
    "rollback-drops-dates",
    "the dates stay due",
    /TAPE bill: .*01-16T04\] Due, .*01-17T04\] Due, .*01-22T04\] Done/,
  ],
  [
    "backfill-after-edit",
    "the backfill gets the hours of the failed day",
    /TAPE periods of backfills: other.*\(01-15T04, 01-16T04\]/,
  ],
] as const;

for (const [index, [fault, what, shown]] of CASES.entries()) {
  (index === 0 ? it : itInAll)(`${fault}: ${what}`, async () => {
    const text = await timeline(fault);
    expect(text).not.toContain(" VIOLATION ");
    expect(text).toMatch(shown);
  });
}
