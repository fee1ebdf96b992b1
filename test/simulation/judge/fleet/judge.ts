/**
 * "Seen from outside, a fleet behaves like one cluster." So what was seen in all clusters is merged (merge.ts, delays.ts), and gets the
 * rules for one cluster. clusters.ts has what each of them owes by itself.
 */
import { allows } from "../allows.ts";
import { covers } from "../faults.ts";
import { modelOf, type Due, type Model } from "../model.ts";
import { noStandstill, piecesOf } from "../progress.ts";
import { allAccountedFor, assignMisses, trueReasons } from "../records.ts";
import { afterRestore, risingTokens } from "../restores.ts";
import type { Seen, Violation } from "../seen.ts";
import { neverTwice, noOverlap, onlyAllowedStarts } from "../starts.ts";
import { ofCluster } from "./clusters.ts";
import { faultsOf, type Merged } from "./delays.ts";
import { isSplit, mergedOf, resumedRequests } from "./merge.ts";
import { phasesOf } from "./phases.ts";
import { requestsInTurnOfFleet } from "./requests.ts";
import { specAt, type FleetSeen } from "./seen.ts";

/** The earliest one first, with those that a user page allows. */
export function judgeFleet(fleet: FleetSeen): Violation[] {
  const all = fleet.jobs.flatMap((job): Merged[] => {
    const phases = phasesOf(fleet, job);
    return phases.length === 0 ? [] : [{ job, phases, subject: mergedOf(fleet, job, phases) }];
  });
  const seen: Seen = {
    end: fleet.end,
    subjects: all.map(({ subject }) => subject),
    faults: faultsOf(fleet, all),
    errors: [...fleet.errors, ...fleet.sites.flatMap(({ errors }) => errors)],
  };
  const restore = seen.faults.find(({ kind }) => kind === "restore");
  const found = [
    ...seen.errors.map((text) => ({ kind: "exception", at: seen.end, text })),
    ...neverTwice(seen),
    ...risingTokens(seen),
    ...noOverlap(seen),
    ...(restore === undefined ? allRules(fleet, all, seen) : afterRestore(seen, restore)),
    ...(fleet.beforeRestore === undefined ? [] : judgeFleet(fleet.beforeRestore)),
  ];
  return found.sort((a, b) => a.at - b.at);
}

function allRules(fleet: FleetSeen, all: readonly Merged[], seen: Seen): Violation[] {
  const found: Violation[] = [];
  for (const merged of all) {
    const m = modelOf(seen, merged.subject);
    // ORDER: the other checks need to know which times were missed.
    const misses = [...assignMisses(m)];
    const hasOneRecord = !isSplit(fleet, merged.phases, m);
    if (!hasOneRecord) {
      for (const due of m.times) due.isSure &&= m.runs.every(({ time }) => time <= due.time);
    }
    const own = [
      ...(hasOneRecord
        ? [...misses, ...trueReasons(withoutPauses(fleet, m)), ...allAccountedFor(m)]
        : []),
      ...onlyAllowedStarts(m),
      ...noStandstill(m, piecesOf({ ...m, asked: [...m.asked, ...resumedRequests(fleet, m)] })),
      ...requestsInTurnOfFleet(m),
      ...fleet.sites.flatMap((_, i) => [...ofCluster(fleet, i, merged, m)]),
    ];
    found.push(...own.map((one) => ({ ...one, text: `${m.name}: ${one.text}` })));
  }
  return found;
}

/** With FromNow, a cluster may skip a time of its own suspension if no other cluster could start it then. */
function withoutPauses({ sites }: FleetSeen, m: Model): Model {
  const waits = m.seen.faults.filter(({ kind }) => kind === "waits");
  const isOwnPause = ({ time, miss }: Due): boolean =>
    miss?.reason === "Suspended" &&
    m.rules.onResume === "FromNow" &&
    covers(waits, time) &&
    specAt(sites[miss.site!]!, m.name, time)?.suspended === true &&
    allows("ownSuspension");
  const times = m.times.map(({ miss, ...due }) =>
    miss === undefined || isOwnPause({ ...due, miss }) ? due : { ...due, miss },
  );
  return { ...m, times };
}
