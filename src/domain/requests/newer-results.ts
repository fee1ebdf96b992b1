/** A request has the token of the ledger that its author saw. This file finds the results that the author cannot have seen. Pure. */
import type { PastRun } from "../formats/past-run.ts";
import type { Ledger } from "../formats/ledger.ts";
import { hasStarted, isResolution } from "../ledger/lines.ts";
import type { Resolution } from "./queued-request.ts";

/** The runs and the words of persons since `token`, for the scheduled times from `from` to `to`. A miss changes nothing of the work. */
export const newerResults = (
  ledger: Pick<Ledger, "token">,
  past: readonly PastRun[],
  { token: seen, from, to }: Pick<Resolution, "token" | "from" | "to">,
): PastRun[] =>
  past.filter((line) => {
    const { token = 0, tick } = line;
    const isNewer = seen < token && token <= ledger.token;
    return (
      isNewer && from <= tick && firstTimeOf(line) <= to && (hasStarted(line) || isResolution(line))
    );
  });

/** A person closes a range of equal periods, or a span, with one line at its end. */
const firstTimeOf = ({ tick, count = 1, previous = tick, spanFrom }: PastRun): number =>
  spanFrom === undefined ? tick - (count - 1) * (tick - previous) : spanFrom + 1;
