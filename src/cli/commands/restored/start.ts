/** `lockedcron restored --start` for one job, which may be one of several. */
import type { Records } from "../../../client/facts/records.ts";
import { pastTimes, runNamed } from "../../../client/periods/named-run.ts";
import { startRequested, type Choice } from "../../../client/requests/restored.ts";
import { spanIn } from "../../../client/time/local.ts";
import type { JobCommand } from "../../cluster/several.ts";
import type { Call } from "../../framework/command.ts";
import { tellBlocked } from "../retry-blockers.ts";
import { readForRetry, requestRuns, withQuestion } from "../runs-again.ts";

function changeOf(
  records: Records,
  { values }: Call,
  id: string,
  now: number,
): ReturnType<typeof startRequested> {
  const policy = (values.policy ?? "Forbid") as Choice["policy"];
  const run = values.run && runNamed(records, values.run, now, pastTimes(records, now));
  const span = spanIn(records.object, run === undefined ? values : { from: run, to: run }, now);
  return startRequested(records, { ...span, id, policy }, now);
}

export const START: JobCommand = {
  name: "restored",
  async plan(named, call, io, id) {
    const records = await readForRetry(named);
    const change = await withQuestion(named, call, records, changeOf(records, call, id, io.now()));
    return { ...change, object: records.object, ledger: records.ledger };
  },
  async run(named, call, io, id) {
    const now = io.now();
    const { fallsShort, asked } = await requestRuns(
      named,
      call,
      io,
      () => readForRetry(named),
      (records) => changeOf(records, call, id, now),
    );
    const blocked =
      asked && (await tellBlocked(named, { asked, open: [asked.from, asked.to], id }, io));
    return fallsShort ? 1 : (blocked ?? 0);
  },
};
