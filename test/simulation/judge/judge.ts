/**
 * Says whether what was seen is what the user docs promise. It knows nothing of the code of the operator.
 *
 * A run MUST start when it is due, and neither its policy nor a fault holds it back (progress.ts). It MUST NOT start twice, early,
 * too late, or against an edit that the operator has had time to notice (starts.ts). In between it MAY. A time that does not start
 * needs a reason that is true (records.ts). The same holds for manual runs (requests.ts), and each wait is published with its
 * true reason (waiting.ts). faults.ts has the two phases, and exemptions.ts all that is allowed beyond these rules.
 */
import { dropsAreTold } from "./drops.ts";
import { modelOf } from "./model.ts";
import { mutexOrder } from "./mutexes.ts";
import { noStandstill, piecesOf, trueStatus, warnsOfFinalizers } from "./progress.ts";
import {
  allAccountedFor,
  assignMisses,
  resultsKept,
  rightStops,
  trueFailures,
  trueReasons,
} from "./records.ts";
import { keepsRequests } from "./requests.ts";
import { afterRestore, risingTokens } from "./restores.ts";
import type { Seen, Violation } from "./seen.ts";
import { neverTwice, noOverlap, onlyAllowedStarts } from "./starts.ts";
import { withSuccessors } from "./successors.ts";
import { publishedWaits, trueWaits } from "./waiting.ts";

export const isViolation = ({ exemption }: Violation): boolean => exemption === undefined;

/** The earliest one first. */
export const judge = (seen: Seen): Violation[] => findingsIn(seen).filter(isViolation);

/** With those that a user page allows. */
export function findingsIn(all: Seen): Violation[] {
  const seen = { ...all, subjects: withSuccessors(all) };
  const restore = seen.faults.find(({ kind }) => kind === "restore");
  const found = [
    ...seen.errors.map((text) => ({ kind: "exception", at: seen.end, text })),
    ...neverTwice(seen),
    ...risingTokens(seen),
    ...noOverlap(seen),
    ...(restore === undefined ? allRules(seen) : afterRestore(seen, restore)),
    ...(all.beforeRestore === undefined ? [] : findingsIn(all.beforeRestore)),
  ];
  return found.sort((a, b) => a.at - b.at);
}

function allRules(seen: Seen): Violation[] {
  const found: Violation[] = [];
  for (const subject of seen.subjects) {
    const m = modelOf(seen, subject);
    // ORDER: the other checks need to know which times were missed.
    const misses = [...assignMisses(m)];
    const pieces = piecesOf(m);
    const own = [
      ...misses,
      ...onlyAllowedStarts(m),
      ...trueReasons(m),
      ...allAccountedFor(m),
      ...dropsAreTold(m),
      ...resultsKept(m),
      ...trueFailures(m),
      ...rightStops(m),
      ...keepsRequests(m),
      ...mutexOrder(m),
      ...trueWaits(m),
      ...publishedWaits(m),
      ...noStandstill(m, pieces),
      ...trueStatus(m, pieces),
      ...warnsOfFinalizers(m),
    ];
    found.push(...own.map((one) => ({ ...one, text: `${subject.name}: ${one.text}` })));
  }
  return found;
}
