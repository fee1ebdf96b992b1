/** The triggers, backfills and resumes that two sides have carried out, as one memory. Pure. */
import { MAX_REQUESTS } from "../ledger/ledger.ts";
import type { BackfillProgress, Ledger } from "../formats/ledger.ts";
import { orNone, present } from "../../base/present.ts";
import { digestOf, limitedDigests, isFinal, progressOf } from "../requests/taken.ts";
import type { Shared } from "./state.ts";

type Requests = Pick<Ledger, "triggers" | "backfill" | "backfills" | "resumes" | "done">;
type Merged = Pick<Shared, "triggers" | "backfills" | "resumes" | "done">;

/** What has no room any more stays as a digest. @param newer its order counts */
export function mergeRequests(older: Requests, newer: Requests): Merged {
  const triggers = inOrder(older.triggers, newer.triggers);
  const resumes = inOrder(older.resumes, newer.resumes).slice(-MAX_REQUESTS);
  const [first, second] = [backfillsOf(older), backfillsOf(newer)];
  const ids = inOrder(
    first.map(({ id }) => id),
    second.map(({ id }) => id),
  );
  const cursorOf = (of: string): number =>
    Math.max(...[...first, ...second].filter(({ id }) => id === of).map(({ cursor }) => cursor));
  // The newest backfill has a place of its own in a ledger.
  const kept = MAX_REQUESTS + 1;
  const done = limitedDigests([
    ...(older.done ?? []),
    ...(newer.done ?? []),
    ...triggers.slice(0, -MAX_REQUESTS).map((id) => digestOf({ kind: "trigger", id })),
    ...ids.slice(0, -kept).map((id) => digestOf({ kind: "backfill", id })),
  ]);
  return {
    triggers: triggers.slice(-MAX_REQUESTS),
    backfills: ids.slice(-kept).map((id) => ({ id, cursor: cursorOf(id) })),
    ...present({ resumes: orNone(resumes), done: orNone(done) }),
  };
}

/** The ledger with the requests of the fleet. */
export function withRequests(ledger: Ledger, shared: Shared): Ledger {
  const { triggers, backfills: cursors, ...rest } = mergeRequests(ledger, shared);
  // A register has no states. Its cursor is at the end of the range once a backfill has ended.
  const backfills = cursors.map(({ id, cursor }): BackfillProgress => {
    const own = progressOf(ledger, id);
    return own && (isFinal(own) || own.cursor === cursor) ? own : { id, cursor, state: "Open" };
  });
  const [backfill, earlier] = [backfills.at(-1), orNone(backfills.slice(0, -1))];
  return {
    ...ledger,
    ...rest,
    ...present({ triggers: orNone(triggers), backfill, backfills: earlier }),
  };
}

const inOrder = (older: readonly string[] = [], newer: readonly string[] = []): string[] => [
  ...older.filter((id) => !newer.includes(id)),
  ...newer,
];

/** The newest one comes last. */
const backfillsOf = ({ backfill, backfills = [] }: Requests): Shared["backfills"] =>
  backfill === undefined ? backfills : [...backfills, backfill];
