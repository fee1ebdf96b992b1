/** The claim of a run: from then on its scheduled time, or its manual request, is decided. */
import { addMissed, MAX_REQUESTS, type Entry, type Ledger, type Run } from "./ledger.ts";
import type { Manual } from "../manual/manual.ts";
import { present } from "../../base/present.ts";
import { cursorOf, withRequest } from "./requests-done.ts";
import { withoutRetries } from "./retries.ts";

export const remember = <T>(old: readonly T[] = [], added: T): T[] =>
  [...old, added].slice(-MAX_REQUESTS);

type Names = Pick<Run, "tick" | "runId" | "jobName" | "lockKey" | "lockValue" | "why">;

export interface Claim extends Names {
  by: string;
  /** Earlier runs that this one replaces, and the entry that says so. */
  superseded?: { entry: Entry; count: number } | undefined;
  /** How the run is locked. With mutexes (`waiting`) it gets no attempt before it holds them. */
  locks?: Pick<Run, "lock" | "waiting" | "lockedAt">;
  manual?: Manual | undefined;
  /** The LockedCronJob has spec.retry. */
  hasRetry?: boolean;
}

/** THE COMMIT POINT: adds the run with its first attempt, marks its scheduled time as decided, and gives it the next token. */
export function claim(ledger: Ledger, claimed: Claim): Ledger {
  const { by, superseded, locks, manual, hasRetry, ...names } = claimed;
  const token = ledger.token + 1;
  const attempts = locks?.waiting === undefined ? [{ n: 1, by, settled: false }] : [];
  // The ledger does not keep the changes of a trigger, so no further try could have them.
  const mayRetry = hasRetry === true && manual?.changes === undefined ? (true as const) : undefined;
  const run: Run = { ...names, token, attempts, ...locks, ...present({ manual, mayRetry }) };
  if (manual?.kind === "retry" && !ledger.retries?.some(({ id }) => id === manual.id)) {
    throw new Error(`try ${manual.id} is decided already`);
  }
  // Any run of a time takes the place of its next try.
  const open = withoutRetries(ledger, ({ tick }) => tick === names.tick);
  const told = superseded ? addMissed(open, superseded.entry, superseded.count) : open;
  return {
    ...(manual ? carriedOut(told, manual, names.tick) : { ...told, ...decided(told, names.tick) }),
    token,
    runs: [...ledger.runs, run],
  };
}

function decided({ lastTick }: Ledger, tick: number): Pick<Ledger, "lastTick"> {
  if (tick <= lastTick)
    throw new Error(`run ${tick} is decided already (the last one is ${lastTick})`);
  return { lastTick: tick };
}

/** Each request is carried out once, and changes no scheduled run. */
function carriedOut(ledger: Ledger, manual: Manual, tick: number): Ledger {
  const { id, kind } = manual;
  if (kind === "retry") return ledger;
  if (kind === "trigger" && ledger.triggers?.includes(id) === true) {
    throw new Error(`trigger ${id} is carried out already`);
  }
  if (kind === "backfill" && tick <= (cursorOf(ledger, id) ?? -Infinity)) {
    throw new Error(`run ${tick} of backfill ${id} was started already`);
  }
  return withRequest(ledger, manual, tick);
}
