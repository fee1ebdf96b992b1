/** The cluster eu-1 of a fleet, with what the voters say of the job. By default us-1 has the job too, and eu-1 goes first. */
import { ledgerOf } from "../../../src/domain/decide/types.ts";
import { withNews } from "../../../src/domain/fleet/news.ts";
import type { Clusters } from "../../../src/domain/fleet/sight.ts";
import {
  scheduleId,
  type FleetState,
  type Part,
  type Shared,
} from "../../../src/domain/fleet/state.ts";
import type { Turn } from "../../../src/domain/formats/turn.ts";
import { aLedger } from "../../../tools/samples/objects.ts";
import { aSight, aState, EU, US } from "../../builders/fleet.ts";
import { snapshotOf, type Given } from "./whole-decisions.ts";

export interface Member extends Given {
  /** Of the ledger. It is in ownership term 4. */
  turn?: Partial<Turn>;
  register?: Partial<Omit<FleetState, "shared">>;
  shared?: Partial<Shared>;
  /** What us-1 has told of itself. */
  other?: Partial<Part>;
  clusters?: Partial<Clusters>;
}

export const aPart = (fields: Partial<Part> = {}): Part => ({
  cluster: US,
  schedule: scheduleId(aLedger().schedule),
  ...fields,
});

export const OWNED_BY_OTHER: Member = { register: { turn: 5, holder: US } };
export const OTHER_IS_OFF: Member = { other: { off: true } };
export const DRAINED: Member = { clusters: { isDrained: (one) => one === EU, ready: () => [US] } };

/** It has not yet told the voters of itself. */
export function newMember(is: Turn["is"], member: Member = {}): Given {
  const { turn, register, shared, other, clusters, ...given } = member;
  const state = aState(register ?? (is === "over" ? { turn: 4 } : { turn: 4, holder: EU }), {
    parts: [aPart(other)],
    ...shared,
  });
  return {
    fleet: aSight(clusters, state),
    ...given,
    spec: { fleet: { prefer: ["eu-1", "us-1"] }, ...given.spec },
    stored: { turn: { n: 4, is, from: 0, ...turn }, ...given.stored },
  };
}

/** The voters have all its news. */
export function aMember(is: Turn["is"], member: Member = {}): Given {
  const given = newMember(is, member);
  const snapshot = snapshotOf(given);
  const [{ owner, fleet }, ledger] = [snapshot, ledgerOf(snapshot)];
  if (owner === undefined || ledger === undefined || fleet?.seen === undefined) return given;
  const state = withNews(fleet.seen.state, fleet, { ...snapshot, owner, ledger });
  return { ...given, fleet: { ...fleet, seen: { ...fleet.seen, state } } };
}
