/**
 * A cell as JSON. It has no version, and a change writes all of it again. So a field that this release does not know would be
 * lost, and makes the cell unreadable.
 */
import * as v from "valibot";
import { parseJson } from "../../base/json.ts";
import type { Calendar, FleetState, MutexUser, Part, Shared } from "../../domain/fleet/state.ts";
import { anyName, closedObject, number, problemIn, text } from "../../domain/formats/schema.ts";
import type { Trigger } from "../../domain/requests/annotations.ts";
import type { AcceptorState } from "./acceptor.ts";

const yes = v.literal(true);

const PART = closedObject<Part>()({
  cluster: text,
  schedule: text,
  owner: v.optional(text),
  wants: v.optional(text),
  lastUntil: v.optional(number),
  resumedAt: v.optional(number),
  off: v.optional(yes),
  outside: v.optional(yes),
  asks: v.optional(
    closedObject<Part["asks"]>()({ id: text, policy: anyName<Trigger["policy"]>() }),
  ),
  took: v.optional(v.array(text)),
});

const SHARED = closedObject<Shared>()({
  lastTick: number,
  token: number,
  lastLaunched: v.optional(number),
  lastSuccess: v.optional(number),
  lastFailure: v.optional(number),
  lastCluster: v.optional(text),
  consecutiveFailures: v.optional(number),
  triggers: v.array(text),
  backfills: v.array(closedObject<Shared["backfills"][number]>()({ id: text, cursor: number })),
  resumes: v.optional(v.array(text)),
  done: v.optional(v.array(text)),
  calendar: v.optional(
    closedObject<Calendar>()({
      schedule: text,
      anchor: number,
      carried: v.optional(v.array(number)),
    }),
  ),
  parts: v.optional(v.array(PART)),
  since: v.optional(number),
  goneAt: v.optional(number),
  decidedAt: v.optional(number),
  left: v.optional(closedObject<Shared["left"]>()({ tick: number, at: number })),
  wasOutside: v.optional(yes),
});

const STATE = closedObject<FleetState>()({
  turn: number,
  holder: v.optional(text),
  outside: v.optional(yes),
  stuck: v.optional(text),
  shared: SHARED,
  users: v.optional(v.array(closedObject<MutexUser>()({ key: text, turn: number }))),
});

const CELL = closedObject<AcceptorState<FleetState>>()({
  promised: number,
  accepted: number,
  value: v.optional(STATE),
});

export function parseAcceptorState(
  json: string,
): { cell: AcceptorState<FleetState> } | { problem: string } {
  const cell = parseJson(json);
  const problem = cell === undefined ? "cell is not JSON" : problemIn(CELL, cell, "cell");
  return problem === undefined ? { cell: cell as AcceptorState<FleetState> } : { problem };
}
